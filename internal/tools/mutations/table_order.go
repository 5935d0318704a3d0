package main

const clockGo = "engine/history/clock.go"

const (
	graphGo    = "engine/order/graph.go"
	frontierGo = "engine/order/frontier.go"
	clocksGo   = "engine/order/clocks.go"
	orderGo    = "engine/order/order.go"
	formsGo    = "engine/order/forms.go"
	lineGo     = "engine/order/line.go"
)

// closure is a rule without which a frontier is not the closure of its order.
var closure = killedBy("engine/order", "TestFrontierEqualsClosure", "-frontier.runs=20000")

// orderRules are those of hard order: start arrays, clocks, circles, ties.
var orderRules = []mutation{
	closure("Starts are searched from the end of a chain, not by galloping from its front.", "engine/order/index.go",
		`		for m := int32(len(list)) - 1; m >= floor; m-- {
			if list[m] != x && rel.Precedes(list[m], x) {
				return m
			}
		}
		return -1
`, `		m := floor
		for int(m) < len(list) && list[m] != x && rel.Precedes(list[m], x) {
			m++
		}
		return m - 1
`),
	closure("What must be placed before the operation ahead in the chain is no floor for other chains.", graphGo,
		`		clear(floor)
		for _, x := range chain {`, `		for _, x := range chain {`),
	closure("An operation waits for those ahead of it in its chain.", frontierGo,
		`ch >= 0 && f.Pos[ch] != f.g.pos[x]`, `ch >= 0 && f.Pos[ch] > f.g.pos[x]`),
	closure("A chain only takes an operation that its last one precedes.", "engine/order/cover.go",
		`return e.graph.Precedes(ch[len(ch)-1], x) })`, `return e.graph.Precedes(ch[0], x) })`),
	closure("No order leads through an optional operation.", graphGo,
		`b.isBridge[y] = true`, `b.isBridge[y], b.starts[x] = true, append(b.starts[x], b.starts[y]...)`),
	closure("An optional operation is dropped for good by one that comes after it.", frontierGo,
		`if f.Placed[x] || f.Dropped(x) {`, `if f.Placed[x] {`),
	closure("Going back takes drops back.", frontierGo, `f.dropped[y]--`, `f.dropped[y] -= 0`),
	closure("What is dropped already is not dropped again.", frontierGo,
		`if !f.Placed[y] && !f.Dropped(y) {`, `if !f.Placed[y] {`),
	closure("An operation does not wait for its own end on a clock.", frontierGo,
		`range ops[first+1:]`, `range ops[first:]`),
	closure("A clock waits for required operations only.", graphGo,
		`if !optional[op] && c.Out[op] != OutNever {`, `if c.Out[op] != OutNever {`),
	closure("An operation without a group stands alone on a clock.", orderGo,
		` || c.Within[a] < 0) {`, `) {`),
	closure("Going back moves the clocks back.", frontierGo,
		`f.first[i][g] = min(f.first[i][g], c.rank[x])`, `f.first[i][g] = f.first[i][g] + 0*c.rank[x]`),
	closure("A cycle has no optional operation.", frontierGo,
		`a != x && !f.Placed[a] && !f.g.Optional[a]`, `a != x && !f.Placed[a]`),
	by("engine/order", "TestDependenciesWithPendingHints", "The hints of a pending operation do not order two completed ones.",
		"engine/order/dependencies.go", `h.Has[op] = false`, `h.Has[op] = true`),
	by("engine/order", "TestDependenciesWithPendingHints", "The hints of one pending operation do not order another.",
		"engine/order/dependencies_pending.go", `if !thirdIsPending ||`, `if true || !thirdIsPending ||`),
	by("engine/solver/txn", "TestHints", "The hints of a pending transaction that no read needs constrain nothing.",
		"engine/solver/txn/events.go", `withoutOrderFrom(s.Relation, leftOut)`, `withoutOrderFrom(s.Relation, leftOut[:0])`),
	by("engine/solver/txn", "TestCycleThroughPendingIsNoProof", "A cycle through a pending transaction is checked by commit orders.",
		"engine/verify/isolation.go", `c.cycle(p, members).Answer != NotCheckable`, `true`),
	by("consistency", "TestSessionsEqualReference", "In the order of the writes, a pending write that was read obeys its hints.",
		"engine/solver/views/hinted.go", `if !h.anyAssignment && !slices.Equal(happened, h.included) {`, `if false {`),
	by("engine/order", "TestCircleHasNoShortcut", "A circle has no shortcut.", "engine/order/cycle.go",
		`g.shorten(cycle)`, `cycle`),

	squeezed("At one instant two operations without width are not ordered.", clockGo,
		`return call + 1, ret + 1`, `return call + 1, ret`),
	squeezed("At one instant an operation without width is not called after another.", clockGo,
		`return call + 1, ret + 1`, `return call + 2, ret + 1`),
	squeezed("At one instant an operation without width comes before a call.", clockGo,
		"return call + 2, ret\n", "return call + 1, ret\n"),
	squeezed("Ties are concurrent where the history says so.", clockGo, `case c.ties == TiesConcurrent:`, `case false:`),
	squeezed("At one instant a return of an operation with a width comes before one without.", clockGo,
		"return call + 2, ret\n", "return call + 2, ret + 1\n"),
	twin("Real time allows for the clock error.", clockGo, `c.skew = e.All`, `c.skew = 0`),
	twin("Real time allows for the clock errors of both nodes.", clockGo, `after = before`, `after = 0`),
	twin("Real time is exact on one node.", clocksGo, `times.Exact()`, `times`),
	by("internal/pipeline", "TestClockErrorsByNodeEverywhere", "Analyses compare the times of one node exactly.",
		clockGo, `case c.Group(a) == c.Group(b):`, `case false:`),
	by("internal/pipeline", "TestFirstCallDoesNotStandForOtherNodes", "A guessed write may be of another node.",
		"models/internal/decode/clock.go", `(isOwn || c.Before(`, `(isOwn || !isOwn || c.Before(`),
	by("internal/pipeline", "TestRulesAllowForClockError", "A rule holds only if it does with any error of the clocks.",
		"oracles/rule/times.go", `both.op = token.LOR`, `both.op = token.LAND`),
	by("internal/pipeline", "TestEveryCheckGivesTimesWithClockError", "A model's Times allow for the clock error.",
		"engine/spec/erase_times.go", `v.Clock()`, `v.Clock().Exact()`),
	twin("Exact order on one node is limited to that node.", clocksGo, `	within := v.Node
`, `	within := []int32(nil)
`),
	by("consistency", "TestClockErrorsByNodeJoinKeys", "Clock errors by node forbid splitting by key.", clocksGo, `CrossKey: !s.PerKey}`, `CrossKey: false}`),
	twin("Lines have no clock error.", clockGo, `if order == ByLine {`, `if false {`),
	by("engine/order", "TestSessionOfUnanswered", "An operation without an answer precedes nothing in its session.", clocksGo,
		`			case v.Info[i]:`, `			case false:`),
	by("engine/order", "TestLine", "Only an order that obeys hard order shows that this has no circle.", lineGo, `	if obeyed(r.Hard, calls) {`, `	if true {`),
	by("engine/order", "TestLine", "An order obeys explicit edges, too.", lineGo, `place[b] < place[a] {`, `false {`),
	by("engine/order", "TestLine", "In a group every call so far counts.", lineGo, `latest[g] = max(latest[g], c.In[x])`, `latest[g] = c.In[x]`),
	by("engine/order", "TestIntervals", "Groups are looked at in one pass only where they are sequences.", "engine/order/intervals.go",
		`if in <= last[g] || out < in || c`, `if out < in || c`),
	squeezed("Operations of a process follow each other by call.", lineGo,
		`		SortBy(ops, v.Call)
`, ``),
	squeezed("Operations of a process with one call follow each other by return.", lineGo,
		`		SortBy(ops, v.Ret)
`, ``),
	twin("The call of a read is moved back by the bound.", clocksGo, `back, _ = s.Early(i)`, `back = 0`),
	squeezed("A call that is moved gives its operation a width.", clockGo, `case early != 0:`, `case false:`),
	twin("The call of a read is moved back along the lines.", clocksGo, `c.In[i] = min(c.In[i], early[i])`, `c.In[i] = min(c.In[i], c.In[i])`),
	squeezed("Of the returns before a moved call the last line counts.", clocksGo, `last[k] = max(last[k], last[k-1])`, `last[k] = max(last[k], last[k])`),
	by("engine/order", "TestTimesSaturate", "Times do not overflow.", clocksGo, `if (c > a) != (b > 0) && b != 0 {`, `if false {`),
	twin("An oracle orders operations of one key only, unless it says otherwise.", orderGo, `		if !o.AllKeys {
			s.Relation`, `		if false {
			s.Relation`),
	by("engine/order", "TestOraclesAreLimitedToOneKey", "An oracle's edges are limited to one key.", orderGo,
		`return o.key[a] == o.key[b] && o.Relation`, `return o.Relation`),
	by("engine/order", "TestOraclesAreLimitedToOneKey", "An oracle's clock with groups of its own is limited to one key.", orderGo,
		`d.Within = product(c.Within, v.Key)`, `d.Within = c.Within`),
	twin("An oracle that orders operations of different keys forbids splitting.", orderGo,
		`= !o.AllKeys, o.AllKeys`, `= !o.AllKeys, false`),
	by("engine/order", "TestVectorClocks", "A vector clock knows an operation when it has its sequence number.", formsGo,
		`c.In[i] = known[i][q] + 1`, `c.In[i] = known[i][q]`),
	by("engine/order", "TestDominance", "Dominance wants every clock.", formsGo, `if lacking--; lacking < 0 {`, `if lacking--; lacking < -1 {`),
	by("engine/order", "TestForms", "Within a component of dependencies the rank decides.", formsGo,
		`return c.rank[a] < c.rank[b]`, `return c.rank[a] <= c.rank[b]`),
	by("engine/order", "TestForms", "Between components of dependencies the graph decides.", formsGo,
		`pairs = append(pairs, [2]int32{comp[a], comp[b]})`, `pairs = append(pairs, [2]int32{comp[b], comp[a]})`),
}

func init() { add(orderRules) }
