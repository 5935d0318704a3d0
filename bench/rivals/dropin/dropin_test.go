package dropin

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

const theirPath, ourPath = "github.com/anishathalye/porcupine", "pinyon/consistency/porcupine"

// private lists Porcupine's tests that depend on its internals, and on which.
var private = map[string]string{
	"TestRegisterModelMetadata":              "info.history",
	"TestVisualizationMultipleLengths":       "computeVisualizationData",
	"TestVisualizationStringMetadata":        "computeVisualizationData",
	"TestVisualizationStructMetadata":        "computeVisualizationData",
	"TestVisualizationMetadataAlwaysVisible": "computeVisualizationData",
	"TestVisualizationEventMetadata":         "computeVisualizationData",
	"TestVisualizationCallAndReturnTime":     "OriginalStart", // in the JSON of its page
}

func must[T any](x T, err error) T {
	if err != nil {
		panic(err)
	}
	return x
}

func read(path ...string) string { return string(must(os.ReadFile(filepath.Join(path...)))) }

func goTool(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func source(t *testing.T, pkg string) string { return goTool(t, ".", "list", "-f", "{{.Dir}}", pkg) }

// project makes a module of files that can import either package.
func project(t *testing.T, files map[string]string) string {
	dir, root := t.TempDir(), must(filepath.Abs("../../.."))
	files["go.mod"] = strings.NewReplacer("pinyon/bench/rivals", "example.com/project", "../..", fmt.Sprintf("%q", root)).Replace(read("../go.mod"))
	files["go.sum"] = read("../go.sum")
	for name, text := range files {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

func TestPorcupinesOwnTests(t *testing.T) {
	src, files, want := source(t, theirPath), map[string]string{}, 0
	tests := regexp.MustCompile(`(?ms)^func (Test\w+).*?^}\n`)
	for _, path := range must(filepath.Glob(filepath.Join(src, "*_test.go"))) {
		text := tests.ReplaceAllStringFunc(read(path), func(test string) string {
			if needs, ok := private[tests.FindStringSubmatch(test)[1]]; ok && strings.Contains(test, needs) {
				return ""
			}
			want++
			return test
		})
		for _, m := range regexp.MustCompile(`(?m)^\t"(?:\w+/)*(\w+)"\n`).FindAllStringSubmatch(text, -1) {
			if !strings.Contains(text, m[1]+".") { // an import that only those tests used
				text = strings.Replace(text, m[0], "", 1)
			}
		}
		files[filepath.Base(path)] = strings.Replace(text, "import (", `import (. "`+ourPath+`"`, 1)
	}
	dir := project(t, files)
	must(0, os.CopyFS(filepath.Join(dir, "test_data"), os.DirFS(filepath.Join(src, "test_data"))))
	if !effort.Thorough() { // Porcupine skips two long tests with -short
		want -= 2
	}
	out := goTool(t, dir, "test", "-v", "-vet=off", fmt.Sprint("-short=", !effort.Thorough()))
	if got := strings.Count(out, "\n--- PASS"); got != want || want < 100 {
		t.Fatalf("%d of %d tests passed:\n%s", got, want, out)
	}
	t.Logf("%d tests passed; %d use private fields", want, len(private))
}

// The project has a key-value test and the examples of Porcupine's README.
func TestSwitchByOneImportLine(t *testing.T) {
	code := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(read(source(t, theirPath), "README.md"), -1)
	before := read("testdata/kv_test.go") + fmt.Sprintf("func TestReadme(t *testing.T) {\n%s {\n%s%s if !ok { t.Fail() } }\n%s if ok { t.Fail() } }\n",
		code[0][1], code[1][1], code[2][1], code[3][1])
	for _, path := range []string{theirPath, ourPath} {
		dir := project(t, map[string]string{"kv_test.go": strings.Replace(before, theirPath, path, 1)})
		if out := goTool(t, dir, "test", "-v", "-vet=off"); strings.Count(out, "--- PASS") != 2 {
			t.Errorf("with %s:\n%s", path, out)
		}
	}
}

func TestSameExportedNames(t *testing.T) {
	theirs, ours := exported(source(t, theirPath)), exported(source(t, ourPath))
	// Pinyon adds these names to Porcupine's, and no others.
	additions := []string{
		"LinearizationInfo.String", "Model[Like]", "Model[Items]",
		"Model[Order]", "NondeterministicModel[Order]", "Ordering",
		"Model[Transitive]", "NondeterministicModel[Transitive]",
		"Model[PendingExpires]", "NondeterministicModel[PendingExpires]",
		"Model[Allow]", "NondeterministicModel[Allow]",
		"[HardBefore]", "[HardAfter]", "[SoftBefore]", "[SoftAfter]", "[Unordered]",
	}
	for _, name := range additions {
		if !slices.Contains(ours, name) {
			t.Errorf("Pinyon lacks its addition %s", name)
		}
	}
	ours = slices.DeleteFunc(ours, func(name string) bool { return slices.Contains(additions, name) })
	if !slices.Equal(theirs, ours) || len(ours) < 50 {
		t.Errorf("Porcupine has\n%v\nPinyon has\n%v", theirs, ours)
	}
}

// exported lists the exported declarations, methods and fields of a package.
func exported(dir string) (names []string) {
	for _, path := range must(filepath.Glob(filepath.Join(dir, "*.go"))) {
		file := must(parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution))
		if strings.HasSuffix(path, "_test.go") || !ast.FileExports(file) {
			continue
		}
		owner := ""
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil {
					names = append(names, n.Name.Name)
				} else if recv := types.ExprString(n.Recv.List[0].Type); ast.IsExported(strings.TrimPrefix(recv, "*")) {
					names = append(names, recv+"."+n.Name.Name)
				}
				return false
			case *ast.ValueSpec:
				names = append(names, fmt.Sprint(n.Names))
			case *ast.TypeSpec:
				owner, names = n.Name.Name, append(names, n.Name.Name)
			case *ast.Field:
				names = append(names, fmt.Sprint(owner, n.Names))
				return false
			}
			return true
		})
	}
	slices.Sort(names)
	return names
}
