package history

// This file stores the request ids by which the attempts of a retried call are recognized.

import "slices"

// RequestHint names the hint in which a Raw keeps the native format's field "request". A check counts operations with
// equal requests as attempts of one operation. The id is kept as a hint so that it stays with its operation in every
// copy, merge and file. No oracle sees it.
const RequestHint = "(request)"

// Request returns the request id of operation i, or Absent if it has none.
func (h *Raw) Request(i int) (id Value) {
	h.hints.each(i, func(name string, v Value) {
		if name == RequestHint {
			id = v
		}
	})
	return id
}

// HasRequests reports whether some operation has a request id.
func (h *Raw) HasRequests() bool {
	if !slices.Contains(h.hints.names.names, RequestHint) {
		return false
	}
	for i := range h.n {
		if h.Request(i) != Absent {
			return true
		}
	}
	return false
}

// SetRequest gives operation i a request id. Absent, null and "" all mean that it has none.
func (h *Raw) SetRequest(i int, id Value) {
	hints := withoutRequest(h.hints.list(i))
	if id != Absent && id != Null && id != String("") {
		hints = append(hints, Hint{Name: RequestHint, Value: id})
	}
	h.hints.set(i, h.n, h.room(), hints)
}

func withoutRequest(hints []Hint) []Hint {
	return slices.DeleteFunc(hints, func(hint Hint) bool { return hint.Name == RequestHint })
}
