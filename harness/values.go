package harness

import (
	"cmp"
	"slices"
	"time"

	"pinyon/engine/history"
)

// hintsOf reads a JSON object of hints, sorted by name.
func hintsOf(text string) ([]history.Hint, error) {
	hints, err := history.ParseHints(text)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(hints, func(a, b history.Hint) int { return cmp.Compare(a.Name, b.Name) })
	return hints, nil
}

// untilMilliseconds is at least 1: many client libraries read 0 as "no timeout".
func untilMilliseconds(t time.Time) int64 {
	return max(1, time.Until(t).Round(time.Millisecond).Milliseconds())
}
