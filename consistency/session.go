package consistency

// This file builds the levels that consist of session guarantees (Terry and others, "Session Guarantees for Weakly
// Consistent Replicated Data", 1994), such as "read-your-writes+monotonic-reads". At these levels all writes have
// one order, but each read may see a different subset of them. Package views decides them.
//
// A second group of levels, whose names start with guaranteesName ("single-order:"), applies the same guarantees
// to a single order of all operations. These are built in guarantees.go, which also has the table guarantees, with
// the four names.
//
// The file also adds a notice to a pass that depends on swapping a client's own writes.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// guaranteeBits is a set of session guarantees. Bit i stands for guarantees[i].
type guaranteeBits uint8

const (
	readYourWrites guaranteeBits = 1 << iota
	monotonicReads
	monotonicWrites
	writesFollowReads
	allGuarantees = 1<<iota - 1
)

// sessionName is the name of the level that has all four guarantees.
const sessionName = "session"

// guaranteesOf returns the guarantees of the level with this name, such as "session" or
// "read-your-writes+monotonic-reads". It returns 0 for any other kind of level, including those with a single
// order.
func guaranteesOf(level string) (set guaranteeBits) {
	if level == sessionName {
		return allGuarantees
	}
	for word := range strings.SplitSeq(level, "+") {
		i := slices.IndexFunc(guarantees, func(g guarantee) bool { return g.name == word })
		if i < 0 {
			return 0
		}
		set |= 1 << i
	}
	return set
}

// name is the inverse of guaranteesOf.
func (set guaranteeBits) name() string {
	if set == allGuarantees {
		return sessionName
	}
	// guaranteeSet gives the name of the level with a single order.
	return strings.TrimPrefix(guaranteeSet(int(set)), guaranteesName)
}

// sessionLevel returns the function that builds the level with these guarantees. That function ignores its params,
// the text after the colon in a level's name.
func sessionLevel(set guaranteeBits) func(params) (Level, error) {
	g := views.Guarantees{ReadYourWrites: set&readYourWrites != 0, MonotonicReads: set&monotonicReads != 0,
		MonotonicWrites: set&monotonicWrites != 0, WritesFollowReads: set&writesFollowReads != 0}
	decide := func(p views.Problem) (spec.Part, error) { return views.SessionLevel(p, g) }
	// A pass comes with the write that each read saw, and with the order of all writes (the arbitration).
	return viewLevel(views.Saw|views.Arbitration, decide)
}

// conjunction returns the family for a name that joins several guarantees with "+", in any order.
func conjunction(text string) (family, error) {
	set, err := parseGuarantees(text)
	if err != nil {
		return family{}, fmt.Errorf("level %q: %w", text, err)
	}
	if i := slices.IndexFunc(families, func(f family) bool { return f.name == set.name() }); i >= 0 {
		return families[i], nil
	}
	return family{
		name:     set.name(),
		doc:      "Each of these session guarantees holds, under one and the same order of all writes.",
		source:   "Terry et al., 1994",
		whyLocal: "it is checked as a whole, like the guarantees that it joins",
		build:    sessionLevel(set),
	}, nil
}

// takesOracles reports whether the level has an order for hints to constrain: one of all operations, or one of the
// writes.
func (l Level) takesOracles() bool { return l.HasSingleOrder() || guaranteesOf(l.Name) != 0 }

// withMonotonicWrites returns the name of the level that is l with the guarantee monotonic-writes added. It
// returns "" if l is not a set of session guarantees, with or without a single order, or if it has that guarantee
// already.
func (l Level) withMonotonicWrites() string {
	list, single := strings.CutPrefix(l.Name, guaranteesName)
	switch set := guaranteesOf(list); {
	case set == 0 || set&monotonicWrites != 0 || !single && l.views == nil:
		return ""
	case single:
		return guaranteeSet(int(set | monotonicWrites))
	default:
		return (set | monotonicWrites).name()
	}
}

// noteSwappedWrites adds a notice to a pass that needs two writes of one process to take effect in reverse order.
// Few who ask for a session guarantee mean to allow that. If the witness has such a pair, the function briefly
// checks the level with monotonic-writes added, and adds the notice only if that finds a violation.
func (c *checker) noteSwappedWrites(v *spec.Verdict) {
	name := c.level.withMonotonicWrites()
	if name == "" || v.Kind != spec.Consistent || c.opts.Mute {
		return
	}
	p := &v.Parts[0] // these levels are never split
	// Depending on the level, the pass has an order of the writes (Arbitration) or of all operations (Witness).
	found := slices.Concat(p.Arbitration, p.Witness)
	if _, _, ok := c.findSwappedWrites(found); !ok {
		return
	}
	// The stricter check shares the deadline of this one, and gets a few times the work that this one took.
	o := c.opts
	o.Timeout = -1 // no limit of its own
	o.Progress = nil
	o.Mute = true
	o.MaxStates = 200 + 4*p.States + 20*int64(len(p.Witness))
	level, _ := LookupLevel(name)
	stricter, err := CheckSubject(c.budget.Context(), c.subject, level, o)
	if err != nil || stricter.Kind != spec.Violation {
		return
	}
	// Look for a swapped pair among the operations that prove the stricter level's violation.
	example := ""
	involved := map[int32]bool{}
	if proof := stricter.Parts[0].Proof; proof != nil {
		for _, x := range proof.Ops {
			involved[x] = true
		}
	}
	if first, second, ok := c.findSwappedWrites(slices.DeleteFunc(found, func(x int32) bool { return !involved[x] })); ok {
		s := c.subject
		process := s.View.ProcessName[s.View.Process[first]]
		example = fmt.Sprintf(", such as %s and %s of process %s", s.Where(first), s.Where(second), process)
	}
	v.Notices = append(v.Notices, fmt.Sprintf("the history passes only if a client's own writes are swapped%s; "+
		"--level %s keeps them in order, and finds a violation", example, name))
}

// findSwappedWrites returns two writes of one process that were called as first, second, but stand in the reverse
// order in linearization. ok is false if there are none.
func (c *checker) findSwappedWrites(linearization []int32) (first, second int32, ok bool) {
	v := c.subject.View
	rank := order.SessionRank(v) // by operation: its index among those of its process
	latest := map[int32]int32{}  // by process: its last write so far in linearization
	for _, x := range linearization {
		if v.Read[x] {
			continue
		}
		if y, ok := latest[v.Process[x]]; ok && rank[x] < rank[y] {
			return x, y, true
		}
		latest[v.Process[x]] = x
	}
	return 0, 0, false
}

// guaranteeSet returns the name of the level that has some session guarantees under a single order. Bit i of set
// stands for entry i of the table guarantees, which lists the four session guarantees.
func guaranteeSet(set int) string {
	var names []string
	for i, g := range guarantees {
		if set&(1<<i) != 0 {
			names = append(names, g.name)
		}
	}
	return guaranteesName + strings.Join(names, "+")
}
