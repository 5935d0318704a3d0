package lint

// This file keeps the build of the tests short. If a package has a test file of its own, as opposed to one in
// package NAME_test, Go compiles a second version of the package for its tests. It must then also compile again
// every package that those tests import and that depends on the package under test.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// maxRecompiled is how many other packages may be compiled again for the tests of one package. It leaves room for a
// test that imports a direct user of its package, but not for one that reaches several layers up.
const maxRecompiled = 2

// testVariant matches a line of "go list -test" such as "pinyon/b [pinyon/a.test]", which stands for the version of b
// that is compiled for the tests of a.
var testVariant = regexp.MustCompile(`(?m)^(\S+) \[(\S+)\.test\]$`)

// recompiledPackages reads the output of "go list -test -deps". For each package under test, it returns the other
// packages that are compiled again.
func recompiledPackages(listing string) map[string][]string {
	recompiled := map[string][]string{}
	for _, match := range testVariant.FindAllStringSubmatch(listing, -1) {
		variant := match[1]
		tested := match[2]
		if strings.TrimSuffix(variant, "_test") != tested {
			recompiled[tested] = append(recompiled[tested], variant)
		}
	}
	return recompiled
}

func lintRecompilation(t *testing.T) {
	effort.Slow(t)
	listing := string(goOutput(t, "list", "-test", "-deps", "./..."))
	if !testVariant.MatchString(listing) {
		t.Fatal("go list names no package that is compiled for a test, so its output may have changed")
	}
	recompiled := recompiledPackages(listing)
	for _, tested := range slices.Sorted(maps.Keys(recompiled)) {
		if others := recompiled[tested]; len(others) > maxRecompiled {
			t.Errorf("the tests of %s make Go compile %d packages again, and at most %d are allowed: %s\n"+
				"Move the tests that import these to a higher package, or put all test files into the package NAME_test.",
				tested, len(others), maxRecompiled, strings.Join(others, ", "))
		}
	}
}

func TestOnlyPackagesInBetweenCountAsRecompiled(t *testing.T) {
	const listing = "m/a\nm/b\nm/a [m/a.test]\nm/b [m/a.test]\nm/a_test [m/a.test]\nm/a.test\nm/b_test [m/b.test]\n"
	got := recompiledPackages(listing)
	if len(got) != 1 || !slices.Equal(got["m/a"], []string{"m/b"}) {
		t.Errorf("got %v, want only m/b for m/a", got)
	}
}

// widelyImported matches the files of the packages whose types most other packages use.
var widelyImported = regexp.MustCompile(`^(engine|consistency|oracles|internal/pipeline)/`)

// lintSyncMaps refuses a sync.Map in a widely used struct. That type is generic inside, so each package that can reach
// the struct compiles it again. In history.View, that would be 9% of a build.
func lintSyncMaps(t *testing.T, fset *token.FileSet, files []source) {
	for _, f := range files {
		if f.test || !widelyImported.MatchString(f.path) {
			continue
		}
		for _, field := range syncMapFields(f.file) {
			t.Errorf("%s: a sync.Map here slows every build; give the field an interface type", fset.Position(field.Pos()))
		}
	}
}

// syncMapFields returns the fields and parameters whose type has a sync.Map.
func syncMapFields(file *ast.File) (fields []*ast.Field) {
	for node := range ast.Preorder(file) {
		if field, isField := node.(*ast.Field); isField && strings.HasSuffix(types.ExprString(field.Type), "sync.Map") {
			fields = append(fields, field)
		}
	}
	return fields
}

func TestSyncMapsAreFoundInFields(t *testing.T) {
	const text = "package p; type a struct{ m *sync.Map; sync.Map; sync.Mutex }; var m = new(sync.Map)"
	file, err := parser.ParseFile(token.NewFileSet(), "", text, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(syncMapFields(file)); got != 2 {
		t.Errorf("found %d fields, want 2", got)
	}
}
