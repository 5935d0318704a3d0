package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file is the suite for key-value stores such as etcd and Redis. It records random gets and puts at all
// endpoints, and checks that history at several levels. It then tests the primaries alone, races compare-and-sets,
// and measures how stale the reads were.

// The guarantees of a key-value store that are not levels.
const (
	compareAndSet = "compare-and-set" // of concurrent compare-and-sets, exactly one wins
	primary       = "primary"         // the endpoints that are not replicas keep the claimed level
)

// shownLevels are the levels that every report shows, along with those that are claimed or required.
var shownLevels = []string{"linearizable", "sequential", "causal", "session"}

// acceptKV returns nil if name is a guarantee of this suite: one of the two above, or any built-in level that is not
// an isolation level.
func acceptKV(name string) error {
	if name == compareAndSet || name == primary {
		return nil
	}
	// Resolve looks the level up; nil stands for the header of a history, of which there is none. It also accepts "all",
	// "" and the path of a YAML file, which are no guarantees.
	d, err := pinyon.Options{Model: "kv", Level: name}.Resolve(nil)
	if err != nil || name == "all" || name == "" || pinyon.IsFile(name) || consistency.IsIsolation(d.Level.Name) {
		return unknownGuarantee(name, append([]string{compareAndSet, primary}, shownLevels...),
			", or another level of single operations from pinyon levels")
	}
	return nil
}

// runKV runs the suite. The history of all endpoints need only satisfy the levels that are promised of every
// endpoint, replicas included. So if there are replicas, the primaries get a second history, which is checked at the
// store's own level.
func runKV(ctx context.Context, p *probe) {
	if !slices.Contains(p.Claim.Ops, "get") || !slices.Contains(p.Claim.Ops, "put") {
		p.fail(fmt.Errorf("cannot probe %s: a probe needs the operations get and put, but it has %s; "+
			"use pinyon run instead", p.Claim.Name,
			phrase.And(p.Claim.Ops)))
		return
	}
	// DeclaredLevel is the level that a cluster file claims for every endpoint. Without one, the store's manual counts,
	// and citeManual copies its promises into the report.
	if p.DeclaredLevel == "" {
		p.citeManual(p.Claim.Name)
	} else {
		p.report.Notes = append(p.report.Notes,
			"The store was checked against the level in its cluster file, "+p.DeclaredLevel+".")
	}
	claimed := p.promisedLevel() // the declared level, or else the manual's for the store options in use
	promises := algo.Map(p.Endpoints, func(e Endpoint) string { return cmp.Or(p.DeclaredLevel, e.Replica, claimed) })
	everywhere := p.readsAndWrites(ctx, "levels", p.Endpoints, p.Duration/2)
	for _, level := range slices.Concat(shownLevels, promises, p.Require) {
		if level != compareAndSet && level != primary && p.stateOf(level) == "" {
			f := everywhere.finding(ctx, level, level)
			f.Meaning = "Across all endpoints, " + meaningOfLevel(level) + "."
			f.Claimed = algo.All(promises, func(promise string) bool { return consistency.Implies(promise, level) })
			p.addFinding(f)
		}
	}
	primaries := slices.DeleteFunc(slices.Clone(p.Endpoints), func(e Endpoint) bool { return e.Replica != "" })
	if len(primaries) == 0 {
		p.fail(errors.New("every endpoint is a replica; add the URL of the one that accepts writes"))
		return
	}
	if len(primaries) < len(p.Endpoints) || slices.Contains(p.Require, primary) {
		f := p.readsAndWrites(ctx, primary, primaries, p.Duration/4).finding(ctx, primary, claimed)
		f.Meaning = "At the endpoints that are not replicas, " + meaningOfLevel(claimed) + "."
		f.Claimed = true
		if f.State == Held {
			f.Detail = claimed + " " + f.Evidence() // as in "linearizable in 1,200 operations"
		}
		p.addFinding(f)
	}
	if slices.Contains(p.Claim.Ops, "cas") || slices.Contains(p.Require, compareAndSet) {
		f := p.compareAndSets(ctx, primaries)
		f.Claimed = claimed == "linearizable"
		if f.State == Broken && !f.Claimed {
			// A weaker level may allow a refusal that rests on a stale read, and still forbid two winners.
			path := filepath.Join(p.Dir, f.Histories[0])
			if promised := p.judge(compareAndSet, claimed, path); promised.State == Broken {
				f = promised
				f.Claimed = true
			}
		}
		f.Meaning = "When several clients try to replace the same value at once, exactly one succeeds."
		p.addFinding(f)
	}
	if everywhere.chances >= minChances {
		p.measureStaleness(everywhere.path)
	}
}

// readsAndWrites records random gets and puts on four keys at the given endpoints, for about the given time, and
// returns the closed trial. A client often reads what it has just written, since that is when a replica lags. A
// round is one chance if a write succeeded, and a read succeeded at every endpoint.
func (p *probe) readsAndWrites(ctx context.Context, name string, endpoints []Endpoint, duration time.Duration) *trial {
	t := p.trial(name, history.Header{Model: "kv", Initial: p.Claim.Initial}) // Initial: the value of an unwritten key
	defer t.close()
	t.endpoints = endpoints
	showedWrite := make([]atomic.Bool, len(endpoints)) // by endpoint: a read there has returned a value
	t.rounds(ctx, duration, func(round int) int {
		wrote := make([]bool, t.clientCount())
		read := make([]bool, t.clientCount())
		t.together(t.clientCount(), func(i int, c *client) {
			random := rand.New(rand.NewPCG(p.Seed, uint64(round*t.clientCount()+i)))
			key := t.key(random.IntN(4))
			wrote[i] = random.IntN(3) > 0 && c.do(put(key, p.newValue())).ok()
			own := c.do(get(key))
			other := c.do(get(t.key(random.IntN(4))))
			read[i] = own.ok()
			if own.foundValue() || other.foundValue() {
				showedWrite[i%len(endpoints)].Store(true)
			}
		})
		// Clients are assigned to the endpoints in turn, so the first few cover each endpoint once.
		return countTrue(countTrue(wrote...) > 0 && countTrue(read[:len(endpoints)]...) == len(endpoints))
	})
	for i, e := range endpoints {
		if !showedWrite[i].Load() { // a replica that copies nothing keeps every promise about order
			t.whyUntested = e.Node + " never returned a written value"
		}
	}
	return t
}

// compareAndSets records races of compare-and-sets, and checks them for linearizability. It records no reads, since
// the store may be allowed to answer those with stale values.
func (p *probe) compareAndSets(ctx context.Context, endpoints []Endpoint) Finding {
	if !slices.Contains(p.Claim.Ops, "cas") {
		return Finding{Name: compareAndSet, State: Untested, Detail: "the adapter does not support compare-and-set"}
	}
	t := p.trial(compareAndSet, history.Header{Model: "kv", Level: "linearizable", Initial: p.Claim.Initial})
	t.endpoints = endpoints
	// trial.race alternates between races in pairs, and one race of all clients. Two rounds create keys, and then two
	// replace values, so that both kinds of write meet both kinds of race.
	t.rounds(ctx, p.Duration/4, func(round int) int { return t.race(round, raceConfig{create: round%4 < 2}) })
	t.close()
	return t.finding(ctx, compareAndSet, "")
}

// measureStaleness checks the history at path at every level. It adds to the report the strongest levels that held,
// and a table of how stale the reads at each endpoint were.
func (p *probe) measureStaleness(path string) {
	r := p.measure(path, pinyon.Options{Level: "all", Staleness: true, Budget: checkTimeLimit / 4})
	if r == nil {
		return
	}
	// lags.Key measures each read against the newest write of its own key.
	if lags := r.Report.Staleness.Lags; lags != nil {
		table := Table{
			Title: "Staleness of reads",
			Columns: []string{"endpoint", "reads", "stale", "time: median", "p99", "max", "versions: median", "p99",
				"max"},
		}
		table.Rows = algo.Map(report.LagRows(lags, &lags.Key), plainCells)
		p.report.Tables = append(p.report.Tables, table)
		p.report.Staleness = lags.Key.Nodes
	}
	// The ladder is the result of checking at all levels. It has one rung for each level.
	ladder := r.Report.Ladder
	note := "The strongest level that held is " + cmp.Or(phrase.And(ladder.Strongest), "none")
	if len(ladder.Strongest) > 1 {
		note = "The strongest levels that held are " + phrase.And(ladder.Strongest)
	}
	if slices.ContainsFunc(ladder.Rungs, func(r consistency.Rung) bool { return r.Undecided }) {
		note += " (some levels could not be decided)"
	}
	p.report.Strongest = ladder.Strongest
	p.report.Notes = append(p.report.Notes, note+".")
}
