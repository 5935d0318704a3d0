package verify

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// weakLevel is a level without a single order, as it is written down: what must
// be there for a consistent history, and what refutes.
type weakLevel struct {
	evidence evidence
	conflict conflict
	patterns []spec.Pattern // that refute it, with ThinAirRead
	steps    []spec.StepKind
	promises leveldef.Classes // of a sessionLevel
}

// evidence is what a consistent part must carry.
type evidence uint8

const (
	hasSaw evidence = 1 << iota // what each operation saw
	hasArbitration
	hasViews
)

// conflict is which write a read must have seen when it saw another of the key.
type conflict uint8

const (
	noConflict conflict = iota
	inPast              // one in its causal past
	inView              // one before it in the order of its process
)

var (
	causalSteps    = []spec.StepKind{spec.StepSession, spec.StepSaw}
	causalPatterns = []spec.Pattern{spec.CyclicCO, spec.WriteCOInitRead, spec.WriteCORead}
	viewSteps      = []spec.StepKind{spec.StepSession, spec.StepSaw, spec.StepConflict, spec.StepOverwrites}
	viewPatterns   = []spec.Pattern{spec.WriteHBInitRead, spec.CyclicHB}
)

var weakLevels = map[string]weakLevel{
	"regular-weak":       {hasSaw, noConflict, []spec.Pattern{spec.StaleRead}, nil, 0},
	"pram":               {hasViews, inView, viewPatterns, viewSteps, 0},
	"causal":             {hasSaw, noConflict, causalPatterns, causalSteps, 0},
	"causal-memory":      {hasSaw | hasViews, inView, append(viewPatterns, causalPatterns...), viewSteps, 0},
	"causal-convergence": {hasSaw | hasArbitration, inPast, append(causalPatterns, spec.CyclicCF), append(causalSteps, spec.StepConflict, spec.StepHint), 0},
}

// weakLevel returns the file's level if it has no single order. A level of the user's
// own may bear the name of one.
func (f *File) weakLevel() (l weakLevel, ok bool) {
	if l, ok = weakLevels[f.Level]; !ok {
		l, ok = sessionLevel(f.Level)
	}
	return l, ok && f.LevelOrder == nil && f.LevelText == "" && f.Entitled == nil
}

// followsFromSequential reports whether the level, which must have no single order, ignores real time.
func (f *File) followsFromSequential() bool { return f.Level != "regular-weak" }

// hasSequentialOrder reports whether the only evidence for a level without a single order is one order of all
// operations. If that order is sequential, it satisfies every such level that ignores real time.
func (f *File) hasSequentialOrder() bool {
	if !f.followsFromSequential() || f.Split || len(f.Parts) != 1 {
		return false
	}
	p := &f.Parts[0]
	return p.Verdict != spec.Violation.String() && len(p.Order) > 0 && len(p.Saw)+len(p.Arbitration)+len(p.Views) == 0
}

// checkWeak is Check for a level without a single order. Its files are not
// split: causality crosses keys.
func (f *File) checkWeak(s *spec.Subject, l weakLevel, extra func(a, b int32) bool) (_ Result, err error) {
	defer func() { err = caught(recover(), err) }()
	switch {
	case len(f.Oracles) > 0 && l.promises == 0 && f.byPositions == nil:
		return refuse("level %s has no single order, so it cannot use an oracle", f.Level), nil
	case (len(f.Oracles) > 0) != (extra != nil):
		return cannot("the order of the oracles must be provided exactly if the proof uses some"), nil
	case f.Split || len(f.Parts) != 1:
		return refuse("level %s spans all keys, so the proof must have one subhistory", f.Level), nil
	case f.Parts[0].Key != "" && (len(s.View.KeyName) != 1 || f.Parts[0].Key != s.View.KeyName[0]):
		return refuse("the only subhistory is named %q, which is not the only key", f.Parts[0].Key), nil
	case f.Parts[0].Verdict != f.Verdict:
		return refuse("the subhistory is %s, but the proof says %s", f.Parts[0].Verdict, f.Verdict), nil
	case s.View.Read == nil:
		return Result{}, spec.ErrCannotTell
	}
	hints := &checker{Definition: leveldef.Unordered(f.Level), file: f, subject: s, extra: extra, at: indexOf(s)}
	c := &weak{checker: hints, weakLevel: l, level: f.Level, part: &f.Parts[0]}
	return f.exhaustWeak(s, extra, c.verdict()), nil
}

// weak is one run of checkWeak.
type weak struct {
	*checker // its level orders nothing, so that only the order from hints counts
	weakLevel
	level string
	part  *FilePart
}

func (c *weak) verdict() Result {
	p := c.part
	kind, err := spec.ParseKind(p.Verdict)
	if err != nil {
		return refuse("%v", err)
	}
	answered := slices.Contains(c.subject.View.Info, false)
	timeless := c.level == "regular-weak" && c.subject.View.NoRealTime()
	if kind == spec.Vacuous && answered && (c.extra != nil || timeless || !slices.ContainsFunc(c.subject.View.Positions(), c.subject.Tests)) {
		kind = spec.Consistent // it claims less than a pass, with the same evidence
	}
	switch {
	case kind == spec.Violation && c.extra != nil && len(p.Cycle)+len(p.Hints) > 0:
		return c.cycle(p, c.subject.View.Positions())
	case len(p.Order) > 0 || len(p.Cycle) > 0:
		return refuse("level %s has no single order, but the subhistory has an order or a cycle", c.level)
	case kind != spec.Consistent && len(p.Saw)+len(p.Arbitration)+len(p.Views) > 0:
		return refuse("the subhistory has a witness but is not marked consistent")
	case kind != spec.Violation && (p.Exhausted || p.Pattern != nil):
		return refuse("the subhistory has evidence of a violation but is not marked as one")
	case kind == spec.Unknown:
		return cannot("the subhistory is unknown: there is nothing to check")
	case (kind == spec.Vacuous) == answered:
		return refuse("the subhistory cannot be %v (has a completed operation: %v)", kind, answered)
	case kind == spec.Vacuous:
		return Result{}
	case kind == spec.Consistent:
		return c.result(c.consistent())
	case p.Exhausted && p.Pattern != nil:
		return refuse("the subhistory has two proofs")
	case p.Exhausted:
		return onlySearched(p.Key)
	case p.Pattern == nil:
		return refuse("the subhistory claims a violation but has no proof")
	}
	return c.result(c.refuted(p.Pattern))
}

// result is the answer that the error means; a model that is not register-like
// is nobody's fault.
func (c *weak) result(err error) Result {
	switch {
	case err == nil:
		return Result{}
	case err == errNotRegisters, err == errManyHinted, errors.Is(err, errPendingOrder):
		return cannot("%v", err)
	}
	if step, failed := errors.AsType[*spec.StepError](err); failed {
		panic(step)
	}
	return refuse("%v", err)
}

// index has the position of each operation by its id.
type index map[int64]int32

// idOf is the id of operation x in a proof. Siblings share that of their operation in the
// history, so all but the first get a negative one from their position.
func idOf(s *spec.Subject, x int32) int64 {
	if x > 0 && s.View.Siblings(x-1, x) {
		return -1<<40 - int64(x)
	}
	return s.ID(x)
}

func indexOf(s *spec.Subject) index {
	at := make(index, s.View.N)
	for i := range int32(s.View.N) {
		at[idOf(s, i)] = i
	}
	return at
}

// positions turns ids into positions.
func (at index) positions(ids []int64) ([]int32, error) { return at.among(ids, nil) }

// among is positions for operations that must be members; nil stands for all.
func (at index) among(ids []int64, members []int32) ([]int32, error) {
	list := make([]int32, len(ids))
	for k, id := range ids {
		x, ok := at[id]
		if !ok || members != nil && !slices.Contains(members, x) {
			return nil, fmt.Errorf("there is no operation %d", id)
		}
		list[k] = x
	}
	return list, nil
}

// saw returns the operation of e, and the write that it saw or initially.
func (at index) saw(e FileSaw) (x, w int32, err error) {
	ops, err := at.positions([]int64{e.Op, *cmp.Or(e.Write, &e.Op)})
	switch {
	case err != nil:
		return 0, 0, err
	case e.Write == nil:
		return ops[0], initially, nil
	}
	return ops[0], ops[1], nil
}
