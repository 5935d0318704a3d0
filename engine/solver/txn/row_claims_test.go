package txn_test

// This file compares the check of row counts (spec.RowClaims) with trying every serial order.

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// statement is a step on the row key. The value 0 stands for no row.
type statement struct {
	verb       string
	key, value int
}

// sqlTable has the value of each row.
type sqlTable [8]int

// run performs a transaction, and reports whether each statement finds what it says.
func (t *sqlTable) run(statements []statement) bool {
	for _, s := range statements {
		countsRows := s.verb != "r" && s.verb != "delete"
		if s.verb == "r" && t[s.key] != s.value || countsRows && (t[s.key] == 0) != (s.verb == "create") {
			return false
		}
		t[s.key] = s.value
	}
	return true
}

func (t sqlTable) hasSerialOrder(txns [][]statement) bool {
	for i, next := range txns {
		after := t
		if after.run(next) && after.hasSerialOrder(slices.Delete(slices.Clone(txns), i, i+1)) {
			return true
		}
	}
	return len(txns) == 0
}

// randomStatements runs n transactions on some rows, beginning with the table start. Each transaction sees an older
// table with the probability stale.
func randomStatements(rng *rand.Rand, start sqlTable, n, rows int, stale float64) (txns [][]statement) {
	tables := []sqlTable{start}
	for x := range n {
		latest := tables[x]
		seen := latest
		if rng.Float64() < stale {
			seen = tables[rng.IntN(x+1)]
		}
		var statements []statement
		for i := range 1 + rng.IntN(3) {
			s := statement{verb: "update-existing", key: rng.IntN(rows), value: 10*(x+1) + i}
			switch kind := rng.IntN(5); {
			case kind <= 1:
				s.verb = "r"
				s.value = seen[s.key]
			case kind == 4: // this delete does not say whether it found a row
				s.verb = "delete"
				s.value = 0
			case seen[s.key] == 0:
				s.verb = "create"
			case kind == 2:
				s.verb = "delete-existing"
				s.value = 0
			}
			if s.verb != "r" {
				seen[s.key] = s.value
				latest[s.key] = s.value
			}
			statements = append(statements, s)
		}
		txns = append(txns, statements)
		tables = append(tables, latest)
	}
	return txns
}

var fullTable = sqlTable{1, 1, 1, 1, 1, 1, 1, 1}

// startingTables are the tables from which the tests start, in turn.
var startingTables = [2]sqlTable{fullTable, {}}

// bindStatements records each transaction as overlapping a few of its neighbors. start is one of startingTables.
func bindStatements(t *testing.T, rng *rand.Rand, start sqlTable, txns [][]statement) *spec.Subject {
	h := &history.Records{}
	answersDeletes := rng.IntN(2) == 0 // with true and false, instead of the verb delete-existing
	for x, statements := range txns {
		var steps []string
		if answersDeletes {
			steps = append(steps, `["delete",9,false]`)
		}
		for _, s := range statements {
			if answersDeletes && s.verb == "delete-existing" {
				steps = append(steps, fmt.Sprintf(`["delete",%d,true]`, s.key))
				continue
			}
			steps = append(steps, strings.Replace(fmt.Sprintf("[%q,%d,%d]", s.verb, s.key, s.value), ",0]", ",null]", 1))
		}
		list := history.ParseLabel("[" + strings.Join(steps, ",") + "]")
		at := int64(100 + 10*x)
		h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{
			Process: x, F: "txn", In: list, Out: list, Invoke: at - rng.Int64N(30), Return: at + 1 + rng.Int64N(30),
		})
	}
	if start == fullTable {
		h.Header.Initial = history.ParseLabel(`{"0":1,"1":1,"2":1,"3":1,"4":1,"5":1,"6":1,"7":1}`)
	}
	entry, _ := models.Lookup("rw-register")
	s, err := entry.Bind(history.Pack(h), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRowClaimsAgreeWithSerialOrders(t *testing.T) {
	warned, blamed := 0, 0
	for seed := range uint64(effort.Cases(2000, 20_000)) {
		rng := rand.New(rand.NewPCG(seed, 5))
		start := startingTables[seed%2]
		txns := randomStatements(rng, start, 3+rng.IntN(4), 2, .4)
		s := bindStatements(t, rng, start, txns)
		if s.Refute != nil { // counting also uses real time, which this level ignores
			continue
		}
		v := decide(t, s, "serializable", consistency.Options{})
		warnings := v.Warnings().Without(remark.DeletedRowFound.Is) // that one goes by real time
		isClean := v.Kind != spec.Violation && len(warnings) == 0
		if v.Kind != spec.Vacuous && isClean != start.hasSerialOrder(txns) {
			t.Fatalf("seed %d: %v with the warnings %v\n%v", seed, v.Kind, v.Warnings(), txns)
		}
		warned += len(warnings)
		if v.Kind != spec.Violation || v.Parts[0].Proof.Finding == nil {
			continue
		}
		blamed++
		if r, err := verify.NewFile(s, "serializable", v).Check(s, nil); err != nil || r.Answer != verify.Accepted {
			t.Fatalf("seed %d: the proof is %v, %v\n%v", seed, r, err, txns)
		}
	}
	if blamed < 5 || warned > blamed {
		t.Errorf("the row counts gave %d violations, and %d warnings", blamed, warned)
	}
}

func TestRowClaimsOfACorrectStoreGetNoWarning(t *testing.T) {
	effort.Slow(t)
	for seed := range uint64(effort.Cases(10, 100)) {
		rng := rand.New(rand.NewPCG(seed, 6))
		start := startingTables[seed%2]
		s := bindStatements(t, rng, start, randomStatements(rng, start, 200, len(fullTable), 0))
		for _, level := range []string{
			"strict-serializable", "serializable", "snapshot-isolation", "read-atomic", "read-committed",
		} {
			if v := decide(t, s, level, consistency.Options{}); v.Kind != spec.Consistent || len(v.Warnings()) > 0 {
				t.Errorf("seed %d, %s: %v with the warnings %v", seed, level, v.Kind, v.Warnings())
			}
		}
	}
}

// The log begins with a full table that --init does not list, and its statements read none of those values.
func TestRowClaimsDoNotBlameUnlistedRows(t *testing.T) {
	for seed := range uint64(effort.Cases(300, 5000)) {
		rng := rand.New(rand.NewPCG(seed, 8))
		txns := randomStatements(rng, fullTable, 3+rng.IntN(8), 2, 0)
		for i := range txns {
			txns[i] = slices.DeleteFunc(txns[i], func(s statement) bool { return s.verb == "r" && s.value == 1 })
		}
		s := bindStatements(t, rng, sqlTable{}, slices.DeleteFunc(txns, func(txn []statement) bool { return len(txn) == 0 }))
		for _, level := range []string{"strict-serializable", "snapshot-isolation", "read-committed"} {
			if v := decide(t, s, level, consistency.Options{}); v.Kind == spec.Violation {
				t.Fatalf("seed %d, %s: %v", seed, level, txns)
			}
		}
	}
}

// A transaction that finds an unlisted row shows that the row was there at first, even if it then inserts the row anew.
func TestRowClaimsOfAnUnlistedRowThatIsReplaced(t *testing.T) {
	txns := [][]statement{
		{{verb: "delete-existing"}, {verb: "create", value: 7}},
		{{verb: "r", value: 7}},
	}
	s := bindStatements(t, rand.New(rand.NewPCG(0, 7)), sqlTable{}, txns)
	if v := decide(t, s, "serializable", consistency.Options{}); v.Kind != spec.Consistent || len(v.Warnings()) > 0 {
		t.Errorf("%v with the warnings %v", v.Kind, v.Warnings())
	}
}

// openTransaction is a transaction of runWithRowLocks that has not committed yet.
type openTransaction struct {
	began    int64
	snapshot sqlTable
	written  map[int]int // by key; these rows are locked
	steps    []string
}

// runWithRowLocks interleaves the statements of three clients on two rows as PostgreSQL does, and returns the committed
// transactions. A delete records one of the answers, by whether it found its row. If these do not tell, some updates
// lack a count too.
func runWithRowLocks(rng *rand.Rand, table sqlTable, hasSnapshots bool, answers map[bool]string) *history.Records {
	h := &history.Records{}
	var open [3]*openTransaction
	var changed [2]int64 // when each row's latest change committed
	for now := int64(2); len(h.Ops) < 7; now++ {
		client, key := rng.IntN(len(open)), rng.IntN(len(changed))
		if open[client] == nil {
			open[client] = &openTransaction{began: now, snapshot: table, written: map[int]int{}}
		}
		x := open[client]
		if !hasSnapshots {
			x.snapshot = table
		}
		seen, holdsLock := x.written[key]
		if !holdsLock {
			seen = x.snapshot[key]
		}
		isLocked := func(other *openTransaction) bool {
			return other != nil && other != x && slices.Contains(slices.Collect(maps.Keys(other.written)), key)
		}
		record := func(verb string, value any) {
			x.steps = append(x.steps, strings.Replace(fmt.Sprintf("[%q,%d,%v]", verb, key, value), ",0]", ",null]", 1))
		}
		switch kind := rng.IntN(5); {
		case kind == 0 && x.steps != nil:
			for row, value := range x.written {
				table[row] = value
				changed[row] = now
			}
			list := history.ParseLabel("[" + strings.Join(x.steps, ",") + "]")
			h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{
				Process: len(h.Ops), F: "txn", In: list, Out: list, Invoke: x.began, Return: now,
			})
			open[client] = nil
		case kind <= 1:
			if seen != fullTable[key] { // the history does not list the first rows
				record("r", seen)
			}
		case kind == 2 && seen == 0:
			record("delete", answers[false])
		case kind == 3 && seen == 0 && answers[false] != "false":
			record("update", now)
		case slices.ContainsFunc(open[:], isLocked), hasSnapshots && changed[key] > x.began:
			open[client] = nil // it is rolled back
		case kind == 2:
			record("delete", answers[true])
			x.written[key] = 0
		case kind == 3 && answers[false] != "false":
			record("update", now)
			x.written[key] = int(now)
		default:
			record(map[bool]string{true: "create", false: "update-existing"}[seen == 0], now)
			x.written[key] = int(now)
		}
	}
	return h
}

func TestRowClaimsDoNotBlameAWeakStore(t *testing.T) {
	entry, _ := models.Lookup("rw-register")
	answers := []map[bool]string{
		{true: "null", false: "null"}, {true: "true", false: "false"}, {true: "true", false: "null"},
		{true: "true", false: "true"},
	}
	asked := 0
	for seed := range uint64(effort.Cases(3000, 30_000)) {
		rng := rand.New(rand.NewPCG(seed, 9))
		level := []string{"read-committed", "snapshot-isolation", "strong-snapshot-isolation"}[seed%3]
		answer := answers[rng.IntN(len(answers))]
		h := runWithRowLocks(rng, startingTables[rng.IntN(2)], level != "read-committed", answer)
		isReordered := level == "snapshot-isolation" // that level ignores real time
		for i := range h.Ops {
			if op := &h.Ops[i]; isReordered {
				op.Invoke = 1 + rng.Int64N(100)
				op.Return = op.Invoke + 1
			}
		}
		s, err := entry.Bind(history.Pack(h), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if isReordered && s.Refute != nil { // counting uses real time at any level
			continue
		}
		// Only the user can know whether a statement without a count may have missed its row.
		v := decide(t, s, level, consistency.Options{})
		isAsked := remark.RowCountsMissing.In(v.Remarks)
		if isAsked {
			asked++
		}
		if v.Kind == spec.Violation && !isAsked || isAsked && answer[false] == "false" {
			var lines []string
			for _, op := range h.Ops {
				lines = append(lines, fmt.Sprint(op.Invoke, op.Return, " ", op.Out.Text()))
			}
			t.Fatalf("seed %d, %s:\n%s", seed, level, strings.Join(lines, "\n"))
		}
	}
	if asked == 0 {
		t.Error("no verdict depended on a statement that missed its row")
	}
}
