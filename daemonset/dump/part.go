package dump

import (
	"fmt"
	"iter"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// part is a document, or an item of a list.
type part struct {
	text    []byte
	place   position
	implied header // for objects without a kind
}

// items returns the parts for items of the list p. They must be slices of its text, in order.
func (p part) items(items iter.Seq2[int, []byte], implied header) iter.Seq[part] {
	return func(yield func(part) bool) {
		counted, list := 0, strings.TrimPrefix(p.place.Item+".items", ".")
		for i, text := range items {
			if p.place.Line > 0 {
				p.place.Line += countLines(p.text[counted:offsetIn(p.text, text)])
				counted = offsetIn(p.text, text)
			}
			place := p.place
			place.Item = fmt.Sprintf("%s[%d]", list, i)
			if !yield(part{text: text, place: place, implied: implied}) {
				return
			}
		}
	}
}

// content is the result of decoding parts.
type content struct {
	entries   []*entry
	invalid   []*objectError
	notes     []string
	expansion int   // bytes that aliases added
	err       error // if it is not nil, the other fields are incomplete

	skippedClasses []*objectError // the first invalid PriorityClasses
}

// maxInvalid limits the invalid objects of a file, because an error takes more memory than the text that causes it.
const maxInvalid = 200_000

func (c *content) add(more content) {
	c.entries = append(c.entries, more.entries...)
	c.invalid = append(c.invalid, more.invalid...)
	c.skippedClasses = append(c.skippedClasses, more.skippedClasses[:min(len(more.skippedClasses), maxNotes-len(c.skippedClasses))]...)
	c.notes = append(c.notes, more.notes...)
	c.expansion += more.expansion
	switch {
	case more.err != nil:
		c.err = more.err
	case c.expansion > maxExpansion:
		c.err = errExpansion
	case len(c.invalid) > maxInvalid:
		c.err = fmt.Errorf("has more than %d invalid objects, such as %w", maxInvalid, c.invalid[0])
	}
}

// A batch of parts is decoded at the same time. Its limits bound the memory of the parsers.
const (
	maxBatchBytes = 512 << 10
	maxBatchParts = 1024
)

// decodeAll decodes parts on all cores. The result is that of decoding them in order, up to the first error.
func decodeAll(parts iter.Seq[part], decode func(part) content) content {
	var all content
	var batch []part
	size := 0
	for p := range parts {
		if size += len(p.text); size > maxBatchBytes || len(batch) == maxBatchParts {
			if all.addBatch(batch, decode); all.err != nil {
				return all
			}
			batch, size = batch[:0], len(p.text)
		}
		batch = append(batch, p)
	}
	all.addBatch(batch, decode)
	return all
}

func (c *content) addBatch(batch []part, decode func(part) content) {
	results := make([]content, len(batch))
	var taken atomic.Int32
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(batch)) {
		workers.Go(func() {
			for n := int(taken.Add(1)); n <= len(batch); n = int(taken.Add(1)) {
				results[n-1] = decode(batch[n-1])
			}
		})
	}
	workers.Wait()
	for _, result := range results {
		if c.add(result); c.err != nil {
			return
		}
	}
}
