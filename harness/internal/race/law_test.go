package race

import (
	"context"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// counters are the data of one round of a generated service.
type counters [4]int

// handler is a write that reads all counters, and then increments one unless another has reached a limit.
type handler struct {
	target, guard, limit int
	// protection is "lock", "refuse" (the call fails if it overlaps another), "fail late" (it then gets a server error
	// after it has taken effect), "refuse late" (it is then refused after it has taken effect), or "none".
	protection string
}

func (h handler) apply(seen counters, data *counters) (status int) {
	if seen[h.guard] >= h.limit {
		return 400
	}
	data[h.target] = seen[h.target] + 1
	return 200
}

// A noiseMaker adds one kind of noise to an object. stored gives the same numbers at each read of a round.
type noiseMaker func(s *generated, stored *rand.Rand, round int, object map[string]any)

var noiseMakers = []noiseMaker{
	func(_ *generated, stored *rand.Rand, _ int, o map[string]any) { o["id"] = stored.Int() },
	func(s *generated, _ *rand.Rand, _ int, o map[string]any) { o["request"] = s.random.Int() },
	func(_ *generated, _ *rand.Rand, round int, o map[string]any) { o["minute"] = round / 37 },
	func(s *generated, _ *rand.Rand, round int, o map[string]any) {
		o["age"] = (s.clock - s.born[round]) / 25
	},
	func(s *generated, _ *rand.Rand, _ int, o map[string]any) { o["projects"] = len(s.data) },
	func(_ *generated, stored *rand.Rand, _ int, o map[string]any) {
		o["shard"] = []any{nil, 1}[stored.IntN(2)]
	},
	func(_ *generated, stored *rand.Rand, _ int, o map[string]any) { o["ads"] = make([]any, stored.IntN(3)) },
	func(_ *generated, stored *rand.Rand, _ int, o map[string]any) {
		o[fmt.Sprint(stored.Int())] = "session"
	},
	func(s *generated, _ *rand.Rand, _ int, o map[string]any) {
		if s.random.IntN(100) == 0 {
			o["survey"] = true
		}
	},
}

// generated is a Service whose timing is simulated, so that a seed decides all that it does.
type generated struct {
	random   *rand.Rand
	seed     uint64
	handlers map[string]handler
	api      API
	noise    [3][]noiseMaker // of the whole reply, of the items of a list, and of the values of an object
	data     map[int]*counters
	born     map[int]int
	clock    int
}

const callLength = 10 * time.Millisecond

func generate(seed uint64, protections ...string) *generated {
	r := rand.New(rand.NewPCG(seed, 0))
	s := &generated{random: r, seed: seed, handlers: map[string]handler{}, data: map[int]*counters{}, born: map[int]int{}}
	s.api.Reads = []string{"all"}
	for i := range 2 + r.IntN(3) {
		name := fmt.Sprint("w", i)
		s.api.Writes = append(s.api.Writes, Write{Name: name})
		s.handlers[name] = handler{r.IntN(4), r.IntN(4), 1 + r.IntN(2), protections[r.IntN(len(protections))]}
	}
	for place := range s.noise {
		for _, maker := range noiseMakers {
			if r.IntN(3) == 0 {
				s.noise[place] = append(s.noise[place], maker)
			}
		}
	}
	return s
}

// outcome is what two calls leave, with their statuses.
type outcome struct {
	data     counters
	statuses [2]int
}

// run performs the calls of a pair, beginning with the one that has the index first.
func run(calls [2]handler, first int, collide bool) (o outcome) {
	second := 1 - first
	o.statuses[first] = calls[first].apply(counters{}, &o.data)
	switch protection := calls[second].protection; {
	case collide && protection == "none" && calls[first].protection == "none":
		o.statuses[second] = calls[second].apply(counters{}, &o.data)
	case collide && protection == "refuse":
		o.statuses[second] = 409
	case collide && protection == "fail late":
		calls[second].apply(o.data, &o.data)
		o.statuses[second] = 500
	case collide && protection == "refuse late":
		calls[second].apply(o.data, &o.data)
		o.statuses[second] = 409
	default:
		o.statuses[second] = calls[second].apply(o.data, &o.data)
	}
	return o
}

// races is the reference: it looks at the counters themselves.
func (s *generated) races(names [2]string) bool {
	calls := [2]handler{s.handlers[names[0]], s.handlers[names[1]]}
	atOnce := run(calls, 0, true)
	failsLate := calls[0].protection == "fail late" || calls[1].protection == "fail late"
	return failsLate || calls[0].protection == "none" && calls[1].protection == "none" &&
		atOnce != run(calls, 0, false) && atOnce != run(calls, 1, false)
}

func (s *generated) Describe(context.Context, Settings) (API, error) { return s.api, nil }

func (s *generated) Play(_ context.Context, p Plan) (replies []Reply, _ error) {
	s.clock++
	if s.data[p.Round] == nil {
		s.born[p.Round] = s.clock
	}
	var o outcome
	s.data[p.Round] = &o.data
	if p.IsConcurrent {
		calls := [2]handler{s.handlers[p.Calls[0].Write], s.handlers[p.Calls[1].Write]}
		o = run(calls, s.random.IntN(2), p.Offset.Abs() < callLength/4)
	}
	for i, call := range p.Calls {
		if !p.IsConcurrent {
			o.statuses[i] = s.handlers[call.Write].apply(o.data, &o.data)
		}
		start := time.Duration(i) * p.Offset
		reply := Reply{Status: o.statuses[i], Value: map[string]any{"trace": s.random.Int()}, Start: start, End: start + callLength}
		if reply.Status != 200 {
			reply.Error = "refused"
			reply.IsRefusal = reply.Status < 500
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

// Read shows each counter in another form: as a field, in one item of a list, as the length of a list, and as the
// size of an object that has ids as keys.
func (s *generated) Read(_ context.Context, round int) ([]Reply, error) {
	if round == Unmade {
		return []Reply{{}}, nil
	}
	s.clock += 2
	// Each object has numbers of its own, so that a write which adds one changes no other.
	objects := [3]uint64{}
	nextStored := func(place int) *rand.Rand {
		objects[place]++
		return rand.New(rand.NewPCG(s.seed, uint64(round)<<16|uint64(place)<<8|objects[place]))
	}
	noisy := func(place int, object map[string]any) any {
		stored := nextStored(place)
		for _, add := range s.noise[place] {
			add(s, stored, round, object)
		}
		return object
	}
	data := s.data[round]
	items := []any{noisy(1, map[string]any{"name": "first", "count": data[1]})}
	for range data[2] {
		items = append(items, noisy(1, map[string]any{"name": "added", "count": 0}))
	}
	s.random.Shuffle(len(items), func(i, j int) { items[i], items[j] = items[j], items[i] })
	byID := map[string]any{}
	for range data[3] {
		byID[fmt.Sprint(nextStored(2).Int())] = noisy(2, map[string]any{"seat": "a1"})
	}
	return []Reply{{Status: 200, Value: noisy(0, map[string]any{"total": data[0], "items": items, "seats": byID})}}, nil
}

func (s *generated) Remove(_ context.Context, round int) (Removal, error) {
	delete(s.data, round)
	return Removal{}, nil
}

func (s *generated) Release(context.Context, int) error { return nil }

func TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed(t *testing.T) {
	effort.Slow(t)
	var planted, correct, undecided, shrunk int
	for seed := range uint64(effort.Cases(30, 3000)) {
		protections := []string{"lock", "refuse"}
		if seed%2 == 0 {
			protections = append(protections, "fail late", "none", "none", "none", "none")
		}
		s := generate(seed, protections...)
		result, err := Find(t.Context(), s, Options{Rounds: 8})
		if err != nil || len(s.data) > 0 {
			t.Fatalf("seed %d: %v, with %d rounds left: %+v", seed, err, len(s.data), result)
		}
		if slices.ContainsFunc(result.Notices(), func(n spec.Remark) bool { return n.Code == "smaller-batches" }) {
			shrunk++
		}
		for _, w := range result.Warnings() {
			t.Errorf("seed %d: %s", seed, w.Text)
		}
		for _, p := range result.Pairs {
			races := s.races(p.Operations)
			if races != (p.Verdict == spec.Violation) || races && p.Example.Kind == "state" && p.Example.Fields == nil {
				t.Errorf("seed %d: %s, with %+v and the noise %q", seed, p.Headline(), p.Example, result.Noise)
			}
			switch {
			case races:
				planted++
			case p.Verdict == spec.Consistent:
				correct++
			default:
				undecided++
				t.Logf("seed %d: %s, with %+v", seed, p.Headline(), p.Example)
			}
		}
	}
	t.Logf("%d planted races, %d correct pairs that passed, and %d that did not", planted, correct, undecided)
	if planted < correct/20 || undecided > correct/1000 {
		t.Error("too few pairs race, or too many are undecided")
	}
	if shrunk > effort.Cases(30, 3000)/100 {
		t.Errorf("%d searches took their noise for rounds that disturb each other", shrunk)
	}
}

func TestARefusedCallMustHaveHadNoEffect(t *testing.T) {
	for protection, want := range map[string]spec.Kind{
		"refuse": spec.Consistent, "fail late": spec.Violation, "refuse late": spec.Violation,
	} {
		s := generate(1, protection)
		s.handlers["w0"] = handler{target: 0, guard: 1, limit: 1, protection: protection}
		result, err := Find(t.Context(), s, Options{Rounds: 8, Only: []string{"w0+w0"}})
		if err != nil || result.Verdict() != want {
			t.Errorf("%s: got %+v, %v; want %v", protection, result, err, want)
		}
	}
}

// sampling is a correct service that sets a flag in a share of its writes, at random.
type sampling struct {
	*generated
	share     float64
	isFlagged map[int]bool // by round
}

func (s *sampling) Play(ctx context.Context, p Plan) ([]Reply, error) {
	for range p.Calls {
		s.isFlagged[p.Round] = s.random.Float64() < s.share || s.isFlagged[p.Round]
	}
	return s.generated.Play(ctx, p)
}

func (s *sampling) Read(ctx context.Context, round int) ([]Reply, error) {
	replies, err := s.generated.Read(ctx, round)
	if s.isFlagged[round] {
		replies[0].Value.(map[string]any)["review"] = true
	}
	return replies, err
}

func TestARareRandomFlagIsSeldomTakenForARace(t *testing.T) {
	effort.Slow(t)
	runs := effort.Cases(300, 10_000)
	for _, share := range []float64{0.01, 0.02, 0.03, 0.1} {
		verdicts := map[spec.Kind]int{}
		for seed := range uint64(runs) {
			s := &sampling{generated: generate(seed, "lock"), share: share, isFlagged: map[int]bool{}}
			s.noise = [3][]noiseMaker{}
			result, err := Find(t.Context(), s, Options{Rounds: 8, Only: []string{"w0+w0"}})
			if err != nil {
				t.Fatal(err)
			}
			verdicts[result.Verdict()]++
		}
		t.Logf("with the flag in %.0f%% of the writes: %v", 100*share, verdicts)
		if float64(verdicts[spec.Violation]) > 0.004*float64(runs) {
			t.Error("too many searches blame the service")
		}
	}
}

func TestSerialRoundsNeededAgainstCounting(t *testing.T) {
	// chance counts the ways to choose the odd rounds.
	chance := func(odd, concurrent, serial int) float64 {
		share, _ := new(big.Rat).SetFrac(new(big.Int).Binomial(int64(concurrent), int64(odd)),
			new(big.Int).Binomial(int64(concurrent+serial), int64(odd))).Float64()
		return share
	}
	for concurrent := 3; concurrent < 40; concurrent++ {
		for odd := 3; odd <= concurrent; odd++ {
			const limit = 0.00501 // no chance equals this, so rounding does not matter
			serial := serialRoundsNeeded(odd, concurrent, limit)
			if chance(odd, concurrent, serial) > limit || chance(odd, concurrent, serial-1) <= limit {
				t.Errorf("%d of %d: got %d", odd, concurrent, serial)
			}
		}
	}
}

// tampered changes what a correct service does in its concurrent rounds.
type tampered struct {
	*generated
	concurrent int
	change     func(index int, data *counters, replies []Reply)
}

func (s *tampered) Play(ctx context.Context, p Plan) ([]Reply, error) {
	replies, err := s.generated.Play(ctx, p)
	if p.IsConcurrent {
		s.change(s.concurrent, s.data[p.Round], replies)
		s.concurrent++
	}
	return replies, err
}

func TestVerdictsBetweenPassAndViolation(t *testing.T) {
	damage := func(isDamaged func(int) bool) func(int, *counters, []Reply) {
		return func(index int, data *counters, _ []Reply) {
			if isDamaged(index) {
				data[1] = 99
			}
		}
	}
	for name, c := range map[string]struct {
		change func(int, *counters, []Reply)
		want   spec.Kind
	}{
		"twice":           {damage(func(i int) bool { return i%20 == 0 }), spec.Unknown},
		"three times":     {damage(func(i int) bool { return i%12 == 0 }), spec.Violation},
		"only at first":   {damage(func(i int) bool { return i < 8 }), spec.Unknown},
		"without overlap": {func(_ int, _ *counters, replies []Reply) { replies[1].Start = replies[0].End }, spec.Vacuous},
	} {
		s := &tampered{generated: generate(1, "lock"), change: c.change}
		result, err := Find(t.Context(), s, Options{Rounds: 8, Only: []string{"w1+w0"}})
		if err != nil || result.Verdict() != c.want {
			t.Fatalf("%s: got %+v, %v; want %v", name, result, err, c.want)
		}
		if c.want == spec.Vacuous {
			if len(result.Warnings()) != 1 || result.Warnings()[0].Code != "pair-untested" {
				t.Errorf("%s: the warnings are %v", name, result.Warnings())
			}
		} else if field := result.Pairs[0].Example.Fields[0]; field.Place != `.items[name="first"].count` || field.Values[0] != "99" {
			t.Errorf("%s: the example shows %+v", name, field)
		}
	}
}

// numbering gives each call the next number, and shows the count in its reply. At once, B comes first, and already sees
// the call of A.
type numbering struct{ *generated }

func (s numbering) Play(ctx context.Context, p Plan) ([]Reply, error) {
	replies, err := s.generated.Play(ctx, p)
	for i := range replies {
		replies[i].Value = map[string]any{"number": i + 1, "count": i + 1}
		if p.IsConcurrent {
			replies[i].Value = map[string]any{"number": 2 - i, "count": 2}
		}
	}
	return replies, err
}

func TestRepliesAreComparedWithTheNearestOrderOfOneWrite(t *testing.T) {
	s := numbering{generate(1, "lock")}
	s.handlers["w0"] = handler{target: 0, guard: 1, limit: 1, protection: "lock"}
	result, err := Find(t.Context(), s, Options{Rounds: 8, Only: []string{"w0+w0"}})
	if err != nil || len(result.Warnings()) != 1 || strings.Contains(result.Warnings()[0].Text, ".number") ||
		!strings.HasSuffix(result.Warnings()[0].Text, "the reply to B has .count = 2, but 1 in the order B, then A") {
		t.Errorf("got %+v, %v", result, err)
	}
}

// Waits take no real time in a bubble.
func TestABatchCostsOneWait(t *testing.T) {
	// Each of the six pairs takes ten rounds, so two fit into a batch, and a third would be split. The probes of the
	// seven writes take two batches, each of which is read before and after its calls.
	const waitsOfTrial, batches, waitsOfProbe = 2, 3, 4
	s := generate(1, "lock")
	s.noise = [3][]noiseMaker{}
	s.api.Writes = nil
	var pairs []string
	for i := range 7 {
		name := fmt.Sprint("w", i)
		s.api.Writes = append(s.api.Writes, Write{Name: name})
		s.handlers[name] = handler{target: min(i, 1), guard: 2, limit: 1, protection: "lock"}
		pairs = append(pairs, "w0+"+name)
	}
	synctest.Test(t, func(t *testing.T) {
		started := time.Now()
		result, err := Find(t.Context(), s, Options{Rounds: 8, Only: pairs[1:], Settle: time.Second})
		waits := time.Since(started) / time.Second
		if err != nil || result.Verdict() != spec.Consistent || waits != waitsOfTrial+batches+waitsOfProbe {
			t.Errorf("%d waits: %v", waits, err)
		}
	})
}

// flaky is a service that fails some calls by chance, before or after their effect, and more of those that overlap if
// its file says that it may.
type flaky struct {
	*generated
	isExpected bool
}

func (s flaky) Play(ctx context.Context, p Plan) ([]Reply, error) {
	replies, err := s.generated.Play(ctx, p)
	data := s.data[p.Round]
	*data = counters{}
	for i, call := range p.Calls {
		fails := s.random.IntN(10) == 0 || s.isExpected && p.IsConcurrent && s.random.IntN(2) == 0
		if !fails || s.random.IntN(2) == 0 {
			replies[i].Status = s.handlers[call.Write].apply(*data, data)
		}
		if fails {
			replies[i].Status = 503
			replies[i].IsExpected = s.isExpected
		}
		replies[i].Error = map[int]string{400: "refused", 503: "busy"}[replies[i].Status]
		replies[i].IsRefusal = replies[i].Status == 400
	}
	return replies, err
}

func TestChanceErrorsAreNeitherRacesNorNoise(t *testing.T) {
	effort.Slow(t)
	for seed := range uint64(effort.Cases(15, 1000)) {
		result, err := Find(t.Context(), flaky{generate(seed, "lock"), seed%2 == 0}, Options{Rounds: 8})
		if err != nil || result.Verdict() != spec.Consistent || slices.Contains(result.Noise, "all.total") {
			t.Errorf("seed %d: %v, %+v", seed, err, result)
		}
	}
}

// worsening is a correct service whose replies change for good at its first concurrent round.
type worsening struct {
	*generated
	hasChanged  bool
	write, read *Reply // what then replaces each reply, or nil
}

func (s *worsening) Play(ctx context.Context, p Plan) ([]Reply, error) {
	s.hasChanged = s.hasChanged || p.IsConcurrent
	replies, err := s.generated.Play(ctx, p)
	if s.hasChanged && s.write != nil {
		*s.data[p.Round] = counters{}
		replies = slices.Repeat([]Reply{*s.write}, len(replies))
	}
	return replies, err
}

func (s *worsening) Read(ctx context.Context, round int) ([]Reply, error) {
	if s.hasChanged && s.read != nil {
		return []Reply{*s.read}, nil
	}
	return s.generated.Read(ctx, round)
}

func TestAServiceThatStopsWorkingDoesNotPass(t *testing.T) {
	for want, s := range map[string]*worsening{
		"w0+w0: unknown: a call got no reply": {write: &Reply{Error: "no reply", TimedOut: true}},
		"w0+w0: vacuous: both calls kept":     {write: &Reply{Error: "busy", Status: 503, End: 1}},
		"w0+w0: vacuous: a rate limit kept":   {write: &Reply{Error: "quota", Status: 429, End: 1}},
		"w0+w0: vacuous: all reads failed":    {read: &Reply{Error: "quota", Status: 403}},
	} {
		s.generated = generate(1, "lock")
		var result *report.Races
		var err error
		// A rate limit makes the search wait, which takes no time in a bubble.
		synctest.Test(t, func(t *testing.T) { result, err = Find(t.Context(), s, Options{Rounds: 8}) })
		if err != nil || result.Verdict() == spec.Consistent || !strings.HasPrefix(result.Pairs[0].Headline(), want) ||
			result.Warnings() == nil && result.Stopped == "" {
			t.Errorf("want %q, got %+v, %v", want, result, err)
		}
	}
}
