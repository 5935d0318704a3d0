package models

// This file checks that etcd refuses to compact at or below the compacted revision, and to read below it.
//
// The compacted revision is not part of the model's state. If it were, a compaction would be a write, which staleness
// bounds count as a version and oracles expect to have a revision of its own. So the rule is checked apart from the
// steps, for pairs of requests, by real time. It holds only at the level linearizable: a replica that lags may not
// have seen a compaction yet.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// compactedRevisionUsed is the name of the anomaly.
const compactedRevisionUsed = "compacted revision used"

// revisionRequest is a compaction or a range that names a revision, and succeeded.
type revisionRequest struct {
	op       int // the index in the history
	revision int64
	compacts bool
}

// compactionConflict is a compaction, and a request that etcd should have refused after it.
type compactionConflict struct{ compaction, request revisionRequest }

// addCompactionRule sets s.RefuteLinearizable if the history h breaks the rule.
func addCompactionRule(s *spec.Subject, h *history.Raw) {
	var conflicts []*compactionConflict
	clock := decode.NewClock(h)
	for _, store := range s.View.Keys() { // each key of the history is a store of its own
		compactions := revisionRequests(s, store, "compact")
		if len(compactions) == 0 {
			continue
		}
		requests := slices.Concat(revisionRequests(s, store, "range"), revisionRequests(s, store, "txn"), compactions)
		c := cmp.Or(repeatedCompaction(compactions), requestBelowCompaction(compactions, requests, clock))
		if c != nil {
			conflicts = append(conflicts, c)
		}
	}
	if len(conflicts) == 0 {
		return
	}
	s.RefuteLinearizable = func(v *history.View) *spec.Proof {
		for _, c := range conflicts {
			if proof := c.proof(h, v); proof != nil {
				return proof
			}
		}
		return nil
	}
}

// revisionRequests returns the requests among ops, which are positions in s.View, that have the name f, name a
// revision, and succeeded.
func revisionRequests(s *spec.Subject, ops []int32, f string) (requests []revisionRequest) {
	for _, x := range ops {
		if s.View.Info[x] || s.Verb(x) != f {
			continue
		}
		for _, step := range stepsThatRan(s.NormalForms(x)) {
			// The revision 0 stands for the latest, or for one that was not recorded.
			if revision := decode.Int64(step.Get("revision")); revision > 0 {
				request := revisionRequest{op: int(s.View.Ops[x]), revision: revision, compacts: f == "compact"}
				requests = append(requests, request)
			}
		}
	}
	return requests
}

// stepsThatRan takes the normal forms of a completed request and its answer. For a transaction, it returns the
// operations of the branch taken, if that is known. Any other request is its own only step.
func stepsThatRan(in, out history.Value) (steps []history.Value) {
	comparisons, _ := in.Get("compare").Elems()
	switch succeeded := out.Get("succeeded"); {
	case in.Get("then") == history.Absent && in.Get("else") == history.Absent:
		steps = []history.Value{in}
	case succeeded == history.False:
		steps, _ = in.Get("else").Elems()
	case succeeded == history.True, len(comparisons) == 0:
		steps, _ = in.Get("then").Elems()
	}
	return steps
}

// repeatedCompaction finds two compactions at one revision. Whichever came second should have failed.
func repeatedCompaction(compactions []revisionRequest) *compactionConflict {
	byRevision := map[int64]revisionRequest{}
	for _, c := range compactions {
		if other, ok := byRevision[c.revision]; ok {
			return &compactionConflict{compaction: other, request: c}
		}
		byRevision[c.revision] = c
	}
	return nil
}

// requestBelowCompaction finds a request that started after a compaction at a later revision had returned. It reorders
// compactions.
func requestBelowCompaction(compactions, requests []revisionRequest, clock decode.Clock) *compactionConflict {
	algo.SortStableFunc(compactions, func(a, b revisionRequest) int { return clock.ByReturn(a.op, b.op) })
	for _, group := range decode.GroupsOf(clock, compactions, func(c revisionRequest) int { return clock.Group(c.op) }) {
		if conflict := requestBelowGroup(group, requests, clock); conflict != nil {
			return conflict
		}
	}
	return nil
}

// requestBelowGroup is requestBelowCompaction for the compactions of one group of the clock, sorted by return.
func requestBelowGroup(compactions, requests []revisionRequest, clock decode.Clock) *compactionConflict {
	// highest[n] has the highest revision among the first n compactions to return.
	highest := make([]revisionRequest, len(compactions)+1)
	for n, c := range compactions {
		highest[n+1] = highest[n]
		if c.revision > highest[n].revision {
			highest[n+1] = c
		}
	}
	for _, r := range requests {
		returned := sort.Search(len(compactions), func(i int) bool {
			return !clock.ReturnedBefore(compactions[i].op, r.op)
		})
		if c := highest[returned]; r.revision < c.revision && returned > 0 {
			return &compactionConflict{compaction: c, request: r}
		}
	}
	return nil
}

// proof returns the two requests as a counterexample. It returns nil unless both are completed operations of v, a part
// of the history h.
func (c *compactionConflict) proof(h *history.Raw, v *history.View) *spec.Proof {
	compaction := c.compaction
	request := c.request
	var ops []int32
	for x, op := range v.Ops {
		if (int(op) == compaction.op || int(op) == request.op) && !v.Info[x] {
			ops = append(ops, int32(x))
		}
	}
	if len(ops) < 2 {
		return nil
	}
	verb := "read"
	if request.compacts {
		verb = "compacted at"
	}
	text := fmt.Sprintf("%s %s revision %d, but started after %s had compacted the store at revision %d",
		decode.Where(h, request.op), verb, request.revision, decode.Where(h, compaction.op), compaction.revision)
	if request.revision == compaction.revision {
		text = fmt.Sprintf("%s and %s both compacted the store at revision %d, but etcd refuses to do that twice",
			decode.Where(h, compaction.op), decode.Where(h, request.op), request.revision)
	}
	return &spec.Proof{
		Kind: spec.ProofCore, Ops: ops, Words: compactedRevisionUsed + ": " + text,
		Finding: &spec.Finding{Name: compactedRevisionUsed, Text: text},
	}
}
