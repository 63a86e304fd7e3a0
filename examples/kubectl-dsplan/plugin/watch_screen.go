package plugin

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"
)

// screen shows one view after the other. On a terminal, each replaces the last one. Elsewhere, they are appended.
type screen struct {
	out, errOut io.Writer
	last        string
	covered     bool // a message follows the last view
}

// Write writes a message, which the next view does not erase.
func (s *screen) Write(message []byte) (int, error) {
	s.covered = true
	return s.errOut.Write(message)
}

func (s *screen) show(view string) error {
	if view == s.last && !s.covered {
		return nil
	}
	_, err := io.WriteString(s.out, s.separator()+view)
	s.last, s.covered = view, false
	return err
}

// separator returns the codes that erase the last view if that is possible, and otherwise an empty line.
func (s *screen) separator() string {
	if s.last == "" {
		return ""
	}
	file, ok := s.out.(*os.File)
	if !ok || s.covered || os.Getenv("TERM") == "dumb" {
		return "\n"
	}
	width, height, err := term.GetSize(int(file.Fd()))
	if err != nil || width == 0 {
		return "\n"
	}
	rows := 0
	for line := range strings.Lines(regexp.MustCompile(`\x1b\[[0-9;]*m`).ReplaceAllString(s.last, "")) {
		rows += 1 + max(utf8.RuneCountInString(strings.TrimSuffix(line, "\n"))-1, 0)/width
	}
	if rows >= height {
		return "\n"
	}
	return fmt.Sprintf("\r\x1b[%dA\x1b[J", rows)
}
