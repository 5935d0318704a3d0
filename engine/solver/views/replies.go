package views

// The session guarantees allow a client to see a reply and then miss the post that it answers. This
// file finds such a client in a history that has passed, so that the user can be told what the
// level leaves open.
//
// For example, one client writes a post to key x and then a reply to key y. Another reads the
// reply, and afterward reads x and finds nothing. Each such case is a pattern that causal
// convergence forbids: the post is in the causal past of a read, and the read returned the initial
// value (WriteCOInitRead), or a write that must be ordered before the post (WriteCORead, CyclicCF).
// Causal convergence is the level at which all clients agree on one order of the writes, which
// obeys causality, and each read returns the last write to its key in its causal past.

import (
	"slices"
	"sort"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// MissedPost is a client that saw a write, and afterward missed an earlier write to another key.
type MissedPost struct {
	// Post causally precedes Reply: one client wrote both, or the author of Reply had seen Post,
	// directly or by way of other clients.
	Post, Reply int32
	// SawReply and Missed are reads of one client, in this order. That client did not write Post.
	SawReply, Missed int32
	// Certain says that the history breaks causal convergence: completed operations show that Missed
	// returned an older value than the post, and no read could have seen another write than it was assigned.
	Certain bool
}

// FindMissedPost looks for a MissedPost in a history whose reads have the sources in saw. Where
// values repeat, another assignment of sources may have none.
func FindMissedPost(p Problem, saw []spec.SawEdge) (missed MissedPost, found bool) {
	r, err := readTokens(p)
	if err != nil {
		return missed, false
	}
	for _, edge := range saw {
		r.saw[edge.Op] = edge.Write
	}
	order, cycle := r.causalOrder()
	if cycle != nil {
		return missed, false
	}
	pasts := r.pasts(order)
	// consider is given a read x that missed a post. It records the case, if the client of x had
	// learned of the post through a read of another key.
	consider := func(post, x int32) {
		if found || r.v.Info[x] || r.v.Process[post] == r.v.Process[x] {
			return
		}
		if y := pasts.firstToLearnOf(post, x); y >= 0 && r.v.Key[y] != r.v.Key[x] {
			missed = MissedPost{Post: post, Reply: r.saw[y], SawReply: y, Missed: x}
			found = true
		}
	}
	// This stays true if every write that a read may have missed is placed before the read's
	// source.
	orderFitsReads := true
	for _, x := range order {
		// x has no source: its entry is undecided or absent.
		if r.saw[x] < initially {
			continue
		}
		// rivals visits the writes in the causal past of x that are not in the past of its source.
		pasts.rivals(x, func(post int32) {
			orderFitsReads = orderFitsReads && pasts.place[post] < pasts.sourcePlace(x)
			if r.saw[x] == initially || pasts.precedes(r.saw[x], post) {
				consider(post, x)
			}
		})
		if found {
			missed.Certain = !r.v.Info[missed.Post] && r.valuesAreUnique()
			return missed, true
		}
	}
	if orderFitsReads { // the usual case: the history is causally convergent in this very order
		return missed, false
	}
	// A read may also return a write that is concurrent with the post, but older according to other
	// reads.
	cycle, _ = r.diverging(pasts)
	if cycle == nil {
		return missed, false
	}
	for _, step := range cycle.Steps {
		// Such a step says that Read must have seen the write From, and yet returned another.
		if step.Why == spec.StepConflict {
			consider(step.From, step.Read)
		}
	}
	restsOnPending := slices.ContainsFunc(cycle.Steps, func(step spec.Step) bool {
		return r.v.Info[step.From] || r.v.Info[step.To] || step.Read >= 0 && r.v.Info[step.Read]
	})
	missed.Certain = !restsOnPending && r.valuesAreUnique()
	return missed, found
}

// valuesAreUnique reports whether no key gets the same value twice, counting its initial value.
func (r *reader) valuesAreUnique() bool {
	writers := r.countByCell(slices.Concat(r.initial, r.write))
	return algo.All(writers, func(n int32) bool { return n <= 1 })
}

// firstToLearnOf returns the read by which a write of another client entered the causal past of the
// client of x, if that read came before x. Otherwise it returns -1.
func (p *causalPasts) firstToLearnOf(write, x int32) int32 {
	chain := p.r.chains[p.r.chain[x]]
	earlier := chain[:sort.Search(len(chain), func(i int) bool { return p.r.rank[chain[i]] >= p.r.rank[x] })]
	first := sort.Search(len(earlier), func(i int) bool { return p.precedes(write, earlier[i]) })
	// precedes tests for the causal past, but may be false by mistake (past.go). So make sure that this operation
	// read what led to the write.
	if first == len(earlier) || p.r.saw[earlier[first]] < 0 {
		return -1
	}
	if source := p.r.saw[earlier[first]]; source != write && !p.precedes(write, source) {
		return -1
	}
	return earlier[first]
}
