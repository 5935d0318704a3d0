package workload

// This file reads the JSON with which a store or an adapter answers an operation.

import (
	"cmp"
	"encoding/json"
	"slices"

	"pinyon/engine/history"
)

// WithReply adds the output and the hints of a reply, either of which may be nil. It sorts the hints by name.
func (r Result) WithReply(out, hints json.RawMessage) Result {
	var err error
	if out != nil {
		if r.Out, err = history.ParseValue(string(out)); err != nil {
			return Result{Outcome: history.Info, Error: "invalid response: " + err.Error()}
		}
	}
	if hints != nil {
		if r.Hints, err = history.ParseHints(string(hints)); err != nil {
			r.Hints = nil
			r.Error = "invalid hints: " + err.Error()
		}
		slices.SortFunc(r.Hints, func(a, b history.Hint) int { return cmp.Compare(a.Name, b.Name) })
	}
	return r
}
