package pipeline

// This file keeps an oracle from blaming a store that has another design than the oracle assumes. Each combination of
// the Alternatives of the oracles' assumptions is a reading (readings.go).

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
)

// The states that one key may take under another design, beyond a multiple of what the first check took. Counting
// states keeps the result the same on every machine.
const (
	baseStatesForDesign  = 200_000
	statesPerOpForDesign = 100
	firstCheckMultiple   = 4
)

// fewTimeouts is the number of pending operations up to which they hardly slow a check down.
const fewTimeouts = 12

// onlyIf begins the Brief of the warning about a pass that needs another design.
const onlyIf = "only if "

// departure is one way in which a store may differ from what an oracle assumes.
type departure struct {
	oracle     int // its index among the oracles of the check
	assumption order.Assumption
	order.Alternative
}

// checkDesigns is checkLevel, which tries the other designs of stores after a violation. It also returns the oracles
// for the design under which it reached the verdict. The time limit of opts is for all of these checks.
func checkDesigns(
	ctx context.Context, s *spec.Subject, level consistency.Level, opts consistency.Options,
) (*spec.Verdict, []order.Oracle, error) {
	started := time.Now()
	first, err := checkLevel(ctx, s, level, opts)
	oracles := opts.Oracles
	if err != nil || first.Kind != spec.Violation || len(first.Oracles) == 0 {
		return first, oracles, err
	}
	designs, unlikely := otherDesigns(s.View, oracles)
	if len(designs)+len(unlikely) == 0 {
		return first, oracles, nil
	}
	recheck := newRecheck(ctx, level, opts, started)
	var firstStates int64
	for _, part := range violatedParts(first) {
		firstStates = max(firstStates, part.States)
	}
	// Most violations need no hints at all, and then no design can explain them.
	needsNoHints := sync.OnceValue(func() bool {
		// Without hints, such a level may try every source of every read, and so use up the time for the designs.
		if level.Order == nil {
			return false
		}
		plain, err := recheck(s, nil, consistency.BriefStates(s.View, maxStatesForGuess+firstStates), first)
		return err == nil && plain.Kind == spec.Violation && failsWherever(plain, first)
	})
	// With timeouts, a check without hints can be much harder than one under another design.
	if (s.Unanswered <= fewTimeouts && len(designs) > 0 || len(designs) > 1) && needsNoHints() {
		return first, oracles, nil
	}
	states := baseStatesForDesign + statesPerOpForDesign*int64(s.View.N) + firstCheckMultiple*firstStates
	var readings []reading
	for _, design := range designs {
		weaker, err := withDepartures(opts.Oracles, design)
		if err != nil {
			return nil, nil, err
		}
		check := func() (*spec.Verdict, error) {
			verdict, err := tryDesign(recheck, s, weaker, states, first)
			if err == nil && verdict.Kind == spec.Unknown && needsNoHints() {
				return nil, nil
			}
			return verdict, err
		}
		if isExclusive(design) {
			check = func() (*spec.Verdict, error) { return unlessRefuted(tryDesign(recheck, s, weaker, states, nil)) }
		}
		readings = append(readings, reading{
			check:     check,
			adopt:     func() { oracles = weaker },
			excused:   func(where string) spec.Warning { return excusedByDesign(opts.Oracles, design, where) },
			undecided: func(where string) spec.Warning { return undecidedDesign(opts.Oracles, design, where) },
		})
	}
	verdict, err := bestReading(s, first, readings)
	if err != nil {
		return nil, nil, err
	}
	if verdict.Kind == spec.Violation {
		a := adviser{s: s, level: level, oracles: opts.Oracles, recheck: recheck, states: states, first: first}
		a.recheckWithAnyLag = newRecheck(ctx, levelWithAnyLag(s), opts, started)
		warnings, err := a.nameSettings(verdict, unlikely)
		if err != nil {
			return nil, nil, err
		}
		verdict.Warnings = append(verdict.Warnings, warnings...)
	}
	verdict.Elapsed = time.Since(started)
	return verdict, oracles, nil
}

// A recheckFunc repeats a check with other oracles, and with at most the given number of states. stricter is for
// Options.Stricter.
type recheckFunc func(s *spec.Subject, oracles []order.Oracle, states int64, stricter *spec.Verdict) (*spec.Verdict, error)

// newRecheck returns a recheckFunc whose checks share the time limit of a check that began at started.
func newRecheck(ctx context.Context, level consistency.Level, opts consistency.Options, started time.Time) recheckFunc {
	return func(s *spec.Subject, oracles []order.Oracle, states int64, stricter *spec.Verdict) (*spec.Verdict, error) {
		again := opts
		again.Oracles = oracles
		again.Stricter = stricter
		again.Progress = nil
		if opts.MaxStates <= 0 || states < opts.MaxStates {
			again.MaxStates = states
		}
		if opts.Timeout > 0 {
			again.Timeout = max(opts.Timeout-time.Since(started), time.Nanosecond)
		}
		return checkLevel(ctx, s, level, again)
	}
}

// tryDesign checks s with the oracles of a weaker design.
func tryDesign(
	recheck recheckFunc, s *spec.Subject, weaker []order.Oracle, states int64, stricter *spec.Verdict,
) (*spec.Verdict, error) {
	verdict, err := recheck(s, weaker, states, stricter)
	if err != nil || verdict.Kind != spec.Consistent || !s.Transactional ||
		!verdict.LeavesUnchecked(spec.ClauseNumbering) {
		return verdict, err
	}
	// Nothing has tested which transactions were idle, and hard order lets any be that writes a common value. So
	// the design is undecided if the pass depends on such a transaction.
	cautious, err := recheck(withoutIdleRewrites(s), weaker, states, nil)
	if err != nil || cautious.Kind == spec.Consistent {
		return verdict, err
	}
	return &spec.Verdict{Kind: spec.Unknown}, nil
}

// withoutIdleRewrites returns s as if every transaction that writes a value changed something.
func withoutIdleRewrites(s *spec.Subject) *spec.Subject {
	view := *s.View
	view.Effects = func(index int32, pending bool) history.Effect {
		effect := s.View.Effects(index, pending)
		if effect.Change == history.Writes && effect.Stores == history.Absent {
			effect.Change = history.Changes
		}
		return effect
	}
	cautious := *s
	cautious.View = &view
	return &cautious
}

// failsWherever reports whether a has a violation on each key on which b has one. A check that was not split blames all
// keys alike.
func failsWherever(a, b *spec.Verdict) bool {
	fails := map[string]bool{}
	for _, part := range violatedParts(a) {
		fails[part.Key] = true
	}
	isOnlyInB := func(part *spec.Part) bool { return !fails[part.Key] }
	return !a.Split || !b.Split || !slices.ContainsFunc(violatedParts(b), isOnlyInB)
}

func isExclusive(design []departure) bool {
	return slices.ContainsFunc(design, func(d departure) bool { return d.Exclusive })
}

// unlessRefuted passes on the verdict under an exclusive design, or nil if a key fails that might pass under the
// others. Such a design forbids more only through its Numbering.
func unlessRefuted(v *spec.Verdict, err error) (*spec.Verdict, error) {
	breaksNumbering := func(p *spec.Part) bool { return p.Engine == consistency.ConditionsEngine }
	if err != nil || slices.ContainsFunc(violatedParts(v), breaksNumbering) {
		return nil, err
	}
	return v, nil
}

// otherDesigns returns every combination of the departures that can matter to v, with at most one for each assumption.
// The ones that excuse the least come first. unlikely has the departures that a check must not adopt: those
// that v speaks against, as a user would state them, and those that are OnlyIfStated.
func otherDesigns(v *history.View, oracles []order.Oracle) (designs [][]departure, unlikely []departure) {
	designs = [][]departure{nil}
	if v.Read == nil { // the model cannot tell which operations write
		return nil, nil
	}
	for i, oracle := range oracles {
		for _, assumption := range oracle.Assumptions {
			without := slices.Clone(designs)
			for _, alternative := range assumption.Alternatives {
				if oracle.WithSettings == nil {
					continue
				}
				if alternative.Applies != nil && !alternative.Applies(v) {
					if alternative.WhyNot != nil && alternative.WhyNot(v) != "" {
						alternative.Guess = ""
						unlikely = append(unlikely, departure{i, assumption, alternative})
					}
					continue
				}
				if alternative.OnlyIfStated {
					unlikely = append(unlikely, departure{i, assumption, alternative})
					continue
				}
				for _, design := range without {
					designs = append(designs, append(slices.Clip(design), departure{i, assumption, alternative}))
				}
			}
		}
	}
	rank := func(design []departure) int {
		if isExclusive(design) { // it takes a check of all keys
			return len(designs) + len(design)
		}
		return len(design)
	}
	slices.SortStableFunc(designs, func(a, b []departure) int { return rank(a) - rank(b) })
	return designs[1:], unlikely
}

// withDepartures returns the oracles for a store with this design.
func withDepartures(oracles []order.Oracle, design []departure) (weaker []order.Oracle, err error) {
	weaker = slices.Clone(oracles)
	for _, d := range design {
		if weaker[d.oracle], err = weaker[d.oracle].WithSettings([]string{cmp.Or(d.Guess, d.Setting)}); err != nil {
			return nil, fmt.Errorf("oracle %s: %w", oracles[d.oracle].Name, err)
		}
	}
	return weaker, nil
}

// excusedByDesign returns the warning for a history that passes only with this design. All that varies with the history
// is in the first sentence, as package follow expects.
func excusedByDesign(oracles []order.Oracle, design []departure, where string) spec.Warning {
	assumed := phrase.Join(design, " ", func(d departure) string { return d.assumption.Text })
	return spec.Warning{
		Brief: onlyIf + designText(design),
		Text: fmt.Sprintf("the hints break an assumption of oracle %s%s. It assumes: %s The hints fit if %s. "+
			"If that is how the store works, %s. If it works as assumed, this is a violation; to have it reported, %s",
			oracles[design[0].oracle].Name, where, assumed, designText(design), howToAdopt(oracles, design),
			howToState(oracles, design, func(d departure) string { return d.assumption.Setting })),
	}
}

// undecidedDesign returns the warning for a violation that this design may or may not explain.
func undecidedDesign(oracles []order.Oracle, design []departure, where string) spec.Warning {
	return spec.Warning{
		Brief: "the violation may rest on an assumption of oracle " + oracles[design[0].oracle].Name,
		Text: fmt.Sprintf("the violation%s may rest on an assumption of oracle %s. "+
			"A brief check could not tell whether the hints fit if %s. If that is how the store works, %s. "+
			"If it works as assumed, %s",
			where, oracles[design[0].oracle].Name, designText(design), howToAdopt(oracles, design),
			howToState(oracles, design, func(d departure) string { return d.assumption.Setting })),
	}
}

func designText(design []departure) string {
	return phrase.Join(design, ", and ", func(d departure) string { return d.Text })
}

// howToAdopt returns an instruction to state a design, which also says what Pinyon would no longer check.
func howToAdopt(oracles []order.Oracle, design []departure) string {
	instruction := howToState(oracles, design, func(d departure) string { return d.Setting })
	unchecked := algo.Map(design, func(d departure) string { return d.Unchecked })
	if slices.Contains(unchecked, "") { // an oracle in Go need not say
		return instruction + ". Pinyon then checks less"
	}
	return instruction + ". Pinyon then stops checking " + strings.Join(unchecked, ", and ")
}

// howToState returns an instruction to give the oracles one setting for each departure.
func howToState(oracles []order.Oracle, design []departure, settingOf func(departure) string) string {
	settings := map[int][]string{}
	for _, d := range design {
		settings[d.oracle] = append(settings[d.oracle], settingOf(d))
	}
	return phrase.Join(algo.SortedKeys(settings), " and ", func(i int) string {
		oracle := oracles[i]
		if definitions.OracleSource(oracle) == "" {
			oracle.Settings = slices.Concat(oracle.Settings, settings[i])
			return "pass --oracle " + definitions.OracleName(oracle)
		}
		asYAML := strings.NewReplacer("-", "_", "=", ": ")
		lines := phrase.Each(settings[i], func(setting string) string { return `"` + asYAML.Replace(setting) + `"` })
		return "put " + phrase.And(lines) + " into the file of oracle " + oracle.Name
	})
}
