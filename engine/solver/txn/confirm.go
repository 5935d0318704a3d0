package txn

// This file checks the commit order of a pass a second time, so that a bug in the search gives
// "unknown" rather than a wrong pass. The plan (package plan) calls it. It replays the order on the
// steps of the model. With the search that found the order it shares only two containers: a
// versions.Table, and the Table of package rows, which holds the current rows and says which of them a
// scan would return. It takes about linear time.
//
// A place is an index in the commit order. A snapshot is given as a place too: it holds all commits
// before that place. The replay keeps every version of each cell, and finds for each transaction
// the latest snapshot in which all its reads get their results. For example, the commits at places
// 2 and 5 write x = 1 and x = 2. A transaction at place 7 that read 1 has the snapshot 5. That is
// fine at Snapshot, unless it writes x itself, but Serializable requires the snapshot 7. The latest
// snapshot is always the best, since a level only limits how old a snapshot may be.

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn/internal/rows"
	"pinyon/engine/solver/txn/internal/versions"
	"pinyon/engine/spec"
)

// Confirm returns nil if every read returned a version that was committed before its transaction.
// From Prefix on, all reads of a transaction must also fit one snapshot that the level allows.
// Below Prefix, it is left to package verify to check which of the earlier versions a read had to
// see. The caller checks that the commits obey hard order.
func (p Problem) Confirm(commits []int32) error {
	err := p.confirm(commits)
	if err != nil {
		// The order may rely on pending deletes that found no row. In q these are reads (deletes.go).
		if q, ok := p.withEmptyDeletes(); ok {
			return q.confirm(commits)
		}
	}
	return err
}

// confirm is Confirm with the steps as they are.
func (p Problem) confirm(commits []int32) error {
	if p.Strength == ReadUncommitted {
		return nil
	}
	if p.Strength < Prefix {
		if table := versions.NewTable(p.Uses, versions.Dense); table != nil {
			return p.confirmCommitted(commits, table)
		}
	}
	snapshots := make([]int32, len(commits))
	c := p.newConfirmation(commits)
	for at, x := range commits {
		p.Budget.Check()
		snapshots[at] = c.commit(int32(at))
		if snapshots[at] < 0 {
			return fmt.Errorf("transaction %d cannot have read what it returned", x)
		}
	}
	for _, s := range p.Rules.Hard {
		if p.Strength < Prefix || s.Hint && !s.SaysWhatReadsSaw() {
			continue
		}
		// A transaction that need not see its predecessors counts as having the latest snapshot.
		bound := slices.Clone(snapshots)
		for at, x := range commits {
			if bound[at] < int32(at) && !p.Strength.FillsSnapshot(&s, x) {
				bound[at] = int32(at)
			}
		}
		if snapshotLacksPredecessor(s.Relation, commits, bound, len(p.Uses.Steps)) {
			return errors.New("a snapshot lacks a transaction that precedes it")
		}
	}
	return nil
}

// confirmCommitted is confirm for plain registers below Prefix. Any committed value will do there, so
// the versions so far, which it collects in the empty table committed, take the place of the timelines.
func (p Problem) confirmCommitted(commits []int32, committed *versions.Table) error {
	// By cell, the step of the current transaction's latest write.
	latest := make([]cellMark, len(p.Uses.Key))
	for _, x := range commits {
		p.Budget.Check()
		steps := p.Uses.Steps[x]
		for i := range steps {
			s := &steps[i]
			legal := true
			if s.Kind == spec.CellWrite {
				latest[s.Cell] = newMark(x, int32(i))
			} else if write, own := latest[s.Cell].get(x); own {
				legal = s.Value == steps[write].Value
			} else {
				legal = committed.Has(s) || s.Value == p.Uses.Initial[s.Cell]
			}
			if !legal {
				return fmt.Errorf("transaction %d cannot have read a value that it returned", x)
			}
		}
		for i := range steps {
			if s := &steps[i]; latest[s.Cell] == newMark(x, int32(i)) {
				committed.Add(s, x)
			}
		}
	}
	return nil
}

// confirmation is the replay of a commit order.
type confirmation struct {
	problem Problem
	commits []int32
	cells   []timeline
	// table has the current rows. It is nil without scans.
	table *rows.Table
	// reads and misses are those of the current transaction.
	reads, misses []replayedRead
	// scans has the indexes of the current transaction's steps that scan.
	scans []int
}

// newConfirmation returns a replay that has performed none of the commits yet.
func (p Problem) newConfirmation(commits []int32) *confirmation {
	cells := make([]timeline, len(p.Uses.Key))
	for i, initial := range p.Uses.Initial {
		elems, _ := initial.Elems()
		cells[i] = timeline{elems: slices.Clip(elems), numbers: p.Uses.Numbers}
		cells[i].versions = []cellVersion{{place: -1, size: len(elems), value: cells[i].normalize(initial)}}
	}
	// The table counts its work in the new int64, which nothing here reads.
	return &confirmation{problem: p, commits: commits, cells: cells, table: rows.NewTable(p.Uses, new(int64))}
}

// perform applies the updates of the transaction at a place, and collects its reads, misses and scans. It returns the
// oldest snapshot that its updates allow. isPossible is false if no table gives one of its scans its rows.
func (c *confirmation) perform(place int32) (oldest int32, isPossible bool) {
	steps := c.problem.Uses.Steps[c.commits[place]]
	c.reads = c.reads[:0]
	c.misses = c.misses[:0]
	c.scans = c.scans[:0]
	for i := range steps {
		switch s := &steps[i]; {
		case s.Kind == spec.CellScan && c.problem.Uses.ScanOf(s).Fault != "":
			return 0, false
		case s.Kind == spec.CellScan:
			scan := c.problem.Uses.ScanOf(s)
			// These are the rows that match now, other than those that the scan returned.
			for cell := range c.table.Rows(scan, scan.Found) {
				c.misses = append(c.misses, c.miss(scan, cell, place))
			}
			c.scans = append(c.scans, i)
		case !s.Kind.Updates():
			c.reads = append(c.reads, c.cells[s.Cell].newRead(s, place))
		default:
			replaced := c.cells[s.Cell].update(s, place)
			if c.problem.Strength == Snapshot {
				// The first committer wins: the snapshot must hold the version that this write
				// replaces.
				oldest = max(oldest, replaced+1)
			}
			c.table.Set(s.Cell, s.Value)
		}
	}
	return oldest, true
}

// commit performs the transaction at a place. It returns the latest snapshot that explains its
// reads, or -1 if the level allows none.
func (c *confirmation) commit(place int32) (snapshot int32) {
	// oldest is the oldest snapshot that the level allows.
	oldest, isPossible := c.perform(place)
	if !isPossible {
		return -1
	}
	if c.problem.Strength >= Repeatable {
		oldest = place
	}
	oneSnapshot := c.problem.Strength >= Prefix
	// At Repeatable, each miss may have a snapshot of its own, so oneSnapshot is false for them.
	if c.problem.Strength != Repeatable {
		c.reads = append(c.reads, c.misses...)
	} else if newestSnapshot(c.misses, place, false) < 0 {
		return -1
	}
	snapshot = newestSnapshot(c.reads, place, oneSnapshot)
	// So far the misses cover the rows that exist now. A row that a commit after the snapshot
	// changed may exist in the snapshot, so it needs a miss too, which may move the snapshot
	// further back.
	for at := place - 1; len(c.scans) > 0 && at >= snapshot && snapshot >= oldest; at-- {
		if c.addMisses(place, at) {
			snapshot = newestSnapshot(c.reads, place, oneSnapshot)
		}
	}
	if snapshot < oldest {
		return -1
	}
	return snapshot
}

// miss returns the read of a cell that the scan s, by the transaction at place, did not return.
func (c *confirmation) miss(s *spec.Scan, cell, place int32) replayedRead {
	// A miss has no step.
	r := c.cells[cell].newRead(nil, place)
	r.fits = func(v history.Value) bool { return !s.Range.Matches(c.problem.Uses.Key[cell], v) }
	return r
}

// addMisses adds to c.reads the misses, by the transaction at place, of the cells that the commit
// at the place earlier wrote. It reports whether there are any.
func (c *confirmation) addMisses(place, earlier int32) bool {
	steps := c.problem.Uses.Steps[c.commits[place]]
	known := len(c.reads)
	for _, w := range c.problem.Uses.Steps[c.commits[earlier]] {
		rewrites := func(s spec.CellUse) bool { return s.Cell == w.Cell && s.Kind.Updates() }
		for k := 0; k < len(c.scans) && w.Kind.Updates(); k++ {
			if i := c.scans[k]; c.problem.Uses.Misses(c.problem.Uses.ScanOf(&steps[i]), w.Cell) &&
				!slices.ContainsFunc(steps[:i], rewrites) {
				r := c.miss(c.problem.Uses.ScanOf(&steps[i]), w.Cell, place)
				// If the transaction writes this cell, it does so only after the scan.
				r.own.overwritten = false
				c.reads = append(c.reads, r)
			}
		}
	}
	return len(c.reads) > known
}

// newestSnapshot returns the latest snapshot up to place that fits all reads, or -1. It goes round
// the reads, and moves the snapshot back until all agree. Without oneSnapshot, each read may have a
// snapshot of its own, and the result is place or -1.
func newestSnapshot(reads []replayedRead, place int32, oneSnapshot bool) int32 {
	for i, agreed := 0, 0; agreed < len(reads); i = (i + 1) % len(reads) {
		switch fits := reads[i].newest(place); {
		case fits < 0:
			return -1
		case fits < place && oneSnapshot:
			place = fits
			agreed = 1
		default:
			agreed++
		}
	}
	return place
}

// snapshotLacksPredecessor reports whether the hard order r puts some commit before a transaction
// whose snapshot lacks that commit. snapshots is indexed by place, and n is the number of
// transactions.
func snapshotLacksPredecessor(r order.Relation, commits, snapshots []int32, n int) bool {
	places := order.Places(commits, n)
	if e, ok := r.(*order.Edges); ok {
		return slices.ContainsFunc(commits, func(a int32) bool {
			return slices.ContainsFunc(e.To[a], func(b int32) bool {
				return places[b] >= 0 && places[a] >= snapshots[places[b]]
			})
		})
	}
	c := r.(*order.Clock)
	// Linked lists of the places that have each snapshot s: first[s], next[first[s]], and so on
	// until -1.
	first := slices.Repeat([]int32{-1}, len(commits))
	next := make([]int32, len(commits))
	for at, s := range snapshots {
		next[at] = first[s]
		first[s] = int32(at)
	}
	// By group of the clock: among the commits from place s on, which snapshot s lacks, the one
	// that ends first.
	soonest := map[int32]int32{}
	for s, x := range slices.Backward(commits) {
		if a, ok := soonest[c.GroupOf(x)]; !ok || c.Out[x] < c.Out[a] {
			soonest[c.GroupOf(x)] = x
		}
		for at := first[s]; at >= 0; at = next[at] {
			if c.Precedes(soonest[c.GroupOf(commits[at])], commits[at]) {
				return true
			}
		}
	}
	return false
}

// timeline has the versions of one cell, in commit order.
type timeline struct {
	versions []cellVersion
	// elems has the elements of a list or set, in commit order. Each version holds a prefix of
	// them.
	elems []history.Value
	// numbers says that null counts as 0.
	numbers bool
	// index lists, by value, the indexes in versions for a register, or in elems for a set. It is
	// filled on demand.
	index map[history.Value][]int
	// indexed is how many versions or elements index covers so far.
	indexed int
}

// cellVersion is a cell as the commit at a place left it. The place of the initial state is -1.
type cellVersion struct {
	place int32
	// overwritten says that the commit wrote the value, so that it does not depend on the version
	// before.
	overwritten bool
	// size is the number of elements of a list or set.
	size  int
	value history.Value
}

// normalize returns 0 for null if the cells are numbers, and otherwise v.
func (c *timeline) normalize(v history.Value) history.Value {
	if c.numbers && v == history.Null {
		return history.Int(0)
	}
	return v
}

// number returns v as an integer, or 0.
func number(v history.Value) int64 { n, _ := v.Int64(); return n }

// update applies a step of the commit at place. It returns the place of the version that
// this commit replaces.
func (c *timeline) update(s *spec.CellUse, place int32) (replaced int32) {
	if last := c.versions[len(c.versions)-1]; last.place != place {
		c.versions = append(c.versions, cellVersion{place: place, size: last.size, value: last.value})
	}
	switch v := &c.versions[len(c.versions)-1]; s.Kind {
	case spec.CellWrite:
		v.value = c.normalize(s.Value)
		v.overwritten = true
	case spec.CellAdd:
		v.value = history.Int(number(v.value) + number(s.Value))
	default:
		c.elems = append(c.elems, s.Value)
		v.size++
	}
	return c.versions[len(c.versions)-2].place
}

// find returns the entries of the index for v. It first extends the index to n entries; at returns
// the value of entry i.
func (c *timeline) find(v history.Value, n int, at func(i int) history.Value) []int {
	if c.index == nil {
		c.index = map[history.Value][]int{}
	}
	for ; c.indexed < n; c.indexed++ {
		c.index[at(c.indexed)] = append(c.index[at(c.indexed)], c.indexed)
	}
	return c.index[v]
}

// replayedRead is a read whose result is looked up in the versions of its cell.
type replayedRead struct {
	*spec.CellUse
	cell *timeline
	// base is the latest version before the transaction, and own is what the transaction's updates
	// had made of it by the time of the read.
	base, own cellVersion
	// fits is set only for a miss, which has no step. It reports whether the scan would leave out a
	// row with this value.
	fits func(history.Value) bool
}

// newRead returns the read for the step s of the transaction at place, at the current point of the
// replay.
func (c *timeline) newRead(s *spec.CellUse, place int32) replayedRead {
	n := len(c.versions) - 1
	if c.versions[n].place == place {
		return replayedRead{CellUse: s, cell: c, base: c.versions[n-1], own: c.versions[n]}
	}
	r := replayedRead{CellUse: s, cell: c, base: c.versions[n], own: c.versions[n]}
	r.own.overwritten = false
	return r
}

// newest returns the latest snapshot up to place in which r gets its result, or -1.
func (r *replayedRead) newest(place int32) int32 {
	versions := r.cell.versions
	last := len(versions) - 1
	if versions[last].place >= place {
		last = sort.Search(last, func(i int) bool { return versions[i].place >= place }) - 1
	}
	switch i := r.newestVersion(last); {
	case i < 0:
		return -1
	case i < last:
		return versions[i+1].place
	}
	return place
}

// newestVersion returns the index of the latest version, up to the index last, that r can have
// read, or -1.
func (r *replayedRead) newestVersion(last int) int {
	if r.fits != nil {
		for last >= 0 && (r.own.overwritten || !r.fits(r.cell.versions[last].value)) {
			last--
		}
		return last
	}
	c := r.cell
	value := r.cell.normalize(r.Value)
	if r.Kind != spec.CellRead {
		// A list or set: its size, less the transaction's own elements, determines the version.
		size := len(r.List) - (r.own.size - r.base.size)
		i := sort.Search(last+1, func(i int) bool { return c.versions[i].size > size }) - 1
		if i >= 0 && c.versions[i].size == size && r.hasElements(size) {
			return i
		}
		return -1
	}
	// A register or a number. What the transaction itself added is not part of the version.
	if added := number(r.own.value) - number(r.base.value); added != 0 && !r.own.overwritten {
		value = history.Int(number(value) - added)
	}
	switch {
	case r.own.overwritten && value != r.own.value:
		return -1
	case r.own.overwritten || value == c.versions[last].value:
		return last
	}
	found := c.find(value, last, func(i int) history.Value { return c.versions[i].value })
	if n := sort.SearchInts(found, last); n > 0 {
		return found[n-1]
	}
	return -1
}

// hasElements reports whether r returned the first size elements of the cell, and those that its
// own transaction added. An append extends the latest version, so in a list nothing can lie between
// the two.
func (r *replayedRead) hasElements(size int) bool {
	c := r.cell
	if r.Kind == spec.CellReadList {
		return (size == r.base.size || r.own.size == r.base.size) && slices.Equal(r.List, c.elems[:len(r.List)])
	}
	return !slices.ContainsFunc(r.List, func(v history.Value) bool {
		at := c.find(v, len(c.elems), func(i int) history.Value { return c.elems[i] })
		return at == nil || at[0] >= size && (at[0] < r.base.size || at[0] >= r.own.size)
	})
}
