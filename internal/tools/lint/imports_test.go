package lint

// This file keeps the imports running one way. The rules are about directories: a directory stands for its
// package and all packages below it, and "." for the root package alone. Tests may import whatever compiles.

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// layers lists the directories from the bottom up. A package may import its own layer and those before it.
// If several directories contain a package, the deepest one gives its layer.
var layers = [][]string{
	{"internal/algo", "internal/faultkind", "internal/invariant", "internal/phrase", "internal/lazyregexp", "internal/opname", "internal/quote",
		"internal/commandline", "internal/jsonstate", "internal/statetext", "internal/threshold", "internal/yamlkey",
		"internal/coroutine", "internal/output", "internal/redact"},
	{"engine/history", "internal/logtext", "internal/formatrules", "internal/notation", "internal/reading"},
	{"engine/spec", "engine/order", "internal/govalue", "internal/ondemand", "internal/remark", "internal/traits",
		"oracles/rule"},
	{"engine/history/importers"},
	{"engine/budget", "engine/plan", "engine/verify", "internal/allowance", "internal/effects", "internal/lostwrites", "internal/leveldef",
		"internal/witness"},
	{"engine", "internal/taxonomy"},
	{"consistency/internal/levels", "consistency/internal/subset"},
	{"consistency/internal/question"},
	{"consistency/internal/strategy"},
	{"consistency/internal/measure"},
	{"models", "oracles", "consistency"},
	{"internal/gomodel", "internal/levelchart", "internal/modelprogram", "internal/pipeline/definitions",
		"internal/pipeline/errs", "internal/pipeline/hints", "internal/pipeline/internal", "internal/pipeline/segments",
		"internal/pipeline/runfacts"},
	{"internal/pipeline/settings"},
	{"internal/pipeline/read", "internal/pipeline/internal/coverage"},
	{"internal/pipeline/interpret"},
	{"internal/pipeline/decide"},
	{"internal/pipeline/reconsider"},
	{"internal/pipeline/explain"},
	{"internal/pipeline/dryrun"},
	{"internal/pipeline"},
	{"internal/recorder"},
	{"."},
	{"internal/dbproxy"},
	{"harness", "faultnet", "kvstores"},
	{"bench/gen", "bench/own", "bench/usage", "docs"}, // the command includes these
	{"cmd"},
	{"bench", "internal/testkit", "internal/tools"},
}

// restrictions are stricter than the layers: within Pinyon, these directories import only themselves and those listed.
// If several directories contain a package, the deepest one applies.
var restrictions = map[string][]string{
	// The verifier and the reference implementations must find the engine's bugs, so they share no code with it.
	"engine/verify":              {"engine/history", "engine/spec", "internal/leveldef", "internal/ondemand", "internal/quote", "internal/traits"},
	"internal/leveldef":          {"engine/history", "engine/spec"},
	"engine/brute":               {"engine/history", "engine/spec", "internal/leveldef", "internal/ondemand"},
	"internal/testkit":           {"engine/history", "engine/spec", "internal/govalue"},
	"internal/testkit/isolation": nil,

	// This part of the test kit only writes Markdown, and judges no history.
	"internal/testkit/manual": {"internal/phrase", "internal/yamlkey"},

	// A store under test shares no code, and so no bugs, with the checker.
	"kvstores":         nil,
	"kvstores/catalog": {"harness/adapter"},
	"faultnet":         {"internal/faultkind"},
	"harness/adapter":  nil,

	// Built-in models and oracles have no privileges: the checker does not know them, nor they the checker.
	"consistency": {"engine", "internal", "oracles/rule"},
	"models":      {"engine/budget", "engine/history", "engine/spec", "internal", "oracles/rule"},
	"oracles":     {"engine/history", "engine/order", "internal"},
}

// external says which directories may import each module from outside.
var external = map[string][]string{
	"github.com/bits-and-blooms/bitset": {"engine", "internal/effects", "internal/leveldef", "internal/pipeline/internal/coverage", "internal/witness"},
	"github.com/hanwen/go-fuse/v2":      {"harness/internal/disk"},
	"github.com/itchyny/gojq":           {"harness/httpadapter"},
	"github.com/spf13/cobra":            {"cmd"},
	"github.com/spf13/pflag":            {"cmd"},
	"github.com/vishvananda/netlink":    {"harness/internal/privatenet"},
	"go.etcd.io/raft/v3":                {"kvstores"},
	"golang.org/x/net":                  {"harness/httpadapter"},
	"golang.org/x/sys":                  {"harness"},
	"golang.org/x/term":                 {"cmd"},
	"golang.org/x/text":                 {"engine/history/importers"},
	"google.golang.org/protobuf":        {"kvstores"},
	"gopkg.in/yaml.v3":                  {"engine/history/strictyaml"},
}

// deepest returns the longest of the directories that contains path, or "" if none does.
func deepest(directories []string, path string) string {
	found := ""
	for _, directory := range directories {
		contains := path == directory || strings.HasPrefix(path, directory+"/")
		if contains && len(directory) > len(found) {
			found = directory
		}
	}
	return found
}

// layerOf returns the index of a package's layer, or -1 if it has none.
func layerOf(pkg string) int {
	directory := deepest(slices.Concat(layers...), pkg)
	return slices.IndexFunc(layers, func(layer []string) bool { return slices.Contains(layer, directory) })
}

// whyForbidden says why the package in the directory pkg may not have an import, or returns "" if it may.
func whyForbidden(pkg, importPath string) string {
	imported, isOwn := strings.CutPrefix(importPath, "pinyon/")
	if importPath == "pinyon" {
		imported = "."
		isOwn = true
	}
	if !isOwn {
		host, _, _ := strings.Cut(importPath, "/")
		isStandard := !strings.Contains(host, ".")
		module := deepest(slices.Collect(maps.Keys(external)), importPath)
		if isStandard || deepest(external[module], pkg) != "" {
			return ""
		}
		return "the table external does not allow that module here"
	}
	if layerOf(imported) > layerOf(pkg) {
		return "it is in a higher layer"
	}
	if breaksExplanationLayers(pkg, imported) {
		return "the table explanationLayers does not list it in an earlier layer"
	}
	restricted := deepest(slices.Collect(maps.Keys(restrictions)), pkg)
	allowed := append([]string{restricted}, restrictions[restricted]...)
	if restricted != "" && deepest(allowed, imported) == "" {
		return restricted + " may import only " + strings.Join(allowed, ", ")
	}
	return ""
}

func lintImports(t *testing.T, files []source) {
	for _, f := range files {
		if f.test {
			continue
		}
		if layerOf(f.pkg) < 0 {
			t.Errorf("%s: add the directory %s to a layer in internal/tools/lint/imports_test.go", f.path, f.pkg)
			continue
		}
		for _, spec := range f.file.Imports {
			importPath, _ := strconv.Unquote(spec.Path.Value)
			if reason := whyForbidden(f.pkg, importPath); reason != "" {
				t.Errorf("%s may not import %s: %s", f.path, importPath, reason)
			}
		}
	}
}

// coreLibraries are the modules that the command must keep using.
var coreLibraries = []string{"github.com/bits-and-blooms/bitset", "github.com/spf13/cobra", "gopkg.in/yaml.v3"}

// lintRequirements finds modules in go.mod that the command does not need. "go get pinyon" would raise a user's
// version of such a module all the same.
func lintRequirements(t *testing.T) {
	var needed []string
	for _, system := range []string{"linux", "windows"} {
		t.Setenv("GOOS", system)
		modules := goOutput(t, "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "./cmd/pinyon")
		needed = append(needed, strings.Fields(string(modules))...)
	}
	for _, module := range coreLibraries {
		if !slices.Contains(needed, module) {
			t.Errorf("the command no longer imports %s, which is part of its design", module)
		}
	}
	text, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	requirement := regexp.MustCompile(`(?m)^(?:require)?\s*(\S+) v\d`)
	for _, match := range requirement.FindAllStringSubmatch(string(text), -1) {
		if module := match[1]; !slices.Contains(needed, module) {
			t.Errorf("go.mod requires %s, which the command does not import; "+
				"tests that need it belong in internal/testkit/thirdparty", module)
		}
	}
}

// unusedByDropIn are imports that the Porcupine drop-in compiles but never runs, each with the files or directories
// that bring it in. They serve public names of packages that the drop-in needs, such as consistency.LoadLevel.
var unusedByDropIn = map[string][]string{
	"pinyon/engine/history/strictyaml": {"consistency/internal/levels/levelfile.go", "oracles/rule"},
	"pinyon/oracles/rule":              {"consistency/internal/levels/levelfile.go"},
	"go/parser":                        {"oracles/rule"},
	"encoding/xml":                     {"consistency/report/junit.go"},
}

// lintDropIn keeps the imports of unusedByDropIn from spreading, and Go's large packages for networks out of the
// drop-in's first build. TestImportsStaySmall, beside the drop-in, does that for Pinyon's own packages.
func lintDropIn(t *testing.T, files []source) {
	compiled := strings.Fields(string(goOutput(t, "list", "-deps", "./consistency/porcupine")))
	if slices.Contains(compiled, "net") {
		t.Error("the drop-in depends on package net")
	}
	for _, f := range files {
		if f.test || !slices.Contains(compiled, "pinyon/"+f.pkg) {
			continue
		}
		for _, spec := range f.file.Imports {
			importPath, _ := strconv.Unquote(spec.Path.Value)
			if allowed, ok := unusedByDropIn[importPath]; ok && deepest(allowed, f.path) == "" {
				t.Errorf("%s may not import %s: of the code that the drop-in compiles, only %v may", f.path, importPath, allowed)
			}
		}
	}
}

// goOutput runs the go command, and returns its standard output.
func goOutput(t *testing.T, args ...string) []byte {
	command := exec.Command("go", args...)
	command.Stderr = os.Stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return output
}

// lintListedDirectories finds rules about directories that do not exist, since such a rule checks nothing.
func lintListedDirectories(t *testing.T) {
	for _, directory := range slices.AppendSeq(slices.Concat(layers...), maps.Keys(restrictions)) {
		if _, err := os.Stat(directory); err != nil {
			t.Errorf("the rules for imports name a directory that is missing: %v", err)
		}
	}
}

func TestForbiddenImports(t *testing.T) {
	for _, c := range [][2]string{
		{".", "pinyon/harness"},
		{"engine/solver/txn", "pinyon/consistency"},
		{"engine/history/importers", "pinyon/engine"},
		{"engine/brute", "pinyon/engine/order"},
		{"consistency/report", "pinyon/models"},
		{"consistency", "pinyon/internal/pipeline"},
		{explanationsDir + "counters", "pinyon/" + explanationsDir + "transactions"},
		{"kvstores", "pinyon/engine/history"},
		{"cmd", "pinyon/internal/testkit/histgen"},
		{"models", "github.com/spf13/cobra"},
		{"models", "example.com/unknown"},
	} {
		if whyForbidden(c[0], c[1]) == "" {
			t.Errorf("%s is allowed to import %s", c[0], c[1])
		}
	}
}
