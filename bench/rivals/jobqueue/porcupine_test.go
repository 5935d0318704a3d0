package jobqueue_test

import (
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"pinyon/bench/rivals/jobqueue"
)

type call struct {
	op  string
	job int
}

type result struct {
	job     int
	unknown bool
}

type jobs struct {
	ready  []int
	leased map[int]bool
}

var model = porcupine.Model{
	Init: func() any { return jobs{leased: map[int]bool{}} },
	Step: func(state, input, output any) (bool, any) {
		s, c, r, job := state.(jobs), input.(call), output.(result), 0
		s = jobs{slices.Clone(s.ready), maps.Clone(s.leased)}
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
		return r.unknown || r.job == job, s
	},
	Equal: func(a, b any) bool {
		return slices.Equal(a.(jobs).ready, b.(jobs).ready) && maps.Equal(a.(jobs).leased, b.(jobs).leased)
	},
}

type recorder struct {
	start time.Time
	mu    sync.Mutex
	ops   []porcupine.Operation
}

func (r *recorder) do(client int, c call, f func() (int, error)) (int, error) {
	op := porcupine.Operation{ClientId: client, Input: c, Call: int64(time.Since(r.start))}
	job, err := f()
	op.Output, op.Return = result{job, err != nil}, int64(time.Since(r.start))
	if err != nil {
		op.Return = math.MaxInt64 // it may still take effect
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ops = append(r.ops, op)
	return job, err
}

func TestQueueWithPorcupine(t *testing.T) {
	q := jobqueue.New()
	h := recorder{start: time.Now()}
	var wg sync.WaitGroup
	for worker := range 8 {
		wg.Go(func() {
			for id := worker + 1; id <= 160; id += 8 {
				h.do(worker, call{"push", id}, func() (int, error) { return 0, q.Push(id) })
				job, _ := h.do(worker, call{op: "lease"}, q.Lease)
				if id%5 == 0 {
					h.do(worker, call{"expire", job}, func() (int, error) { return q.Expire(job) })
				}
				h.do(worker, call{"ack", job}, func() (int, error) { return q.Ack(job) })
			}
		})
	}
	wg.Wait()
	verdict, info := porcupine.CheckOperationsVerbose(model, h.ops, time.Minute)
	if verdict == porcupine.Ok {
		return
	}
	page := filepath.Join(os.TempDir(), t.Name()+".html")
	if err := porcupine.VisualizePath(model, info, page); err != nil {
		t.Error(err)
	}
	t.Errorf("the history is %s; see %s", verdict, page)
}
