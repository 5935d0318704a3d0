package main

const inferGo = "engine/infer.go"

// inferRules are what a search may infer of a model that tells nothing.
var inferRules = []mutation{
	in("engine/inferred.go", guess("What a guessed register forbids is proved before it is believed.", `&& !register.prove(j.Budget)`, `&& register.hopeless() && j.Mute && !register.prove(j.Budget)`)),
	in("engine/inferred.go", guess("That an operation may find nothing legal is proved before it is believed.", `&& !register.prove(j.Budget)`, `&& !(register.hopeless() && j.Mute) && !register.prove(j.Budget)`)),
	guess("An operation may find what was left by updates that were invoked before it returned.",
		`algo.CountLess(f.ins, f.called, f.out[x]+1)`, `algo.CountLess(f.ins, f.called, f.in[x]+1)`),
	guess("An operation may find what an unanswered update left.",
		`if f.in[y] <= f.out[x] {`, `if false {`),
	guess("An operation may find the initial state while no update is over.",
		`		f.add(f.initial)`, ``),
	by("engine", "TestInferredRegisterFindsOrders", "A guess is made anew where an operation may find more than was known.", inferGo,
		`k == roleFind && f.finds[x] && !f.info[x]`, `k != roleOpen && k != roleNever`),
	by("engine", "TestCallOrderEqualsBruteForce", "Call order: operations that share an instant are concurrent.", "engine/callorder.go", `> s.deadline {`, `>= s.deadline {`),
	by("engine", "TestCallOrderEqualsBruteForce", "Call order: a configuration includes its state.", "engine/callorder.go", `s.state, s.rankLimit)`, `0, s.rankLimit)`),
	by("engine", "TestCallOrderEqualsBruteForce", "Call order: a configuration includes what it leaves open.", "engine/callorder.go", `key = append(key, rank)`, ``),
	by("consistency/porcupine", "TestLateReturnsMustBeLegal", "Drop-in: an operation that was taken for pending must be legal too.", "consistency/porcupine/pending.go", `falseIfPanics(func() bool { return step(x) })`, `x >= 0`),
	stands("A linearization is performed on the model.", `return Legal(b, r.View, m, ops)`, `return nil`),
	stands("A linearization obeys the hard order.", `!obeysRelation(b, v.N, ops, source.Relation)`, `source.Relation == nil`),
	stands("A linearization holds every answered operation.", `!pending && !seen[x]`, `!pending && x < 0`),
	stands("A linearization holds no operation twice.", `if seen[x] {`, `if false {`),
	by("internal/algo", "TestShrink", "Delta debugging drops only what it can do without.", "internal/algo/shrink.go",
		`case enough(rest):`, `case enough(list):`),
	by("internal/algo", "TestShortestPath", "A path may end where it began.", "internal/algo/path.go",
		`if y == to && found == 0 {`, `if y == to && y != from && found == 0 {`),
	by("internal/algo", "TestFenwick", "The sum of a prefix leaves nothing out.", "internal/algo/fenwick.go",
		`for ; i < len(s); i |= i + 1 {`, `for ; i < len(s)-1; i |= i + 1 {`),
	by("internal/algo", "TestLists", "Every item is put on its list.", "internal/algo/lists.go",
		`b.Add(k, int32(i))`, `b.Add(k, 0*int32(i))`),
	by("internal/algo", "TestCountLess", "A count that is looked for near the last one is looked for below it, too.", "internal/algo/algo.go",
		`low > 0 && sorted[low-1] >= t`, `false`),
	by("engine/spec", "TestTryIsStep", "A step that is not remembered tells when it is illegal.", "engine/spec/try.go",
		`return next, next >= 0`, `return max(next, state), true`),
}

// stands is a rule of what is asked of an order that was found by a guess.
func stands(name, from, to string) mutation {
	return by("engine", "TestOnlyOrdersStand", name, "internal/witness/order.go", from, to)
}

// guess is a rule of the inference of registers.
func guess(name, from, to string) mutation {
	return by("engine", "TestInferredRegisterEqualsSearch", name, inferGo, from, to)
}

const growthGo = "engine/appends.go"

// growRules are what a search knows of texts that are appended to.
var growRules = []mutation{
	grows("What is written later may be extended to a value that is demanded.", growthGo,
		`> 0 && a.prefixWrites == 0`, `> 0`),
	grows("An operation that has its value now does not wait for it.", growthGo,
		`unreachable--`, ``),
	grows("Only what is left demands.", growthGo, `g.needs[a.cell] > 0 && a.prefixWrites`, `a.prefixWrites`),
	grows("Going back counts writes again that a value may be an extension of.", growthGo,
		`g.needed[i].prefixWrites += n`, `g.needed[i].prefixWrites = max(0, g.needed[i].prefixWrites-1)`),
	grows("A text can grow into itself.", growthGo, `g.needed[i].text >= prefix`, `g.needed[i].text > prefix`),
	grows("An operation that neither grows nor says what it leaves ends the rule.", growthGo,
		`		case v.Read[x] || v.Idle != nil && v.Idle[x] || appends:
		case`, `		case v.Read[x] || v.Idle != nil && v.Idle[x] || appends || true:
		case`),
}

// grows is a rule about them.
func grows(name, file, from, to string) mutation {
	return by("engine", "TestGrowingEqualsPlainSearch", name, file, from, to)
}

// returnRules are how the first bad return is found.
var returnRules = []mutation{
	by("consistency", "TestFirstBadReturnIsTheFirst", "The first bad return is sought until the one before it is possible.", explainGo,
		`low+1 < high; {`, `low+2 < high; {`),
	by("consistency", "TestFirstBadReturnIsTheFirst", "What a cut shows to be a core is one of the whole history, or is left.", explainGo,
		` && k.stands(core.Ops) {`, ` {`),
	by("consistency", "TestFirstBadReturnIsTheFirst", "The operations that are named as impossible are those of the first bad return.", explainGo,
		`part.Proof = core
`, `_ = core
`),
	by("consistency", "TestLongExplanation", "The order of an explanation has states for each operation.", "engine/search_strategy.go",
		`+ 1_000 + min(2*int64(p.View.N), maxStatesToExplain)`, `+ 1_000`),
	by("consistency", "TestFirstBadReturnIsTheFirst", "A cut knows no answer that came after it.", explainGo,
		`append(lost, k.place[i] >= int32(returned))`, `append(lost, k.view.Info[i])`),
}

const explainGo = "consistency/internal/strategy/explain.go"

func init() { add(inferRules, growRules, returnRules) }
