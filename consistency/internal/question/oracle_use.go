package question

// This file tells whether an oracle had anything to work with. If a user names an oracle but the history lacks its
// hints, perhaps because of a typo, the oracle orders nothing and the check would pass without having tested the
// hints. markVacuous uses the functions here to detect that, and to tell the user which hints the history has
// instead. The same goes for hints that were recorded in a form that the oracle cannot read.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// oracleUse is an oracle with the order that it made from one history. Operations are positions in the subject's
// View.
type oracleUse struct {
	// Oracle.Hints names the hints that it reads, and Oracle.AllKeys says that it compares them across keys.
	*order.Oracle
	view      *history.View
	relations []order.Relation // its hard and soft order, without any real time that it repeats
	hard      []order.Source   // all hard order that it added
	onlySoft  bool             // it added soft order and no hard order
	// defined is the oracle's own statement whether its rules are defined on any pair of operations, or nil if it
	// made none. A rule is defined on a pair if the two have the hints that it takes to say whether the rule holds.
	defined    *bool
	gaps       []order.Gap // the kinds of operation of which it orders none
	omissions  []omission
	numberings []order.Numbering
	unreadable []order.UnreadableHint
	unused     []order.UnusedRule
}

// omission is one of order.Rules.Omissions, with the name of the statement that it concerns, or "".
type omission struct{ why, statement string }

// applyOracle adds the order of o to r, and records what was added.
func applyOracle(o *order.Oracle, r *order.Rules) (oracleUse, error) {
	hard := len(r.Hard)
	soft := len(r.Soft)
	gaps := len(r.Gaps)
	omissions := len(r.Omissions)
	numberings := len(r.Numberings)
	unreadable := len(r.Unreadable)
	unused := len(r.Unused)
	err := o.Apply(r)
	u := oracleUse{
		Oracle:     o,
		view:       r.View,
		hard:       slices.Clone(r.Hard[hard:]),
		onlySoft:   len(r.Hard) == hard && len(r.Soft) > soft,
		defined:    r.Defined,
		gaps:       slices.Clone(r.Gaps[gaps:]),
		numberings: slices.Clone(r.Numberings[numberings:]),
		unreadable: slices.Clone(r.Unreadable[unreadable:]),
		unused:     slices.Clone(r.Unused[unused:]),
	}
	for _, why := range r.Omissions[omissions:] {
		u.omissions = append(u.omissions, omission{why, r.StatementOf(why)})
	}
	for _, s := range slices.Concat(r.Hard[hard:], r.Soft[soft:]) {
		// An oracle's sources are named "ORACLE: RULE". One that only repeats real time says nothing of the hints.
		if s.Name != o.Name+": "+order.RealTimeName {
			u.relations = append(u.relations, s.Relation)
		}
	}
	return u, err
}

// applies reports whether the oracle found hints on x that it could use. A clock shows that exactly, by giving x a
// number, and a group (Within) that is not negative; a clock orders only operations of one group. For any other
// relation, it is enough that x has one of the hints.
func (u oracleUse) applies(x int32) bool {
	places := func(r order.Relation) bool {
		c, ok := r.(*order.Clock)
		return !ok || c.GroupOf(x) >= 0 && (c.Out[x] != order.OutNever || c.In[x] != order.InNever)
	}
	numbers := func(n order.Numbering) bool { return n.Place[x] != order.InNever }
	return u.hasHint(x) &&
		(len(u.relations) == 0 || slices.ContainsFunc(u.relations, places) ||
			slices.ContainsFunc(u.numberings, numbers))
}

// hasHint reports whether x has one of the hints that the oracle reads. It is true if the oracle does not name its
// hints.
func (u oracleUse) hasHint(x int32) bool {
	return len(u.Hints) == 0 || slices.ContainsFunc(u.Hints, func(name string) bool {
		_, unusable := u.view.Hints[name].Unusable(x)
		return u.view.Hints[name].Has(x) && (u.ChecksHints || !unusable)
	})
}

// scopeOf returns the key within which the oracle compares x. If it compares across keys, all count as key 0.
func (u oracleUse) scopeOf(x int32) int32 {
	if u.AllKeys {
		return 0
	}
	return u.view.Key[x]
}

// couldContradict reports whether the oracle compared the hints of two operations of a subhistory, so that they
// could have contradicted each other. The operations are whole[k] for each k in keep.
func (u oracleUse) couldContradict(whole, keep []int32) bool {
	seenKeys := map[int32]bool{}
	for _, k := range keep {
		if u.onlySoft || !u.applies(whole[k]) {
			continue
		}
		key := u.scopeOf(whole[k])
		if seenKeys[key] {
			return true
		}
		seenKeys[key] = true
	}
	return false
}

// undefined reports whether there are pairs of operations for the oracle to order, and it is defined on none of
// them. If the oracle does not say so itself, it counts as defined on two operations to which it applies, and on
// any pair that it orders.
func (u oracleUse) undefined() bool {
	if u.defined != nil || u.relations == nil {
		return u.defined != nil && !*u.defined
	}
	// by scope: the only operation to which it applies, or -1
	onlyHinted := slices.Repeat([]int32{-1}, len(u.view.KeyName))
	for x := range int32(u.view.N) {
		if !u.applies(x) {
			continue
		}
		if onlyHinted[u.scopeOf(x)] >= 0 {
			return false
		}
		onlyHinted[u.scopeOf(x)] = x
	}
	// No scope has two such operations. The oracle may still order the only one against an operation without
	// hints.
	hasPairs := false
	for x := range int32(u.view.N) {
		y := onlyHinted[u.scopeOf(x)]
		hasPairs = hasPairs || y != x
		if y >= 0 && y != x &&
			slices.ContainsFunc(u.relations, func(r order.Relation) bool { return r.Precedes(x, y) || r.Precedes(y, x) }) {
			return false
		}
	}
	return hasPairs
}

// describeUnused reports whether the oracle was unused: it applied to none of ops, or is undefined. The notice
// says so to the user. If the oracle was used, the notice is "" unless some hints look misspelled.
func (u oracleUse) describeUnused(ops []int32) (notice string, unused bool) {
	near := u.nearMisses()
	usable := u.applies
	// An oracle that says it is defined has used the hints, even if it orders nothing.
	if u.defined != nil && *u.defined {
		usable = u.hasHint
	}
	switch {
	case len(ops) > 0 && !slices.ContainsFunc(ops, usable):
		notice = "oracle " + u.Name + " found no usable hints on any operation"
	case len(ops) > 0 && u.undefined():
		notice = "oracle " + u.Name + " could not be evaluated for any pair of operations"
	case near != "":
		return fmt.Sprintf("oracle %s: %s", u.Name, near), false
	default:
		return "", false
	}
	// Such an oracle does not say that it reads any hints, so a list of the history's hints would not help.
	if len(u.Hints) == 0 && u.defined != nil {
		return notice, true
	}
	if len(u.Hints) > 0 {
		notice += ": it reads " + strings.Join(u.Hints, ", ")
	}
	if samples := u.hintSamples(ops); near == "" && samples != "" {
		near = "the history has hints such as " + samples
	}
	return notice + "; " + cmp.Or(near, "none were recorded"), true
}

// nearMisses returns a phrase that names the recorded hints whose names resemble those of hints that the oracle
// needs and the history lacks. It returns "" if there are none.
func (u oracleUse) nearMisses() string {
	others := slices.DeleteFunc(u.view.Hints.Names(), func(name string) bool { return slices.Contains(u.Hints, name) })
	var pairs []string
	for _, name := range u.Hints {
		if near := suggest.Closest(name, others); near != "" && u.view.Hints[name] == nil {
			pairs = append(pairs, fmt.Sprintf("%q instead of %q", near, name))
		}
	}
	if pairs == nil {
		return ""
	}
	return "the history has " + strings.Join(pairs, ", ")
}

// hintSamples lists up to six of the hints that ops have, each with one value, or returns "". The value lets the user
// see a wrong type, such as a string in place of a number.
func (u oracleUse) hintSamples(ops []int32) string {
	var samples []string
	for _, name := range u.view.Hints.Names() {
		if text, found := sampleValue(u.view.Hints[name], ops); found && len(samples) < 6 {
			samples = append(samples, fmt.Sprintf("%s=%.30s", name, text))
		}
	}
	return strings.Join(samples, ", ")
}

// sampleValue returns the first value that one of ops has in column, whether or not an oracle can use it.
func sampleValue(column *history.Column, ops []int32) (text string, found bool) {
	for _, x := range ops {
		if value, unusable := column.Unusable(x); unusable {
			return hintText(value, 25), true
		}
		if text, isString := column.Str(x); isString {
			return strconv.Quote(text), true
		}
		if text, found := column.Text(x); found {
			return text, true
		}
	}
	return "", false
}

// HintClock returns the clock of s, if s orders operations by numbers from their hints. Otherwise it returns nil.
func HintClock(s order.Source) *order.Clock {
	if c, ok := s.Relation.(*order.Clock); ok && s.Hint && !s.RepeatsRealTime() {
		return c
	}
	return nil
}

// noteUseOfHints tells the user whether hints showed which version each read saw.
func (q *Question) noteUseOfHints(v *spec.Verdict) {
	placing, others := q.UsedOracles(func(clock *order.Clock, x int32) bool {
		return q.Subject.View.Read[x] && clock.Out[x] != order.OutNever
	})
	switch {
	case placing != nil:
		names := phrase.And(append(placing, others...))
		remark.HintsUsed.Note(v, "hints were used to tell which version each read saw (oracle "+names+")")
	case others != nil:
		remark.HintsUsed.Note(v, "hints were used to order operations (oracle "+phrase.And(others)+")")
	default:
		remark.NoHintsUsed.Note(v, "no hints were used, so Pinyon inferred from values and times which version each read saw")
	}
}

// UsedOracles returns the names of the oracles that found hints from which they made hard order. with has those
// that made a clock for which places(clock, x) is true of some operation x, and others has the rest.
func (q *Question) UsedOracles(places func(*order.Clock, int32) bool) (with, others []string) {
	placing := func(s order.Source) bool {
		clock := HintClock(s)
		return clock != nil && slices.ContainsFunc(q.Whole, func(x int32) bool { return places(clock, x) })
	}
	for _, u := range q.oracleUses {
		// Leave out an oracle that found no hints, or made only soft order.
		if _, unused := u.describeUnused(q.Whole); unused || u.onlySoft {
			continue
		}
		if slices.ContainsFunc(u.hard, placing) {
			with = append(with, u.Name)
		} else {
			others = append(others, u.Name)
		}
	}
	return with, others
}
