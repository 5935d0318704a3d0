package run

import (
	"os"
	"slices"
	"testing"
)

func TestFaultsCombine(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a,b.yaml", "b.yaml", "c++.yaml", "kill,halves"} {
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ values, names, files []string }{
		{values: []string{"none"}},
		{values: []string{"kill,halves"}, names: []string{"kill", "halves"}}, // not spelled like a file
		{values: []string{"kill+halves", "none", "pause,kill"}, names: []string{"kill", "halves", "pause"}},
		{values: []string{"a,b.yaml"}, files: []string{"a,b.yaml"}},
		{values: []string{"kill,a,b.yaml+c++.yaml,pause"}, names: []string{"kill", "pause"},
			files: []string{"a,b.yaml", "c++.yaml"}},
		{values: []string{"kill,b.yaml,missing.yaml"}, names: []string{"kill"},
			files: []string{"b.yaml", "missing.yaml"}},
	} {
		flag := faultsFlag(c.values)
		if names, files := flag.parse(); !slices.Equal(names, c.names) || !slices.Equal(files, c.files) {
			t.Errorf("%q: names %q and files %q, want %q and %q", c.values, names, files, c.names, c.files)
		}
	}
}
