package command_test

import (
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

// echoCredentials answers like /version, with the credentials of the request as the version.
func echoCredentials(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintf(w, `{"gitVersion": %q}`, r.Header.Get("Authorization"))
}

func TestServerInPod(t *testing.T) {
	secure, plain := httptest.NewTLSServer(http.HandlerFunc(echoCredentials)), httptest.NewServer(http.HandlerFunc(echoCredentials))
	defer secure.Close()
	defer plain.Close()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"token":  "of-pod",
		"ca.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})),
		"config": `current-context: c
contexts: [{name: c, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: "` + plain.URL + `", certificate-authority: ca.crt}}]
users: [{name: u, user: {token: of-user}}]`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	tests := []struct{ name, server, kubeconfig, serviceHost, account, want, wantErr string }{
		{"service account", secure.URL, "none", "127.0.0.1", dir, "Bearer of-pod", ""},
		{"kubeconfig comes first", secure.URL, "config", "127.0.0.1", dir, "Bearer of-user", ""},
		{"no token without TLS", plain.URL, "none", "127.0.0.1", dir, "", ""},
		{"outside a pod", secure.URL, "none", "", dir, "", "x509"},
		{"pod without a token", secure.URL, "none", "127.0.0.1", t.TempDir(), "", "x509"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("KUBECONFIG", filepath.Join(dir, tt.kubeconfig))
			t.Setenv("KUBERNETES_SERVICE_HOST", tt.serviceHost)
			t.Setenv("KUBERNETES_SERVICE_PORT", "") // so that client-go never uses a real service account
			cfg, err := command.Connect(command.Controller(), []string{"--server=" + tt.server}, tt.account, io.Discard)
			if tt.wantErr != "" {
				require.ErrorContains(t, err, tt.wantErr)
				return
			}
			require.NoError(t, err)
			got, err := cfg.Client.Discovery().ServerVersion()
			require.NoError(t, err)
			assert.Equal(t, tt.want, got.GitVersion)
			got, err = cfg.Leader.Client.Discovery().ServerVersion()
			require.NoError(t, err)
			assert.Equal(t, tt.want, got.GitVersion, "client of the lease")
		})
	}
}

func TestDeprecatedFlags(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer silent.Close()
	log := &output{}
	cfg, err := command.Connect(command.Controller(), []string{
		"--server=" + silent.URL, "-concurrent-writes", "3", "-connect-timeout=50ms", "-follow", "-v", "-pod-names=server",
	}, t.TempDir(), log)
	require.ErrorContains(t, err, "timeout=50ms")
	assert.Equal(t, 3, cfg.Driver.Parallelism)
	assert.True(t, cfg.Logger.Enabled(t.Context(), slog.LevelDebug))
	assert.False(t, cfg.Driver.DeterministicNames)
	for _, name := range []string{"concurrent-writes", "connect-timeout", "follow", "v", "pod-names=server"} {
		assert.Contains(t, log.String(), `level=WARN msg="deprecated flag" advice="--`+name+": ")
	}
	for _, arg := range []string{"-concurrent-writes=0", "-connect-timeout=0", "-connect-timeout=soon", "-follow=maybe", "-v=4"} {
		assert.Equal(t, 2, command.Controller().Run(t.Context(), []string{arg, "--version"}, io.Discard, io.Discard), arg)
	}
}

// TestFieldManager checks the name by which package control recognizes the controller, whatever the name of the executable.
func TestFieldManager(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"gitVersion": %q}`, r.UserAgent())
	}))
	defer server.Close()
	cfg, err := command.Connect(command.Controller(), []string{"--server=" + server.URL}, t.TempDir(), io.Discard)
	require.NoError(t, err)
	got, err := cfg.Client.Discovery().ServerVersion()
	require.NoError(t, err)
	assert.Regexp(t, "^daemonplan-controller/", got.GitVersion)
}
