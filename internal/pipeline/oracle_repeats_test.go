package pipeline_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
)

func TestIgnoredRepeatsAreNotBlamedOnTheStore(t *testing.T) {
	// ignored writes a value twice, and then reads it with the first version.
	ignored := func(value int) []string {
		return []string{
			fmt.Sprintf(`put a %d "version":%d0`, value, value),
			fmt.Sprintf(`put a %d "version":%d1`, value, value),
			fmt.Sprintf(`get a %d "version":%d0`, value, value),
		}
	}
	concurrent := func(value int) []string {
		rows := ignored(value)
		rows[2] = "&" + rows[2]
		return rows
	}
	// A read of a later change shows that the replica is not frozen.
	changed := []string{`put a 9 "version":90`, `get a 9 "version":90`}
	firstTwo := slices.Concat(ignored(1), ignored(2))
	twice := slices.Concat(firstTwo, changed)
	thrice := slices.Concat(firstTwo, ignored(3), changed)
	four := slices.Concat(firstTwo, ignored(3), ignored(4), changed)
	reported := []string{`put b 1 "version":50`, `put b 1 "version":52`, `get b 1 "version":52`}
	reportedAfterDelete := slices.Insert(slices.Clone(reported), 1, "delete b - -")
	for _, c := range []struct {
		name     string
		rows     []string
		want     pinyon.Kind
		breached bool
	}{
		{"every repeat is ignored", thrice, pinyon.Consistent, true},
		{"two may be stale reads", twice, pinyon.Violation, false},
		{"concurrent reads are no evidence", slices.Concat(firstTwo, concurrent(3), changed), pinyon.Violation, false},
		{"a read reports a repeat", slices.Concat(four, reported), pinyon.Violation, false},
		{"that repeat followed a delete", slices.Concat(four, reportedAfterDelete), pinyon.Consistent, true},
		{"the delete came too late", slices.Concat(four, reported, []string{"delete b - -"}), pinyon.Violation, false},
		{"one delete explains one repeat", slices.Concat(firstTwo, ignored(3), ignored(4), ignored(5), changed, reported[:2],
			[]string{"&delete b - -", `&put b 1 "version":54`, `&get b 1 "version":52`, `get b 1 "version":54`}),
			pinyon.Violation, false},
		{"it takes more evidence then", slices.Concat(thrice, reportedAfterDelete), pinyon.Violation, false},
		{"values are still checked", slices.Concat(thrice, []string{`get a 2 "version":20`}), pinyon.Violation, true},
		{"other keys keep their hints", slices.Concat(thrice, []string{`put b 1 "version":2`, `put b 2 "version":1`}),
			pinyon.Violation, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := checkHinted(t, withOracle("key-version"), c.rows...)
			breached := strings.Contains(result.String(), "stored the same value again")
			if result.Kind != c.want || breached != c.breached {
				t.Errorf("want %v, with a broken assumption: %v; got %s", c.want, c.breached, result)
			}
		})
	}
}
