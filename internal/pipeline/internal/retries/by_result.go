package retries

// This file reads a history as if a request had run once for each of its different results.

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// JoinByResult is like Join, but joins only those attempts of a disputed request that have the same result. Its pending
// attempts stay apart, since each may have run too. Only the disputed requests keep their request ids.
func JoinByResult(h *history.Raw) (*history.Raw, error) {
	j := newJoiner(h)
	requests, err := j.retriedRequests()
	if err != nil {
		return nil, err
	}
	renamed := h.Select(algo.Identity(h.Len()))
	recordedIDs := map[history.Value]history.Value{} // by the id that stands for one run of a request
	for _, r := range requests {
		if r.dispute == nil {
			continue
		}
		firstResult := j.Out(j.withResults(r)[0])
		for _, i := range r.attempts {
			run := history.String(j.Out(i).Text())
			switch {
			case j.Outcome(i) != history.OK:
				run = history.Int(int64(i))
			case j.NoOut(i): // a stated duplicate is no run of its own
				run = history.String(firstResult.Text())
			}
			id := history.Tag("run", history.Array(j.Request(i), run))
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
