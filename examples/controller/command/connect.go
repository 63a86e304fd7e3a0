package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// serviceAccountDir is where a pod has the files of its service account.
const serviceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// connect adds the clients to the configuration, and checks that the API server responds.
func (o *options) connect(cfg *clientgo.Config, accountDir string) error {
	config, err := o.restConfig(accountDir)
	if clientcmd.IsEmptyConfig(err) {
		return errors.New("no API server is configured: set --kubeconfig or --server, or run kubectl config use-context")
	}
	if err != nil {
		return fmt.Errorf("kubeconfig: %w", err)
	}
	// The first part names the field manager, by which package control recognizes the controller.
	_, details, _ := strings.Cut(rest.AddUserAgent(config, cfg.Name).UserAgent, "/")
	config.UserAgent = cfg.Name + "/" + details
	config.ContentType = "application/vnd.kubernetes.protobuf"
	config.QPS, config.Burst = float32(o.qps), o.burst
	if cfg.Client, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	if cfg.Leader != nil {
		lease := rest.CopyConfig(config)
		lease.QPS = -1                               // other requests must not delay the lease
		lease.Timeout = cfg.Leader.RenewDeadline / 2 // so that there is time for a second attempt
		if cfg.Leader.Client, err = kubernetes.NewForConfig(lease); err != nil {
			return err
		}
	}
	first := rest.CopyConfig(config)
	first.Timeout = o.connectTimeout
	client, err := discovery.NewDiscoveryClientForConfig(first)
	if err != nil {
		return err
	}
	version, err := client.ServerVersion()
	if err != nil {
		return fmt.Errorf("cannot use the API server at %s: %w", config.Host, err)
	}
	cfg.Logger.Info("connected", "server", config.Host, "version", version.GitVersion)
	return nil
}

// restConfig returns the address of the API server and the credentials.
func (o *options) restConfig(accountDir string) (*rest.Config, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.kubeconfig
	overrides := &clientcmd.ConfigOverrides{}
	overrides.ClusterInfo.Server = o.server
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)
	kubeconfig, err := loader.RawConfig()
	if err != nil {
		return nil, err
	}
	// client-go ignores the service account if an address is set. The token must not travel without TLS.
	if kubeconfig.CurrentContext == "" && strings.HasPrefix(o.server, "https://") && os.Getenv("KUBERNETES_SERVICE_HOST") != "" {
		token := filepath.Join(accountDir, "token")
		if _, err := os.Stat(token); err == nil {
			tls := rest.TLSClientConfig{CAFile: filepath.Join(accountDir, "ca.crt")}
			return &rest.Config{Host: o.server, BearerTokenFile: token, TLSClientConfig: tls}, nil
		}
	}
	return loader.ClientConfig()
}
