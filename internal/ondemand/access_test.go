package ondemand

import (
	"fmt"
	"maps"
	"testing"
)

func TestAccessRecordsAStep(t *testing.T) {
	table := tableOf(10, 1, 2, 3)
	a := NewAccess(table)
	// One Access takes all these steps, so none may see what an earlier one has changed or read.
	for _, c := range []struct {
		name    string
		isLegal func() bool
		want    string
	}{
		{"a blind write reads nothing", func() bool {
			a.Set("1", 5)
			a.Set("1", 6)
			return a.Get("1") == 6
		}, "&{[] false [[{1 6}]]}"},
		{"a key is read once", func() bool { return a.Get("1") == 2 && a.Get("0") == 1 && a.Get("1") == 2 },
			"&{[1 0] false [[]]}"},
		{"an illegal step has read its keys too", func() bool {
			a.Set("0", nil)
			return a.Get("new") != nil
		}, "&{[3] false []}"},
		{"a listing sees earlier changes, but not later ones", func() bool {
			a.Set("0", nil)
			a.Set("new", 4)
			all := a.All()
			a.Set("2", 9)
			return maps.Equal(maps.Collect(all), map[string]any{"1": 2, "2": 3, "new": 4})
		}, "&{[] true [[{0 0} {3 4} {2 9}]]}"},
		{"each combination of choices starts afresh", func() bool {
			first := a.Choose(3)
			a.Set("0", a.Get("0").(int)+first)
			if first == 1 {
				a.Set("1", a.Get("2").(int)+a.Choose(2))
			}
			return first != 0
		}, "&{[0 2] false [[{0 2} {1 3}] [{0 2} {1 4}] [{0 3}]]}"},
	} {
		if got := fmt.Sprint(a.Run(table.Initial, c.isLegal)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
