// Package pinyon checks that a concurrent or distributed object keeps its promises:
// that a history of its operations fits a model at a consistency level, which is
// linearizability by default. A model says what each operation does when it runs alone.
// A level says in which orders concurrent operations may appear to have run.
//
// # A recorded history
//
// [Check] checks a history of Go values, and [CheckFile] a file. The pinyon command
// is built on them, so it gives the same verdict.
//
//	r, err := pinyon.Check(ctx, h, models.Register(history.Int(0)), pinyon.Options{})
//	r, err := pinyon.CheckFile(ctx, "history.edn", pinyon.Options{Model: "cas-register"})
//	if r.Kind != pinyon.Consistent { t.Error(r) } // prints the explanation
//
// Each setting comes from the first of these that has it: the [Options], the
// history's header, the file format's defaults, the model's defaults. If none has
// a model, it is inferred from the operations, with a notice.
//
// An error means that there is no verdict. The [Result] is then Unknown, never
// nil, so a forgotten error check cannot pass a test.
//
// # In a test
//
// Say how to make an object and how to call it. Pinyon calls it from several goroutines
// at once, for about a second. If the results are not consistent, it fails the test with
// a small scenario, which lists the calls of each goroutine, and an explanation.
//
//	pinyon.StressCounter(t, func() pinyon.Counter {
//		c := NewCounter()
//		return pinyon.Counter{Add: c.Add, Load: c.Load}
//	})
//
// There are also [StressMap], [StressCache], [StressQueue], [StressStack], [StressSet],
// [StressMutex], [StressSemaphore], [StressLease], [StressIDs], and [StressStore] for
// transactions. [Stress] tests any other object, against itself (see [Sequential]) or a [Model].
//
// A test that makes its own calls, as to a cluster under faults, wraps each of them:
//
//	h := pinyon.RecordKV[string, int](t) // checks when the test ends
//	c := h.Client()                      // one for each goroutine
//	c.Put("k", i, func() error { return store.Put("k", i) })
//	c.Get("k", func() (int, bool, error) { return store.Get("k") })
//
// [Recorder] lists the other kinds of object. [Record] takes a model of your own. A call that returns
// an error is pending: it may or may not have taken effect, unless the error is marked with [Failed].
//
// # More
//
// [Follow] checks a file as it grows. [Result.Proof] returns evidence for a verdict,
// which [VerifyFile] checks independently. [RegisterModel], [RegisterLevel] and
// [RegisterOracle] make your own definitions available by name. An oracle derives the order of
// operations from hints, which are values such as revisions that the store returned. [NewOracle] makes one from
// a function of two operations. [NewOrder] does that for the order of a level, and [NewValidity] makes its rule for
// reads from a function of the earlier states.
//
// [StartModelProgram] makes a model of a program in another language. Package pinyon/cmd builds a command
// that also has your Go definitions.
package pinyon

// For maintainers: this package is a thin layer. Start with check.go, which wraps internal/pipeline; its options are in
// options.go and definitions.go. The other files wrap internal/recorder.
//
// Glossary of names in options.go and definitions.go, whose own comments are brief: a method internal converts a public
// type to its counterpart in internal/pipeline, and internalOptions does so for a list of options.
