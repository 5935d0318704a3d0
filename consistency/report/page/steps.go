package page

import (
	"context"
	"fmt"
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/statetext"
	"pinyon/internal/traits"
)

// stepping is a stretch of the order that the checker found: the start of a
// complete order, or the end of one that cannot be continued.
type stepping struct {
	Title   string `json:"title"`
	Skipped int    `json:"skipped"` // steps before Steps
	Total   int    `json:"total"`
	Steps   []step `json:"steps"`
}

type step struct {
	At      int32  `json:"at"`
	Text    string `json:"text,omitempty"` // in the page, "" stands for the text of the operation
	Pending bool   `json:"pending,omitempty"`
	State   string `json:"state"`             // of its key, after the step
	Refused bool   `json:"refused,omitempty"` // it cannot come next; State is unchanged
}

// maxReplay bounds the bytes that the states of a replay may take.
const maxReplay = 512 << 20

// stepsNearFailure is how many states before a violation are worth the work of shortState.
const stepsNearFailure = 50

// shortState shortens a large state to what fits a step, keeping the parts that an operation's text names.
func shortState(state, operation string) string {
	const length = 130
	words := statetext.Words{}
	words.Add(operation)
	return statetext.Shorten(state, words, length)
}

// orderOf returns the order found for a part, if there is a single one.
func orderOf(p *spec.Part) (title string, ops []int32) {
	switch {
	case report.CoreOnly(p):
		title = fmt.Sprintf("Longest valid order of the %d conflicting operations alone", len(p.Proof.Ops))
		return title, p.Explain.Prefix
	case p.Kind != spec.Consistent && p.Explain != nil:
		return "Longest valid order found", p.Explain.Prefix
	case len(p.Witness) > 0:
		return "Valid order found", p.Witness
	}
	return "", nil
}

// stepping replays the order found for a part, whose operations are ops, and keeps
// at most so many steps. It returns nil rather than a state that it is not sure of.
func (b builder) stepping(p *spec.Part, ops []int32, most int) *stepping {
	title, found := orderOf(p)
	if title == "" {
		return nil
	}
	s, refused := &stepping{Title: title, Total: len(found)}, int32(-1)
	if p.Kind == spec.Violation && p.Explain != nil {
		s.Skipped, refused = max(0, len(found)-most), p.Explain.Op
	}
	ops, view := b.seenBy(p, ops)
	m, err := b.machine(view)
	if err != nil {
		return nil
	}
	watcher, states := spec.CapabilitiesOf(m).Watcher, map[int32]int32{}
	if watcher != nil {
		watcher.Restart()
	}
	stateOf := func(x int32) int32 {
		if state, ok := states[b.v.Key[x]]; ok {
			return state
		}
		return m.Init(b.v.Key[x])
	}
	// state is the text of the state with the number described. Many steps leave the state as it is.
	described, state := int32(-1), ""
	// add appends the step of x from the state before. With keys on demand, each step shows its own keys.
	add := func(x, before int32, pending, refused bool) {
		if described != stateOf(x) || b.in.Subject.OnDemand {
			described = stateOf(x)
			inView, _ := slices.BinarySearch(ops, x)
			state = spec.DescribeFor(m, described, before, int32(inView))
			if p.Kind == spec.Violation && s.Total-s.Skipped-len(s.Steps) < stepsNearFailure {
				state = shortState(state, b.text(x, pending))
			}
			state = b.limits.Short(state)
			if report.CoreOnly(p) {
				state += ", counting only these steps"
			}
		}
		text := b.limits.Short(b.text(x, pending))
		s.Steps = append(s.Steps, step{x, text, pending || b.timedOut[int(b.v.Ops[x])], state, refused})
	}
	uncached := spec.Trying(m) // no step is taken twice
	s.Steps = make([]step, 0, min(len(found), most)+1)
	for i, x := range head(found, s.Skipped+most) {
		if ctx := b.in.Context; ctx != nil && ctx.Err() != nil {
			return nil
		}
		j, known := slices.BinarySearch(ops, x)
		if !known || spec.BytesOf(m) > maxReplay {
			return nil
		}
		before := stateOf(x)
		next, legal := uncached.Try(before, int32(j))
		if !legal {
			return nil
		}
		states[b.v.Key[x]] = next
		if watcher != nil {
			watcher.Placed(int32(j))
		}
		if i >= s.Skipped {
			add(x, before, view.Info[j], false)
		}
	}
	if refused >= 0 && !slices.Contains(found, refused) {
		add(refused, stateOf(refused), b.v.Info[refused], true)
	}
	if len(s.Steps) == 0 {
		return nil
	}
	return s
}

// seenBy returns the operations among which a part's order was found, and their
// View. An explanation at a return knows nothing that happened after it.
func (r *run) seenBy(p *spec.Part, ops []int32) ([]int32, *history.View) {
	if p.Explain == nil || !p.Explain.AtReturn {
		return ops, r.v.Slice(ops)
	}
	var keep []int32
	var lost []bool
	last := p.Explain.Op
	for _, x := range ops {
		if now := r.v.Ret[last]; r.v.Call[x] <= now {
			keep, lost = append(keep, x), append(lost, r.v.Ret[x] > now || r.v.Ret[x] == now && x > last)
		}
	}
	return keep, r.in.Subject.Cut(keep, lost)
}

// machine returns the model under the level that was checked.
func (r *run) machine(view *history.View) (m spec.Machine, err error) {
	m = r.in.Subject.Machine(traits.WithOptionalSteps(context.Background()), view, false)
	if over := r.in.CheckedLevel.Validity.Over; over != nil {
		if m, err = over(m, view); err != nil {
			return nil, err
		}
	}
	return spec.Deterministic(m), nil
}
