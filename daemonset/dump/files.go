package dump

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// The limits of one path or stream.
const (
	maxFileSize = 1 << 30  // of a file that must fit into memory
	maxUnpacked = 32 << 30 // includes skipped files
	maxLayers   = 6        // of archives and compression; tar.gz has two
	maxFiles    = 1_000_000
)

// headSize is the number of bytes that decide how a file is read.
const headSize = 64 << 10

var (
	errFileSize = errors.New("is larger than 1 GiB; split it into several files")
	errUnpacked = errors.New("unpacks to more than 32 GiB; unpack only the YAML and JSON files")
	errLayers   = errors.New("has more than 6 layers of archives and compression; unpack it first")
	errFiles    = errors.New("is beyond the limit of 1000000 files; name a part of the dump")
	errFormat   = errors.New("is not YAML, JSON, gzip, tar or zip; unpack it first")
	errEmpty    = errors.New("is empty; it may be cut off")
)

// Load reads the files, directories and archives at the paths. See Cluster.ReadPaths.
func Load(paths ...string) (*Cluster, error) {
	c := &Cluster{}
	if errs := c.ReadPaths(nil, paths...); len(errs) > 0 {
		return nil, errs[0]
	}
	return c, nil
}

// ReadPath is Read for a file, or for all files below a directory. There it follows links to files, but not to directories.
func (c *Cluster) ReadPath(path string) error { return cmp.Or(c.ReadPaths(nil, path)...) }

// ReadPaths is ReadPath for several paths, with the same result in any order. The path "-" stands for stdin, unless that
// is nil. It returns at most one error for each path.
func (c *Cluster) ReadPaths(stdin io.Reader, paths ...string) (errs []error) {
	for _, path := range slices.Sorted(slices.Values(paths)) { // among equally new copies of an object, the first one counts
		if err := c.readPath(stdin, path); err != nil {
			errs = append(errs, err)
		}
	}
	if err := c.addDeferred(); err != nil && len(errs) == 0 { // a path with an error can hold the missing state
		return []error{err}
	}
	return errs
}

func (c *Cluster) readPath(stdin io.Reader, path string) error {
	if path == "-" && stdin != nil {
		return c.readStream("standard input", stdin)
	}
	l := &loader{cluster: c, root: filepath.Clean(path)}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		before := c.stored
		err := filepath.WalkDir(path+string(filepath.Separator), l.visit) // with the separator, the path can be a link
		if c.stored == before {                                           // in a bundle, a Chart.yaml is a side file
			return cmp.Or(checkRendered(path), err)
		}
		return err
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return l.read(input{name: path, path: fullPath(path), named: true}.from(file))
}

// checkRendered returns an error for a directory whose files a tool changes before they reach a cluster.
func checkRendered(dir string) error {
	for _, source := range [][2]string{{"kustomization.yaml", "kubectl kustomize"}, {"kustomization.yml", "kubectl kustomize"}, {"Chart.yaml", "helm template"}} {
		if _, err := os.Stat(filepath.Join(dir, source[0])); err == nil {
			return fmt.Errorf("%s: contains %s; pass the output of %s instead", dir, source[0], source[1])
		}
	}
	return nil
}

// Read adds the objects of a YAML or JSON file, or of a gzip, tar or zip archive. It keeps the fields of DaemonSets, Nodes,
// Pods, ControllerRevisions and Events that plans and reports need, and ignores all other objects. It skips logs and
// side files, and writes nothing to disk. Messages contain the name of the file. A name such as pods.json gives the kind
// of objects that have none. A newer state of an object overwrites the older one, also in earlier results.
//
// After an error, callers must not plan with the incomplete Cluster, because the plan would create the missing pods again.
// If only one object is invalid, DaemonSet.Err reports it for each DaemonSet whose plan needs the object.
func (c *Cluster) Read(file string, r io.Reader) error {
	return cmp.Or(c.readStream(file, r), c.addDeferred())
}

func (c *Cluster) readStream(name string, r io.Reader) error {
	l := &loader{cluster: c, root: name}
	return l.read(input{name: name, path: "/" + filepath.ToSlash(name), named: true}.from(r))
}

// input is a file, a stream or a member of an archive.
type input struct {
	name   string // for messages
	path   string // for the layout, with a slash before each element
	named  bool   // by the caller; otherwise it was found in a directory or an archive
	top    bool   // it lies directly in the directory that the caller named
	layers int
	reader io.Reader
	size   int64             // 0 if unknown
	whole  *io.SectionReader // the same bytes as reader; nil if they can only be read once
	packed *io.SectionReader // the same, compressed with gzip
}

// from returns the input with the rest of r as its content.
func (in input) from(r io.Reader) input {
	in.reader = r
	switch r := r.(type) {
	case *os.File:
		info, statErr := r.Stat()
		at, seekErr := r.Seek(0, io.SeekCurrent)
		if statErr == nil && seekErr == nil && info.Mode().IsRegular() {
			in.size = max(0, info.Size()-at)
			in.whole = io.NewSectionReader(r, at, in.size)
		}
	case interface{ Len() int }:
		in.size = int64(r.Len())
	}
	return in
}

// wrap adds the name of the input to an error, which can be nil.
func (in input) wrap(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%s: is cut off: %w", in.name, err)
	}
	return fmt.Errorf("%s: %w", in.name, err)
}

// content reads the input into one buffer. It collects a stream in chunks, because a growing buffer needs more memory.
func (in input) content() ([]byte, error) {
	if in.packed != nil {
		in.size = gzipSize(in.packed)
	}
	if in.size > maxFileSize {
		return nil, errFileSize
	}
	var chunks [][]byte
	chunk := make([]byte, 0, in.size+bytes.MinRead)
	for total := 0; ; {
		n, err := in.reader.Read(chunk[len(chunk):cap(chunk)])
		chunk, total = chunk[:len(chunk)+n], total+n
		switch {
		case total > maxFileSize:
			return nil, errFileSize
		case errors.Is(err, io.EOF) && chunks == nil:
			return chunk, nil
		case errors.Is(err, io.EOF):
			return bytes.Join(append(chunks, chunk), nil), nil
		case err != nil:
			return nil, err
		case len(chunk) == cap(chunk):
			chunks, chunk = append(chunks, chunk), make([]byte, 0, min(total, 4<<20))
		}
	}
}

func fullPath(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		path = full
	}
	return filepath.ToSlash(path)
}

// loader adds files to a Cluster, and counts what the limits cover.
type loader struct {
	cluster  *Cluster
	root     string // the path that the caller named
	files    int
	declared int64 // bytes of all members of archives
	inflated int64 // bytes from gzip
	stopped  bool  // a needed file has an error
}

// visit reads an entry of a directory.
func (l *loader) visit(path string, entry fs.DirEntry, err error) error {
	in := input{name: path, path: fullPath(path), top: filepath.Dir(path) == l.root}
	switch {
	case err != nil:
		return l.addOrDefer(in, deferredFile, content{err: err})
	case entry.IsDir():
		return nil
	}
	if l.files++; l.files > maxFiles {
		return in.wrap(errFiles)
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // a pipe would block
		return l.skip(input{})
	}
	return l.readFound(in, func() error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		return l.read(in.from(file))
	})
}

// readFound calls read for a file of a directory or an archive, unless it is unrelated.
func (l *loader) readFound(in input, read func() error) error {
	if unrelatedPath.MatchString(in.path) {
		return l.skip(in)
	}
	err := read()
	switch role := in.roleByName(); {
	case err == nil || l.stopped:
		return err
	case role == sideFile && !errors.Is(err, errFiles) && !errors.Is(err, errUnpacked):
		return l.skip(in)
	default:
		return l.addOrDefer(in, role, content{err: err})
	}
}

// read finds the format of an input by its first bytes.
func (l *loader) read(in input) error {
	if in.layers > maxLayers {
		return in.wrap(errLayers)
	}
	buffered := bufio.NewReaderSize(in.reader, int(min(cmp.Or(in.size, headSize), headSize)))
	in.reader = buffered
	head, err := buffered.Peek(buffered.Size())
	if errors.Is(err, io.EOF) {
		in.reader = bytes.NewReader(head) // a terminal reports the end only once
	}
	switch {
	case hasMagic(head, 0, "\x1f\x8b"):
		return l.readGzip(in)
	case hasMagic(head, 0, "PK\x03\x04", emptyZip):
		return l.stop(l.readZip(in, bytes.Clone(head)))
	case isTar(head):
		return l.stop(l.readTar(in))
	case err == nil || errors.Is(err, io.EOF):
		return l.readOther(in, head)
	case in.mayHaveObjects(head) || isCutTar(head):
		return l.stop(in.wrap(err))
	}
	return in.wrap(err) // a compressed log
}

// stop makes an error, which can be nil, end the input. Nobody knows what the lost part of a file held.
func (l *loader) stop(err error) error {
	l.stopped = err != nil
	return err
}

// readOther reads a file that is no archive, or one without members that can be read.
func (l *loader) readOther(in input, head []byte) error {
	switch isArchive := archiveName.MatchString(in.path); {
	case !in.mayHaveObjects(head) || isArchive && !in.named && (isEmptyTar(head) || isOtherArchive(head)):
		return l.skip(in)
	case isArchive && isCutTar(head):
		return in.wrap(io.ErrUnexpectedEOF)
	case isBinary(head):
		return in.wrap(errFormat)
	}
	return l.readPlain(in, in.roleOf(head))
}

// readPlain reads a text. If it is too large, the role of its first bytes decides whether that stops the input.
func (l *loader) readPlain(in input, headRole role) error {
	text, err := in.content()
	switch {
	case errors.Is(err, errFileSize) && headRole != neededFile:
		return in.wrap(err)
	case err != nil:
		return l.stop(in.wrap(err))
	case !in.named && len(text) == 0:
		return in.wrap(errEmpty)
	case kitPath.MatchString(in.path):
		restoreEmpty(text)
	}
	if isUTF16(text) {
		text = yamltext.Normalize(text)
	}
	role := neededFile
	if !in.named {
		role = in.roleOf(text)
	} else if in.isClassFile() { // a shell pattern has found it
		role = sideFile
	}
	if role == ignoredFile {
		return l.skip(in)
	}
	return l.addOrDefer(in, role, l.cluster.decodeText(in.name, impliedBy(in.path), text))
}
