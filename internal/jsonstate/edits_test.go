package jsonstate

import (
	"slices"
	"strings"
	"testing"

	"pinyon/internal/algo"
)

func wantEdits(t *testing.T, edits []Edit, want string) {
	t.Helper()
	got := algo.Map(edits, func(e Edit) string { return e.Text })
	if !slices.Equal(algo.Sorted(got), algo.Sorted(strings.Fields(want))) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMerges(t *testing.T) {
	wantEdits(t, Merges(`70`, `20`, `30`), `-20 20`)
	wantEdits(t, Merges(`1`, `2`, `3`), `4 3 2`)
	wantEdits(t, Merges(`10.30`, `10.1`, `1e-1`), `-0.1 10.1`)
	wantEdits(t, Merges(`2`, `1`, `18446744073709551616`), `18446744073709551615 1`)
	wantEdits(t, Merges(`"a"`, `"b"`, `"c"`), `"b"`)
	wantEdits(t, Merges(`[1]`, `[1,2]`, `[1,10]`), `[1,10,2] [1,2,10] [1,2]`)
	wantEdits(t, Merges(`[1,2,3]`, `[2,3]`, `[1,2]`), `[2] [2,3]`)
	wantEdits(t, Merges(`{"a":1.50}`, `{"a":1.50,"c":1}`, `{"b":2}`), `{"b":2,"c":1} {"a":1.50,"c":1}`)
}

func TestMixes(t *testing.T) {
	wantEdits(t, Mixes(`1`, `2`), ``)
	wantEdits(t, Mixes(`{"a":5,"b":0}`, `{"a":0,"b":5}`), `{"a":0,"b":0} {"a":5,"b":5}`)
	wantEdits(t, Mixes(`{"old":1}`, `{"new":1}`), `{} {"new":1,"old":1}`)
	wantEdits(t, Mixes(`[1,2,3]`, `[2,3,4]`), ``)
}
