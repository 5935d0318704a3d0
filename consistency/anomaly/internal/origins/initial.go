package origins

// This file suggests another initial value. A history often fails only because the store did not start where its
// model does: for example, the first read returns 7, which an earlier test left there. SuggestInitialValue then adds
// advice that names a flag with which the history passes.
//
// Guesses come from the first results of each cell: a value that was read before anybody wrote it, elements that
// came out without having gone in, or a counter's value less the additions so far. The guesses may be rough,
// because each is confirmed by checking the whole history again (Case.Restart). initial_limits.go has the cases in
// which even a confirmed guess is withheld.
//
// Here a cell is a key of the history, or a cell of a model with several. Case.InitialAdvice caches the advice, which
// is the same for all violations of a history.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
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
func holdsFromAnyStart(s *story.Story) bool {
	e := s.Explorer
	// An Arithmetic proof names reads of numbers that do not add up.
	return e.Registers == nil && !e.Family.Collects() && e.Proof.Arithmetic && len(e.Proof.Ops) == 2
}

// SuggestInitialValue adds advice to s if the history passes with another initial value.
func SuggestInitialValue(s *story.Story) {
	c := s.Explorer.Case
	if s.AnyStart || pointsToRecordedOperation(s) || holdsFromAnyStart(s) {
		c.Restart = nil // it would be in vain, or mislead
	}
	if advice := initialAdvice(c, s); advice != "" {
		s.Advice = append(s.Advice, advice)
		s.Doubt = taxonomy.Advice{}
	}
}

// initialAdvice returns a sentence that names an initial value with which the history passes, or "". s is the
// story of one of the history's violations.
func initialAdvice(c *scope.Case, s *story.Story) string {
	n := c.Subject.View.N
	// Each guess makes a copy of the history.
	if c.Restart == nil || c.About == nil || c.About.Header.InitialUnknown || n > maxOpsToGuess || c.Budget.Stopped() ||
		!c.MayCopy() {
		return c.InitialAdvice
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
	c.Budget.Run(func() { guesses = guessValues(c) })
	// Drop the missing guesses, the value already in use, and values too long for a command line.
	guesses = slices.DeleteFunc(guesses, func(v history.Value) bool {
		return v == history.Absent || v == cmp.Or(given, history.Null) || len(v.Text()) > 2000
	})
	// The last guess is Absent, which means an unknown initial value. That check is slower, so it is
	// tried only up to scope.MaxQuickSearchOps operations, or up to scope.MaxQuickOps if no string is appended to. It
	// would also hide a read from the future that is the first operation.
	appends := s.Explorer.StringUpdates != nil
	if s.Name != taxonomy.FutureRead && (n <= scope.MaxQuickSearchOps || n <= scope.MaxQuickOps && !appends) {
		guesses = append(guesses, history.Absent)
	}
	for i, work := 0, 0; i < len(guesses) && work < maxGuessWork && !c.Budget.Stopped(); i++ {
		if slices.Contains(guesses[:i], guesses[i]) {
			continue
		}
		// flag is the command-line flag that gives this initial value. checked is false if the model rejects the
		// value, which costs no check.
		flag, passes, checked := restart(c.Budget.Context(), guesses[i])
		switch {
		case passes && guesses[i] == history.Absent:
			c.InitialAdvice = "The history passes with " + flag + ". Was the store in use before the recording? " +
				"Use that option only if it was, because the check then accepts any initial state, " +
				"even a value that nobody wrote."
			return c.InitialAdvice
		case passes && accountedFor(c, guesses[i]): // a recorded operation explains the value; see initial_limits.go
			return ""
		case passes:
			c.InitialAdvice = "The history passes with " + flag + ". Is that what the store started with?"
			return c.InitialAdvice
		case checked:
			work += n
		}
	}
	return ""
}

// guessValues lists possible initial values, the likeliest first. Some may be Absent, or may not suit the model. Each
// round gives one value for all cells, and an object with a value for each cell. Above scope.MaxQuickOps operations,
// only the likeliest round is made.
func guessValues(c *scope.Case) (all []history.Value) {
	sc := &scope.Scope{Subject: c.Subject, View: c.Subject.View, Family: c.Subject.Traits.Family, Pace: c.Budget}
	// Guessing needs recorded values, and one model for all keys. ModelOf is set if there are several.
	if !sc.HasValues() || sc.Subject.ModelOf != nil {
		return nil
	}
	given := c.About.Header.Initial
	cells := cellUses(sc, sc.Subject.Machine(c.Budget.Context(), sc.View, false))
	rounds := 3
	if sc.View.N > scope.MaxQuickOps {
		rounds = 1
	}
	for round := range rounds {
		single := history.Absent
		var members []history.Member
		for _, cell := range cells {
			sc.Pace.Check()
			if v := guessCell(sc, cell.uses, round); v != history.Absent &&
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
	if sc.View.N <= scope.MaxQuickOps {
		all = append(append(all, guessNumbers(sc)...), history.Null)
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
func cellUses(sc *scope.Scope, m spec.Machine) (cells []usedCell) {
	described := spec.CellsOf(m)
	r := scope.NewRegisters(m, sc.View)
	if described != nil && r != nil && !described.Numbers {
		// For a register, that description would take an absent key for 0.
		described = nil
	}
	ops := slices.Clone(sc.View.Positions())
	sc.SortByReturn(ops)
	// indexOf maps a cell to its index in cells.
	indexOf := map[int32]int32{}
	for _, x := range ops {
		sc.Pace.Check()
		var steps []spec.CellUse
		if described != nil {
			steps = described.Steps[x]
		} else {
			steps = recordedUses(sc, x, r)
		}
		for _, s := range steps {
			// These two kinds of step concern many cells at once. CellRestZero says that all other counters were
			// 0.
			if s.Kind == spec.CellRestZero || s.Kind == spec.CellScan {
				continue
			}
			if described == nil {
				s.Cell = sc.View.Key[x]
			}
			i, isNew := algo.Number(indexOf, s.Cell)
			if isNew {
				// ParseLabel turns the text of the key back into a value.
				name := history.ParseLabel(sc.View.KeyName[sc.View.Key[x]])
				if described != nil {
					name = cmp.Or(described.Key[s.Cell], name)
				}
				cells = append(cells, usedCell{name: name})
			}
			cells[i].uses = algo.AppendDoubling(cells[i].uses, opStep{op: x, CellUse: s})
		}
	}
	return cells
}

// recordedUses estimates the steps of x from its recorded input and output. r is nil unless the object is like a
// register.
func recordedUses(sc *scope.Scope, x int32, r *scope.Registers) []spec.CellUse {
	in, out := sc.Values(x)
	found := suggestedInitials(sc, x)
	noInput := in == history.Absent || in == history.Null
	parts, _ := in.Elems()
	list, isList := out.Elems()
	one := func(kind spec.CellKind, v history.Value) []spec.CellUse {
		return []spec.CellUse{{Kind: kind, Value: v, List: []history.Value{v}}}
	}
	switch family := sc.Family; {
	case r != nil && r.Found[x] >= 0 && len(parts) == 2: // a compare-and-set
		return append(one(spec.CellRead, parts[0]), one(spec.CellWrite, parts[1])...)
	case r != nil && r.Written[x] >= 0:
		return one(spec.CellWrite, cmp.Or(in, history.Null))
	// An update of a register that leaves no fixed value is taken for an append.
	case r != nil && sc.IsUpdate(x):
		return one(spec.CellAppend, in)
	// The model names a value that x may have found, so x counts as a read of that value and a write.
	case found != nil:
		return append(one(spec.CellRead, found[0]), one(spec.CellWrite, in)...)
	case family == traits.Counter && !noInput:
		return one(spec.CellAdd, in)
	// The member was present: an add returned false, or another operation on it returned true.
	case family == traits.Set && !noInput && out == history.Bool(sc.Subject.Verb(x) != "add"):
		return one(spec.CellReadSet, in)
	case family == traits.Set && isList && noInput:
		return []spec.CellUse{{Kind: spec.CellReadSet, List: list}}
	case family == traits.List && isList && in == history.Int(0): // a read of a log from its start
		return []spec.CellUse{{Kind: spec.CellReadList, List: list}}
	case (family == traits.Container || family.Collects()) && !noInput && sc.IsUpdate(x):
		return one(spec.CellInsert, in)
	case !noInput && sc.IsUpdate(x):
		return one(spec.CellWrite, in)
	case !noInput || out == history.Absent || !sc.Completed(x) || r != nil && r.Found[x] < 0: // x shows no value
		return nil
	case family == traits.Container && out != history.Null:
		return one(spec.CellReadSet, out)
	case family == traits.Container:
		return nil
	case r != nil:
		// Prefer the value that the model says x found. The output may be something else, such as a delete's true.
		if value, ok := r.ComparedWith(x); ok {
			out = value
		}
	}
	return one(spec.CellRead, out)
}

// suggestedInitials asks the model which initial values the input and output of x suggest. Most models do not say.
func suggestedInitials(sc *scope.Scope, x int32) []history.Value {
	if sc.Subject.Traits.Found == nil {
		return nil
	}
	return sc.Subject.Traits.Found(sc.Values(x))
}

// guessCell returns what a cell with these steps may have held at first, or Absent. round is 0, 1 or 2, and later
// rounds return less likely values.
func guessCell(sc *scope.Scope, uses []opStep, round int) history.Value {
	// written has, for each value, the earliest call of an update with that value.
	written := map[history.Value]int64{}
	var reads, adds []opStep
	for _, u := range uses {
		switch call, ok := written[u.Value]; {
		case !u.Kind.Updates():
			// Only the guess for a set looks at more than the first reads.
			if sc.Completed(u.op) && (len(reads) < maxReadsPerCell || reads[0].Kind == spec.CellReadSet) {
				reads = append(reads, u)
			}
		case u.Kind == spec.CellAdd:
			adds = append(adds, u)
		case !ok || sc.View.Call[u.op] < call:
			written[u.Value] = sc.View.Call[u.op]
		}
	}
	// explained reports whether an update can have supplied v before x returned.
	explained := func(x int32, v history.Value) bool {
		call, ok := written[v]
		return ok && (call <= sc.View.Ret[x] || sc.View.NoRealTime())
	}
	switch {
	case len(reads) == 0:
		return history.Absent
	case len(adds) > 0:
		return guessSum(sc, uses, round)
	case reads[0].Kind == spec.CellReadSet:
		return guessElements(sc, reads, explained, round)
	case round > 0 && reads[0].Kind == spec.CellRead:
		// Later rounds take the first or second read even if a write may explain it, unless a transaction that
		// returned earlier wrote its value.
		r := reads[min(round, len(reads))-1]
		if !sc.Subject.Transactional || !slices.ContainsFunc(uses,
			func(w opStep) bool { return w.Kind.Updates() && w.Value == r.Value && sc.ByReturn(w.op, r.op) < 0 }) {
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
		if v := withoutAppends(sc, u, uses); !explained(u.op, v) {
			return v
		}
	}
	return history.Absent
}

// withoutAppends returns the value that the step u read. From a string it strips the pieces that appends may have
// added at the end, longer pieces first. To bound the work, it looks for those appends only among the first
// 20*maxReadsPerCell steps in uses.
func withoutAppends(sc *scope.Scope, u opStep, uses []opStep) history.Value {
	text, _ := u.Value.Str()
	var pieces []string
	for _, a := range uses[:min(len(uses), 20*maxReadsPerCell)] {
		if piece, _ := a.Value.Str(); a.Kind == spec.CellAppend && piece != "" && sc.View.Call[a.op] <= sc.View.Ret[u.op] {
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
func guessElements(sc *scope.Scope, reads []opStep, explained func(int32, history.Value) bool, round int) history.Value {
	if round > 0 { // concurrent takes may have returned in another order
		algo.SortStableFunc(reads, func(a, b opStep) int { return sc.ByCall(a.op, b.op) })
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
			case slices.Contains(sc.Subject.Traits.FromBack, sc.Subject.Verb(x)): // verbs that work at the back
				back = append(back, v)
			default:
				front = append(front, v)
			}
			stillThere[v] = sc.Family != traits.Container || !sc.IsUpdate(x)
		}
	}
	slices.Reverse(back)
	return history.Array(append(front, back...)...)
}

// guessSum guesses the initial value of a counter, or returns Absent. From each of the first reads it subtracts
// the additions that certainly came before. Concurrent additions may or may not be included, so each read gives a
// range, and the initial value lies in all these ranges. Round 0 returns the estimate from the read with the
// narrowest range, and rounds 1 and 2 return the lowest and the highest possible value.
func guessSum(sc *scope.Scope, uses []opStep, round int) history.Value {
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
		if r.Kind != spec.CellRead || !isInt || !sc.Completed(r.op) {
			continue
		}
		// The initial value is between value-less and value+more.
		var less, more int64
		for j, a := range uses {
			switch n, _ := a.Value.Int64(); {
			case a.Kind != spec.CellAdd || a.op == r.op && j > i || sc.View.Call[a.op] > sc.View.Ret[r.op]:
			case a.op == r.op || sc.View.Ret[a.op] < sc.View.Call[r.op]:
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
func guessNumbers(sc *scope.Scope) (all []history.Value) {
	first := sc.Returns(sc.View.Positions())
	for _, x := range first[:min(len(first), 2)] {
		all = append(all, suggestedInitials(sc, x)...)
		if n, isInt := sc.Output(x).Int64(); isInt && (sc.Family == traits.Other || sc.Family == traits.Counter) {
			added, _ := sc.Input(x).Int64()
			all = append(all, history.Int(n), history.Int(n-1), history.Int(n-added))
		}
	}
	if sc.Family == traits.Semaphore {
		for permits := range int64(min(len(sc.View.ProcessName), 32) + 2) {
			all = append(all, history.Int(permits))
		}
	}
	return all
}
