package main

func init() { add(faultNoteRules) }

// faultNote is a rule about how notes become faults.
func faultNote(name, file, from, to string) mutation {
	return by("consistency/anomaly", "TestFaultsWithDuration|TestFaultsEndWithHeal|TestFaultsOfJepsen", name, "consistency/anomaly/"+file, from, to)
}

var faultNoteRules = []mutation{
	faultNote("A heal of everything ends every fault.", "faults.go", `n.kind == noFault || o.kind == n.kind`, `o.kind == n.kind`),
	faultNote("The end of one kind of fault leaves the others in force.", "faults.go", `n.kind == noFault || o.kind == n.kind`, `true`),
	faultNote("A change of leader is not a fault.", "faults.go", `!n.has(routineWords...)`, `true`),
	faultNote("A fault starts when the nemesis is called.", "faults_notes.go", `n.From, n.paired = call.From, true`, `n.paired = true`),
}
