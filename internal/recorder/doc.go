// Package recorder is Pinyon's support for Go tests. It is not public: package pinyon wraps it in typed functions.
// It has two halves.
//
// The recorder logs the calls that a test makes, checks them when the test ends, and saves a failure so that it
// can be checked again. [Custom] starts a recording for the user's own model, and [Builtin] and [Registered] for a
// built-in model. Read log.go and check.go first.
//
// The stress tester, [Stress], also makes the calls. It generates a small random scenario, runs it many times on
// several goroutines, and checks the results. It shrinks a scenario that fails. Read object_spec.go, stress.go and
// burst.go first. Messages for users call it "the driver".
//
// # The recorder
//
// A [Test] is one recording, and a [Client] makes one call at a time. Calls and returns are events, which one counter
// numbers. These numbers, and not the times, decide what came first. A call that returns an error is pending: it may or
// may not have taken effect, unless [NoEffect] marks the error.
//
// # The stress tester
//
// An [ObjectSpec] describes the object under test. A [Step] makes one call, or a few that belong together, and a
// [StepKind] generates the steps of one method. A [Scenario] has lanes, which are lists of steps: lane 0 runs first and
// alone, then one lane for each goroutine runs concurrently, and the last lane runs alone again.
//
// A script is a scenario that can be generated again from a token. A round runs a script once, on a new object. A burst
// runs many rounds of one script without a pause, and a trial runs bursts of one script and checks their rounds. To
// shrink a failing script is to remove or simplify steps while it still fails. An experiment then compares the script
// with a control, in which the goroutines take turns, to find out whether the failure needs calls to overlap.
//
// Most of the stress tester's timing code serves one aim: waking a thread takes far longer than a call, so calls
// overlap only if their goroutines are already running, and start within nanoseconds of each other. See start.go,
// pace.go and interrupt.go.
//
// Because of its counter, the recorder works under the fake clock of testing/synctest. Shrinking uses delta debugging,
// with ever more time for each candidate, since a script may fail only now and then.
package recorder
