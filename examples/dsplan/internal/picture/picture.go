// Package picture writes the results of simulations as a page for a browser. The page needs no network and no other file.
package picture

import (
	"embed"
	"encoding/json"
	"html"
	"io"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

//go:embed page.html style.css data.js chart.js grid.js page.js
var files embed.FS

// result is what the page reads for each DaemonSet.
type result struct {
	simulate.Result
	Summary string              `json:"summary"`
	Lost    []simulate.LostNode `json:"lost,omitempty"`
}

// Write writes a page with a section for each result. Equal results give equal pages.
func Write(w io.Writer, results []simulate.Result) error {
	data := make([]result, 0, len(results))
	var names []string
	for _, r := range results {
		data = append(data, result{Result: r, Lost: r.Lost, Summary: simulate.Report(r) + simulate.Conclusion(r)})
		names = append(names, r.DaemonSetRef.Namespace+"/"+r.DaemonSetRef.Name)
	}
	encoded, err := json.Marshal(data) // also escapes text that would end the script element
	if err != nil {
		return err
	}
	parts := []string{"{{title}}", html.EscapeString(strings.Join(names, ", ")), "{{data}}", string(encoded)}
	for _, name := range []string{"style.css", "data.js", "chart.js", "grid.js", "page.js"} {
		content, err := files.ReadFile(name)
		if err != nil {
			return err
		}
		parts = append(parts, "{{"+name+"}}", string(content))
	}
	page, err := files.ReadFile("page.html")
	if err != nil {
		return err
	}
	_, err = strings.NewReplacer(parts...).WriteString(w, string(page))
	return err
}
