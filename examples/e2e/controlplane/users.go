package controlplane

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// User is a user of the API server.
type User struct {
	Name   string
	Groups []string
}

// Admin returns a user with all permissions.
func Admin() User { return User{Name: "admin", Groups: []string{"system:masters"}} }

// ServiceAccount returns the user for a service account, so that the RBAC rules of a manifest apply.
func ServiceAccount(namespace, name string) User {
	return User{
		Name:   "system:serviceaccount:" + namespace + ":" + name,
		Groups: []string{"system:serviceaccounts", "system:serviceaccounts:" + namespace},
	}
}

// StockController returns a user with the permissions of the stock DaemonSet controller. It is for a second
// kube-controller-manager, because the one of the control plane does not run this controller.
func StockController() User { return User{Name: "stock-daemonset-controller"} }

// bindStockRoles gives StockController the roles that Kubernetes has for its DaemonSet controller.
func (p *Plane) bindStockRoles(ctx context.Context) error {
	var errs []error
	for _, role := range []string{"system:controller:daemon-set-controller", "system:kube-controller-manager"} {
		_, err := p.Client.RbacV1().ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: "e2e:" + role},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: StockController().Name}},
		}, metav1.CreateOptions{})
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// writeSecrets writes the certificate of the API server, the key for service account tokens, and a token for each user.
func (p *Plane) writeSecrets(users []User) error {
	certificate, certificateKey, err := cert.GenerateSelfSignedCertKey("127.0.0.1", []net.IP{net.IPv4(127, 0, 0, 1)}, []string{"localhost"})
	if err != nil {
		return err
	}
	key, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		return err
	}
	var tokens strings.Builder
	for i, user := range users {
		token := rand.Text()
		p.tokens[user.Name] = token
		fmt.Fprintf(&tokens, "%s,%s,uid-%d,%q\n", token, user.Name, i, strings.Join(user.Groups, ","))
	}
	return errors.Join(
		p.write("apiserver.crt", string(certificate)),
		p.write("apiserver.key", string(certificateKey)),
		p.write("sa.key", string(key)),
		p.write("tokens.csv", tokens.String()),
	)
}

// Kubeconfig writes a kubeconfig file for a user and returns its path. The server is the URL of the API server, or a URL
// with the address of a proxy.
func (p *Plane) Kubeconfig(user User, server string) (string, error) {
	token, ok := p.tokens[user.Name]
	if !ok {
		return "", fmt.Errorf("the options of the control plane do not contain the user %q", user.Name)
	}
	config := clientcmdapi.NewConfig()
	config.Clusters["e2e"] = &clientcmdapi.Cluster{Server: server, CertificateAuthority: p.file("apiserver.crt")}
	config.AuthInfos["e2e"] = &clientcmdapi.AuthInfo{Token: token}
	config.Contexts["e2e"] = &clientcmdapi.Context{Cluster: "e2e", AuthInfo: "e2e"}
	config.CurrentContext = "e2e"
	file, err := os.CreateTemp(p.folder, "kubeconfig-")
	if err != nil {
		return "", err
	}
	_ = file.Close()
	return file.Name(), clientcmd.WriteToFile(*config, file.Name())
}
