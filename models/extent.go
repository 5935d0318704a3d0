package models

// This file is the model extent: the bytes of one file in a distributed file system, with writes, reads, truncations
// and fsyncs from several nodes. extent_decode.go decodes its operations, and extent_size.go tracks the size.
//
// A read must return the latest write of each byte, with one exception: a write that was neither synced nor read may be
// lost if its node crashes. The model does not guess which writes a crash undid. It keeps the unsynced writes on top of
// the durable bytes, and lets the next read decide.
//
// For example, a file holds "aa", node n1 writes "b" at offset 0 and crashes, and then n2 reads. The state is "aa" with
// the unsynced "b" over its first byte. If the read returns "ba", the write becomes durable. If it returns "aa", the
// write is marked as lost, and no later read may return it.
//
// A write whose node never crashes afterwards is durable at once, so without crashes a state is just the bytes.
//
// The input of an operation, extentIn, has its name (f), its byteRun, the node on which it ran, its next crash (or
// nil), and the latest times at which it can have been called and have returned, given the clock error. Its field
// versions lists all writes to the file. An extentOut has the bytes that a read returned, or the error of an fsync
// (errno).
//
// A crash hits a whole node or just one client, and either may undo the unsynced writes made there. So an operation's
// next crash is that of its node or of its client, whichever comes first. A crash has its time (at), and the name of
// the node or client that it hit. The history records crashes as notes, which are events other than operations
// (crashes.go).

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/quote"
	"pinyon/models/internal/decode"
)

// byteRun is the bytes that one operation wrote or read. Its range may be longer than data, and the rest is then zeros.
// The bytes do not tell a zero from a hole or from the end of the file, so a truncation is a write of zeros without
// an end.
type byteRun struct {
	spec.Places
	data string
	// operation is the one that wrote or read them.
	operation *extentIn
}

// at returns the byte at the offset pos of the file.
func (c *byteRun) at(pos int64) byte {
	if pos < c.dataEnd() {
		return c.data[pos-c.From]
	}
	return 0
}

// dataEnd returns the offset at which data ends and the zeros begin.
func (c *byteRun) dataEnd() int64 { return c.From + int64(len(c.data)) }

// unsyncedWrite is a write that a crash may undo.
type unsyncedWrite struct {
	*byteRun
	lost bool // a read has missed it, so no other may see it
}

// fileBytes is the state of extent. Its maps are by offset in the file.
type fileBytes struct {
	durable rangeMap[*byteRun]            // what no crash can undo; nil where the content is not known
	dirty   rangeMap[List[unsyncedWrite]] // the writes on top of that, oldest first
	losses  Tree[*crash]                  // by node, the latest crash that a read has shown to have undone a write
	size    fileSize
}

// withDurable makes c the durable content of the range p, with the given unsynced writes on top.
func (s fileBytes) withDurable(p spec.Places, c *byteRun, dirty ...unsyncedWrite) fileBytes {
	s.durable = s.durable.with(p, c)
	s.dirty = s.dirty.with(p, ListOf(dirty...))
	return s
}

// extentStep performs one operation. in.crash is the next crash of its node or of its client, or nil.
func extentStep(s fileBytes, in *extentIn, out *extentOut) (fileBytes, refusal) {
	switch {
	case in.f == "read" && out != nil:
		next, wrong := s.read(out.byteRun)
		if wrong != nil {
			return s, func() string { return s.why(out.byteRun, wrong.run, wrong.at, wrong.want) }
		}
		size, wrongSize := s.size.read(out.byteRun)
		next.size = size
		return next, wrongSize
	case in.f == "fsync" && out != nil && out.errno == "":
		return s.sync(in)
	case in.f == "read" || in.f == "fsync": // without a result, or with an error
		return s, nil
	}
	s.size = s.size.after(in)
	switch {
	case in.f == "fallocate": // it may or may not zero its range
		return s.withDurable(in.Places, nil), nil
	case in.crash == nil: // a write or truncation whose node does not crash afterwards
		return s.withDurable(in.Places, &in.byteRun), nil
	}
	for p, writes := range s.dirty.runsIn(in.Places) {
		s.dirty = s.dirty.with(p, writes.push(unsyncedWrite{byteRun: &in.byteRun}))
	}
	return s, nil
}

// sync performs a successful fsync: it makes durable what the node has written since it last started. It is refused if
// an earlier read has shown that the crash after this fsync undid a write.
func (s fileBytes) sync(in *extentIn) (fileBytes, refusal) {
	if loss := s.losses.Get(history.String(in.node)); loss != nil && in.latestCall < loss.at {
		return s, refuse("%s: a read missed a write that %s synced before it crashed", lostWrite, in.node)
	}
	s.size = s.size.sync(in)
	for p, list := range s.dirty.runsIn(allPositions) {
		writes := list.Slice()
		for i, w := range slices.Backward(writes) {
			if w.operation.node == in.node && in.latestCall < w.operation.crash.at {
				s = s.withDurable(p, w.byteRun, writes[i+1:]...)
				break
			}
		}
	}
	return s, nil
}

// mayMiss reports whether the read in may have happened after k, the crash that can undo a change made on the
// given node. A read on the crashed node itself must have been called after the crash, since it could not have run
// across it.
func (in *extentIn) mayMiss(node string, k *crash) bool {
	// The second test says that the whole node crashed. If only the writer's client did, other clients on its node
	// can read across the crash.
	if in.node == node && k.name == in.node {
		return in.latestCall >= k.at
	}
	return in.latestReturn >= k.at
}

// source finds where the read c got its byte at pos. base is the durable content there, and writes are the unsynced
// ones on top. It returns the index of the newest write with that byte, or -1 for base. If the read cannot have got
// that byte, want is the version that it should have seen; otherwise want is nil.
func (c *byteRun) source(pos int64, base *byteRun, writes []unsyncedWrite) (index int, want *byteRun) {
	for i, w := range slices.Backward(writes) {
		if !w.lost && w.at(pos) == c.at(pos) {
			return i, nil
		}
		if !c.operation.mayMiss(w.operation.node, w.operation.crash) {
			return i, w.byteRun
		}
	}
	if base == nil || base.at(pos) == c.at(pos) {
		return -1, nil
	}
	return -1, base
}

// sameSource returns the longest prefix of p in which all bytes of the read c have the same source.
func (c *byteRun) sameSource(p spec.Places, base *byteRun, writes []unsyncedWrite) spec.Places {
	zeros := max(c.dataEnd(), cmp.Or(base, c).dataEnd()) // from this offset on, all versions are zeros
	for _, w := range writes {
		zeros = max(zeros, w.dataEnd())
	}
	index, want := c.source(p.From, base, writes)
	for pos := p.From + 1; pos < p.To && pos <= zeros; pos++ {
		if i, w := c.source(pos, base, writes); i != index || w != want {
			return spec.Places{From: p.From, To: pos}
		}
	}
	return p
}

// firstOutside returns the first offset in p at which read agrees with none of the versions, or -1. The first version
// must cover p.
func firstOutside(read *byteRun, p spec.Places, versions ...*byteRun) int64 {
	first := versions[0]
	for pos := p.From; pos < min(p.To, max(read.dataEnd(), first.dataEnd())); pos++ {
		b := read.at(pos)
		if first.at(pos) != b && !slices.ContainsFunc(versions, func(c *byteRun) bool {
			return c.From <= pos && pos < c.To && c.at(pos) == b
		}) {
			return pos
		}
	}
	return -1
}

// wrongByte is the first byte of a read that no version allows.
type wrongByte struct {
	run  spec.Places // the range around it in which the state has the same versions
	at   int64
	want *byteRun // the version that the read cannot have missed
}

// read checks the bytes that a read returned. What it saw becomes durable, and the writes that it missed are lost.
func (s fileBytes) read(read *byteRun) (fileBytes, *wrongByte) {
	next := s
	for dirty, list := range s.dirty.runsIn(read.Places) {
		writes := list.Slice()
		for run, base := range s.durable.runsIn(dirty) {
			for rest := run; rest.From < rest.To; {
				seen, want := read.source(rest.From, base, writes)
				if want != nil {
					return s, &wrongByte{run: run, at: rest.From, want: want}
				}
				p := read.sameSource(rest, base, writes)
				// The state changes only if the content was unknown, or the newest write was still undecided.
				if base == nil || len(writes) > 0 && !writes[len(writes)-1].lost {
					next = next.settle(p, read, writes[seen+1:])
				}
				rest.From = p.To
			}
		}
	}
	return next, nil
}

// settle makes durable what a read saw at p. The writes that it missed stay in the state, marked as lost, because a
// read or an fsync from before their crash must not come next.
func (s fileBytes) settle(p spec.Places, read *byteRun, missed []unsyncedWrite) fileBytes {
	var lost []unsyncedWrite
	for _, w := range missed {
		lost = append(lost, unsyncedWrite{byteRun: w.byteRun, lost: true})
		node := history.String(w.operation.node)
		if k := s.losses.Get(node); k == nil || k.at < w.operation.crash.at {
			s.losses = s.losses.put(node, w.operation.crash)
		}
	}
	return s.withDurable(p, read, lost...)
}

// why words the refusal of a read whose byte at the offset at should have been that of want. run is as in wrongByte.
func (s fileBytes) why(read *byteRun, run spec.Places, at int64, want *byteRun) string {
	show := func(c *byteRun) string {
		if at >= c.dataEnd() {
			return "nothing"
		}
		// at most 8 bytes
		return fmt.Sprintf("%q", c.data[at-c.From:min(at-c.From+8, min(run.To, c.dataEnd())-c.From)])
	}
	w := want.operation
	found := fmt.Sprintf("at offset %d it found %s", at, show(read))
	// The read did see that write, so it is wrong only because an earlier read had missed it.
	if want.at(at) == read.at(at) {
		return fmt.Sprintf("reads disagree: %s, but %s had already found that write lost",
			found, s.durable.at(at).operation.node)
	}
	switch w.f {
	case "": // the zeros of a new file
		return "wrong bytes: " + found + ", but nobody had written there"
	case "read":
		return fmt.Sprintf("reads disagree: %s, but %s had already read %s there", found, w.node, show(want))
	case "truncate":
		return fmt.Sprintf("read of truncated data: %s, but %s had truncated the file to %d", found, w.node, w.From)
	}
	name := nameWrongBytes(read, run, want)
	rule := ", and no note says that it crashed afterwards"
	switch {
	case name == tornRead:
		rule = "; the read mixes different versions"
	case name != lostWrite:
		rule = ""
	case w.crash == nil:
	case s.durable.at(at) == want:
		rule = ", and synced it"
	default:
		rule = ", and had not crashed yet"
	}
	return fmt.Sprintf("%s: %s, but %s wrote %s there%s", name, found, w.node, show(want), rule)
}

// The names of two anomalies.
const lostWrite, tornRead = "lost write", "torn read"

// nameWrongBytes names the anomaly of a read that did not return the write want in run. It is a lost write if older
// versions explain every byte, and a torn read if newer ones are needed too.
func nameWrongBytes(read *byteRun, run spec.Places, want *byteRun) string {
	// Both lists begin with zeros, for a part of the file that was never written.
	older := []*byteRun{{Places: run}} // the writes that may have come before want
	all := []*byteRun{{Places: run}}   // those that may have come before the read
	for _, c := range *read.operation.versions {
		if c.From < run.To && run.From < c.To && c.operation.latestCall <= read.operation.latestReturn {
			all = append(all, c)
			if c != want && c.operation.latestCall <= want.operation.latestReturn {
				older = append(older, c)
			}
		}
	}
	explain := func(versions []*byteRun) bool { return firstOutside(read, run, versions...) < 0 }
	switch {
	case explain(older):
		return lostWrite
	case explain(all):
		return tornRead
	}
	return "wrong bytes"
}

func extentText(in *extentIn, out *extentOut) string {
	switch {
	case in.f == "write":
		return fmt.Sprintf("write at %d %s", in.From, quote.Text(in.data))
	case in.f == "truncate":
		return fmt.Sprint("truncate to ", in.From)
	case in.f == "fsync" && out != nil && out.errno != "":
		return "fsync = " + out.errno
	case in.f == "fsync":
		return in.f
	case in.f == "read" && out != nil && in.Places == allPositions:
		return "read = " + quote.Text(out.data)
	case in.f == "read" && out != nil:
		return fmt.Sprintf("read at %s = %s", placesText(in.Places), quote.Text(out.data))
	}
	return in.f + " at " + placesText(in.Places)
}

// String shows the first 16 bytes of each durable run, and of the newest unsynced writes.
func (s fileBytes) String() string {
	describeRun := func(p spec.Places, c *byteRun) string {
		if c == nil {
			return ""
		}
		return fmt.Sprintf("%s: %.16q",
			placesText(p), c.data[min(p.From, c.dataEnd())-c.From:min(p.To, c.dataEnd())-c.From])
	}
	unsynced := s.dirty.describe(func(p spec.Places, writes List[unsyncedWrite]) string {
		_, newest := writes.pop()
		// This gives "" for a lost write, which leaves it out.
		return decode.Unless(newest.lost, describeRun(p, newest.byteRun))
	})
	// An empty rangeMap describes itself as "unknown".
	return strings.TrimSuffix(s.durable.describe(describeRun)+", unsynced "+unsynced, ", unsynced unknown")
}

// extentNeeds returns the offsets at which pending writes matter to a completed operation. They matter to a write that
// overlaps them, and to a read: at its first wrong byte if it has one. An fsync needs none (its Places are empty):
// a pending write placed before the fsync could become durable, which allows no read that placing it afterwards
// would not. A wrong size is mended only by a truncation, or by a write that reaches as far as the read's data.
func extentNeeds(s fileBytes, in *extentIn, out *extentOut) []spec.Places {
	if in.f != "read" || out == nil {
		return []spec.Places{in.Places}
	}
	if _, wrong := s.read(out.byteRun); wrong != nil {
		return []spec.Places{singlePlace(wrong.at)}
	}
	if _, wrongSize := s.size.read(out.byteRun); wrongSize != nil {
		return []spec.Places{{From: max(0, out.dataEnd()-1), To: noEnd}}
	}
	return []spec.Places{out.Places}
}
