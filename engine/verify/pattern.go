package verify

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// refuted checks the proof of a violation: every step follows from the history
// and from steps before it, and the steps make the pattern. What an operation
// saw counts only where it can have seen one thing alone, and happened for sure.
func (c *weak) refuted(p *FilePattern) error {
	t, err := c.newSights()
	if err != nil {
		return err
	}
	r := &refuter{weak: c, sights: t, causes: map[int32][]int32{}, next: map[int32][]int32{}}
	ops, err := c.at.positions(p.Operations)
	if err != nil {
		return err
	}
	name := spec.Pattern(p.Name)
	if name != spec.ThinAirRead && !slices.Contains(c.patterns, name) {
		return fmt.Errorf("%q is not a pattern that level %s forbids", p.Name, c.level)
	}
	if c.level == "regular-weak" {
		return c.noSource(t, p, ops)
	}
	if err := r.ofProcess(p.Process, name); err != nil {
		return err
	}
	for k, s := range p.Steps {
		if err := r.add(s); err != nil {
			return fmt.Errorf("step %d of the proof: %w", k, err)
		}
	}
	if err := r.pattern(name, ops); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// refuter is one proof under check.
type refuter struct {
	*weak
	*sights
	sure    []bool             // by operation: it happened
	inOrder func(x int32) bool // a member of the order of the process that the proof is about; nil: it is about none
	causes  map[int32][]int32  // by operation: what comes after it by a step of causality so far
	next    map[int32][]int32  // and by any step
}

// ofProcess prepares a proof about the order of one process. At pram, the reads
// of other processes have no part in it. At causal-memory, updates that are not
// in the causal past of the process, as far as that is sure, have none.
func (r *refuter) ofProcess(name string, pattern spec.Pattern) error {
	v := r.view
	r.sure = r.happened(func(int32) bool { return true })
	about := r.level == "pram" || pattern == spec.WriteHBInitRead || pattern == spec.CyclicHB
	if !about {
		if name != "" {
			return fmt.Errorf("%s does not involve a single process, but the proof names %s", pattern, name)
		}
		return nil
	}
	process := int32(slices.Index(v.ProcessName, name))
	if process < 0 {
		return fmt.Errorf("there is no process %q", name)
	}
	own := func(x int32) bool { return v.Process[x] == process }
	if r.level == "pram" {
		r.sure = r.happened(func(x int32) bool { return !v.Read[x] || own(x) })
		r.inOrder = func(x int32) bool { return r.sure[x] && (!v.Read[x] || own(x)) }
		return nil
	}
	past := r.surePast(process)
	r.inOrder = func(x int32) bool { return own(x) && !v.Info[x] || r.write[x] >= 0 && past[x] }
	return nil
}

// surePast is what the answered operations of a process know of, by sessions
// and by what was surely seen.
func (r *refuter) surePast(process int32) []bool {
	past := make([]bool, r.view.N)
	queue := slices.DeleteFunc(slices.Clone(r.session[process]), func(x int32) bool { return r.view.Info[x] })
	for _, x := range queue {
		past[x] = true
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, y := range [...]int32{r.previous[queue[0]], r.only(queue[0])} {
			if y >= 0 && !past[y] {
				past[y] = true
				queue = append(queue, y)
			}
		}
	}
	return past
}

// add checks one step and adds it to those that hold.
func (r *refuter) add(s FileStep) error {
	ids := []int64{s.From, s.To}
	for _, id := range []*int64{s.Read, s.After} {
		if id != nil {
			ids = append(ids, *id)
		}
	}
	ops, err := r.at.positions(ids)
	if err != nil {
		return err
	}
	step := spec.Step{From: ops[0], To: ops[1], Why: spec.StepKind(s.Why), Read: -1, After: -1}
	if s.Read != nil {
		step.Read = ops[2]
	}
	if s.After != nil {
		step.After = ops[len(ops)-1]
	}
	if !slices.Contains(r.steps, step.Why) {
		return fmt.Errorf("%q is not a valid reason at level %s", s.Why, r.level)
	}
	if !r.holds(step) {
		return fmt.Errorf("%s does not have to precede %s (%s)", r.name(step.From), r.name(step.To), s.Why)
	}
	if step.Why == spec.StepHint && !(r.sure[step.From] && r.sure[step.To]) {
		return errPendingOrder
	}
	r.next[step.From] = append(r.next[step.From], step.To)
	if step.Why == spec.StepSession || step.Why == spec.StepSaw {
		r.causes[step.From] = append(r.causes[step.From], step.To)
	}
	return nil
}

// holds reports whether a step follows.
func (r *refuter) holds(s spec.Step) bool {
	reads := s.Why == spec.StepConflict || s.Why == spec.StepFollows
	if reads != (s.Read >= 0) || s.After >= 0 && (s.Why != spec.StepConflict || !r.has(leveldef.ReadRead)) {
		return false
	}
	if r.promises != 0 && s.Why != spec.StepHint && !r.sure[s.To] { // a guarantee binds only what happened
		return false
	}
	switch s.Why {
	case spec.StepHint:
		return r.extra != nil && s.From != s.To && r.extra(s.From, s.To)
	case spec.StepSession:
		writes := r.write[s.From] >= 0 && r.write[s.To] >= 0
		return leveldef.Session(r.view, s.From, s.To) && (writes && r.has(leveldef.WriteWrite) || r.promises == 0) ||
			r.readsOwnWrite(r.sights, s.From, s.To) && r.file.precedesItsReads(s.From)
	case spec.StepSaw:
		// At pram only who stands in the order saw something; with an order of
		// writes, a write stands after what it saw.
		ofWrites := r.promises != 0 && !r.file.precedesItsReads(s.From)
		return r.saw(s.To, s.From) && (!ofWrites || r.write[s.To] >= 0) && (r.level != "pram" || r.inOrder(s.To))
	case spec.StepFollows:
		own := r.has(leveldef.WriteRead) && r.view.Read[s.Read] && r.rival(s.From, s.Read) && leveldef.Session(r.view, s.From, s.Read) // it saw no less
		return (own || r.saw(s.Read, s.From)) && r.write[s.To] >= 0 && leveldef.Session(r.view, s.Read, s.To)
	case spec.StepConflict:
		return r.saw(s.Read, s.To) && s.From != s.To && r.rival(s.From, s.Read) && r.mustHaveSeen(s)
	case spec.StepOverwrites:
		return r.overwrites(s.From, s.To)
	}
	return false
}

// saw reports whether x surely happened and can have seen only w.
func (r *refuter) saw(x, w int32) bool { return r.sure[x] && r.only(x) == w }

// mustHaveSeen reports whether s.Read must have seen s.From.
func (r *refuter) mustHaveSeen(s spec.Step) bool {
	switch r.conflict {
	case inPast:
		return path(r.causes, s.From, s.Read)
	case inView:
		return r.inOrder != nil && r.inOrder(s.From) && r.inOrder(s.Read) && path(r.next, s.From, s.Read)
	}
	if s.After >= 0 {
		return leveldef.Session(r.view, s.After, s.Read) && r.saw(s.After, s.From)
	}
	return r.isOwnOrHinted(s.From, s.Read)
}

// isOwnOrHinted reports whether a read must have seen a write because its process made that write, or by the hints.
func (r *refuter) isOwnOrHinted(write, read int32) bool {
	return r.has(leveldef.WriteRead) && leveldef.Session(r.view, write, read) ||
		!r.view.Info[write] && r.file.sawByHints(write, read)
}

// overwrites reports whether w overwrites what x saw, so that in the order of
// the process it comes after x.
func (r *refuter) overwrites(x, w int32) bool {
	seen := r.only(x)
	if r.inOrder == nil || !r.inOrder(x) || !r.inOrder(w) || !r.sure[x] || seen == nothing || !r.rival(w, x) {
		return false
	}
	return seen == initially || seen != w && path(r.next, seen, w)
}

// path reports whether steps lead from a to b.
func path(steps map[int32][]int32, a, b int32) bool {
	seen := map[int32]bool{}
	for queue := []int32{a}; len(queue) > 0; queue = queue[1:] {
		for _, y := range steps[queue[0]] {
			if y == b {
				return true
			}
			if !seen[y] {
				seen[y] = true
				queue = append(queue, y)
			}
		}
	}
	return false
}

// sizes is how many operations a pattern has; none: a circle of two or more.
var sizes = map[spec.Pattern][]int{
	spec.ThinAirRead: {1}, spec.WriteCOInitRead: {2}, spec.WriteHBInitRead: {2}, spec.WriteCORead: {3}, spec.ForgottenWrite: {2, 3},
}

// pattern checks that the steps make the pattern of these operations.
func (r *refuter) pattern(name spec.Pattern, ops []int32) error {
	if n := sizes[name]; n != nil && !slices.Contains(n, len(ops)) || len(ops) == 0 {
		return fmt.Errorf("this pattern cannot have %d operations", len(ops))
	}
	x, w := ops[len(ops)-1], ops[0]
	before := r.causes // of the patterns of causality
	if name == spec.WriteHBInitRead {
		before = r.next
	}
	switch name {
	case spec.ThinAirRead:
		if !r.sure[x] || r.want[x] < 0 || len(r.maySee(x)) > 0 || r.level == "pram" && !r.inOrder(x) {
			return fmt.Errorf("%s may not have happened, or something may have written what it saw", r.name(x))
		}
	case spec.WriteCOInitRead, spec.WriteHBInitRead:
		if !r.saw(x, initially) || !r.rival(w, x) || !path(before, w, x) {
			return fmt.Errorf("%s does not precede %s, or the latter may not have seen the initial value", r.name(w), r.name(x))
		}
		if name == spec.WriteHBInitRead && (!r.inOrder(x) || !r.inOrder(w)) {
			return fmt.Errorf("%s or %s is not in the process's order", r.name(w), r.name(x))
		}
	case spec.WriteCORead:
		if over := ops[1]; !r.saw(x, w) || w == over || !r.rival(over, x) || !path(before, w, over) || !path(before, over, x) {
			return fmt.Errorf("%s is not between %s and %s, or the last may have seen another write", r.name(over), r.name(w), r.name(x))
		}
	case spec.ForgottenWrite:
		return r.forgotten(ops)
	default:
		return r.circle(ops)
	}
	return nil
}

// forgotten checks a read of the initial value that must have seen a write: an
// earlier one of its process, or one that its process had seen before.
func (r *refuter) forgotten(ops []int32) error {
	w, x := ops[0], ops[len(ops)-1]
	must := len(ops) == 2 && r.isOwnOrHinted(w, x) ||
		r.has(leveldef.ReadRead) && len(ops) == 3 && leveldef.Session(r.view, ops[1], x) && r.saw(ops[1], w)
	if !r.saw(x, initially) || !r.rival(w, x) || !must {
		return fmt.Errorf("%s need not have seen %s, or may not have seen the initial value", r.name(x), r.name(w))
	}
	return nil
}

// circle checks that a step leads from each operation to the next, and from
// the last to the first.
func (r *refuter) circle(ops []int32) error {
	if r.extra != nil && !slices.ContainsFunc(ops, func(x int32) bool { return r.sure[x] }) {
		return fmt.Errorf("none of its operations need have taken effect")
	}
	for k, x := range ops {
		y := ops[(k+1)%len(ops)]
		if !slices.Contains(r.next[x], y) {
			return fmt.Errorf("no step leads from %s to %s", r.name(x), r.name(y))
		}
	}
	return nil
}
