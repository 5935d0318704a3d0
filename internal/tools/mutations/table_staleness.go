package main

const (
	stalenessGo = "consistency/internal/measure/staleness.go"
	readAgesGo  = "consistency/internal/measure/staleness_reads.go"
	boundsGo    = "consistency/internal/measure/ladder_bounds.go"
)

// stalenessRules are those of how stale reads were, and of the smallest bounds
// that are found from it. Equivalent, so not here: beginning the search for a
// bound lower than the ages allow, which only takes longer.
var stalenessRules = []mutation{
	ages("What overwrites begins after what was seen has ended.", `l.place[l.writes[i]] > q.after`, `l.place[l.writes[i]] >= q.after`),
	ages("What overwrites ends before the read begins.", `k.end[l.firstToEnd[i]] < k.begin[q.read]`, `k.end[l.firstToEnd[i]] <= k.begin[q.read]+4`),
	ages("The earliest of what overwrites gives the age in time.", `end[l.firstToEnd[i+1]] < end[l.writes[i]]`, `end[l.firstToEnd[i+1]] != end[l.writes[i]]`),
	ages("An update that may have been refused overwrites nothing.", `k.valueRead[x] >= 0 && k.tokens.Demand(x) < 0:`, `false:`),
	ages("Of several candidates the one that ends last counts.", `k.end[last] < k.end[w] {`, `true {`),
	ages("An update that comes after the read is no candidate.", `return k.begin[writers[i]] > k.end[x]`, `return false`),
	ages("The initial value is a candidate.", `if k.initial < 0 || k.initial == value {`, `if k.initial < 0 {`),
	ages("What nobody had written is not measured.", `if k.initial < 0 || k.initial == value {`, `if true {`),
	ages("A read that may have seen an update of unknown effect is not measured.", `case u.firstUnknownValue <= k.end[x] &&`, `case false &&`),
	ages("An update of unknown effect that comes after the read does not count.", `case u.firstUnknownValue <= k.end[x] &&`, `case u.firstUnknownValue < math.MaxInt64 &&`),
	ages("An age in versions counts what ended before the read began.", `ends[entering[entered]] < calls[i]`, `ends[entering[entered]] <= calls[i]`),
	ages("An age in versions counts what began late enough only.", `int32(entered)-sums.Below(l.firstUnseen(l.stale[i]))`, `int32(entered)`),
	ages("A read without an answer is not measured.", `case v.Idle != nil && v.Idle[x]:`, `case false:`),
	ages("An answer that names no value is not measured.", `k.Reads[x].Sight = Unnamed`, `k.Reads[x].Sight = Measured`),
	by("consistency", "TestAgesEqualTwin", "Where the lines are the clock there is no age in time.", readAgesGo, `if !timed {`, `if false {`),
	by("consistency", "TestStalenessOfOneKey", "With one key its reads alone are measured.", readAgesGo, `if only >= 0 && key != only {`, `if only >= 0 && key < 0 {`),

	by("consistency", "TestStalenessOfOneHistory", "A read is counted in the part of the run in which it began.", stalenessGo, `m.Slices[(v.Call[x]-first)/width]`, `m.Slices[0]`),
	by("consistency", "TestStalenessOfOneHistory", "Keys and nodes stand with the most stale reads first.", stalenessGo, `cmp.Compare(b.MaxVersions, a.MaxVersions)`, `cmp.Compare(a.MaxVersions, b.MaxVersions)`),
	by("consistency", "TestStalenessOfOneHistory", "Operations without a node are in no count of nodes.", stalenessGo, `if name != "" {`, `if name != "" || true {`),
	by("consistency", "TestStalenessOfOneHistory", "Fresh reads are in no histogram of ages in time.", stalenessGo, `			if a.Versions > 0 {
				fill`, `			if true {
				fill`),
	by("consistency", "TestStalenessWithoutTimes", "A history without times has no histogram of them.", stalenessGo, `	case v.Untimed:
		return "some events have no time"
`, ``),

	by("consistency", "TestLadderBoundsAreSmallest", "The smallest k is more than the greatest age, by one.", boundsGo, `k.low = max(k.low, int64(m.Total.MaxVersions))`, `k.low = max(k.low, int64(m.Total.MaxVersions)+1)`),
	by("consistency", "TestLadderBoundsAreSmallest", "The smallest t is the greatest age.", boundsGo, `t.low = m.Total.MaxTime - 1`, `t.low = m.Total.MaxTime`),
	by("consistency", "TestLadderBoundsAreSmallest", "A bound that holds is not the smallest while a lesser one may hold.", boundsGo, `!b.found || b.low+1 < b.high`, `!b.found`),
	by("consistency", "TestLadderBoundsAreSmallest", "As many versions as a key has are enough.", boundsGo, `min(int64(most)+1, maxLadderK)`, `min(int64(most)/2, maxLadderK)`),
	by("consistency", "TestLadderNamesOracles", "A rung says which oracles it was checked with.", "consistency/internal/measure/ladder.go", `	r.Oracles = oracleNames(o)
`, ``),
}

// ages is a rule without which the ages of reads are not those of the
// definition.
func ages(name, from, to string) mutation {
	return by("consistency", "TestAgesEqualTwin", name, lagGo, from, to)
}

func init() { add(stalenessRules) }
