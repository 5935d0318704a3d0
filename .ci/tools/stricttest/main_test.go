package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestOnlyARunThatTestedEverythingPasses(t *testing.T) {
	file := func(tests string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("package p\nimport \"testing\"\n" + tests)}
	}
	module := t.TempDir()
	err := os.CopyFS(module, fstest.MapFS{
		"go.mod":     {Data: []byte("module m\n")},
		"empty/p.go": {Data: []byte("package p\n")},
		"good/p_test.go": file(`
			func TestPasses(t *testing.T) { t.Run("one", func(*testing.T) {}) }
			func TestSkips(t *testing.T)  { t.Skip("no server") }`),
		"idle/p_test.go": file(`func TestAll(t *testing.T) { t.Run("one", func(t *testing.T) { t.Skip() }) }`),
		"bad/p_test.go": file(`
			func TestFails(t *testing.T) { t.Error("wrong sum") }
			func TestHangs(t *testing.T) { t.Log("waiting"); select {} }`),
		"broken/p_test.go": file(`func TestTypo(t *testing.T) { t.Eror() }`),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args   string
		passes bool
		want   string // part of the output or of the error
	}{
		{"./good ./empty", true, "skipped m/good TestSkips: p_test.go:5: no server"},
		{"./good ./idle -run Passes/one", true, "ok  \tm/good"},
		{"./good ./idle", false, "every test of m/idle was skipped"},
		{"./empty", false, "no test was run"},
		{"./good -run Passes|Renamed", false, "-run Renamed: no such test passed"},
		{"./good -run=Passes|Skips", false, "-run Skips: no such test passed"},
		{"./good -run Passes/two", false, "-run Passes/two: no such test passed"},
		{"./good -run Test(Passes|Renamed)", false, "write each alternative in full"},
		{"./bad -run Fails", false, "wrong sum"},
		{"./bad -run Hangs -timeout 1s", false, "test timed out"},
		{"./broken", false, "t.Eror undefined"},
	} {
		var out strings.Builder
		err := run(append([]string{"-C", module, "-vet=off"}, strings.Fields(c.args)...), &out)
		if (err == nil) != c.passes || !strings.Contains(fmt.Sprint(out.String(), err), c.want) {
			t.Errorf("%s: got the error %v, want %q in it or in the output:\n%s", c.args, err, c.want, out.String())
		}
	}
}
