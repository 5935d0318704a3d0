package measure

// This file implements --staleness: it measures how far the reads of a history lagged behind the writes. The lag
// of a read has two figures: the number of acknowledged writes that it missed (versions), and the time from the
// return of the first of them to the read's call. For example, if write(1) returned at 10 ms and write(2) at 20
// ms, and a read that was called at 50 ms returned 1, its lag is 1 version and 30 ms.
//
// Package lag measures the reads of one key. This file runs it for all keys, and summarizes the results by node.
// smallest.go finds the smallest bounds that hold, and with them the lags of the reads that identify no write.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Lags say how far the reads of a history were behind, judging by values, times and hints. The lag of each read is
// a lower bound: it is the least that any order of the writes gives that read. The exceptions are counted in
// Estimated.
type Lags struct {
	NoTimes string   // why the lags are given only in versions, or ""
	Oracles []string // the oracles whose hints the tables use
	// Ignored are the oracles whose hints do not give the writes positions in one sequence. They count only for
	// the smallest bounds.
	Ignored []string
	// Unhinted are the keys whose hints the tables leave out, because only those make them violate every bound. Such
	// keys are looked for only with LagOptions.Smallest.
	Unhinted []string

	Key LagTable // the lag of each read behind the acknowledged writes of its own key
	// Replica is the lag behind the acknowledged writes of all keys, which shows how far the replica that served a
	// read was behind. It is nil unless there are several keys, and hints order operations across them.
	Replica  *LagTable
	ByValues LagRow // what Key.Total would be without hints; if there are hints, it has no estimates

	Ambiguous  int // measured reads that may have seen several writes; each counts as seeing the freshest
	Unmeasured int // completed reads that are in no table
	// Estimated counts the reads in Key whose results identify no write, as with a counter. They are measured only with
	// LagOptions.Smallest, in orders of the writes that pass, so the true lag of one may be smaller or greater. The
	// greatest lags of each node are lower bounds all the same, unless the node is in Unconfirmed.
	Estimated int
	// Unconfirmed has the nodes for which the budget ran out before that was shown. "" stands for reads without a node.
	Unconfirmed []string

	// The smallest bounds at which MaxStaleness holds, each without a bound on the other. They are nil unless
	// LagOptions.Smallest is set. Time is in nanoseconds. With keys on demand, no bound in versions can be checked, so
	// Versions is nil, and the greatest estimates in versions are not confirmed.
	Time, Versions *Smallest
}

// LagTable has the lag of each read, and a summary for each node.
type LagTable struct {
	Reads []Age    // by position in the subject's View; Age.Sight says whether it was measured
	Nodes []LagRow // by name; reads without a node are only in Total
	Total LagRow
}

// LagRow summarizes measured reads. Reads counts all of them, and Stale those that missed a write. The others
// count with a lag of 0.
type LagRow struct {
	Node     string    `json:"node"`
	Reads    int       `json:"reads"`
	Stale    int       `json:"stale"`
	Time     Quantiles `json:"time_ns"`
	Versions Quantiles `json:"versions"`
}

// Greatest returns the greatest lag in time, and that in versions.
func (r LagRow) Greatest() history.Lag {
	return history.Lag{Time: time.Duration(r.Time.Max), Versions: r.Versions.Max}
}

// Quantiles summarize lags, by the nearest-rank method. Times are in nanoseconds.
type Quantiles struct {
	Median int64 `json:"median"`
	P99    int64 `json:"p99"`
	Max    int64 `json:"max"`
}

// Smallest says where the smallest bound that holds lies. It is known exactly if AtLeast equals Holds.
type Smallest struct {
	AtLeast int64 // no smaller bound holds
	Holds   int64 // a bound that holds; -1: none was found
	None    bool  // no bound holds, because staleness is not the only fault
}

// LagOptions tune MeasureLags.
type LagOptions struct {
	strategy.Options
	// Replicas are further oracles, which serve only for Lags.Replica. They put each read before the writes, of
	// any key, that its replica did not have yet.
	Replicas []order.Oracle
	Smallest bool // find the smallest bounds too
}

// MeasureLags implements consistency.MeasureLags.
func MeasureLags(ctx context.Context, s *spec.Subject, o LagOptions) (l *Lags, err error) {
	defer func() {
		if r := recover(); r != nil {
			l = nil
			err = question.PanicError(s, r)
		}
	}()
	// The question must cover all keys even with Options.OnlyKey, since a replica's lag counts the writes of every
	// key.
	all := o.Options
	all.HasOnlyKey = false
	// The level without any bound gives the order of the writes.
	level := levels.WithinLag(noBound)
	q, b, end, err := strategy.Start(ctx, s, level, all)
	if err != nil {
		return nil, err
	}
	defer end()
	m := &lagMeasurement{
		question:     q,
		budget:       b,
		started:      time.Now(),
		o:            o,
		Lags:         &Lags{},
		agesByValues: make([]Age, s.View.N),
		onlyExcludes: make([]bool, s.View.N),
		isUnhinted:   map[string]bool{},
		replicaRules: order.NewRules(s.View),
	}
	m.Key.Reads = make([]Age, s.View.N)
	// Untimed says that some events have no time. If real time is taken from the order of the lines in the file
	// (ByLine), the recorded times may contradict it, and TimesRunForwards then returns an error.
	if s.View.Untimed || s.View.Order == history.ByLine && question.TimesRunForwards(s) != nil {
		m.NoTimes = "some events have no time, or one that disagrees with the order of the lines"
	}
	for i := range o.Replicas {
		if err := o.Replicas[i].Apply(m.replicaRules); err != nil {
			return nil, err
		}
	}
	if err := m.measure(); err != nil {
		return nil, err
	}
	if o.Smallest {
		m.highUnknown = m.highUnknown || !q.OrdersSuffice()
		m.estimates = make([]Age, s.View.N)
		m.lagsInOrder = make([]Age, s.View.N)
		err = m.findSmallestBounds()
	}
	return m.Lags, err
}

// lagMeasurement is the state of one call of MeasureLags.
type lagMeasurement struct {
	question *question.Question
	budget   budget.Budget
	started  time.Time
	*Lags
	o            LagOptions
	agesByValues []Age // by operation: its lag without hints
	// onlyExcludes marks the reads that say only which value they did not find, such as a refused compare-and-set.
	// They are left out of the tables, even if they have hints.
	onlyExcludes []bool
	isUnhinted   map[string]bool // has the keys in Lags.Unhinted
	replicaRules *order.Rules    // the order from LagOptions.Replicas
	mu           sync.Mutex      // guards the results that all keys contribute to
	// The smallest bounds lie between low and high. If highUnknown is set, high is not known to hold, for example
	// because no order was found for some key.
	low, high   history.Lag
	highUnknown bool
	searches    []*boundSearch
	estimates   []Age // by operation; Sight is Measured once a read has an estimate
	lagsInOrder []Age // by operation: the lag of a read in the latest order that had it

	// See shortcuts.go.
	usesShortcuts     bool
	statesForFewReads int64 // the limit of a check of a few reads; 0 if none is to be made
	// latestPass is of the whole history, with its reads at their freshest places. It is nil without the shortcuts.
	latestPass *spec.Verdict
}

// measure fills in the tables.
func (m *lagMeasurement) measure() error {
	m.Ambiguous = 0
	m.Unmeasured = 0
	m.Replica = nil
	var across []lag.Read
	jobs := []func(){func() { across = m.acrossKeys() }}
	for _, t := range m.question.Keys() {
		if !m.o.HasOnlyKey || t.Name == m.o.OnlyKey {
			jobs = append(jobs, func() { m.measureKey(t) })
		}
	}
	if err := m.inParallel(jobs); err != nil {
		return err
	}
	// The tables use the oracles that give some write a position in a clock. UsedOracles returns those, and the
	// others.
	placesWrite := func(c *order.Clock, x int32) bool { return !m.question.View.Read[x] && c.In[x] != order.InNever }
	m.Oracles, m.Ignored = m.question.UsedOracles(placesWrite)
	m.summarize(&m.Key)
	m.ByValues = m.Key.Total
	if m.Oracles != nil {
		m.ByValues = summary(m.agesByValues, m.question.Whole)
	}
	m.fillReplicaTable(across)
	return nil
}

// inParallel runs jobs on the workers, until one panics or the budget runs out.
func (m *lagMeasurement) inParallel(jobs []func()) error {
	var next atomic.Int64
	var wg sync.WaitGroup
	errs := make([]error, min(strategy.WithDefaults(m.o.Options).Workers, len(jobs)))
	for w := range errs {
		wg.Go(func() {
			defer func() {
				if r := recover(); r != nil {
					errs[w] = question.PanicError(m.question.Subject, r)
				}
			}()
			if ranOut := m.budget.Run(func() {
				for i := int(next.Add(1)) - 1; i < len(jobs); i = int(next.Add(1)) - 1 {
					m.budget.Check()
					jobs[i]()
				}
			}); ranOut != "" {
				errs[w] = fmt.Errorf("%s: %w", budget.Reason(ranOut), context.DeadlineExceeded)
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// measureKey measures the reads of one key, and widens low and high to suit that key.
func (m *lagMeasurement) measureKey(t question.Key) {
	sub := m.question.Subhistory(t.Ops)
	rules := sub.Rules()
	// k.Reads has the lag of each read: first as values and times show it, and after AddHints as hints do too.
	k := strategy.LagsByValues(m.budget.Context(), m.question.Subject, rules)
	for i, r := range k.ReadsOnly() {
		m.agesByValues[t.Ops[i]] = m.age(r)
	}
	// Package lag takes a read to have missed every write that the hints put after it, whichever keys that has changed.
	isOneKey := !m.joinsKeys()
	if isOneKey && !m.isUnhinted[t.Name] {
		k.SkipsFalsePlaces = true
		strategy.AddHints(k, rules.Hard)
	}
	var low history.Lag
	var orders []lag.Order
	// A key whose operations are all pending passes at any bound.
	needsBounds := m.o.Smallest && slices.Contains(rules.View.Info, false)
	if needsBounds && isOneKey {
		// Least gives lower bounds, and up to two orders of the key: one that aims at the least time, and one at
		// the fewest versions. The lag of an order that holds is an upper bound.
		low, orders = k.Least(m.budget)
		isIllegal := func(o lag.Order) bool { return sub.TestOrder(m.budget, o.Witness) != nil }
		orders = slices.DeleteFunc(orders, isIllegal)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for i, r := range k.ReadsOnly() {
		// Unanswered is a pending read, and Unnamed a read whose result does not name a value. Refused says that
		// the result only excludes a value.
		if r.Sight != lag.Unanswered && k.Refused(int32(i)) {
			r = lag.Read{Sight: lag.Unnamed}
			m.onlyExcludes[t.Ops[i]] = true
		}
		m.Key.Reads[t.Ops[i]] = m.age(r)
		switch {
		case r.Ambiguous:
			m.Ambiguous++
		case rules.View.Read[i] && r.Sight != lag.Measured:
			m.Unmeasured++
		}
	}
	// Estimates come from the order of a check, so one must run even if an order is known.
	m.highUnknown = m.highUnknown || m.o.Smallest && slices.ContainsFunc(t.Ops, m.needsEstimate)
	m.low.Time = max(m.low.Time, low.Time)
	m.low.Versions = max(m.low.Versions, low.Versions)
	if len(orders) == 0 {
		m.highUnknown = m.highUnknown || needsBounds
		return
	}
	first := orders[0].Lag
	last := orders[len(orders)-1].Lag
	m.high.Time = max(m.high.Time, min(first.Time, last.Time))
	m.high.Versions = max(m.high.Versions, min(first.Versions, last.Versions))
}

// joinsKeys reports whether an object has several keys, so that a read need not miss each write that follows it.
func (m *lagMeasurement) joinsKeys() bool {
	return m.question.View.OnDemand || m.question.View.JoinsKeys()
}

// age converts a measurement of package lag to the public type. It leaves out the time if times are not usable.
func (m *lagMeasurement) age(r lag.Read) Age { return ageOf(r, m.NoTimes == "") }

// acrossKeys measures each read against the writes of all keys, by the hints that order operations across keys.
// Values are ignored. It returns nil if there are no such hints, or only one key.
func (m *lagMeasurement) acrossKeys() []lag.Read {
	// CrossKey says that a source relates different keys. HintClock is nil unless it is a clock of hints.
	isUnusable := func(s order.Source) bool { return !s.CrossKey || question.HintClock(s) == nil }
	across := slices.DeleteFunc(slices.Concat(m.replicaRules.Hard, m.question.Rules.Hard), isUnusable)
	if len(across) == 0 || !m.question.SeveralKeys() && !m.joinsKeys() {
		return nil
	}
	k := lag.New(m.question.View, nil, false) // without a model, and so without a known initial value
	strategy.AddHints(k, across)
	return k.Reads
}

// fillReplicaTable sets Lags.Replica from the result of acrossKeys. A replica is at least as far behind as the key
// that was read from it.
func (m *lagMeasurement) fillReplicaTable(across []lag.Read) {
	if across == nil {
		return
	}
	v := m.question.View
	t := &LagTable{Reads: make([]Age, v.N)}
	for x, own := range m.Key.Reads {
		// NoRead marks an update, or an operation of a key that was not asked for.
		isLeftOut := own.Sight == NoRead || m.onlyExcludes[x] || m.isUnhinted[v.KeyName[v.Key[x]]]
		if a := m.age(across[x]); a.Sight == Measured && !isLeftOut {
			t.Reads[x] = Age{Sight: Measured, Versions: max(a.Versions, own.Versions), Time: max(a.Time, own.Time)}
		}
	}
	m.summarize(t)
	if t.Total.Reads > 0 {
		m.Replica = t
	}
}

// summarize fills in t.Nodes and t.Total from t.Reads.
func (m *lagMeasurement) summarize(t *LagTable) {
	t.Nodes = nil
	byNode := m.measuredByNode(t.Reads)
	for _, n := range namedNodes(m.question.View) {
		if row := summary(t.Reads, byNode[n]); row.Reads > 0 {
			row.Node = m.question.View.NodeName[n]
			t.Nodes = append(t.Nodes, row)
		}
	}
	t.Total = summary(t.Reads, m.question.Whole)
}

// summary returns the row for the measured reads among ops.
func summary(ages []Age, ops []int32) (row LagRow) {
	var times, versions []int64
	for _, x := range ops {
		if a := ages[x]; a.Sight == Measured {
			row.Reads++
			if a.Versions > 0 {
				times = append(times, a.Time)
				versions = append(versions, int64(a.Versions))
			}
		}
	}
	row.Stale = len(times)
	row.Time = quantiles(times, row.Reads)
	row.Versions = quantiles(versions, row.Reads)
	return row
}

// quantiles returns the quantiles of n numbers, of which all but those in nonZero are 0. It sorts nonZero.
func quantiles(nonZero []int64, n int) Quantiles {
	algo.Sort64(nonZero)
	at := func(percent int) int64 {
		// The rank, rounded up, less the zeros that come before nonZero.
		if i := (n*percent+99)/100 - 1 - (n - len(nonZero)); i >= 0 {
			return nonZero[i]
		}
		return 0
	}
	return Quantiles{Median: at(50), P99: at(99), Max: at(100)}
}
