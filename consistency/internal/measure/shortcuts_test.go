package measure_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/measure"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// call is a read if its input is 0, and otherwise a write.
type call = history.Op[int, int]

// store is a primary with two replicas. The replica n0 stalls once, late in the history.
type store struct {
	write        func(state, in int) int
	calls, keys  int
	stall        int // its length, in calls
	timeoutShare float64
	expiry       int64        // of the writes that time out, or 0
	steps        atomic.Int64 // of the model
}

const (
	callInterval = 100 // in nanoseconds
	usualLag     = 20  // the most, in calls
)

func add(state, in int) int { return state + in }

// mix is a write whose order matters. Its states repeat, so a read often fits a fresher state by itself than it does
// together with the others.
func mix(state, in int) int { return (state%25)*5 + in }

func (s *store) run(r *rand.Rand) (calls []call) {
	states := [][]int{make([]int, s.keys)} // before each call, by key
	stallsAt := s.calls * 4 / 5
	for i := range s.calls {
		const width = 3 * callInterval
		now := int64(width + callInterval*i)
		key := r.IntN(s.keys)
		c := call{Process: i, Key: fmt.Sprint(key), Invoke: now - r.Int64N(width), Return: now + r.Int64N(width)}
		next := slices.Clone(states[i])
		if r.IntN(5) < 3 {
			c.Node = fmt.Sprint("n", r.IntN(2))
			seen := max(0, i-r.IntN(usualLag))
			if c.Node == "n0" && i < stallsAt+s.stall {
				seen = min(seen, stallsAt)
			}
			c.Out = states[seen][key]
		} else {
			c.In = 1 + r.IntN(5)
			if r.Float64() < s.timeoutShare {
				c.Outcome = history.Info
				c.Return = history.Never
			}
			if c.Outcome == history.OK || r.IntN(2) == 0 {
				next[key] = s.write(next[key], c.In)
			}
		}
		states = append(states, next)
		calls = append(calls, c)
	}
	slices.SortStableFunc(calls, func(a, b call) int { return int(a.Invoke - b.Invoke) })
	return calls
}

func (s *store) subject(t *testing.T, calls []call) *spec.Subject {
	h := &history.Of[int, int]{Ops: calls}
	h.Header.HasTies = true
	h.Header.Ties = history.TiesConcurrent
	subject, err := spec.Erase(h, spec.Model[int, int, int]{
		Init:     func() int { return 0 },
		ReadOnly: func(in int, _ *int) bool { return in == 0 },
		Step: func(state, in int, out *int) (int, bool) {
			s.steps.Add(1)
			if in == 0 {
				return state, out == nil || *out == state
			}
			return s.write(state, in), true
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	subject.View.PendingExpires = s.expiry
	return subject
}

func (s *store) measure(t *testing.T, calls []call, o strategy.Options) *measure.Lags {
	o.Timeout = -1
	lags, err := measure.MeasureLags(t.Context(), s.subject(t, calls), measure.LagOptions{Options: o, Smallest: true})
	if err != nil {
		t.Fatal(err)
	}
	return lags
}

// expect checks the calls at a bound in the ordinary way.
func (s *store) expect(t *testing.T, want spec.Kind, calls []call, bound history.Lag) {
	t.Helper()
	level := levels.WithinLag(bound)
	o := strategy.Options{Mute: true, Timeout: -1}
	verdict, err := strategy.CheckSubject(t.Context(), s.subject(t, calls), level, o)
	if err != nil {
		t.Fatal(err)
	}
	if verdict.Kind != want {
		t.Errorf("%d calls at %s: got %v, want %v", len(calls), level.Name, verdict.Kind, want)
	}
}

func inTime(n int64) history.Lag     { return history.Lag{Time: time.Duration(n), Versions: -1} }
func inVersions(n int64) history.Lag { return history.Lag{Time: -1, Versions: n} }

func requireExact(t *testing.T, l *measure.Lags) {
	t.Helper()
	if l.Time.AtLeast != l.Time.Holds || l.Versions.AtLeast != l.Versions.Holds || len(l.Unconfirmed) > 0 {
		t.Fatalf("got %+v and %+v, with the unconfirmed nodes %q", l.Time, l.Versions, l.Unconfirmed)
	}
}

// expectBounds compares all that l says about the smallest bounds with ordinary checks.
func (s *store) expectBounds(t *testing.T, calls []call, l *measure.Lags) {
	t.Helper()
	s.expect(t, spec.Consistent, calls, inTime(l.Time.Holds))
	s.expect(t, spec.Consistent, calls, inVersions(l.Versions.Holds))
	s.expect(t, spec.Violation, calls, inTime(l.Time.AtLeast-1))
	s.expect(t, spec.Violation, calls, inVersions(l.Versions.AtLeast-1))
}

func TestLagsOfLongHistoriesEqualOrdinaryChecks(t *testing.T) {
	effort.Slow(t)
	for seed := range effort.Cases(6, 120) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &store{write: add, calls: 1500, keys: 1, stall: 60}
			if seed%2 == 1 {
				s.write = mix
				s.expiry = 10 * callInterval
			}
			switch seed % 3 {
			case 1:
				s.keys = 2
			case 2:
				s.timeoutShare = 0.005
			}
			calls := s.run(rand.New(rand.NewPCG(uint64(seed), 4)))
			l := s.measure(t, calls, strategy.Options{Workers: 2})
			requireExact(t, l)
			s.expectBounds(t, calls, l)
			for _, row := range l.Key.Nodes {
				isOfOtherNode := func(c call) bool { return c.In == 0 && c.Node != row.Node }
				alone := slices.DeleteFunc(slices.Clone(calls), isOfOtherNode)
				s.expect(t, spec.Violation, alone, inTime(row.Time.Max-1))
				s.expect(t, spec.Violation, alone, inVersions(row.Versions.Max-1))
			}
			if s.keys > 1 && !reflect.DeepEqual(l, s.measure(t, calls, strategy.Options{Workers: 1})) {
				t.Error("the lags depend on the number of workers")
			}
		})
	}
}

// With few states, only the bounds that fail early in the history can be refuted.
func TestUndecidedBoundsOfLongHistory(t *testing.T) {
	effort.Slow(t)
	s := &store{write: add, calls: 1500, keys: 1, stall: 200}
	calls := s.run(rand.New(rand.NewPCG(1, 2)))
	l := s.measure(t, calls, strategy.Options{MaxStates: 30})
	if l.Time.AtLeast > 2*usualLag*callInterval {
		t.Errorf("got %+v, although no check can have reached the stall", l.Time)
	}
	for _, bound := range []*measure.Smallest{l.Time, l.Versions} {
		if bound.AtLeast == 0 || bound.AtLeast >= bound.Holds {
			t.Fatalf("got %+v, want a range above 0", bound)
		}
	}
	s.expectBounds(t, calls, l)
}

func TestMeasuringLongHistoryCostsFewChecks(t *testing.T) {
	effort.Slow(t)
	s := &store{write: add, calls: 20_000, keys: 1, stall: 10 * usualLag}
	calls := s.run(rand.New(rand.NewPCG(1, 3)))
	s.expect(t, spec.Violation, calls, inTime(2*usualLag*callInterval))
	ofCheck := s.steps.Swap(0)
	requireExact(t, s.measure(t, calls, strategy.Options{}))
	t.Logf("the check takes %d steps of the model, and measuring %d", ofCheck, s.steps.Load())
	if s.steps.Load() > 5*ofCheck {
		t.Error("that is more than five times as many")
	}
}
