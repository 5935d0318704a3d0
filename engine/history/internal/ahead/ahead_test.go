package ahead

import (
	"io"
	"testing"
)

func TestBlocksArriveInOrder(t *testing.T) {
	for workers := range 5 {
		for _, failAt := range []int{0, 7, 99, 100} {
			next := 0
			err := Each(workers, func(k int, b *int) bool { *b = k; return k >= 99 }, func(b *int) error {
				if *b == failAt || *b != next {
					return io.EOF
				}
				next++
				return nil
			})
			if next != failAt || (err == nil) != (failAt == 100) {
				t.Errorf("%d workers, failing at %d: used %d blocks, %v", workers, failAt, next, err)
			}
		}
	}
}

func TestPanicReachesTheCaller(t *testing.T) {
	defer func() {
		if r := recover(); r != "bug" {
			t.Errorf("recovered %v", r)
		}
	}()
	_ = Each(2, func(int, *int) bool { panic("bug") }, func(*int) error { return nil })
}
