package strategy

// This file adds a notice to a pass that may surprise the user. Client A writes a post. Client B reads it, and
// writes a reply under another key. Client C reads the reply, and then reads the post's key and misses the post.
// The session guarantees, such as writes-follow-reads, allow that as Pinyon defines them, but many people expect
// them to forbid it. The level that does forbid it is causal-convergence.

import (
	"fmt"

	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// convergenceWork limits the extra check of causal convergence, in operations looked at. If values repeat, that
// check tries many assignments of reads to writes. Each assignment counts as one state, and takes a pass over the
// history.
const convergenceWork = 200_000

// maxOpsAfterPositions is the longest history that gets the notice if exact positions have decided it.
const maxOpsAfterPositions = 10_000

// noteMissedPost adds the notice to v, if it is a pass at a level of session guarantees in which a client saw a
// reply and then missed its post. It says nothing at read-your-writes alone, which nobody expects to cover the
// writes of other clients.
func (c *checker) noteMissedPost(v *spec.Verdict) {
	if !c.level.HasGuaranteeAboutOthers() || v.Kind != spec.Consistent || c.opts.Mute || !c.question.SeveralKeys() {
		return
	}
	if c.isSequential {
		return // such a history is causal
	}
	if c.level.IsInOneOrder() && c.view.N > maxOpsAfterPositions {
		return // the notice would cost more than the check
	}
	// p is the history as package views takes it.
	p := c.viewsProblem()
	p.Budget.States = 1 + convergenceWork/int64(c.view.N)
	p.Mute = true
	p.Budget.Run(func() {
		// Saw says which write each read saw in the witness. These levels are never split, so there is one part.
		saw := v.Parts[0].Saw
		if c.level.IsInOneOrder() {
			convert, err := p.Converter(views.Saw)
			if err != nil {
				return
			}
			saw = convert(v.Parts[0].Witness).Saw
		}
		missed, found := views.FindMissedPost(p, saw)
		if !found {
			return
		}
		// Certain says that the stricter level is known to reject the history. But if values repeat, the reads may
		// have seen other writes than in the witness, and then only a check of that level can tell.
		if missed.Certain || breaksConvergence(p) {
			remark.StrongerLevelFails.Note(v, "a client saw a write but missed an earlier write that it depends on, "+
				"like a reply without its post. This level allows that, "+
				"but --level causal-convergence rejects the history. "+c.describeMissedPost(missed))
		}
	})
}

// breaksConvergence reports whether the history is found to violate causal convergence within the budget of p.
func breaksConvergence(p views.Problem) bool {
	stricter, err := views.CausalLevel(p, views.Convergence)
	return err == nil && stricter.Kind == spec.Violation
}

// describeMissedPost returns two sentences that point the user to the four operations of m.
func (c *checker) describeMissedPost(m views.MissedPost) string {
	reader := c.view.ProcessName[c.view.Process[m.Missed]]
	where := func(x int32) string { return c.subject.Where(c.whole[x]) }
	return fmt.Sprintf("The post is the write in %s, and the reply is the write in %s, which depends on it. "+
		"Process %s read the reply in %s, and then missed the post in %s",
		where(m.Post), where(m.Reply), reader, where(m.SawReply), where(m.Missed))
}
