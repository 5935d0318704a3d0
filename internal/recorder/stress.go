package recorder

// This file is the main loop of the stress tester. Stress reads the options and finds out which methods the object
// offers. explore then generates scripts, and runs and checks a burst of each, until one fails or the time is up.
// A failure is shrunk and reported (failure.go). Otherwise conclude.go decides whether enough was tested.

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"time"

	"pinyon/consistency"
	"pinyon/internal/pipeline"
)

// StressOptions has the same fields as pinyon.StressOptions, which describes them in full. Goroutines, Calls (for
// each goroutine) and Keys are upper limits for a scenario. Timeout is how long a call may take, and MinRounds how
// many rounds must overlap. AllowUnchecked lists the methods that need not be checked in full, and the codes of the
// warnings that a pass may have.
type StressOptions struct {
	Level      string
	Duration   time.Duration
	Goroutines int
	Calls      int
	Keys       int
	Seed       uint64
	Timeout    time.Duration

	MinRounds      int
	AllowUnchecked string
}

// DefaultGoroutines is the default of StressOptions.Goroutines.
const DefaultGoroutines = 4

const (
	// seedVariable is the environment variable that overrides StressOptions.Seed.
	seedVariable = "PINYON_SEED"
	// scenarioVariable is the environment variable with the token of the one script to run.
	scenarioVariable = "PINYON_SCENARIO"

	// The scale of a script is the most calls that each goroutine makes in a typical one. It starts at
	// firstScale, and explore adapts it up to maxScale.
	firstScale = 3
	maxScale   = 64
	// roundStates limits the search states of one round's check. It is not a time, so that a busy machine decides
	// as many rounds as an idle one.
	roundStates = 20_000

	// serialScripts is how many of the largest scripts run on one goroutine; see explore.
	serialScripts = 256
)

// stressTester is the state of one call of Stress.
type stressTester struct {
	t          TB
	id         recorderID
	objectSpec ObjectSpec
	model      stressModel
	// kinds are the kinds of step that the object implements.
	kinds        []StepKind
	options      StressOptions
	checkOptions pipeline.Options
	// timingRand makes the random choices that StressOptions.Seed does not fix: those of timing and of shrinking.
	timingRand *rand.Rand
	// Before go test kills the test, rounds stop at stopAt, and a call that has not
	// returned is reported at giveUpAt. Both are zero if there is no deadline.
	stopAt, giveUpAt time.Time
	// failedBefore says that the test had already failed when Stress was called.
	failedBefore bool

	// givenScript is the script from scenarioVariable. Its lanes are nil if there is none.
	givenScript script
	// notices are shown whether the test passes or fails.
	notices  []string
	warnings roundWarnings
	total    progress
	// waited is the time that bursts have spent waiting to get two processors at once.
	waited time.Duration
	// gatherTime is how long the next burst may wait for that, or 0 for the usual time; see chooseGatherTime.
	gatherTime time.Duration

	began time.Time
	// processorTimeBefore is the processor time that the process had used at the time began.
	processorTimeBefore time.Duration
}

// Stress tests the object that objectSpec describes: it runs random scenarios for many rounds each, and checks
// every round. It shrinks the first scenario that fails, and fails the test with it. options has at most one
// element.
func Stress(t TB, objectSpec ObjectSpec, options []StressOptions) {
	t.Helper()
	st := &stressTester{
		t:            t,
		id:           newRecorderID(t),
		objectSpec:   objectSpec,
		model:        objectSpec.custom,
		timingRand:   rand.New(rand.NewPCG(rand.Uint64(), 0)),
		failedBefore: t.Failed(),
	}
	st.began = time.Now()
	st.processorTimeBefore = processorTime()
	if st.model == nil {
		st.model = newRegisteredModel(objectSpec.Model, objectSpec.Initial)
	}
	if deadline, ok := deadlineOf(t); ok {
		margin := min(time.Until(deadline)/2, 4*time.Second)
		st.stopAt = deadline.Add(-margin)
		st.giveUpAt = deadline.Add(-margin / 3)
	}
	err := st.configure(options)
	if err == nil {
		err = st.discoverStepKinds()
	}
	if err == nil {
		err = st.searchAndReport()
	}
	if err != nil {
		// withGoOptions replaces the command's flags in a message by the fields of StressOptions.
		t.Errorf("no verdict: %s", withGoOptions(err.Error(), stressOptionNames))
	}
}

// configure checks the options, and fills in their defaults.
func (st *stressTester) configure(options []StressOptions) (err error) {
	o := &st.options
	if len(options) > 0 {
		*o = options[0]
	}
	switch {
	case len(options) > 1:
		return fmt.Errorf("the stress tester takes one StressOptions, not %d", len(options))
	case o.Duration < 0 || o.Calls < 0 || o.Keys < 0 || o.Timeout < 0 || o.MinRounds < 0:
		return errors.New("StressOptions.Duration, Calls, Keys, Timeout and MinRounds must not be negative")
	case o.Goroutines < 0 || o.Goroutines == 1:
		return errors.New("StressOptions.Goroutines must be at least 2, or calls cannot overlap")
	case inBubble():
		return errors.New("the stress tester needs real time, and cannot run in a synctest bubble; use Record there")
	}
	if testFlag("fuzzworker") { // Go's fuzzer allows ten seconds for each input
		o.Duration = cmp.Or(o.Duration, 10*time.Millisecond)
		o.Timeout = cmp.Or(o.Timeout, 5*time.Second)
	}
	o.Duration = cmp.Or(o.Duration, time.Second)
	o.Timeout = cmp.Or(o.Timeout, 10*time.Second)
	o.Goroutines = cmp.Or(o.Goroutines, DefaultGoroutines)
	o.Keys = cmp.Or(o.Keys, 4)
	if ref := st.objectSpec.reference; ref != nil {
		ref.timeout = o.Timeout
	}
	if testFlag("short") {
		o.Duration /= 5
		o.MinRounds = (o.MinRounds + 4) / 5
	}
	if text := os.Getenv(seedVariable); text != "" {
		if o.Seed, err = strconv.ParseUint(text, 10, 64); err != nil {
			return fmt.Errorf("%s=%s must be a non-negative number", seedVariable, text)
		}
	} else if o.Seed == 0 && !st.id.fuzzed() {
		o.Seed = 1 + rand.Uint64N(1e9)
	}
	st.checkOptions = pipeline.Options{
		IsPart: true,
		Level:  o.Level,
		Engine: consistency.Options{Workers: 1, MaxStates: roundStates, Timeout: o.Timeout},
	}
	st.checkOptions.Definitions, err = st.checkOptions.Resolve(nil)
	return err
}

// discoverStepKinds makes a first object, and sets st.kinds to the kinds of step that it implements. It returns an
// error if the object cannot be tested as it is.
func (st *stressTester) discoverStepKinds() error {
	object, closeObject := st.objectSpec.New()
	st.kinds = slices.DeleteFunc(st.objectSpec.StepKinds(object), func(k StepKind) bool { return !k.Implemented })
	var unusableMethods []UnusableMethod
	if st.objectSpec.UnusableMethods != nil {
		unusableMethods = st.objectSpec.UnusableMethods(object)
	}
	if closeObject != nil {
		if err := closeObject(); err != nil {
			return fmt.Errorf("closing the object: %w", err)
		}
	}
	if err := st.rejectUnusableMethods(unusableMethods); err != nil {
		return err
	}
	for _, k := range st.kinds {
		// unmetNeed says what else the object must offer for this kind to be tested.
		if k.unmetNeed != "" {
			return errors.New(k.unmetNeed)
		}
	}
	if len(st.kinds) == 0 && st.objectSpec.Err == nil {
		return errors.New("the object offers no operation; set some of its functions")
	}
	return st.objectSpec.Err
}

// pastDeadline reports whether go test's deadline is so near that no more rounds should start.
func (st *stressTester) pastDeadline() bool { return isPast(st.stopAt) }

// isPast reports whether t has passed. The zero time never does.
func isPast(t time.Time) bool { return !t.IsZero() && time.Now().After(t) }

// interrupted reports whether something else has failed or skipped the test, such as the race detector.
func (st *stressTester) interrupted() bool {
	t, ok := st.t.(interface{ Skipped() bool })
	return ok && t.Skipped() || !st.failedBefore && st.t.Failed()
}

// searchAndReport looks for a failure and reports it, or else reports the pass. It returns an error if there can
// be no verdict.
func (st *stressTester) searchAndReport() (err error) {
	st.t.Helper()
	defer func() {
		if p := recover(); p != nil {
			bad, ok := p.(numberDoesNotFit) // a key or value does not fit the user's type
			if !ok {
				panic(p)
			}
			err = bad.error
		}
	}()
	if token := os.Getenv(scenarioVariable); token != "" {
		if st.givenScript, err = st.parseToken(token); err != nil {
			return err
		} else if st.givenScript.lanes == nil {
			st.notices = append(st.notices, scenarioVariable+" is for another test, so this test runs as usual")
		}
	}
	search := st.explore
	if st.givenScript.lanes != nil {
		search = st.rerun
	}
	f := search()
	switch {
	case f == nil:
		st.conclude()
	case f.kind == unusable:
		return cmp.Or(st.checkRepeatable(&experiment{failure: f}), f.err)
	case f.kind == interrupted:
		st.t.Logf("the test ended during this scenario, with seed %d:\n%srerun   %s",
			st.options.Seed, st.listing(f), st.repeatCommand(f))
	default:
		// The second argument asks for shrinking, which a given script does not get.
		message, err := st.report(f, st.givenScript.lanes == nil)
		if err != nil {
			return err
		}
		st.t.Errorf("%s", message)
	}
	return nil
}

// rerun runs the given script until it fails or the time is up. A race may recur only seldom, so a concurrent
// script gets several times the usual duration.
func (st *stressTester) rerun() (f *failure) {
	if st.givenScript.concurrentSteps() > 0 {
		st.options.Duration *= overtime
	}
	t := st.newTrial(st.givenScript, &st.total)
	for watch := st.stopwatch(); f == nil && !st.shouldStop(watch); st.total.scripts++ {
		st.chooseGatherTime()
		f = t.runAndCheckBurst()
	}
	return f
}

// explore runs random scripts until one fails or the time is up, and returns the failure or nil. Up to an eighth
// of the time goes to large scripts on one goroutine. These need only one round each, and so reach many more
// states of the object. It skips a script that is not legal, which means that a correct object could block in it
// for ever.
func (st *stressTester) explore() *failure {
	// The two kinds of script have separate random streams, so that timing does not change the sequence of either.
	seeds := rand.New(rand.NewPCG(st.options.Seed, 1))
	serialSeeds := rand.New(rand.NewPCG(st.options.Seed, 2))
	scale := firstScale
	ceiling := maxScale
	if st.objectSpec.reference != nil {
		ceiling = firstScale // each step of such a model makes an object, so longer rounds would save nothing
	}
	serials := 0
	serialTime := time.Duration(0)
	for watch := st.stopwatch(); !st.shouldStop(watch); {
		if began := time.Now(); st.total.scripts >= 4 && serials < serialScripts && 8*serialTime < began.Sub(watch.start) {
			// A seed that is a multiple of sizeClasses gives a script of the largest size. serial puts all its
			// steps on one goroutine.
			if s := st.generate(serialSeeds.Uint64()/sizeClasses*sizeClasses, firstScale).serial(); st.legal(s) {
				t := st.newTrial(s, &st.total)
				// One long round is enough for that. A sequential implementation compares every result anyway.
				t.probesModel = serials == 0 && st.objectSpec.reference == nil && !testFlag("fuzzworker")
				if f := t.runAndCheckBurst(); f != nil {
					return f
				}
			}
			serials++
			serialTime += time.Since(began)
			continue
		}
		s := st.generate(seeds.Uint64(), scale)
		if !st.legal(s) || s.size() > 4*scale && st.wantsShortScripts(watch) {
			continue
		}
		t := st.newTrial(s, &st.total)
		st.total.scripts++
		st.chooseGatherTime()
		if f := t.runAndCheckBurst(); f != nil {
			return f
		}
		// An object that is slow to make (setupTime, against callTime for the rest of a round) should get more
		// calls in each round, as long as the checker can still decide the rounds.
		if t.undecided {
			ceiling = max(2, scale/2)
		} else if t.setupTime > 100*time.Microsecond && t.setupTime > t.callTime {
			scale += 1 + scale/2
		} else if t.callTime > 4*t.setupTime && scale > firstScale {
			scale--
		}
		scale = min(scale, ceiling)
	}
	return nil
}

// wantsShortScripts reports whether it is too early for long concurrent scripts, which are slower to shrink. With a
// sequential implementation no two orders share a state, so that one long script can use up the whole duration. These
// then wait until many short ones have run, unless the user has chosen their size.
func (st *stressTester) wantsShortScripts(watch stopwatch) bool {
	if st.objectSpec.reference != nil && st.options.Calls == 0 && st.total.scripts < fewScripts {
		return true
	}
	return watch.elapsed() < min(st.options.Duration, time.Second)/8
}

// givenSerial reports whether the user has given a script without concurrent steps, so that nothing can overlap.
func (st *stressTester) givenSerial() bool {
	return st.givenScript.lanes != nil && st.givenScript.concurrentSteps() == 0
}
