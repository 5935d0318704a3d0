package checks

// This file keeps the write with which a run tests recovery (awaitWrite) from hiding a lost write. Once a register has
// been overwritten, no final read can show that it had lost its value before.
//
// A workload that retires its keys simply writes to a fresh one. Any other must reuse a key, and prefers one whose
// acknowledged writes all nodes show. If there is none, the run waits, overwrites a key all the same, and says so.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// overwriteGuard decides which registers may be overwritten. A nil *overwriteGuard permits all.
type overwriteGuard struct {
	*Checks
	book *writeBook
	// The guard gives in at the time until, but not before it has refused minRounds times, so that a stall of this
	// machine cannot use up the wait.
	until    int64
	refusals int

	overwritten map[history.Value]bool // by key
	hidden      int                    // the acknowledged writes that no node showed before they were overwritten
	unread      int                    // the keys with acknowledged writes that no node could read before that
}

// protectRegisters prepares for the writes that test recovery. It returns nil if they need no guard.
func (r *recoveryWait) protectRegisters() *overwriteGuard {
	if workload.ModelEntry(r.Work.Claim.Model).Traits.Retention != traits.KeepsLatest {
		return nil
	}
	if r.Work.RetireKeys() {
		return nil
	}
	// If reads must be fresh, the read before the write is itself a violation when the value is lost.
	if r.readsAreFresh() || !r.Work.MayOverwrite() {
		return nil
	}
	book, _ := r.readWrites() // lossCheck reports why there is none
	if book == nil {
		return nil
	}
	// The write still needs its share of the time to recover.
	wait := (r.deadline - r.began) / 2
	if r.Promises.MayLoseWrites {
		wait = min(wait, int64(convergenceGrace))
	}
	return &overwriteGuard{Checks: r.Checks, book: book, until: r.began + wait, overwritten: map[history.Value]bool{}}
}

// permits reports whether a key may be overwritten now, and assumes that it then is. states has what each node has just
// returned for the key, or Absent if its read failed.
func (g *overwriteGuard) permits(key history.Value, states []history.Value) bool {
	if g == nil || g.overwritten[key] {
		return true
	}
	entry := g.book.key(key.Label())
	acknowledged := entry.Acknowledged()
	if entry.Opaque || len(acknowledged) == 0 {
		return true
	}
	states = slices.DeleteFunc(states, func(state history.Value) bool { return state == history.Absent })
	missing := slices.Clone(acknowledged)
	// It is not enough that one node has the writes, since that may be a deposed primary which will roll them back.
	allShow := true
	for _, state := range states {
		accounts := entry.AccountsFor(state, g.book.precedes)
		allShow = allShow && algo.All(acknowledged, accounts)
		missing = slices.DeleteFunc(missing, accounts)
	}
	if !allShow && (g.refusals < minRounds || g.Clock.Now() < g.until) {
		g.refusals++
		return false
	}
	g.overwritten[key] = true
	if len(states) == 0 {
		g.unread++
	} else {
		g.hidden += len(missing)
	}
	return true
}

// conclude adds to found what the writes may have hidden. That is no proof of a loss, because some stores apply
// earlier writes only once a new one is committed. But a store that may not lose writes cannot pass with such a doubt.
func (g *overwriteGuard) conclude(found *Findings) {
	if g == nil {
		return
	}
	if g.unread > 0 {
		g.noteUnchecked(found, g.Promises.Durable, "in "+phrase.Count(g.unread, "key")+
			" that no node could read before Pinyon wrote there to test recovery")
	}
	if g.hidden == 0 {
		return
	}
	remark.WritesMissing.ExcusedIf(g.mayLoseWrites()).Warn(found,
		phrase.Count(g.hidden, "acknowledged write")+" may be lost",
		"no node showed the latest value before Pinyon overwrote it to test recovery")
}
