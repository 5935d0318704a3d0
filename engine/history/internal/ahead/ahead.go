// Package ahead prepares the blocks of a file in parallel and consumes them in
// order, so that the result and the first error do not depend on scheduling.
package ahead

import "sync"

// depth is the number of buffers per worker.
const depth = 3

// Each calls fill and then use for blocks 0, 1, ... until fill reports the last
// block or use fails. Buffers are reused.
//
// use runs in the caller's goroutine. Worker k%workers fills block k, so a single
// worker fills them in order, and several may be asked for blocks after the last.
// With no workers, the caller does everything. A panic in fill is passed on to the
// caller, and no worker outlives the call.
func Each[T any](workers int, fill func(k int, buf *T) (last bool), use func(*T) error) error {
	if workers == 0 {
		for k, buf := 0, new(T); ; k++ {
			last := fill(k, buf)
			if err := use(buf); err != nil || last {
				return err
			}
		}
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	lanes := make([]lane[T], workers)
	for w := range lanes {
		l := lane[T]{make(chan *block[T], depth), make(chan *block[T], depth)}
		for range depth {
			l.free <- new(block[T])
		}
		lanes[w] = l
		defer close(l.free)
		wg.Go(func() { l.work(w, workers, fill) })
	}
	for k := 0; ; k++ {
		l := lanes[k%workers]
		b := <-l.full
		if b.panicked != nil {
			panic(b.panicked)
		}
		if err := use(&b.buf); err != nil || b.last {
			return err
		}
		l.free <- b
	}
}

type block[T any] struct {
	buf      T
	last     bool
	panicked any
}

// lane connects one worker to the caller. Either channel can hold all its blocks,
// so sending never waits.
type lane[T any] struct{ free, full chan *block[T] }

func (l lane[T]) work(k, step int, fill func(int, *T) bool) {
	defer func() {
		if r := recover(); r != nil {
			l.full <- &block[T]{panicked: r}
		}
	}()
	for b := range l.free {
		last := fill(k, &b.buf)
		b.last, k = last, k+step
		if l.full <- b; last {
			return
		}
	}
}
