package trim_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
)

// The version decides whether a sidecar can be updated in place.
func TestNodeKeepsKubeletVersion(t *testing.T) {
	got, err := trim.Object(&corev1.Node{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{KubeletVersion: "v1.32.0", OSImage: "Debian"}}})
	require.NoError(t, err)
	require.Equal(t, &corev1.Node{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{KubeletVersion: "v1.32.0"}}}, got)
}

// A node with a kubelet version and without the list would seem to lack all features.
func TestNodeKeepsDeclaredFeatures(t *testing.T) {
	node := &corev1.Node{Status: corev1.NodeStatus{DeclaredFeatures: []string{"VolumeBindMountOptions"}}}
	got, err := trim.Object(node)
	require.NoError(t, err)
	require.Equal(t, node, got)
}
