package verify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// Witness checks that order is a witness: that it shows the operations part of
// s (positions in s.View; nil: all) to be consistent at the level with this
// full name, joined with extra, the order of the oracles over positions of
// s.View (nil: none). In turn:
//
//	order holds every required operation of part exactly once, every optional
//	one at most once, and nothing else;
//	no operation stands before one that precedes it by the level or by extra;
//	optional operations that were left out constrain nothing;
//	every operation is legal in the state that those before it leave, for a
//	level with versions a read in one of the last of its key; a read that the
//	level lets return anything is legal everywhere.
//
// If extra is not nil, and the level lets a read see any of the last k versions, the order may instead have each read
// at the version that it saw (spec.Verdict.ReadsByHints).
//
// The error says which operation fails and why. The level's own relation is checked exactly, in O(n log n). Of extra,
// every pair is checked, and it is an error if those are too many.
func Witness(s *spec.Subject, level string, extra func(a, b int32) bool, part, order []int32) error {
	d, err := leveldef.Define(level)
	if err != nil {
		return err
	}
	err = checkWitness(d, s, extra, nil, part, order)
	// With hints, a level that lets reads see old versions has a second form of witness.
	if hinted := leveldef.WithHints(d); err != nil && (extra != nil || s.View.JoinsKeys()) && hinted.HasConditions() {
		if checkWitness(hinted, s, extra, nil, part, order) == nil {
			return nil
		}
	}
	return err
}

// checkWitness is Witness. relations may list what extra consists of, which makes it quicker to test.
func checkWitness(
	d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool, relations []Relation, part, order []int32,
) (err error) {
	defer func() { err = caught(recover(), err) }()
	if part == nil {
		part = s.View.Positions()
	}
	p := newPiece(d, s, extra, part)
	if err := leveldef.Usable(d, p.view); err != nil {
		return err
	}
	placed, err := p.members(order)
	if err != nil {
		return err
	}
	if err := p.inOrder(placed, relationsOf(extra, relations)); err != nil {
		return err
	}
	if err := p.replay(placed); err != nil {
		return err
	}
	if !p.Admits(p.view, placed) {
		return errors.New("the order does not fit the hints: a write repeats a number although it changes " +
			"something, numbers go back without a delete, the log has no room for a pending write, " +
			"two reads of one position differ, or a read saw too old a version")
	}
	return nil
}

// caught turns the panic of a model's step into an error.
func caught(r any, err error) error {
	switch e := r.(type) {
	case nil:
		return err
	case *spec.StepError:
		return e
	}
	panic(r)
}

// piece is the part under check. Its operations are positions in view.
type piece struct {
	leveldef.Definition
	subject *spec.Subject
	part    []int32 // positions in the Subject's View
	view    *history.View
	extra   func(a, b int32) bool
}

// newPiece returns the piece with the operations part of s. extra is over positions of s.View, or is nil.
func newPiece(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool, part []int32) *piece {
	d = leveldef.ForHistory(d, s.View)
	p := &piece{Definition: d, subject: s, part: part, view: s.View.Slice(part)}
	if extra != nil {
		p.extra = func(a, b int32) bool { return extra(part[a], part[b]) }
	}
	return p
}

// name says which operation x is.
func (p *piece) name(x int32) string { return name(p.subject, p.part[x]) }

func name(s *spec.Subject, i int32) string {
	return fmt.Sprintf("%s [%s]", s.Where(i), s.Text(i))
}

// members turns order into positions of the piece and checks which operations
// it holds.
func (p *piece) members(order []int32) ([]int32, error) {
	at := make(map[int32]int32, len(p.part))
	for x, i := range p.part {
		at[i] = int32(x)
	}
	placed := make([]int32, len(order))
	seen := make([]bool, p.view.N)
	for k, i := range order {
		x, ok := at[i]
		switch {
		case i < 0 || int(i) >= p.subject.View.N:
			return nil, fmt.Errorf("position %d of the order names operation %d, which does not exist", k, i)
		case !ok:
			return nil, fmt.Errorf("%s is in the order but not in this subhistory", name(p.subject, i))
		case seen[x]:
			return nil, fmt.Errorf("%s appears twice in the order", p.name(x))
		}
		seen[x], placed[k] = true, x
	}
	for x := range int32(p.view.N) {
		if !seen[x] && !p.view.Info[x] {
			return nil, fmt.Errorf("%s completed but is missing from the order", p.name(x))
		}
	}
	return placed, nil
}

// replay plays the order on the model, each key on its own.
func (p *piece) replay(placed []int32) error {
	m := p.subject.Machine(context.Background(), p.view, false)
	free := p.Free(p.view)
	byKey := map[int32][][]int32{} // the possible pasts of a key: versions, newest last
	lag := p.newLag()
	var service *ondemand.Service // the keys of m, if replayKeys applies
	if p.LogVersions <= 0 {
		service = spec.ServiceOf(m)
	}
	stepper := m
	if _, isNondeterministic := m.(spec.Nondeterministic); !isNondeterministic {
		stepper = uncached{spec.Trying(m)}
	}
	for _, x := range placed {
		if limit, isLimited := p.MayMiss(p.view, x); isLimited && lag.missed(x) > limit {
			return fmt.Errorf("%s misses %d writes, but must miss fewer than %d", p.name(x), lag.missed(x), limit+1)
		}
		window := lag.window(x)
		lag.place(x)
		if service != nil || free != nil && free[x] {
			continue
		}
		k := p.view.Key[x]
		pasts, ok := byKey[k]
		if !ok {
			pasts = [][]int32{{m.Init(k)}}
		}
		next := p.follow(stepper, pasts, x, window)
		if len(next) == 0 {
			return p.illegal(x, "the state is "+describe(m, pasts))
		}
		byKey[k] = next
	}
	if service != nil {
		return p.replayKeys(service, placed)
	}
	return nil
}

// uncached is a machine that does not remember its steps, which a replay seldom takes twice.
type uncached struct{ spec.Tryer }

// Step implements spec.Machine.
func (m uncached) Step(state, op int32) (next int32, isLegal bool) { return m.Try(state, op) }

func (p *piece) illegal(x int32, why string) error {
	return fmt.Errorf("%s is not legal there: %s", p.name(x), why)
}

// follow returns the pasts that operation x may lead to. Of the versions of a
// past, window are left where the level counts those of all keys.
func (p *piece) follow(m spec.Machine, pasts [][]int32, x int32, window int) (next [][]int32) {
	for _, past := range pasts {
		if p.Versions+p.LogVersions > 0 && !p.view.MakesVersion(x) {
			// A read sees any of the versions and leaves them as they are. A rewrite sees the newest.
			seen := past
			if p.view.IsRewrite(x) {
				seen = past[len(past)-1:]
			} else if p.LogVersions > 0 {
				seen = past[len(past)-window:]
			}
			if slices.ContainsFunc(seen, func(s int32) bool { return len(steps(m, s, x)) > 0 }) {
				next = append(next, past)
			}
			continue
		}
		for _, s := range steps(m, past[len(past)-1], x) {
			longer := append(slices.Clone(past), s)
			if over := len(longer) - max(p.Versions, 1); over > 0 && p.LogVersions == 0 {
				longer = longer[over:]
			}
			next = append(next, longer)
		}
	}
	slices.SortFunc(next, slices.Compare)
	return slices.CompactFunc(next, slices.Equal)
}

// steps returns the states that may follow state when x happens in it.
func steps(m spec.Machine, state, x int32) []int32 {
	if nd, ok := m.(spec.Nondeterministic); ok {
		return nd.Steps(state, x)
	}
	if next, ok := m.Step(state, x); ok {
		return []int32{next}
	}
	return nil
}

func describe(m spec.Machine, pasts [][]int32) string {
	var words []string
	for _, past := range pasts {
		for _, state := range past {
			if w := spec.DescribeState(m, state); !slices.Contains(words, w) {
				words = append(words, w)
			}
		}
	}
	return strings.Join(words, " or ")
}
