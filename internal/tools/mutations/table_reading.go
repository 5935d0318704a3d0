package main

// timeRule is a rule of package history about recorded times.
func timeRule(test, name, file, from, to string) mutation {
	return by("engine/history", test, "Reading: "+name, "engine/history/"+file, from, to)
}

// fileRule is a rule that a test of the importers checks.
func fileRule(test, name, file, from, to string) mutation {
	return reading(test, "Reading: "+name, "engine/history/"+file, from, to)
}

// These rules cover Unix times, clock steps, nemeses and Go's zero values.
var _ = add([]mutation{
	timeRule("TestUnixTimesInGo", "times that fit are not shifted.", "epoch.go", `if late {`, `if true {`),
	timeRule("TestUnixTimesSurviveRecordingAndConverting", "notes shift with the operations.", "epoch.go", `since(note.From)`, `note.From`),
	timeRule("TestReturnLeftAtZero", "a Return left at 0 is an error.", "validate.go", `origin+c.ret[i] == 0`, `false`),
	fileRule("TestClockStepsInventNoOrder", "times alone do not order a client whose clock stepped.", "clockstep.go", `s.logged(listed[0])`, `false`),
	fileRule("TestClockStepsKeepSessions", "a step beyond the clock error is rejected.", "clockstep.go", `t < latest-slack`, `t < latest-2*slack`),
	fileRule("TestClockStepsKeepSessions", "a small step keeps session order.", "clockstep.go", `ret > lastCall+s.slack`, `false`),
	fileRule("TestClockStepsInventNoOrder", "a step moves no call before a timeout.", "importers/intervals.go", `ok && call < since`, `ok && false`),
	fileRule("TestOrdinaryFiles", "a named client is not a nemesis.", "importers/nemesis.go", `!namesFault(ev.f)`, `false`),
	fileRule("TestOrdinaryFiles", "a missing key reads as Go's zero value.", "importers/porcupine.go", `r.rep.Defaults.Initial = zero`, `_ = zero`),
	fileRule("TestOrdinaryFiles", "a zero that was enqueued is a value.", "importers/porcupine.go", `case !added:`, `case true:`),
})
