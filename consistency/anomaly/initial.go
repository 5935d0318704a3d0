package anomaly

// This file suggests another initial value. A history often fails only because the store did not start where its
// model does: for example, the first read returns 7, which an earlier test left there. Case.Explain then adds
// advice that names a flag with which the history passes.
//
// Guesses come from the first results of each cell: a value that was read before anybody wrote it, elements that
// came out without having gone in, or a counter's value less the additions so far. The guesses may be rough,
// because each is confirmed by checking the whole history again (Case.Restart). initial_limits.go has the cases in
// which even a confirmed guess is withheld.
//
// Here a cell is a key of the history, or a cell of a model with several. Case.start caches the advice, which is
// the same for all violations of a history. The constants quick (20,000) and quickSearch (500) are the sizes of
// history up to which an extra check is cheap: for registers, and for objects that need the general search.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

const (
	// maxOpsToGuess is the size of a history above which nothing is guessed.
	maxOpsToGuess = 500_000
	// maxGuessWork is the number of operations checked, over all guesses, after which no further guess is tried.
	maxGuessWork = 200_000
	// maxReadsPerCell is how many of the first reads of a cell the guesses come from.
	maxReadsPerCell = 50
)

// holdsFromAnyStart reports whether s is about two reads of a number that contradict each other. Their difference
// does not depend on the initial value.
func (s *story) holdsFromAnyStart() bool {
	e := s.e
	// An Arithmetic proof names reads of numbers that do not add up.
	return e.registers == nil && !e.family.Collects() && e.proof.Arithmetic && len(e.proof.Ops) == 2
}

// initialAdvice returns a sentence that names an initial value with which the history passes, or "". s is the
// story of one of the history's violations.
func (c *Case) initialAdvice(s *story) string {
	n := c.Subject.View.N
	// Each guess makes a copy of the history, and mayCopy says whether there are time and memory for one.
	if c.Restart == nil || c.About == nil || c.About.Header.InitialUnknown || n > maxOpsToGuess || c.budget.Stopped() ||
		!c.mayCopy() {
		return c.start
	}
	// The command "pinyon probe" uses only new keys, so its initial state is known. A corrupt value in such a
	// history must not be taken for an initial one.
	if strings.HasPrefix(c.About.Header.Source, "pinyon probe") {
		return ""
	}
	restart := c.Restart
	given := c.About.Header.Initial
	// Guess only once for each history.
	c.Restart = nil
	var guesses []history.Value
	c.budget.Run(func() { guesses = c.guesses() })
	// Drop the missing guesses, the value already in use, and values too long for a command line.
	guesses = slices.DeleteFunc(guesses, func(v history.Value) bool {
		return v == history.Absent || v == cmp.Or(given, history.Null) || len(v.Text()) > 2000
	})
	// The last guess is Absent, which means an unknown initial value. That check is slower, so it is
	// tried only up to quickSearch operations, or up to quick if no string is appended to. It would
	// also hide a read from the future that is the first operation.
	appends := s.e.makers != nil // makers is the index of the appends to strings
	if s.name != FutureRead && (n <= quickSearch || n <= quick && !appends) {
		guesses = append(guesses, history.Absent)
	}
	for i, work := 0, 0; i < len(guesses) && work < maxGuessWork && !c.budget.Stopped(); i++ {
		if slices.Contains(guesses[:i], guesses[i]) {
			continue
		}
		// flag is the command-line flag that gives this initial value. checked is false if the model rejects the
		// value, which costs no check.
		flag, passes, checked := restart(c.budget.Context(), guesses[i])
		switch {
		case passes && guesses[i] == history.Absent:
			c.start = "The history passes with " + flag + ". Was the store in use before the recording? " +
				"Use that option only if it was, because the check then accepts any initial state, " +
				"even a value that nobody wrote."
			return c.start
		case passes && c.accountedFor(guesses[i]): // a recorded operation explains the value; see initial_limits.go
			return ""
		case passes:
			c.start = "The history passes with " + flag + ". Is that what the store started with?"
			return c.start
		case checked:
			work += checkWork + n
		}
	}
	return ""
}

// guesses lists possible initial values, the likeliest first. Some may be Absent, or may not suit the model. Each
// round gives one value for all cells, and an object with a value for each cell. Above quick operations, only the
// likeliest round is made.
func (c *Case) guesses() (all []history.Value) {
	sc := &scope{s: c.Subject, v: c.Subject.View, family: c.Subject.Traits.Family, pace: c.budget}
	// Guessing needs recorded values, and one model for all keys. ModelOf is set if there are several.
	if !sc.hasValues() || sc.s.ModelOf != nil {
		return nil
	}
	given := c.About.Header.Initial
	cells := sc.cellUses(sc.s.Machine(c.budget.Context(), sc.v, false))
	rounds := 3
	if sc.v.N > quick {
		rounds = 1
	}
	for round := range rounds {
		single := history.Absent
		members := []history.Member(nil)
		for _, cell := range cells {
			sc.pace.Check()
			if v := sc.guessCell(cell.uses, round); v != history.Absent &&
				(given != history.Absent || !isEmpty(v, cell.uses)) {
				single = cmp.Or(single, v)
				members = append(members, history.Member{Key: cell.name, Value: v})
			}
		}
		all = append(all, single)
		// The cell of a history without keys has no name, so it needs no object.
		if members != nil && members[0].Key != history.Absent {
			all = append(all, objectByKey(members))
		}
	}
	if sc.v.N <= quick {
		all = append(append(all, sc.guessNumbers()...), history.Null)
	}
	return all
}

// isEmpty reports whether v is what a cell with these steps starts with by default: null, an empty list, or 0 for
// a counter.
func isEmpty(v history.Value, uses []opStep) bool {
	return v == history.Null || v == history.Array() ||
		v == history.Int(0) && slices.ContainsFunc(uses, func(u opStep) bool { return u.Kind == spec.CellAdd })
}

// objectByKey makes a JSON object of members. Keys that are integers or Clojure keywords become strings.
func objectByKey(members []history.Member) history.Value {
	for i, m := range members {
		if name, ok := m.Key.Str(); ok && m.Key.Kind() == history.KindKeyword {
			members[i].Key = history.String(name)
		} else if m.Key.Kind() == history.KindInt {
			members[i].Key = history.String(m.Key.Text())
		}
	}
	v, _ := history.Object(members...) // Absent if two keys have one name
	return v
}

// opStep is a step on a cell, with the operation that it belongs to.
type opStep struct {
	op int32
	spec.CellUse
}

// usedCell is a cell with the steps on it, in the order in which their operations returned.
type usedCell struct {
	name history.Value
	uses []opStep
}

// cellUses lists the steps on each cell, for any model. It uses the model's own description of its steps if there
// is one, and otherwise estimates them from the recorded values.
func (sc *scope) cellUses(m spec.Machine) (cells []usedCell) {
	described := spec.CellsOf(m)
	r := newRegisters(m, sc.v)
	if described != nil && r != nil && !described.Numbers {
		// For a register, that description would take an absent key for 0.
		described = nil
	}
	ops := slices.Clone(sc.v.Positions())
	algo.Sort32Func(ops, sc.byReturn)
	// indexOf maps a cell to its index in cells.
	indexOf := map[int32]int{}
	for _, x := range ops {
		sc.pace.Check()
		var steps []spec.CellUse
		if described != nil {
			steps = described.Steps[x]
		} else {
			steps = sc.recordedUses(x, r)
		}
		for _, s := range steps {
			// These two kinds of step concern many cells at once. CellRestZero says that all other counters were
			// 0.
			if s.Kind == spec.CellRestZero || s.Kind == spec.CellScan {
				continue
			}
			if described == nil {
				s.Cell = sc.v.Key[x]
			}
			if _, ok := indexOf[s.Cell]; !ok {
				// ParseLabel turns the text of the key back into a value.
				name := history.ParseLabel(sc.v.KeyName[sc.v.Key[x]])
				if described != nil {
					name = cmp.Or(described.Key[s.Cell], name)
				}
				indexOf[s.Cell] = len(cells)
				cells = append(cells, usedCell{name: name})
			}
			cells[indexOf[s.Cell]].uses = append(cells[indexOf[s.Cell]].uses, opStep{op: x, CellUse: s})
		}
	}
	return cells
}

// recordedUses estimates the steps of x from its recorded input and output. r is nil unless the object is like a
// register.
func (sc *scope) recordedUses(x int32, r *registers) []spec.CellUse {
	in, out := sc.values(x)
	found := sc.suggestedInitials(x)
	noInput := in == history.Absent || in == history.Null
	parts, _ := in.Elems()
	list, isList := out.Elems()
	one := func(kind spec.CellKind, v history.Value) []spec.CellUse {
		return []spec.CellUse{{Kind: kind, Value: v, List: []history.Value{v}}}
	}
	switch family := sc.family; {
	case r != nil && r.finds[x] >= 0 && len(parts) == 2: // a compare-and-set
		return append(one(spec.CellRead, parts[0]), one(spec.CellWrite, parts[1])...)
	case r != nil && r.leaves[x] >= 0:
		return one(spec.CellWrite, cmp.Or(in, history.Null))
	// An update of a register that leaves no fixed value is taken for an append.
	case r != nil && sc.isUpdate(x):
		return one(spec.CellAppend, in)
	// The model names a value that x may have found, so x counts as a read of that value and a write.
	case found != nil:
		return append(one(spec.CellRead, found[0]), one(spec.CellWrite, in)...)
	case family == traits.Counter && !noInput:
		return one(spec.CellAdd, in)
	// The member was present: an add returned false, or another operation on it returned true.
	case family == traits.Set && !noInput && out == history.Bool(sc.s.Verb(x) != "add"):
		return one(spec.CellReadSet, in)
	case family == traits.Set && isList && noInput:
		return []spec.CellUse{{Kind: spec.CellReadSet, List: list}}
	case family == traits.List && isList && in == history.Int(0): // a read of a log from its start
		return []spec.CellUse{{Kind: spec.CellReadList, List: list}}
	case (family == traits.Container || family.Collects()) && !noInput && sc.isUpdate(x):
		return one(spec.CellInsert, in)
	case !noInput && sc.isUpdate(x):
		return one(spec.CellWrite, in)
	case !noInput || out == history.Absent || !sc.completed(x) || r != nil && r.finds[x] < 0: // x shows no value
		return nil
	case family == traits.Container && out != history.Null:
		return one(spec.CellReadSet, out)
	case family == traits.Container:
		return nil
	case r != nil:
		// Prefer the value that the model says x found. The output may be something else, such as a delete's true.
		if value, ok := r.comparedWith(x); ok {
			out = value
		}
	}
	return one(spec.CellRead, out)
}

// suggestedInitials asks the model which initial values the input and output of x suggest. Most models do not say.
func (sc *scope) suggestedInitials(x int32) []history.Value {
	if sc.s.Traits.Found == nil {
		return nil
	}
	return sc.s.Traits.Found(sc.values(x))
}

// guessCell returns what a cell with these steps may have held at first, or Absent. round is 0, 1 or 2, and later
// rounds return less likely values.
func (sc *scope) guessCell(uses []opStep, round int) history.Value {
	// written has, for each value, the earliest call of an update with that value.
	written := map[history.Value]int64{}
	var reads, adds []opStep
	for _, u := range uses {
		switch call, ok := written[u.Value]; {
		case !u.Kind.Updates():
			if sc.completed(u.op) {
				reads = append(reads, u)
			}
		case u.Kind == spec.CellAdd:
			adds = append(adds, u)
		case !ok || sc.v.Call[u.op] < call:
			written[u.Value] = sc.v.Call[u.op]
		}
	}
	// explained reports whether an update can have supplied v before x returned.
	explained := func(x int32, v history.Value) bool {
		call, ok := written[v]
		return ok && (call <= sc.v.Ret[x] || sc.v.NoRealTime())
	}
	switch {
	case len(reads) == 0:
		return history.Absent
	case len(adds) > 0:
		return sc.guessSum(uses, round)
	case reads[0].Kind == spec.CellReadSet:
		return sc.guessElements(reads, explained, round)
	case round > 0 && reads[0].Kind == spec.CellRead:
		// Later rounds take the first or second read even if a write may explain it, unless a transaction that
		// returned earlier wrote its value.
		r := reads[min(round, len(reads))-1]
		if !sc.s.Transactional || !slices.ContainsFunc(uses,
			func(w opStep) bool { return w.Kind.Updates() && w.Value == r.Value && sc.byReturn(w.op, r.op) < 0 }) {
			return r.Value
		}
	}
	for _, u := range reads[:min(len(reads), maxReadsPerCell)] {
		if u.Kind == spec.CellReadList {
			// The initial list is what precedes the first appended element.
			n := slices.IndexFunc(u.List, func(v history.Value) bool { return explained(u.op, v) })
			if n < 0 {
				n = len(u.List)
			}
			return history.Array(u.List[:n]...)
		}
		if v := sc.withoutAppends(u, uses); !explained(u.op, v) {
			return v
		}
	}
	return history.Absent
}

// withoutAppends returns the value that the step u read. From a string it strips the pieces that appends may have
// added at the end, longer pieces first. To bound the work, it looks for those appends only among the first
// 20*maxReadsPerCell steps in uses.
func (sc *scope) withoutAppends(u opStep, uses []opStep) history.Value {
	text, _ := u.Value.Str()
	var pieces []string
	for _, a := range uses[:min(len(uses), 20*maxReadsPerCell)] {
		if piece, _ := a.Value.Str(); a.Kind == spec.CellAppend && piece != "" && sc.v.Call[a.op] <= sc.v.Ret[u.op] {
			pieces = append(pieces, piece)
		}
	}
	if u.Value.Kind() != history.KindString || pieces == nil {
		return u.Value
	}
	algo.SortStableFunc(pieces, func(a, b string) int { return len(b) - len(a) })
	for {
		i := slices.IndexFunc(pieces, func(piece string) bool { return strings.HasSuffix(text, piece) })
		if i < 0 {
			break
		}
		text = strings.TrimSuffix(text, pieces[i])
		pieces = slices.Delete(pieces, i, i+1)
	}
	if text == "" {
		return history.Null
	}
	return history.String(text)
}

// guessElements returns a list of the elements that the reads saw although no update had added them, in the order
// in which a set or container may have held them.
func (sc *scope) guessElements(reads []opStep, explained func(int32, history.Value) bool, round int) history.Value {
	if round > 0 { // concurrent takes may have returned in another order
		algo.SortStableFunc(reads, func(a, b opStep) int { return sc.byCall(a.op, b.op) })
	}
	// back has the elements that were seen at the back of the container, as by the pop of a stack.
	var front, back []history.Value
	// stillThere marks the elements that are already listed and were not taken out since. An element that is seen
	// again after a take was there twice.
	stillThere := map[history.Value]bool{}
	for i, work := 0, maxGuessWork; i < len(reads) && work > 0; i++ {
		x := reads[i].op
		work -= len(reads[i].List)
		for _, v := range reads[i].List {
			switch {
			case explained(x, v):
				continue
			case stillThere[v]:
			case slices.Contains(sc.s.Traits.FromBack, sc.s.Verb(x)): // the model's verbs that work at the back
				back = append(back, v)
			default:
				front = append(front, v)
			}
			stillThere[v] = sc.family != traits.Container || !sc.isUpdate(x)
		}
	}
	slices.Reverse(back)
	return history.Array(append(front, back...)...)
}

// guessSum guesses the initial value of a counter, or returns Absent. From each of the first reads it subtracts
// the additions that certainly came before. Concurrent additions may or may not be included, so each read gives a
// range, and the initial value lies in all these ranges. Round 0 returns the estimate from the read with the
// narrowest range, and rounds 1 and 2 return the lowest and the highest possible value.
func (sc *scope) guessSum(uses []opStep, round int) history.Value {
	low := int64(-history.Never)
	high := int64(history.Never)
	estimate := int64(0)
	narrowest := int64(history.Never) // Never serves as infinity
	reads := 0
	for i, r := range uses {
		value, isInt := r.Value.Int64()
		if r.Kind == spec.CellWrite || reads == maxReadsPerCell {
			break
		}
		if r.Kind != spec.CellRead || !isInt || !sc.completed(r.op) {
			continue
		}
		// The initial value is between value-less and value+more.
		var less, more int64
		for j, a := range uses {
			switch n, _ := a.Value.Int64(); {
			case a.Kind != spec.CellAdd || a.op == r.op && j > i || sc.v.Call[a.op] > sc.v.Ret[r.op]:
			case a.op == r.op || sc.v.Ret[a.op] < sc.v.Call[r.op]:
				value -= n
			default:
				less += max(n, 0)
				more -= min(n, 0)
			}
		}
		reads++
		low = max(low, value-less)
		high = min(high, value+more)
		if less+more < narrowest {
			estimate = value
			narrowest = less + more
		}
	}
	if reads == 0 || low > high {
		return history.Absent
	}
	return history.Int([]int64{min(max(estimate, low), high), low, high}[round])
}

// guessNumbers lists guesses for models whose state is a number that no read returns. From each of the first two
// results n, it tries n itself, n-1 (an increment), and n less the input (an addition). For a semaphore, it tries
// each number of permits up to one more than the number of clients, counting at most 32 clients.
func (sc *scope) guessNumbers() (all []history.Value) {
	first := sc.returns(sc.v.Positions())
	for _, x := range first[:min(len(first), 2)] {
		all = append(all, sc.suggestedInitials(x)...)
		if n, isInt := sc.output(x).Int64(); isInt && (sc.family == traits.Other || sc.family == traits.Counter) {
			added, _ := sc.input(x).Int64()
			all = append(all, history.Int(n), history.Int(n-1), history.Int(n-added))
		}
	}
	if sc.family == traits.Semaphore {
		for permits := range int64(min(len(sc.v.ProcessName), 32) + 2) {
			all = append(all, history.Int(permits))
		}
	}
	return all
}
