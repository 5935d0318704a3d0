package recorder_test

import (
	"os"
	"strings"
	"testing"

	"pinyon"
)

func TestSavedHistoryHasTheInitialKeys(t *testing.T) {
	const initial = `"initial":{"ann":100}`
	if header := savedHeader[int](t, 100); !strings.Contains(header, initial) {
		t.Errorf("the header %s lacks %s", header, initial)
	}
	type private struct{ n int }
	if header := savedHeader[any](t, private{100}); strings.Contains(header, "initial") {
		t.Errorf("the header %s has values that the command cannot read", header)
	}
}

// savedHeader returns the first line of the history of a failed test, whose service starts with one key.
func savedHeader[V any](t *testing.T, value V) string {
	exists := pinyon.ApplyOnDemand(func(keys pinyon.Keys[V], name string) bool {
		_, found := keys.Lookup(name)
		return found
	})
	exists.Init = func() map[string]V { return map[string]V{"ann": value} }
	text := failureOf(t, func(t pinyon.TB) { _, _ = pinyon.Record(t, exists).Client().Do("ann", returns(false)) })
	saved, err := os.ReadFile(printed(t, text, "history"))
	if err != nil {
		t.Fatal(err)
	}
	header, _, _ := strings.Cut(string(saved), "\n")
	return header
}
