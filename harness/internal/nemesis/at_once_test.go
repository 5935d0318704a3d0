package nemesis

import (
	"errors"
	"sync/atomic"
	"testing"
)

func TestEveryNodeIsReachedDespiteErrors(t *testing.T) {
	var reached atomic.Int32
	err := onNodesAtOnce([]string{"n1", "n2", "n3"}, func(string) error {
		reached.Add(1)
		return errors.New("it does not start")
	})
	if err == nil || reached.Load() != 3 {
		t.Errorf("%d of 3 nodes were reached, with the error %v", reached.Load(), err)
	}
}
