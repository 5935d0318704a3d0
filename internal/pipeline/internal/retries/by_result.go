package retries

// This file reads a history as if a request had run once for each of its different results.

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// JoinByResult is like Join, but joins only those attempts of a disputed request that have the same result. Its pending
// attempts stay apart, since each may have run too. Only the operations with the disputed results keep their ids.
func JoinByResult(h *history.Raw) (*history.Raw, error) {
	j := newJoiner(h)
	requests, err := j.retriedRequests()
	if err != nil {
		return nil, err
	}
	renamed := h.Select(algo.Identity(h.Len()))
	recordedIDs := map[history.Value]history.Value{} // by the id that stands for a request and one of its results
	for _, r := range requests {
		if r.dispute == nil {
			continue
		}
		for _, i := range r.attempts {
			renamed.SetRequest(i, history.Absent)
		}
		firstResult := j.Out(j.withResults(r)[0])
		for _, i := range j.having(history.OK, r) {
			result := j.Out(i)
			if j.NoOut(i) { // a stated duplicate is no run of its own
				result = firstResult
			}
			id := history.Tag("result", history.Array(j.Request(i), history.String(result.Text())))
			recordedIDs[id] = j.Request(i)
			renamed.SetRequest(i, id)
		}
	}
	joined, err := Join(renamed)
	if err != nil {
		return nil, err
	}
	for i := range joined.Len() {
		joined.SetRequest(i, recordedIDs[joined.Request(i)])
	}
	return joined.Raw, nil
}
