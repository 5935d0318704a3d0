package levels

// This file builds the levels that consist of session guarantees (Terry and others, "Session Guarantees for Weakly
// Consistent Replicated Data", 1994), such as "read-your-writes+monotonic-reads". At these levels all writes have
// one order, but each read may see a different subset of them. Package views decides them.
//
// A second group of levels, whose names start with guaranteesName ("single-order:"), applies the same guarantees
// to a single order of all operations. These are built in guarantees.go, which also has the table guarantees, with
// the four names.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// guaranteesName starts the name of a level that has some session guarantees under a single order.
const guaranteesName = "single-order:"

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
	g := set.guarantees()
	decide := func(p views.Problem) (spec.Part, error) { return views.SessionLevel(p, g) }
	return func(params) (Level, error) {
		// A pass comes with the write that each read saw, and with the order of all writes (the arbitration).
		return Level{Views: decide, Evidence: views.Saw | views.Arbitration, Guarantees: &g}, nil
	}
}

func (set guaranteeBits) guarantees() views.Guarantees {
	return views.Guarantees{ReadYourWrites: set&readYourWrites != 0, MonotonicReads: set&monotonicReads != 0,
		MonotonicWrites: set&monotonicWrites != 0, WritesFollowReads: set&writesFollowReads != 0}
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

// WithMonotonicWrites returns the name of the level that is l with the guarantee monotonic-writes added. It
// returns "" if l is not a set of session guarantees, with or without a single order, or if it has that guarantee
// already.
func (l Level) WithMonotonicWrites() string {
	list, single := strings.CutPrefix(l.Name, guaranteesName)
	switch set := guaranteesOf(list); {
	case set == 0 || set&monotonicWrites != 0 || !single && l.Guarantees == nil:
		return ""
	case single:
		return guaranteeSet(int(set | monotonicWrites))
	default:
		return (set | monotonicWrites).name()
	}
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

// HasGuaranteeAboutOthers reports whether l is made of session guarantees, of which some are not read-your-writes.
func (l Level) HasGuaranteeAboutOthers() bool {
	return l.Guarantees != nil && guaranteesOf(l.Name)&^readYourWrites != 0
}
