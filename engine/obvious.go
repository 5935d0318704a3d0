package engine

// This file has the strategy "obvious", which reports at once that a container returned an element which it cannot have
// held. A search would first have to find an order for everything before that result, and might never get there.
//
// The general search does the same for registers before its first step (Result.Hopeless).

import (
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
)

func (j *job) canCountElements() (bool, string) { return paths.Obvious.Applies(&j.fast) }

// byCounting runs before the order step, so that the strategies which follow hints spend no time on such a history. But
// a contradiction in hard order is the more severe fault, and may mean that the recording is malformed.
func (j *job) byCounting() (plan.Outcome, error) {
	answer := paths.Obvious.Decide(&j.fast)
	if answer.Kind != spec.Violation {
		return plan.CannotTell(""), nil
	}
	if j.mayContradict() {
		if o, err := j.byOrder(); o.Kind == spec.Violation {
			return o, err
		}
	}
	o := j.convict(answer)
	// A search explains a short history in more detail. In a long one, what precedes the result may be hard to decide.
	isLong := j.Rules.View.N > retold
	o.Later.Costly = isLong
	if isLong && answer.Anomaly != "" {
		o.Proof.Finding = &spec.Finding{Name: answer.Anomaly, Text: answer.Words}
	}
	return o, nil
}
