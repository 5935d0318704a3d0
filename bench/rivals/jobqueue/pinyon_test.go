package jobqueue

import (
	"slices"
	"sync"
	"testing"

	"pinyon"
)

type call struct {
	op  string
	job int
}

type jobs struct {
	ready  []int
	leased map[int]bool
}

func apply(s jobs, c call) (next jobs, job int, possible bool) {
	switch {
	case c.op == "push":
		s.ready = append(s.ready, c.job)
	case c.op == "lease" && len(s.ready) > 0:
		job, s.ready = s.ready[0], s.ready[1:]
		s.leased[job] = true
	case c.op == "expire" && s.leased[c.job]:
		s.ready = append(s.ready, c.job)
		fallthrough
	case c.op == "ack" && s.leased[c.job]:
		job = c.job
		delete(s.leased, job)
	}
	slices.Sort(s.ready)
	return s, job, true
}

func TestQueue(t *testing.T) {
	q := New()
	h := pinyon.Record(t, pinyon.Model[jobs, call, int]{Apply: apply})
	var wg sync.WaitGroup
	for worker := range 8 {
		c := h.Client()
		wg.Go(func() {
			for id := worker + 1; id <= 160; id += 8 {
				c.Do(call{"push", id}, func() (int, error) { return 0, q.Push(id) })
				job, _ := c.Do(call{op: "lease"}, q.Lease)
				if id%5 == 0 {
					c.Do(call{"expire", job}, func() (int, error) { return q.Expire(job) })
				}
				c.Do(call{"ack", job}, func() (int, error) { return q.Ack(job) })
			}
		})
	}
	wg.Wait()
}
