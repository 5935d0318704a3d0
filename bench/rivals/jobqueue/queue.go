// Package jobqueue is a job queue with leases, tested once with Pinyon and once
// with Porcupine. JOBQUEUE_BUG=1 plants a bug that both tests find.
package jobqueue

import (
	"errors"
	"os"
	"slices"
	"sync"
	"time"
)

// Queue leases each job to one worker at a time, the lowest job first.
type Queue struct {
	mu     sync.Mutex
	ready  []int
	leased map[int]bool
	buggy  bool
}

// New returns an empty queue.
func New() *Queue { return &Queue{leased: map[int]bool{}, buggy: os.Getenv("JOBQUEUE_BUG") != ""} }

// Push adds a job, which is a positive number. Sometimes the response is lost.
func (q *Queue) Push(job int) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ready = append(q.ready, job); job%50 == 0 {
		return errors.New("timeout")
	}
	return nil
}

// Lease returns a job, or 0 if none is ready.
func (q *Queue) Lease() (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.ready) == 0 {
		return 0, nil
	}
	job := slices.Min(q.ready)
	if q.buggy { // stores the lease without holding the lock
		q.mu.Unlock()
		time.Sleep(time.Millisecond)
		q.mu.Lock()
	}
	q.ready, q.leased[job] = slices.DeleteFunc(q.ready, func(j int) bool { return j == job }), true
	return job, nil
}

// Ack removes a leased job and returns it, or 0 if it is not leased.
func (q *Queue) Ack(job int) (int, error) { return q.end(job, false), nil }

// Expire is like Ack, but makes the job ready again.
func (q *Queue) Expire(job int) (int, error) { return q.end(job, true), nil }

func (q *Queue) end(job int, again bool) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.leased[job] {
		return 0
	}
	if delete(q.leased, job); again {
		q.ready = append(q.ready, job)
	}
	return job
}
