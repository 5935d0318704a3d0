package cmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// compatDir holds what an earlier release wrote; see its README.md.
const compatDir = "../testdata/compat"

func TestCompatFlags(t *testing.T) {
	now := flagFacts((&app{}).command())
	for _, name := range formatNames() {
		now = append(now, "format "+name)
	}
	for _, fact := range linesOf(t, compatDir+"/flags.txt") {
		if !slices.Contains(now, fact) {
			t.Errorf("no longer supported: %s", fact)
		}
	}
}

func TestCompatRun(t *testing.T) { runScripts(t, "testdata/compat.txtar") }

func TestCompatProofs(t *testing.T) {
	t.Chdir(compatDir)
	for _, line := range linesOf(t, "proofs.txt") {
		f := strings.Fields(line)
		var out bytes.Buffer
		if code := run([]string{"verify", f[1], "proofs/" + f[0] + ".json"}, nil, &out, &out); code != 0 {
			t.Errorf("%s: exit status %d\n%s", line, code, &out)
		}
	}
}

func TestCompatJSON(t *testing.T) {
	t.Chdir(compatDir)
	for _, line := range linesOf(t, "json.txt") {
		f := strings.Fields(line)
		var out bytes.Buffer
		run(f[1:], nil, &out, io.Discard)
		var was, is any
		text, err := os.ReadFile("json/" + f[0] + ".json")
		if err := errors.Join(err, json.Unmarshal(text, &was), json.Unmarshal(out.Bytes(), &is)); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		now := jsonFacts("", is)
		for _, fact := range slices.Compact(slices.Sorted(slices.Values(jsonFacts("", was)))) {
			if !slices.Contains(now, fact) {
				t.Errorf("%s: missing %s", line, fact)
			}
		}
	}
}

// enumerated are the JSON fields whose values programs compare.
var enumerated = regexp.MustCompile(`\.(version|verdict|format|model|outcome|code|nil_read|fail_cas|ties|numeric)$`)

// jsonFacts lists the path and type of each leaf, or its value if enumerated.
func jsonFacts(path string, v any) (facts []string) {
	switch v := v.(type) {
	case map[string]any:
		for name, field := range v {
			facts = append(facts, jsonFacts(path+"."+name, field)...)
		}
	case []any:
		for _, item := range v {
			facts = append(facts, jsonFacts(path+"[]", item)...)
		}
	default:
		if enumerated.MatchString(path) {
			return []string{fmt.Sprintf("%s = %#v", path, v)}
		}
	}
	return append(facts, fmt.Sprintf("%s %T", path, v))
}

// flagFacts lists the commands below cmd and their flags, with each flag's
// type, shorthand and allowed words.
func flagFacts(cmd *cobra.Command) []string {
	facts := []string{cmd.CommandPath()}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		words := []string{f.Value.Type()}
		if c, ok := f.Value.(*choice); ok {
			words = c.of
		}
		for _, w := range words {
			facts = append(facts, fmt.Sprintf("%s --%s %s", cmd.CommandPath(), f.Name, w))
		}
		if f.Shorthand != "" {
			facts = append(facts, fmt.Sprintf("%s --%s -%s", cmd.CommandPath(), f.Name, f.Shorthand))
		}
	})
	for _, sub := range cmd.Commands() {
		facts = append(facts, flagFacts(sub)...)
	}
	return facts
}

// Some fields are too rare to appear in the recorded output, so this looks for
// their declarations.
func TestCompatJSONFields(t *testing.T) {
	files, _ := filepath.Glob("../consistency/report/*.go")
	var source []string
	for _, path := range files {
		if !strings.HasSuffix(path, "_test.go") {
			source = append(source, linesOf(t, path)...)
		}
	}
	for _, field := range linesOf(t, compatDir+"/fields.txt") {
		if !slices.ContainsFunc(source, regexp.MustCompile(`json:"`+field+`[,"]`).MatchString) {
			t.Errorf("the JSON field %q is gone", field)
		}
	}
}
