package spec_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// lastWriter is a register whose state is the operation that wrote last. Operation 0 reads what operation 1 wrote.
type lastWriter struct{}

func (lastWriter) Init(int32) int32 { return 0 }

func (lastWriter) Step(state, op int32) (int32, bool) {
	if op == 0 {
		return state, state == 1
	}
	return op, true
}

// A search tries several writes from one state. None may change the versions that another has led to.
func TestBranchesKeepTheirOwnVersions(t *testing.T) {
	const k = 8
	m, err := spec.KStale(k).Over(lastWriter{}, &history.View{N: 3, Read: []bool{true, false, false}})
	if err != nil {
		t.Fatal(err)
	}
	state := m.Init(0)
	for writes := range k {
		branch, _ := m.Step(state, 1)
		state, _ = m.Step(state, 2)
		if _, ok := m.Step(branch, 0); !ok {
			t.Errorf("after %d writes, a branch has lost its newest version", writes)
		}
	}
}
