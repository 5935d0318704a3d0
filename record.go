package pinyon

// This file has the general recorder, Record, for a test that makes its own concurrent calls. The test
// wraps each call in Client.Do, and the resulting history is checked against the user's own model when the
// test ends. The types here are the public wrappers of package recorder, which does the work.

import "pinyon/internal/recorder"

// TB is the part of testing.TB that a recorder needs.
type TB interface {
	Cleanup(func())
	Errorf(format string, args ...any)
	Failed() bool
	Helper()
	Logf(format string, args ...any)
	Name() string
}

// Record starts recording the operations of a test. When the test ends it checks
// them against m, whose initial state defaults to an empty S. Anything but a
// consistent history fails the test, which then prints the explanation, saves
// the history and its HTML report, and prints a command that checks them again.
//
//	h := pinyon.Record(t, queue)
//	for range 8 {
//		c := h.Client()
//		wg.Go(func() { c.Do(pop{}, func() (string, error) { return q.Pop(ctx) }) })
//	}
//	wg.Wait()
//
// At most one Options may be given. [RecordKV] and the like have built-in models.
func Record[S, In, Out any](t TB, m Model[S, In, Out], o ...Options) *Recorder[Client[In, Out]] {
	t.Helper()
	// Custom starts the recording, and returns it with the function that makes the log of each client.
	test, newLog := recorder.Custom(t, m, internalOptions(o))
	newClient := func(created recorder.Site) Client[In, Out] { return Client[In, Out]{log: newLog(created)} }
	return &Recorder[Client[In, Out]]{test: test, newClient: newClient}
}

// A Recorder records what its clients, of type C, do. It is safe for concurrent use.
//
// The keys and values of a built-in model, as in [RecordKV], are comparable types without
// pointers or interfaces. Record a []byte as a string.
//
// The order of calls and returns comes from an atomic counter and not from a clock, so recording
// works in a testing/synctest bubble. A level with a time bound then uses the bubble's clock, and the
// time limit of the check uses the real one. The counter also synchronizes the
// clients, so the race detector sees races only between calls that overlap.
//
// # What fails the test
//
// A violation fails the test, unless it calls [Recorder.ExpectViolation]. So does a check that is undecided, or
// that leaves a part of the history or of the options unchecked; see [Options.Allow]. Except in a fuzz target, so does
// a history in which no result could have been wrong, or in which no call changed anything.
//
// Misuse fails the test without a verdict: overlapping calls of one client, a call that panics or
// never returns, a call after the test has ended, or a result of the wrong type where the
// model's results have type any.
//
// # The saved history
//
// The command that a failure prints runs the test again, but checks the saved history, with the
// current model and options. The pinyon command also reads the history of a built-in model.
//
// Saving keeps unexported fields, but not functions, channels or the identity of pointers. A type
// or sentinel error inside an interface can be restored only if the new run records it too.
type Recorder[C any] struct {
	test *recorder.Test // the recording, which is checked when the test ends
	// newClient makes a client. created is the place in the user's source that asked for it, by which
	// messages name the client.
	newClient func(created recorder.Site) C
}

// Client returns a new client. A client makes one call at a time, so each
// goroutine needs its own.
func (r *Recorder[C]) Client() C { return r.newClient(recorder.CallerSite()) }

// Fault notes that a fault, such as "partition n1", lasts from now until end is
// called. It appears in explanations and does not affect the verdict.
func (r *Recorder[C]) Fault(name string) (end func()) { return r.test.Fault(name) }

// Result ends the recording and checks it now, for a test that wants to look at the details. The
// verdict still passes or fails the test when that ends.
func (r *Recorder[C]) Result() *Result { return publicResult(r.test.Result()) }

// ExpectViolation is for a test of an object that is known to be faulty. The test then passes if the
// history is a violation, and fails otherwise. Call it at any time before the test ends.
func (r *Recorder[C]) ExpectViolation() { r.test.ExpectViolation() }

// A Client is one sequential caller of an object whose model takes In and
// returns Out. Copies of a Client are the same client.
type Client[In, Out any] struct {
	log *recorder.Client[In, Out] // the client's operations; copies share it
	key string                    // of the object that Do works on; see Key
}

// Do records that the operation in ran during call, and returns what call returned. An error means
// that the operation may take effect at any later time, or never, unless it is marked with [Failed].
// Either way the client can go on. After an unmarked error, explanations show the client as a new
// process, because its last call may still be running: p3 becomes p3.1.
//
// Slices and maps in the input and the result are copied. What they point to is
// not, and must not change afterwards.
func (c Client[In, Out]) Do(in In, call func() (Out, error)) (Out, error) {
	return c.log.Do(c.key, in, recorder.FuncSite(call), call)
}

// Key returns the same client, working on the object with this key. Each key has
// a state of its own.
func (c Client[In, Out]) Key(key string) Client[In, Out] {
	return Client[In, Out]{log: c.log, key: key}
}

// Hint attaches a value that the store returned to the client's current or latest operation.
// [Options.Oracles] derive order from hints. The value may be a number, such as a revision; a string,
// such as a GTID set; or a slice or map of numbers, such as a vector clock. It is copied at once.
// A nil value counts as no hint.
func (c Client[In, Out]) Hint(name string, value any) { c.log.Hint(name, value) }

// SetNode names the node that serves the client's calls from now on, including a call that is running.
// Explanations show the node, [Options.Staleness] measures the lag of each, and levels and oracles can use it.
func (c Client[In, Out]) SetNode(name string) { c.log.SetNode(name) }

// Failed marks the error of an operation that certainly had no effect, such as a
// refused connection. A timeout is not such an error. Failed(nil) is nil.
func Failed(err error) error { return recorder.NoEffect(err) }
