package txn_test

import (
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// weakestViolated asks the reference for the violated levels, up to top, that imply no other.
func weakestViolated(txns []isolation.Txn, top txn.Level) (weakest []txn.Level) {
	for _, l := range slices.Backward(txn.Levels) {
		if top.Implies(l) && (l.Strength != txn.Parallel || top.Strength == txn.Parallel) && !slices.ContainsFunc(weakest, l.Implies) && !isolation.Allows(txns, l.Name) {
			weakest = append(weakest, l)
		}
	}
	return weakest
}

// readsShown drops the reads of the transactions that a does not show.
func readsShown(txns []isolation.Txn, a *anomaly.Anomaly) []isolation.Txn {
	txns = slices.Clone(txns)
	for i := range txns {
		if !slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return int(op.At) == i }) {
			txns[i].Steps = slices.DeleteFunc(slices.Clone(txns[i].Steps), func(s isolation.Step) bool { return s.Read })
		}
	}
	return txns
}

// rowOf returns the row of the table for a, or -1, and the order that its code names.
func rowOf(a *anomaly.Anomaly) (int, txn.Binding) {
	code, binding := a.Code, txn.Unbound
	for suffix, b := range map[string]txn.Binding{"-process": txn.Sessions, "-realtime": txn.RealTime} {
		if rest, ok := strings.CutSuffix(code, suffix); ok {
			code, binding = rest, b
		}
	}
	return slices.IndexFunc(taxonomy.Table, func(k taxonomy.Kind) bool { return k.Is != nil && k.Name == string(a.Name) && k.Code == code }), binding
}

// forbids reports whether, by the table, l forbids the kind of a.
func forbids(l txn.Level, a *anomaly.Anomaly) bool {
	i, binding := rowOf(a)
	switch {
	case binding > l.Binding:
		return false
	case a.Name == anomaly.Impossible || a.Name == taxonomy.OrderCycle && strings.HasPrefix(a.Code, "G-nonadjacent"): // at several levels
		return true
	case l.Strength == txn.Repeatable:
		return a.Code != "G2" && a.Code != "PMP"
	case i < 0: // told as single operations are
		return l.Strength.KeepsUpdates()
	}
	return l.Implies(txn.Level{Strength: txn.LevelNamed(taxonomy.Table[i].Breaks).Strength})
}

// breaks returns the level that the table gives for a, with the order that its code names.
func breaks(a *anomaly.Anomaly) txn.Level {
	i, binding := rowOf(a)
	if i < 0 { // told as single operations are
		return txn.Levels[0]
	}
	l := *txn.LevelNamed(taxonomy.Table[i].Breaks)
	if a.Name == taxonomy.Disagreement || a.Name == taxonomy.DuplicateElement { // in every form, not only the usual one
		l.Strength = txn.ReadCommitted
	}
	l.Binding = max(l.Binding, binding)
	return l
}

// The transactions shown violate a level below which the whole history violates none.
// The level that the table gives for their name is indeed violated. Both have rare
// exceptions: repeated values may hide the graver cycle, and an order of writes that was
// inferred may take a stronger level.
func TestGravestIsShown(t *testing.T) {
	effort.Slow(t)
	graver, exceptions := 0, 0
	for seed := range 5 * *explained {
		txns, kind := isolation.Random(uint64(seed), 5+seed%2)
		text, level := isolation.EDN(txns), txn.Levels[seed%len(txn.Levels)/(1+seed%3)]
		r := check(t, text, pinyon.Options{Model: modelOf[kind], Level: level.Name})
		a := r.Report.Anomaly(r.Report.FirstViolation())
		if a == nil || a.Name == anomaly.Impossible {
			continue
		}
		weakest, shown, blamed := weakestViolated(txns, level), readsShown(txns, a), breaks(a)
		if weakest[0] != level {
			graver++
		}
		if !slices.ContainsFunc(weakest, func(l txn.Level) bool { return !isolation.Allows(shown, l.Name) }) {
			exceptions++
			t.Logf("seed %d: what is shown violates none of %v\n%v\n%s", seed, weakest, r, text)
		}
		if weakest[0].Strength <= txn.ReadCommitted && blamed.Strength > txn.ReadCommitted {
			t.Errorf("seed %d: %s is violated, but allows what is named\n%v\n%s", seed, weakest[0].Name, r, text)
		}
		onRegisters := kind == isolation.Register && strings.HasPrefix(a.Code, "G0")
		if !onRegisters && slices.ContainsFunc(txn.Levels, func(l txn.Level) bool { return l.Implies(blamed) && isolation.Allows(txns, l.Name) }) {
			exceptions++
			t.Logf("seed %d: the name blames %+v, which holds\n%v\n%s", seed, blamed, r, text)
		}
	}
	if t.Logf("%d histories violate a weaker level too", graver); graver < *explained {
		t.Error("those are too few")
	}
	if 250*exceptions > graver {
		t.Errorf("%d exceptions are too many", exceptions)
	}
}

// concurrent writes transactions that all overlap, given as "process outcome steps; ...".
func concurrent(txns string) string {
	var calls, answers string
	for line := range strings.SplitSeq(txns, "; ") {
		f := strings.SplitN(line, " ", 3)
		calls += "{:type :invoke, :f :txn, :process " + f[0] + ", :value " + f[2] + "}\n"
		answers += "{:type :" + f[1] + ", :f :txn, :process " + f[0] + ", :value " + f[2] + "}\n"
	}
	return calls + answers
}

func TestGravestOfSeveral(t *testing.T) {
	const writeSkew = `0 ok [[:r :y nil] [:w :x 1]]; 1 ok [[:r :x nil] [:w :y 1]]; `
	for _, c := range []struct{ model, txns, want string }{
		{"rw-register", `0 fail [[:w :x 101]]; 1 ok [[:r :x nil] [:r :x 101]]`, "aborted read"},
		{"rw-register", `0 ok [[:w :x 101] [:w :x 11]]; 1 ok [[:r :x 101] [:r :x 11]]`, "intermediate read"},
		{"rw-register", `0 ok [[:w :x 1] [:r :z nil] [:r :z 1] [:r :y 1]]; 1 ok [[:w :y 1] [:r :x 1]]; 2 ok [[:w :z 1]]`, "circular information flow"},
		{"rw-register", writeSkew + `2 ok [[:r :z nil] [:w :z 1]]; 3 ok [[:r :z nil] [:w :z 2]]`, "lost update"},
		{"rw-register", writeSkew + `2 ok [[:w :a 1]]; 3 ok [[:w :b 1]]; 4 ok [[:r :a 1] [:r :b nil]]; 5 ok [[:r :a nil] [:r :b 1]]`, "long fork"},
		{"list-append", `0 fail [[:append :z 1]]; 1 ok [[:r :z [1]]]; 2 ok [[:append :x 1] [:append :y 1]]; 3 ok [[:append :x 2] [:append :y 2]]; 4 ok [[:r :x [1 2]] [:r :y [2 1]]]`, "write cycle"},
		{"txn-set", `0 fail [[:add :x 1]]; 1 ok [[:r :x #{}] [:r :x #{1}]]`, "aborted read"},
		{"txn-counter", `0 fail [[:add :x 5]]; 1 ok [[:r :x 0] [:r :x 5]]`, "aborted read"},
		{"txn-counter", `0 ok [[:r :x 0] [:r :y 0] [:add :x 1]]; 1 ok [[:r :x 0] [:r :y 0] [:add :y 1]]; ` +
			`2 ok [[:r :a 0] [:add :a 1] [:r :b 0] [:add :b 1]]; 3 ok [[:r :a 1] [:r :b 0]]`, "read skew"},
	} {
		for _, level := range []string{"linearizable", "serializable", "strong-session-snapshot-isolation"} {
			r := check(t, concurrent(c.txns), pinyon.Options{Model: c.model, Level: level})
			if a := r.Report.Anomaly(r.Report.FirstViolation()); a == nil || string(a.Name) != c.want {
				t.Errorf("%s, %s: want %s, got %v", c.txns, level, c.want, r)
			}
		}
	}
}

// An anomaly has a name that the checked level forbids, in the headline and in the census.
func TestNameFitsTheLevel(t *testing.T) {
	const (
		ownWrite = `0 ok [[:r :x nil] [:w :x 1]]; 0 ok [[:r :x nil] [:w :x 2]]`
		half     = `0 ok [[:w :x 1] [:w :y 1]]; 1 ok [[:r :x 1] [:r :y nil]]`
		chain    = `0 ok [[:w :x 1]]; 1 ok [[:r :x 1] [:w :y 1]]; 2 ok [[:r :y 1] [:r :x nil]]`
		fork     = `0 ok [[:w :x 1] [:w :y 1]]; 1 ok [[:w :x 2]]; 1 ok [[:r :x 2] [:r :y 1]]; 2 ok [[:w :y 2]]; 2 ok [[:r :y 2] [:r :x 1]]`
	)
	for _, c := range []struct{ model, txns, level, want string }{
		{"rw-register", ownWrite, "strong-session-snapshot-isolation", "lost update"},
		{"rw-register", ownWrite, "transactional-causal", "session broken"},
		{"rw-register", half, "snapshot-isolation", "read skew"},
		{"rw-register", half, "transactional-prefix", "fractured read"},
		{"rw-register", half, "strong-session-read-committed", "non-monotonic read"},
		{"rw-register", chain, "transactional-prefix", "causality broken"},
		{"rw-register", fork, "strong-session-serializable", "long fork"},
		{"rw-register", fork, "snapshot-isolation", "long fork"},
		{"list-append", `0 ok [[:append :x 1] [:append :x 2]]; 1 ok [[:r :x [2]]]`, "read-uncommitted", "element out of order"},
		{"list-append", `0 ok [[:append :x 1] [:append :y 1]]; 1 ok [[:append :y 2] [:append :z 1]]; 2 ok [[:r :z [1]] [:r :x []]]; 3 ok [[:r :y [1 2]]]`,
			"transactional-prefix", "cycle of dependencies"},
	} {
		var text string
		for one := range strings.SplitSeq(c.txns, "; ") {
			text += concurrent(one)
		}
		r := check(t, text, pinyon.Options{Model: c.model, Level: c.level, Anomalies: true})
		a := r.Report.Anomaly(r.Report.FirstViolation())
		if a == nil || string(a.Name) != c.want || !forbids(*txn.LevelNamed(c.level), a) || !listed(r, a) {
			t.Errorf("%s, %s: want %s, got %v", c.txns, c.level, c.want, r)
		}
	}
}
