// Command images builds the container images of steer and controller with go-containerregistry. See docs/install.md.
package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

type options struct {
	push, tag, out string
	architectures  []string
}

func main() {
	o := options{architectures: []string{"amd64", "arm64"}}
	flag.StringVar(&o.push, "push", "", "also push the images to this `HOST[/PATH]`, with the credentials of Docker or Podman")
	flag.StringVar(&o.tag, "tag", "v0", "`tag` of the images")
	flag.StringVar(&o.out, "out", "dist", "`folder` for the archives; a relative path starts at the root of the checkout")
	flag.Func("arch", "build only for this `architecture`: amd64 or arm64", func(arch string) error {
		if arch != "amd64" && arch != "arm64" {
			return errors.New("must be amd64 or arm64")
		}
		o.architectures = []string{arch}
		return nil
	})
	flag.Parse()
	if err := o.run(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "images:", err)
		os.Exit(1)
	}
}

func (o options) run(args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("unexpected argument %q; see -h for the flags", args[0])
	}
	if _, err := os.Stat("../steer/main.go"); err != nil || os.Chdir("../..") != nil {
		return errors.New(`run "go -C examples/images run ." in the root of a checkout`)
	}
	for _, program := range []string{"steer", "controller"} {
		if err := o.publish(program); err != nil {
			return err
		}
	}
	return nil
}

// publish writes an archive for each architecture. With -push, it also pushes one image for all of them.
func (o options) publish(program string) error {
	// Strict validation refuses a name without a host, which would select a public registry.
	text := cmp.Or(o.push, "registry.example") + "/daemonplan-" + program + ":" + o.tag
	tag, err := name.NewTag(text, name.StrictValidation)
	if err != nil || strings.Contains(text, "//") {
		return fmt.Errorf("%q is no image name; give values as in -push registry.example/team -tag v1", text)
	}
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return err
	}
	index := mutate.IndexMediaType(empty.Index, types.DockerManifestList)
	for _, arch := range o.architectures {
		image, err := build(program, arch)
		if err != nil {
			return fmt.Errorf("cannot build %s for %s: %w", program, arch, err)
		}
		file := filepath.Join(o.out, "daemonplan-"+program+"-"+arch+".tar")
		if err := tarball.WriteToFile(file, tag, image); err != nil {
			return err
		}
		fmt.Println("wrote", file)
		platform := &v1.Platform{OS: "linux", Architecture: arch}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: platform}})
	}
	if o.push == "" {
		return nil
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	if err := remote.WriteIndex(tag, index, remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return fmt.Errorf("cannot push %s: %w", tag, err)
	}
	fmt.Printf("pushed %s@%s\n", tag, digest)
	return nil
}

// build returns an image whose only file is the program.
func build(program, arch string) (v1.Image, error) {
	binary, err := compile(program, arch)
	if err != nil {
		return nil, err
	}
	var files bytes.Buffer
	archive := tar.NewWriter(&files)
	headerErr := archive.WriteHeader(&tar.Header{Name: program, Mode: 0o555, Size: int64(len(binary))})
	_, err = archive.Write(binary)
	if err := cmp.Or(headerErr, err, archive.Close()); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files.Bytes())), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	base, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: arch, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{User: "65532:65532", Entrypoint: []string{"/" + program}},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(base, layer)
}

// compile returns the statically linked program.
func compile(program, arch string) ([]byte, error) {
	folder, err := os.MkdirTemp("", "daemonplan-images")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(folder) }()
	file := filepath.Join(folder, program)
	command := exec.Command("go", "build", "-ldflags=-s -w", "-o", file, "./examples/"+program)
	command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch, "GOWORK=auto")
	command.Stderr = os.Stderr
	if err := command.Run(); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}
