package budget

import "testing"

func TestDefaultLimitIsDefaultMemory(t *testing.T) {
	b, end := Start(t.Context(), 0, 0, DefaultLimit)
	defer end()
	if b.Spent(0, DefaultMemory()) || !b.Spent(0, DefaultMemory()+1) {
		t.Error("the limit is not that of DefaultMemory")
	}
	if got := b.Divide(2).Memory; got != DefaultMemory()/2 {
		t.Errorf("one of two workers gets %d bytes", got)
	}
	inner, endInner := Start(b.Context(), 0, 0, 2*DefaultMemory())
	defer endInner()
	if !inner.Spent(0, DefaultMemory()+1) {
		t.Error("a budget within it may spend more")
	}
}
