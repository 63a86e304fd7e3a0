package controlplane

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// stopTimeout is the time that Stop gives a process.
const stopTimeout = 20 * time.Second

// Process is a child process that can start several times. Its methods are safe for concurrent use.
type Process struct {
	Name string
	Path string   // of the executable
	Args []string // without the executable; changes have an effect at the next start
	Env  []string // in addition to the environment of the caller
	Log  string   // file for the output of all runs

	mu  sync.Mutex
	cmd *exec.Cmd     // the last run; nil before the first start
	end chan struct{} // closed when cmd has ended
}

// Start starts the process. It returns an error if the process is running.
func (p *Process) Start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd != nil && !isClosed(p.end) {
		return fmt.Errorf("%s is running", p.Name)
	}
	log, err := os.OpenFile(p.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close() // the child has its own file descriptor
	cmd := exec.Command(p.Path, p.Args...)
	cmd.Env = append(os.Environ(), p.Env...)
	cmd.Stdout, cmd.Stderr = log, log
	endWithParent(cmd)
	if _, err := cmd.StdinPipe(); err != nil { // components end when their standard input ends
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	end := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(end)
	}()
	p.cmd, p.end = cmd, end
	return nil
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// last returns the last run. Before the first start, it returns nil and a channel that blocks forever.
func (p *Process) last() (cmd *exec.Cmd, end <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cmd, p.end
}

// Running reports whether the process is running.
func (p *Process) Running() bool {
	cmd, end := p.last()
	return cmd != nil && !isClosed(end)
}

// PID returns the process ID of the last run, or 0 before the first start.
func (p *Process) PID() int {
	if cmd, _ := p.last(); cmd != nil {
		return cmd.Process.Pid
	}
	return 0
}

// Done returns a channel that is closed when the process ends.
func (p *Process) Done() <-chan struct{} {
	_, end := p.last()
	return end
}

// ExitCode returns the exit code of the last run. It returns -1 if the process is running or if a signal ended it.
func (p *Process) ExitCode() int {
	cmd, end := p.last()
	if cmd == nil || !isClosed(end) {
		return -1
	}
	return cmd.ProcessState.ExitCode()
}

// Signal sends a signal. It returns no error if the process has ended or never started.
func (p *Process) Signal(s os.Signal) error {
	cmd, _ := p.last()
	if cmd == nil {
		return nil
	}
	if err := cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	return nil
}

// Kill kills the process and waits for its end.
func (p *Process) Kill() error {
	if err := p.Signal(syscall.SIGKILL); err != nil {
		return err
	}
	if cmd, end := p.last(); cmd != nil {
		<-end
	}
	return nil
}

// Stop sends SIGTERM and waits for the end of the process. After 20 seconds, it kills the process and returns an error.
func (p *Process) Stop() error {
	cmd, end := p.last()
	if cmd == nil {
		return nil
	}
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-end:
		return nil
	case <-time.After(stopTimeout):
		return errors.Join(fmt.Errorf("%s did not end %v after SIGTERM", p.Name, stopTimeout), p.Kill())
	}
}

// Tail returns the last complete lines of the log, with at most n bytes.
func (p *Process) Tail(n int) string {
	data, err := os.ReadFile(p.Log)
	if err != nil {
		return err.Error()
	}
	if len(data) > n {
		_, data, _ = bytes.Cut(data[len(data)-n:], []byte("\n"))
	}
	return string(data)
}
