package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
	critesting "k8s.io/cri-api/pkg/apis/testing"
	utilexec "k8s.io/utils/exec"
)

// runtimeEvent is a line of the journal of a node. It says what happened, whatever the status of the pod shows.
type runtimeEvent struct {
	Time                  time.Time
	Action                string // pull, pulled, start or stop
	Pod, Container, Image string
}

func (e runtimeEvent) writeTo(journal io.Writer) {
	e.Time = time.Now()
	if err := json.NewEncoder(journal).Encode(e); err != nil {
		panic(err)
	}
}

// tagWords returns the words of an image tag such as v2-3s-crash. They select behaviours, which docs/testing.md lists.
func tagWords(image string) []string {
	return strings.Split(image[strings.LastIndex(image, ":")+1:], "-")
}

func tagHas(image, word string) bool { return slices.Contains(tagWords(image), word) }

type simulatedImages struct {
	*critesting.FakeImageService
	journal io.Writer
}

func newSimulatedImages(journal io.Writer) simulatedImages {
	fake := critesting.NewFakeImageService()
	disk := []*cri.FilesystemUsage{{FsId: &cri.FilesystemIdentifier{}, UsedBytes: &cri.UInt64Value{}}}
	fake.FakeImageSize, fake.FakeFilesystemUsage, fake.FakeContainerFilesystemUsage = 1<<20, disk, disk
	return simulatedImages{fake, journal}
}

func (s simulatedImages) PullImage(ctx context.Context, spec *cri.ImageSpec, auth *cri.AuthConfig, pod *cri.PodSandboxConfig) (string, error) {
	event := runtimeEvent{Action: "pull", Pod: pod.GetMetadata().GetName(), Image: spec.Image}
	event.writeTo(s.journal)
	for _, word := range tagWords(spec.Image) {
		if duration, err := time.ParseDuration(word); err == nil {
			select {
			case <-time.After(duration):
			case <-ctx.Done():
				return "", ctx.Err()
			}
		}
	}
	if tagHas(spec.Image, "missing") {
		return "", fmt.Errorf("the registry has no image %s", spec.Image)
	}
	event.Action = "pulled"
	event.writeTo(s.journal)
	return s.FakeImageService.PullImage(ctx, spec, auth, pod)
}

// simulatedRuntime keeps containers in memory. The lock of the fake also guards the other fields.
type simulatedRuntime struct {
	*critesting.FakeRuntimeService
	journal     io.Writer
	programs    map[string]string // by container ID
	networkDown bool
}

func newSimulatedRuntime(journal io.Writer) *simulatedRuntime {
	return &simulatedRuntime{FakeRuntimeService: critesting.NewFakeRuntimeService(), journal: journal, programs: map[string]string{}}
}

func (r *simulatedRuntime) Status(context.Context, bool) (*cri.StatusResponse, error) {
	r.Lock()
	defer r.Unlock()
	r.Called = nil // the fake remembers every call
	network := &cri.RuntimeCondition{Type: cri.NetworkReady, Status: !r.networkDown}
	if r.networkDown {
		network.Reason, network.Message = "NetworkPluginNotReady", "cni plugin not initialized"
	}
	conditions := []*cri.RuntimeCondition{{Type: cri.RuntimeReady, Status: true}, network}
	return &cri.StatusResponse{Status: &cri.RuntimeStatus{Conditions: conditions}}, nil
}

func (r *simulatedRuntime) RunPodSandbox(ctx context.Context, pod *cri.PodSandboxConfig, handler string) (string, error) {
	if handler != "" && handler != "runc" {
		return "", fmt.Errorf("the runtime has no handler %s", handler)
	}
	return r.FakeRuntimeService.RunPodSandbox(ctx, pod, handler)
}

func (r *simulatedRuntime) CreateContainer(ctx context.Context, sandbox string, config *cri.ContainerConfig, pod *cri.PodSandboxConfig) (string, error) {
	id, err := r.FakeRuntimeService.CreateContainer(ctx, sandbox, config, pod)
	if err != nil {
		return "", err
	}
	return id, r.with(id, func(c *critesting.FakeContainer) error {
		c.Resources, r.programs[id] = &cri.ContainerResources{Linux: c.LinuxResources}, "sleep"
		if len(config.Command) > 0 {
			r.programs[id] = config.Command[0]
		}
		return nil
	})
}

func (r *simulatedRuntime) StartContainer(_ context.Context, id string) error {
	return r.with(id, func(c *critesting.FakeContainer) error {
		program := r.programs[id]
		if program != "sleep" && program != "true" {
			r.exit(c, 128, "StartError")
			c.Message = "the image has no program " + program
			return errors.New(c.Message)
		}
		c.State, c.StartedAt = cri.ContainerState_CONTAINER_RUNNING, time.Now().UnixNano()
		r.record("start", c)
		switch {
		case tagHas(c.Image.Image, "crash"):
			r.exit(c, 1, "Error")
		case tagHas(c.Image.Image, "oom"):
			r.exit(c, 137, "OOMKilled")
		case program == "true":
			r.exit(c, 0, "Completed")
		}
		if tagHas(c.Image.Image, "cni") {
			r.networkDown = c.ExitCode != 0
		}
		return nil
	})
}

func (r *simulatedRuntime) StopContainer(_ context.Context, id string, _ int64) error {
	return r.with(id, func(c *critesting.FakeContainer) error {
		if c.State != cri.ContainerState_CONTAINER_EXITED {
			r.exit(c, 0, "Completed")
		}
		return nil
	})
}

// ExecSync answers probes.
func (r *simulatedRuntime) ExecSync(_ context.Context, id string, command []string, _ time.Duration) (stdout, stderr []byte, err error) { //nolint:revive // an interface of Kubernetes
	err = r.with(id, func(c *critesting.FakeContainer) error {
		if c.State == cri.ContainerState_CONTAINER_RUNNING && (!tagHas(c.Image.Image, "unready") || slices.Equal(command, []string{"true"})) {
			return nil
		}
		stdout = []byte("the agent does not answer")
		return utilexec.CodeExitError{Err: errors.New("exit status 1"), Code: 1}
	})
	return stdout, nil, err
}

// with calls f for a container, and holds the lock meanwhile.
func (r *simulatedRuntime) with(id string, f func(*critesting.FakeContainer) error) error {
	r.Lock()
	defer r.Unlock()
	if c := r.Containers[id]; c != nil {
		return f(c)
	}
	return fmt.Errorf("container %s not found", id)
}

func (r *simulatedRuntime) exit(c *critesting.FakeContainer, code int32, reason string) {
	if c.State == cri.ContainerState_CONTAINER_RUNNING {
		r.record("stop", c)
	}
	c.State, c.ExitCode, c.Reason, c.FinishedAt = cri.ContainerState_CONTAINER_EXITED, code, reason, time.Now().UnixNano()
}

func (r *simulatedRuntime) record(action string, c *critesting.FakeContainer) {
	runtimeEvent{Action: action, Pod: c.Labels["io.kubernetes.pod.name"], Container: c.Metadata.Name, Image: c.Image.Image}.writeTo(r.journal)
}
