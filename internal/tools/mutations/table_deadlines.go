package main

// These are the rules by which the engine decides a history whose pending writes expire.
func init() {
	const sweepDir = "engine/solver/sweep"
	bySweep := killedBy(sweepDir, "TestSweepEqualsReference")
	sweep := bySweep.in(sweepDir + "/sweep.go")
	sets := bySweep.in(sweepDir + "/configurations.go")
	stages := bySweep.in(sweepDir + "/stages.go")
	path := killedBy("engine/solver/paths", "TestDeadlinesEqualSearch").in("engine/solver/paths/deadlines.go")
	fixing := killedBy("engine", "TestFixingTimeoutsEqualsReference").in("engine/expiry.go")
	add([]mutation{
		sweep("Sweep: only a read is placed without a choice.", `if reads && len(states) == 1`, `if len(states) == 1`),
		sweep("Sweep: a write stands only for those that step alike.", `s.class[earlier] == class`, `class >= 0`),
		sets("Sweep: a pending write may be left out.", `if !s.Pending[ending] {`, `if true {`),
		sets("Sweep: a pending write may be placed at its deadline.", `s.add(n) // this is`, `_ = n // this is`),
		sets("Sweep: having placed more pending writes is no gain.",
			`case isComparable && other.placed.subsetOf(n.placed):`, `case isComparable:`),
		stages("Sweep: a call overlaps an end at the same instant.", `|| s.In[op] > now {`, `|| s.In[op] >= now {`),
		stages("Sweep: further hard order is obeyed.", `if s.Precedes != nil {`, `if false {`),

		path("Deadlines: an expired write fills no vacancy.", `v.ends[x] >= v.from[at]`, `x >= 0`),
		path("Deadlines: a completed write may move to another vacancy.", `x = byAny[vacancyOf[x]]`, `x = -1`),
		path("Deadlines: a write that was not chosen does not happen.", `fixed.in[x] = last + 1`, `_ = last`),
		path("Deadlines: an append that was seen has happened.", `seenAppends = append(seenAppends, x)`, `_ = x`),

		fixing("Fixing timeouts: a late write may never happen.", `{neverHappens, happens}`, `{happens}`),
		fixing("Fixing timeouts: a late write may happen in time.", `{neverHappens, happens}`, `{neverHappens}`),
		fixing("Fixing timeouts: a failed guess proves nothing.", `if guessed.Kind != spec.Violation {`, `if true {`),
		fixing("Fixing timeouts: a write may take effect until its deadline.",
			`lastCallUntil(deadline)`, `lastCallUntil(deadline-1)`),

		by("internal/pipeline/follow", "TestCutMakesNoRoomInTheLog", "A cut keeps the position before a pending write.",
			"internal/pipeline/follow/discard/enumerate.go", `border >= 0 {`, `false {`),
	})
}
