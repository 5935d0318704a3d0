package models

// This file tracks the size of a file for the model extent. The bytes (extent.go) cannot show it, because a hole and
// the end of the file both count as zeros there.
//
// The size is often not known exactly: the file may be older than the recording, and a fallocate may or may not extend
// it. So the state has a range of sizes. As with the bytes, the changes that a crash may undo are kept apart, and what a
// read has seen is durable.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/internal/algo"
)

// sizeRange is the sizes from least to most, both included. most is noEnd if there is no upper bound.
type sizeRange struct{ least, most int64 }

func exactSize(n int64) sizeRange { return sizeRange{least: n, most: n} }

// joined returns the smallest range that includes r and other.
func (r sizeRange) joined(other sizeRange) sizeRange {
	return sizeRange{least: min(r.least, other.least), most: max(r.most, other.most)}
}

// resize is what an operation does to the size: it raises it to floor, or lowers it to ceiling. A write has its end as
// the floor, and no ceiling. A truncation has the new size as both.
type resize struct{ floor, ceiling sizeRange }

// resizeOf returns the effect of a write, a truncation or a fallocate.
func resizeOf(in *extentIn) resize {
	r := resize{ceiling: exactSize(noEnd)}
	switch {
	case in.f == "truncate":
		r = resize{floor: exactSize(in.From), ceiling: exactSize(in.From)}
	case in.From == in.To: // a write of no bytes does not extend the file
	case in.f == "fallocate": // it may have been asked to keep the size
		r.floor.most = in.To
	default:
		r.floor = exactSize(in.To)
	}
	return r
}

// apply returns the sizes that may follow the sizes before.
func (r resize) apply(before sizeRange) sizeRange {
	return sizeRange{
		least: min(max(before.least, r.floor.least), r.ceiling.least),
		most:  min(max(before.most, r.floor.most), r.ceiling.most),
	}
}

// then returns the effect of r followed by next.
func (r resize) then(next resize) resize {
	return resize{floor: next.apply(r.floor), ceiling: next.apply(r.ceiling)}
}

// unsyncedResize is one or more changes of the size that the next crash of their node, or of their client, may undo.
type unsyncedResize struct {
	resize // the effect if all of them survive
	// If only some survive, they may lower the size to reach.least, or raise it to reach.most.
	reach sizeRange
	node  string
	crash *crash
}

// fileSize is the part of the state of extent that is about the size.
type fileSize struct {
	// The bounds on the size that no crash can undo. mostBelowEnd is noEnd less the upper bound, so that the zero
	// fileSize knows nothing.
	least, mostBelowEnd int64
	unsynced            List[unsyncedResize] // oldest first
}

// newFileSize returns the state with a durable range of sizes, and unsynced changes on top of it. It leaves out the
// changes that can make no difference, so that equal states look the same.
func newFileSize(durable sizeRange, unsynced []unsyncedResize) fileSize {
	s := fileSize{least: durable.least, mostBelowEnd: noEnd - durable.most}
	possible := durable
	for _, change := range unsynced {
		if possible.least < change.reach.most || change.reach.least < possible.most {
			s.unsynced = s.unsynced.push(change)
			possible = possible.joined(change.reach)
		}
	}
	return s
}

func (s fileSize) durable() sizeRange { return sizeRange{least: s.least, most: noEnd - s.mostBelowEnd} }

// withDurable returns s after a change that no crash can undo. The change holds whichever of the unsynced ones survive,
// so it becomes a part of each.
func (s fileSize) withDurable(r resize) fileSize {
	unsynced := s.unsynced.Slice()
	for i := range unsynced {
		unsynced[i].resize = unsynced[i].then(r)
		unsynced[i].reach = r.apply(unsynced[i].reach)
	}
	return newFileSize(r.apply(s.durable()), unsynced)
}

// after returns s after a write, a truncation or a fallocate.
func (s fileSize) after(in *extentIn) fileSize {
	r := resizeOf(in)
	if in.crash == nil || in.f == "fallocate" {
		return s.withDurable(r)
	}
	reach := sizeRange{least: r.ceiling.least, most: r.floor.most}
	// Adjacent changes with one crash are merged, so that the list stays short. The order of the writes since the last
	// truncation does not matter, so a write is adjacent to all of them, and to that truncation. They are also sorted,
	// so that the search does not tell their orders apart.
	unsynced := s.unsynced.Slice()
	firstWrite := len(unsynced)
	for in.f == "write" && firstWrite > 0 && unsynced[firstWrite-1].ceiling.least == noEnd {
		firstWrite--
	}
	adjacent := unsynced[max(0, firstWrite-1):]
	sharesCrash := func(other unsyncedResize) bool { return other.node == in.node && other.crash == in.crash }
	if i := slices.IndexFunc(adjacent, sharesCrash); i >= 0 {
		adjacent[i].resize = adjacent[i].then(r)
		adjacent[i].reach = adjacent[i].reach.joined(reach)
	} else {
		unsynced = append(unsynced, unsyncedResize{resize: r, reach: reach, node: in.node, crash: in.crash})
	}
	algo.SortStableFunc(unsynced[firstWrite:], func(a, b unsyncedResize) int {
		return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.crash.at, b.crash.at))
	})
	return newFileSize(s.durable(), unsynced)
}

// sync returns s after a successful fsync, which makes durable what its node has changed since it last started.
func (s fileSize) sync(in *extentIn) fileSize {
	next := newFileSize(s.durable(), nil)
	for _, change := range s.unsynced.Slice() {
		if change.node == in.node && in.latestCall < change.crash.at {
			next = next.withDurable(change.resize)
		} else {
			next.unsynced = next.unsynced.push(change)
		}
	}
	return next
}

// read checks a read against the sizes that it may find, and returns s with what the read has shown. Data shows that
// the file reaches at least as far. A short read shows that it reaches no further.
func (s fileSize) read(read *byteRun) (fileSize, refusal) {
	possible := s.durable()
	for _, change := range s.unsynced.Slice() {
		if read.operation.mayMiss(change.node, change.crash) {
			possible = possible.joined(change.reach)
		} else {
			possible = change.apply(possible)
		}
	}
	shown := sizeRange{most: noEnd}
	if read.data != "" {
		shown.least = read.dataEnd()
	}
	if read.To == noEnd {
		shown.most = read.dataEnd()
	}
	switch {
	case shown.least > possible.most:
		return s, refuse("wrong size: it found data at offset %d, but the size of the file was %s",
			max(possible.most, read.From), possible)
	case shown.most < possible.least:
		return s, refuse("wrong size: it found nothing at offset %d, but the size of the file was %s",
			shown.most, possible)
	}
	return s.withDurable(resize{floor: exactSize(shown.least), ceiling: exactSize(shown.most)}), nil
}

// String writes the range for a message.
func (r sizeRange) String() string {
	switch r.most {
	case r.least:
		return fmt.Sprint(r.least)
	case noEnd:
		return fmt.Sprint("at least ", r.least)
	}
	return fmt.Sprintf("between %d and %d", r.least, r.most)
}
