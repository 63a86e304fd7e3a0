package summary

import (
	"strings"
	"unicode/utf8"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Options changes the look of a summary. The zero value gives plain text.
type Options struct {
	Color      bool // use ANSI colors; the words stay the same
	Namespaces bool // Table begins with a column for the namespace
}

const (
	lineWidth  = plain.Columns
	labelWidth = 10 // of the first column of a paragraph
	gap        = "  "
)

// color is the parameter of an ANSI sequence. The empty color is that of the terminal.
type color string

const (
	bold   color = "1"
	faint  color = "2"
	red    color = "31"
	green  color = "32"
	yellow color = "33"
	cyan   color = "36"
)

// cell is text that is not escaped yet.
type cell struct {
	text  string
	color color
}

// page collects the lines of a summary.
type page struct {
	strings.Builder
	Options
}

// line writes cells without gaps, and wraps them.
func (p *page) line(cells ...cell) {
	p.WriteString(wrapLine(p.join(cells), lineWidth, labelWidth) + "\n")
}

// join returns cells without gaps. All text passes through it, so only the colors can control a terminal.
func (p *page) join(cells []cell) string {
	var line strings.Builder
	for _, c := range cells {
		text := plain.Printable(c.text)
		if p.Color && c.color != "" && text != "" {
			text = "\x1b[" + string(c.color) + "m" + text + "\x1b[0m"
		}
		line.WriteString(text)
	}
	return strings.TrimRight(line.String(), " ")
}

func width(text string) int { return utf8.RuneCountInString(plain.Printable(text)) }

// padding returns the spaces that a text needs to fill a column.
func padding(text string, columns int) cell {
	return cell{text: strings.Repeat(" ", max(0, columns-width(text)))}
}

// table writes rows of equal length in aligned columns.
func (p *page) table(rows [][]cell) {
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, c := range row {
			widths[i] = max(widths[i], width(c.text)+len(gap))
		}
	}
	for _, row := range rows {
		var cells []cell
		for i, c := range row {
			cells = append(cells, c, padding(c.text, widths[i]))
		}
		p.WriteString(p.join(cells) + "\n")
	}
}

// paragraph writes a text next to its label, unless it is empty.
func (p *page) paragraph(label cell, text string) {
	if text != "" {
		p.line(label, padding(label.text, labelWidth), cell{text: text})
	}
}

// group contains the objects with the same action and reason.
type group struct {
	action cell
	reason string
	noun   string // what the names stand for
	names  []string
}

// groups keeps the order in which the groups first occur.
type groups []group

func (gs *groups) add(action cell, reason, noun, name string) {
	for i := range *gs {
		if g := &(*gs)[i]; g.action == action && g.reason == reason && g.noun == noun {
			g.names = append(g.names, name)
			return
		}
	}
	*gs = append(*gs, group{action, reason, noun, []string{name}})
}

func (g group) count() string { return plain.Count(len(g.names), g.noun) }

// groups writes one line for each group, with the names that fit.
func (p *page) groups(gs groups) {
	reasons, counts := 0, 0
	for _, g := range gs {
		reasons, counts = max(reasons, width(g.reason+gap)), max(counts, width(g.count()+gap))
	}
	for _, g := range gs {
		p.line(g.action, padding(g.action.text, labelWidth), cell{text: g.reason}, padding(g.reason, reasons),
			cell{text: g.count()}, padding(g.count(), counts), cell{text: someNames(g.names, lineWidth-labelWidth-reasons-counts)})
	}
}

// someNames returns the first name, and those others that fit into the columns.
func someNames(names []string, columns int) string {
	const more = ", ..."
	if all := strings.Join(names, ", "); len(names) == 1 || width(all) <= columns {
		return shorten(all, columns)
	}
	text := shorten(names[0], columns-len(more))
	for _, name := range names[1:] {
		longer := text + ", " + plain.Printable(name)
		if width(longer+more) > columns {
			break
		}
		text = longer
	}
	return text + more
}

// shorten removes the middle of a long name, because the names of cloud nodes differ at either end.
func shorten(name string, columns int) string {
	const dots, least = "...", 11
	runes := []rune(plain.Printable(name))
	if columns = max(columns, least); len(runes) <= columns {
		return string(runes)
	}
	half := (columns - len(dots)) / 2
	return string(runes[:half]) + dots + string(runes[len(runes)-half:])
}
