package controlplane

import (
	"errors"
	"time"

	"github.com/prometheus/procfs"
)

// Usage contains the resources that a process has used since its start.
type Usage struct {
	CPU        time.Duration
	PeakMemory int64 // resident memory in bytes
}

// Usage returns the usage of the running process. It works only on Linux.
func (p *Process) Usage() (Usage, error) {
	process, err := procfs.NewProc(p.PID())
	if err != nil {
		return Usage{}, err
	}
	stat, statErr := process.Stat()
	status, statusErr := process.NewStatus()
	cpu := time.Duration(stat.CPUTime() * float64(time.Second))
	return Usage{CPU: cpu, PeakMemory: int64(status.VmHWM)}, errors.Join(statErr, statusErr)
}
