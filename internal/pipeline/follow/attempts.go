package follow

// A check joins the attempts that share a request id into one operation (package retries). This file finds those
// attempts in a window, so that the stream can hide, skip and discard them together.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// windowRequest is the attempts of one request that are in a window, as they were recorded.
type windowRequest struct {
	id         history.Value
	digest     digest // of id
	attempts   []int
	call       int64 // the first call of an attempt that did not fail, or history.Never
	end        int64 // the first answer, or history.Never
	answer     int   // an answered attempt, if possible one whose result was recorded, or -1
	isDisputed bool  // its answers have different results
	isRead     bool
}

// staysApart reports whether a check takes each attempt as an operation of its own.
func (r *windowRequest) staysApart() bool { return r.isRead && r.isDisputed }

// findRequests sets w.requests and w.requestByOp.
func (s *stream) findRequests(w *window) {
	if !w.HasRequests() {
		return
	}
	w.requestByOp = make([]*windowRequest, w.Len())
	byID := map[history.Value]*windowRequest{}
	for i := range w.Len() {
		id := w.Request(i)
		if id == history.Absent {
			continue
		}
		r := byID[id]
		if r == nil {
			r = &windowRequest{id: id, digest: digestOf(id.Text()), call: history.Never, end: history.Never, answer: -1}
			r.isRead = opname.KindOf(w.F(i)) == opname.Read
			byID[id] = r
			w.requests = append(w.requests, r)
		}
		w.requestByOp[i] = r
		r.attempts = append(r.attempts, i)
		if !s.isIgnoredFailure(w, i) {
			r.call = min(r.call, w.call(i))
		}
		if w.Outcome(i) != history.OK {
			continue
		}
		r.end = min(r.end, w.end(i))
		if r.answer < 0 || w.NoOut(r.answer) {
			r.answer = i
		} else if !w.NoOut(i) && s.normalized(w.Out(i)) != s.normalized(w.Out(r.answer)) {
			r.isDisputed = true
		}
	}
	for _, r := range w.requests {
		if r.isRead && s.requests.all[r.digest].staysApart {
			w.separate(r)
		}
	}
}

// separate keeps a check from joining the attempts of the read r, although those in w may agree.
func (w *window) separate(r *windowRequest) {
	if r.isDisputed {
		return
	}
	r.isDisputed = true
	for _, i := range r.attempts {
		w.SetRequest(i, history.Absent)
	}
}

// requestOf returns the request that a check joins operation i to, or nil.
func (w *window) requestOf(i int) *windowRequest {
	if w.requestByOp == nil || w.requestByOp[i] == nil || w.requestByOp[i].staysApart() {
		return nil
	}
	return w.requestByOp[i]
}

// attemptsOf returns operation i and those that a check joins it with.
func (w *window) attemptsOf(i int) []int {
	if r := w.requestOf(i); r != nil {
		return r.attempts
	}
	return []int{i}
}

// joinedCall is window.call for the operation that a check makes of i and the other attempts of its request.
func (w *window) joinedCall(i int) int64 {
	if r := w.requestOf(i); r != nil {
		return min(r.call, w.call(i))
	}
	return w.call(i)
}

// joinedEnd is like joinedCall, for window.end.
func (w *window) joinedEnd(i int) int64 {
	if r := w.requestOf(i); r != nil && r.answer >= 0 {
		return r.end
	}
	return w.end(i)
}

// withoutRetries returns c.ops without the attempts that the check has joined to an earlier one.
func (c *windowCheck) withoutRetries() []int32 {
	if c.Report.Raw == nil || c.window.requests == nil {
		return c.ops
	}
	joined := c.Report.Raw.Whole()
	isKept := make(map[int64]bool, joined.Len())
	for i := range joined.Len() {
		isKept[joined.ID(i)] = true
	}
	return slices.DeleteFunc(slices.Clone(c.ops), func(i int32) bool { return !isKept[c.window.ID(int(i))] })
}
