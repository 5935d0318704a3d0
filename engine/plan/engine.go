package plan

// This file defines the engines. An engine is a subset of the strategies of a table, so that a user who doubts a
// verdict, or wants to measure a strategy, can have the history decided in another way.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Engine selects strategies of a table. As an argument of Run it is one of the constants below. In a Strategy it is
// the set of all engines that include the strategy, with one bit for each. Zero means Auto.
type Engine uint8

// The engines. The first four are values of --engine. The last two are used by strategies that run a table again.
// A fast path is a strategy that decides one kind of object in polynomial time. A solver is also for one kind of
// object, but may have to search.
const (
	Auto     Engine = 1 << iota // whichever strategies are quickest
	Search                      // the general search, without fast paths and solvers
	WingGong                    // the search as Wing and Gong published it, as a baseline for measurements
	Brute                       // the reference implementation, which tries every order
	Fast                        // only the fast paths
	Hints                       // only the strategies that follow hints
)

// engineNames has the values of --engine. Name i is that of the engine 1<<i.
var engineNames = []string{"auto", "search", "wing-gong", "brute"}

// ParseEngine returns the engine for a value of --engine. "" means auto.
func ParseEngine(name string) (Engine, error) {
	if i := slices.Index(engineNames, cmp.Or(name, "auto")); i >= 0 {
		return 1 << i, nil
	}
	return 0, fmt.Errorf("unknown engine %q; expected auto, search, wing-gong or brute", name)
}

// Has reports whether the sets e and other have an engine in common.
func (e Engine) Has(other Engine) bool {
	// Auto is 1, so max turns the zero value into Auto.
	return max(e, Auto)&max(other, Auto) != 0
}

// String lists the engines of the set e that are values of --engine.
func (e Engine) String() string {
	var names []string
	for i, name := range engineNames {
		if e.Has(1 << i) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}
