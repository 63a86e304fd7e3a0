package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"sync"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// maxTyped is the size of the largest file that a person may have typed.
const maxTyped = 1 << 20

// decoder decodes the parts of one file. It is safe for concurrent use.
type decoder struct {
	mayBeTyped bool
	trims      bool     // see Cluster.Trim
	specs      sync.Map // the first *corev1.PodSpec with each hash; see share
}

// decodeText returns the objects of a YAML or JSON text. It may overwrite the text. The name is for messages, and
// implied is the header of objects without a kind.
func (c *Cluster) decodeText(name string, implied header, text []byte) content {
	clean, err := removeMessages(yamltext.Normalize(text))
	if err != nil {
		return content{err: fmt.Errorf("%s: %w", name, err)}
	}
	d := &decoder{mayBeTyped: len(clean.text) <= maxTyped, trims: c.Trim}
	found := decodeAll(documents(name, implied, clean.text), func(p part) content {
		found := d.document(p)
		if found.err != nil {
			found.err = fmt.Errorf("document %d: %w", p.place.Document, found.err)
		}
		return found
	})
	if found.err != nil {
		return content{err: fmt.Errorf("%s: %w", name, found.err)}
	}
	found.notes = append(clean.notes, found.notes...)
	for i, note := range found.notes {
		found.notes[i] = name + ": " + note
	}
	return found
}

// add adds the result of decodeText, or returns its error.
func (c *Cluster) add(found content) error {
	if found.err == nil {
		c.notes = append(c.notes, found.notes...)
		c.store(found)
	}
	return found.err
}

// document decodes a JSON or YAML document.
func (d *decoder) document(p part) content {
	start := contentStart(p.text)
	if !looksLikeJSON(p.text[start:]) {
		return d.yamlDocument(p)
	}
	p.place.Line += countLines(p.text[:start])
	p.text = p.text[start:]
	return d.jsonDocument(p)
}

func (d *decoder) jsonDocument(p part) content {
	if json.Valid(p.text) {
		return d.value(p)
	}
	err := json.Unmarshal(p.text, &struct{}{})
	var syntax *json.SyntaxError
	if errors.As(err, &syntax) {
		before := p.text[:min(max(0, int(syntax.Offset)-1), len(p.text))]
		column := len(before) - bytes.LastIndexByte(before, '\n')
		err = fmt.Errorf("line %d, column %d: %w", p.place.Line+countLines(before), column, err)
	}
	return content{err: err}
}

// maxLine is the most bytes in a line of a file for Lines.
const maxLine = 512 << 20

// Lines iterates over a file with one cluster per line, as JSON. It skips blank lines. An invalid line yields an error, and
// Lines continues with the next line. It stops after an error of the reader.
func Lines(file string, r io.Reader) iter.Seq2[*Cluster, error] {
	return func(yield func(*Cluster, error) bool) {
		lines := bufio.NewScanner(r)
		lines.Buffer(nil, maxLine)
		at := position{File: file}
		for at.Line = 1; lines.Scan(); at.Line++ {
			text := bytes.TrimSpace(bytes.TrimPrefix(lines.Bytes(), []byte("\ufeff")))
			if len(text) == 0 {
				continue
			}
			at.Document++
			if !yield(readLine(part{text: text, place: at})) {
				return
			}
		}
		if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
			yield(nil, fmt.Errorf("%s: line %d: is longer than %d MiB", file, at.Line, maxLine>>20))
		} else if err != nil {
			yield(nil, fmt.Errorf("%s: %w", file, err))
		}
	}
}

func readLine(p part) (*Cluster, error) {
	found := content{err: errNoObject}
	if isObject(p.text) || isArray(p.text) {
		found = (&decoder{}).jsonDocument(p)
	}
	if found.err != nil {
		return nil, fmt.Errorf("%s: document %d: %w", p.place.File, p.place.Document, found.err)
	}
	c := &Cluster{}
	c.store(found)
	return c, nil
}
