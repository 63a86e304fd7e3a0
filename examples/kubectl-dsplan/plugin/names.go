package plugin

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// kindPrefix matches the ways in which kubectl names the kind before a name.
const kindPrefix = `^(?i:ds|daemonsets?)((\.v1)?\.apps)?/`

// parseName returns the name in an argument such as agent, ds/agent or daemonset.apps/agent.
func parseName(arg string) (string, error) {
	name := regexp.MustCompile(kindPrefix).ReplaceAllString(arg, "")
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return "", usagef("%q is not the name of a DaemonSet; want NAME or ds/NAME, and -n for the namespace", arg)
	}
	return name, nil
}

// getDaemonSet reads the DaemonSet that an argument names.
func (a *app) getDaemonSet(ctx context.Context, arg string) (*appsv1.DaemonSet, error) {
	name, err := parseName(arg)
	if err != nil {
		return nil, err
	}
	ds, err := a.client.AppsV1().DaemonSets(a.namespace).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, a.notFound(name)
	}
	return ds, err
}

func (a *app) notFound(name string) error {
	command := strings.TrimSpace("kubectl dsplan status -A " + a.clusterFlags())
	return fmt.Errorf(`the namespace %s has no DaemonSet %s; "%s" lists all`, a.namespace, name, command)
}
