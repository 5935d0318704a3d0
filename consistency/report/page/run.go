package page

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// run is a checked history, indexed for the page. Its operations are numbered as in
// the View, and the failed ones, which a View lacks, follow.
type run struct {
	in     *report.Input
	v      *history.View
	about  *history.About
	failed []int32          // indexes into the history
	byCall []int32          // all operations, in the order of their calls
	place  []int32          // the inverse of byCall
	codes  map[string]int32 // of the keys

	clock report.Clock // the page counts its times from clock.Origin

	faults []anomaly.Fault
	ages   []consistency.Age // nil if the model cannot tell
	lags   *staleness        // nil unless the check was about staleness
	keys   []keyCount        // by code
	parts  []*spec.Part      // worst first
	hard   []order.Source
	writer []int32 // see writers
	// forbidden are the reads that are known to be staler than the level allows.
	forbidden []int32
	// hintNames are the names of all hints, sorted.
	hintNames []string
	// texts has the texts of completed operations that were asked for. Most are needed twice, as a bar and as a step.
	texts map[int32]string
	// revived has the failed transactions as pending ones, for their text; it may be nil.
	revived *spec.Subject
	// timedOut is Options.TimedOut.
	timedOut map[int]bool
}

// keyCount counts the operations and stale reads of a key.
type keyCount struct {
	ops, stale int
	forbidden  int // of the stale reads
	late       int64
}

// builder makes the parts of a page within limits.
type builder struct {
	*run
	limits limits

	shown   []*spec.Part  // the parts that get a scene; the first has the verdict of the history
	cases   []caseKind    // by operation
	byFault *faultSection // may be nil
}

func newBuilder(r *run, l limits) builder {
	b := builder{run: r, limits: l}
	b.shown = b.chooseShown()
	b.cases = r.knownCases(b.shown)
	b.byFault = b.faultSection()
	return b
}

func newRun(in *report.Input) *run {
	r := &run{in: in, v: in.Subject.View, clock: in.Clock(), about: in.About()}
	if in.Raw != nil {
		for i := range in.Raw.Len() {
			if in.Raw.Outcome(i) == history.Fail {
				r.failed = append(r.failed, int32(i))
			}
		}
	}
	r.texts = make(map[int32]string, min(r.v.N, 2*budgets[0].Ops))
	r.hintNames = r.v.Hints.Names()
	r.faults = anomaly.Faults(r.about)
	r.rankKeys()
	n := r.v.N + len(r.failed)
	r.byCall = algo.Identity(n)
	calls := algo.Map(r.byCall, func(x int32) int64 { return r.events(x).from })
	order.SortBy(r.byCall, calls)
	r.place = order.Places(r.byCall, n)
	if in.Subject.Transactional && r.failed != nil && in.Recording.Revive != nil {
		r.revived, _ = in.Recording.Revive() // without it, they are shown as recorded
	}
	optional(func() { r.hard = hardOrder(in) })
	optional(func() { r.writer = writers(in.Subject) })
	return r
}

// greaterAges returns the greater of two lower bounds on the age of each read. explained may be nil.
func greaterAges(measured, explained []consistency.Age) []consistency.Age {
	ages := slices.Clone(measured)
	for x, age := range explained {
		if age.Versions > ages[x].Versions {
			ages[x] = age
		}
	}
	return ages
}

// rankKeys counts by key and sorts the parts.
func (r *run) rankKeys() {
	in, v := r.in, r.v
	r.codes, r.keys = map[string]int32{}, make([]keyCount, len(v.KeyName))
	for code, name := range v.KeyName {
		r.codes[name] = int32(code)
	}
	r.ages = in.ReadAges()
	if r.lags = measureLags(in); r.lags != nil {
		r.ages = greaterAges(r.lags.Key.Reads, r.ages)
	}
	if r.ages == nil {
		hinted := consistency.Options{Oracles: in.StalenessOracles()}
		ctx := cmp.Or(in.Context, context.Background())
		r.ages, _ = consistency.ReadAges(ctx, in.Subject, hinted) // only registers have ages
	}
	for x, code := range v.Key {
		k := &r.keys[code]
		k.ops++
		if age := r.age(int32(x)); age.Versions > 0 {
			k.stale, k.late = k.stale+1, max(k.late, age.Time)
		}
	}
	r.forbidden = in.ForbiddenReads()
	for _, x := range r.forbidden {
		r.keys[v.Key[x]].forbidden++
	}
	for i := range in.Verdict.Parts {
		r.parts = append(r.parts, &in.Verdict.Parts[i])
	}
	algo.SortStableFunc(r.parts, func(a, b *spec.Part) int {
		ofA := r.count(a.Key)
		ofB := r.count(b.Key)
		// The count of all stale reads comes last, because the level may allow most of them.
		return cmp.Or(partSeverity(b)-partSeverity(a),
			ofB.forbidden-ofA.forbidden, cmp.Compare(ofB.late, ofA.late), ofB.stale-ofA.stale)
	})
}

// severity orders verdicts by how much attention they need. An index puts
// histories without a verdict right after the violations.
var severity = map[string]int{"violation": 5, "error": 4, "unknown": 3, "vacuous": 2, "consistent": 1}

func partSeverity(p *spec.Part) int {
	if p.Skipped {
		return 0
	}
	return severity[p.Kind.String()]
}

// optional runs a user's model or oracle for a detail of the page. It may be asked
// about operations that the check never reached; if it panics, the detail is left out.
func optional(f func()) {
	defer func() { _ = recover() }()
	f()
}

func (r *run) count(key string) keyCount {
	if code, ok := r.codes[key]; ok {
		return r.keys[code]
	}
	return keyCount{}
}

func (r *run) age(x int32) consistency.Age {
	if int(x) < len(r.ages) {
		return r.ages[x]
	}
	return consistency.Age{}
}

// opsOf lists the operations of a part.
func (r *run) opsOf(p *spec.Part) (ops []int32) {
	code, known := r.codes[p.Key]
	all := !known || p.Key == "" && !r.in.Verdict.Split
	for x, k := range r.v.Key {
		if all || k == code {
			ops = append(ops, int32(x))
		}
	}
	return ops
}

// find returns the operation at an index of the history.
func (r *run) find(at int32) (int32, bool) {
	if x, ok := slices.BinarySearch(r.v.Ops, at); ok {
		return int32(x), true
	}
	x, ok := slices.BinarySearch(r.failed, at)
	return int32(r.v.N + x), ok
}

func (r *run) outcome(x int32) history.Outcome {
	switch {
	case int(x) >= r.v.N:
		return history.Fail
	case r.v.Info[x] || r.timedOut[int(r.v.Ops[x])]:
		return history.Info
	}
	return history.OK
}

// markTimeout makes o pending, with no return, if the operation at an index of the history is in Options.TimedOut.
func (r *run) markTimeout(o *op, at int32) {
	if r.timedOut[int(at)] {
		o.Outcome = "pending"
		o.Time.to = history.Never
		o.Order.to = history.Never
	}
}

// times returns when an operation ran, as recorded.
func (r *run) times(x int32) span {
	if int(x) < r.v.N {
		return span{r.v.Invoke[x], r.v.Return[x]}
	}
	i := int(r.failed[int(x)-r.v.N])
	return span{r.in.Raw.Invoke(i), r.in.Raw.Return(i)}
}

// events returns when an operation ran on the clock that decides real-time order.
func (r *run) events(x int32) span {
	switch {
	case int(x) < r.v.N:
		return span{r.v.Call[x], r.v.Ret[x]}
	case r.v.Order == history.ByLine:
		o := r.in.Raw.Origins[r.failed[int(x)-r.v.N]]
		return span{int64(o.Seq), int64(o.DoneSeq)}
	}
	return r.times(x)
}

// op describes an operation, with at most size bytes of its text.
func (b builder) op(x int32, size int) op {
	v, s, raw, short := b.v, b.in.Subject, b.in.Raw, b.limits.Short
	age := b.age(x)
	o := op{Time: b.times(x).since(b.clock.Origin), Order: b.events(x), Behind: age.Versions, Late: age.Time,
		Outcome: [...]string{history.OK: "ok", history.Fail: "failed", history.Info: "pending"}[b.outcome(x)]}
	o.Violates = b.cases[x] != noCase
	if int(x) >= v.N {
		i := int(b.failed[int(x)-v.N])
		f := raw.Op(i)
		o.ID, o.Process, o.Node, o.Key = raw.ID(i), short(raw.ProcessName(i)), short(f.Node), short(f.Key)
		o.Text, o.Error = clip(strings.TrimSpace(f.F+" "+f.In.Label()), size), short(f.Error)
		if b.revived != nil {
			optional(func() { o.Text = clip(b.revived.CallText(int32(i)), size) })
		}
		if raw.Origins != nil {
			o.File = short(raw.FileOf(o.ID))
			o.setLines(raw.Origins[i])
		}
		return o
	}
	b.markTimeout(&o, v.Ops[x])
	o.ID, o.Text = s.ID(x), clip(b.text(x, v.Info[x]), size)
	o.Process, o.Node, o.Key = short(v.ProcessName[v.Process[x]]), short(v.NodeName[v.Node[x]]), short(v.KeyName[v.Key[x]])
	if origin, ok := s.Origin(x); ok {
		o.setLines(origin)
	}
	if index, ok := s.Index(x); ok && b.in.Format != "" && b.in.Format != "native" {
		o.Index = &index
	}
	if raw != nil {
		o.File, o.Error = short(raw.FileOf(o.ID)), short(raw.Op(int(v.Ops[x])).Error)
	}
	o.Hints = slices.Grow(o.Hints, min(len(b.hintNames), b.limits.hints))
	for _, name := range b.hintNames {
		if text, ok := v.Hints[name].Text(x); ok && len(o.Hints) < b.limits.hints {
			o.Hints = append(o.Hints, short(name+" "+text))
		}
	}
	return o
}

// text writes an operation of the View, without its result if it is pending.
func (r *run) text(x int32, pending bool) string {
	if text, known := r.texts[x]; known && !pending {
		return text
	}
	text := r.v.FName[r.v.F[x]]
	optional(func() {
		if pending {
			text = r.in.Subject.CallText(x)
		} else {
			text = r.in.Subject.ShownText(x)
		}
	})
	text = strings.TrimSuffix(text, spec.NoResult)
	if !pending && len(text) <= budgets[0].Label { // long ones could fill the memory
		r.texts[x] = text
	}
	return text
}
