package pinyon

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/gomodel"
	"pinyon/internal/modelprogram"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

// Model is the sequential specification of an object with state S, whose
// operations take an In and return an Out. Most models set only Apply:
//
//	var counter = pinyon.Model[int, int, int]{
//		Apply: func(sum, n int) (next, result int, possible bool) { return sum + n, sum + n, true },
//	}
//
// Without Init, the state starts as the zero S, with empty maps.
//
// Unless States is set, the slices and maps in a state are compared by content
// and capacity, and each step gets its own copy of each, which it may modify. It must not
// modify its input. If it modifies anything behind a pointer in its state, even by an append,
// the check ends with an error. Unless Equal is set, results are compared by content,
// through pointers; nil equals empty, and NaN equals NaN.
//
// For a service with many keys, of which one call may touch several, use [ApplyOnDemand].
type Model[S, In, Out any] = spec.Model[S, In, Out]

// Keys is the state of a service, as one step of its model sees it. Each key has a value of type V, or does not exist.
// Its methods are Get, Lookup, Set, Delete, All and Choose; see [spec.Keys].
type Keys[V any] = spec.Keys[V]

// ApplyOnDemand returns the model of a service that has many keys, of which one call may touch several. apply reads and
// changes the keys that a call touches, and returns the result. Pinyon notes which keys those are, so the cost of a
// check follows the conflicts between calls, and not the size of the service.
//
// The service starts without any key, unless you set the model's Init. Set ReadOnly too. An operation names its keys
// in its input: it is an error to give operations different keys of their own, as [Client.Key] does.
//
// Of the model's other fields, you may set Name, InitFor, Refusable, Equal, Effect, Text, Describe, Why and
// NamesAnomalies. Why gets a map of only those keys that the step has read.
func ApplyOnDemand[V, In, Out any](apply func(keys Keys[V], in In) Out) Model[map[string]V, In, Out] {
	return spec.ApplyOnDemand(apply)
}

// StepOnDemand is like [ApplyOnDemand], for a service whose results the model cannot compute, such as ids that the
// server chooses. step reports whether a call may return *out. out is nil if the result is not known, as after a
// timeout. If a call may have several effects, step picks one with keys.Choose, and Pinyon tries each.
func StepOnDemand[V, In, Out any](step func(keys Keys[V], in In, out *Out) bool) Model[map[string]V, In, Out] {
	return spec.StepOnDemand(step)
}

// Times lets a model see when an operation ran, as expiry needs. Embed it in the input,
// and every check sets its fields Call and Return, which are of type time.Duration:
//
//	type call struct {
//		pinyon.Times
//		op string
//	}
//
// The operation took effect at some moment between them. The Return of a pending operation
// is over a century away. A clock error moves Call back and Return forward, so the model
// need not allow for it.
//
// Those moments must follow the order of the steps, so keep a clock in the state, as the
// example does. If a step needs something to have expired, move the clock forward to that
// expiry, and refuse every step whose Return is before the clock. Otherwise, one pending
// operation can make anything expire early, which hides violations.
type Times = history.Times

// Definitions are a model, a level and oracles, ready to use. A zero field is
// unspecified; Oracles that are empty but not nil mean none.
type Definitions struct {
	Model   models.Entry // an analysis has only a Name
	Level   consistency.Level
	Oracles []order.Oracle

	files map[string]string // base names of the YAML files, by content
}

// Save names the specified definitions in h and copies their YAML files into
// dir, so that a history with this header can be checked there on its own. It
// overwrites nothing: a copy whose name is taken gets a number.
func (d Definitions) Save(dir string, h *history.Header) error { return d.internal().Save(dir, h) }

func (d Definitions) internal() definitions.Set {
	return definitions.Set{Model: d.Model, Level: d.Level, Oracles: d.Oracles, Files: d.files}
}

func publicDefinitions(d definitions.Set) Definitions {
	return Definitions{d.Model, d.Level, d.Oracles, d.Files}
}

// IsFile reports whether the name of a model, level or oracle refers to a YAML
// file: it contains a path separator or ends in .yaml or .yml.
func IsFile(name string) bool { return definitions.IsFile(name) }

// RegisterModel makes m available by its name to options, headers and proofs,
// for the rest of the program. It takes the place of a built-in model of that name.
//
// The model then reads the histories that [Record] saves, and those of other programs:
//
//   - "f" goes into the input's string field op (or kind, method, ...). The model should
//     panic on a name that it does not know: that is an error, not a verdict.
//   - "in" is an object of fields, by name or json tag; the value of the only other field;
//     or an array of all other fields. So "f":"push","in":3 is call{"push", 3}.
//   - "out" is the result; without it, any result is accepted. An initial value is a state.
//   - An unknown field or a wrong type is an error. Use a pointer for a value that may be
//     null, and [history.Value] in place of an interface.
func RegisterModel[S, In, Out any](m Model[S, In, Out]) error {
	e := gomodel.Entry(m)
	return definitions.Models.Register(e.Name, e)
}

// RegisterLevel is RegisterModel for a level.
func RegisterLevel(l consistency.Level) error { return definitions.RegisterLevel(l) }

// RegisterOracle is RegisterModel for an oracle.
func RegisterOracle(o order.Oracle) error { return definitions.RegisterOracle(o) }

// RegisteredModels lists the registered models, sorted by name.
func RegisteredModels() []models.Entry { return definitions.Models.List() }

// RegisteredLevels lists the registered levels, sorted by name.
func RegisteredLevels() []consistency.Level { return definitions.Levels.List() }

// RegisteredOracles lists the registered oracles, sorted by name.
func RegisteredOracles() []order.Oracle { return definitions.Oracles.List() }

// Ordering is what an oracle knows about the order of two operations a and b.
type Ordering = order.Ordering

// The five answers. Hard order is a guarantee of the store, and a history that contradicts it is a violation. Soft
// order only says what to try first, and never changes a verdict.
const (
	Unordered  = order.Unordered  // nothing is known
	HardBefore = order.HardBefore // a took effect before b
	HardAfter  = order.HardAfter  // a took effect after b
	SoftBefore = order.SoftBefore // a probably took effect before b
	SoftAfter  = order.SoftAfter  // a probably took effect after b
)

// Operation is an operation as the function of [NewOracle], [NewOrder] or [NewValidity] sees it. The function must not
// modify it.
//
// In and Out are the types of the model. The values of a file are decoded into them as for [RegisterModel]. Use any for
// a value that the function does not need; from a file, it then holds a [history.Value].
//
// Hints is a struct with an exported field for each hint, or struct{}. The name of the hint is the field's json tag,
// or else its name in lower case. Make the field a pointer if an operation need not have that hint.
type Operation[In, Out, Hints any] struct {
	Input  In
	Output Out // meaningful only if HasOutput
	Hints  Hints

	Name, Key, Process, Node string
	// Call and Return count from the start of the run. The Return of a pending operation is over a century away.
	// A clock error moves Call back and Return forward, as in [Times]. Since a hint may come from any clock, the
	// function of an oracle is then asked twice, with all times earlier and later, and must give the same answer to
	// order the pair. It sees two operations of one process at their recorded distance.
	Call, Return time.Duration

	Pending   bool // it may or may not have taken effect, as after a timeout
	HasOutput bool // it has completed, and its result was recorded
	ReadOnly  bool // the model says that it has completed and changed nothing; see Model.ReadOnly

	_ struct{}
}

// NewOracle returns the oracle whose order is given by compare:
//
//	type op = pinyon.Operation[any, any, struct{ Index int }]
//
//	var byIndex = pinyon.NewOracle("by-index", func(a, b op) pinyon.Ordering {
//		switch {
//		case a.Hints.Index < b.Hints.Index:
//			return pinyon.HardBefore
//		case a.Hints.Index > b.Hints.Index:
//			return pinyon.HardAfter
//		}
//		return pinyon.Unordered
//	})
//
//	func init() { byIndex.Transitive = true }
//
// Use it in [Definitions], or pass it to [RegisterOracle] or cmd.WithOracle. It compares only operations on the same
// key, unless you set its field AllKeys. It leaves out an operation that lacks a required hint, or has none at all.
// A pass has a warning if compare orders no pair, or if it needs ReadOnly and the model has none. To find that out,
// Pinyon repeats some calls with ReadOnly set.
//
// compare is called with a pair in both orders, perhaps from several goroutines. If the two answers are not opposite,
// or it panics, the check returns an error. A pass obeys its answers for all pairs, which takes seconds for 10,000
// operations of one key, and is refused above a billion pairs. So set the field Transitive of the oracle if compare
// puts a before c whenever it puts a before b, and b before c. A few calls for each operation are then enough.
func NewOracle[In, Out, Hints any](name string, compare func(a, b Operation[In, Out, Hints]) Ordering) order.Oracle {
	names, _ := gomodel.HintNames(reflect.TypeFor[Hints]()) // the check reports the error
	addOrder := func(v *history.View, rules *order.Rules) error {
		return addComparison(v, rules, &compare, false /* the oracle has a field for that */, rules.Notice)
	}
	return order.Oracle{Name: name, Hints: names, Order: order.ByRecordedKeys(addOrder)}
}

// NewOrder returns the Order of a consistency.Level. It has all the order of base, which is the Order of another level
// or nil, and the order that compare gives. Explanations cite the latter by its name.
//
// compare is as for [NewOracle], but gets the operations of all keys, and transitive takes the place of the oracle's
// field Transitive. If a completed operation lacks a required hint, a pass is vacuous.
//
// Leave real time and the order of each client to base where you can. compare sees only times, which do not tell which
// of two events at the same instant came first.
func NewOrder[In, Out, Hints any](name string, base func(*history.View, *order.Rules) error, transitive bool,
	compare func(a, b Operation[In, Out, Hints]) Ordering) func(*history.View, *order.Rules) error {
	addOwn := order.ByRecordedKeys(func(v *history.View, rules *order.Rules) error {
		return addComparison(v, rules, &compare, transitive, rules.Omit)
	})
	return func(v *history.View, rules *order.Rules) error {
		if base != nil {
			if err := base(v, rules); err != nil {
				return err
			}
		}
		inherited := len(rules.Hard)
		err := addOwn(v, rules)
		for i := inherited; i < len(rules.Hard); i++ {
			rules.Hard[i].Name = name
		}
		return err
	}
}

// allowingForClocks returns a function that compares two of ops, and gives only an answer that holds however wrong the
// clocks of v are. isRead takes the place of the ReadOnly of a.
func allowingForClocks[In, Out, Hints any](
	v *history.View, ops []Operation[In, Out, Hints], compare func(a, b Operation[In, Out, Hints]) Ordering,
) func(a, b int32, isRead bool) Ordering {
	clock := v.Clock().OfTimes()
	exact := clock.Exact()
	hasSkew := clock.OutsideSkew() != 0
	return func(a, b int32, isRead bool) Ordering {
		if !hasSkew && isRead == ops[a].ReadOnly { // the usual case, which needs no copies
			return compare(ops[a], ops[b])
		}
		first := ops[a]
		second := ops[b]
		first.ReadOnly = isRead
		if !hasSkew {
			return compare(first, second)
		}
		intervals := clock
		shift := clock.OutsideError()
		if v.Process[a] == v.Process[b] {
			intervals = exact
			shift = clock.OutsideSkew()
		}
		compareShifted := func(by int64) Ordering {
			first.Call, first.Return = shiftedInterval(intervals, a, by)
			second.Call, second.Return = shiftedInterval(intervals, b, by)
			return compare(first, second)
		}
		if answer := compareShifted(shift); answer != Unordered && answer == compareShifted(-shift) {
			return answer
		}
		return Unordered
	}
}

// shiftedInterval returns the Interval of op, moved by some nanoseconds.
func shiftedInterval(clock *history.Clock, op int32, by int64) (call, ret time.Duration) {
	earliestCall, latestReturn := clock.Interval(int(op))
	if latestReturn != history.Never {
		latestReturn += by
	}
	return time.Duration(earliestCall + by), time.Duration(latestReturn)
}

// readOnlyProbe finds out whether the function of an oracle loses hard order because the model has no ReadOnly, which
// makes every operation look like a write.
type readOnlyProbe struct {
	compare       func(read, other int32) Ordering // asks the function, and tells it that the first operation is a read
	isOn, matters bool
	tries         int
}

// maxReadOnlyTries limits the cost for a function that leaves most pairs unordered.
const maxReadOnlyTries = 100_000

// try tests whether the answer for a and b would be another if a were a read.
func (p *readOnlyProbe) try(a, b int32, answer Ordering) {
	if answer == HardBefore || answer == HardAfter {
		return
	}
	defer func() {
		if recover() != nil { // it has looked for something that only reads have
			p.matters = true
		}
		p.isOn = !p.matters && p.tries < maxReadOnlyTries
	}()
	p.tries++
	p.matters = p.compare(a, b) != answer
}

// addComparison adds the order of the function *compare to rules. The pointer identifies the function from one call to
// the next. sayLacking reports the completed operations that lack their hints.
func addComparison[In, Out, Hints any](v *history.View, rules *order.Rules,
	compare *func(a, b Operation[In, Out, Hints]) Ordering, transitive bool, sayLacking func(string, ...any)) error {
	ops, reader, err := readOperations[In, Out, Hints](v)
	if err != nil {
		return err
	}
	compareAt := allowingForClocks(v, ops, *compare)
	probe := readOnlyProbe{isOn: v.Read == nil, compare: func(read, other int32) Ordering {
		return compareAt(read, other, true)
	}}
	c := order.Comparison{Owner: compare, Inputs: ops, Transitive: transitive}
	c.Compare = func(a, b int32) Ordering {
		answer := compareAt(a, b, ops[a].ReadOnly)
		if probe.isOn && !v.Info[a] {
			probe.try(a, b, answer)
		}
		return answer
	}
	names, _ := gomodel.HintNames(reflect.TypeFor[Hints]()) // readOperations has reported any error
	err = rules.AddComparison(withHints(v, c, reader, names, sayLacking))
	probe.isOn = false // later calls may be concurrent
	if probe.matters {
		rules.Omit("its function depends on ReadOnly, but the model does not say which operations are reads")
	}
	return err
}

// withHints limits c to the operations that have the named hints, and makes it cite them.
func withHints(v *history.View, c order.Comparison, reader *gomodel.OperationReader, hintNames []string,
	sayLacking func(string, ...any)) order.Comparison {
	lacking := algo.Count(v.Positions(), func(op int32) bool { return !v.Info[op] && !reader.HasHints(op) })
	if lacking > 0 {
		sayLacking("its hints (%s) are missing on %d of the completed operations, which it does not order",
			strings.Join(hintNames, ", "), lacking)
	}
	c.Only = reader.HasHints
	c.Describe = reader.Describe
	c.Reason = func(a, b int32) string {
		if len(hintNames) == 0 {
			return "its function puts it first"
		}
		return reader.HintText(a) + " comes before " + reader.HintText(b)
	}
	return c
}

// NewValidity returns a rule for which reads are legal, to be the Validity of a consistency.Level. Writes follow the
// model as usual. A read is legal if isLegal accepts it, given the last k states of its object, the newest last. The
// initial state counts, and so does the state after each write, even if it equals the one before.
//
// S is the type of the model's states, which isLegal must not modify. The model needs ReadOnly. A read whose result was
// not recorded is always legal. One that lacks a required hint, or has none of the hints in Hints, is an error.
//
// With an oracle, the version that a read saw by its hints must be among the last k, as at bounded-staleness:k. That
// needs the Order of linearizable, and a function that accepts just the results which one of its states gives. For any
// other level, the oracle still orders the writes, and a pass with stale reads gets a warning.
func NewValidity[S, In, Out, Hints any](name string, k int,
	isLegal func(earlier []S, read Operation[In, Out, Hints]) bool) spec.Validity {
	return spec.JudgedReads(name, k, func(v *history.View, sample any) (spec.ReadJudge, error) {
		if _, ok := sample.(S); !ok && sample != nil {
			return nil, fmt.Errorf("the model's states have the type %T, but the validity %s takes %v",
				sample, name, reflect.TypeFor[S]())
		}
		ops, reader, err := readOperations[In, Out, Hints](v)
		if err != nil {
			return nil, err
		}
		for op := range int32(v.N) {
			if v.Read[op] && !reader.HasHints(op) {
				return nil, fmt.Errorf("%s lacks a hint that the validity %s needs", reader.Describe(op), name)
			}
		}
		return func(states []any, op int32) bool {
			earlier := make([]S, len(states))
			for i, state := range states {
				earlier[i], _ = state.(S) // fails only for the nil value of an interface type
			}
			return !ops[op].HasOutput || isLegal(earlier, ops[op])
		}, nil
	})
}

// readOperations returns the operations of v by position. Those that lack their hints are left zero.
func readOperations[In, Out, Hints any](
	v *history.View,
) ([]Operation[In, Out, Hints], *gomodel.OperationReader, error) {
	reader, err := gomodel.NewOperationReader(v, reflect.TypeFor[Hints]())
	if err != nil {
		return nil, nil, err
	}
	ops := make([]Operation[In, Out, Hints], v.N)
	clock := v.Clock()
	for i := range int32(v.N) {
		if !reader.HasHints(i) {
			continue
		}
		op := &ops[i]
		op.Name = v.FName[v.F[i]]
		op.Key = v.KeyName[v.Key[i]]
		op.Process = v.ProcessName[v.Process[i]]
		op.Node = v.NodeName[v.Node[i]]
		earliestCall, latestReturn := clock.Interval(int(i))
		op.Call = time.Duration(earliestCall)
		op.Return = time.Duration(latestReturn)
		op.Pending = v.Info[i]
		op.ReadOnly = v.Read != nil && v.Read[i]
		if op.HasOutput, err = reader.ReadValues(i, &op.Input, &op.Output); err != nil {
			return nil, nil, err
		}
		if err := reader.ReadHints(i, &op.Hints); err != nil {
			return nil, nil, err
		}
	}
	return ops, reader, nil
}

// A ModelProgram is a running program, in any language, that serves as a model. Concurrent checks may share it.
// docs/reference/model-programs.md describes what the program must answer.
type ModelProgram struct {
	name string
	stop func() error
}

// StartModelProgram starts a model program, without a shell. Until it is closed, options, headers and proofs can name
// its model, alone or among several:
//
//	program, err := pinyon.StartModelProgram("python3", "jobs.py")
//	...
//	defer program.Close()
//	r, err := pinyon.CheckFile(ctx, "history.jsonl", pinyon.Options{Model: program.Name()})
//
// Two programs with the same name cannot run at once.
func StartModelProgram(path string, args ...string) (*ModelProgram, error) {
	process, err := modelprogram.Start(append([]string{path}, args...))
	if err != nil {
		return nil, errs.Usagef("model program: %w", err)
	}
	// Messages leave out the arguments, which may hold secrets.
	program, err := modelprogram.Connect(process, "`"+path+"`", false)
	if err != nil {
		return nil, err
	}
	stop, err := program.Register()
	if err != nil {
		return nil, err
	}
	return &ModelProgram{name: program.Name(), stop: stop}, nil
}

// Name returns the name of the model, such as "program:jobs".
func (p *ModelProgram) Name() string { return p.name }

// Close ends the program, but not the processes that it has started. It returns an error if the program has broken the
// protocol. Print a [Result] first, because its explanation asks the program for further steps.
func (p *ModelProgram) Close() error { return p.stop() }
