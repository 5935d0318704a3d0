package models

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/spec"
)

// content is bytes that an operation wrote or read. All after data are zero: the
// model does not tell a zero from a hole or from the end of the file.
type content struct {
	spec.Places
	data string
	by   *extentIn
}

func (c *content) at(pos int64) byte {
	if pos < c.end() {
		return c.data[pos-c.From]
	}
	return 0
}

func (c *content) end() int64 { return c.From + int64(len(c.data)) }

// fileBytes is the state of extent.
type fileBytes struct {
	durable ranges[*content]       // nil: unknown
	dirty   ranges[List[*content]] // writes over it that a crash may undo, oldest first
}

// commit makes c what p holds for good.
func (s fileBytes) commit(p spec.Places, c *content) fileBytes {
	return fileBytes{s.durable.with(p, c), s.dirty.with(p, List[*content]{})}
}

func extentStep(s fileBytes, in *extentIn, out *extentOut) (fileBytes, refusal) {
	switch {
	case in.f == "read" && out != nil:
		return s.read(out.content)
	case in.f == "fsync" && out != nil && out.errno == "":
		return s.sync(in), nil
	case in.f == "fallocate":
		return s.commit(in.Places, nil), nil
	case in.f == "read" || in.f == "fsync":
		return s, nil
	case in.crash == nil:
		return s.commit(in.Places, &in.content), nil
	}
	for p, writes := range s.dirty.within(in.Places) {
		s.dirty = s.dirty.with(p, writes.push(&in.content))
	}
	return s, nil
}

// sync makes durable what the node has written since it last started.
func (s fileBytes) sync(in *extentIn) fileBytes {
	for p, list := range s.dirty.within(everywhere) {
		writes := list.Slice()
		for i, w := range slices.Backward(writes) {
			if w.by.node == in.node && in.latestCall < w.by.crash.at {
				s = fileBytes{s.durable.with(p, w), s.dirty.with(p, ListOf(writes[i+1:]...))}
				break
			}
		}
	}
	return s
}

// mayMiss reports whether the read may come after the crash that undid write.
func (in *extentIn) mayMiss(write *extentIn) bool {
	if in.node == write.node && write.crash.name == in.node {
		return in.latestCall >= write.crash.at
	}
	return in.latestReturn >= write.crash.at
}

// wrongByte finds the first byte of a read that no version allows. It also returns
// the run around it, and the version that the read cannot have missed.
func (s fileBytes) wrongByte(read *content) (run spec.Places, at int64, want *content) {
	for dirty, list := range s.dirty.within(read.Places) {
		for run, base := range s.durable.within(dirty) {
			versions := append([]*content{base}, list.Slice()...)
			oldest := len(versions) - 1
			for oldest > 0 && read.by.mayMiss(versions[oldest].by) {
				oldest--
			}
			if versions[oldest] == nil {
				continue
			}
			if at := firstOutside(read, run, versions[oldest:]...); at >= 0 {
				return run, at, versions[oldest]
			}
		}
	}
	return run, 0, nil
}

// firstOutside returns the first position in p at which read agrees with none of
// the versions, or -1. The first version must cover p.
func firstOutside(read *content, p spec.Places, versions ...*content) int64 {
	first := versions[0]
	for pos := p.From; pos < min(p.To, max(read.end(), first.end())); pos++ {
		b := read.at(pos)
		if first.at(pos) != b && !slices.ContainsFunc(versions, func(c *content) bool { return c.From <= pos && pos < c.To && c.at(pos) == b }) {
			return pos
		}
	}
	return -1
}

// read checks a read, and makes what it saw durable.
func (s fileBytes) read(read *content) (fileBytes, refusal) {
	if run, at, want := s.wrongByte(read); want != nil {
		return s, func() string { return s.why(read, run, at, want) }
	}
	next := s
	for dirty, list := range s.dirty.within(read.Places) {
		for run, base := range s.durable.within(dirty) {
			if base == nil || list.Len() > 0 {
				next = next.commit(run, read)
			}
		}
	}
	return next, nil
}

func (s fileBytes) why(read *content, run spec.Places, at int64, want *content) string {
	show := func(c *content) string {
		if at >= c.end() {
			return "nothing"
		}
		return fmt.Sprintf("%q", c.data[at-c.From:min(at-c.From+8, min(run.To, c.end())-c.From)])
	}
	w, found := want.by, fmt.Sprintf("at offset %d it found %s", at, show(read))
	switch w.f {
	case "":
		return "wrong bytes: " + found + ", but nobody had written there"
	case "read":
		return fmt.Sprintf("reads disagree: %s, but %s had already read %s there", found, w.node, show(want))
	case "truncate":
		return fmt.Sprintf("read of truncated data: %s, but %s had truncated the file to %d", found, w.node, w.From)
	}
	name, rule := nameWrongBytes(read, run, want), ", and no note says that it crashed afterwards"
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

const lostWrite, tornRead = "lost write", "torn read"

// nameWrongBytes says what a read returned in run, in place of the write want.
func nameWrongBytes(read *content, run spec.Places, want *content) string {
	older, all := []*content{{Places: run}}, []*content{{Places: run}} // a hole
	for _, c := range *read.by.versions {
		if c.From < run.To && run.From < c.To && c.by.latestCall <= read.by.latestReturn {
			if all = append(all, c); c != want && c.by.latestCall <= want.by.latestReturn {
				older = append(older, c)
			}
		}
	}
	mixes := func(versions []*content) bool { return firstOutside(read, run, versions...) < 0 }
	switch {
	case mixes(older):
		return lostWrite
	case mixes(all):
		return tornRead
	}
	return "wrong bytes"
}

func extentText(in *extentIn, out *extentOut) string {
	switch {
	case in.f == "write":
		return fmt.Sprintf("write at %d %q", in.From, in.data)
	case in.f == "truncate":
		return fmt.Sprint("truncate to ", in.From)
	case in.f == "fsync" && out != nil && out.errno != "":
		return "fsync = " + out.errno
	case in.f == "fsync":
		return in.f
	case in.f == "read" && out != nil && in.Places == everywhere:
		return fmt.Sprintf("read = %q", out.data)
	case in.f == "read" && out != nil:
		return fmt.Sprintf("read at %s = %q", placesText(in.Places), out.data)
	}
	return in.f + " at " + placesText(in.Places)
}

func (s fileBytes) String() string {
	word := func(p spec.Places, c *content) string {
		if c == nil {
			return ""
		}
		return fmt.Sprintf("%s: %.16q", placesText(p), c.data[min(p.From, c.end())-c.From:min(p.To, c.end())-c.From])
	}
	return strings.TrimSuffix(s.durable.describe(word)+", unsynced "+
		s.dirty.describe(func(p spec.Places, l List[*content]) string { return word(p, l.cell().last) }), ", unsynced unknown")
}

// extentNeeds: a pending write matters to an overlapping one, and to a read. Ahead
// of an fsync it could only forbid more.
func extentNeeds(s fileBytes, in *extentIn, out *extentOut) []spec.Places {
	if in.f != "read" || out == nil {
		return []spec.Places{in.Places}
	}
	if _, at, want := s.wrongByte(out.content); want != nil {
		return []spec.Places{place(at)}
	}
	return []spec.Places{out.Places}
}
