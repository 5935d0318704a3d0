package strategy

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

func (c *checker) viewsProblem() views.Problem {
	p := c.question.ViewsProblem(c.budget)
	p.Mute = c.opts.Mute
	p.NoOrders = c.opts.isRung
	return p
}

// byViews decides a level without a single order, all keys together.
func (c *checker) byViews() (o plan.Outcome, err error) {
	defer c.question.Blame(c.all(), &err)
	p := c.viewsProblem()
	if c.question.Ordered != nil {
		o, err = c.byPositions(p)
	} else {
		o.Part, err = c.level.Views(p)
	}
	switch {
	case errors.Is(err, views.ErrHintCycle): // the order step finds that cycle again, and makes it a proof
		return c.byOrder()
	case errors.Is(err, views.ErrModel) && c.subject.Transactional && strings.HasPrefix(c.level.Name, "causal"):
		return o, fmt.Errorf("level %s: %w; for transactions, use transactional-causal", c.level.Name, err)
	case errors.Is(err, views.ErrModel) && c.subject.Transactional:
		return o, fmt.Errorf("level %s: %w; for transactions, strong-session-read-atomic and transactional-causal have session guarantees", c.level.Name, err)
	case errors.Is(err, views.ErrModel) && c.subject.OnDemand:
		return o, fmt.Errorf("level %s: %w; for keys on demand, use sequential, or a bound on staleness with session "+
			"guarantees, as in --level max-staleness:1s+monotonic-reads+read-your-writes", c.level.Name, err)
	case errors.Is(err, views.ErrModel) && c.level.Guarantees != nil && c.level.Causal == nil:
		return o, fmt.Errorf("level %s: %w; other models need hints on their reads, and an oracle with reads=exact%s",
			c.level.Name, err, adviseBound(*c.level.Guarantees))
	case err != nil:
		return o, fmt.Errorf("level %s: %w", c.level.Name, err)
	}
	if o.Kind == spec.Consistent && c.question.UncheckedResults(c.budget) != nil {
		if x := views.UnexplainedResult(p); x >= 0 {
			text := fmt.Sprintf(`"%s" fits neither the initial value nor any value that was written to its key`,
				phrase.Printable(c.subject.ShownText(c.whole[x])))
			finding := &spec.Finding{Name: taxonomy.Impossible, Text: text}
			proof := &spec.Proof{Kind: spec.ProofExhausted, Ops: []int32{x}, Finding: finding}
			return plan.Outcome{Part: spec.Part{Kind: spec.Violation, Engine: o.Engine, Proof: proof}}, nil
		}
	}
	return o, nil
}

// adviseBound returns the sentence, with its leading period, that proposes to join g with a bound on staleness. It
// returns "" if g promises reads nothing.
func adviseBound(g views.Guarantees) string {
	if !g.MonotonicReads && !g.ReadYourWrites {
		return ""
	}
	example := levels.Promising(spec.ReadPromise{
		Bound:          history.Lag{Time: time.Second, Versions: -1},
		MonotonicReads: g.MonotonicReads, ReadYourWrites: g.ReadYourWrites,
	})
	return ". If the writes are linearizable, the reads of each key can be checked under a bound on their lag, " +
		"as with --level " + example.Name
}
