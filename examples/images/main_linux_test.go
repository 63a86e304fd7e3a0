package main

import (
	"archive/tar"
	"debug/elf"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/stretchr/testify/require"
)

// TestImages builds and pushes the images, and runs the programs of those for this machine. With -short, it builds only these.
func TestImages(t *testing.T) {
	t.Setenv("CGO_ENABLED", "1") // the images must be static in any environment
	o := withRegistry(t, registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	if !testing.Short() {
		o.architectures = []string{"amd64", "arm64"}
	}
	require.NoError(t, o.run(nil))
	for _, program := range []string{"steer", "controller"} {
		for _, arch := range o.architectures {
			tag, err := name.NewTag(o.push + "/daemonplan-" + program + ":v7")
			require.NoError(t, err)
			image, err := tarball.ImageFromPath(filepath.Join(o.out, "daemonplan-"+program+"-"+arch+".tar"), &tag)
			require.NoError(t, err)
			pushed, err := remote.Image(tag, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}))
			require.NoError(t, err)
			config, err := image.ConfigFile()
			require.NoError(t, err)
			pushedConfig, err := pushed.ConfigFile()
			require.NoError(t, err)
			require.Equal(t, config, pushedConfig, "this includes the hash of the layer")
			require.Equal(t, "linux/"+arch, config.Platform().String())
			require.Equal(t, v1.Config{User: "65532:65532", Entrypoint: []string{"/" + program}}, config.Config)

			root := unpack(t, image)
			requireStatic(t, filepath.Join(root, program), arch)
			if arch == runtime.GOARCH {
				require.Contains(t, help(t, root, config.Config.Entrypoint[0]), "Usage: daemonplan-"+program)
			}
		}
	}
}

func TestRefusedPush(t *testing.T) {
	o := withRegistry(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	require.ErrorContains(t, o.run(nil), "cannot push "+o.push+"/daemonplan-steer:v7")
}

// TestInvalidNames gives no folder, so that an accepted name also fails before the first request.
func TestInvalidNames(t *testing.T) {
	for _, o := range []options{
		{push: "team", tag: "v1"},
		{push: "https://registry.example", tag: "v1"},
		{push: "registry.example/", tag: "v1"},
		{push: "registry.example/Team", tag: "v1"},
		{tag: "v 1"},
		{tag: ""},
	} {
		require.ErrorContains(t, o.publish("steer"), "is no image name", "%+v", o)
	}
}

// withRegistry returns options that push to a server of the test, without the credentials of the user.
func withRegistry(t *testing.T, handler http.Handler) options {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	config := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(config, "config.json"), []byte("{}"), 0o600))
	t.Setenv("DOCKER_CONFIG", config)
	t.Chdir(".") // returns to this folder after the test
	return options{push: server.Listener.Addr().String() + "/team", tag: "v7", out: t.TempDir(), architectures: []string{runtime.GOARCH}}
}

// unpack returns a folder with the only file of an image.
func unpack(t *testing.T, image v1.Image) string {
	t.Helper()
	stream := mutate.Extract(image)
	defer func() { _ = stream.Close() }()
	root, files := t.TempDir(), tar.NewReader(stream)
	header, err := files.Next()
	require.NoError(t, err)
	content, err := io.ReadAll(files)
	require.NoError(t, err)
	file := filepath.Join(root, header.Name)
	require.NoError(t, os.WriteFile(file, content, 0o600))
	require.NoError(t, os.Chmod(file, header.FileInfo().Mode()))
	require.NoError(t, os.Chmod(root, 0o755))
	_, err = files.Next()
	require.ErrorIs(t, err, io.EOF)
	return root
}

func requireStatic(t *testing.T, file, arch string) {
	t.Helper()
	binary, err := elf.Open(file)
	require.NoError(t, err)
	defer func() { _ = binary.Close() }()
	require.Equal(t, map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}[arch], binary.Machine)
	require.Nil(t, binary.Section(".interp"), "the image has no dynamic linker")
}

// help runs the program. If the test runs as root, the program sees only the image, and has its user.
func help(t *testing.T, root, entrypoint string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), filepath.Join(root, entrypoint), "--help")
	command.Env = []string{}
	if os.Getuid() == 0 {
		command.Path, command.Dir = entrypoint, "/"
		command.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: 65532, Gid: 65532}}
	}
	out, err := command.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}
