package main

const (
	instancesGo = "engine/instances.go"
	arrangeGo   = "engine/solver/paths/arrange.go"
	pathReadsGo = "engine/solver/paths/readsfrom.go"
)

// pruned is a rule that the comparison with a search without pruning guards.
var pruned = killedBy("engine/solver/paths", "TestPruningKeepsVerdicts", "-fuzz.n=20000")

// registered is a rule that the comparison of the register path guards.
var registered = killedBy("engine/solver/paths", "TestRegisterPathEqualsSearch", "-fuzz.n=20000")

// The rules of registers whose values repeat, in the search,
// and of the register path. Equivalent, so not here: whatever only
// keeps more candidates or more configurations.
var _ = add([]mutation{
	pruned("An unanswered write may give a value that no answered one gives any more.", instancesGo, `k.avail[r] == 0 && !k.mayBeLost(r, placed)`, `k.avail[r] == 0`),
	pruned("A write is dead only when nobody left can have read from it.", instancesGo, `return k.left[x] == 0 && k.may`, `return k.may`),
	pruned("An unanswered cas may need a write.", instancesGo, `k.may[k.write[x]] == 0 && k.shy`, `k.shy`),
	pruned("A failed cas may need a write to take a value away.", instancesGo, ` && k.shy.before(k.out[x]) == 0`, ``),
	pruned("An operation may have read the initial value.", instancesGo, `k.avail[x] == 0 && !atStart && !k`, `k.avail[x] == 0 && !k`),
	pruned("An operation may have read from a write called before it returned.", instancesGo, `return k.in[list[i]] > k.out[x] })
	for`, `return k.out[list[i]] >= k.in[x] })
	for`),
	pruned("Of writes of one value the first to return comes first.", searchGo, `(s.inst.out[d.op] < s.inst.out[c.op] ||`, `(s.inst.out[d.op] > s.inst.out[c.op] ||`),
	pruned("An unanswered write may unblock a failed cas.", searchGo, `return !blocked && s.inst.unneeded(y)`, `return s.inst.unneeded(y)`),
	pruned("Dead writes may come on their own.", searchGo, `		cs = append(cs, child{op: -1, batch: true})
`, ``),
	pruned("What an operation that is taken back could have read is free again.", searchGo, `			s.inst.move(last.op, 1)
`, ``),

	by("engine", "TestWitnessOfAPathIsChecked", "The order that a fast path finds is checked.", "engine/decide.go", `return Confirm(j.Task, o.Witness)`, `return nil`),
	{Name: "What was noted of all operations is not what is asked of some.", File: "engine/spec/tokens.go", Old: `k.view == k.whole && k.numbers.count == 0`, New: `k.numbers.count == 0`, Package: "./engine/spec", Test: "TestDecodedOnDemand"},
	{Name: "What was noted has numbers of its own.", File: "engine/spec/tokens.go", Old: `k.view == k.whole && k.numbers.count == 0`, New: `k.view == k.whole`, Package: "./engine/spec", Test: "TestDecodedOnDemand"},
	by("consistency", "TestCulpritAmongKeys", "Operations that are grouped by key are looked up by their row.", machineGo, `t.rows[op] = e.row[i]`, `t.rows[op] = i`),
	by("engine/spec", "TestOnePassKeepsNoOperations", "A few looks after a replay do not decode all operations.", "engine/spec/operations.go", `+e.whole.N/8`, ``),

	registered("A long write may be read although later writes of its value were overwritten.", "engine/solver/paths/sources.go", `out = max(out, c.Out[x])`, `out = c.Out[x]`),
	by("engine", "TestExplanationNamesTheHopelessRead", "A read that nothing can explain is the one to look at.", "engine/search_strategy.go", `focus = res.Hopeless`, `focus = -1`),
	registered("Two cas of one write exclude each other.", "engine/solver/paths/blocks.go", `		case next[w+1] >= 0:
			return nil, readers, []int32{next[w+1], x}
`, ``),
	registered("No hard edge leads back within a chain of blocks.", "engine/solver/paths/blocks.go", `if y := least.get(x); y >= 0 && c.Out[y] < c.In[x] {`, `if y := least.get(x); y >= 0 && false {`),
	registered("An explicit edge does not lead back either.", "engine/solver/paths/blocks.go", `b.placeOf(int32(x)) > b.placeOf(y) {`, `false {`),
	registered("Nothing comes before the initial value.", arrangeGo, `if a.blocks.start && a.wait[0] > 0 {`, `if false {`),
	registered("No read comes before the write that it saw.", "engine/solver/paths/plain.go", `c.Precedes(x, w) &&`, `false &&`),
	registered("In a session nobody waits for an operation without an answer.", "engine/solver/paths/queues.go", `return q.clock.Out[x] != order.OutNever`, `return true`),
	registered("Only groups that are sequences are queues.", "engine/solver/paths/queues.go", `case out < in, last[g] >= 0 && in <= latest[g]:`, `case out < in:`),
	registered("In a session an operation waits for the one ahead of it.", "engine/solver/paths/queues.go", `				a.wait[a.chain[y]]++
`, ``),
	registered("Explicit edges hold chains back.", arrangeGo, `					a.wait[into]++
`, ``),
	registered("A write that returned at the slot at which the last one before the read was called may be read.", "engine/solver/paths/sources.go",
		`w.hard.clocks[0].Out[y] >= w.hard.clocks[0].In[over]`, `w.hard.clocks[0].Out[y] > w.hard.clocks[0].In[over]`),
	registered("An unanswered operation in a core has somebody who read from it.", pathReadsGo, `if r.readerOf != nil {`, `if false {`),
})
