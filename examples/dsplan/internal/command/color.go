package command

import (
	"io"
	"os"
)

// UsesColor reports whether w is a terminal whose user accepts colors. NO_COLOR and TERM=dumb turn them off.
func UsesColor(w io.Writer) bool {
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && isTerminal(w) && !isNullDevice(w)
}

// isNullDevice reports whether w is the null device, which is a character device like a terminal.
func isNullDevice(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	null, nullErr := os.Stat(os.DevNull)
	return err == nil && nullErr == nil && os.SameFile(info, null)
}
