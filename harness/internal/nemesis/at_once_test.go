package nemesis

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"pinyon/faultnet"
)

func TestEveryNodeIsReachedDespiteErrors(t *testing.T) {
	var reached atomic.Int32
	in := &injection{Step: &faultnet.Step{Nodes: []string{"n1", "n2", "n3"}}}
	err := in.onEachNode(t.Context(), func(context.Context, *hit) error {
		reached.Add(1)
		return errors.New("it does not start")
	})
	if err == nil || reached.Load() != 3 {
		t.Errorf("%d of 3 nodes were reached, with the error %v", reached.Load(), err)
	}
}
