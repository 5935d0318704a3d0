package harness

import (
	"strings"
	"testing"
	"time"
)

func TestCauseOfDeath(t *testing.T) {
	for log, want := range map[string]string{
		"ready\npanic: boom [recovered]\n\tpanic: again\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:7 +0x1d":                   "panic: boom [recovered]",
		"http: panic serving: x\nfatal error: concurrent map writes\ngoroutine 9:\ncreated by main.f\n\tf.go:1":                    "fatal error: concurrent map writes",
		"thread 'main' panicked at src/a.rs:2:5:\nno entry\nnote: run with `RUST_BACKTRACE=1`":                                     "thread 'main' panicked at src/a.rs:2:5: no entry",
		"Traceback (most recent call last):\n  File \"a.py\", line 1\n    f()\nKeyError: 'k'\nbye":                                 "KeyError: 'k'",
		"ERROR Unable to load\njava.io.IOException: no epoch\n\tat a.B.c(B.java:1)\nINFO Exiting JVM with code 1":                  "java.io.IOException: no epoch",
		"terminate called after throwing an instance of 'E'\n  what():  full\nAborted":                                             "terminate called after throwing an instance of 'E' what(): full",
		`{"s":"F","msg":"Invariant failure"}` + "\n" + `{"s":"F","msg":"Got signal: 6"}` + "\n" + `{"s":"I","msg":"Frame"}`:        `{"s":"F","msg":"Invariant failure"}`,
		"FATAL: could not open file\nLOG: database system is shut down":                                                            "FATAL: could not open file",
		"FATAL: the database system is starting up\n" + strings.Repeat("LOG: checkpoint\n", nearEndLines) + "\x1b[2Jout of\rspace": "[2Jout of space",
	} {
		if got := causeOfDeath(strings.Split(log, "\n")); got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}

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
		eventually(t, "the exit", func() bool { return !c.process("n1").alive() })
		if list, _ := c.crashes(time.Now(), new(c.process("n1").at.Add(test.interrupt))); len(list) != test.crashes {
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
