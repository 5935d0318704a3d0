package analysis

// This file has what the three queue analyses (total-queue, once-queue and at-least-once-queue) share in reading a
// history.

import (
	"pinyon/engine/history"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// queueAnalysis completes the definition a of a queue analysis from its operations and its judge, as perKey does.
// Its Run first removes the ids that a broker may return for enqueued messages, which are not checked, and finds
// out whether dequeues return batches.
func queueAnalysis(
	a Analysis, ops []decode.Operation[decode.ElementIn, dequeued], judge func(*object[decode.ElementIn, dequeued]),
) Analysis {
	a = perKey(a, ops, nil) // only for the descriptions of the operations, since Run is replaced
	a.Traits.Updates = []string{"enqueue"}
	a.Traits.FindsLosses = true
	a.Traits.Workload = traits.Workload{Unique: true, Remains: true}
	a.Run = func(h *history.Raw, o decode.Options) (*Result, error) {
		rewritten := decode.Reading{History: h, Options: o}
		// turns an alias into the analysis's own name
		nameOf := decode.Namer(ops)
		err := decode.IgnoreMessageIDs("enqueue")(&rewritten, func(i int) string { return nameOf(h.F(i)) })
		if err != nil {
			return nil, err
		}
		// A batch on any key shows that a dequeue without a result may have taken several elements, on every key.
		hasBatches := len(decode.FindBatches(rewritten.History, o)) > 0
		result, err := perKey(Analysis{Name: a.Name}, ops, func(b *object[decode.ElementIn, dequeued]) {
			for _, i := range b.ops {
				b.Ops[i].Out.batch = hasBatches && !b.known(i)
			}
			judge(b)
		}).Run(rewritten.History, o)
		if err == nil {
			result.Guesses = rewritten.GuessesAbout(h, decode.Decoders(ops))
		}
		return result, err
	}
	return a
}
