package policyword_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/internal/policyword"
)

func TestRead(t *testing.T) {
	file := func() error { return os.WriteFile("production", []byte("paused: true"), 0o600) }
	directory := func() error { return os.Mkdir("production", 0o700) }
	link := func(target string) func() error { return func() error { return os.Symlink(target, "production") } }
	for _, tt := range []struct {
		name, give, want, wantErr string
		create                    func() error
	}{
		{name: "word", give: "production", want: "production"},
		{name: "white space", give: " production\n", want: "production"},
		{name: "file", give: "production", create: file, want: "paused: true"},
		{name: "path of the file", give: "./production", create: file, want: "paused: true"},
		{name: "directory", give: "production", create: directory, want: "production"},
		{name: "link to a directory", give: "production", create: link("."), want: "production"},
		{name: "broken link", give: "production", create: link("missing"), wantErr: "open production"},
		{name: "unreadable file", give: "production", create: link("production"), wantErr: "open production"},
		{name: "path", give: "./production", wantErr: "open ./production"},
		{name: "path of a directory", give: "production/", create: directory, wantErr: "the word production"},
		{name: "upper case", give: "Production", wantErr: "the word production"},
		{name: "abbreviation", give: "prod", wantErr: "the word production"},
		{name: "standard input", give: "-", want: "{}"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if tt.create != nil {
				require.NoError(t, tt.create())
			}
			got, err := policyword.Read(tt.give, strings.NewReader("{}"), 100)
			if tt.wantErr != "" {
				require.ErrorContains(t, err, tt.wantErr)
				return
			}
			require.NoError(t, err)
			require.Equal(t, tt.want, string(got))
			require.Equal(t, tt.name == "file", policyword.FileNote(tt.give) != "")
		})
	}
}

func TestNoteIsOnlyForTheWord(t *testing.T) {
	for give, want := range map[string]bool{
		"production": true, "# ours\r\nproduction\r\n": true, "": false, "Production": false, "production: true": false, "gate: production": false,
	} {
		require.Equal(t, want, policyword.Note(give) != "", give)
	}
}
