package workload

// This file reads the JSON with which a store or an adapter answers an operation.

import (
	"cmp"
	"encoding/json"
	"slices"

	"pinyon/engine/history"
)

// WithReply adds the output and the hints of a reply, either of which may be nil.
func (r Result) WithReply(out, hints json.RawMessage) Result {
	var err error
	if out != nil {
		if r.Out, err = history.ParseValue(string(out)); err != nil {
			return Result{Outcome: history.Info, Error: "invalid response: " + err.Error()}
		}
	}
	if hints != nil {
		if r.Hints, err = hintsOf(string(hints)); err != nil {
			r.Error = "invalid hints: " + err.Error()
		}
	}
	return r
}

// hintsOf reads a JSON object of hints, sorted by name.
func hintsOf(text string) ([]history.Hint, error) {
	hints, err := history.ParseHints(text)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(hints, func(a, b history.Hint) int { return cmp.Compare(a.Name, b.Name) })
	return hints, nil
}
