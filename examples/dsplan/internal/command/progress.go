package command

import (
	"fmt"
	"io"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

const (
	quietTime       = time.Second // fast commands show no progress
	refreshInterval = 200 * time.Millisecond
	clearLine       = "\r\x1b[K"
	maxLine         = 79 // characters, because a line that wraps cannot be removed
)

// progress shows on a terminal what a command does, in one line that it rewrites in place. It is also the standard error of
// the command: a message removes the line first.
type progress struct {
	io.Writer                                    // standard error
	terminal   bool                              // if it is false, nothing is shown
	start      time.Time                         // of the command
	simulated  atomic.Pointer[simulate.Progress] // of the running simulation; nil if none runs
	quit       chan struct{}                     // ends refresh; nil if there is no line
	refreshing sync.WaitGroup
}

func newProgress(w io.Writer) *progress {
	return &progress{Writer: w, terminal: isTerminal(w), start: time.Now()}
}

// isTerminal reports whether w is a character device. Files and pipes are not.
func isTerminal(w io.Writer) bool {
	file, ok := w.(interface{ Stat() (fs.FileInfo, error) })
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&fs.ModeCharDevice != 0
}

// Write removes the line and writes a message.
func (p *progress) Write(message []byte) (int, error) {
	p.clear()
	return p.Writer.Write(message)
}

// show shows an activity and its duration until the next call of clear.
func (p *progress) show(activity string) {
	p.clear()
	if p.terminal {
		p.quit = make(chan struct{})
		p.refreshing.Go(func() { p.refresh(activity) })
	}
}

// clear removes the line. Commands must call it before they write to standard output.
func (p *progress) clear() {
	if p.quit != nil {
		close(p.quit)
		p.refreshing.Wait()
		p.quit = nil
	}
	p.simulated.Store(nil)
}

// refresh rewrites the line until quit is closed, and then removes it.
func (p *progress) refresh(activity string) {
	begin := time.Now()
	timer := time.NewTimer(time.Until(p.start.Add(quietTime)))
	defer timer.Stop()
	for shown := false; ; shown = true {
		select {
		case <-p.quit:
			if shown {
				_, _ = io.WriteString(p.Writer, clearLine)
			}
			return
		case <-timer.C:
			_, _ = io.WriteString(p.Writer, clearLine+p.line(activity, time.Since(begin)))
			timer.Reset(refreshInterval)
		}
	}
}

func (p *progress) line(activity string, elapsed time.Duration) string {
	text := fmt.Sprintf("%s, %s", activity, elapsed.Truncate(time.Second))
	if s := p.simulated.Load(); s != nil {
		text += fmt.Sprintf(": %d of %d nodes complete after %s", s.Complete, s.Desired, s.At)
	}
	printable := []rune(escape(oneLine(text)))
	return string(printable[:min(len(printable), maxLine)])
}
