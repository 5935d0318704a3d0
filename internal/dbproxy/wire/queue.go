package wire

// This file keeps the requests of a connection that have not been answered in full.

import (
	"sync"
	"sync/atomic"

	"pinyon/internal/dbproxy/statement"
)

// maxExpected bounds the memory for a client that sends requests without reading their replies.
const maxExpected = 1 << 20

// A request is a message to which the server will reply.
type request struct {
	kind   byte    // in the protocol's own terms; 0 stands for no request
	count  int32   // of a Redis subscription: how many confirmations are expected
	ticket *Ticket // nil unless it executes a statement that is watched

	prepares *statement.Statement // in MySQL, whose reply gives the statement its id
}

// A queue has the oldest request first.
type queue struct {
	mutex    sync.Mutex
	requests []request
	isLost   atomic.Bool // the connection could not be parsed
}

func (q *queue) push(r request) error {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if len(q.requests) >= maxExpected {
		return errUnparsed
	}
	q.requests = append(q.requests, r)
	return nil
}

// first returns the oldest request, or the zero request.
func (q *queue) first() request {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if len(q.requests) == 0 {
		return request{}
	}
	return q.requests[0]
}

// pop is like first, but also removes the request.
func (q *queue) pop() request {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if len(q.requests) == 0 {
		return request{}
	}
	r := q.requests[0]
	q.requests[0] = request{}
	q.requests = q.requests[1:]
	return r
}

// abandon marks the connection as not parsed, and reports whether that is new.
func (q *queue) abandon() bool { return !q.isLost.Swap(true) }
