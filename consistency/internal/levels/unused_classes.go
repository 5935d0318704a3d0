package levels

// This file finds the classes of a level file that have no operation. The usual cause is a wrong name in a condition,
// which silently gives the intended operations the promise of another class.

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// UnusedClass describes a class that has no operation.
type UnusedClass struct {
	Name string // such as "class 2 of level cached-reads"
	Why  string // follows the word "because"
	// OthersAllowMore says that some operation which may have been meant for the class was held to less than it
	// promises, and OthersAllowLess that some such operation was held to more.
	OthersAllowMore, OthersAllowLess bool
}

// UnusedClasses returns the classes that have no operation of v, if l comes from a file.
func (l Level) UnusedClasses(v *history.View) (unused []UnusedClass) {
	if l.file == nil || v.N == 0 {
		return nil
	}
	conditions := l.file.conditionsOn(v)
	classOf := algo.Map(v.Positions(), func(x int32) int { return firstMatch(conditions, x) })
	for class := range conditions {
		if !slices.Contains(classOf, class) {
			unused = append(unused, l.file.describeUnused(v, class, classOf))
		}
	}
	return unused
}

// describeUnused describes an unused class. classOf has the firstMatch of each operation.
func (f *levelFile) describeUnused(v *history.View, class int, classOf []int) UnusedClass {
	when := f.conditionsOn(v)[class]
	u := UnusedClass{Name: fmt.Sprintf("class %d of level %s", class+1, f.name)}
	condition := phrase.Printable(strings.Join(strings.Fields(when.Text), " "))
	satisfies := func(x int32) bool { return isTrueOf(when, x) }
	mayBeMeant := satisfies
	u.Why = "an earlier class takes each one that satisfies " + condition
	if !slices.ContainsFunc(v.Positions(), satisfies) {
		// An earlier class would keep its operations, whatever the condition of this one.
		mayBeMeant = func(x int32) bool { return classOf[x] > class }
		u.Why = "none satisfies " + condition
		if samples := when.Samples(); samples != nil {
			u.Why += " (in this history, " + strings.Join(samples, "; ") + ")"
		}
	}
	for x := range int32(v.N) {
		if !mayBeMeant(x) {
			continue
		}
		isRead := v.Read != nil && v.Read[x]
		intended := leewayOf(f.entitlementOf(class), isRead)
		given := leewayOf(f.entitlementOf(classOf[x]), isRead)
		u.OthersAllowMore = u.OthersAllowMore || given.exceeds(intended)
		u.OthersAllowLess = u.OthersAllowLess || intended.exceeds(given)
	}
	return u
}

// leeway is what an entitlement allows an operation that linearizability does not.
type leeway struct {
	time, versions uint64 // how far it may lag; a negative bound, which means no limit, converts to a huge number
	mayBeLate      bool   // it may take effect after its return
	// These say that it may come before an earlier read of its session and key, an earlier write, or any other operation
	// of its session.
	mayPassReads, mayPassWrites, mayLeaveSession bool
}

func leewayOf(e Entitlement, isRead bool) leeway {
	if p, hasPromise := e.Promised(); hasPromise && isRead {
		return leeway{
			time: uint64(p.Bound.Time), versions: uint64(p.Bound.Versions),
			mayPassReads: !p.MonotonicReads, mayPassWrites: !p.ReadYourWrites, mayLeaveSession: true,
		}
	}
	l := leeway{mayPassReads: e.Sessionless, mayPassWrites: e.Sessionless, mayLeaveSession: e.Sessionless}
	if early, isEarly := e.EarlyRead(isRead); isEarly {
		l.time = uint64(early)
		l.versions = math.MaxUint64
	}
	if e.Untimed {
		l.time = math.MaxUint64
		l.versions = math.MaxUint64
		l.mayBeLate = true
	}
	return l
}

// exceeds reports whether l allows something that other does not.
func (l leeway) exceeds(other leeway) bool {
	return l.time > other.time || l.versions > other.versions || l.mayBeLate && !other.mayBeLate ||
		l.mayPassReads && !other.mayPassReads || l.mayPassWrites && !other.mayPassWrites ||
		l.mayLeaveSession && !other.mayLeaveSession
}
