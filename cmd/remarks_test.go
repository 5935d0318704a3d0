package cmd

// This file tests that each code of a warning or a notice can appear. testdata/remarks.yaml describes its rows.

import (
	"cmp"
	"encoding/json"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

const remarkTable = "testdata/remarks.yaml"

// remarkRow is the evidence that one code can appear. It has one of check, test and script.
type remarkRow struct {
	check   string
	files   *strictyaml.Node // the text of each file, by its name
	test    string
	script  string
	asserts string
	// status and unchanged are exit statuses.
	status, unchanged string
}

func TestEachRemarkAppears(t *testing.T) {
	rows := readRemarkRows(t)
	for code := range rows {
		if remark.KindOf(code).Code != code {
			t.Errorf("%s has a row for %s, which is not the code of any warning or notice", remarkTable, code)
		}
	}
	for _, kind := range remark.Kinds() {
		t.Run(kind.Code, func(t *testing.T) {
			row := rows[kind.Code]
			assertion := cmp.Or(row.asserts, strconv.Quote(kind.Code))
			switch {
			case row.check != "":
				wantRemarkFromCheck(t, kind, row)
			case row.test != "":
				if !strings.Contains(sourceOfTest(t, row.test), assertion) {
					t.Errorf("the function of the test %s does not contain %s", row.test, assertion)
				}
			case row.script != "":
				if !strings.Contains(outputPatternsOfScript(t, row.script), assertion) {
					t.Errorf("the script %s does not expect the output %s", row.script, assertion)
				}
			default:
				t.Errorf("nothing shows that this code can appear; add a row to %s", remarkTable)
			}
		})
	}
}

// Each warning gives the status that its row has, and none once it is allowed. That is tried on a verdict with only
// this warning, and on the row's check if it has one.
func TestEachWarningGivesItsStatus(t *testing.T) {
	rows := readRemarkRows(t)
	others := func(code string) string {
		return strings.Join(slices.DeleteFunc(remark.AllWarnings(), func(other string) bool { return other == code }), ",")
	}
	for _, code := range remark.AllWarnings() {
		t.Run(code, func(t *testing.T) {
			row := rows[code]
			status, allowed := settledStatus(code, nil), settledStatus(code, []string{code})
			if strconv.Itoa(status) != row.status || allowed > cli.ExitViolation {
				t.Errorf("the status is %d, and %d with --allow; want %s", status, allowed, row.status)
			}
			if row.check == "" {
				return
			}
			args := append(enterCheck(t, row), "--allow", others(code))
			status, _, _ = call(args...)
			allowed, _, _ = call(append(args, "--allow", code)...)
			isDecisive := row.unchanged == "" && status > cli.ExitViolation
			if want := cmp.Or(row.unchanged, row.status); strconv.Itoa(status) != want || (allowed != status) != isDecisive {
				t.Errorf("the check exits with %d, and with %d under --allow; want %s", status, allowed, want)
			}
		})
	}
}

// settledStatus returns the exit status of a verdict that has only the warning with this code.
func settledStatus(code string, allow []string) int {
	kind := remark.KindOf(code)
	found := spec.Consistent
	if kind.Verdicts == remark.Violations {
		found = spec.Violation
	}
	verdict, question := remark.PolicyOf(nil, allow).Settle(found, &spec.Remarks{kind.Warning("brief", "text")})
	if question != nil {
		return cli.ExitMalformed
	}
	return map[spec.Kind]int{spec.Violation: cli.ExitViolation, spec.Unknown: cli.ExitUnknown, spec.Vacuous: cli.ExitVacuous}[verdict]
}

// readRemarkRows returns the rows by their codes.
func readRemarkRows(t *testing.T) map[string]remarkRow {
	text, err := os.ReadFile(remarkTable)
	if err != nil {
		t.Fatal(err)
	}
	file := &strictyaml.File{Path: remarkTable, Data: text, What: "a table of codes", Has: "one row"}
	table, err := file.Parse()
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]remarkRow{}
	for i, node := range table.Items {
		if err := file.KnownKeys(node, "a row", "check", "files", "test", "script", "asserts", "status", "unchanged"); err != nil {
			t.Fatal(err)
		}
		field := func(key string) *strictyaml.Node { return cmp.Or(node.Get(key), new(strictyaml.Node)) }
		rows[table.Keys[i].Text] = remarkRow{
			check: field("check").Text, files: field("files"),
			test: field("test").Text, script: field("script").Text, asserts: field("asserts").Text,
			status: field("status").Text, unchanged: field("unchanged").Text,
		}
	}
	return rows
}

// enterCheck writes the files of a row into a new working directory, and returns the command line of its check.
func enterCheck(t *testing.T, row remarkRow) []string {
	inputs, err := filepath.Abs("../testdata/inputs")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for i, content := range row.files.Items {
		name := row.files.Keys[i].Text
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content.Text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	args := []string{"check", "--json"}
	for _, arg := range strings.Fields(row.check) {
		args = append(args, strings.ReplaceAll(arg, "$INPUTS", inputs))
	}
	return args
}

// wantRemarkFromCheck runs the check of a row, and looks for the code in its JSON.
func wantRemarkFromCheck(t *testing.T, kind remark.Kind, row remarkRow) {
	_, stdout, stderr := call(append(enterCheck(t, row), "--allow", strings.Join(remark.AllWarnings(), ","))...)
	var output stableOutput
	if err := json.Unmarshal([]byte(stdout), &output); err != nil || len(output.Files) != 1 {
		t.Fatalf("want the JSON of one history, got:\n%s%s", stdout, stderr)
	}
	codes := output.Files[0].Notices
	if kind.IsWarning() {
		codes = output.Files[0].Warnings
	}
	if !slices.Contains(codes, kind.Code) {
		t.Errorf("pinyon check %s does not give this code, but %+v\n%s", row.check, output.Files[0], stderr)
	}
}

// sourceOfTest returns the body of a test without its comments. test is a directory and the name of a function.
func sourceOfTest(t *testing.T, test string) string {
	dir, name, _ := strings.Cut(test, " ")
	paths, _ := filepath.Glob(filepath.Join("..", dir, "*_test.go"))
	for _, path := range paths {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			function, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || function.Name.Name != name || !strings.HasPrefix(name, "Test") {
				continue
			}
			var body strings.Builder
			if err := format.Node(&body, positions, function.Body); err != nil {
				t.Fatal(err)
			}
			return body.String()
		}
	}
	t.Fatalf("%s has no test %s", dir, name)
	return ""
}

// outputPatternsOfScript returns the lines of a script that require some output. It omits those that forbid some.
func outputPatternsOfScript(t *testing.T, name string) string {
	lines := slices.DeleteFunc(linesOf(t, "testdata/script/"+name+".txtar"), func(line string) bool {
		return !strings.HasPrefix(line, "stdout ") && !strings.HasPrefix(line, "stderr ")
	})
	return strings.Join(lines, "\n")
}
