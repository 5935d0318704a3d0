package recorder_test

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// innerTest is a test whose failure is only noted.
type innerTest struct {
	pinyon.TB
	cleanups []func()
	errors   string
	logs     string
}

func (t *innerTest) Logf(format string, a ...any) { t.logs += fmt.Sprintf(format, a...) + "\n" }

func (t *innerTest) Cleanup(f func())               { t.cleanups = append(t.cleanups, f) }
func (t *innerTest) Errorf(format string, a ...any) { t.errors += fmt.Sprintf(format, a...) + "\n" }

// failureOf runs a test and returns its errors.
func failureOf(t *testing.T, test func(t pinyon.TB)) string { return outcomeOf(t, test).errors }

// outcomeOf runs a test to its end.
func outcomeOf(t *testing.T, test func(t pinyon.TB)) *innerTest {
	t.Setenv("TMPDIR", t.TempDir())
	inner := &innerTest{TB: t}
	test(inner)
	for _, f := range slices.Backward(inner.cleanups) {
		f()
	}
	return inner
}

// printed returns the rest of the line of a failure that has this label.
func printed(t *testing.T, text, label string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^\s*` + label + ` +(.*pinyon-.*)$`).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("no line %q in:\n%s", label, text)
	}
	return m[1]
}

func succeeds() error                      { return nil }
func returns[T any](v T) func() (T, error) { return func() (T, error) { return v, nil } }
func finds(v int) func() (int, bool, error) {
	return func() (int, bool, error) { return v, v >= 0, nil }
}
func failsWith(err error) func() (int, error) { return func() (int, error) { return 0, err } }

var adder = pinyon.Model[int, int, int]{Apply: func(s, n int) (int, int, bool) { return s + n, s + n, true }}

// appender modifies its state in place, and returns all of it for no input.
var appender = pinyon.Model[map[string][]int, any, []int]{Apply: func(s map[string][]int, in any) (map[string][]int, []int, bool) {
	if in == nil {
		return s, s["log"], true
	}
	s["log"] = append(s["log"], in.([]int)...)
	return s, nil, true
}}

func wantKind(t *testing.T, r *pinyon.Result, want pinyon.Kind) {
	t.Helper()
	if r.Kind != want {
		t.Errorf("want %v, got %v", want, r)
	}
}

// wantVerdict lets the recording h pass its test with the verdict want, and with no other.
func wantVerdict[C any](t *testing.T, h *pinyon.Recorder[C], want pinyon.Kind) {
	t.Helper()
	if want == pinyon.Violation {
		h.ExpectViolation()
	}
	wantKind(t, h.Result(), want)
}

func TestOnlyExpectViolationLetsAViolationPass(t *testing.T) {
	for _, c := range []struct {
		call    func() (int, error)
		expects bool
		want    string
	}{
		{returns(1), false, `^$`},
		{returns(2), false, `is not linearizable`},
		{returns(2), true, `^$`},
		{returns(1), true, `^the test expects a violation, but none was found`},
		{failsWith(io.EOF), true, `^the test expects a violation(?s:.*)vacuous`},
	} {
		wantText(t, failureOf(t, func(t pinyon.TB) {
			h := pinyon.Record(t, adder)
			h.Client().Do(1, c.call)
			t.Logf("%v", h.Result())
			if c.expects {
				h.ExpectViolation()
			}
		}), c.want)
	}
}

// fuzzTarget is a test with the name of a fuzz target.
type fuzzTarget struct{ pinyon.TB }

func (fuzzTarget) Name() string { return "FuzzStore" }

func TestAFuzzTargetMayBeShortButNotUnchecked(t *testing.T) {
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.RecordKV[string, int](fuzzTarget{t}).Client().Get("k", finds(absent))
	}), `^$`)
	wantText(t, failureOf(t, func(t pinyon.TB) {
		c := pinyon.RecordKV[string, int](fuzzTarget{t}, pinyon.Options{Level: "causal"}).Client()
		c.Put("k", 1, succeeds)
		c.CompareAndSwap("k", 1, 2, returns(false))
		c.Get("k", finds(1))
	}), `add "refusals-unchecked" to Options.Allow`)
}

func TestRecorderAllowsAWarning(t *testing.T) {
	for code, want := range map[string]string{
		"oracle-unused": "^$",
		"custom":        `add "oracle-unused" to Options.Allow`,
		"oracle-unusd":  "Options.Allow: .*nearest: oracle-unused",
	} {
		t.Run(code, func(t *testing.T) {
			got := failureOf(t, func(t pinyon.TB) {
				c := pinyon.RecordKV[string, int](t, pinyon.Options{
					Level: "eventual:t=1ns", Oracles: []string{"etcd"},
					Require: []string{"complete"}, Allow: []string{code},
				}).Client()
				c.Put("k", 1, succeeds)
				time.Sleep(time.Millisecond) // lets the write settle
				c.Get("k", finds(1))
			})
			if !regexp.MustCompile(want).MatchString(got) {
				t.Errorf("want %q, got %q", want, got)
			}
		})
	}
}

func TestRecordManyGoroutines(t *testing.T) {
	for _, level := range []string{"linearizable", "bounded-staleness:t=1ms"} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			var value atomic.Int64
			var wg sync.WaitGroup
			h := pinyon.RecordRegister(t, int64(0), pinyon.Options{Level: level})
			for w := range int64(8) {
				wg.Go(func() {
					c := h.Client()
					for v := w + 1; v <= 8000; v += 8 {
						c.Write(v, func() error { value.Store(v); return nil })
						c.Read(func() (int64, error) { return value.Load(), nil })
					}
				})
			}
			wg.Wait()
			if r := h.Result(); r.Kind != pinyon.Consistent || r.Report.Verdict.Counts.OK != 16000 {
				t.Error(r)
			}
		})
	}
}

func TestRecordErrors(t *testing.T) {
	marked := pinyon.Failed(io.EOF)
	for err, want := range map[error]pinyon.Kind{
		io.EOF: pinyon.Consistent, errors.Join(io.EOF, marked): pinyon.Consistent,
		marked: pinyon.Violation, fmt.Errorf("dial: %w", marked): pinyon.Violation,
	} {
		h := pinyon.Record(t, adder)
		c := h.Client()
		if _, got := c.Do(5, failsWith(err)); !errors.Is(got, io.EOF) || got == marked {
			t.Errorf("Do returned %#v", got)
		}
		c.Do(0, returns(0))
		c.Do(0, returns(5)) // it took effect after the client's next call
		wantVerdict(t, h, want)
	}
	if pinyon.Failed(nil) != nil {
		t.Error("Failed(nil) is an error")
	}
}

type appendRecorder = pinyon.Recorder[pinyon.Client[any, []int]]

// overlapping records n concurrent appends, from one buffer, and then a read.
func overlapping(h *appendRecorder, n int, read ...int) *appendRecorder {
	buffer := []int{0}
	var next func() ([]int, error)
	next = func() ([]int, error) {
		if buffer[0]++; buffer[0] > n {
			return []int{}, nil
		}
		return h.Client().Do(buffer, next)
	}
	next()
	h.Client().Do(nil, returns(read))
	clear(read)
	return h
}

func TestRecordSlicesAndMaps(t *testing.T) {
	wantVerdict(t, overlapping(pinyon.Record(t, appender), 4, 2, 4, 1, 3), pinyon.Consistent)
	wantVerdict(t, overlapping(pinyon.Record(t, appender), 4, 2, 4, 1, 1), pinyon.Violation)
}

func TestRecordInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := pinyon.Record(t, adder)
		h.Client().Do(1, returns(1))
		h.Client().Do(0, returns(0))
		wantVerdict(t, h, pinyon.Violation)

		r := overlapping(pinyon.Record(&innerTest{TB: t}, appender, pinyon.Options{Budget: time.Millisecond, MaxStates: 1e6}), 30).Result()
		if r.Report.Verdict.Parts[0].Budget != "time" {
			t.Errorf("the time budget did not run out: %v", r)
		}

		for lag, want := range map[time.Duration]pinyon.Kind{time.Second: pinyon.Consistent, time.Second + 1: pinyon.Violation} {
			h := pinyon.RecordRegister(t, 0, pinyon.Options{Level: "bounded-staleness:t=1s", Allow: []string{"bound-too-long"}})
			h.Client().Write(1, succeeds)
			time.Sleep(lag)
			h.Client().Read(returns(0))
			wantVerdict(t, h, want)
		}
	})
}

func FuzzRecord(f *testing.F) {
	f.Add([]byte{})
	f.Add([]byte{1, 2, 1})
	f.Fuzz(func(t *testing.T, keys []byte) {
		c, sums := pinyon.Record(t, adder).Client(), map[byte]int{}
		for _, k := range keys {
			sums[k]++
			c.Key(string([]byte{k})).Do(1, returns(sums[k]))
		}
	})
}

// Each script is right for x = 1 and wrong for x = 2.
var readyMade = map[string]func(t pinyon.TB, x int){
	"kv": func(t pinyon.TB, x int) {
		c := pinyon.RecordKV[string, int](t).Client()
		c.Put("\xff", 0, succeeds)
		c.Put("\xfe", 2, succeeds)
		c.Delete("\xfe", succeeds)
		c.Get("\xfe", finds(-1))
		c.CompareAndSwap("", 0, 1, returns(false))
		c.CompareAndSwap("\xff", 0, 1, returns(true))
		c.Get("\xff", finds(x))
	},
	"register": func(t pinyon.TB, x int) {
		c := pinyon.RecordRegister(t, [2]int{7, 7}).Client()
		c.CompareAndSwap([2]int{7, 7}, [2]int{0, 2}, returns(true))
		c.Write([2]int{0, 1}, succeeds)
		c.Read(returns([2]int{0, x}))
	},
	"counter": func(t pinyon.TB, x int) {
		c := pinyon.RecordCounter(t).Client()
		c.Add(2, succeeds)
		c.AddAndGet(-1, returns[int64](1))
		c.Read(returns(int64(x)))
	},
	"set": func(t pinyon.TB, x int) {
		c := pinyon.RecordSet[bool](t).Client()
		c.Add(false, returns(true))
		c.Remove(true, returns(false))
		c.Contains(false, returns(true))
		c.Add(false, returns(x == 2))
	},
	"queue": func(t pinyon.TB, x int) {
		c := pinyon.RecordQueue[int](t).Client()
		c.Dequeue(finds(-1))
		c.Enqueue(1, succeeds)
		c.Enqueue(2, succeeds)
		c.Dequeue(finds(x))
	},
	"stack": func(t pinyon.TB, x int) {
		c := pinyon.RecordStack[int](t).Client()
		c.Push(2, succeeds)
		c.Push(1, succeeds)
		c.Pop(finds(x))
	},
	"mutex": func(t pinyon.TB, x int) {
		c := pinyon.RecordMutex(t).Client()
		c.Lock(succeeds)
		c.TryLock(returns(x == 2))
		c.Unlock(succeeds)
	},
	"hints": func(t pinyon.TB, x int) {
		c := pinyon.RecordRegister(t, 0, pinyon.Options{Oracles: []string{"../../testdata/oracles-docs/tally.yaml"}}).Client()
		for _, slot := range []int{x, 3 - x} {
			c.Write(slot, func() error { c.Hint("epoch", 1); c.Hint("slot", int64(slot)); return nil })
		}
		c.Read(returns(3 - x))
		c.Hint("epoch", 1)
		c.Hint("applied", 2)
	},
}

func TestRecordReadyMade(t *testing.T) {
	for name, script := range readyMade {
		t.Run(name, func(t *testing.T) {
			right := func(t pinyon.TB) { script(t, 1) }
			if text := failureOf(t, right); text != "" {
				t.Fatal(text)
			}
			saved := printed(t, failureOf(t, func(t pinyon.TB) { script(t, 2) }), "history")
			r, _ := pinyon.CheckFile(t.Context(), saved, pinyon.Options{})
			wantKind(t, r, pinyon.Violation)
			t.Setenv("PINYON_REPLAY", saved)
			if text := failureOf(t, right); !strings.Contains(text, "linearizable") {
				t.Errorf("replay: %q", text)
			}
		})
	}
}

// The keys are patterns of the message, with @ for a line of this file.
var misuses = map[string]func(t pinyon.TB){
	`client 0 \(created at @\) called 2 at @ while its 1 at @ was still running`: func(t pinyon.TB) {
		c := pinyon.Record(t, adder).Client()
		c.Do(1, func() (int, error) {
			var wg sync.WaitGroup
			wg.Go(func() { c.Do(2, returns(2)) })
			wg.Wait()
			return 3, nil
		})
	},
	`put k 1 at @ has not returned`: func(t pinyon.TB) {
		running := make(chan bool)
		t.Cleanup(func() { close(running) })
		go pinyon.RecordKV[string, int](t).Client().Put("k", 1, func() error { running <- true; <-running; return nil })
		<-running
	},
	`1 at @ never returned: it panicked`: func(t pinyon.TB) {
		defer func() { _ = recover() }()
		pinyon.Record(t, adder).Client().Do(1, func() (int, error) { panic("store") })
	},
	`called 1 at @ after the recording ended`: func(t pinyon.TB) {
		h := pinyon.Record(t, adder)
		h.Result()
		h.Client().Do(1, returns(1))
	},
	`type int64, but the model returns int for len.*\nop 0 is len at @`: func(t pinyon.TB) {
		m := pinyon.Model[int, string, any]{Apply: func(s int, _ string) (int, any, bool) { return s, s, true }}
		pinyon.Record(t, m).Client().Do("len", returns[any](int64(0)))
	},
	`is string, not \[\]int\nop 0 is x at @`: func(t pinyon.TB) {
		pinyon.Record(t, appender).Client().Do("x", returns([]int{}))
	},
	`through a pointer.*\nop 0 is 1 at @`: func(t pinyon.TB) {
		m := pinyon.Model[*int, int, int]{Init: func() *int { return new(0) }, Apply: func(s *int, n int) (*int, int, bool) { *s += n; return s, *s, true }}
		pinyon.Record(t, m).Client().Do(1, returns(1))
	},
	`the input or result of 1 at @ was modified through a pointer after the call`: func(t pinyon.TB) {
		m := pinyon.Model[int, int, *int]{Apply: func(sum, n int) (int, *int, bool) { return sum + n, new(sum + n), true }}
		result := new(7)
		pinyon.Record(t, m).Client().Do(1, returns(result))
		*result = 1 // which would be right
	},
	`no operation for the hint "rev"`: func(t pinyon.TB) { pinyon.RecordCounter(t).Client().Hint("rev", 1) },
	`cannot compare a \*int`:          func(t pinyon.TB) { pinyon.RecordQueue[*int](t) },
	`sequentail`:                      func(t pinyon.TB) { pinyon.RecordMutex(t, pinyon.Options{Level: "sequentail"}) },
	`Options.Model does not apply`:    func(t pinyon.TB) { pinyon.RecordMutex(t, pinyon.Options{Model: "kv"}) },
}

func TestRecordMisuse(t *testing.T) {
	for want, test := range misuses {
		want = `^no verdict: .*` + strings.ReplaceAll(want, "@", `record_test.go:\d+`)
		if got := failureOf(t, test); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestRecordNothingFails(t *testing.T) {
	if failureOf(t, func(t pinyon.TB) { pinyon.Record(t, adder).Client().Do(1, failsWith(io.EOF)) }) == "" {
		t.Error("a test passed in which no operation completed")
	}
}

func TestRecordDoesNotImportTesting(t *testing.T) {
	effort.Slow(t)
	out, err := exec.Command("go", "list", "-deps", "pinyon", "pinyon/consistency/porcupine").Output()
	if err != nil || slices.Contains(strings.Fields(string(out)), "testing") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestRecordAllocatesOnlyChunks(t *testing.T) {
	c, sum := pinyon.Record(&innerTest{TB: t}, adder).Client(), 0
	if n := testing.AllocsPerRun(5000, func() { c.Do(1, func() (int, error) { sum++; return sum, nil }) }); n > 0 {
		t.Errorf("%v allocations per operation", n)
	}
}

// The cleanups of an innerTest never run, so these measure the recording alone.
func BenchmarkRecord(b *testing.B) {
	b.Run("Do", func(b *testing.B) {
		c := pinyon.Record(&innerTest{TB: b}, adder).Client()
		for b.Loop() {
			c.Do(1, func() (int, error) { return 1, nil })
		}
	})
	b.Run("Put", func(b *testing.B) {
		c := pinyon.RecordKV[string, int](&innerTest{TB: b}).Client()
		for b.Loop() {
			c.Put("k", 1, succeeds)
		}
	})
	b.Run("parallel", func(b *testing.B) {
		h := pinyon.Record(&innerTest{TB: b}, adder)
		b.RunParallel(func(pb *testing.PB) {
			for c := h.Client(); pb.Next(); {
				c.Do(1, func() (int, error) { return 1, nil })
			}
		})
	})
}

func TestRecordWithoutAWriteIsVacuous(t *testing.T) {
	for _, err := range []error{io.EOF, pinyon.Failed(io.EOF)} {
		for name, test := range map[string]func(t pinyon.TB){
			"ready-made": func(t pinyon.TB) {
				c := pinyon.RecordRegister(t, 0).Client()
				c.Write(1, func() error { return err })
				c.Read(returns(0))
			},
			"a model that cannot tell reads": func(t pinyon.TB) {
				c := pinyon.Record(t, adder).Client()
				c.Do(5, failsWith(err))
				c.Do(0, returns(0))
			},
		} {
			if text := failureOf(t, test); !strings.Contains(text, "vacuous: no violation was found, but the only write was neither acknowledged nor seen") {
				t.Errorf("%s, %v: %q", name, err, text)
			}
		}
	}
}
