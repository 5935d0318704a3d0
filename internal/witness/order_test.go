package witness

import (
	"fmt"
	"testing"

	"pinyon/engine/history"
)

func TestCompleteRefusesAnOperationThatDoesNotExist(t *testing.T) {
	v := &history.View{N: 2, Info: []bool{false, false}}
	if err := Complete(v, []int32{1, 0}); err != nil {
		t.Fatal(err)
	}
	for _, op := range []int32{2, -1} {
		want := fmt.Sprintf("operation %d does not exist", op)
		if err := Complete(v, []int32{1, 0, op}); err == nil || err.Error() != want {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
