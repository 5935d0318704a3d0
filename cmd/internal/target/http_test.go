package target

import "testing"

func TestOnlyYAMLTargetsAreFiles(t *testing.T) {
	for target, want := range map[string]bool{
		"store.yaml":                 true,
		"./dir/store.yml":            true,
		"":                           false,
		"./adapter":                  false,
		"/usr/bin/adapter.py":        false,
		"adapter --config some.yaml": false,
	} {
		if got := (Selection{Adapter: target}).targetIsFile(); got != want {
			t.Errorf("--target %q is taken for a file: %v", target, got)
		}
	}
}
