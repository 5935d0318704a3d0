package main

import (
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
)

// TestStressStack fails if BUG is set, and then saves what is kept as stressed.jsonl.
func TestStressStack(t *testing.T) {
	buggy := os.Getenv("BUG") != ""
	options := brief
	if buggy {
		options = untilFailure()
	}
	pinyon.StressStack(t, func() pinyon.Stack[int] { return newStack(buggy) }, options)
}

func TestStressAgainstSequential(t *testing.T) {
	model := pinyon.Sequential(newJobQueue, (*jobQueue).do)
	pinyon.Stress(t, model, newJobQueue, (*jobQueue).do, randomCall, brief)
}

func TestStressMap(t *testing.T) {
	pinyon.StressMap(t, func() pinyon.Map[any, any] { return pinyon.MapOf(new(sync.Map)) }, brief)
}

func TestStressQueue(t *testing.T) {
	pinyon.StressQueue(t, func() pinyon.Queue[int] { return pinyon.ChanOf(make(chan int, 2)) }, brief)
}

func TestStressMutex(t *testing.T) {
	pinyon.StressMutex(t, func() pinyon.Mutex { return pinyon.MutexOf(new(sync.RWMutex)) }, brief)
}

func TestStressCounter(t *testing.T) {
	pinyon.StressCounter(t, func() pinyon.Counter {
		var sum atomic.Int64
		return pinyon.Counter{AddAndGet: sum.Add, Load: sum.Load}
	}, brief)
}

func TestStressIDs(t *testing.T) {
	pinyon.StressIDs(t, func() pinyon.IDs[int] {
		var g guard
		last := 0
		return pinyon.IDs[int]{Next: func() int {
			defer g.lock()()
			last++
			return last
		}}
	}, brief)
}

func TestStressSet(t *testing.T) {
	pinyon.StressSet(t, func() pinyon.Set[int] {
		var g guard
		members := map[int]bool{}
		change := func(item int, present bool) (changed bool) {
			defer g.lock()()
			changed = members[item] != present
			members[item] = present
			return changed
		}
		return pinyon.Set[int]{
			Add:    func(item int) bool { return change(item, true) },
			Remove: func(item int) bool { return change(item, false) },
		}
	}, brief)
}

func TestStressCache(t *testing.T) {
	pinyon.StressCache(t, func() pinyon.Cache[int, int] {
		var g guard
		var latest map[int]int // each Set evicts every other entry
		return pinyon.Cache[int, int]{
			Set: func(key, value int) {
				defer g.lock()()
				latest = map[int]int{key: value}
			},
			Get: func(key int) (int, bool) {
				defer g.lock()()
				value, ok := latest[key]
				return value, ok
			},
		}
	}, brief)
}

func TestStressSemaphore(t *testing.T) {
	pinyon.StressSemaphore(t, func() pinyon.Semaphore {
		taken := make(chan struct{}, 2)
		return pinyon.Semaphore{
			Permits: 2,
			Acquire: func(int64) { taken <- struct{}{} },
			Release: func(int64) { <-taken },
		}
	}, brief)
}

func TestStressLease(t *testing.T) {
	pinyon.StressLease(t, func() pinyon.Lease {
		var g guard
		holder := 0
		return pinyon.Lease{
			TTL: time.Hour,
			Acquire: func(owner int) bool {
				defer g.lock()()
				if holder != 0 {
					return false
				}
				holder = owner
				return true
			},
			Release: func(owner int) {
				defer g.lock()()
				if holder == owner {
					holder = 0
				}
			},
		}
	}, brief)
}

// The store runs one transaction at a time, on a copy of its rows.
func TestStressStore(t *testing.T) {
	pinyon.StressStore(t, func() pinyon.Store[int, int] {
		var g guard
		committed := map[int]int{}
		return pinyon.Store[int, int]{Update: func(body func(pinyon.Txn[int, int]) error) error {
			defer g.lock()()
			rows := maps.Clone(committed)
			if err := body(transactionOn(rows)); err != nil {
				return err
			}
			committed = rows
			return nil
		}}
	}, brief)
}

func transactionOn(rows map[int]int) pinyon.Txn[int, int] {
	return pinyon.Txn[int, int]{
		Get: func(key int) (int, bool, error) {
			value, ok := rows[key]
			return value, ok, nil
		},
		Put: func(key, value int) error {
			rows[key] = value
			return nil
		},
		Delete: func(key int) error {
			delete(rows, key)
			return nil
		},
		Scan: func(from, to int, yield func(int, int) bool) error {
			for _, key := range slices.Sorted(maps.Keys(rows)) {
				if from <= key && key < to && !yield(key, rows[key]) {
					break
				}
			}
			return nil
		},
	}
}
