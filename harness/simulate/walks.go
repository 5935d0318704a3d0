package simulate

import (
	"context"
	"hash/maphash"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"pinyon"
)

// These bound the memory of any number of walks.
const (
	maxDistinct   = 1_000_000 // states or histories counted
	maxCommon     = 10_000
	maxCacheBytes = 128 << 20
)

// distinct counts values by their hashes. No verdict depends on it.
type distinct map[uint64]struct{}

func (d distinct) add(hash uint64) {
	if len(d) < maxDistinct {
		d[hash] = struct{}{}
	}
}

func (d distinct) merge(other distinct) {
	for hash := range other {
		d.add(hash)
	}
}

// cache remembers verdicts, since many walks have the same history.
type cache struct {
	checker  *checker
	verdicts sync.Map // by the whole key of the events
	bytes    atomic.Int64
	seed     maphash.Seed
}

// walker takes walks on one goroutine.
type walker[S any] struct {
	*tally
	cache             *cache
	steps             *Steps[S]
	states, histories distinct
	common            map[any]bool // the first states counted

	// The current walk.
	path   path
	events []Event
	ends   []int // len(events) after each step
	key    []byte
}

// randomWalks checks o.Walks runs. Each depends only on the seed and its number.
func (p Protocol[S]) randomWalks(ctx context.Context, c *checker, o Options, t *tally) error {
	shared := &cache{checker: c, seed: maphash.MakeSeed()}
	walkers := make([]*walker[S], min(o.Workers, o.Walks))
	for i := range walkers {
		walkers[i] = &walker[S]{tally: newTally(c), cache: shared, steps: p.steps(), states: distinct{}, histories: distinct{}, common: map[any]bool{}}
	}
	err := parallel(ctx, o.Walks, len(walkers), func(worker, i int) error {
		w := walkers[worker]
		if err := w.walk(ctx, rand.New(rand.NewPCG(o.Seed, uint64(i))), o.Depth); err != nil {
			return err
		}
		return w.check(ctx)
	})
	states, histories := distinct{}, distinct{}
	for _, w := range walkers {
		t.merge(w.tally)
		states.merge(w.states)
		histories.merge(w.histories)
	}
	t.Depth, t.States, t.Histories = o.Depth, len(states), len(histories)
	return err
}

func (w *walker[S]) walk(ctx context.Context, random *rand.Rand, depth int) error {
	w.path, w.events, w.ends = w.path[:0], w.events[:0], w.ends[:0]
	for state := w.steps.start(); ctx.Err() == nil; {
		w.visit(state)
		if len(w.path) == depth {
			break
		}
		successors, err := w.steps.from(state)
		if err != nil {
			return err
		}
		if len(successors) == 0 {
			w.DeadEnds++
			break
		}
		choice := random.IntN(len(successors))
		next := &successors[choice]
		w.Fired[next.Label]++
		state, w.events = next.state, append(w.events, next.Events...)
		w.path, w.ends = append(w.path, int32(choice)), append(w.ends, len(w.events))
	}
	return ctx.Err()
}

// visit counts a state. Hashing it allocates, which a lookup does not.
func (w *walker[S]) visit(state S) {
	if w.steps.plain && w.common[state] {
		return
	}
	key := w.steps.key(state)
	w.states.add(maphash.Comparable(w.cache.seed, key))
	if w.steps.plain && len(w.common) < maxCommon {
		w.common[key] = true
	}
}

// check counts the walk, and offers its shortest violating prefix at each level.
func (w *walker[S]) check(ctx context.Context) error {
	verdicts, err := w.verdicts(ctx, w.events)
	if err != nil {
		return err
	}
	w.histories.add(maphash.Bytes(w.cache.seed, w.key))
	w.count(verdicts)
	for i, v := range verdicts { // first, in case of an interrupt
		if v.kind == pinyon.Violation {
			w.levels[i].offer(w.path)
		}
	}
	for i, v := range verdicts {
		if v.kind != pinyon.Violation {
			continue
		}
		l := &w.levels[i]
		for n := 1; n <= len(l.shortest); n++ {
			prefix, err := w.verdicts(ctx, w.events[:w.ends[n-1]])
			if err != nil {
				return err
			}
			if prefix[i].kind == pinyon.Violation {
				l.offer(w.path[:n])
			}
		}
	}
	return nil
}

// verdicts checks a history, and leaves its key in w.key.
func (w *walker[S]) verdicts(ctx context.Context, events []Event) ([]verdict, error) {
	w.key = appendKey(w.key[:0], events)
	c, key := w.cache, string(w.key)
	if known, ok := c.verdicts.Load(key); ok {
		return known.([]verdict), nil
	}
	verdicts, err := c.checker.check(ctx, events)
	if size := 128 + len(key) + 24*len(verdicts); err == nil && c.bytes.Add(int64(size)) < maxCacheBytes {
		c.verdicts.Store(key, verdicts)
	}
	return verdicts, err
}
