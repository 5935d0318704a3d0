package oracles

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// skyros: what is durable on a supermajority is ordered later.
func skyros() builtin {
	const doc = `Orders Skyros operations by view and by position in its two logs.
The lower view comes first. Within a view, a write comes before another if its DIdx is
lower at the leader and at a supermajority (f + ceil(f/2) + 1 of 2f + 1) of the replicas
that hold it. A write comes before a read whose CIdx is at least its DIdx at the leader.
Reads are ordered by CIdx. DIdx is -1 at a replica that does not hold the write.
Otherwise the search tries the order of DIdx at the leader, which never changes the verdict.`
	hints := []string{"view", "leader", "DIdx", "CIdx"}
	return builtin{Info{"skyros", doc, hints}, skyrosOracle(hints, "")}
}

// The setting of skyros, and its values. The counters of the real Skyros differ: its consensus log also holds the reads
// that had to wait, and a new leader numbers its durability log from 0 again.
const (
	skyrosLogs = "logs"
	logsAlike  = "alike"
	logsDiffer = "differ"
)

// skyrosOracle returns the oracle for one value of the setting, or for "" if that has not been stated.
func skyrosOracle(hints []string, logs string) order.Oracle {
	o := native("skyros", "", hints, func(v *history.View, r *order.Rules) error {
		return skyrosOrder(v, r, logs != logsDiffer)
	}).oracle
	o.WithSettings = func(settings []string) (order.Oracle, error) {
		stated := logs
		for _, setting := range settings {
			var err error
			_, stated, err = parseSetting(setting, []string{skyrosLogs}, func(string) []string {
				return []string{logsAlike, logsDiffer}
			})
			if err != nil {
				return order.Oracle{}, err
			}
		}
		return skyrosOracle(hints, stated), nil
	}
	if logs != logsDiffer {
		const seen = "logs=alike: a write comes before a read whose CIdx is at least its DIdx at the leader"
		o.Statements = append(o.Statements, statementsInWords(seen)...)
	} else {
		o.Statements = append(o.Statements, order.Statement{Text: skyrosLogs + "=" + logsDiffer})
	}
	if logs != "" {
		o.Settings = []string{skyrosLogs + "=" + logs}
		return o
	}
	o.Assumptions = append(o.Assumptions, order.Assumption{
		Text:    "DIdx at the leader and CIdx count the same entries, from the same start.",
		Setting: skyrosLogs + "=" + logsAlike,
		Alternatives: []order.Alternative{{
			Setting:   skyrosLogs + "=" + logsDiffer,
			Text:      "DIdx and CIdx count different entries",
			Unchecked: "whether a read saw the writes up to its CIdx",
			// A leader that gives out a position twice has a bug, which other counters would not explain.
			Applies: func(v *history.View) bool { return !leaderReusesPosition(v) },
		}},
	})
	return o
}

// leaderReusesPosition reports whether two completed writes of one view have the same DIdx at the leader.
func leaderReusesPosition(v *history.View) bool {
	taken := map[[2]int64]bool{}
	for op := range int32(v.N) {
		view, hasView := v.Hints["view"].Int(op)
		leader, hasLeader := v.Hints["leader"].Int(op)
		index, hasIndex := v.Hints["DIdx"].At(op, leader)
		if v.Read[op] || v.Info[op] || !hasView || !hasLeader || !hasIndex {
			continue
		}
		if taken[[2]int64{view, index}] {
			return true
		}
		taken[[2]int64{view, index}] = true
	}
	return false
}

// skyrosOrder adds the order of Skyros. comparesLogs says that a DIdx may be compared with a CIdx.
func skyrosOrder(v *history.View, r *order.Rules, comparesLogs bool) error {
	if v.Read == nil {
		return rule.ErrCannotTell
	}
	view, done, log := v.Hints["view"].Int, v.Hints["CIdx"].Int, v.Hints["DIdx"]
	write := func(i int32) bool { return !v.Read[i] }
	read := func(i int32) bool { return v.Read[i] }
	leader := v.Hints["leader"].Int
	atLeader := func(i int32) (int64, bool) {
		l, ok := leader(i)
		n, has := log.At(i, l)
		return n, ok && has
	}
	views := numbered(v, view)
	r.AddHard("view", lower(v, view, view))
	writes := lower(v, where(write, atLeader), where(write, atLeader))
	writes.Within = numbered(v, view, leader)
	for _, durable := range supermajority(v, log, writes) {
		r.AddHard("durable", durable)
	}
	if comparesLogs {
		seen := atMost(v, where(write, atLeader), where(read, done))
		seen.Within = views
		r.AddHard("write-read", seen)
	}
	reads := lower(v, where(read, done), where(read, done))
	reads.Within = views
	r.AddHard("read-read", reads)
	soft := lower(v, where(write, atLeader), where(write, atLeader))
	soft.Within = views
	r.AddSoft("leader", soft)
	noteGap(v, r, true, "view and CIdx", func(i int32) bool { return views[i] >= 0 && reads.In[i] != order.InNever })
	noteGap(v, r, false, "view, leader and DIdx", func(i int32) bool {
		return views[i] >= 0 && writes.In[i] != order.InNever
	})
	return nil
}

// maxLengths is how many lengths of arrays get a relation each.
const maxLengths = 4

// supermajority is the relation "must, and a lower element of the array, which a
// has and which is not negative, at a supermajority of a's". How many that are
// depends on the length of a's array, and elements that b lacks are not lower; so
// there is one dominance for each length, of which there is one in a history of
// one store. A history with very many lengths, which no store returns, goes by pairs.
func supermajority(v *history.View, array *history.Column, must *order.Clock) []order.Relation {
	var clocks []*order.Clock
	for k := range longest(v, array) {
		held := func(i int32) (int64, bool) { n, ok := array.At(i, int64(k)); return n, ok && n >= 0 }
		clocks = append(clocks, lower(v, held, func(i int32) (int64, bool) { return array.At(i, int64(k)) }))
	}
	reason := func(a, b int32) string {
		list, _ := array.List(a)
		n := algo.Count(clocks, func(c *order.Clock) bool { return c.Precedes(a, b) })
		return fmt.Sprintf("lower DIdx at the leader, %s, and at %d of %d replicas", must.Why(a, b), n, len(list))
	}
	lengths := lengthsOf(v, array)
	if len(lengths) > maxLengths {
		return []order.Relation{&order.Pair{Reason: reason, Before: func(a, b int32) bool {
			list, _ := array.List(a)
			d := &order.Dominance{Must: []*order.Clock{must}, Clocks: clocks[:len(list)], AtLeast: enough(len(list))}
			return len(list) > 0 && d.Precedes(a, b)
		}}}
	}
	var all []order.Relation
	for _, m := range lengths {
		all = append(all, &order.Dominance{Must: []*order.Clock{ofLength(v, must, array, m)}, Clocks: clocks[:m], AtLeast: enough(m), Reason: reason})
	}
	return all
}

// enough is a supermajority of m = 2f + 1 replicas.
func enough(m int) int {
	f := (m - 1) / 2
	return f + (f+1)/2 + 1
}

// ofLength is the clock, where the array of the first operation has m elements.
func ofLength(v *history.View, must *order.Clock, array *history.Column, m int) *order.Clock {
	c := &order.Clock{Name: must.Name, Out: slices.Clone(must.Out), In: must.In, Within: must.Within, Reason: must.Reason}
	for i := range int32(v.N) {
		if list, ok := array.List(i); !ok || len(list) != m {
			c.Out[i] = order.OutNever
		}
	}
	return c
}
