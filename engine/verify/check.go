package verify

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// Answer says what became of a proof.
type Answer uint8

// Accepted: the evidence shows the verdict. Refused: it does not, or belongs
// to something else. NotCheckable: there is no evidence that can be checked,
// such as an exhausted search.
const (
	Accepted Answer = iota
	Refused
	NotCheckable
)

func (a Answer) String() string { return [...]string{"accepted", "refused", "not checkable"}[a] }

// Result is the outcome of a check.
type Result struct {
	Answer Answer
	Reason string   // why refused or not checkable
	Notes  []string // what was not checked in full
	// Analyses names the analyses on whose answers an accepted verdict rests. The level was not confirmed for their
	// keys. OnlyAnalyses says that it was confirmed for no other key either.
	Analyses     []string
	OnlyAnalyses bool
	// DigestDiffers says that the proof was refused because it was made for other operations.
	DigestDiffers bool
	// Unshown names what the history requires of a pass beyond its evidence, which is right otherwise. It is "" unless
	// that alone makes the proof not checkable.
	Unshown string
}

func refuse(format string, args ...any) Result {
	return Result{Answer: Refused, Reason: fmt.Sprintf(format, args...)}
}

func cannot(format string, args ...any) Result {
	return Result{Answer: NotCheckable, Reason: fmt.Sprintf(format, args...)}
}

// historyOf names the operations of the part with this key, which is "" if the history was not split or has no keys.
func historyOf(key string) string {
	if key == "" {
		return "the history"
	}
	return fmt.Sprintf("key %q", key)
}

// proofOf is historyOf for the evidence of that part.
func proofOf(key string) string {
	if key == "" {
		return "the proof"
	}
	return "the proof for " + historyOf(key)
}

// Check checks the file against the history s, which the caller has bound with
// the rules that the file names (initial value, nil reads, failed cas, numbers:
// they have shaped s and cannot be told from it). extra is the order of the
// file's oracles over positions of s.View, nil where it names none.
//
//	1 The digest, model, ties, clock error, order and limit on pending operations are those of s.
//	2 There is a part for every key, or one for all, each with evidence for its
//	  own verdict; the file's verdict follows from the parts.
//	3 A part's order is a witness (see Witness) over its own operations with
//	  the level restricted to them; its cycle refutes the level (see Cycle) and
//	  stays in the part; the operations of its core have no legal order (TryCore).
//	4 Parts that are keys join: the level is one order over all keys, so the
//	  orders of a consistent history must fit into one (see join).
//
// At a level without a single order there is one part for all, with the evidence
// of package engine/solver/views, or with a witness for sequential, which implies the level.
//
// Refusals outrank what is not checkable. The error is not about the proof: a
// model that failed or cannot tell reads from writes.
func (f *File) Check(s *spec.Subject, extra func(a, b int32) bool) (r Result, err error) {
	defer func() { err = caught(recover(), err) }()
	r, err = f.checkEvidence(s, extra)
	if err != nil || r.Answer != Accepted {
		return r, err
	}
	return f.checkAnalyses(s, r), nil
}

// checkEvidence is Check without regard to analyses.
func (f *File) checkEvidence(s *spec.Subject, extra func(a, b int32) bool) (Result, error) {
	if r := f.belongs(s); r.Answer != Accepted {
		return r, nil
	}
	if r, decided := f.checkModelRule(s); decided {
		return r, nil
	}
	iso, isolated := f.isolation()
	if isolated && iso.rule == causalView && f.meansCausalConvergence(s) {
		single := *f
		single.Level, f, isolated = "causal-convergence", &single, false
	}
	if isolated && iso.rule != latestVersion && s.OnDemand {
		return cannot("level %s is not defined for a model with keys on demand", f.Level), nil
	}
	f = f.withPositions(s)
	if l, ok := f.weakLevel(); ok && !isolated {
		if f.hasSequentialOrder() {
			sequential := *f
			sequential.Level = "sequential"
			return sequential.checkEvidence(s, extra)
		}
		r, err := f.checkWeak(s, l, extra)
		// This evidence has no order that could show where such a write stands among the reads of different keys.
		if p := f.byPositions; err == nil && r.Answer == Accepted && f.Verdict != spec.Violation.String() &&
			p != nil && p.hasUnplacedWrite() && p.readsKeysAtOnePosition() {
			r = unshown(unshownPositions)
		}
		return r, err
	}
	d, err := f.define()
	if err != nil {
		return cannot("%v", err), nil
	}
	if err := leveldef.Usable(d, s.View); err != nil {
		return Result{}, err
	}
	if len(f.Oracles) > 0 && extra == nil {
		return cannot("the proof uses oracles, but their order was not provided"), nil
	}
	if len(f.Oracles) == 0 && extra != nil {
		return cannot("an oracle order was provided, but the proof uses no oracle"), nil
	}
	if f.hidesSetback(s) {
		return cannot("a session may go back to a lower position, but the proof does not take positions as exact"), nil
	}
	if f.hasSetbackAtGoLevel(s) {
		return cannot("level %s is written in Go and has session guarantees, "+
			"and a session may go back to a lower position", f.Level), nil
	}
	levelOrder := f.LevelOrder
	levelRelations := f.LevelRelations
	if f.byPositions.replacesGuarantees() {
		d = withoutGuarantees(d)
		levelOrder = f.byPositions.ordersRead
		levelRelations = []Relation{{Precedes: levelOrder, Group: sessionsOnKeys(s.View)}}
	}
	d, notes := f.withHints(leveldef.ForHistory(d, s.View), s)
	notes = append(notes, f.disclaimers(s.View)...)
	c := &checker{Definition: d, file: f, subject: s, extra: extra, at: indexOf(s), notes: notes}
	c.relations = slices.Concat(relationsOf(extra, f.OracleRelations), relationsOf(levelOrder, levelRelations))
	if levelOrder != nil {
		c.extra = func(a, b int32) bool { return a != b && levelOrder(a, b) || extra != nil && extra(a, b) }
	}
	if f.byPositions != nil {
		f.byPositions.hardOrder = func(a, b int32) bool { return c.Holds(s.View, a, b) || c.extra != nil && c.extra(a, b) }
	}
	r, err := c.parts()
	if r = f.unlessInDoubt(r); err == nil && r.Answer == Accepted && f.Verdict != spec.Violation.String() {
		r = c.unlessUnshown(r)
	}
	return r, err
}

// disclaimers returns a note for each condition that the proof does not claim to meet.
func (f *File) disclaimers(v *history.View) (notes []string) {
	if f.IgnoresNumbering {
		notes = append(notes, "the proof does not claim that each change has a number of its own")
	}
	if f.disclaimsPositions(v) {
		notes = append(notes, "the proof does not claim that the reads of one position saw the same writes")
	}
	if f.IgnoresGaps {
		notes = append(notes, "the proof does not claim that the log has room for its pending writes")
	}
	return notes
}

// define returns the definition of the file's level.
func (f *File) define() (leveldef.Definition, error) {
	if l, ok := f.isolation(); ok {
		return leveldef.Define(l.orderLevel)
	}
	switch {
	case f.LevelOrder != nil:
		return leveldef.Unordered(f.Level), nil
	case f.LevelText == "" && f.Entitled == nil:
		return leveldef.Define(f.Level)
	case f.Entitled == nil:
		return leveldef.Definition{}, fmt.Errorf("level %s is defined per operation, but File.Entitled is not set", f.Level)
	}
	return leveldef.PerOperation(f.Level, f.Entitled), nil
}

// DigestMismatch is the reason for refusing a proof whose Digest is not that of the history.
const DigestMismatch = "these are not the operations that the proof was made for: either the file differs, " +
	"or it is now read differently. Give the file and the flags that the check had, and a model that calls the same " +
	"operations reads; or make a new proof with pinyon check --proof"

// belongs checks that the file is about s, under the rules of s.
func (f *File) belongs(s *spec.Subject) Result {
	rules := rulesOf(s.View)
	sessions := func(r Rules) string { return cmp.Or(r.Sessions, history.SessionsByProcess) }
	switch {
	case sessions(f.Rules) != sessions(rules): // this changes the digest too
		return refuse("--sessions is %s, but the proof says %s", sessions(rules), sessions(f.Rules))
	case f.Digest != Digest(s):
		return Result{Answer: Refused, Reason: DigestMismatch, DigestDiffers: true}
	case f.Model != s.Model:
		return refuse("the model is %s, but the proof says %s", s.Model, f.Model)
	case f.Rules.Ties != rules.Ties:
		return refuse("the rule for ties is %s, but the proof says %s", rules.Ties, f.Rules.Ties)
	case f.Rules.Order != rules.Order:
		return refuse("events are ordered by %s, but the proof says %s", rules.Order, f.Rules.Order)
	case f.Rules.ClockError != rules.ClockError || !maps.Equal(f.Rules.ByNode, rules.ByNode):
		return refuse("the clock error differs from the proof's")
	case f.Rules.PendingExpires != rules.PendingExpires:
		return refuse("--pending-expires gives %s, but the proof says %s",
			limitText(rules.PendingExpires), limitText(f.Rules.PendingExpires))
	}
	return Result{}
}

func limitText(ns int64) string {
	if ns <= 0 {
		return "no limit"
	}
	return time.Duration(ns).String()
}

// checker is one run of Check.
type checker struct {
	leveldef.Definition
	file      *File
	subject   *spec.Subject
	extra     func(a, b int32) bool
	relations []Relation // what extra consists of; nil if that is not known
	at        index
	orders    [][]int32 // the witnesses of the parts
	notes     []string
	// hasCheckedStarts says that the commit order of a pass has been tested against File.Starts.
	hasCheckedStarts bool
}

func (c *checker) parts() (Result, error) {
	members, r := c.members()
	if r.Answer != Accepted {
		return r, nil
	}
	open := Result{} // the first part that is not checkable
	shown := false   // some part is a verified violation
	all := spec.Vacuous
	for i := range c.file.Parts {
		p := &c.file.Parts[i]
		kind, err := spec.ParseKind(p.Verdict)
		if err != nil {
			return refuse("%s: %v", proofOf(p.Key), err), nil
		}
		all = spec.Worse(all, kind)
		r, err := c.part(p, kind, members[i])
		if err != nil || r.Answer == Refused {
			return r, err
		}
		shown = shown || kind == spec.Violation && r.Answer == Accepted
		if open.Answer == Accepted {
			open = r
		}
	}
	if c.file.Verdict != all.String() {
		return refuse("the subhistories give the verdict %v, but the proof says %s", all, c.file.Verdict), nil
	}
	if all == spec.Consistent && c.contradicted(c.subject.View.Positions()) {
		return refuse("the hints of different keys contradict each other, so no order is possible"), nil
	}
	if open.Answer == Accepted && all == spec.Consistent && c.file.Split {
		open = c.join()
	}
	if shown && open.Answer == NotCheckable {
		c.notes = append(c.notes, "one verified key is enough for a violation, but not every key was verified: "+open.Reason)
		open = Result{}
	}
	open.Notes = c.notes
	return open, nil
}

// members returns the operations of each part, ascending.
func (c *checker) members() ([][]int32, Result) {
	v, parts := c.subject.View, c.file.Parts
	if !c.file.Split {
		if len(parts) != 1 {
			return nil, refuse("a proof that is not split by key must have one subhistory, not %d", len(parts))
		}
		if key := parts[0].Key; key != "" && (len(v.KeyName) != 1 || key != v.KeyName[0]) {
			return nil, refuse("the only subhistory is named %q, which is not the only key", key)
		}
		return [][]int32{v.Positions()}, Result{}
	}
	code := make(map[string]int, len(v.KeyName))
	for k, name := range v.KeyName {
		code[name] = k
	}
	byKey := v.Keys()
	members := make([][]int32, len(parts))
	for i := range parts {
		k, ok := code[parts[i].Key]
		if !ok {
			return nil, refuse("key %q is not in the history, or appears twice", parts[i].Key)
		}
		delete(code, parts[i].Key)
		members[i] = append([]int32{}, byKey[k]...)
	}
	for _, name := range v.KeyName {
		if _, missing := code[name]; missing {
			return nil, refuse("there is no subhistory for key %q", name)
		}
	}
	return members, Result{}
}

// part checks one part's evidence for its own verdict.
func (c *checker) part(p *FilePart, kind spec.Kind, members []int32) (Result, error) {
	answered := slices.ContainsFunc(members, func(i int32) bool { return !c.subject.View.Info[i] })
	if kind == spec.Vacuous && answered && (c.extra != nil || c.subject.View.NoRealTime() || !slices.ContainsFunc(members, c.subject.Tests)) {
		kind = spec.Consistent // it claims less than a pass, with the same evidence
	}
	if len(p.Saw)+len(p.Arbitration)+len(p.Views) > 0 || p.Pattern != nil {
		return refuse("%s has a kind of evidence that level %s does not use", proofOf(p.Key), c.Name), nil
	}
	if kind != spec.Consistent && len(p.Order)+len(p.Orders) > 0 {
		return refuse("%s has an order but is not marked consistent", proofOf(p.Key)), nil
	}
	if kind != spec.Violation && (len(p.Cycle)+len(p.Core)+len(p.Hints)+len(p.Transactions) > 0 || p.Exhausted) {
		return refuse("%s has evidence of a violation but is not marked as one", proofOf(p.Key)), nil
	}
	switch kind {
	case spec.Vacuous:
		if answered {
			return refuse("%s is not vacuous: it has a completed operation", historyOf(p.Key)), nil
		}
		return Result{}, nil
	case spec.Unknown:
		return cannot("the verdict on %s is unknown, so there is nothing to check", historyOf(p.Key)), nil
	case spec.Consistent:
		if !answered {
			return refuse("%s is vacuous: it has no completed operation", historyOf(p.Key)), nil
		}
		if c.contradicted(members) {
			return refuse("%s: hints contradict each other, so no order is possible", historyOf(p.Key)), nil
		}
		if r, done := c.transactions(p, kind, members); done {
			return r, nil
		}
		if c.Parts != nil {
			return c.ordersOf(p, members)
		}
		return c.order(p, members)
	}
	if failsAnalysis(c.subject, members) {
		return Result{}, nil
	}
	withRows, hasClaims := c.refuteRows(p, members)
	if hasClaims && withRows.Answer == Accepted {
		return withRows, nil
	}
	r := c.refuteSteps(p, members)
	if hasClaims && r.Answer == Refused && len(p.Cycle)+len(p.Core)+len(p.Hints) == 0 {
		return withRows, nil // the steps alone may well be allowed
	}
	return r, nil
}

// refuteSteps checks the evidence of a violation against the model's steps.
func (c *checker) refuteSteps(p *FilePart, members []int32) Result {
	if r, done := c.transactions(p, spec.Violation, members); done {
		return r
	}
	if c.Parts == nil {
		return c.violation(p, members)
	}
	for _, d := range c.Parts {
		if d.Name == p.Level {
			one := *c
			one.Definition = d
			return one.violation(p, members)
		}
	}
	return refuse("%s does not say which of the levels of %s it breaks", proofOf(p.Key), c.Name)
}

// ordersOf checks the witnesses of a level that is several, one for each.
func (c *checker) ordersOf(p *FilePart, members []int32) (Result, error) {
	if len(p.Orders) != len(c.Parts) || len(p.Order) > 0 {
		return refuse("%s has %d orders; expected %d, one for each level of %s",
			proofOf(p.Key), len(p.Orders), len(c.Parts), c.Name), nil
	}
	for i, d := range c.Parts {
		if p.Orders[i].Level != d.Name {
			return refuse("%s: order %d is for %s; expected %s", proofOf(p.Key), i, p.Orders[i].Level, d.Name), nil
		}
		one := *c
		one.Definition = d
		if r, err := one.order(&FilePart{Key: p.Key, Order: p.Orders[i].Order}, members); err != nil || r.Answer != Accepted {
			return r, err
		}
		c.notes = one.notes
	}
	return Result{}, nil
}

func (c *checker) order(p *FilePart, members []int32) (Result, error) {
	order, err := c.at.positions(p.Order)
	if err != nil {
		return refuse("%s: %v", proofOf(p.Key), err), nil
	}
	err = checkWitness(c.Definition, c.subject, c.extra, c.relations, members, order)
	if failed, ok := err.(*spec.StepError); ok {
		return Result{}, failed
	}
	if err == errManyPairs {
		return cannot("%s: %v", proofOf(p.Key), err), nil
	}
	if err != nil {
		return refuse("%s: %v", proofOf(p.Key), err), nil
	}
	c.orders = append(c.orders, order)
	return Result{}, nil
}

// core checks operations of a part that are impossible by themselves.
func (c *checker) core(p *FilePart, members []int32) Result {
	if c.file.TryCore == nil {
		return cannot("%s relies on a counterexample, but File.TryCore is not set", proofOf(p.Key))
	}
	core, err := c.at.among(p.Core, members)
	breaksBound, hasImpliedBound := c.refutesImpliedBound(core, members)
	switch {
	case err != nil:
	case breaksBound, c.refutesBound(core, members):
	case (c.Kind() == leveldef.MaxStale || c.Kind() == leveldef.ByOperation) && c.LimitsMisses(c.subject.View):
		err = leveldef.ErrUnclear
	default:
		// Operations outside the counterexample may be what lets an order meet the conditions.
		err = c.file.TryCore(c.subject, leveldef.WithoutConditions(c.Definition), c.extra, core)
		if err != nil && hasImpliedBound {
			err = leveldef.ErrUnclear
		}
	}
	switch {
	case errors.Is(err, leveldef.ErrUnclear):
		return cannot("%s: %v", proofOf(p.Key), err)
	case err != nil:
		return c.refuseUnlessMixed(p, core, err)
	}
	return Result{}
}

// hints checks operations of a part whose hints contradict each other.
func (c *checker) hints(p *FilePart, members []int32) Result {
	if c.file.Contradictions == nil {
		return cannot("%s relies on contradictory hints, but File.Contradictions is not set", proofOf(p.Key))
	}
	ops, err := c.at.among(p.Hints, members)
	if err != nil {
		return refuse("%s: %v", proofOf(p.Key), err)
	}
	if c.file.byPositions.refutedBy(ops, !c.file.HasOwnValidity) {
		return Result{}
	}
	if c.file.byPositions.refutedBy(ops, true /* usesValues */) {
		return cannot("%s relies on results that the level's validity may excuse", proofOf(p.Key))
	}
	if !slices.ContainsFunc(c.file.Contradictions(), func(of []int32) bool { return slices.Equal(of, ops) }) {
		return refuse("%s: the hints of these operations do not contradict each other", proofOf(p.Key))
	}
	return Result{}
}

// contradicted reports whether hints of some members contradict each other.
func (c *checker) contradicted(members []int32) bool {
	return c.file.Contradictions != nil && slices.ContainsFunc(c.file.Contradictions(), func(ops []int32) bool {
		return !slices.ContainsFunc(ops, func(x int32) bool { return !isMember(members, x) })
	})
}

// isMember reports whether x is one of the members, which are ascending.
func isMember(members []int32, x int32) bool {
	_, ok := slices.BinarySearch(members, x)
	return ok
}

func (c *checker) cycle(p *FilePart, members []int32) Result {
	switch {
	case p.Exhausted && len(p.Cycle)+len(p.Core)+len(p.Hints) > 0, len(p.Cycle) > 0 && len(p.Core)+len(p.Hints) > 0, len(p.Core) > 0 && len(p.Hints) > 0:
		return refuse("%s has two proofs", proofOf(p.Key))
	case len(p.Hints) > 0:
		return c.hints(p, members)
	case len(p.Core) > 0:
		return c.core(p, members)
	case p.Exhausted:
		return onlySearched(p.Key)
	}
	edges := make([]spec.Edge, len(p.Cycle))
	for k, e := range p.Cycle {
		from, ok := c.at[e.From]
		to, also := c.at[e.To]
		if !ok || !also || !isMember(members, from) || !isMember(members, to) {
			return refuse("%s: edge %d of the cycle has an operation from elsewhere", proofOf(p.Key), k)
		}
		edges[k] = spec.Edge{From: from, To: to, Source: e.Source, Why: e.Why}
	}
	switch err := checkCycle(c.Definition, c.subject, c.extra, edges); {
	case err == errPendingOrder:
		return cannot("%s: %v", proofOf(p.Key), err)
	case err != nil && !c.goesBackAcrossWrite(edges):
		var ops []int32
		for _, e := range edges {
			ops = append(ops, e.From)
		}
		return c.refuseUnlessMixed(p, ops, err)
	}
	return Result{}
}
