package main

const (
	dependenciesGo = "engine/order/dependencies.go"
	indexGo        = "engine/order/index.go"
	quantifierGo   = "oracles/rule/quantifier.go"
	oracleRulesGo  = "oracles/rules.go"
	factsGo        = "oracles/facts.go"
)

// often is a rule that random histories with hints need many tries for.
var often = killedBy("oracles", "TestVerdictsEqualTheDefinitions", "-oracles.verdicts=5000")

// The rules of the oracles: forms of order, quantifiers, the planner,
// findings, and each built-in one.
var _ = add([]mutation{
	by("engine/order", "TestDependencies", "Inside a component of dependencies a lower seq comes first.", dependenciesGo,
		"		return d.h.Seq[a] < d.h.Seq[b]\n	}\n", "		return d.h.Seq[a] <= d.h.Seq[b]\n	}\n"),
	by("engine/order", "TestDependencies", "Where an operation without hints may lie between, only a greater seq follows.", dependenciesGo,
		`(!d.open[d.comp[a]] || d.h.Seq[a] < d.h.Seq[b])`, `(!d.open[d.comp[a]] || true)`),
	by("engine/order", "TestDependencies", "What may depend on an operation without hints passes that on.", dependenciesGo,
		`out[c] = out[c] || out[comp[s]]`, `_ = s`),
	by("engine/order", "TestDependencies", "An instance that no recorded operation has may be one without hints.", dependenciesGo,
		`return uint64(to-from) < uint64(known)+1`, `return uint64(to-from) < uint64(known)`),
	by("engine/order", "TestDependencies", "An operation that was invoked later is no dependency.", dependenciesGo,
		`!times.ByNode() && call > add(`, `times.ByNode() && call > add(`),
	by("engine/order", "TestDependencies", "An operation depends on what its dependencies reach, not beyond.", dependenciesGo,
		`awaited[q].first+int32(k)-1`, `awaited[q].first+int32(min(k, len(awaited[q].insts)-1))`),
	by("engine/order", "TestDependencies", "Groups of operations do not depend on each other.", dependenciesGo,
		`!d.h.Has[b] || d.group(a) != d.group(b) {`, `!d.h.Has[b] {`),
	by("engine/order", "TestIndexes", "The last predecessor is looked for from the end.", indexGo,
		`	if m := t.search(2*node+1, stretch{mid, here.to}, wanted, may, exact); m >= 0 {
		return m
	}
	return t.search(2*node, stretch{here.from, mid}, wanted, may, exact)`, `	if m := t.search(2*node, stretch{here.from, mid}, wanted, may, exact); m >= 0 {
		return m
	}
	return t.search(2*node+1, stretch{mid, here.to}, wanted, may, exact)`),
	by("engine/order", "TestIndexes", "Nothing is looked for only where all that follows is too late on a clock that must agree.", indexGo,
		`if floor >= end || least[floor] >= in[k] {`, `if floor >= end || least[floor]+1 >= in[k] {`),
	by("engine/order", "TestIndexes", "The bound on a clock is behind the last Out that is low enough.", indexGo,
		`int(floor)+1, in[k]))`, `int(floor)+1, in[k])) - 1`),
	by("engine/order", "TestIndexes", "An operation depends on the last instance that it names, too.", dependenciesGo,
		`beyond := add(known[q], 1);`, `beyond := add(known[q], 0);`),
	by("engine/order", "TestIndexes", "Clocks that may disagree bound nothing.", formsGo,
		`newSuffixes(len(list), must, out)`, `newSuffixes(len(list), len(clocks), out)`),
	by("engine/order", "TestIndexes", "What stands before the floor is not found.", indexGo,
		`if m, ok := at[a]; ok && m >= floor {`, `if m, ok := at[a]; ok {`),
	by("engine/order", "TestIndexes", "A dominance of some clocks may fail on the others.", formsGo,
		`must, spare := len(d.Must), len(d.Clocks)-d.AtLeast`, `must, spare := len(d.Must), 0*d.AtLeast`),
	by("engine/order", "TestCoverOfAClock", "An operation joins the first chain that it can.", "engine/order/cover.go",
		`if node *= 2; e.least[node] >= in {`, `if node *= 2; e.least[node] >= in || e.least[node+1] < in {`),
	by("engine/order", "TestCoverOfAClock", "The tree of ends knows the newest end of a chain.", "engine/order/cover.go",
		`e.least[node] = min(e.least[2*node], e.least[2*node+1])
	}
}

// grow`, `e.least[node] = min(e.least[node], e.least[2*node])
	}
}

// grow`),
	by("engine/order", "TestGraphStops", "The making of a graph stops while chains are made.", "engine/order/cover.go",
		`if stop != nil && stop() {`, `if stop != nil && false {`),
	by("engine/order", "TestGraphStops", "The making of a graph stops while it looks for bridges.", graphGo,
		`			if b.stop() {
				return
			}
			if x == y`, `			if x == y`),
	by("engine/order", "TestSparse", "A chain's own edges are kept where a relation is replaced.", "engine/order/sparse.go",
		`pairs[g.general[k]] = append(pairs[g.general[k]], [2]int32{a, x})`, `_, _ = a, x`),
	by("engine/order", "TestSparse", "The last of a chain that comes before an operation is kept.", "engine/order/sparse.go",
		`pairs[n.by] = append(pairs[n.by], [2]int32{g.Chains[n.chain][n.count-1], x})`, `_ = n`),
	by("engine/order", "TestSparse", "Relations with edges of operations without an answer are not replaced.", "engine/order/sparse.go",
		`	if g.bridges != nil {`, `	if false {`),
	by("engine/order", "TestFrontierEqualsClosure", "Operations without an answer may come before others.", graphGo,
		`	general := b.optionalPrecede()`, `	general := false`),
	by("oracles", "TestRulesTwin", "Numbers too great to be doubled go by their order.", "oracles/rules.go",
		`if least >= -great && most <= great {`, `if most <= math.MaxInt64 {`),
	by("oracles/rule", "TestArithmeticTwin", "A sum that overflows is an error.", "oracles/rule/arithmetic.go", `(x+y > x) == (y > 0)`, `true`),
	by("oracles/rule", "TestArithmeticTwin", "Arithmetic that mixes a and b is bounded by both ends of its operands.", "oracles/rule/arithmetic.go",
		`range []int64{l.least, l.most} {`, `range []int64{l.least} {`),
	by("oracles/rule", "TestArithmeticTwin", "Only a false conjunct excuses arithmetic.", "oracles/rule/arithmetic.go", `holds(op, op) != False`, `holds(op, op) == True`),
	by("oracles/rule", "TestArithmeticTwin", "A vector clock is less only if no entry is greater.", "oracles/rule/split.go", `c.entrywise(v)...)`, `c.entrywise(v)[:0]...)`),
	by("oracles/rule", "TestArithmeticTwin", "Entries that only the second clock has are compared too.", "oracles/rule/vector.go",
		`seen |= order(x[name], n)`, `seen |= order(x[name], n) & equal`),
	by("oracles", "TestPlannedEqualsPairs", "A name that a's object lacks does not count.", oracleRulesGo, `		case absent:
`, ``),
	by("oracles", "TestPlannedEqualsPairs", "At least n of fewer than n never holds.", "engine/order/forms.go", `lacking >= 0 && `, ``),
	by("cmd/internal/draft", "TestObeyedByChance", "An order that no result tests is not suggested.", "cmd/internal/draft/chance.go",
		`== spec.Violation {`, `!= spec.Unknown {`),
	by("cmd/internal/draft", "TestWindowSuggestions", "A window is drafted rather than its bare time.", "cmd/internal/draft/partial_orders.go",
		`max(uncertain.strength, bare.strength)`, `min(uncertain.strength, bare.strength)`),
	by("cmd/internal/draft", "TestWeakEvidence", "A time that is wrong for reads does not order writes.", "cmd/internal/draft/ranking.go",
		`wrongForReads := key.read == nil &&`, `wrongForReads := false &&`),
	by("cmd/internal/draft", "TestWeakEvidence", "A hint that most operations lack is not drafted.", "cmd/internal/draft/hints.go",
		` && 2*have >= eligible`, ``),
	by("oracles/rule", "TestQuantifierTwin", "A supermajority is f + ceil(f/2) + 1.", quantifierGo, `return f + (f+1)/2 + 1`, `return f + f/2 + 1`),
	by("oracles/rule", "TestQuantifierTwin", "A quantifier over nothing is unknown.", quantifierGo, `if size == 0 {`, `if size < 0 {`),
	by("oracles/rule", "TestQuantifierTwin", "At least n is false only once n can no longer be.", quantifierGo, `case Unknown:
				may++`, `case Unknown:
				may += 0`),
	by("oracles/rule", "TestQuantifierTwin", "At most n is not at least n+1.", quantifierGo, `want++ // at most n`, `want += 0 // at most n`),
	by("oracles/rule", "TestQuantifierTwin", "What an instance asks of one operation is asked.", "oracles/rule/split.go", `if asks(op) != True {`, `if asks(op) == False {`),
	by("oracles/rule", "TestQuantifierTwin", "A threshold that differs by operation does not come apart.", "oracles/rule/split.go",
		`ok && size != n {`, `ok && size > n {`),
	by("oracles", "TestOwnErrorsOfDominance", "Two halves of the clocks may order a pair both ways.", oracleRulesGo,
		`2*s.parts.AtLeast > len(s.each)`, `2*s.parts.AtLeast >= len(s.each)`),
	by("oracles", "TestBuiltinsEqualTheirFiles", "Beyond the end of a's array all holds by itself.", oracleRulesGo,
		`clock.Out[i] = math.MinInt64
`, `clock.Out[i] = order.OutNever
`),
	by("oracles", "TestBuiltinsEqualTheirFiles", "Equal numbers precede where the comparison says so.", oracleRulesGo,
		`				clock.In[i]++
`, ``),
	by("oracles", "TestManyPairsAreSaid", "A rule that tries too many pairs says so.", oracleRulesGo, `n > manyPairs {`, `n > 2*manyPairs {`),
	by("oracles", "TestUniqueByKey", "Unique is about writes.", factsGo, `if v.Read[i] || v.Info[i] || slices`, `if v.Info[i] || slices`),
	by("oracles", "TestUniqueByKey", "Unique is per key, unless of all.", factsGo, `if groups != nil {`, `if false {`),
	by("oracles", "TestRanksAreNoPositions", "A rank is no position in a log.", "oracles/positions.go",
		`if slices.Contains(n.ranked, last) {`, `if false && slices.Contains(n.ranked, last) {`),
	by("oracles", "TestOrderOfSpelledHintsEqualsPairs", "order_by compares only within a shard.", "oracles/apply.go",
		`c.Within = n.limit(n.View, c.Within)`, ``),
	often("A read that names a write and returned another value is a finding.", "oracles/reads_from.go",
		`if len(named) > 0 && !slices.ContainsFunc(`, `if false && !slices.ContainsFunc(`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "A hint older than every write may name the initial value.",
		"oracles/reads_from.go", `w.grows && end > 0`, `w.grows`),
	often("A value whose write has no answer contradicts nothing.", "oracles/reads_from.go",
		`w.addUnhinted(k, w.stores[op], op)`, `_ = op`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "A read may miss as many entries as the bound says, and no more.", "oracles/staleness.go",
		`<= uint64(s.entries) {`, `< uint64(s.entries) {`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "A read may miss what was acknowledged within the bound in time.", "oracles/staleness.go",
		`return int64(s.time), v.Read[i] }`, `return 0, v.Read[i] }`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "Nothing sees the future under bounded staleness by the log.", "oracles/staleness.go",
		`r.AddHard(order.RealTimeName, source.Relation)`, `_ = source`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "Of a number line, a write comes before a read at the same place.", "oracles/numberline.go",
		`ties: WriteBeforeRead,`, `ties: ReadBeforeWrite,`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "Carstamps and terms: a write comes before a read at the same place.", "oracles/numberline.go",
		`read: anyParts(names), ties: ties}`, `read: anyParts(names), ties: ReadBeforeWrite}`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "Erwin: indexes count in one view.", "oracles/erwin.go",
		`	sameView.Within = numbered(v, view)
`, ``),
	by("oracles", "TestVerdictsEqualTheDefinitions", "Erwin: a read has seen an append that is at most its index everywhere.", "oracles/erwin.go",
		`return atMost(v, at(k), idx) }`, `return lower(v, at(k), idx) }`),
	by("oracles", "TestBuiltinsEqualTheirFiles", "Skyros: a supermajority, not a majority, holds the order.", "oracles/skyros.go",
		`return f + (f+1)/2 + 1`, `return f + 1`),
	by("oracles", "TestSkyrosOfSeveralLengths", "Skyros: of arrays of several lengths each has a supermajority of its own.", "oracles/skyros.go",
		`Clocks: clocks[:m], AtLeast: enough(m), Reason`, `Clocks: clocks, AtLeast: enough(len(clocks)), Reason`),
	by("oracles", "TestSkyrosOfSeveralLengths", "Skyros: a dominance orders only the writes of its length.", "oracles/skyros.go",
		`if list, ok := array.List(i); !ok || len(list) != m {`, `if list, ok := array.List(i); ok && len(list) == 0 {`),
	by("oracles", "TestBuiltinsEqualTheirFiles", "Skyros: the leader holds the order too.", "oracles/skyros.go",
		`lower(v, where(write, atLeader), where(write, atLeader))
	writes.Within`, `lower(v, where(write, view), where(write, func(i int32) (int64, bool) { n, ok := view(i); return n + 1, ok }))
	writes.Within`),
	by("oracles", "TestBuiltinsEqualTheirFiles", "The pair rule for EPaxos: one way only.", "oracles/epaxos.go",
		`return known && on && knows && !back`, `return known && on && !back && (knows || !knows)`),
	by("oracles", "TestPairRuleAccusesACorrectStore", "EPaxos goes by components, not by pairs.", "oracles/epaxos.go",
		`hints.order("", false),`, `epaxosByPairs,`),
	by("oracles", "TestSeveralOraclesTogether", "Soft order against hard order is counted.", "consistency/internal/question/conflicts.go", `	if against > 0 {`, `	if against > 1 {`),
	by("engine", "TestOrderWithoutHintsMustKeepThem", "An order that a path finds without hints must keep the hints.", "consistency/internal/question/clauses.go",
		`return !source.Hint`, `return true`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "A finding is a violation.", "engine/contradiction.go", `len(found) > 0`, `len(found) > 1`),
	by("oracles", "TestVerdictsEqualTheDefinitions", "A finding across keys is looked for before the keys are decided apart.", "engine/contradiction.go",
		`len(r.Findings) == 0 && `, ``),
	by("oracles", "TestForgedHints", "Only hints that contradict each other are a proof.", "engine/verify/check.go",
		`return slices.Equal(of, ops) }) {`, `return len(of) == len(ops) }) {`),
	by("oracles", "TestForgedHints", "No order is a pass where hints contradict each other.", "engine/verify/check.go",
		`if c.contradicted(members) {`, `if false && c.contradicted(members) {`),
})
