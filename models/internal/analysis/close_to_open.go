package analysis

// This file is the analysis close-to-open, the consistency that NFS promises: a client that opens a file sees all that
// was written by the clients that had closed it. Nothing is promised while two clients have the file open and one of
// them has written.
//
// A session is the time for which one client has the file open. It is dirty from its first write until its close has
// returned, since its data may reach the server at any time in between. A read is checked only if no other session was
// dirty between its open and its return. A session's writes count only if no other was dirty during any of it.
// Otherwise the contents become unknown, because clients write back whole pages, or even whole files.
//
// A session that is never known to have closed stays dirty, so no other client's read is checked after its first write.
// Its own reads still are, until something suggests that the client may have lost the data (seesOwnWrites).
//
// The operations that remain are in one order, by time. They are replayed on a fileImage (close_to_open_image.go).

import (
	"cmp"
	"fmt"
	"math"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// fileSession is the time for which a client has a file open, with one descriptor or several.
type fileSession struct {
	open, close int   // the operations, or noIndex
	from, to    int64 // the call of open, and the return of close
	descriptors int   // how many are open, while the sessions are being found
	dirtyFrom   int64 // the call of its first write or truncation, or history.Never
	// inDoubt says that a write is pending, or an fsync or a close has not succeeded. Data may then be lost, or late.
	inDoubt bool
	// mayHaveDropped says that a change, an fsync or a close returned an error. The client may have discarded written
	// data even before that call, because it reports a failed write-back only at the next opportunity.
	mayHaveDropped bool
	// interruptedAt is the first call since dirtyFrom that did not succeed, or that opened the file again. Either may
	// mean that the client crashed. It is history.Never if there is no such call.
	interruptedAt int64
	// overlaps says that a change was concurrent with another call of the session, so that their order is unknown.
	overlaps bool
	// The latest return of the session's calls so far, and of its changes.
	busyUntil, changingUntil int64
}

// addCall notes the times of a completed call. Calls must be added in the order in which they began.
func (s *fileSession) addCall(began, returned int64, changes bool) {
	s.overlaps = s.overlaps || began < s.changingUntil || changes && began < s.busyUntil
	s.busyUntil = max(s.busyUntil, returned)
	if changes {
		s.changingUntil = max(s.changingUntil, returned)
	}
}

// dirtyTo returns when all of the session's data had reached the server, or history.Never.
func (s *fileSession) dirtyTo() int64 {
	if s.inDoubt || s.overlaps {
		return history.Never
	}
	return s.to
}

// seesOwnWrites reports whether a read that returned at the given time must show what the session had written.
func (s *fileSession) seesOwnWrites(returned int64) bool {
	if returned < s.dirtyFrom || s.dirtyTo() != history.Never {
		return true
	}
	return !s.mayHaveDropped && returned < s.interruptedAt
}

// sharedFile is the operations on one file.
type sharedFile struct {
	b         *object[fileCall, fileResult]
	sessionOf map[int]*fileSession // by operation
	// When the sessions that wrote became dirty, and ceased to be. Each list is sorted by itself.
	dirtyFrom, dirtyTo []int64
	// inDoubtFrom is when the first session that is in doubt became dirty, or history.Never.
	inDoubtFrom int64
}

func closeToOpen() Analysis {
	return perKey(Analysis{
		Name: "close-to-open",
		Doc: "The bytes of a file (the key), as NFS promises them: a client that opens it sees the writes of all " +
			"clients that had closed it.",
		FromUnknown: true,
		Text:        fileCallText,
		// Without opens, the same operations are those of extent, or of a register.
		Traits: traits.Of{Inference: traits.Inference{Ties: []traits.Tie{
			{Stage: traits.ByNames, YieldsTo: traits.AnyOther},
		}}, Workload: traits.Workload{FollowsClients: true}},
	}, fileOps(), judgeSharedFile)
}

func judgeSharedFile(b *object[fileCall, fileResult]) {
	ops := algo.SortedFunc(b.ops, b.when.ByCall)
	f := &sharedFile{b: b, sessionOf: make(map[int]*fileSession, len(ops))}
	f.findSessions(ops)
	image := newFileImage()
	var unchecked, inDoubt []int // reads of which nothing is promised, and those after a write that is in doubt
	checked := 0
	for _, i := range ops {
		op := &b.Ops[i]
		session := f.sessionOf[i]
		switch {
		case b.known(i) && op.In.isExceededBy(op.Out):
			b.err = b.h.Errorf(i, "%s of model close-to-open returned more bytes than requested", op.F)
			return
		case op.Outcome == history.Fail:
		// A writer that comes later in this session makes the contents unknown when its own write is replayed.
		case op.In.changes() && f.meetsWriter(session, b.when.CallTime(i)):
			image = newFileImage()
		case op.In.f == "truncate":
			image.truncate(i, op.In.offset)
		case op.In.f == "write" && b.known(i):
			image.write(i, op.In.offset, op.In.data[:op.Out.written])
		case op.In.f == "write":
			image.write(i, op.In.offset, op.In.data)
		case op.In.f != "read" || !b.known(i):
		case f.isPromised(session, b.when.ReturnTime(i)) && f.judgeRead(image, i):
			checked++
		case b.when.ReturnTime(i) >= f.inDoubtFrom:
			inDoubt = append(inDoubt, i)
		default:
			unchecked = append(unchecked, i)
		}
	}
	if len(inDoubt) > 0 {
		b.reportUnchecked("reads in doubt", "some reads followed a write that may never have arrived", inDoubt[0],
			"Pinyon did not check %s, such as %s. An earlier write is pending, or its close or fsync did not succeed, "+
				"so its data may arrive at any time. Continue with a new file after such an error",
			phrase.Count(len(inDoubt), "read"), b.when.where(inDoubt[0]))
	}
	if len(unchecked) > 0 {
		b.report(false, "unchecked reads", unchecked[:1],
			"nothing was promised of %s, such as %s: another client was writing, or the contents were not known",
			phrase.Count(len(unchecked), "read"), b.when.where(unchecked[0]))
	}
	if checked == 0 {
		b.settle(spec.Vacuous, "no client opened and read the file after all its writers had closed it")
	}
}

// findSessions assigns a session to each of ops, which are in the order of their calls. Where the history leaves a
// doubt, a session is taken to be longer, which can only excuse more.
func (f *sharedFile) findSessions(ops []int) {
	b := f.b
	current := map[history.Value]*fileSession{} // by client
	var writers []*fileSession
	for _, i := range ops {
		op := &b.Ops[i]
		client := b.h.ClientOf(b.h.Process(i))
		s := current[client]
		flushes := op.In.f == "fsync" || op.In.f == "close"
		returnedError := op.Outcome == history.Fail || op.Out.failed
		if s != nil && flushes && (returnedError || op.Outcome == history.Info) {
			s.inDoubt = true
		}
		if s != nil && s.dirtyFrom != history.Never {
			s.mayHaveDropped = s.mayHaveDropped || returnedError && (flushes || op.In.changes())
			if op.Outcome != history.OK || op.In.f == "open" {
				s.interruptedAt = min(s.interruptedAt, b.when.CallTime(i))
			}
		}
		if op.Outcome == history.Fail {
			continue
		}
		if s == nil {
			// Unless this is an open, the file was opened before the recording began.
			s = &fileSession{open: noIndex, close: noIndex, from: math.MinInt64 / 2, descriptors: 1,
				to: history.Never, dirtyFrom: history.Never, interruptedAt: history.Never,
				busyUntil: math.MinInt64, changingUntil: math.MinInt64}
			current[client] = s
			if op.In.f == "open" {
				s.open = i
				s.from = b.when.CallTime(i)
				s.descriptors = 0
			}
		}
		f.sessionOf[i] = s
		if op.Outcome == history.OK {
			s.addCall(b.when.CallTime(i), b.when.ReturnTime(i), op.In.changes())
		}
		switch {
		case op.In.f == "open":
			s.descriptors++
		case op.In.f == "close" && op.Outcome == history.OK:
			s.descriptors--
		case op.In.changes():
			if op.Outcome == history.Info {
				s.inDoubt = true
				s.interruptedAt = min(s.interruptedAt, b.when.CallTime(i))
			}
			if s.dirtyFrom == history.Never {
				s.dirtyFrom = b.when.CallTime(i)
				writers = append(writers, s)
			}
		}
		if s.descriptors == 0 {
			s.close = i
			s.to = b.when.ReturnTime(i)
			delete(current, client)
		}
	}
	f.dirtyFrom = algo.Map(writers, func(s *fileSession) int64 { return s.dirtyFrom })
	f.dirtyTo = algo.Map(writers, (*fileSession).dirtyTo)
	algo.Sort64(f.dirtyTo)
	f.inDoubtFrom = history.Never
	for _, s := range writers {
		if s.inDoubt {
			f.inDoubtFrom = min(f.inDoubtFrom, s.dirtyFrom)
		}
	}
}

// isPromised reports whether a read of the session s, which returned at the given time, must agree with the image.
func (f *sharedFile) isPromised(s *fileSession, returned int64) bool {
	return !s.overlaps && s.seesOwnWrites(returned) && !f.meetsWriter(s, returned)
}

// meetsWriter reports whether another session may have been dirty between the start of s and the time until.
func (f *sharedFile) meetsWriter(s *fileSession, until int64) bool {
	slack := f.b.when.MaxSkew()
	begun := sort.Search(len(f.dirtyFrom), func(k int) bool { return f.dirtyFrom[k]-slack > until })
	ended := sort.Search(len(f.dirtyTo), func(k int) bool { return f.dirtyTo[k] >= s.from-slack })
	if s.dirtyFrom != history.Never && s.dirtyFrom-slack <= until {
		begun-- // s itself
	}
	return begun > ended
}

// judgeRead compares the result of a read with the image. It reports whether the image knew enough to refute any.
func (f *sharedFile) judgeRead(image *fileImage, read int) (checked bool) {
	in := f.b.Ops[read].In
	data := f.b.Ops[read].Out.data
	for k := range len(data) {
		at := in.offset + int64(k)
		change := image.changeAt(at)
		switch {
		case image.truncation() != noIndex && at >= image.size:
			problem := fmt.Sprintf("found data at offset %d, but the file had only %d bytes", at, image.size)
			f.reportRead("wrong size", read, problem, image.sizedBy, image.truncation())
			return true
		case change == nil:
			continue
		case change.byteAt(at) != data[k]:
			expected := cmp.Or(change.data[min(at-change.offset, int64(len(change.data))):], "\x00")
			problem := fmt.Sprintf("found %.12q at offset %d, but the file had %.12q there", data[k:], at, expected)
			f.reportRead("missed write", read, problem, change.op)
			return true
		}
		checked = true
	}
	reachedEnd := int64(len(data)) < in.length
	if end := in.offset + int64(len(data)); reachedEnd && end < image.size {
		problem := fmt.Sprintf("found nothing at offset %d, but the file had %d bytes", end, image.size)
		f.reportRead("wrong size", read, problem, image.sizedBy)
		return true
	}
	return checked || reachedEnd && image.truncation() != noIndex
}

// reportRead reports a read that contradicts some changes, of which the first is the latest.
func (f *sharedFile) reportRead(name string, read int, problem string, changes ...int) {
	b := f.b
	var ops []int32
	for _, i := range append(changes, read) {
		for _, op := range []int{f.sessionOf[i].open, i, f.sessionOf[i].close} {
			if op != noIndex {
				ops = append(ops, int32(op))
			}
		}
	}
	writer := f.sessionOf[changes[0]]
	reader := f.sessionOf[read]
	reason := "the same client made both calls"
	if writer != reader {
		reason = fmt.Sprintf("%s had closed the file before %s opened it",
			decode.NodeOf(b.h, changes[0]), decode.NodeOf(b.h, read))
	}
	b.report(true, name, algo.Map(algo.SortedSet(ops), func(op int32) int { return int(op) }),
		"%s %s after %s, and %s", b.when.where(read), problem, b.when.where(changes[0]), reason)
}
