package anomaly

// This file has the public form of a tested cause, and the search for mistakes in a custom model.

import (
	"context"
	"slices"

	"pinyon/consistency/anomaly/internal/causes"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Cause is a bug that would explain a violation. It was tested: a legal order exists if its Cases happened.
// Its fields, with their names in JSON, are:
//
//   - Kind (kind) is "same-state" (a race), "lost", "twice", "partly", "rollback", "failed", "late", "stale", "torn" or
//     "wrong-result". Text (text) describes it.
//   - F (f) is the name of the operation that has the bug. It is "" if the cases have several names, and for a rollback.
//   - Cases (cases) has the ids of the operations of each fault. The first of them is the faulty call. In a race or a
//     stale or torn read, the second is the first write that the call did not see. Those of a rollback are the writes
//     that it undid. Ops (operations) has the ids of the operations at fault in all cases.
//   - Explained (explained) counts the results of that order, as Facts.Explained does.
//   - If there are several cases, Example (example) describes one, and Others (others) says where the next ones are.
//   - Control (control), unless it is "", says what the cases have in common, such as a node, and counts the calls with
//     and without it.
type Cause = story.Cause

// CauseSentences returns what to say about the Causes after the Conclusion. That is one text for each of several
// causes, or else the sentences about the only one, without any that the Conclusion has already.
func (a *Anomaly) CauseSentences() []string {
	if len(a.Causes) != 1 {
		return algo.Map(a.Causes, func(c Cause) string { return phrase.JoinNonEmpty(" ", c.Text, c.Control, c.Example) })
	}
	only := a.Causes[0]
	return slices.DeleteFunc([]string{only.Text, only.Control, only.Example, only.Others}, func(sentence string) bool {
		return sentence == "" || sentence == a.Conclusion
	})
}

// DoubtModel looks for a mistake in a custom model that would account for a pass or an unknown. It adds what it finds
// to the warnings or the notices of v, which is the verdict of c.
func (c *Case) DoubtModel(ctx context.Context, v *spec.Verdict) {
	causes.DoubtModel(ctx, c.current(), v)
}
