package controlplane

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
)

// Kubectl runs kubectl as Admin and returns its standard output. If the exit code is not zero, the error contains the
// standard error.
func (p *Plane) Kubectl(ctx context.Context, args ...string) (string, error) {
	return p.KubectlWith(ctx, "", args...)
}

// KubectlWith is Kubectl with a standard input.
func (p *Plane) KubectlWith(ctx context.Context, input string, args ...string) (string, error) {
	cmd := p.KubectlCommand(ctx, args...)
	cmd.Stdin = strings.NewReader(input)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, stderr.String())
	}
	return stdout.String(), nil
}

// KubectlCommand returns a kubectl command for Admin without starting it. It finds the plugin dsplan.
func (p *Plane) KubectlCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, p.executable, args...)
	endWithParent(cmd)
	// kubectl writes its discovery cache into HOME, and accepts no flag before the name of a plugin.
	cmd.Env = append(os.Environ(), components.Variable+"="+components.Kubectl, "HOME="+p.folder, "KUBERC=off",
		"KUBECONFIG="+p.kubectl, "PATH="+p.folder+string(os.PathListSeparator)+os.Getenv("PATH"))
	return cmd
}

func (p *Plane) linkPlugin() error {
	return errors.Join(os.Symlink(p.executable, p.file(components.Plugin)), os.Symlink(p.executable, p.file(components.PluginCompletion)))
}
