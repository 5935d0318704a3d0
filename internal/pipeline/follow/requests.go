package follow

// This file lets a stream discard operations with request ids, although a retry may come at any time.
//
// A request lasts until its first answer. A later retry that agrees with that answer adds nothing to the history, so
// the stream remembers only a digest of each answered request, and leaves such retries out. A request without an answer
// is like a call in flight: its key is not cut beyond it until the stream stops waiting. Any other retry of a
// discarded request is a late line (admit.go): the cuts are taken back, or the key is undecided.

import (
	"crypto/sha256"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/retries"
)

// digest stands for a text of any length. Among a billion, the chance that two are equal by accident is below 1e-11.
type digest [12]byte

func digestOf(texts ...string) digest {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return digest(sum[:])
}

// answeredRequest is what a stream remembers of a request that has an answer.
type answeredRequest struct {
	calledAt int64
	call     digest // of the name, the key and the input
	result   digest // zero if no result was recorded
}

// knownRequests has the requests of the whole history, by the digests of their ids.
type knownRequests struct {
	answered map[digest]answeredRequest
	// abandoned has the time of the first call of each unanswered request for which the stream has stopped waiting.
	abandoned map[digest]int64
}

func newKnownRequests() knownRequests {
	return knownRequests{answered: map[digest]answeredRequest{}, abandoned: map[digest]int64{}}
}

// bytes estimates the memory of the maps, which are half empty after they have grown.
func (k knownRequests) bytes() int64 {
	const bytesPerRequest = 112
	return int64(len(k.answered)+len(k.abandoned)) * bytesPerRequest
}

func (s *stream) callDigest(w *window, i int) digest {
	return digestOf(w.F(i), w.Key(i), s.normalized(w.In(i)).Text())
}

func (s *stream) resultDigest(w *window, r *windowRequest) digest {
	if r.answer < 0 || w.NoOut(r.answer) {
		return digest{}
	}
	return digestOf(s.normalized(w.Out(r.answer)).Text())
}

// admitRequests remembers the newly answered requests of w, and sets line.isLateRetry. It returns a lateOp for each
// retry that changes a discarded request.
func (s *stream) admitRequests(w *window) (late []lateOp, err error) {
	for _, r := range w.requests {
		op, err := s.admitRequest(w, r)
		if err != nil {
			return nil, err
		}
		if op != nil {
			late = append(late, *op)
		}
	}
	// The other half of the memory is for the window.
	if s.requests.bytes() > s.windowOptions.Engine.MaxMemory/2 {
		ids := phrase.Count(len(s.requests.answered)+len(s.requests.abandoned), "request id")
		return nil, errs.Located(s.title, outOfMemoryError(ids))
	}
	return late, nil
}

func (s *stream) admitRequest(w *window, r *windowRequest) (late *lateOp, err error) {
	id := digestOf(r.id.Text())
	first := r.attempts[0]
	known, isKnown := s.requests.answered[id]
	isDiscarded := isKnown && !slices.ContainsFunc(r.attempts, func(i int) bool { return w.callLine(i).isRemembered })
	for _, i := range r.attempts {
		if isDiscarded && s.callDigest(w, i) != known.call {
			return nil, w.Errorf(i, "request %s has another operation, key or input here than in an earlier attempt. %s",
				r.id.Label(), retries.OwnIDsAdvice)
		}
	}
	result := s.resultDigest(w, r)
	hasOtherResult := r.isDisputed || result != digest{} && result != known.result
	switch {
	case !isDiscarded || !hasOtherResult:
	case r.isRead: // a read that ran again is checked by itself
		isDiscarded = false
		if w.callLine(first).isLateRetry { // the cuts have not waited for it
			late = &lateOp{key: w.key(first), call: r.call, end: r.end}
		}
	default:
		late = &lateOp{key: w.key(first), call: known.calledAt, end: known.calledAt}
		late.why = "the result of " + w.Where(r.answer) + " differs from that of a discarded attempt, " +
			"so the store may have applied the request twice; check the finished history without --follow"
	}
	for _, i := range r.attempts {
		w.callLine(i).isLateRetry = isDiscarded
	}
	if r.staysApart() {
		delete(s.requests.answered, id)
	} else if !isDiscarded && r.answer >= 0 {
		s.requests.answered[id] = answeredRequest{calledAt: r.call, call: s.callDigest(w, r.answer), result: result}
		w.callLine(r.answer).isRemembered = true
	}
	return late, nil
}

// reviveRequest returns a lateOp if the new operation i of w retries an abandoned request.
func (s *stream) reviveRequest(w *window, i int) (late lateOp, ok bool) {
	r := w.requestOf(i)
	if r == nil || len(s.requests.abandoned) == 0 || w.Outcome(i) == history.Fail {
		return lateOp{}, false
	}
	id := digestOf(r.id.Text())
	calledAt, ok := s.requests.abandoned[id]
	delete(s.requests.abandoned, id)
	const why = "a request without an answer was retried after the operations from its time had been discarded; " +
		"check the finished history without --follow"
	return lateOp{key: w.key(i), call: calledAt, end: calledAt, why: why}, ok
}

// abandonOldRequests stops waiting for the retries of unanswered requests whose attempts are all old.
func (s *stream) abandonOldRequests(w *window) {
	// The window may double before the next round, and the ids may take half of the memory.
	isShortOfMemory := 4*s.windowBytes() > s.windowOptions.Engine.MaxMemory
	isRecent := func(i int) bool {
		if w.inFlight(i) {
			return !s.isOverdue(w, i)
		}
		if l := w.doneLine(i); isShortOfMemory && s.files[l.file].lineCount-l.number > int64(s.batchLines) {
			return false
		}
		return s.present() <= w.call(i)+int64(s.longestCall())
	}
	for _, r := range w.requests {
		isPending := r.answer < 0 && r.call != history.Never && !w.callLine(r.attempts[0]).isLateRetry
		if !isPending || slices.ContainsFunc(r.attempts, isRecent) {
			continue
		}
		s.requests.abandoned[digestOf(r.id.Text())] = r.call
		if s.expiry > 0 {
			s.assume("a request that has expired and been discarded is not retried")
		}
	}
}

// isUnsettled reports whether later lines can be expected to change the operation that r is joined into.
func (s *stream) isUnsettled(w *window, r *windowRequest) bool {
	if r.answer < 0 {
		_, isAbandoned := s.requests.abandoned[digestOf(r.id.Text())]
		return !isAbandoned
	}
	mayBeAnswered := func(i int) bool { return w.inFlight(i) && !s.isOverdue(w, i) }
	return r.isDisputed || slices.ContainsFunc(r.attempts, mayBeAnswered)
}
