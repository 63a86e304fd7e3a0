package mirror_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// treeOf returns a tree with these files. It adds their package clause.
func treeOf(files map[string]string) *tree {
	folders := map[string]fs.FS{"kubernetes": fstest.MapFS{"go.mod": {Data: []byte("module m\n\ngo 1.99.0\n\ngodebug default=go1.99\n")}}}
	for name, text := range files {
		module, below, _ := strings.Cut(name, "/")
		if folders[module] == nil {
			folders[module] = fstest.MapFS{}
		}
		folders[module].(fstest.MapFS)[below] = &fstest.MapFile{Data: []byte("package p\n" + text)}
	}
	return newTree(folders)
}

func requireLines(t *testing.T, source *tree, got []string, want ...string) {
	t.Helper()
	if source.err != nil || !slices.Equal(got, want) {
		t.Fatalf("got error %v, and:\n%s\nwant:\n%s", source.err, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestChangesOfAFile(t *testing.T) {
	const (
		limit  = "const limit = 250\n"
		count  = "func (s *set[T]) count(a []int) int { n := sum(a[1:], limit); return n }\n"
		other  = "func other() { wait(1) }\n"
		before = limit + count + other
	)
	edit := func(from, to string) string { return strings.Replace(before, from, to, 1) }
	tests := []struct {
		name, why, give string
		want            []string // the beginnings of the new lines
	}{
		{"comments", "they do nothing", edit("{ n :=", "{ // one\n/* two */ n :=") + "// three\n", nil},
		{"doc comment", "it does nothing", edit("func (s", "// count counts.\nfunc (s"), nil},
		{"line breaks", "they add commas, and replace semicolons", edit("limit); return n }", "\n\tlimit,\n)\n\n\treturn n\n}"), nil},
		{"order", "it has no meaning", other + count + limit, nil},
		{"other body", "we do not mirror it", edit("wait(1)", "wait(2)"), nil},
		{"body", "it can change a plan", edit("return n", "return -n"), []string{"set.count "}},
		{"bound of a slice", "the same values have another meaning", edit("[1:]", "[:1]"), []string{"set.count "}},
		{"signature", "it can change a plan", edit("a []int", "a ...int"), []string{"set.count "}},
		{"constant", "no function shows its value", edit("250", "500"), []string{"limit "}},
		{"new function", "it can have a new rule", before + "func added() {}", []string{"added"}},
		{"vanished function", "its rule is elsewhere", limit + other, []string{"*.count MISSING ours.go"}},
	}
	lines := func(text string) []string {
		return strings.Split(treeOf(map[string]string{"m/f.go": text}).functions(source{"m/f.go", []string{"ours.go: limit *.count"}}), "\n")
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			old, got := lines(before), lines(test.give)
			added := slices.DeleteFunc(slices.Clone(got), func(line string) bool { return slices.Contains(old, line) })
			begins := func(line, want string) bool { return strings.HasPrefix(line, "\t"+want) }
			if !slices.EqualFunc(added, test.want, begins) || slices.Equal(old, got) != (test.want == nil) {
				t.Errorf("%s: got %q after %q, want the new lines %q", test.why, got, old, test.want)
			}
		})
	}
}

// TestRules has fixed digests, because they must be the same with each version of Go.
func TestRules(t *testing.T) {
	files := treeOf(map[string]string{"m/f.go": "func b() {}\nfunc a() {}\nvar _ = a"})
	got := files.functions(source{"m/f.go", []string{"first.go: b", "rest.go too.go: *"}}) + files.functions(source{"m/moved/f.go", []string{"ours.go: *"}})
	requireLines(t, files, strings.Split(got, "\n"),
		"", "m/f.go", "\ta 4097aefd rest.go too.go", "\tb 3c0529ab first.go",
		"", "m/moved/f.go", "\t* MISSING ours.go", "")
}

func TestFields(t *testing.T) {
	files := treeOf(map[string]string{
		"api/v1/types.go": `import res "k8s.io/machinery/amount"
			type Root struct {
				Zone, Unused string ` + "`json:\"zone,omitempty\" protobuf:\"1\"`" + `
				Inner
				Children []*Root
			}
			type Inner struct{ Limits List }
			type List map[Name]res.Amount
			type Name string
			type Unused struct{}
			const Swap Name = "swap"`,
		"api/v1/more.go":             `const ( CPU = Name(prefix); prefix = "cpu" )`,
		"api/v1/more_test.go":        `const Fake Name = "fake"`,
		"machinery/amount/amount.go": "type Amount struct{ text cache }\ntype cache struct{ valid bool }",
	})
	requireLines(t, files, files.fields("api/v1", "Root"),
		"api/v1.Inner struct", "\tInner.Limits List",
		"api/v1.List map[Name]res.Amount",
		"api/v1.Name string", "\tName = \"cpu\"", "\tName = \"swap\"",
		"api/v1.Root struct", "\tRoot.Zone string zone,omitempty", "\tRoot.Unused string zone,omitempty", "\tRoot embeds Inner", "\tRoot.Children []*Root",
		"machinery/amount.Amount struct", "\tAmount.text cache",
		"machinery/amount.cache struct", "\tcache.valid bool")
}

func TestChangesOfTypes(t *testing.T) {
	const before = "type Root struct { A Mode; B int }\ntype Mode string\nconst On Mode = \"On\"\n"
	tests := []struct {
		name, why, give string
		want            bool // whether the lines differ
	}{
		{"comment", "it does nothing", strings.Replace(before, ";", " // one\n", 1), false},
		{"other type", "no template has it", before + "type Other struct{ C int }", false},
		{"new field", "it changes each hash", strings.Replace(before, ";", "; c bool;", 1), true},
		{"order of fields", "it changes each hash", strings.Replace(before, "A Mode; B int", "B int; A Mode", 1), true},
		{"new value", "we refuse unknown values", before + `const Off Mode = "Off"`, true},
	}
	lines := func(text string) []string { return treeOf(map[string]string{"m/f.go": text}).fields("m", "Root") }
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := lines(test.give); slices.Equal(got, lines(before)) == test.want {
				t.Errorf("%s: got %q, want a difference: %t", test.why, got, test.want)
			}
		})
	}
}

func TestSwitchValues(t *testing.T) {
	files := treeOf(map[string]string{"m/f.go": `func check() {
		switch key.Kind { case "B", "A", "", named: default: }
		switch local { case "C": }
	}`})
	requireLines(t, files, files.switchValues("m/f.go"), `Kind = "A"`, `Kind = "B"`)
}

func TestFeatures(t *testing.T) {
	const feature = "func (f *one) Name() string { return gate }\nfunc (f *one) InferForScheduling() bool { return "
	features := func(helper string) []string {
		return treeOf(map[string]string{
			"m/a/f.go": feature + "false }\nconst gate = \"Resize\"",
			"m/b/f.go": feature + "uses() }\nconst gate = \"Keys\"",
			"m/b/g.go": "func uses() bool { return " + helper + " }",
		}).features("m")
	}
	got, changed := features("a"), features("b")
	if len(got) != 2 || !strings.HasPrefix(got[0], "Keys ") || !strings.HasSuffix(got[0], " new pods may need it") ||
		!strings.HasPrefix(got[1], "Resize ") || !strings.HasSuffix(got[1], " not for new pods") {
		t.Fatalf("wrong features: %q", got)
	}
	if changed[0] == got[0] || changed[1] != got[1] {
		t.Errorf("a changed helper must change only its feature: got %q after %q", changed, got)
	}
}

func TestReasons(t *testing.T) {
	files := treeOf(map[string]string{
		"m/agent/agent.go": `import "k8s.io/m/names"
			const reason, late = "Hidden", "Late"
			var admissionRejectionReasons = set(names.Counted, names.Sentence)
			func run() {
				reason := ask()
				a.rejectPod(pod, reason, "text")
				a.rejectPod(ctx, pod, late, "text")
				use(Condition{Reason: "Unrelated"}, PredicateFailureError{"Ports", "Text"}, PredicateFailureError{PredicateName: "Zone"})
			}`,
		"m/agent/sub/sub.go": `func admit() any { return l.PodAdmitResult{Reason: "Refused", Message: "Text"} }
			func (e CoreError) Type() string { return "NoCore" }`,
		"m/names/names.go": `const Counted, Sentence = "TooMany", "several words"`,
	})
	requireLines(t, files, files.reasons("m/agent"), "Late", "NoCore", "Ports", "Refused", "Sentence", "TooMany", "Zone")
}

func TestListOfAnEmptyTree(t *testing.T) {
	got, err := list(treeOf(nil), "v1.99.0")
	if err != nil || !strings.Contains(got, "\nKubernetes v1.99.0 needs\n\tgo 1.99.0\n\n") {
		t.Fatalf("got the error %v, and the list:\n%s", err, got)
	}
	for _, part := range strings.Split(got, "\n\n")[2:] {
		if !strings.Contains(part, missing) {
			t.Errorf("this section does not say that its source is missing:\n%s", part)
		}
	}
}

func TestListRefusesBadSyntax(t *testing.T) {
	_, err := list(treeOf(map[string]string{sources[0].path: "func ("}), "v1.99.0")
	if err == nil || !strings.Contains(err.Error(), sources[0].path) {
		t.Errorf("got %v, want an error that names the file", err)
	}
}

func TestDownloadError(t *testing.T) {
	tests := []struct{ name, why, give, want string }{
		{"old Go", "the user needs the command", "m@v1 requires go >= 1.99.0 (running go 1.26.8)", "m@v1 needs Go 1.99.0 or newer; run: GOTOOLCHAIN=go1.99.0 .ci/mirror v1"},
		{"not served", "the user needs the cause", "404 Not Found", "cannot download m@v1: 404 Not Found"},
	}
	for _, test := range tests {
		if got := downloadError("m@v1", "v1", test.give); got != test.want {
			t.Errorf("%s: %s: got %q, want %q", test.name, test.why, got, test.want)
		}
	}
}
