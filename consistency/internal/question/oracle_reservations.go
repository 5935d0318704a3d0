package question

// This file says which hints and rules of an oracle had no part in a check.

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// reservation returns a Reservation about the oracle. what has a %s for its name.
func (u oracleUse) reservation(warning remark.Kind, what, why string) Reservation {
	return Reservation{
		Warning: warning.OfOracle(u.Name), Kind: spec.ClauseHints, Name: u.Name, What: fmt.Sprintf(what, u.Name), Why: why,
	}
}

// unusedHints returns a reservation for each kind of operation that an oracle does not order, and for each part of the
// oracle that never applies.
func (q *Question) unusedHints() (list []Reservation) {
	for _, u := range q.oracleUses {
		for _, omission := range u.omissions {
			warning := remark.OracleIncomplete.About(omission.statement)
			if omission.statement == order.GapsStatement {
				warning = remark.GapsUnusable
				isStated := func(s order.Statement) bool { return s.Name == order.GapsStatement && !s.IsOptional }
				if !slices.ContainsFunc(u.Statements, isStated) {
					warning = warning.Excused()
				}
			}
			r := u.reservation(warning, "oracle %s was not applied in full", omission.why)
			r.Statement = omission.statement
			list = append(list, r)
		}
		list = append(list, algo.Map(u.gaps, u.aboutGap)...)
		list = append(list, u.aboutLostHints(q.Whole)...)
		for _, unused := range u.unused {
			r := u.reservation(remark.RuleNeverApplies.About(unused.Rule), "oracle %s"+order.NeverApplies, unused.Why)
			r.What = unused.Rule + " of " + r.What
			r.Statement = unused.Statement
			list = append(list, r)
		}
	}
	return append(list, q.readHintsLeftOut()...)
}

func (u oracleUse) aboutGap(gap order.Gap) Reservation {
	kind := "write"
	if gap.Reads {
		kind = "read"
	}
	ops := slices.DeleteFunc(slices.Clone(u.view.Positions()), func(x int32) bool { return u.view.Read[x] != gap.Reads })
	recorded := "they have no hints"
	if samples := u.hintSamples(ops); samples != "" {
		recorded = "they have hints such as " + samples
	}
	return u.reservation(remark.OperationsUnordered.About(kind), "oracle %s orders no "+kind,
		fmt.Sprintf("%ss need %s, but %s", kind, gap.Needs, recorded))
}

// unusableHints returns a reservation for each hint that an oracle reads, and that some operation has in a form that it
// cannot use. It shows the first such value.
func (q *Question) unusableHints() (list []Reservation) {
	for _, u := range q.oracleUses {
		for _, hint := range u.unreadableHints(q.Whole) {
			r := u.reservation(remark.HintUnreadable.About(hint.Name), "oracle %s cannot use some values of the hint ",
				hint.At(whereHintsAre(q.Subject, hint.Op)))
			r.What += hint.Name
			r.Advice = hint.Advice
			list = append(list, r)
		}
	}
	return list
}

// unreadableHints returns the first value of each hint that the oracle takes for missing, among those of ops.
func (u oracleUse) unreadableHints(ops []int32) (hints []order.UnreadableHint) {
	if u.ChecksHints {
		return algo.Map(u.unreadable, func(hint order.UnreadableHint) order.UnreadableHint {
			if value, unusable := u.view.Hints[hint.Name].Unusable(hint.Op); unusable && hint.Problem == "" {
				hint.Problem = whyUnusable(value)
			}
			return hint
		})
	}
	for _, name := range u.Hints {
		column := u.view.Hints[name]
		for _, op := range ops {
			if value, unusable := column.Unusable(op); unusable {
				hints = append(hints, order.UnreadableHint{
					Op: op, Name: name, Value: hintText(value, 80), Problem: whyUnusable(value),
					Advice: "Record numbers as integers that fit in 64 bits",
				})
				break
			}
		}
	}
	return hints
}

// withLineOfHint adds the place in the file to an error of the oracle o, if that is about an unreadable hint.
func withLineOfHint(s *spec.Subject, o *order.Oracle, err error) error {
	var hint *order.UnreadableHint
	if !errors.As(err, &hint) {
		return err
	}
	return &history.Error{Msg: fmt.Sprintf("oracle %s: %s. %s", o.Name, hint.At(whereHintsAre(s, hint.Op)), hint.Advice)}
}

// whereHintsAre names operation x and its line. It adds the line of the completion, which usually has the hints, if
// that is another one.
func whereHintsAre(s *spec.Subject, x int32) string {
	if origin, known := s.Origin(x); known && origin.DoneLine > origin.Line {
		return fmt.Sprintf("%s, completed on line %d,", s.Where(x), origin.DoneLine)
	}
	return s.Where(x)
}

// hintText returns the value of a hint for a message, shortened if it has more than maxLength characters.
func hintText(value history.Value, maxLength int) string {
	text := []rune(phrase.Printable(value.Text()))
	if len(text) > maxLength {
		return string(text[:maxLength]) + "..."
	}
	return string(text)
}

// whyUnusable says what is wrong with the value of a hint, as in "is a decimal".
func whyUnusable(value history.Value) string {
	describe := func(v history.Value) string {
		if v.Kind() == history.KindBigInt {
			return "an integer beyond 64 bits"
		}
		return v.Kind().String()
	}
	var parts []history.Value
	switch value.Kind() {
	case history.KindArray:
		parts, _ = value.Elems()
	case history.KindObject:
		members, _ := value.Members()
		for _, member := range members {
			parts = append(parts, member.Value)
		}
	}
	for _, part := range parts {
		if part.Kind() != history.KindInt {
			return "contains " + describe(part)
		}
	}
	return "is " + describe(value)
}
