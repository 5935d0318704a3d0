package story

// This file makes the links of a story, and states them in sentences.

import (
	"fmt"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Link is an arrow of the drawing: the operation From must come before To.
type Link struct {
	From, To   int32
	Source     scope.Source
	Why, Short string // the caption, which may contain wording.FromName and wording.ToName, and a briefer one
	Dependency string // "wr", "ww" or "rw" for a link by value between transactions
	Key        string // of the Dependency
	Steps      [2]int // the steps of From and To that it joins, counted from 1; 0 is the whole transaction
	Closes     bool   // it leads back, and makes the contradiction
	Supports   bool   // it is not in the cycle of transactions, but a link of the cycle follows from it
	Missed     bool   // a value link from a reader to an update that it did not see
}

// HardLink is the link of a, which precedes b.
func HardLink(sc *scope.Scope, a, b int32) Link {
	why := sc.Reason(a, b)
	switch scope.SourceOf(why) {
	case scope.RealTime:
		return RealTimeLink(sc, a, b)
	case scope.Session:
		return SessionLink(a, b, sc.Client(a))
	}
	return LinkBy(why, a, b)
}

// LinkBy is the link of a, which precedes b in a relation that gives its own reasons.
func LinkBy(why *order.Source, a, b int32) Link {
	source := scope.SourceOf(why)
	return Link{From: a, To: b, Source: source, Short: string(source),
		Why: wording.Clip(why.Name+": "+why.Why(a, b), 4*wording.MaxQuoted)}
}

// RealTimeLink is the link from a to b, which was called after a returned, whether or not the level orders the two.
func RealTimeLink(sc *scope.Scope, a, b int32) Link {
	gap := sc.Gap(a, b)
	return Link{From: a, To: b, Source: scope.RealTime, Short: gap + "later",
		Why: wording.ToName + " started " + gap + "after " + wording.FromName + " returned"}
}

// SessionLink is the link from a to b, which the same client ran later.
func SessionLink(a, b int32, client string) Link {
	return Link{From: a, To: b, Source: scope.Session, Short: "same client",
		Why: client + " ran " + wording.ToName + " after " + wording.FromName}
}

// ValueLink is the link from the write w to the operation x, which saw its value.
func ValueLink(w, x int32) Link {
	return Link{From: w, To: x, Source: scope.Value,
		Why: wording.ToName + " saw the value of " + wording.FromName, Short: "saw it"}
}

// Closing is the link from x back to the operation that its result contradicts.
func Closing(x, u int32, why string) Link {
	return Link{From: x, To: u, Source: scope.Value, Why: why, Short: "must come first", Closes: true, Missed: true}
}

// Close adds a Closing link. relation joins x and u in its caption, as "did not see" does in "but get did not see put".
func (s *Story) Close(x, u int32, relation string) {
	s.Links = append(s.Links, Closing(x, u, "but "+wording.FromName+" "+relation+" "+wording.ToName))
}

// Clause states a link, without a full stop.
func (s *Story) Clause(l Link) string {
	a, b := s.Ref(l.From), s.Ref(l.To)
	switch {
	case l.Source == scope.RealTime:
		return fmt.Sprintf("%s returned %sbefore %s was called", a, s.Explorer.Gap(l.From, l.To), b)
	case l.Source == scope.Session:
		return fmt.Sprintf("%s ran %s before %s", s.Explorer.Client(l.From), a, b)
	case l.Missed:
		return fmt.Sprintf("%s did not see %s", a, b)
	case l.Source == scope.Value:
		return fmt.Sprintf("%s saw %s", b, a)
	case l.Source == scope.Hinted:
		return fmt.Sprintf("The hints order %s before %s (oracle %s)", a, b, l.Why)
	}
	return fmt.Sprintf("The level puts %s before %s (%s)", a, b, l.Why)
}

// SayHidden states the links that a drawing in time does not show.
func (s *Story) SayHidden(links []Link) {
	for _, l := range links {
		if l.Source != scope.RealTime {
			s.Context = append(s.Context, s.Clause(l)+".")
		}
	}
}

// LinkInOrder links the operations by hard order, without the links that follow
// from others.
func (s *Story) LinkInOrder() {
	before := func(a, b int32) bool { return !opset.Has(s.Explorer.Core.InFlight, a) && s.Explorer.Precedes(a, b) }
	for _, a := range s.Ops {
		for _, b := range s.Ops {
			if before(a, b) && algo.All(s.Ops, func(m int32) bool { return !before(a, m) || !before(m, b) }) {
				s.Links = append(s.Links, HardLink(s.Explorer.Scope, a, b))
			}
		}
	}
}
