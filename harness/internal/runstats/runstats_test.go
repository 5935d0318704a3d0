package runstats

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

const ms = int64(time.Millisecond)

// A failure makes some nodes of a simulated store refuse operations for a time, which is given in milliseconds.
type failure struct {
	nodes      string // such as "n1 n2"
	from, to   int64
	onlyWrites bool
	hangs      bool // operations wait until the failure is over, and then succeed
}

// simulate runs one client at each of three nodes for 10 s. The clients alternate writes and reads, which take 2 ms,
// and think between them.
func simulate(o Options, think int64, failures []failure) *Collector {
	o.Nodes = []string{"n1", "n2", "n3"}
	var ops []Operation
	for n, node := range o.Nodes {
		now := int64(n) * think / 3
		for i := 0; now < 10_000; i++ {
			op := Operation{Node: node, Name: "get", Called: now * ms, Outcome: history.OK}
			if (i+n)%2 == 0 {
				op.Name = "put"
				op.Write = true
			}
			for _, f := range failures {
				switch {
				case !strings.Contains(f.nodes, node) || now < f.from || now >= f.to || f.onlyWrites && !op.Write:
				case f.hangs:
					now = f.to
				default:
					op.Outcome = history.Fail
				}
			}
			op.Returned = (now + 2) * ms
			ops = append(ops, op)
			now += 2 + think
		}
	}
	slices.SortStableFunc(ops, func(a, b Operation) int { return int(a.Returned - b.Returned) })
	c := New(o)
	for _, op := range ops {
		c.Add(op)
	}
	return c
}

// expectedImpact has times in milliseconds. from and to describe a fault, and the rest is what it did.
type expectedImpact struct {
	from, to, writes, reads, recovery int64
	cutShort, overlapped              bool
}

const allNodes = "n1 n2 n3"

var impactCases = []struct {
	name     string
	options  Options
	think    int64
	failures []failure
	faults   []expectedImpact
}{{
	name:     "an election",
	failures: []failure{{nodes: allNodes, from: 1000, to: 1600}, {nodes: "n1", from: 1000, to: 3400}},
	faults:   []expectedImpact{{from: 1000, to: 3000, writes: 600, reads: 600, recovery: 400}},
}, {
	name:     "only writes fail",
	failures: []failure{{nodes: allNodes, from: 1000, to: 2500, onlyWrites: true}},
	faults:   []expectedImpact{{from: 1000, to: 2000, writes: 1500, recovery: 500}},
}, {
	name:     "a pause in which nothing fails",
	failures: []failure{{nodes: allNodes, from: 1000, to: 1700, hangs: true}},
	faults:   []expectedImpact{{from: 1000, to: 1700, writes: 700, reads: 700}},
}, {
	name:     "at a low rate, a minority that hangs is no outage",
	think:    900,
	failures: []failure{{nodes: "n1", from: 1000, to: 5000, hangs: true}},
	faults:   []expectedImpact{{from: 1000, to: 5000}},
}, {
	name:   "at a low rate, idle time is neither outage nor recovery",
	think:  900,
	faults: []expectedImpact{{from: 1000, to: 2000}},
}, {
	name:     "a harmless fault during an outage is not charged",
	failures: []failure{{nodes: allNodes, from: 1000, to: 4000}},
	faults: []expectedImpact{
		{from: 1000, to: 4000, writes: 3000, reads: 3000, overlapped: true},
		{from: 2000, to: 3000, cutShort: true, overlapped: true},
	},
}, {
	name:     "a harmless fault just after the start of an outage is not charged",
	failures: []failure{{nodes: allNodes, from: 1000, to: 3000}},
	faults: []expectedImpact{
		{from: 1000, to: 3000, writes: 2000, reads: 2000, overlapped: true},
		{from: 1060, to: 1360, cutShort: true, overlapped: true},
	},
}, {
	name:     "of two faults that seem to follow their outage, the first is charged",
	failures: []failure{{nodes: allNodes, from: 1000, to: 3000}},
	faults: []expectedImpact{
		{from: 1030, to: 3000, writes: 2000, reads: 2000, overlapped: true},
		{from: 1090, to: 1390, cutShort: true, overlapped: true},
	},
}, {
	name:     "a harmless fault in place is not charged for one that begins with the outage",
	failures: []failure{{nodes: allNodes, from: 2000, to: 3000}},
	faults: []expectedImpact{
		{from: 1000, to: 5000, overlapped: true},
		{from: 2012, to: 3000, writes: 1000, reads: 1000, cutShort: true, overlapped: true},
	},
}, {
	name:     "the second of two faults takes the majority",
	failures: []failure{{nodes: "n1", from: 1000, to: 5000}, {nodes: allNodes, from: 2000, to: 3000}},
	faults: []expectedImpact{
		{from: 1000, to: 5000, overlapped: true},
		{from: 2000, to: 3000, writes: 1000, reads: 1000, cutShort: true, overlapped: true},
	},
}, {
	name:     "the next fault cuts a recovery short",
	failures: []failure{{nodes: allNodes, from: 1000, to: 4200}},
	faults: []expectedImpact{
		{from: 1000, to: 2000, writes: 2000, reads: 2000, recovery: 1000, cutShort: true},
		{from: 3000, to: 4000, writes: 1200, reads: 1200, recovery: 200, overlapped: true},
	},
}, {
	name:     "an outage that never ends stays with its first fault",
	failures: []failure{{nodes: allNodes, from: 1000, to: 20_000}},
	faults: []expectedImpact{
		{from: 1000, to: 2000, writes: 9000, reads: 9000, recovery: 8000, cutShort: true},
		{from: 3000, to: 4000, recovery: 6000, cutShort: true, overlapped: true},
	},
}, {
	name:     "no write ever succeeds",
	failures: []failure{{nodes: allNodes, from: 0, to: 20_000, onlyWrites: true}},
	faults:   []expectedImpact{{from: 1000, to: 2000, writes: 9000, recovery: 8000, cutShort: true, overlapped: true}},
}, {
	name:     "an outage long after a fault is not its doing",
	failures: []failure{{nodes: allNodes, from: 6000, to: 7000}},
	faults:   []expectedImpact{{from: 1000, to: 2000}},
}, {
	name:     "a node that rejoins forces an election",
	failures: []failure{{nodes: allNodes, from: 2300, to: 2800}},
	faults:   []expectedImpact{{from: 1000, to: 2000, writes: 500, reads: 500, recovery: 800}},
}, {
	name:     "a node never serves again",
	failures: []failure{{nodes: "n1", from: 1000, to: 20_000}},
	faults:   []expectedImpact{{from: 1000, to: 2000, recovery: 8000, cutShort: true}},
}, {
	name:     "a former primary need not serve again",
	options:  Options{PrimaryOnly: true},
	failures: []failure{{nodes: "n1", from: 1000, to: 20_000}, {nodes: "n2 n3", from: 0, to: 1500}},
	faults:   []expectedImpact{{from: 1000, to: 2000, writes: 500, reads: 500}},
}}

func TestImpactOfFaults(t *testing.T) {
	effort.Slow(t)
	for _, test := range impactCases {
		t.Run(test.name, func(t *testing.T) {
			var faults []report.FaultImpact
			for _, f := range test.faults {
				faults = append(faults, report.FaultImpact{From: f.from * ms, To: f.to * ms})
			}
			near := func(got, want int64) bool { return math.Abs(float64(got/ms-want)) <= 20 }
			measured := simulate(test.options, test.think, test.failures).Statistics(faults, 10_000*ms).Faults
			for i, want := range test.faults {
				got := measured[i]
				if !near(got.WritesUnavailable, want.writes) || !near(got.ReadsUnavailable, want.reads) ||
					!near(got.Recovery, want.recovery) || got.Recovered == want.cutShort ||
					got.Overlapped != want.overlapped {
					t.Errorf("got %+v, want %+v", got, want)
				}
			}
		})
	}
}

// Whatever the rate, an outage must not be measured as longer than it was.
func TestALowRateNeverLengthensAnOutage(t *testing.T) {
	for think := int64(0); think < 3000; think += 70 {
		c := simulate(Options{}, think, []failure{{nodes: "n1 n2 n3", from: 4000, to: 6000}})
		got := c.Statistics([]report.FaultImpact{{From: 4000 * ms, To: 5000 * ms}}, 10_000*ms).Faults[0]
		if got.Unavailable() > 2020*ms || got.Recovery > 1020*ms || think < 150 && got.Unavailable() < 1500*ms {
			t.Errorf("with a think time of %d ms: %+v", think, got)
		}
	}
}

func TestStatesOfNodes(t *testing.T) {
	c := simulate(Options{}, 0, []failure{
		{nodes: "n1", from: 5000, to: 20_000},
		{nodes: "n2", from: 5000, to: 20_000, onlyWrites: true},
	})
	faults := []report.FaultImpact{{From: 5000 * ms, To: 20_000 * ms}}
	for i, node := range c.Statistics(faults, 30_000*ms).Availability.Nodes {
		got := string([]byte{node.States[30], node.States[90], node.States[200]})
		if want := []string{"+-.", "+~.", "++."}[i]; got != want {
			t.Errorf("%s has the states %q, want %q", node.Node, got, want)
		}
	}
}

func TestMemoryIsBounded(t *testing.T) {
	c := New(Options{Nodes: []string{"n1"}, Keep: time.Minute})
	const count = 5000
	for i := range int64(count) {
		message := strings.Map(func(r rune) rune { return r - '0' + 'a' }, fmt.Sprint(i))
		at := i * 1000 * ms
		c.Add(Operation{Node: "n1", Called: at, Returned: at, Outcome: history.Fail, Error: message})
	}
	if c.timeline.length() > 7500 || len(c.errors.groups) > maxMessageGroups {
		t.Errorf("%d slots and %d groups of errors are kept", c.timeline.length(), len(c.errors.groups))
	}
	old := report.FaultImpact{From: 1000 * ms, To: 2000 * ms}
	recent := report.FaultImpact{From: (count - 20) * 1000 * ms, To: (count - 10) * 1000 * ms}
	s := c.Statistics([]report.FaultImpact{old, recent}, count*1000*ms)
	if len(s.Faults) != 1 || s.Faults[0].From != recent.From || s.OtherErrors != count-maxListedMessages {
		t.Errorf("the faults are %+v, with %d other errors", s.Faults, s.OtherErrors)
	}
}

func TestQuantilesAgreeWithSorting(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var h histogram
		values := make([]int64, 1+random.IntN(300))
		for i := range values {
			values[i] = random.Int64N(1 << random.IntN(50))
			h.add(values[i])
		}
		slices.Sort(values)
		for _, q := range []float64{0.5, 0.95, 0.99, 1} {
			exact := values[int(math.Ceil(q*float64(len(values))))-1]
			if got := h.quantile(q); got < exact || got > exact+exact/32 {
				t.Fatalf("the quantile %g of %v is %d, not %d", q, values, exact, got)
			}
		}
	}
}

func TestErrorsAreGroupedAndRanked(t *testing.T) {
	c := New(Options{Nodes: []string{"n1", "n2"}})
	for i, message := range []string{
		"no leader",
		"session 5f0c2d1e-abcd-4bcd-beef-0123456789ab expired after 1.5s",
		"session 00000000-1111-2222-3333-444444444444 expired after 900µs",
		"dial tcp 127.0.0.1:4000: connection refused",
		"dial tcp [::1]:41: connection refused",
		"dial tcp 10.0.0.2:80: connection refused",
		"dial tcp 10.0.0.2:80: connection reset",
	} {
		c.Add(Operation{Node: fmt.Sprint("n", 1+i%2), Returned: int64(i), Outcome: history.Info, Error: message})
	}
	var got []string
	for _, e := range c.Statistics(nil, 10).Errors {
		got = append(got, fmt.Sprintf("%d %.9s %v %d-%d", e.Count, e.Message, e.Nodes, e.First, e.Last))
	}
	want := []string{
		"3 dial tcp  [n2 n1] 3-5", "2 session 5 [n2 n1] 1-2", "1 no leader [n1] 0-0", "1 dial tcp  [n1] 6-6",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDifferentStatusesAreCountedApart(t *testing.T) {
	for _, c := range []struct {
		one, other string
		groups     int
	}{
		{"status 429; the reply: later", "status 503; the reply: later", 2},
		{`status 500; the reply: {"code":14}`, `status 500; the reply: {"code":4}`, 2},
		{`{"errorCode": 100}`, `{"errorCode": 105}`, 2},
		{"StatusCode: 500, RequestID: 7", "StatusCode: 503, RequestID: 7", 2},
		{"HTTP/1.1 502", "HTTP/1.1 504", 2},
		{"429: later", "503: later", 2},
		{"Error 1205: try again", "Error 1213: try again", 2},
		{"aborted (SQLSTATE 40001)", "aborted (SQLSTATE 40P01)", 2},
		{"status 503; the reply: wait 12 ms", "status 503; the reply: wait 340 ms", 1},
		{"error: 10.0.0.1:80 is down", "error: 127.0.0.1:80 is down", 1},
		{"ERROR 2026-01-02 09:00:00 full", "ERROR 2027-01-02 10:00:00 full", 1},
		{"cannot decode 12 bytes", "cannot decode 13 bytes", 1},
		{"123:M out of memory", "456:M out of memory", 1},
	} {
		collector := New(Options{Nodes: []string{"n1"}})
		for _, message := range []string{c.one, c.other} {
			collector.Add(Operation{Node: "n1", Outcome: history.Info, Error: message})
		}
		if got := len(collector.Statistics(nil, 10).Errors); got != c.groups {
			t.Errorf("%q and %q form %d groups, want %d", c.one, c.other, got, c.groups)
		}
	}
}
