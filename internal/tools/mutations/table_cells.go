package main

// This file has the mutations for the rules of the solvers for transactions and for sums (counters and bank
// accounts), and of their explanations. A cell is one key, counter or account that these solvers work on. doc.go
// explains the columns of a row.

import "strings"

// celled makes a row for a test of package txn. test is TEST, or TEST/MODEL to run it only for the models whose
// names contain MODEL.
func celled(name, file, from, to, test string) mutation {
	test, model, _ := strings.Cut(test, "/")
	return mutation{Name: "Cells: " + name, File: file, Old: from, New: to, Package: "./engine/solver/txn", Test: test, Args: []string{"-cells.model=" + model}}
}

// summed makes a row about a step that the solver for sums takes only on large histories. file is in that solver.
func summed(name, file, from, to string) mutation {
	return by("engine/solver/sums", "TestStepsAgainstReference", name, "engine/solver/sums/"+file, from, to)
}

var _ = add([]mutation{
	celled("The order that a solver finds is replayed on the model.", "consistency/internal/question/clauses.go",
		`witness.Legal(b, v, m, ops)`, `witness.Legal(b, v, m, nil)`, "TestCellsOfOwnModel"),
	celled("A transaction reads its own write.", "engine/solver/txn/history.go",
		`ownWrite.Value != s.Value`, `false`, "TestCellsAgainstReference/multi-register"),
	celled("Two reads of one transaction agree.", "engine/solver/txn/history.go",
		`first.Value != r.Value || `, ``, "TestCellsAgainstReference/multi-register"),
	celled("A value that is also the initial one has two sources.", "engine/solver/txn/history.go",
		"r.source = Initial\n\t\tn = 1", `r.source = Initial; return 1`, "TestCellsAgainstReference/multi-register"),
	celled("A write hides only the sources that precede it.", "engine/solver/txn/history.go",
		`!o.Precedes(w.Txn, cover)`, `w.Txn == cover`, "TestCellsAgainstReference/multi-register"),
	celled("Reads of a list extend each other.", "engine/solver/txn/lists.go",
		`n < len(longest) && n < len(r.List)`, `false`, "TestCellsAgainstReference/list-append"),
	celled("A list does not order two writes that both fit.", "engine/solver/txn/lists.go",
		`case next != nil:`, `case false:`, "TestCellsAgainstReference/list-append"),
	celled("A read of a list sees whole transactions.", "engine/solver/txn/lists.go",
		`case !whole:`, `case !whole && false:`, "TestCellsAgainstReference/list-append"),
	celled("The versions of a list are in order.", "engine/solver/txn/events.go",
		`e.link(made, e.nodeAfterEarlierWriters(w.Txn), byValue)`, `_ = w`, "TestCellsAgainstReference/list-append"),
	celled("Transactions that touch in time are concurrent.", "engine/solver/txn/events.go",
		`>= c.In[x] })`, `> c.In[x] })`, "TestCellsAgainstReference/multi-register"),
	celled("A write may move ahead of the source of a read.", "engine/solver/txn/repair.go",
		`s.addBefore(c, other, source)`, ``, "TestCellsAgainstReference/multi-register"),
	celled("A write may move behind a read.", "engine/solver/txn/repair.go",
		`s.addBefore(c, s.events.start[r.Txn], other)`, ``, "TestCellsAgainstReference/multi-register"),
	celled("What follows from one source holds only if it is chosen.", "engine/solver/txn/repair.go",
		`c.source, c.chosen.not())`, `c.source)`, "TestCellsAtScale/rw-register"),
	celled("Another append may join those before a read.", "engine/solver/txn/repair.go",
		`s.addBefore(c, w.Txn, end)`, ``, "TestCellsAgainstReference/list-append"),
	celled("A learned clause keeps the literals of earlier levels.", "engine/solver/txn/learn.go",
		`learned.literals = append(learned.literals, l)`, `v.marked = false`, "TestCellsAtScale/rw-register"),
	celled("Sums that may overflow are left to the search.", "engine/solver/sums/problem.go",
		`ok && p.volume <= maxVolume`, `ok`, "TestCellsDoNotOverflow"),
	celled("A write that overlaps additions is left to the search.", "engine/solver/sums/decide.go",
		`!p.resetsAlone()`, `false`, "TestCellsAgainstReference/kv"),
	celled("The total is fixed only if no operation changes it.", "engine/solver/sums/quick_checks.go",
		`e.resets || total(e.adds) != 0`, `e.resets`, "TestCellsAgainstReference/counter"),
	celled("An addition that touches a read counts toward its bound.", "engine/solver/sums/cell_bounds.go",
		`g.problem.in[notCalled[0]] <= g.problem.out[x]`, `g.problem.in[notCalled[0]] < g.problem.out[x]`, "TestCellsAgainstReference/counter"),
	celled("Values order reads only if nothing is subtracted.", "engine/solver/sums/problem.go",
		`e.resets || total(e.adds) < 0`, `e.resets`, "TestCellsAgainstReference/counter"),
	summed("A read is bound only by those that returned before its call.", "cell_bounds.go", `minIncreases := atCall.decreases + value`, `minIncreases := now.decreases + value`),
	summed("A read may have seen the decreases that overlap it.", "cell_bounds.go", `atCall.increases - value + called.down +`, `atCall.increases - value + atCall.returned.down +`),
	summed("An unknown initial value bounds nothing.", "cell_bounds.go", `now.decreases = unknownDecreases`, `now.decreases = 0`),
	summed("A proof has the reads that its bounds rest on.", "cell_bounds.go", `&readList{read: x, rest: atCall.increasesFrom}`, `&readList{read: x}`),
	summed("A window ignores the reads that were called before it.", "window.go", `s.reads && w.problem.in[x] >= from`, `s.reads && true`),
	summed("Merged orders keep the lower bounds.", "window.go", `min(bounds.decreases, old.decreases)`, `max(bounds.decreases, old.decreases)`),
	summed("In a window, only equal additions stand in for each other.", "window.go", ` && s.adds == other.adds`, ``),
	summed("A read is placed at once only if that raises no bound.", "window.go", `s.adds == 0 && after(s) == bounds:`, `after(s) == bounds:`),
	summed("A node is not done before its spare additions were tried.", "search.go", `hit == 0 && poolIsComplete`, `hit == 0 && (poolIsComplete || true)`),
	summed("A spare addition takes effect once.", "search.go", `return slices.Contains(adds, x)`, `return false`),
	summed("The way back follows the read.", "detour.go", `child.after = t.additionsOn(inbound)`, `child.adds = slices.Concat(t.early, t.additionsOn(outbound, inbound))`),
	celled("Only a read that adds nothing is placed at once.", "engine/solver/sums/search.go",
		`fits && len(op.adds) == 0 &&`, `fits &&`, "TestCellsAgainstReference/kv"),
	celled("Looking ahead includes additions that are called later.", "engine/solver/sums/search.go",
		`s.pool = append(s.pool, later[0])`, ``, "TestCellsAgainstReference/bank"),
	celled("A node that hit a limit is expanded again.", "engine/solver/sums/search.go",
		`return hit == 0 && poolIsComplete`, `return poolIsComplete`, "TestCellsAgainstReference/bank"),
	celled("Only equal additions stand in for each other.", "engine/solver/sums/subsets.go",
		` && e.effects[v.op].class == e.effects[u.op].class`, ``, "TestCellsAgainstReference/bank"),
	celled("An addition that waits for another stands in for none.", "engine/solver/sums/subsets.go",
		`ok && e.settled == before.settled+1`, `true`, "TestCellsAgainstReference/counter"),
	celled("A set of additions includes their predecessors.", "engine/solver/sums/subsets.go",
		`return e.takeBefore(x)`, `return true`, "TestCellsAgainstReference/counter"),
	celled("Reachable sums are a set of numbers.", "engine/solver/sums/subsets.go",
		`if k > c.covered {`, `if true {`, "TestCellsAtScale/counter"),
	celled("A sum may need all remaining addends.", "engine/solver/sums/subsets.go",
		`int(fewest) <= k`, `int(fewest) < k`, "TestCellsAgainstReference/counter"),
	{Name: "Cells: A read missed only the writes after its source.", File: "engine/solver/txn/cycle.go",
		Old: `t.derive(missed, t.commit(source), t.commit(v.Txn))`, New: `t.derive(missed, t.commit(source), t.commit(r.Txn))`, Package: "./consistency/anomaly", Test: "TestTransactionCores"},
	{Name: "Cells: A core has the writers of all elements that were read.", File: "consistency/anomaly/transactions.go",
		Old: `range r.List {`, New: `range r.List[:len(r.List)/2] {`, Package: "./consistency/anomaly", Test: "TestTransactionCores"},
})
