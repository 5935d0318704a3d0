package harness

import "testing"

func TestInsideCountsWhatAFaultEncloses(t *testing.T) {
	var w faultCounters
	w.succeeded(5, true)
	first := w.open(10)
	w.succeeded(9, true)
	w.succeeded(10, false)
	list := []Evidence{{}, {Inside: first}}
	if got := faultCaveat(list); got != "no write succeeded during any fault" {
		t.Errorf("after one read: %q", got)
	}
	second := w.open(20)
	w.succeeded(15, true)
	w.close(first)
	w.succeeded(25, true)
	if *first != (Inside{2, 1}) || *second != (Inside{1, 1}) || faultCaveat(list) != "" || faultCaveat(list[:1]) != "" {
		t.Errorf("counted %v and %v; caveat %q", first, second, faultCaveat(list))
	}
}
