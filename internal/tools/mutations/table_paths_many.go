package main

const manyGo = "engine/solver/paths/many.go"

// many is a rule that the comparison of the path over several keys guards.
var many = killedBy("engine/solver/paths", "TestManyKeysEqualSearch")

// logOrder is a rule of logs under any hard order.
var logOrder = killedBy("engine/solver/paths", "TestLogUnderAnyOrderEqualsSearch", "-fuzz.n=20000")

// The rules of the fast path over several register-like keys.
var _ = add([]mutation{
	many("What says which value was not there does not stand where it is.", "engine/solver/paths/aside.go",
		`if from > to || held == a.avoid[i] {`, `if from > to {`),
	{Name: "On one clock what is put back stands before what follows it.", File: "engine/solver/paths/aside.go",
		Old: `if !ok || gap > w.to(c.Out[x]) {`, New: `if !ok {`,
		Package: "./engine/solver/paths", Test: "TestRegisterPathEqualsSearch", Args: []string{"-fuzz.n=20000"}},
	many("On one clock what is put back does not stand where its value is.", "engine/solver/paths/aside.go",
		`if runs[k].value != avoid {`, `if true {`),
	many("What is put back stands after what precedes it.", "engine/solver/paths/aside.go",
		`			if h.precedes(y, x) {`, `			if false {`),
	logOrder("A deadline is passed on through the order of hints.", "engine/order/spread.go",
		`		for _, n := range g.needs(x) {
			if n.count > 0 && l.Most[x]`, `		for _, n := range g.needs(x) {
			if false && l.Most[x]`),
	logOrder("A release is passed on through clocks.", "engine/order/spread.go",
		`raise(x, clocks[i][k].Below(c.before(k, c.In[x])))`, `raise(x, clocks[i][k].Below(0))`),
	by("engine/solver/paths", "TestSeenWithoutAnswerBoundsWhatPrecedes", "An entry that was seen bounds what precedes it although it has no answer.", "engine/order/spread.go",
		`if g.Optional[x] && must(x) {`, `if false {`),
	logOrder("The append with the earliest deadline goes first.", "engine/solver/paths/logorder.go",
		`h.Push(l.Most[jobs[0]],`, `h.Push(0,`),
	logOrder("Appends without an answer fill what must be filled.", "engine/solver/paths/logorder.go",
		`case len(fillers) > 0 && l.Least[fillers[0]] <= k:`, `case false:`),
	logOrder("An append that comes too late refutes.", "engine/solver/paths/logorder.go",
		`if len(h) > 0 && l.Most[h[0].Value] < k {`, `if false {`),
	many("A write without an answer happened where it was read.", pathReadsGo,
		`r.live[from] = true`, ``),
	many("A write without an answer that was read reads, too.", pathReadsGo,
		`x = from`, ``),
	many("Of several writes of a value in a key, one that is meant must be the only one.", "engine/solver/paths/many_writers.go",
		`return from, true`, `return from, false`),
	many("A write is out for a read only where another comes between on one clock.", "engine/solver/paths/many_writers.go",
		`groupOf(c, y) == groupOf(c, x) && c.Out[y] < c.In[over]`, `groupOf(c, y) == groupOf(c, x)`),
	many("Hard order binds the transactions of several keys.", manyGo,
		`View: p.Rules.View, Hard: hard}`, `View: p.Rules.View, Hard: hard[:0]}`),
	many("The transaction of a read has its source.", manyGo,
		`addStep(spec.CellRead, k.from[x])`, `addStep(spec.CellRead, fromStart)`),
	many("A compare-and-set is a transaction that reads, too.", manyGo,
		`k.live[x] && k.from[x] != fromNobody`, `k.live[x] && k.from[x] != fromNobody && k.write[x] < 0`),
	many("A core of several keys holds what its operations read from.", pathReadsGo,
		`append(todo, r.from[x])`, `append(todo, x)`),
	many("A core may be of several registers.", coreGo,
		`if !ok && registerLike(s) {`, `if false {`),
	by("consistency", "TestManyKeysBeforeMerge", "A path over all keys comes before a merge of many operations.", togetherGo,
		`c.mayMerge() && c.view.N > threshold.Interleave`, `false`),
	by("consistency", "TestManyKeysBeforeMerge", "Keys that are interleaved by time must obey hard order.", "consistency/internal/question/clauses.go",
		`return source.Hint`, `return true`),
	by("engine/solver/paths", "TestInterleaveAtATie", "At a tie, what must return is interleaved first.", "engine/solver/paths/interleave.go",
		`slack := times[i] < due`, `slack := times[i] <= due`),
	by("consistency", "TestManyKeysBeforeMerge", "A violation of real time says nothing about a weaker level.", "engine/strategies.go",
		`"linearizable", Proves: plan.Pass`, `"linearizable", Proves: plan.Both`),
	by("consistency", "TestLinearizableKeysAreInterleaved", "Keys are tried in real time first.", togetherGo,
		`preferRealTime = c.triesRealTime()`, `preferRealTime = false`),
	by("consistency", "TestLinearizableKeysAreInterleaved", "Real time comes before the fast paths for keys that are to be merged.", "engine/realtime.go",
		`if !t.PreferRealTime {`, `if true {`),
	by("engine/solver/paths", "TestCheckBindsPendingOnlyIfPlaced", "A pending operation in a linearization obeys hard order.", "internal/witness/order.go",
		`return relation.Precedes(y, x)`, `return false && relation.Precedes(y, x)`),
})
