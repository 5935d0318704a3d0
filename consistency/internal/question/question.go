package question

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// ErrOptions marks options that do not go together.
var ErrOptions = errors.New("options")

// ErrLearns is returned if the model learns its state from reads (spec.Model.Learns), the level needs a known
// state, and the state cannot be guessed.
var ErrLearns = errors.New("the level needs a fully known state, but the model learns its state from reads")

// Terms are all that decides what a check means.
type Terms struct {
	Subject *spec.Subject
	Level   levels.Level
	Oracles []order.Oracle
	OnlyKey *string // if not nil, only this key is checked
	Debug   bool    // the model's steps must leave their argument alone
	// Stop reports that the time for the check is over, so that a user's function need not order more pairs. It may be nil.
	Stop func() bool

	placed *placement // is derived from the others; nil without exact positions
}

// Question asks whether a history was possible. Its fields must not be changed. Operations are positions in View.
type Question struct {
	// Terms has the Level in the form that suits the model and the hints.
	Terms
	View  *history.View // the subject's, or a slice of it with OnlyKey
	Whole []int32       // by operation: its position in the subject's View
	Rules *order.Rules  // all that the level and the oracles say about order
	Split bool          // the history passes if each key does
	// GuessesStart says that the level needs initial values which are unknown, so Subject has the likeliest ones. A
	// pass is then a pass, but a violation may be the fault of the guess.
	GuessesStart bool
	// Each has a question for each of Level.All.
	Each []*Question
	// Ordered is set at a causal level whose reads have exact positions. It asks for the order that gives them their
	// sources, and its violations are those of this question too.
	Ordered *Question

	clauses    []*clause
	oracleUses []oracleUse
	// levelOmissions say what the function of a level in Go has left unordered.
	levelOmissions []string
	// unapplied are the oracles that were given at a level which has no order for them. They are not among the Oracles.
	unapplied []order.Oracle
	*memory
}

// memory is what a Question computes only once.
type memory struct {
	keys       func() []Key
	brokenRule func() *spec.Proof
	// sparseRules are the Rules as the isolation checker takes them, once they are known.
	sparseRules *order.Rules
	// atOnce is the trial that TestKeysAtOnce has passed, and shares has the order of each key in it, by the key's code.
	atOnce *trial
	shares algo.Lists

	mu     sync.Mutex
	trials map[trialID]*trial // the latest for each subhistory
}

// Key is the operations on one object.
type Key struct {
	Name string
	Ops  []int32
}

// New builds the question. An error says that the terms do not go together, or that an oracle failed.
func New(t Terms) (*Question, error) {
	var unapplied []order.Oracle
	if t.Level.IsEventual() { // the header of a run names the store's oracles whatever the level, so this is no error
		unapplied = t.Oracles
		t.Oracles = nil
	}
	if v := order.WithNumberedRewrites(t.Subject.View, t.Oracles); v != t.Subject.View {
		t.Subject = new(*t.Subject)
		t.Subject.View = v
	}
	s := t.Subject
	if err := cmp.Or(t.refuseKeysOnDemand(), t.Level.RefuseOwnValidity(s.View)); err != nil {
		return nil, err
	}
	t.Level = forHints(t.Level.ForSubject(s), s.View, t.Oracles)
	if err := t.validate(); err != nil {
		return nil, err
	}
	q := &Question{Terms: t, View: s.View, Whole: s.View.Positions(), Rules: order.NewRules(s.View)}
	q.unapplied = unapplied
	q.Rules.Stop = t.Stop
	if err := q.addOrder(); err != nil {
		return nil, err
	}
	if s.Learns && q.Level.NeedsKnownState() {
		q.GuessesStart = true
		q.Subject = s.Guessed()
		if q.Subject.Learns { // only the initial values of registers can be guessed
			return nil, fmt.Errorf("level %s: %w", t.Level.Name, ErrLearns)
		}
	}
	q.Split = q.splits()
	if t.OnlyKey != nil { // only now, since it depends on all keys whether one may stand alone
		q.Whole = s.View.Keys()[slices.Index(s.View.KeyName, *t.OnlyKey)]
		q.View = s.View.Slice(q.Whole)
		notices := q.Rules.Notices
		q.Rules = q.Rules.Slice(q.Whole, q.View)
		q.Rules.Notices = notices
	}
	for _, level := range q.Level.All {
		t.Level = level
		one, err := New(t)
		if err != nil {
			return nil, err
		}
		q.Each = append(q.Each, one)
	}
	q.withClauses()
	if q.placed != nil && q.Level.Causal != nil {
		q.Ordered = q.Variant(q.placed.inOneOrder(q.Level, q.Rules))
	}
	return q, nil
}

// validate returns an error if the terms make no question.
func (t Terms) validate() error {
	l := t.Level
	v := t.Subject.View
	switch {
	case l.Name == "" || l.Order == nil && l.Views == nil && l.All == nil && !l.IsEventual():
		return errors.New("the level has no name or no order; use LookupLevel (and check its error), or set Name and Order")
	case t.OnlyKey != nil && !slices.Contains(v.KeyName, *t.OnlyKey):
		return fmt.Errorf("no operation has the key %q", *t.OnlyKey)
	case len(t.Oracles) > 0 && !l.TakesOracles() && l.Causal == nil:
		return fmt.Errorf("%w: level %s has no single order for an oracle to constrain; "+
			"drop the oracle or choose another level", ErrOptions, l.Name)
	case v.PartOf != nil && l.Views != nil:
		return fmt.Errorf("level %s: %w; a listing does not show in which order it read the keys", l.Name, views.ErrModel)
	case l.NeedsTimes(v) && !v.NoRealTime(): // without any times, a pass is vacuous
		return usableTimes(t.Subject, l)
	}
	return nil
}

// refuseKeysOnDemand returns an error if the model has keys on demand, and the level or an oracle would take the whole
// service for one key.
func (t Terms) refuseKeysOnDemand() error {
	if !t.Subject.OnDemand {
		return nil
	}
	if err := t.Level.RefuseKeysOnDemand(t.Subject.View); err != nil {
		return err
	}
	if len(t.Oracles) > 0 && t.Level.Causal != nil {
		return &levels.OnDemandError{
			Refused: "level " + t.Level.Name + " with an oracle",
			Why:     "takes the source of a read from the last write of its key",
			Advice:  "use the level sequential instead",
		}
	}
	for i := range t.Oracles {
		if oracle := &t.Oracles[i]; oracle.Bound != nil && !oracle.AllKeys {
			return &levels.OnDemandError{
				Refused: "oracle " + oracle.Name,
				Why:     "bounds the lag in a log of each key",
				Advice:  "use --max-staleness instead, or state scope: all to bound the lag behind the whole log",
			}
		}
	}
	return nil
}

// addOrder fills in the Rules, from the level and then from the oracles.
func (q *Question) addOrder() error {
	if q.Level.Order != nil {
		if err := q.Level.Order(q.View, q.Rules); err != nil {
			return fmt.Errorf("level %s: %w", q.Level.Name, err)
		}
		q.levelOmissions = slices.Clone(q.Rules.Omissions)
	}
	for i := range q.Oracles {
		use, err := applyOracle(adapt(q.Level, q.View, &q.Oracles[i]), q.Rules)
		if err != nil {
			return withLineOfHint(q.Subject, &q.Oracles[i], err)
		}
		q.oracleUses = append(q.oracleUses, use)
	}
	if err := q.addPositions(); err != nil {
		return err
	}
	q.softConflicts()
	return q.addExpiry()
}

// withClauses completes a question whose exported fields are set, and returns it.
func (q *Question) withClauses() *Question {
	q.memory = &memory{
		keys:       sync.OnceValue(q.listKeys),
		brokenRule: sync.OnceValue(q.applyModelRules),
		trials:     map[trialID]*trial{},
	}
	q.clauses = algo.Filter(clauses, func(c *clause) bool { return c.requiredBy(q) != nil })
	return q
}

// Variant returns another question about the same operations, which a strategy may ask on its way. Its answer counts
// for q only through the gate of q.
func (q *Question) Variant(level levels.Level, rules *order.Rules) *Question {
	variant := &Question{Terms: q.Terms, View: q.View, Whole: q.Whole, Rules: rules}
	variant.Level = level
	variant.Split = variant.splits()
	variant.withClauses()
	variant.keys = q.keys
	return variant
}

// AtLevel returns the question with the same terms at another level. With byKey, it asks only whether each key passes
// by itself. As with Variant, its answer counts for q only through the gate of q.
func (q *Question) AtLevel(level levels.Level, byKey bool) (*Question, error) {
	terms := q.Terms
	terms.Level = level
	other, err := New(terms)
	if err != nil {
		return nil, err
	}
	other.Split = other.Split || byKey
	other.keys = q.keys
	return other, nil
}

// OfGroup returns the question for the operations of g alone, which must all be of one model. Its positions are the
// indexes in g.Ops.
func (q *Question) OfGroup(g spec.Group) *Question {
	s := *q.Subject
	s.View = q.View.Slice(g.Ops)
	s.Groups = nil
	s.Analyses = nil // the gate of q asks them
	s.Doubt = nil
	s.Transactional = g.Transactional
	// The subject's functions of an operation must take the new positions.
	s.Where = func(x int32) string { return q.Subject.Where(q.Whole[g.Ops[x]]) }
	s.Asks = func(x int32) bool { return q.Subject.Asks(q.Whole[g.Ops[x]]) }
	s.Refusable = func(x int32) bool { return q.Subject.Tests(q.Whole[g.Ops[x]]) }
	s.Model = s.ModelFor(s.View)
	group := &Question{Terms: q.Terms, View: s.View, Whole: s.View.Positions(), Rules: q.Rules.Slice(g.Ops, s.View)}
	group.Subject = &s
	group.OnlyKey = nil
	return group.withClauses()
}

// All returns every operation. The result must not be changed.
func (q *Question) All() []int32 {
	if q.OnlyKey != nil {
		return q.View.Positions()
	}
	return q.Whole
}

// Keys returns the keys to check, as reports order them, including keys without operations.
func (q *Question) Keys() []Key { return q.keys() }

func (q *Question) listKeys() []Key {
	names := q.View.KeyName
	switch {
	case q.OnlyKey != nil:
		return []Key{{Name: *q.OnlyKey, Ops: q.All()}}
	case len(names) == 1:
		return []Key{{Name: names[0], Ops: q.All()}}
	}
	byKey := q.View.Keys()
	return algo.Map(q.View.KeyOrder(), func(code int32) Key { return Key{Name: names[code], Ops: byKey[code]} })
}

// SeveralKeys reports whether the operations have more than one key.
func (q *Question) SeveralKeys() bool {
	return slices.ContainsFunc(q.View.Key, func(key int32) bool { return key != q.View.Key[0] })
}

// HasHardOrder reports whether the Rules have a source of hard order with this name.
func (q *Question) HasHardOrder(name string) bool {
	return slices.ContainsFunc(q.Rules.Hard, func(s order.Source) bool { return s.Name == name })
}

// HasWindow reports whether hints place the reads at a level that lets them see one of the last few versions.
func (q *Question) HasWindow() bool { return q.Level.Window != nil && q.Level.Window.FullOrder != nil }
