package harness

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"pinyon/engine/history"
)

func keysOf[K comparable, V any](m map[K]V) iter.Seq[K] { return maps.Keys(m) }

// hintsOf reads a JSON object of hints, sorted by name.
func hintsOf(text string) ([]history.Hint, error) {
	hints, err := history.ParseHints(text)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(hints, func(a, b history.Hint) int { return cmp.Compare(a.Name, b.Name) })
	return hints, nil
}

// many is a number of things: "1 run", "2 runs".
func many(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %ss", n, one)
}

// untilMilliseconds is at least 1: many client libraries read 0 as "no timeout".
func untilMilliseconds(t time.Time) int64 {
	return max(1, time.Until(t).Round(time.Millisecond).Milliseconds())
}
