package harness

import (
	"testing"
	"time"
)

// An interrupt that is sent to every process may reach a node before the harness.
func TestInterruptIsNoCrash(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		script    string
		interrupt time.Duration // after the exit
		crashes   int
	}{
		{"kill -TERM $$", 0, 0}, {"exit 130", 0, 0}, {"exit 0", -time.Minute, 0},
		{"exit 2", -time.Minute, 1}, {"kill -TERM $$", time.Minute, 1}, {"kill -KILL $$", 0, 1},
		{"kill -TERM $PPID; exec sleep 60", time.Minute, 0},
	} {
		target := &fakeTarget{command: func(NodeSpec) (Command, error) { return Command{Path: "sh", Args: []string{"-c", test.script}}, nil }}
		c, err := newCluster(target, Topology(1, 1), t.TempDir(), 1)
		if err != nil {
			t.Skip(err)
		}
		must(t, c.launch(t.Context(), "n1"))
		eventually(t, "the exit", func() bool { return !c.process("n1").Alive() })
		if list, _ := c.crashes(time.Now(), new(c.process("n1").At.Add(test.interrupt))); len(list) != test.crashes {
			t.Errorf("%s, interrupted %v later: crashes %v, want %d", test.script, test.interrupt, list, test.crashes)
		}
		must(t, c.close())
	}
}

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
