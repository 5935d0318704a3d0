package main

// This file has the mutations for the rules of the stress tester (called Driver here), which calls a Go object
// from several goroutines and checks the results. It cannot check a call that returns an error. "The test" in a rule
// is the user's test, which runs the stress tester. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("internal/recorder", "TestMapOfRefusesAMethodThatDoesNotFit",
		"Driver: the test fails if a method that is not optional has a signature that cannot be used.",
		"internal/recorder/methods.go", "case m.Optional:", "case true:"),
	by("internal/recorder", "TestErrorsThatHideAKindOfResult",
		"Driver: the test fails if reads returned errors but never an empty result, since no miss was checked.",
		"internal/recorder/unchecked.go", "case m.reads && m.empty == 0:", "case false:"),
	by("internal/recorder", "TestHistoryIsCheckedBeforeAHang",
		"Driver: if a call hangs and the history so far has a violation, the violation is reported.",
		"internal/recorder/hang.go", "r.Kind != spec.Violation", "r.Kind == spec.Violation"),
	by("internal/recorder", "TestMoreMethodsPassAndFindBugs",
		"Driver: the result of Len is checked only when no other goroutine makes calls.",
		"internal/recorder/length.go", " || op.client.id != 0", ""),
	by("internal/recorder", "TestOccasionalErrorsDoNotHideAnEmptySlice",
		"Driver: if the object returns an empty slice where the model has nil, the zero result counts as checked.",
		"internal/recorder/unchecked.go", " && !m.checkedZero", ""),
	by("internal/recorder", "TestOneGoroutineFailsOnAnyMachine",
		"Driver: if only one goroutine makes calls, the test fails, and is not skipped for a lack of processors.",
		"internal/recorder/stress.go", "case !p.twoGoroutinesCalled:", "case false:"),
	by("internal/recorder", "TestErrorsDoNotChangeTheInitialStateOfAModel",
		"Driver: a custom model's Apply gets a copy of the state, and so cannot change the initial one.",
		"internal/recorder/custom_spec.go", "govalue.Clone(state)", "state"),
	by("internal/recorder", "TestWhenTheDriverStops",
		"Driver: the test runs for longer if other processes keep the machine busy.",
		"internal/recorder/effort.go", "case st.machineIsCrowded() && time", "case false && time"),
})
