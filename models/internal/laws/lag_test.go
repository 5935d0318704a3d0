package laws

// This file has the law that explanations are true, for what they say about lags. The histories come from a primary
// with a late replica, and the reference tries every order of the writes.

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// replicatedType gives the JSON fields of the nth write, and those of a read that saw some writes in order.
type replicatedType struct {
	model string
	write func(n int) string
	read  func(seen []int) string
}

// scans reports whether each write has a key of its own, and a read scans all keys.
func (r replicatedType) scans() bool { return r.model == "kv" || r.model == "rw-register" }

const doublingModel = `model: doubling
version: 1
initial: 0
operations:
  - {f: add, input: n, next: state + state + n}
  - {f: read, output: state}
`

func replicatedTypes(t *testing.T) []replicatedType {
	custom := filepath.Join(t.TempDir(), "doubling.yaml")
	if err := os.WriteFile(custom, []byte(doublingModel), 0o600); err != nil {
		t.Fatal(err)
	}
	each := func(format string) func(int) string { return func(n int) string { return fmt.Sprintf(format, n) } }
	sum := func(factor int) func([]int) string {
		return func(seen []int) string {
			state := 0
			for _, n := range seen {
				state = factor*state + n
			}
			return fmt.Sprintf(`"f":"read","out":%d`, state)
		}
	}
	list := func(format, item string) func([]int) string {
		return func(seen []int) string {
			return fmt.Sprintf(format, strings.Join(algo.Map(slices.Sorted(slices.Values(seen)), each(item)), ","))
		}
	}
	add := each(`"f":"add","in":%d`)
	return []replicatedType{
		{"counter", add, sum(1)},
		{custom, add, sum(2)},
		{"set", add, list(`"f":"read","out":[%s]`, "%d")},
		{"kv", each(`"f":"put","key":"k%d","in":1`), list(`"f":"scan","in":{},"out":[%s]`, `["k%d",1]`)},
		{
			"rw-register", each(`"f":"txn","in":[["w","k%d",1]],"out":[["w","k%[1]d",1]]`),
			list(`"f":"txn","in":[["scan",{},null]],"out":[["scan",{},[%s]]]`, `["k%d",1]`),
		},
	}
}

// replicatedOp is a call, with its times in milliseconds. write is 0 for a read.
type replicatedOp struct {
	write, call, end int
	fields, hints    string
}

type replicatedHistory struct {
	replicatedType
	ops []replicatedOp
}

// runReplica returns a history whose replica seldom catches up. The primary drops the write numbered lost, if any.
func runReplica(kind replicatedType, seed uint64, lost int) replicatedHistory {
	const calls, mostWrites = 12, 7
	random := rand.New(rand.NewPCG(seed, 0))
	h := replicatedHistory{replicatedType: kind}
	var log []int
	applied := 0
	for i := range calls {
		now := 10 * (i + 1)
		op := replicatedOp{call: now - random.IntN(9), end: now + 1 + random.IntN(9)}
		if len(log) < mostWrites && random.IntN(2) == 0 {
			op.write = len(log) + 1
			op.fields = kind.write(op.write)
			op.hints = fmt.Sprintf(`{"index":%d}`, op.write)
			log = append(log, op.write)
		} else {
			if random.IntN(3) == 0 {
				applied = len(log)
			}
			op.fields = kind.read(slices.DeleteFunc(slices.Clone(log[:applied]), func(n int) bool { return n == lost }))
			op.hints = fmt.Sprintf(`{"applied":%d}`, applied)
		}
		h.ops = append(h.ops, op)
	}
	return h
}

func (h replicatedHistory) text(hasNodes, hasHints bool) string {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, op := range h.ops {
		if hasNodes {
			op.fields += map[bool]string{true: `,"node":"primary"`, false: `,"node":"replica"`}[op.write > 0]
		}
		if hasHints {
			op.fields += `,"hints":` + op.hints
		}
		text += fmt.Sprintf(`{"process":%d,%s,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			i%3, op.fields, op.call*1e6, op.end*1e6)
	}
	return text
}

// ordersOfWrites returns every order of the writes that follows real time.
func ordersOfWrites(writes []replicatedOp) (orders [][]replicatedOp) {
	if len(writes) == 0 {
		return [][]replicatedOp{nil}
	}
	for i, first := range writes {
		if !slices.ContainsFunc(writes, func(w replicatedOp) bool { return w.end < first.call }) {
			for _, rest := range ordersOfWrites(slices.Delete(slices.Clone(writes), i, i+1)) {
				orders = append(orders, append([]replicatedOp{first}, rest...))
			}
		}
	}
	return orders
}

// noLag is the lag of a read that fits no state.
const noLag = math.MaxInt32

// lagIn returns the least lag of a read in one order of the writes.
func (h replicatedHistory) lagIn(order []replicatedOp, read replicatedOp) (versions, milliseconds int) {
	for n := len(order); n >= 0; n-- {
		seen := algo.Map(order[:n], func(w replicatedOp) int { return w.write })
		isEarly := slices.ContainsFunc(order[:n], func(w replicatedOp) bool { return read.end < w.call })
		if isEarly || h.read(seen) != read.fields {
			continue
		}
		for _, w := range order[n:] {
			if w.end < read.call {
				versions++
				milliseconds = max(milliseconds, read.call-w.end)
			}
		}
		if h.scans() { // versions count on each key, and no key has a second write
			versions = min(versions, 1)
		}
		return versions, milliseconds
	}
	return noLag, noLag
}

// writesAndReads splits the history, without the operation at the index omitted.
func (h replicatedHistory) writesAndReads(omitted int) (writes, reads []replicatedOp) {
	for i, op := range h.ops {
		if op.write == 0 {
			reads = append(reads, op)
		} else if i != omitted {
			writes = append(writes, op)
		}
	}
	return writes, reads
}

// smallestBounds returns the least lag that some order of the writes gives all these reads.
func (h replicatedHistory) smallestBounds(orders [][]replicatedOp, reads ...replicatedOp) (versions, milliseconds int) {
	versions, milliseconds = noLag, noLag
	for _, order := range orders {
		var mostVersions, mostTime int
		for _, read := range reads {
			inVersions, inTime := h.lagIn(order, read)
			mostVersions = max(mostVersions, inVersions)
			mostTime = max(mostTime, inTime)
		}
		versions = min(versions, mostVersions)
		milliseconds = min(milliseconds, mostTime)
	}
	return versions, milliseconds
}

var (
	lagInTitle     = regexp.MustCompile(`(about )?(?:(\d+) ms and )?(at least )?(\d+) versions? behind`)
	boundThatHolds = regexp.MustCompile(`they fit --max-staleness (\S+)\.`)
)

// untrueAboutLag returns what is untrue in an explanation, or "".
func (h replicatedHistory) untrueAboutLag(a *anomaly.Anomaly, hasNodes, hasHints bool) string {
	writes, reads := h.writesAndReads(-1)
	orders := ordersOfWrites(writes)
	if hasHints {
		orders = [][]replicatedOp{writes}
	}
	read := h.ops[a.Showing().At]
	if m := lagInTitle.FindStringSubmatch(a.Title); m != nil {
		says := func(versions, milliseconds int) bool {
			return m[4] == strconv.Itoa(versions) && (m[2] == "" || m[2] == strconv.Itoa(milliseconds))
		}
		versions, milliseconds := h.smallestBounds(orders, read)
		holds := says(versions, milliseconds)
		if m[1] != "" {
			holds = slices.ContainsFunc(orders, func(order []replicatedOp) bool { return says(h.lagIn(order, read)) })
		} else if m[3] != "" {
			holds = a.Stale.Versions <= versions
		}
		if !holds && versions != noLag {
			return fmt.Sprintf("the lag, which is %d ms and %d versions", milliseconds, versions)
		}
	}
	_, smallest := h.smallestBounds(orders, reads...)
	advice := strings.Join(a.Advice, " ")
	if m := boundThatHolds.FindStringSubmatch(advice); m != nil {
		if bound, _ := time.ParseDuration(m[1]); bound < time.Duration(smallest)*time.Millisecond {
			return "the bound that holds"
		}
		missed := h.ops[a.Ops[a.Links[0].From].At]
		fitsBefore := func(order []replicatedOp) bool {
			versions, _ := h.lagIn(order[:slices.Index(order, missed)], read)
			return versions != noLag
		}
		if missed.end >= read.call || !slices.ContainsFunc(orders, fitsBefore) {
			return "the write that the read missed"
		}
		others, _ := h.writesAndReads(slices.Index(h.ops, missed))
		ifLost, _ := h.smallestBounds(ordersOfWrites(others), reads...)
		isOpen := strings.Contains(advice, "late or lost")
		if isOpen && (hasHints || hasNodes && ifLost == noLag) || !isOpen && !hasHints && ifLost == 0 {
			return "whether the write may have been lost"
		}
	}
	if strings.Contains(advice, "No lag, however great") && smallest != noLag && !hasHints {
		return "that no lag explains the results"
	}
	return ""
}

func TestLagsAreTrue(t *testing.T) {
	effort.Slow(t)
	levels := []string{"linearizable", "max-staleness:12ms", "max-staleness:1", "ordered-sequential"}
	var told strings.Builder
	for _, kind := range replicatedTypes(t) {
		for i := range 2 * *histories {
			lost := max(0, i%7-4)
			hasNodes := i%3 > 0
			isScan := kind.scans()
			hasHints := i%5 == 0 && lost == 0 && !isScan
			o := pinyon.Options{Model: kind.model, Level: levels[i%len(levels)]}
			if hasHints {
				o.Oracles = []string{"applied-index"}
			}
			h := runReplica(kind, *firstSeed+uint64(i), lost)
			r, err := checkText(h.text(hasNodes, hasHints), o)
			if err != nil {
				t.Fatal(err)
			}
			a := r.Report.Anomaly(r.Report.FirstViolation())
			if a == nil {
				continue
			}
			untrue := h.untrueAboutLag(a, hasNodes, hasHints)
			if lost == 0 && (hasNodes || hasHints) && !isScan && strings.Contains(a.Title, "lost") {
				untrue = "the name"
			}
			if untrue != "" {
				t.Errorf("untrue: %s\n%v\n%s", untrue, r, h.text(hasNodes, hasHints))
				break
			}
			fmt.Fprintln(&told, r)
		}
	}
	requireSentences(t, told.String(), "replica was", "versions behind", "they fit", "late or lost", "No lag, however")
}

// The second of two writes is missing from all later reads. Those go to the given nodes in turn.
func TestLostWriteIsNotBlamedOnAReplica(t *testing.T) {
	for _, kind := range replicatedTypes(t)[:3] {
		explain := func(firstRead []int, nodes ...string) *anomaly.Anomaly {
			h := replicatedHistory{replicatedType: kind}
			record := func(fields, node string) {
				now := 10 * len(h.ops)
				h.ops = append(h.ops, replicatedOp{call: now, end: now + 1, fields: fmt.Sprintf(`%s,"node":%q`, fields, node)})
			}
			record(kind.write(1), "b") // so b is a former primary
			record(kind.write(2), "a")
			record(kind.read(firstRead), "a")
			for i := range 12 {
				record(kind.read([]int{1}), nodes[i%len(nodes)])
			}
			r, err := checkText(h.text(false, false), pinyon.Options{Model: kind.model})
			if err != nil {
				t.Fatal(err)
			}
			return r.Report.Anomaly(r.Report.FirstViolation())
		}
		if a := explain([]int{1}, "a", "b"); !strings.Contains(a.Title, "lost") {
			t.Errorf("%s: the primary lacks the write too, but got %q", kind.model, a.Title)
		}
		if a := explain([]int{1, 2}, "b"); !strings.Contains(fmt.Sprint(a.Advice), "late or lost") {
			t.Errorf("%s: this may be a failover, but got %q with %q", kind.model, a.Title, a.Advice)
		}
	}
}
