package main

// This file runs the checks, and compares their costs.

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"

	"pinyon/bench/own"
	"pinyon/bench/usage"
	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

func main() {
	ops := flag.Int("ops", 2000, "the operations of a history")
	seed := flag.Uint64("seed", 1, "the seed of the histories")
	histories := flag.String("histories", "", "only the histories whose name matches this regular expression")
	oracles := flag.String("oracles", "", "only the oracles whose name matches this regular expression")
	level := flag.String("level", "linearizable", "the consistency level")
	verbose := flag.Bool("v", false, "list every check")
	again := flag.Bool("again", false, "compare the whole check with its first verdict; -level may then be a list, or all")
	stated := flag.Bool("stated", false, "state the design of the store, so that no other can be adopted")
	flag.Parse()
	report := reportCostOfHints
	if *again {
		report = reportCostOfCheckingAgain
	}
	chosenSamples, chosenOracles, err := choose(samples(*ops, *seed), *histories, *oracles)
	if *stated {
		chosenOracles = algo.Map(chosenOracles, withStatedDesign)
	}
	if err == nil {
		err = report(chosenSamples, chosenOracles, *level, *verbose)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "hintcost:", err)
		os.Exit(1)
	}
}

// choose returns the samples and the oracles whose names match the patterns.
func choose(all []sample, samplePattern, oraclePattern string) ([]sample, []order.Oracle, error) {
	wantedSample, errSample := regexp.Compile(samplePattern)
	wantedOracle, errOracle := regexp.Compile(oraclePattern)
	if err := cmp.Or(errSample, errOracle); err != nil {
		return nil, nil, err
	}
	oracles, err := allOracles()
	oracles = slices.DeleteFunc(oracles, func(o order.Oracle) bool { return !wantedOracle.MatchString(o.Name) })
	return slices.DeleteFunc(all, func(s sample) bool { return !wantedSample.MatchString(s.name) }), oracles, err
}

// reportCostOfHints measures each sample with each oracle, and prints the results that stand out.
func reportCostOfHints(all []sample, oracles []order.Oracle, level string, verbose bool) error {
	var checks, slower, faults int
	for _, s := range all {
		results, err := compare(s, oracles, level)
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		for _, r := range results {
			checks++
			switch fault := r.fault(); {
			case fault != "":
				faults++
				fmt.Printf("%s: %v\n", fault, r)
			case r.isSlower():
				slower++
				fmt.Printf("slower: %v\n", r)
			case r.with.kind == spec.Unknown:
				fmt.Printf("the hints may reveal a fault, but leave it undecided: %v\n", r)
			case verbose:
				fmt.Println(r)
			}
		}
	}
	fmt.Printf("%d checks with hints: %d are slower, %d fail\n", checks, slower, faults)
	if faults > 0 || checks == 0 {
		return fmt.Errorf("%d of %d checks fail", faults, checks)
	}
	return nil
}

// cost is the verdict of a check, and what it took.
type cost struct {
	kind    spec.Kind
	decider string
	states  int64 // of all attempts together
	time    time.Duration
	// skipsGaps says that a pass has left the gaps of the log unchecked.
	skipsGaps bool
}

func (c cost) String() string {
	text := fmt.Sprintf("%v by %s, %d states, %v", c.kind, c.decider, c.states, c.time.Round(100*time.Microsecond))
	if c.skipsGaps {
		text += " (gaps unchecked)"
	}
	return text
}

// comparison has the costs of one history without hints, and with those of one oracle.
type comparison struct {
	sample
	oracle        string
	ops           int
	without, with cost
}

func (c comparison) String() string {
	return fmt.Sprintf("%s | %s | without: %v | with: %v", c.name, c.oracle, c.without, c.with)
}

// stateLimit is the budget of a check without hints: several times that of a search which seldom backtracks.
func stateLimit(ops int) int64 { return 5000 + 10*int64(ops) }

// allowedStates is the most that the check with hints may take. Strategies take turns, so it can repeat the work
// of the check without hints a few times, and the strategies that follow hints get a turn first.
func (c comparison) allowedStates() int64 { return 4*c.without.states + 2*stateLimit(c.ops) }

// fault says what is wrong with the comparison, or is "".
func (c comparison) fault() string {
	switch {
	case c.correct && (c.without.kind == spec.Violation || c.with.kind == spec.Violation):
		return "a correct store is accused"
	case c.without.kind == spec.Violation && c.with.kind == spec.Consistent:
		return "hints hide a violation"
	case !c.asksTheSame():
		return ""
	case c.with.kind == spec.Unknown:
		return "undecided with hints"
	case c.with.states > c.allowedStates():
		return "too many states with hints"
	}
	return ""
}

// asksTheSame reports whether the check without hints has found the verdict that is due with them too. If a faulty
// store passes without hints, they may reveal its fault, and nothing says how hard that is.
func (c comparison) asksTheSame() bool {
	return c.without.kind == spec.Violation || c.without.kind == spec.Consistent && c.correct
}

func (c comparison) isSlower() bool {
	return c.asksTheSame() && c.with.time > c.without.time*3/2+time.Duration(c.ops)*10*time.Microsecond
}

// compare checks a sample without hints, and then with those of each oracle. It returns no comparison if the first check
// stays undecided, as hints cannot make that worse.
func compare(s sample, oracles []order.Oracle, levelName string) (results []comparison, err error) {
	level, err := consistency.LookupLevel(levelName)
	if err != nil {
		return nil, err
	}
	h, err := s.make()
	if err != nil {
		return nil, err
	}
	subject, err := own.Bind(h)
	if err != nil {
		return nil, err
	}
	c := comparison{sample: s, ops: h.Len()}
	c.without, err = measure(subject, level, nil, stateLimit(c.ops))
	if err != nil || c.without.kind == spec.Unknown {
		return nil, err
	}
	executed := positions(h, subject.View)
	for _, oracle := range oracles {
		addHints(h, executed, oracle)
		if subject, err = own.Bind(h); err != nil {
			return nil, err
		}
		c.oracle = oracle.Name
		if c.with, err = measure(subject, level, []order.Oracle{oracle}, c.allowedStates()); err != nil {
			return nil, err
		}
		results = append(results, c)
	}
	return results, nil
}

// measure makes one check, without a limit on time and without an explanation.
func measure(subject *spec.Subject, level consistency.Level, oracles []order.Oracle, maxStates int64) (cost, error) {
	options := consistency.Options{Oracles: oracles, MaxStates: maxStates, Timeout: -1, Workers: 1, Mute: true}
	start := usage.CPU()
	v, err := consistency.CheckSubject(context.Background(), subject, level, options)
	if err != nil {
		return cost{}, err
	}
	c := cost{kind: v.Kind, time: usage.CPU() - start, states: statesOf(v.Plan)}
	c.skipsGaps = v.LeavesUnchecked(spec.ClauseGaps)
	for _, part := range v.Parts {
		c.states += statesOf(part.Plan)
		if part.Kind == v.Kind {
			c.decider = part.Engine
		}
	}
	return c, nil
}

// statesOf adds up the states of some attempts. One that ran a table itself is left out, as its own attempts follow.
func statesOf(attempts []spec.Attempt) (states int64) {
	for i, a := range attempts {
		if i+1 == len(attempts) || attempts[i+1].Depth <= a.Depth {
			states += a.States
		}
	}
	return states
}
