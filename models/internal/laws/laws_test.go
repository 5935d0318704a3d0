package laws

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
	"pinyon/models"
)

var (
	histories = flag.Int("laws.n", effort.Cases(40, 120), "random histories for each law and store")
	firstSeed = flag.Uint64("laws.seed", 0, "the seed of the first history")
)

// trial is one law on one store.
type trial struct {
	*testing.T
	store    *simulated.Store
	analysis bool // it takes no level
	seed     uint64
	count    map[string]int
}

// eachStore calls law for each store and seed, and then done, which may be nil.
func eachStore(t *testing.T, law, done func(*trial)) {
	for _, s := range simulated.All() {
		t.Run(s.Name(), func(t *testing.T) {
			t.Parallel()
			_, err := models.LookupAnalysis(s.Model)
			x := &trial{T: t, store: s, analysis: err == nil, count: map[string]int{}}
			for i := range uint64(*histories) {
				x.seed = *firstSeed + i
				law(x)
			}
			if t.Log(x.count); done != nil {
				done(x)
			}
		})
	}
}

func (x *trial) correct() *simulated.History { return x.store.Run(simulated.Shape{Seed: x.seed}) }

// mixed is a history of a faulty store, or now and then of a correct one.
func (x *trial) mixed() *simulated.History {
	return x.store.Run(simulated.Shape{Seed: x.seed, Faulty: x.seed%4 > 0})
}

func (x *trial) fail(h fmt.Stringer, format string, args ...any) {
	x.Helper()
	x.Fatalf("seed %d: %s\n%v", x.seed, fmt.Sprintf(format, args...), h)
}

// often fails a law that had too few histories of some kind to mean anything. A quick
// sample is too small to tell.
func (x *trial) often(what string, percent int) {
	x.Helper()
	if *histories >= 100 && x.count[what]*100 < *histories*percent {
		x.Errorf("only %d of %d histories are %s", x.count[what], *histories, what)
	}
}

// endsAnywhere allows the warning that an analysis could not check the last calls. A simulated history stops at random,
// and does not drain its stream or queue.
var endsAnywhere = []string{"analysis-incomplete"}

// checkText checks a native history, with limits that do not depend on the machine.
func checkText(text string, o pinyon.Options) (*pinyon.Result, error) {
	h, err := history.ParseNative(context.Background(), "h.jsonl", text)
	if err != nil {
		return nil, err
	}
	o.Workers, o.Budget, o.MaxStates, o.MaxMemory = 1, -1, 200_000, 4<<30
	o.Allow = slices.Concat(o.Allow, endsAnywhere)
	return pinyon.CheckRaw(context.Background(), h, o)
}

// check checks h at a level, "" for the default. It returns nil if that level does not apply.
func (x *trial) check(h *simulated.History, level string) *pinyon.Result {
	x.Helper()
	r, err := checkText(h.String(), pinyon.Options{Level: level})
	switch {
	case level != "" && errors.Is(err, pinyon.ErrOptions):
		return nil
	case err != nil && !x.excused(err):
		x.fail(h, "level %q: %v", level, err)
	case err != nil:
		return nil
	}
	return r
}

// excused reports whether err is the advice that a faulty log's positions may be offsets.
func (x *trial) excused(err error) bool {
	return x.store.Model == "log" && strings.Contains(err.Error(), "--model stream")
}

// levels are all that a linearizable store keeps, with some value for their parameters.
var levels = func() (names []string) {
	for _, l := range consistency.Levels() {
		for _, parameters := range []string{"", ":k=2", ":k=2,t=5ms", ":real-time"} {
			if _, err := consistency.LookupLevel(l.Name + parameters); err == nil {
				names = append(names, l.Name+parameters)
				break
			}
		}
	}
	return names
}()

// level is the default for two seeds of three, and otherwise any.
func (x *trial) level() string {
	if x.analysis || x.seed%3 > 0 {
		return ""
	}
	return levels[(x.seed/3+uint64(len(x.store.Model)))%uint64(len(levels))]
}

func passes(r *pinyon.Result) bool { return r.Kind == pinyon.Consistent || r.Kind == pinyon.Vacuous }

func TestEveryModelHasAStore(t *testing.T) {
	names := models.Names()
	for _, a := range models.Analyses() {
		names = append(names, a.Name)
	}
	for _, name := range names {
		if !slices.ContainsFunc(simulated.All(), func(s *simulated.Store) bool { return s.Model == name }) {
			t.Errorf("%s has no simulated store; add one to internal/testkit/simulated", name)
		}
	}
}

func TestCorrectStoreIsNeverAccused(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h, level := x.correct(), x.level()
		r := x.check(h, level)
		if r == nil {
			return
		}
		if r.Kind == pinyon.Violation || r.Kind == pinyon.Unknown && level == "" && !x.analysis {
			x.fail(h, "level %q: %v", level, r)
		}
		x.count[r.Kind.String()]++
	}, func(x *trial) { x.often("consistent", 25) })
}

// The fault follows a random history, whose pending operations must not excuse it.
func TestPlantedFaultIsFound(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h := x.correct().WithViolation()
		if x.seed%2 == 0 {
			h = h.WithUnseenCalls()
		}
		if r := x.check(h, ""); r == nil || r.Kind != pinyon.Violation {
			x.fail(h, "%v", r)
		}
	}, nil)
}

func TestBystandersChangeNothing(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h, level := x.mixed(), x.level()
		if x.seed%8 == 1 {
			h = h.WithViolation()
		}
		bystander := func(op simulated.Op) bool { return op.Unseen && !slices.Contains(x.store.ObservedFailures, op.F) }
		failed := func(op simulated.Op) bool { return bystander(op) && op.Outcome == history.Fail }
		r := x.check(h, level)
		if r == nil {
			return
		}
		x.count[r.Kind.String()]++
		switch other := x.comparison(h, r, level, bystander, failed); {
		case other == nil:
		case passes(r) != passes(other.Result) || r.Kind == pinyon.Violation != (other.Kind == pinyon.Violation):
			x.fail(h, "level %q: %v\nbut %s: %v\n%v", level, r, other.how, other.Result, other.h)
		}
	}, func(x *trial) { x.often("consistent", 10); x.often("violation", 5) })
}

// variant is a history that must have the verdict of another.
type variant struct {
	*pinyon.Result
	h   *simulated.History
	how string
}

// comparison returns the first variant of h whose verdict should be r's but may not be.
func (x *trial) comparison(h *simulated.History, r *pinyon.Result, level string, bystander, failed func(simulated.Op) bool) *variant {
	try := func(how string, other *simulated.History) *variant {
		if len(other.Ops) == len(h.Ops) {
			return nil
		}
		if o := x.check(other, level); o != nil && o.Kind != r.Kind {
			return &variant{o, other, how}
		}
		return nil
	}
	if v := try("without the failed bystanders", h.Without(failed)); v != nil {
		return v
	}
	// A pending bystander may have taken effect unseen, so it can excuse, but not accuse.
	if r.Kind == pinyon.Violation {
		if v := try("without any bystander", h.Without(bystander)); v != nil && passes(v.Result) {
			return v
		}
	}
	late := h.WithUnseenCalls().Without(func(op simulated.Op) bool { return op.Call > lastEvent(h) && !bystander(op) })
	if v := try("with pending calls at the end", late); v != nil && (level == "" || v.Kind == pinyon.Violation && passes(r)) {
		return v
	}
	return nil
}

func lastEvent(h *simulated.History) (t int) {
	for _, op := range h.Ops {
		t = max(t, op.Return)
	}
	return t
}
