package follow

// This file lets a stream discard operations with request ids, although a retry may come at any time.
//
// A request lasts until its first answer. A later retry that agrees with that answer adds nothing to the history, so
// the stream remembers only a digest of each answered request, and leaves such retries out. A request without an answer
// is like a call in flight: its key is not cut beyond it until the stream stops waiting. Any other retry of a
// discarded request is a late line (admit.go): the cuts are taken back, or the key is undecided.
//
// Reads differ in two ways. Once two results differ, each attempt is checked by itself. And the retry of a read that
// was discarded without an answer is checked from its own call on, which is enough for a pass.

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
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

// fingerprint is a short digest, for a text that is compared with only a few others.
type fingerprint uint64

func fingerprintOf(texts ...string) fingerprint {
	sum := digestOf(texts...)
	return fingerprint(binary.LittleEndian.Uint64(sum[:]))
}

// knownRequest is what a stream remembers of a request.
type knownRequest struct {
	calledAt int64       // set once it is answered or abandoned
	call     fingerprint // of the name, the key and the input
	result   fingerprint // zero if no result was recorded
	hints    fingerprint // of its answer
	client   caller      // of its first attempt
	process  caller      // of its answer

	isAnswered    bool
	isAbandoned   bool // it has no answer, and the stream has stopped waiting for one
	isIdle        bool // it was discarded as a pending read, which constrains nothing
	isJoined      bool // an answer was checked between other times than those of its own attempt
	hasLostAnswer bool // an answered retry was left out, and cannot be brought back
	staysApart    bool // it is a read whose answers have different results
}

// knownRequests has the requests of the whole history, by the digests of their ids.
type knownRequests struct {
	all      map[digest]knownRequest
	doubtful map[digest]*doubtfulRequest // see request_doubts.go
}

// bytes estimates the memory of the maps, which are half empty after they have grown.
func (k knownRequests) bytes() int64 {
	const bytesPerRequest, bytesPerDoubt = 148, 256
	return int64(len(k.all))*bytesPerRequest + int64(len(k.doubtful))*bytesPerDoubt
}

func (s *stream) callFingerprint(w *window, i int) fingerprint {
	return fingerprintOf(w.F(i), w.Key(i), s.normalized(w.In(i)).Text())
}

func (s *stream) resultFingerprint(w *window, r *windowRequest) fingerprint {
	if r.answer < 0 || w.NoOut(r.answer) {
		return 0
	}
	return fingerprintOf(s.normalized(w.Out(r.answer)).Text())
}

// admitRequests remembers the requests of w, and sets line.isLateRetry. It returns a lateOp for each retry that changes
// a discarded request.
func (s *stream) admitRequests(w *window) (late []lateOp, err error) {
	for _, r := range w.requests {
		known, isKnown := s.requests.all[r.digest]
		if !isKnown {
			known.call = s.callFingerprint(w, r.attempts[0])
			known.client = w.clientOf(r.attempts[0])
		}
		for _, i := range r.attempts {
			if (isKnown || i != r.attempts[0]) && s.callFingerprint(w, i) != known.call {
				return nil, w.Errorf(i, "request %s has another operation, key or input here than in another "+
					"attempt. %s", r.id.Label(), retries.OwnIDsAdvice)
			}
		}
		if !known.staysApart {
			late = append(late, s.admitAnswers(w, r, &known)...)
		}
		late = append(late, s.noteDoubts(w, r, known)...)
		s.requests.all[r.digest] = known
		if s.lacksFirstCall(r) {
			k := w.key(r.answer)
			k.guessed = k.guessed || k.restart != nil // a restart forgets the horizon, so no call counts as late
			late = append(late, lateOp{key: k, call: known.calledAt, end: history.Never})
		}
	}
	// The other half of the memory is for the window.
	if s.requests.bytes() > s.windowOptions.Engine.MaxMemory/2 {
		ids := phrase.Count(len(s.requests.all), "request id")
		undecided := fmt.Errorf("undecided: too little memory for %s; raise --max-memory", ids)
		return nil, errs.Located(s.title, errs.In(context.Canceled, undecided)) // exits like an unknown verdict
	}
	return late, nil
}

// admitAnswers compares the answers of r with what is known of the request, and updates that.
func (s *stream) admitAnswers(w *window, r *windowRequest, known *knownRequest) (late []lateOp) {
	result := s.resultFingerprint(w, r)
	hasOtherResult := r.isDisputed || result != 0 && result != known.result
	if r.staysApart() || r.isRead && hasOtherResult && known.result != 0 {
		return takeApart(w, r, known)
	}
	k := w.key(r.attempts[0])
	isRemembered := func(i int) bool { return w.callLine(i).isRemembered }
	isDiscarded := known.isAnswered && !slices.ContainsFunc(r.attempts, isRemembered)
	for _, i := range r.attempts {
		w.callLine(i).isLateRetry = isDiscarded
		if isDiscarded && !r.isRead && w.Outcome(i) != history.Fail {
			k.lastLateRetry = w.Where(i)
		}
	}
	switch {
	case r.answer < 0:
	case !isDiscarded:
		known.rememberAnswer(w, r, result, s.hintsFingerprint(w, r.answer))
	case hasOtherResult:
		why := "the result of " + w.Where(r.answer) + " differs from that of a discarded attempt, " +
			"so the store may have applied the request twice; check the finished history without --follow"
		return []lateOp{{key: k, call: known.calledAt, end: known.calledAt, why: why}}
	default:
		known.hasLostAnswer = true
	}
	return nil
}

func (known *knownRequest) rememberAnswer(w *window, r *windowRequest, result, hints fingerprint) {
	known.rememberCall(r)
	known.isAnswered = true
	known.result = result
	known.hints = hints
	known.process = w.processOf(r.answer)
	known.isJoined = slices.ContainsFunc(r.attempts, func(i int) bool {
		return w.Outcome(i) == history.OK && w.call(i) != r.call
	})
	w.callLine(r.answer).isRemembered = true
}

func (known *knownRequest) rememberCall(r *windowRequest) {
	if !known.isIdle || r.call < known.calledAt { // the first attempt of an idle request may be gone
		known.calledAt = r.call
	}
}

// takeApart makes each attempt of the read r an operation of its own, from now on. It returns lateOps for the attempts
// that the cuts so far have not treated like that.
func takeApart(w *window, r *windowRequest, known *knownRequest) (late []lateOp) {
	known.staysApart = true
	w.separate(r)
	k := w.key(r.answer)
	if known.isJoined || known.hasLostAnswer {
		why := "the read at " + w.Where(r.answer) + " has attempts with different results, so each must be checked, " +
			"but some were discarded; check the finished history without --follow"
		at := known.calledAt
		late = append(late, lateOp{key: k, call: at, end: at, isLost: known.hasLostAnswer, why: why})
	}
	for _, i := range r.attempts {
		if w.callLine(i).isLateRetry { // the cuts have not waited for it
			late = append(late, lateOp{key: k, call: w.call(i), end: w.end(i)})
		}
		w.callLine(i).isLateRetry = false
	}
	return late
}

// lacksFirstCall reports whether r answers a read whose first attempt has been discarded. Its result may then be older
// than the window allows, so a violation must be confirmed without it.
func (s *stream) lacksFirstCall(r *windowRequest) bool {
	known := s.requests.all[r.digest]
	return known.isIdle && !known.staysApart && r.answer >= 0 && known.calledAt < r.call
}

// reviveRequest returns a lateOp if the new operation i of w retries an abandoned request.
func (s *stream) reviveRequest(w *window, i int) []lateOp {
	r := w.requestOf(i)
	if r == nil || w.Outcome(i) == history.Fail || !s.requests.all[r.digest].isAbandoned {
		return nil
	}
	known := s.requests.all[r.digest]
	known.isAbandoned = false
	s.requests.all[r.digest] = known
	if known.isIdle {
		return []lateOp{{key: w.key(i), call: known.calledAt, end: history.Never}}
	}
	const why = "a request without an answer was retried after the operations from its time had been discarded; " +
		"check the finished history without --follow"
	return []lateOp{{key: w.key(i), call: known.calledAt, end: known.calledAt, why: why}}
}

// releasePendingRead reports whether a cut at the horizon may drop the pending read i, and takes note if so. A request
// must be before the horizon, so that a retry counts as late.
func (s *stream) releasePendingRead(w *window, i int, horizon int64) bool {
	r := w.requestOf(i)
	if r == nil || r.answer >= 0 {
		return true
	}
	if r.call >= horizon {
		return false
	}
	known := s.requests.all[r.digest]
	known.isIdle = true
	s.requests.all[r.digest] = known
	return true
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
		known := s.requests.all[r.digest]
		known.isAbandoned = true
		known.rememberCall(r)
		s.requests.all[r.digest] = known
		if s.expiry > 0 {
			s.assume("a request that has expired and been discarded is not retried")
		}
	}
}

// isUnsettled reports whether later lines can be expected to change the operation that r is joined into.
func (s *stream) isUnsettled(w *window, r *windowRequest) bool {
	if r.answer < 0 {
		return !s.requests.all[r.digest].isAbandoned
	}
	mayBeAnswered := func(i int) bool { return w.inFlight(i) && !s.isOverdue(w, i) }
	return r.isDisputed || slices.ContainsFunc(r.attempts, mayBeAnswered)
}
