package follow

// A window may have only some attempts of a request. This file compares each attempt with what the stream remembers
// (requests.go), so that the result warns of retries as a check of the whole history does.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/remark"
)

// doubtfulRequest is a request that may deserve a warning. Whether it does can depend on later lines.
type doubtfulRequest struct {
	number       int // counts them in the order in which they were found
	id, where    string
	otherClients []caller // all but knownRequest.client
	hintsDiffer  bool
	neverExpires bool // unless it is answered
	leftSession  bool // it was answered in a process that no check has seen it in
}

// caller is a short fingerprint of a client or a process, which is the same in every window.
type caller uint32

// inFile returns the piece that has operation i, and its process there. The names in w.Raw depend on the other pieces.
func (w *window) inFile(i int) (piece *history.Raw, process int) {
	file := w.callLine(i).file
	for _, earlier := range w.pieces[:file] {
		i -= earlier.Len()
	}
	return w.pieces[file], w.pieces[file].Process(i)
}

func (w *window) clientOf(i int) caller {
	piece, process := w.inFile(i)
	return caller(fingerprintOf(piece.Path, piece.ClientOf(process).Text()))
}

func (w *window) processOf(i int) caller {
	piece, process := w.inFile(i)
	return caller(fingerprintOf(piece.Path, piece.Processes[process].Text()))
}

func (s *stream) hintsFingerprint(w *window, i int) (sum fingerprint) {
	_, _, hints := w.Details(i)
	for _, hint := range hints {
		sum += fingerprintOf(hint.Name, s.normalized(hint.Value).Text()) // a sum does not depend on their order
	}
	return sum
}

// doubt returns the record of r, which it creates for the attempt i if there is none.
func (k knownRequests) doubt(w *window, r *windowRequest, i int) *doubtfulRequest {
	if k.doubtful[r.digest] == nil {
		id := strings.Clone(r.id.Text()) // so that it keeps no text of a window alive
		k.doubtful[r.digest] = &doubtfulRequest{number: len(k.doubtful), id: id, where: w.Where(i)}
	}
	return k.doubtful[r.digest]
}

// noteDoubts records how the attempts of r differ from what is known. It returns a lateOp if the cuts may have relied
// on hints that are now disputed.
func (s *stream) noteDoubts(w *window, r *windowRequest, known knownRequest) (late []lateOp) {
	if s.expiry > 0 && !known.isAnswered && !r.isRead && s.neverExpires(w, r) {
		s.requests.doubt(w, r, r.attempts[0]).neverExpires = true
	}
	for _, i := range r.attempts {
		if client := w.clientOf(i); client != known.client {
			d := s.requests.doubt(w, r, i)
			d.otherClients = algo.AppendNew(d.otherClients, client)
		}
		if w.Outcome(i) != history.OK || known.staysApart {
			continue
		}
		if w.callLine(i).isLateRetry && w.processOf(i) != known.process {
			s.requests.doubt(w, r, i).leftSession = true
		}
		isDuplicate := w.NoOut(i) && known.result != 0 // a check ignores its hints
		if isDuplicate || s.hintsFingerprint(w, i) == known.hints {
			continue
		}
		s.requests.doubt(w, r, i).hintsDiffer = true
		if w.callLine(i).isLateRetry && len(s.windowOptions.Definitions.Oracles) > 0 {
			late = append(late, lateOp{key: w.key(i), call: known.calledAt, end: history.Never})
		}
	}
	return late
}

// neverExpires reports whether r has several attempts that stay pending, or one that stands for several.
func (s *stream) neverExpires(w *window, r *windowRequest) bool {
	pending := 0
	for _, i := range r.attempts {
		if w.Outcome(i) != history.Info || w.inFlight(i) && !s.inputEnded && !s.isOverdue(w, i) {
			continue
		}
		pending++
		if _, why, _ := w.Details(i); pending > 1 || why == history.StillInFlight {
			return true
		}
	}
	return false
}

// clientsOf returns all the clients that have sent a request id.
func (k knownRequests) clientsOf(id string) (clients []caller) {
	key := digestOf(id)
	if known, ok := k.all[key]; ok {
		clients = append(clients, known.client)
	}
	if d := k.doubtful[key]; d != nil {
		clients = append(clients, d.otherClients...)
	}
	return clients
}

// doubts returns the doubts about the whole history so far.
func (k knownRequests) doubts() (first retries.Doubts) {
	hasSent := func(client caller, id string) bool { return slices.Contains(k.clientsOf(id), client) }
	byNumber := func(a, b *doubtfulRequest) int { return a.number - b.number }
	for _, d := range slices.SortedFunc(maps.Values(k.doubtful), byNumber) {
		known := k.all[digestOf(d.id)]
		if known.staysApart {
			continue
		}
		clients := k.clientsOf(d.id)
		if first.SeveralClients == "" && len(clients) > 1 && retries.MayBeOwnCount(d.id, clients, hasSent) {
			first.SeveralClients = d.where
		}
		if d.hintsDiffer {
			first.DisputedHints = cmp.Or(first.DisputedHints, d.where)
		}
		if d.neverExpires && !known.isAnswered {
			first.Unlimited = cmp.Or(first.Unlimited, d.where)
		}
		if d.leftSession {
			first.LeftSession = cmp.Or(first.LeftSession, d.where)
		}
	}
	return first
}

// withRetryWarnings corrects the warnings of the windows by the doubts about the whole history.
func (s *stream) withRetryWarnings(c *windowCheck, ofWindows []spec.Remark) []spec.Remark {
	warnings := slices.DeleteFunc(slices.Clone(ofWindows), func(w spec.Remark) bool {
		return remark.SharedRequestID.Is(w) || remark.RetryHintsDiffer.Is(w) || remark.RetryNeverExpires.Is(w)
	})
	for _, w := range explain.RetryWarnings(c.Result, s.requests.doubts()) {
		if !slices.ContainsFunc(warnings, remark.SameAs(w)) {
			warnings = append(warnings, w)
		}
	}
	return warnings
}

// lateRetryNotices returns a notice if c shows a violation, and a retry on one of its keys was left out.
func (s *stream) lateRetryNotices(c *windowCheck) []spec.Remark {
	if c.Kind != spec.Violation {
		return nil
	}
	for _, i := range c.ops {
		if where := c.window.key(int(i)).lastLateRetry; where != "" {
			return remark.RetriesExplain.Notices("retries of discarded requests, such as " + where + ", are not " +
				"shown, because they must have no effect. If the store applied one again, that may explain the " +
				"violation. To find out, check the finished history without --follow")
		}
	}
	return nil
}
