package question

import (
	"testing"

	"pinyon/engine/history"
)

// The operations of a cacheEntry. Only the last is a write, and it needs the value.
const (
	ping int32 = iota
	hit
	miss
	refresh
)

// cacheEntry is a machine for a value that may be evicted at any time.
type cacheEntry struct{}

const mayBeThere, evicted int32 = 0, 1

func (cacheEntry) Init(int32) int32 { return mayBeThere }

func (cacheEntry) Step(state, op int32) (int32, bool) {
	if op == miss {
		return evicted, true
	}
	return state, op == ping || state == mayBeThere
}

func TestAFollowerWaitsUntilTheNextWrite(t *testing.T) {
	view := &history.View{Read: []bool{ping: true, hit: true, miss: true, refresh: false}}
	sharing := &sharingMachine{Machine: cacheEntry{}, view: view, followers: map[int32][]int32{ping: {miss}}}
	m := &learningMachine{sharingMachine: sharing, numbers: map[string]int32{}}
	state := m.Init(0)
	for _, op := range []int32{ping, hit} {
		var isLegal bool
		if state, isLegal = m.Step(state, op); !isLegal {
			t.Fatalf("operation %d is refused, although the miss may come later", op)
		}
	}
	if _, isLegal := m.Step(state, refresh); isLegal {
		t.Error("the write found a value that had been evicted")
	}
	if state, misfit := m.stepTogether(mayBeThere, []int32{miss, hit}); state != evicted || misfit >= 0 {
		t.Errorf("a miss and a hit lead to state %d, with the misfit %d", state, misfit)
	}
}
