package dump

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

const (
	tarBlock = 512
	emptyZip = "PK\x05\x06"
)

var errAfterTar = errors.New("has data after the end of the archive; name each archive by itself")

func hasMagic(head []byte, offset int, magics ...string) bool {
	head = head[min(offset, len(head)):]
	return slices.ContainsFunc(magics, func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) })
}

func isUTF16(head []byte) bool { return hasMagic(head, 0, "\xff\xfe", "\xfe\xff") }

// isOtherArchive recognizes xz, zstd, bzip2 and 7z.
func isOtherArchive(head []byte) bool {
	return hasMagic(head, 0, "\xfd7zXZ", "\x28\xb5\x2f\xfd", "BZh", "7z\xbc\xaf")
}

// isBinary recognizes most files that are not text. Logs further down can contain any byte.
func isBinary(head []byte) bool {
	return isOtherArchive(head) || len(head) >= 128 && !isUTF16(head) && bytes.IndexByte(head[:128], 0) >= 0
}

func isTar(head []byte) bool { return hasMagic(head, 257, "ustar\x00", "ustar  \x00") }

// isCutTar recognizes the start of a first header, in which zeros follow the name.
func isCutTar(head []byte) bool {
	return len(head) < tarBlock && bytes.Contains(head, []byte{0, 0, 0, 0})
}

// isEmptyTar recognizes an archive without members, which has only its empty blocks.
func isEmptyTar(head []byte) bool {
	return len(head) >= 2*tarBlock && bytes.Count(head, []byte{0}) == len(head)
}

// meter counts bytes, and fails after maxUnpacked.
type meter struct {
	reader io.Reader
	count  *int64
}

func (m meter) Read(p []byte) (int, error) {
	if *m.count > maxUnpacked {
		return 0, errUnpacked
	}
	n, err := m.reader.Read(p)
	*m.count += int64(n)
	return n, err
}

func (l *loader) readGzip(in input) error {
	r, err := gzip.NewReader(in.reader)
	if err != nil {
		return in.wrap(err)
	}
	return l.read(input{
		name: in.name, path: strings.TrimSuffix(in.path, ".gz"), named: in.named, top: in.top, layers: in.layers + 1,
		reader: meter{r, &l.inflated}, packed: in.whole,
	})
}

// gzipSize measures the content of a file without keeping it. It stops after maxFileSize.
func gzipSize(packed io.Reader) int64 {
	r, err := gzip.NewReader(packed)
	if err != nil {
		return 0
	}
	size, _ := io.CopyN(io.Discard, r, maxFileSize+1) // the caller gets the same error when it reads the content
	return size
}

func (l *loader) readTar(in input) error {
	var offset int64
	var end zeros
	stream := io.TeeReader(meter{in.reader, &offset}, &end)
	archive := tar.NewReader(stream)
	for {
		before := offset
		h, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF) && min(offset-before, end.count) < tarBlock: // the empty blocks at the end are missing
			return in.wrap(io.ErrUnexpectedEOF)
		case errors.Is(err, io.EOF):
			rest, err := io.Copy(io.Discard, stream) // gzip compares its checksum at the end
			if rest > end.count {
				err = errAfterTar
			}
			return in.wrap(err)
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			return in.wrap(err)
		}
		member, mode := in.member(h.Name, h.Size), h.FileInfo().Mode()
		if h.Typeflag == tar.TypeLink {
			mode = fs.ModeSymlink
		}
		if err := l.readMember(member, mode, func() (io.ReadCloser, error) { return io.NopCloser(archive), nil }); err != nil {
			return err
		}
		if _, err := io.Copy(io.Discard, archive); err != nil {
			return member.wrap(err)
		}
	}
}

// zeros counts the zeros at the end of what it receives.
type zeros struct{ count int64 }

func (z *zeros) Write(p []byte) (int, error) {
	rest := len(bytes.TrimRight(p, "\x00"))
	if rest > 0 {
		z.count = 0
	}
	z.count += int64(len(p) - rest)
	return len(p), nil
}

func (l *loader) readZip(in input, head []byte) error {
	if in.whole == nil { // the index is at the end
		data, err := in.content()
		if err != nil {
			return in.wrap(err)
		}
		in.whole = io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
	}
	archive, err := zip.NewReader(in.whole, in.whole.Size())
	if err == nil || errors.Is(err, zip.ErrInsecurePath) {
		err = checkIndex(archive, head)
	}
	if err != nil {
		return fmt.Errorf("%s: %w; it may be cut off", in.name, err)
	}
	for _, file := range archive.File {
		member := in.member(file.Name, int64(min(file.UncompressedSize64, maxUnpacked+1)))
		if err := l.readMember(member, file.Mode(), file.Open); err != nil {
			return err
		}
	}
	return nil
}

// checkIndex returns an error unless the index lists the first member. In a cut archive, package zip can find the index of a nested one.
func checkIndex(archive *zip.Reader, head []byte) error {
	const header = 30 // bytes before the name and the extra field; the last four are their lengths
	if len(head) < header || hasMagic(head, 0, emptyZip) {
		return nil
	}
	first := header + int64(binary.LittleEndian.Uint16(head[header-4:])) + int64(binary.LittleEndian.Uint16(head[header-2:]))
	for _, file := range archive.File {
		if offset, _ := file.DataOffset(); offset == first {
			return nil
		}
	}
	return zip.ErrFormat
}

func (in input) member(name string, size int64) input {
	return input{name: in.name + ": " + name, path: path.Join("/", strings.ReplaceAll(name, `\`, "/")), layers: in.layers + 1, size: size}
}

// readMember reads a member of an archive. It skips links, because their targets are members too.
func (l *loader) readMember(in input, mode fs.FileMode, open func() (io.ReadCloser, error)) error {
	l.files++
	l.declared += min(max(0, in.size), maxUnpacked+1)
	switch {
	case l.files > maxFiles:
		return in.wrap(errFiles)
	case l.declared > maxUnpacked:
		return in.wrap(errUnpacked)
	case mode.IsDir():
		return nil
	case !mode.IsRegular():
		return l.skip(input{})
	}
	return l.readFound(in, func() error {
		r, err := open()
		if err != nil {
			return in.wrap(err)
		}
		in.reader = r
		return cmp.Or(l.read(in), in.wrap(r.Close()))
	})
}
