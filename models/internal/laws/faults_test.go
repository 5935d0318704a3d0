package laws

// This file has the claims that a report makes about faults, and about the extent of an anomaly: how often it showed,
// when it began and whether it ended. TestSentencesAreTrue checks them for every store. Where it cannot know all cases,
// it checks only the first and the last. TestExtentOfStaleReadsIsTrue knows them all.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// pause is a fault of one node. Its times are in milliseconds.
type pause struct{ client, from, to int }

func (p pause) text() string       { return fmt.Sprintf("n%d paused", p.client) }
func (p pause) overlaps(o op) bool { return p.from <= o.Return && o.Call <= p.to }

// checkWithPauses checks h with up to three random faults. It returns nil unless the verdict is a violation.
func (x *trial) checkWithPauses(h *simulated.History, level string) *reading {
	rng := rand.New(rand.NewPCG(x.seed, 72))
	r := &reading{trial: x, h: h, level: level, text: h.String()}
	end := lastEvent(h) + 1
	for range 1 + rng.IntN(3) {
		p := pause{client: rng.IntN(3), from: rng.IntN(end)}
		p.to = p.from + 1 + rng.IntN(end/3+1)
		r.pauses = append(r.pauses, p)
		r.text += fmt.Sprintf(`{"note":"pause","from":%d,"to":%d,"detail":"[n%d]"}`+"\n", p.from*1e6, p.to*1e6, p.client)
	}
	var err error
	r.r, err = checkText(r.text, pinyon.Options{Level: level})
	if err != nil {
		x.fail(h, "with the faults %v: %v", r.pauses, err)
	}
	if r.r.Kind != pinyon.Violation {
		return nil
	}
	r.Anomaly = r.r.Report.Anomaly(r.r.Report.FirstViolation())
	return r
}

// checkExtent checks the sentences about the extent, each of which must make a claim, and returns these claims.
func (r *reading) checkExtent() (made []*claim) {
	for _, s := range r.r.Report.ExtentSentences() {
		r.about = "a claim is known for: " + s
		found := r.checkClaims(s, extentClaims)
		r.must(found != nil)
		made = append(made, found...)
	}
	return made
}

func (r *reading) first() op { return r.all()[r.r.Report.Extent().First.ID] }
func (r *reading) last() op  { return r.all()[r.r.Report.Extent().Last.ID] }

// named returns the fault that the report says preceded the first case. Other claims check that it did.
func (r *reading) named() pause {
	f := r.r.Report.Extent().Fault
	i := slices.IndexFunc(r.pauses, func(p pause) bool {
		return f != nil && p.text() == f.Text && int64(p.from)*1e6 == f.From && int64(p.to)*1e6 == f.To
	})
	r.must(i >= 0)
	return r.pauses[i]
}

// counts reports whether figure is the number of stale reads that pass the test. It is true if they are not known.
func (r *reading) counts(figure string, test func(op) bool) bool {
	return r.stale == nil || figure == strconv.Itoa(algo.Count(r.stale, test))
}

// afterNextFault reports whether a fault began after the first case had returned, but not after o had.
func (r *reading) afterNextFault(o op) bool {
	return slices.ContainsFunc(r.pauses, func(p pause) bool { return r.first().Return < p.from && p.from <= o.Return })
}

func (r *reading) afterHealing(o op) bool { return o.Call > r.named().to }

// outlasts reports whether o came between the healing and the next fault.
func (r *reading) outlasts(o op) bool { return r.afterHealing(o) && !r.afterNextFault(o) }

func (r *reading) withoutFault(o op) bool {
	return !slices.ContainsFunc(r.pauses, func(p pause) bool { return p.overlaps(o) })
}

// isTime reports whether text, such as "12 ms", is so many milliseconds.
func isTime(text string, milliseconds int) bool {
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return err == nil && d == time.Duration(milliseconds)*time.Millisecond
}

func node(o op) string { return fmt.Sprint("n", o.Client) }

// describes reports whether the words are the node, the start and the end of p.
func (p pause) describes(words []string) bool {
	return words[0]+" paused" == p.text() && isTime(words[1], p.from) && isTime(words[2], p.to)
}

var faultClaims = []*claim{
	says(`^Node WORD served OP, which overlapped a fault: TEXT\.(?: But|$)`, func(r *reading, m meanings) bool {
		o := m.op[0]
		hits := func(p pause) bool { return p.client == o.Client && p.overlaps(o) }
		text := pause{client: o.Client}.text()
		return m.word[0] == node(o) && slices.ContainsFunc(r.pauses, hits) && strings.Trim(
			strings.ReplaceAll(m.word[1], text, ""), "; ") == ""
	}),
	says(`served OP, which overlapped .* But OP was called TIME after th\w+ fault`, func(r *reading, m meanings) bool {
		healed := 0
		for _, p := range r.pauses {
			if p.client == m.op[0].Client && p.overlaps(m.op[0]) {
				healed = max(healed, p.to)
			}
		}
		return m.op[1].id == r.culprit().id && isTime(m.word[0], m.op[1].Call-healed)
	}),
}

var extentClaims = []*claim{
	says(`^(?:The history has|Pinyon found) (?:at least )?NUMBER [src]`, func(r *reading, m meanings) bool {
		return r.counts(m.word[0], func(op) bool { return true }) && (m.word[0] != "1" || r.first().id == r.last().id)
	}),
	says(`^The history has \d+ stale read`, func(r *reading, _ meanings) bool { return !r.hasHiddenStale }),
	says(`, all at WORD\.`, func(r *reading, m meanings) bool {
		elsewhere := func(o op) bool { return node(o) != m.word[0] }
		return !elsewhere(r.first()) && !elsewhere(r.last()) && r.counts("0", elsewhere)
	}),
	says(`(?::|,| and) NUMBER at WORD\b`, func(r *reading, m meanings) bool {
		return r.counts(m.word[0], func(o op) bool { return node(o) == m.word[1] })
	}),
	says(`^(?:It|The first(?: known)? one) is .* at WORD \(line NUMBER\)`, func(r *reading, m meanings) bool {
		o := r.first()
		return m.word[0] == node(o) && m.word[1] == strconv.Itoa(o.line) &&
			r.counts("1", func(p op) bool { return p.id == o.id }) &&
			r.counts("0", func(p op) bool { return p.Return < o.Return })
	}),
	says(`, which returned at TIME\.`, func(r *reading, m meanings) bool { return isTime(m.word[0], r.first().Return) }),
	says(`^No fault had begun by then`, func(r *reading, _ meanings) bool {
		return !slices.ContainsFunc(r.pauses, func(p pause) bool { return p.from <= r.first().Return })
	}),
	says(`^That was TIME after this fault began: WORD paused \(from TIME to TIME\)`, func(r *reading, m meanings) bool {
		named, o := r.named(), r.first()
		isLikelier := func(p pause) bool {
			if hits := p.client == o.Client; hits != (named.client == o.Client) {
				return p.overlaps(o) && hits
			}
			return p.overlaps(o) && p.from > named.from
		}
		return named.describes(m.word[1:]) && named.overlaps(o) && isTime(m.word[0], o.Return-named.from) &&
			!slices.ContainsFunc(r.pauses, isLikelier)
	}),
	says(`NUMBER other faults? w\w+ active too`, func(r *reading, m meanings) bool {
		return m.word[0] == strconv.Itoa(algo.Count(r.pauses, func(p pause) bool { return p.overlaps(r.first()) })-1)
	}),
	says(`^No fault was active then. The last one had healed TIME before its call: WORD paused \(from TIME to TIME\)`,
		func(r *reading, m meanings) bool {
			named, o := r.named(), r.first()
			return named.describes(m.word[1:]) && isTime(m.word[0], o.Call-named.to) && named.to < o.Call &&
				!slices.ContainsFunc(r.pauses, func(p pause) bool { return p.from <= o.Return && p.to > named.to })
		}),
	says(`^No (?:known )?.* began after that fault had healed`, func(r *reading, _ meanings) bool {
		return !r.afterHealing(r.last()) && r.counts("0", r.afterHealing)
	}),
	says(`^Pinyon cannot tell whether`, func(r *reading, _ meanings) bool { return !r.afterHealing(r.last()) }),
	says(`outlasted that fault by (?:at least )?TIME: (?:at least )?NUMBER `, func(r *reading, m meanings) bool {
		beginsThen := func(o op) bool { return isTime(m.word[0], o.Call-r.named().to) }
		i := slices.IndexFunc(r.all(), beginsThen)
		r.must(i >= 0)
		final := r.all()[i]
		return r.outlasts(final) && r.counts("1", beginsThen) && r.counts(m.word[1], r.outlasts) &&
			r.counts("0", func(o op) bool { return r.outlasts(o) && o.Call > final.Call })
	}),
	says(`outlasted that fault by \d`, func(r *reading, _ meanings) bool { return r.counts("0", r.afterNextFault) }),
	says(`healed, while no fault was active`, func(r *reading, _ meanings) bool {
		duringFault := func(o op) bool { return r.afterHealing(o) && !r.withoutFault(o) }
		return !duringFault(r.last()) && r.counts("0", duringFault)
	}),
	says(`^During or after later faults came (?:at least )?NUMBER`, func(r *reading, m meanings) bool {
		return r.afterNextFault(r.last()) && r.counts(m.word[0], r.afterNextFault)
	}),
	says(`came while some fault was active`, func(r *reading, _ meanings) bool {
		return !r.withoutFault(r.first()) && !r.withoutFault(r.last()) && r.counts("0", r.withoutFault)
	}),
	says(`No fault at all was active during (?:at least )?NUMBER`, func(r *reading, m meanings) bool {
		return r.counts(m.word[0], r.withoutFault)
	}),
	says(`^The last(?: known)? one returned at TIME\.`, func(r *reading, m meanings) bool {
		return isTime(m.word[0], r.last().Return) && r.counts("0", func(o op) bool { return o.Return > r.last().Return })
	}),
	says(`After that, TEXT served (?:no|NUMBER) read`, func(r *reading, m meanings) bool {
		later := algo.Count(r.all(), func(o op) bool {
			sameNode := func(p op) bool { return p.Client == o.Client }
			return o.F == "get" && o.ok() && r.last().before(o) && slices.ContainsFunc(r.stale, sameNode)
		})
		return (m.word[0] == "these nodes" || m.word[0] == node(r.last())) &&
			(r.stale == nil || strconv.Itoa(later) == m.word[1] || later == 0 && m.word[1] == "")
	}),
}

// laggingHistory returns a history of puts and gets on two keys, in which two of three nodes sometimes serve old
// values. Some puts time out, and some histories repeat their values.
func laggingHistory(store *simulated.Store, seed uint64) *simulated.History {
	rng := rand.New(rand.NewPCG(seed, 1))
	h := &simulated.History{Store: store}
	values := map[string][]string{`"x"`: {"null"}, `"y"`: {"null"}}
	running := []int{-1, -1, -1} // by client: an index into h.Ops
	process := []int{0, 1, 2}
	for now := 1; len(h.Ops) < 30 || slices.Max(running) >= 0; now++ {
		client := rng.IntN(3)
		if i := running[client]; i >= 0 {
			h.Ops[i].Return = now
			running[client] = -1
			continue
		}
		if len(h.Ops) >= 30 {
			continue
		}
		o := simulated.Op{Client: client, Process: process[client], F: "get", Call: now, Outcome: history.OK}
		o.Key = []string{`"x"`, `"y"`}[rng.IntN(2)]
		written := values[o.Key]
		if rng.IntN(5) < 2 {
			o.F = "put"
			o.In = strconv.Itoa(10 + len(h.Ops)%[]int{100, 100, 4}[seed%3])
			values[o.Key] = append(written, o.In)
			if rng.IntN(3) == 0 {
				o.Outcome = history.Info
				process[client] += 100
			}
		} else {
			o.Out = written[max(0, len(written)-1-rng.IntN(1+2*client))]
		}
		running[client] = len(h.Ops)
		h.Ops = append(h.Ops, o)
	}
	return h
}

// sources lists the puts that the get x may have seen.
func sources(all []op, x op) []op {
	isNoSource := func(w op) bool { return w.Key != x.Key || w.In != x.Out || x.before(w) }
	return slices.DeleteFunc(slices.Clone(all), isNoSource)
}

// missedBy counts the acknowledged puts that the get x has missed, whichever of its sources it saw.
func missedBy(all []op, x op) int {
	from := sources(all, x)
	follows := func(u, w op) bool {
		// If w is the only source, then it had taken effect when any get returned that has no other.
		return w.before(u) || len(from) == 1 && slices.ContainsFunc(all, func(seen op) bool {
			return seen.F == "get" && seen.before(u) && slices.Equal(sources(all, seen), from)
		})
	}
	return algo.Count(all, func(u op) bool {
		return u.F == "put" && u.Key == x.Key && u.before(x) && algo.All(from, func(w op) bool { return follows(u, w) })
	})
}

func TestExtentOfStaleReadsIsTrue(t *testing.T) {
	effort.Slow(t)
	x := &trial{T: t, store: &simulated.Store{Model: "kv"}}
	tested := map[*claim]int{}
	for x.seed = range uint64(600) {
		r := x.checkWithPauses(laggingHistory(x.store, x.seed), "")
		if r == nil {
			continue
		}
		all := r.all()
		for _, o := range all {
			if o.F == "get" && missedBy(all, o) > 0 {
				r.stale = append(r.stale, o)
			} else if o.F == "get" && len(sources(all, o)) > 1 {
				r.hasHiddenStale = true
			}
		}
		if r.Anomaly.Name == anomaly.StaleRead {
			r.about = "the title " + r.Title
			r.must(r.Stale.Versions == max(1, missedBy(all, r.culprit())) || x.seed%3 == 2)
		}
		// The explained read may be stale for a reason that takes more than missedBy.
		isExplained := func(o op) bool { return int64(o.id) == r.Showing().ID }
		if r.Anomaly.Name != anomaly.Inversion && !slices.ContainsFunc(r.stale, isExplained) {
			r.stale = nil
		}
		for _, c := range slices.Concat(r.checkSentences(), r.checkExtent()) {
			if r.stale != nil {
				tested[c]++
			}
		}
	}
	for _, c := range slices.Concat(faultClaims, extentClaims) {
		if tested[c] == 0 && !strings.Contains(c.pattern, "cannot tell") {
			t.Errorf("no report has made the claim %s", c.pattern)
		}
	}
}
