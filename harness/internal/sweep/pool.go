package sweep

import (
	"cmp"
	"context"
	"sync"
	"time"
)

// Pool says how to carry out runs whose results have the type R. The runs are numbered from 0.
type Pool[R any] struct {
	Parallel  int           // how many runs may be in progress; at least one is
	TimeLimit time.Duration // no run begins this long after the first; 0: no limit

	Skip func(i int) bool // is asked when a run's turn has come
	Run  func(i int) R    // is called from several goroutines at once
	// Save is called for one result at a time. After an error, no further run begins.
	Save func(i int, result R) error
}

// Do carries out the runs whose numbers are listed, in order, and returns the first error of Save. When ctx ends or
// the time is up, what has not begun is left out.
func (p Pool[R]) Do(ctx context.Context, runs []int) error {
	var mutex sync.Mutex
	var failure error        // of saving a result
	var firstBegan time.Time // the time limit counts from here, so even the shortest allows one run
	mayStart := func() bool {
		mutex.Lock()
		defer mutex.Unlock()
		timeIsUp := p.TimeLimit > 0 && !firstBegan.IsZero() && time.Since(firstBegan) >= p.TimeLimit
		return failure == nil && ctx.Err() == nil && !timeIsUp
	}
	todo := make(chan int)
	var wg sync.WaitGroup
	for range max(p.Parallel, 1) {
		wg.Go(func() {
			for i := range todo {
				if !mayStart() {
					continue
				}
				mutex.Lock()
				firstBegan = cmp.Or(firstBegan, time.Now())
				mutex.Unlock()
				result := p.Run(i)
				mutex.Lock()
				failure = cmp.Or(failure, p.Save(i, result))
				mutex.Unlock()
			}
		})
	}
	for _, i := range runs {
		if mayStart() && !p.Skip(i) {
			todo <- i
		}
	}
	close(todo)
	wg.Wait()
	return failure
}
