package recorder_test

// These tests are about stress tests that check less than their authors think.

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// lockedMap is a correct map with only Load and Store.
type lockedMap struct {
	guard
	values map[int]int
}

func newLockedMap() *lockedMap { return &lockedMap{values: map[int]int{}} }

func (m *lockedMap) Load(key int) (int, bool) {
	defer m.hold()()
	value, ok := m.values[key]
	return value, ok
}

func (m *lockedMap) Store(key, value int) {
	defer m.hold()()
	m.values[key] = value
}

func (m *lockedMap) remove(key int) {
	defer m.hold()()
	delete(m.values, key)
}

// Each of these maps has a Delete that does nothing.
type (
	deleteWithBool    struct{ *lockedMap }
	deleteWithError   struct{ *lockedMap }
	deleteWithValue   struct{ *lockedMap }
	deleteOfMany      struct{ *lockedMap }
	deleteWithContext struct{ *lockedMap }
	deleteOnPointer   struct{ *lockedMap }
)

func (deleteWithBool) Delete(int) bool                { return true }
func (deleteWithError) Delete(int) error              { return nil }
func (deleteWithValue) Delete(int) (int, bool)        { return 0, false }
func (deleteOfMany) Delete(...int)                    {}
func (deleteWithContext) Delete(context.Context, int) {}
func (*deleteOnPointer) Delete(int)                   {}

type loader = interface{ Load(int) (int, bool) }

func stressMapOf(t *testing.T, fresh func() loader, o pinyon.StressOptions) *innerTest {
	return outcomeOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, func() pinyon.Map[int, int] { return pinyon.MapOf(fresh()) }, o)
	})
}

func TestMapOfTestsDeleteWithCommonSignatures(t *testing.T) {
	for _, fresh := range []func() loader{
		func() loader { return deleteWithBool{newLockedMap()} },
		func() loader { return deleteWithError{newLockedMap()} },
		func() loader { return deleteWithValue{newLockedMap()} },
		func() loader { return deleteOfMany{newLockedMap()} },
	} {
		wantText(t, stressMapOf(t, fresh, patient).errors, `is not linearizable`, `Delete\(\d\)\n`)
	}
}

// unusualMap is correct, and none of its own methods has the signature of a pinyon.Map.
type unusualMap struct{ *lockedMap }

func (m unusualMap) Delete(key int) error                { m.remove(key); return nil }
func (m unusualMap) Clear() int                          { defer m.hold()(); clear(m.values); return 0 }
func (m unusualMap) Len() uintptr                        { defer m.hold()(); return uintptr(len(m.values)) }
func (m unusualMap) Compute(int, func(int) (int, error)) {}

func (m unusualMap) Range(visit func(int, int)) {
	defer m.hold()()
	for key, value := range m.values {
		visit(key, value)
	}
}

func TestMapOfAdaptsACorrectMap(t *testing.T) {
	got := stressMapOf(t, func() loader { return unusualMap{newLockedMap()} }, brief)
	wantText(t, got.errors, `^$`)
	wantText(t, got.logs, `of Load, Store, Delete, Range, Clear and Len,`, `notice: the method Compute`)
}

func TestMapOfRefusesAMethodThatDoesNotFit(t *testing.T) {
	withContext := func() loader { return deleteWithContext{newLockedMap()} }
	wantText(t, stressMapOf(t, withContext, brief).errors,
		`^no verdict: the method Delete .* is a func\(context.Context, int\), .* set Delete yourself`,
		`set StressOptions.AllowUnchecked to "Delete"`)
	byValue := func() loader { return deleteOnPointer{newLockedMap()} }
	wantText(t, stressMapOf(t, byValue, brief).errors, `^no verdict: the method Delete .* pass a pointer`)

	allowing := brief
	allowing.AllowUnchecked = "Clear, Delete"
	wantText(t, stressMapOf(t, withContext, allowing).errors, `^$`)
	allowing.AllowUnchecked = "Clear"
	wantText(t, stressMapOf(t, withContext, allowing).errors, `AllowUnchecked to "Clear, Delete"`)

	wrapped := func() pinyon.Map[int, int] {
		m := deleteWithContext{newLockedMap()}
		functions := pinyon.MapOf(m)
		functions.Delete = m.remove
		functions.Store = nil // leaving out a method that fits needs no option
		return functions
	}
	allowing.AllowUnchecked = "nothing-changed" // as is to be expected without Store
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressMap(t, wrapped, allowing) }), `^$`)
}

type tryWithContext struct{ sync.Mutex }

func (*tryWithContext) TryLock(context.Context) bool { return true }

// tryWithError is broken: its TryLock always succeeds.
type tryWithError struct{}

func (tryWithError) Lock()          {}
func (tryWithError) Unlock()        { runtime.Gosched() }
func (tryWithError) TryLock() error { return nil }

func TestMutexOfOtherSignatures(t *testing.T) {
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressMutex(t, func() pinyon.Mutex { return pinyon.MutexOf(new(tryWithContext)) }, brief)
	}), `^no verdict: the method TryLock`, `AllowUnchecked to "TryLock"`)
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressMutex(t, func() pinyon.Mutex {
			m := pinyon.MutexOf(tryWithError{})
			m.Lock = nil
			return m
		}, patient)
	}), `is not linearizable`, `TryLock\(\) = true`)
}

// varied returns options that are brief, but run dozens of scenarios even on a busy machine, so that some have the call
// in question.
func varied() pinyon.StressOptions {
	o := pinyon.StressOptions{Duration: brief.Duration, Timeout: brief.Timeout, MinRounds: 1000}
	if testing.Short() {
		o.MinRounds *= 5 // the stress tester takes a fifth
	}
	return o
}

var errNotFound = errors.New("key not found")

// lossyStore loses half of its writes, and reports an absent key as an error, as goleveldb does.
func lossyStore() pinyon.Store[int, int] {
	m := newLockedMap()
	return pinyon.Store[int, int]{
		Put: func(key, value int) error {
			if value%2 == 0 {
				m.remove(key)
			} else {
				m.Store(key, value)
			}
			return nil
		},
		Get: func(key int) (int, bool, error) {
			if value, ok := m.Load(key); ok {
				return value, true, nil
			}
			return 0, false, errNotFound
		},
	}
}

// storeWithTxn is a correct store whose transactions are changed by alter.
func storeWithTxn(alter func(tx *pinyon.Txn[string, int])) func() pinyon.Store[string, int] {
	return func() pinyon.Store[string, int] {
		update := aStore("").Update
		return pinyon.Store[string, int]{Update: func(body func(pinyon.Txn[string, int]) error) error {
			return update(func(tx pinyon.Txn[string, int]) error {
				alter(&tx)
				return body(tx)
			})
		}}
	}
}

func TestErrorsThatHideAKindOfResult(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and these objects have no races
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressStore(t, lossyStore, varied()) }),
		`^vacuous in part: Get never had an empty result, .*"key not found".* return a nil error`, `AllowUnchecked to "Get"`)
	allowing := onOneProcessor(brief, "Get")
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressStore(t, lossyStore, allowing) }), `^$`)

	small := onOneProcessor(varied())
	small.Goroutines = 2
	small.Calls = 2
	failingGet := func(fails func(found bool) bool) func(*pinyon.Txn[string, int]) {
		return func(tx *pinyon.Txn[string, int]) {
			get := tx.Get
			tx.Get = func(key string) (int, bool, error) {
				value, found, err := get(key)
				if fails(found) {
					return 0, false, io.EOF
				}
				return value, found, err
			}
		}
	}
	for want, alter := range map[string]func(*pinyon.Txn[string, int]){
		`^vacuous in part: Txn.Get never had an empty result`: failingGet(func(found bool) bool { return !found }),
		`^vacuous in part: Txn.Get never found anything`:      failingGet(func(found bool) bool { return found }),
		`^$`: failingGet(func(bool) bool { return rand.IntN(4) == 0 }), // errors by chance hide nothing
		`^vacuous in part: every Txn.Delete ended in an error`: func(tx *pinyon.Txn[string, int]) {
			tx.Delete = func(string) error { return errors.ErrUnsupported }
		},
	} {
		wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressStore(t, storeWithTxn(alter), small) }), want)
	}
}

func TestErrorsThatHideAResultOfACustomModel(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and this object has no races
	type call struct {
		op    string
		value int
	}
	register := pinyon.Model[int, call, int]{Apply: func(state int, in call) (int, int, bool) {
		if in.op == "put" {
			return in.value, 0, true
		}
		return state, state, true
	}}
	input := func(r *rand.Rand) call { return []call{{op: "get"}, {"put", 1 + r.IntN(9)}}[r.IntN(2)] }
	for want, whenAbsent := range map[string]error{
		`^vacuous in part: where the model returns the zero value, get always ended in an error`: errNotFound,
		`^$`: nil,
	} {
		do := func(m *lockedMap, in call) (int, error) {
			if in.op == "put" {
				m.Store(0, in.value)
				return 0, nil
			}
			if value, ok := m.Load(0); ok {
				return value, nil
			}
			return 0, whenAbsent
		}
		wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, register, newLockedMap, do, input, onOneProcessor(varied())) }), want)
	}
}

// refusingMap is a correct map, except that with refusesAll no swap succeeds.
func refusingMap(refusesAll bool) func() pinyon.Map[int, int] {
	return func() pinyon.Map[int, int] {
		m := newLockedMap()
		return pinyon.Map[int, int]{Load: m.Load, Store: m.Store, CompareAndSwap: func(key, old, value int) bool {
			defer m.hold()()
			current, ok := m.values[key]
			if !ok || current != old || refusesAll {
				return false
			}
			m.values[key] = value
			return true
		}}
	}
}

// forgetfulMap is a map that keeps nothing.
func forgetfulMap() pinyon.Map[int, int] {
	return pinyon.Map[int, int]{Load: newLockedMap().Load, Store: func(int, int) {}}
}

func TestWarningsThatHoldForTheWholeTest(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // which is quicker, and these objects have no races
	atLevel := func(level string, fresh func() pinyon.Map[int, int]) func(pinyon.TB, pinyon.StressOptions) {
		return func(t pinyon.TB, o pinyon.StressOptions) {
			o.Level = level
			pinyon.StressMap(t, fresh, o)
		}
	}
	for name, c := range map[string]struct {
		test func(pinyon.TB, pinyon.StressOptions)
		code string
	}{
		"wrong refusals":     {atLevel("causal", refusingMap(true)), "refusals-unchecked"},
		"right refusals":     {atLevel("causal", refusingMap(false)), ""},
		"stale for ever":     {atLevel("max-staleness:1h", forgetfulMap), "bound-too-long"},
		"never stale":        {atLevel("max-staleness:1h", refusingMap(false)), ""},
		"some short rounds":  {atLevel("sequential", refusingMap(false)), ""},
		"nothing but a read": {atLevel("", func() pinyon.Map[int, int] { return pinyon.Map[int, int]{Load: newLockedMap().Load} }), "nothing-changed"},
		"a bound without reads": {func(t pinyon.TB, o pinyon.StressOptions) {
			o.Level = "max-staleness:10ms"
			sums := pinyon.Model[int, int, int]{Step: func(sum, n int, out *int) (int, bool) {
				return sum + n, out == nil || *out == sum+n
			}}
			sums.ReadOnly = func(int, *int) bool { return false }
			pinyon.Stress(t, sums, func() *account { return &account{limit: 1e9} }, (*account).add, digit, o)
		}, "bound-without-reads"},
		"a model that ignores results": {func(t pinyon.TB, o pinyon.StressOptions) {
			careless := pinyon.Model[int, int, int]{Step: func(sum, n int, _ *int) (int, bool) { return sum + n, true }}
			pinyon.Stress(t, careless, func() *account { return &account{limit: 1e9} }, (*account).add, digit, o)
		}, "model-accepts-anything"},
	} {
		t.Run(name, func(t *testing.T) {
			o := varied()
			o.Duration = time.Second
			o.Timeout = 2 * time.Second
			o.Seed = 1
			if c.code != "" {
				wantText(t, failureOf(t, func(t pinyon.TB) { c.test(t, onOneProcessor(o)) }),
					`^vacuous: .*add "`+c.code+`" to StressOptions.AllowUnchecked`)
			}
			wantText(t, failureOf(t, func(t pinyon.TB) { c.test(t, onOneProcessor(o, c.code)) }), `^$`)
		})
	}
}

func TestMinRounds(t *testing.T) {
	o := onOneProcessor(brief)
	o.MinRounds = 1000
	if testing.Short() {
		o.MinRounds *= 5 // the driver takes a fifth
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a yield then always lets another goroutine in
	got := outcomeOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), o) })
	wantText(t, got.errors+got.logs, `^linearizable.*\n.* overlapped another, in \d+,\d{3} rounds`)

	o = pinyon.StressOptions{Duration: time.Millisecond, Timeout: time.Second, MinRounds: 1 << 30}
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), o) }),
		`^too little was tested: .* StressOptions.MinRounds asks for`)
}
