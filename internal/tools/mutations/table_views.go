package main

const (
	causalGo     = "engine/solver/views/causal.go"
	gatheredGo   = "engine/solver/views/gathered.go"
	guaranteesGo = "engine/solver/views/guarantees.go"
)

// The rules of the levels without a single order, and of the levels
// of single order that came with them.
var _ = add([]mutation{
	by("consistency", "TestViewsEqualTwin", "A read of what was overwritten in its causal past convicts.", causalGo,
		`(r.saw[x] == initially || k.precedes(r.saw[x], w))`, `r.saw[x] == initially`),
	by("consistency", "TestViewsEqualTwin", "A read of the initial value has no write of its key in its past.", causalGo,
		`(r.saw[x] == initially || k.precedes`, `(r.saw[x] >= 0 && k.precedes`),
	by("consistency", "TestViewsEqualTwin", "Causality goes through what was read.", "engine/solver/views/past.go",
		`if w := r.saw[x]; w >= 0 {`, `if w := r.saw[x]; w >= 0 && false {`),
	by("engine/solver/views", "TestManySessions", "A session keeps its slot while a read can be wrong about its writes.", "engine/solver/views/past.go",
		`horizon[source+1] = int32(at)`, `_ = source`),
	by("engine/solver/views", "TestManySessions", "A later session in a slot says nothing about an earlier one.", "engine/solver/views/past.go",
		` && process[p.order[known-1]] == process[a]`, ``),
	by("engine/solver/views", "TestConflictHiddenByASharedSlot", "With shared slots, conflicts are sought again in each new order.", causalGo,
		`case k.width == len(r.session):`, `case true:`),
	by("engine/solver/views", "TestManySessions", "Processes share an order of causal memory only if no value repeats.", causalGo,
		`len(r.open) > 0,`, `false,`),
	by("engine", "TestRealTimeIsOnlyTried", "A part that is not linearizable may keep its own level.", "engine/strategies.go",
		`Name: "linearizable", Proves: plan.Pass,`, `Name: "linearizable", Proves: plan.Both,`),
	by("engine/solver/views", "TestManySessions", "A view keeps the order that others' reads give to its writes.", causalGo,
		`if next >= 0 && r.saw[x] >= 0 {`, `if at[x] >= 0 && r.saw[x] >= 0 {`),
	by("consistency", "TestLinearizationsAreConverted", "In a linearization, a read saw the last write before it.", "engine/solver/views/convert.go",
		`last[key] = x`, ``),
	by("consistency", "TestLinearizationsAreConverted", "A history that is not linearizable may keep a weaker level.", "consistency/internal/strategy/strategies.go",
		`Name: "linearizable", Proves: plan.Pass,`, `Name: "linearizable", Proves: plan.Both,`),
	by("consistency", "TestWrongEvidenceIsNoPass", "The sources of reads are confirmed.", "consistency/internal/question/views.go",
		`return q.ViewsProblem(b).Confirm(e.saw)`, `return nil`),
	by("engine/solver/views", "TestConfirmRefusesAWrongSource", "A read found the value of the write that it saw.", "engine/solver/views/confirm.go",
		`written != sees(tokens, v, e.Op) || `, `written < 0 || `),
	by("consistency", "TestOrdersEqualTwin", "At safe, a read that overlaps a write demands no value.", "consistency/internal/levels/guarantees.go",
		`return f.unlessFree(op, f.Tokens.Demand(op))`, `return f.Tokens.Demand(op)`),
	by("consistency", "TestLitmus", "Reads agree on one order of the writes in their past.", causalGo,
		`if !wrong {`, `if !wrong || true {`),
	by("consistency", "TestLitmus", "Causal memory judges every process' view.", "engine/solver/views/views.go",
		`if members == nil {`, `if members == nil || w.causes != nil && first > 0 {`),
	by("consistency", "TestViewsEqualTwin", "PRAM keeps the order of every process.", "engine/solver/views/views.go",
		`order.Session(sub, nil, false)`, `order.Session(sub, func(int32) bool { return false }, false)`),
	by("consistency", "TestViewsEqualTwin", "Every way in which reads may have seen writes is tried.", "engine/solver/views/readsfrom.go",
		`		for _, w := range choices {
			r.saw[x] = w`, `		for _, w := range choices[:min(1, len(choices))] {
			r.saw[x] = w`),
	by("consistency", "TestViewsEqualTwin", "A read cannot have seen what its process wrote only later.", "engine/solver/views/readsfrom.go",
		`if w != x && !r.after(x, w) {`, `if w != x {`),
	by("consistency", "TestViewsEqualTwin", "A read must have seen the earlier writes of its process.", guaranteesGo,
		`		if s.g.ReadYourWrites {`, `		if false {`),
	by("consistency", "TestViewsEqualTwin", "A read must have seen what the earlier reads of its process saw.", guaranteesGo,
		`w >= 0 && s.g.MonotonicReads {`, `false {`),
	by("consistency", "TestLitmus", "What a process wrote after the write that it read comes before that one.", gatheredGo,
		`for q := from; q < n; q++ {`, `for q := from + n; q < n; q++ {`),
	by("engine/solver/views", "TestAReadFollowsAllOwnWrites", "Gathered writes come before all that is linked to their list.", gatheredGo,
		`	if p > 0 {
`, `	if false {
`),
	by("consistency", "TestViewsEqualTwin", "Writes come before one that was gathered, too.", gatheredGo,
		`(!there || g.known[p] < p)`, `!there`),
	by("consistency", "TestViewsEqualTwin", "Own writes are not before the next by themselves.", gatheredGo,
		`	if after {`, `	if true {`),
	by("consistency", "TestLitmus", "The writes of a process are ordered as it issued them.", guaranteesGo,
		`if s.g.MonotonicWrites && s.lastWrite >= 0 {`, `if false {`),
	by("consistency", "TestLitmus", "What a process saw comes before what it writes later.", guaranteesGo,
		`	if s.g.WritesFollowReads {`, `	if false {`),
	by("consistency", "TestOrdersEqualTwin", "A read that overlaps a write is free at safe, and only such.", "consistency/internal/levels/guarantees.go",
		`free[x] = v.Read[x] && count(x) < len(writes)`, `free[x] = v.Read[x] && count(x) >= 0`),
	by("consistency", "TestLitmus", "An unanswered read frees no other.", "consistency/internal/levels/guarantees.go",
		`if !v.Read[x] && (v.Idle == nil || !v.Idle[x]) { // an unanswered read writes nothing`, `if !v.Read[x] {`),
	by("consistency", "TestOrdersEqualTwin", "Regular keeps a read before a later write.", "consistency/internal/levels/guarantees.go",
		`order.Span{From: reads(v), To: writes(v), Within: v.Key, PerKey: true}`, ``),
	by("consistency", "TestOrdersEqualTwin", "A guarantee under one order keeps its own class of session edges.", "consistency/internal/levels/guarantees.go",
		`v.Read[x] == toRead`, `true`),
	by("cmd", "TestUntimedFiles", "A file without times stays one under its model.", "engine/history/view.go",
		`Untimed: about.Untimed, `, ``),
	by("consistency", "TestHierarchy", "The ladder concludes only what random histories bear out.", "consistency/internal/levels/implications.go",
		`	{"sequential", "pram"}, //`, `	{"causal-memory", "pram"}, //`),
})

// The rules about results that name no value, such as refusals.
var _ = add([]mutation{
	by("consistency", refusalsTest, "A refusal may have seen a write outside its causal past.",
		"engine/solver/views/views.go", `if e.unchecked[op] {`, `if false {`),
	by("consistency", refusalsTest, "A pass that leaves refusals unchecked has a warning.",
		"consistency/internal/question/gate.go", `if len(g.unchecked) > 0 {`, `if false {`),
	by("consistency", refusalsTest, "The answer of a delete that found its key is unchecked.",
		"engine/solver/views/views.go", `!isRead && tokens.Write(x) < 0`, `false && tokens.Write(x) < 0`),
	by("consistency", refusalsTest, "An unchecked refusal tests nothing.",
		"consistency/internal/question/vacuous.go", `!unchecked &&`, `(!unchecked || true) &&`),
	by("engine/solver/txn/exhaustive", "TestPendingCompareThatFailsWritesNothing",
		"A pending compare-and-set that found another value writes nothing.",
		"engine/solver/txn/exhaustive/objects.go", `t.startsWithEffect(t.statesAt(state), op)`, `anyStart`),
	by("consistency", "TestUncheckedRefusalIsNoPassAmongAllLevels", "A pass with unchecked refusals implies no other.",
		"consistency/internal/measure/ladder.go", `question.LeavesResultsUnchecked(v)`, `false && question.LeavesResultsUnchecked(v)`),
})

const refusalsTest = "TestRefusalsAtLevelsWithoutASingleOrder"
