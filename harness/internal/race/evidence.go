package race

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
	"pinyon/internal/phrase"
)

// This file keeps what the rounds have shown. Nothing here talks to the service.

// evidence is all that is known about the pairs. Judgments, plans and the report are derived from it.
type evidence struct {
	api   API
	pairs []*pair

	serial map[string][]*round // by orderKey
	noise  map[source]*noise
	// noiseVersion grows whenever the noise does.
	noiseVersion int
	// weighsChance is false until all pairs have had the rounds that they need in any case; see serialEvidence.
	weighsChance bool

	// changedFields has, by write, the fields that it changed in the trial.
	changedFields map[string][]field
	// traces has the trace of each operation (traces.go), and statements all that it has made in the trial. Both are nil
	// without a proxy.
	traces, statements map[string][]statement
	// jobs has the first statement of the job that a write starts, if it starts one.
	jobs map[string]dbproxy.Point
	// additions has, by write, the statements whose commits are counted, and additionNoise the noise of those counts, with
	// a field for each shape. See additions.go.
	additions     map[string][]statement
	additionNoise noise
	// effects has, by write, what the probes at the end have found.
	effects map[string]effect
	// isDamaged says that the setup has stopped working.
	isDamaged bool
	// firstTimeout has, by write, the round in which it first got no reply.
	firstTimeout map[string]*round
}

// newEvidence returns the evidence before the first round, or an error if o names a pair that does not exist.
func newEvidence(api API, o Options) (*evidence, error) {
	e := &evidence{api: api, serial: map[string][]*round{}, noise: map[source]*noise{}, firstTimeout: map[string]*round{}}
	return e, e.choosePairs(o)
}

// choosePairs lists every pair of writes, or those that o.Only names in either order.
func (e *evidence) choosePairs(o Options) error {
	unknown := slices.Clone(o.Only)
	for i, first := range e.api.Writes {
		for _, second := range e.api.Writes[i:] {
			p := &pair{calls: []Call{{Write: first.Name}, {Write: second.Name, Client: 1}}}
			namesPair := func(name string) bool { return name == p.name() || name == second.Name+"+"+first.Name }
			if len(o.Only) == 0 || slices.ContainsFunc(o.Only, namesPair) {
				e.pairs = append(e.pairs, p)
				unknown = slices.DeleteFunc(unknown, namesPair)
			}
		}
	}
	// A read that has been mended may no longer store anything, and its pair must still be there to pass.
	for _, write := range e.api.Writes {
		for _, read := range e.api.Reads {
			namesPair := func(name string) bool { return name == write.Name+"+"+read || name == read+"+"+write.Name }
			if at := slices.IndexFunc(unknown, namesPair); at >= 0 && o.Proxy == 0 {
				return fmt.Errorf("%w %q, since %s is a read; only --proxy pairs a read with a write", ErrNoSuchPair, unknown[at], read)
			} else if at >= 0 {
				e.pairs = append(e.pairs, &pair{calls: []Call{{Write: write.Name}, {Write: read, Client: 1}}})
				unknown = slices.DeleteFunc(unknown, namesPair)
			}
		}
	}
	if len(unknown) > 0 {
		names := phrase.Each(e.api.Writes, func(w Write) string { return w.Name })
		return fmt.Errorf("%w %q; join two of the writes %s, as in %s+%s",
			ErrNoSuchPair, unknown[0], strings.Join(names, ", "), names[0], names[len(names)-1])
	}
	return nil
}

// writes returns the names of the writes that are in some pair.
func (e *evidence) writes() (names []string) {
	for _, p := range e.pairs {
		for _, call := range p.calls {
			if !slices.Contains(names, call.Write) && !e.isRead(call.Write) {
				names = append(names, call.Write)
			}
		}
	}
	return names
}

func (e *evidence) isRead(operation string) bool { return slices.Contains(e.api.Reads, operation) }

// orderKey is equal for two serial orders that make the same requests.
func (e *evidence) orderKey(calls []Call) string {
	return phrase.Join(calls, " ", func(c Call) string {
		if slices.Contains(e.api.Writes, Write{Name: c.Write, DependsOnClient: false}) {
			c.Client = 0
		}
		return fmt.Sprintf("%q%d%t", c.Write, c.Client, c.HasLateJob)
	})
}

// serialRounds returns the rounds that have made these calls one after the other.
func (e *evidence) serialRounds(calls ...Call) []*round { return e.serial[e.orderKey(calls)] }

// addSerial keeps a serial round, and compares it with an earlier one whose calls ended in the same way.
func (e *evidence) addSerial(r *round) {
	earlier := e.serialRounds(r.Calls...)
	e.serial[e.orderKey(r.Calls)] = append(earlier, r)
	endedAlike := func(other *round) bool { return slices.EqualFunc(r.replies, other.replies, haveSameSource) }
	// A chance error may come before or after the effect, which must not make that effect noise.
	if r.hasTransientError() && (len(earlier) < 3 || !algo.All(earlier, endedAlike)) {
		return
	}
	for _, other := range slices.Backward(earlier) {
		if endedAlike(other) {
			e.learnNoise(r.replies, other.replies)
			if learnRepetitions(e.repetitionsAcrossCalls(r), e.repetitionsAcrossCalls(other)) {
				e.noiseVersion++
			}
			hasNewCounts := e.learnAdditions(r, other)
			if (e.learnNoise(r.state, other.state) || hasNewCounts) && r.pair != nil {
				r.pair.hasNewNoise = true
			}
			break
		}
	}
}

// noteTimeouts sets r.hasHung. It returns an error if a write that has hung now times out by itself too, since such
// serial rounds would excuse a lasting deadlock.
func (e *evidence) noteTimeouts(r *round) error {
	for i, call := range r.Calls {
		if !r.replies[i].TimedOut {
			continue
		}
		if e.firstTimeout[call.Write] == nil {
			e.firstTimeout[call.Write] = r
		}
		first := e.firstTimeout[call.Write]
		if first.IsConcurrent && !r.IsConcurrent {
			return fmt.Errorf("since %s hung in %s, it gets no reply even by itself", call.Write, first.pair.name())
		}
		r.hasHung = r.hasHung || first.IsConcurrent
	}
	return nil
}

// adopt keeps a serial round of other evidence, without the noise that was learned there.
func (e *evidence) adopt(r *round) {
	withOwnNoise := func(o *observation) *observation {
		return &observation{Reply: o.Reply, source: o.source, noise: e.noiseOf(o.source), packed: o.packed, played: o.played}
	}
	e.addSerial(&round{
		Plan: r.Plan, ended: r.ended, state: algo.Map(r.state, withOwnNoise), afterCleanup: algo.Map(r.afterCleanup, withOwnNoise),
	})
}

// noteSuspicions must be called between batches. It marks where the rounds of each pair begin that may confirm a race.
func (e *evidence) noteSuspicions() {
	for _, p := range e.pairs {
		if !slices.ContainsFunc(p.concurrent, func(r *round) bool { return isRace(e.judge(r)) }) {
			p.firstSuspicion = 0
		} else if p.firstSuspicion == 0 {
			p.firstSuspicion = len(p.concurrent)
		}
	}
}

// latestToRace returns the pair of the latest round that has raced, or nil.
func (e *evidence) latestToRace() (latest *pair) {
	last := -1
	for _, p := range e.pairs {
		s := e.standingOf(p)
		for _, j := range slices.Concat(s.judgments, s.pausedJudgments()) {
			if isRace(j) && j.Round > last {
				last = j.Round
				latest = p
			}
		}
	}
	return latest
}

// replyAlone returns the reply that a write got as the only call of a round.
func (e *evidence) replyAlone(write string) *observation {
	return e.serialRounds(Call{Write: write})[0].replies[0]
}

// anySerial reports whether some serial round matches.
func (e *evidence) anySerial(matches func(*round) bool) bool {
	for _, rounds := range e.serial {
		if slices.ContainsFunc(rounds, matches) {
			return true
		}
	}
	return false
}

func (e *evidence) hasSucceeded(write string) bool {
	return e.anySerial(func(r *round) bool { return r.endsWithSuccessOf(write) })
}

// showsEffect reports whether the reads have ever told a state after the write from the state before it.
func (e *evidence) showsEffect(write string) bool {
	return e.anySerial(func(r *round) bool { return e.endsWithEffectOf(r, write) })
}

// endsWithEffectOf reports whether the last call of a serial round is of this write, and has changed the state.
func (e *evidence) endsWithEffectOf(r *round, write string) bool {
	if !r.endsWithSuccessOf(write) {
		return false
	}
	before := e.serialRounds()
	if len(r.Calls) == 2 {
		before = e.serialRounds(Call{Write: r.Calls[0].Write, Client: r.Calls[0].Client})
	}
	return before != nil && !slices.ContainsFunc(before, func(other *round) bool { return slices.EqualFunc(r.state, other.state, e.areSame) })
}

// hasLostRead reports whether the read with this index has failed in a serial round as it never did in the trial, for
// example because a quota has run out. That the data is gone is no such failure.
func (e *evidence) hasLostRead(r *round, read int) bool {
	reply := r.state[read]
	return !reply.succeeded() && reply.Status != http.StatusNotFound && reply.Status != http.StatusGone &&
		!e.anySerial(func(other *round) bool { return other.pair == nil && haveSameSource(reply, other.state[read]) })
}
