package manual_test

import (
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/verify"
	"pinyon/faultnet"
	"pinyon/harness"
)

// pages are the manual. What a console block shows is what
// the command prints, and code stands in a file that is compiled or loaded.
var pages []string

// TestMain moves to the root of the repository, from which paths are given.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../.."); err != nil {
		panic(err)
	}
	pages, _ = fs.Glob(os.DirFS("."), "docs/*.md")
	for _, pattern := range []string{"docs/*/*.md", "*.md"} {
		more, _ := fs.Glob(os.DirFS("."), pattern) // the patterns are valid
		pages = append(pages, more...)
	}
	var err error
	if commandDir, err = os.MkdirTemp("", "pinyon-docs-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(commandDir)
	m.Run()
}

// blocks matches the fenced blocks of a language.
func blocks(language string) *regexp.Regexp {
	return regexp.MustCompile("(?ms)^```" + language + "\n.*?^```$")
}

// eachPage runs a subtest for each page.
func eachPage(t *testing.T, test func(t *testing.T, page, text string)) {
	for _, page := range pages {
		t.Run(page, func(t *testing.T) { test(t, page, readFile(t, page)) })
	}
}

// scheduleHeader turns the steps that a page shows into a whole schedule.
const scheduleHeader = `{"pinyon":"schedule","version":1,"profile":"manual","seed":1,"duration":"1m",` +
	`"nodes":["n1","n2","n3"],"clients":[{"name":"c1","node":"n1"}]}` + "\n"

// The code of the pages is code that is compiled, the oracles are files
// that a test loads, and the faults, schedules and cluster files load. YAML that is not Pinyon's, such as a
// CI job, has a marker instead. So has Go code that a test takes from the page and runs.
func TestCodeOfTheDocs(t *testing.T) {
	programs, _ := fs.Glob(os.DirFS("."), "testdata/*/main.go") // the pattern is valid
	sources := map[string][]string{
		"go": append(programs,
			"doc.go", "example_test.go", "models/example_test.go", "engine/solver/revisions/revisions_test.go",
			"internal/recorder/testdata/manual_test.go", "cmd/example_test.go", "harness/simulate/example_test.go",
			"bench/rivals/jobqueue/pinyon_test.go", "bench/libraries/caches_test.go", "bench/libraries/badger_test.go",
			"consistency/porcupine/example_test.go"),
		"yaml": append(append(glob(t, "testdata/oracles-docs/*.yaml"), glob(t, "testdata/levels/*.yaml")...), glob(t, "testdata/models/*.yaml")...),
		"json": append(glob(t, "testdata/*/*.jsonl"), glob(t, "testdata/examples/*.json")...),
		"csv":  glob(t, "testdata/examples/*.csv"),
	}
	sources["yaml"] = append(sources["yaml"], "kvstores/hashiraft/checksum-model.yaml")
	sources["yaml"] = append(sources["yaml"], glob(t, "docs/examples/*.yaml")...)
	code := map[string]string{}
	for language, files := range sources {
		for _, f := range files {
			code[language] += unindented(strings.ReplaceAll(readFile(t, f), "\n//\t", "\n")) // with the code of doc comments
		}
	}
	eachPage(t, func(t *testing.T, page, text string) {
		_, fenced := parse(text)
		for _, b := range fenced {
			switch {
			case sources[b.language] == nil, b.language == "yaml" && b.marker != "":
			case b.language == "go" && strings.HasPrefix(b.marker, "run by "):
			case b.language == "yaml" && strings.HasPrefix(b.body, "faults:"):
				if _, err := harness.ParseFaults(page, []byte(b.body)); err != nil {
					t.Error(err)
				}
			case b.language == "yaml" && strings.HasPrefix(b.body, "cluster:"):
				if _, err := harness.ParseClusterFile(page, []byte(b.body)); err != nil {
					t.Error(err)
				}
			case b.language == "json" && strings.HasPrefix(b.body, `{"at":`):
				if _, err := faultnet.Decode(strings.NewReader(scheduleHeader+b.body), page); err != nil {
					t.Error(err)
				}
			default:
				for piece := range strings.SplitSeq(b.body, "\n\n") {
					if piece = strings.TrimSpace(unindented(piece)); !strings.Contains(code[b.language], piece) {
						t.Errorf("%s:%d: this stands in none of %v:\n%s", page, b.line, sources[b.language], piece)
					}
				}
			}
		}
	})
}

// The histories that the pages show are valid.
func TestHistoriesOfTheDocs(t *testing.T) {
	shown := 0
	for _, page := range pages {
		for _, block := range blocks("jsonl").FindAllString(readFile(t, page), -1) {
			shown++
			h, err := history.ReadNative(page, strings.NewReader(strings.TrimSuffix(strings.TrimPrefix(block, "```jsonl\n"), "```")))
			if err == nil {
				err = history.Validate(h)
			}
			if err != nil {
				t.Error(err)
			}
		}
	}
	if shown == 0 {
		t.Error("no page shows a history")
	}
}

// unindented drops the white space at the start of every line.
func unindented(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(strings.TrimLeft(line, " \t"))
	}
	return b.String()
}

// The section on proofs names every field of one.
func TestFieldsOfTheProofInTheDocs(t *testing.T) {
	_, section, _ := strings.Cut(readFile(t, "docs/reference/file-formats.md"), "## Proof files")
	seen := map[reflect.Type]bool{}
	var visit func(of reflect.Type)
	visit = func(of reflect.Type) {
		for of.Kind() == reflect.Slice || of.Kind() == reflect.Pointer {
			of = of.Elem()
		}
		if of.Kind() != reflect.Struct || seen[of] {
			return
		}
		seen[of] = true
		for i := range of.NumField() {
			name, _, _ := strings.Cut(of.Field(i).Tag.Get("json"), ",")
			if name == "-" || !of.Field(i).IsExported() && !of.Field(i).Anonymous { // JSON leaves these out
				continue
			}
			if !strings.Contains(section, "`"+name+"`") {
				t.Errorf("docs/reference/file-formats.md: nothing says what `%s` of %s is", name, of)
			}
			visit(of.Field(i).Type)
		}
	}
	visit(reflect.TypeFor[verify.File]())
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
