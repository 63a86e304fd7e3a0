package dump

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// Load reads the objects at the paths.
func Load(paths ...string) (*Cluster, error) {
	c := &Cluster{}
	for _, path := range paths {
		if err := c.ReadPath(path); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// ReadPath is Read for a path.
func (c *Cluster) ReadPath(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return c.Read(path, file)
}

// Read adds the objects of one YAML or JSON file. Each document of the file is an object or a list. Read keeps the fields
// of DaemonSets, Nodes, Pods and ControllerRevisions that commands read, and ignores all other objects. Messages contain
// the name of the file.
//
// If a document cannot be read, Read returns a *SyntaxError. Callers must not plan with the incomplete Cluster, because the
// plan would create the missing pods again. If only one object is invalid, DaemonSet.Err reports it for each DaemonSet whose
// plan needs the object.
func (c *Cluster) Read(file string, r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if bytes.HasPrefix(text, []byte("\x1f\x8b")) {
		return errors.New(file + ": document 1: is compressed; unpack it first: gzip -dc FILE | dsplan plan -f -")
	}
	return c.readText(source{name: file}, text)
}

// Skipped returns the number of files that were not read, such as logs.
func (c *Cluster) Skipped() int { return c.skipped }
