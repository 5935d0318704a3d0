package lint

// This file keeps the build of the tests short. If a package has a test file of its own, as opposed to one in
// package NAME_test, Go compiles a second version of the package for its tests. It must then also compile again
// every package that those tests import and that depends on the package under test.

import (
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
