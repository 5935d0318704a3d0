package spec

// This file removes the type parameters from a Model and from its operations, for Erase. Each function of the
// model is wrapped in one that takes values of type any and restores their types.
//
// The compiler generates the generic functions of this file, and each function literal in them, anew for every
// model. So they do nothing but restore the types and call the model. All logic belongs in the other files, which
// are compiled once.

import (
	"iter"
	"reflect"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/traits"
)

// call is an operation as a model takes it: in is a *In, and out is a *Out, or nil if the output is not known.
// Pointers are used because they fit into an interface without allocation. A state is passed as a *S for the same
// reason.
type call struct{ in, out any }

// unpack restores the types of c.
func unpack[In, Out any](c call) (In, *Out) {
	out, _ := c.out.(*Out)
	return *c.in.(*In), out
}

// deref returns a copy of the value that p points to.
func deref(p any) any { return reflect.ValueOf(p).Elem().Interface() }

// untyped is a Model without its type parameters. Most fields stand for the field of Model with the same name, and
// a function is nil if the model lacks it. A parameter s is a *S.
type untyped struct {
	name                   string
	family                 traits.Family // the kind of object, such as a lock
	learns, namesAnomalies bool          // the latter says that each result of why starts with the name of an anomaly
	// state is the type S.
	state reflect.Type
	// ownStates says that the model numbers its states itself, with Model.States.
	ownStates bool
	// slow says that the model has StepContext.
	slow    bool
	unknown any // the Unknown state, or nil
	// remote is set only by EraseRemote.
	remote Remote
	// keyed is nil unless the model has keys on demand.
	keyed *keyedFunctions
	// hasLabels is set by WithLabels.
	hasLabels bool
	// checkStates is set by WithStateCheck.
	checkStates func() error

	newCursor func() cursor
	// init sets *s to *start or, if start is nil, to the initial state of the object named keys[key].
	init func(s any, start *any, keys []string, key int32)
	// step moves the cursor of t to the next state, using Apply, Step or StepContext, and reports whether c is legal.
	step func(t *machine, c call) (ok bool)
	// directStep is step without a copy of the state, or nil; see WithOwnCopies.
	directStep func(t *machine, c call) (ok bool)
	// steps moves the cursor of t to each next state, and returns their numbers.
	steps    func(t *machine, c call) []int32
	apply    func(s any, c call) (out any, ok bool) // the output that c should have had
	why      func(s any, c call) string             // why c is illegal
	describe func(s any) string                     // the state, as text

	text   func(call) string         // the operation, as text
	effect func(call) history.Effect // what it does to the object
	// These say whether an operation leaves every state unchanged, and whether it is illegal in some state.
	readOnly, refusable func(call) bool
	// These describe a register: the value that a state holds, and the value that an operation must find, writes, or
	// must not find. values gives the results of demands and writes in one call.
	holdsAll                bool
	holds                   func(s any) any
	demands, writes, avoids func(call) (what any, ok bool)
	values                  func(call) (demands, writes optionalValue)

	descriptions
	resultFunctions

	newValues newValues // of the one history for which the model was erased
}

// descriptions are what a model tells the fast paths about its object. A struct here, such as container, has only
// those fields set that do not depend on the model's types. The functions that do depend on them follow it as
// separate fields: access is Container.Access, lockUse is Lock.Use, and so on. touches and needs are those of the
// Footprint.
type descriptions struct {
	like       string                           // the plain object, such as "queue", that a custom model claims to be
	items      func(call) (added, returned any) // what an operation adds to that object, and returns of it
	texts      Texts[any]                       // the appends of a register that holds a string
	container  Container[any, any]
	access     func(call) Access
	lock       Lock[any, any]
	lockUse    func(call) LockUse
	members    Members[any, any]
	memberUse  func(call) MemberUse
	memberList func(call) iter.Seq[any]
	count      Count[any, any]
	countUse   func(call) CountUse
	cells      Cells[any, any]
	cellSteps  func(steps []CellStep, c call) ([]CellStep, bool)
	revisions  Revisions[any, any, any]
	cases      func(call) []Case
	touches    func(call) []Places          // the parts of the object that a pending update reads or writes
	needs      func(s any, c call) []Places // the parts that matter to a completed operation

	// These are the fields of Elements.
	elementAccess   func(call) Access
	initialElements []any
}

// cursor holds one state of a Machine, and numbers the states that it held.
type cursor struct {
	state any // a *S
	// load sets *state to the state with the number n.
	load func(n int32)
	// number returns the number of *state, and gives it one if it is new.
	number func() int32
	// newList returns an empty list, in which states can be kept without numbers.
	newList func() stateList
	merger  CapacityMerger // the model's States, if it is one
}

// provided returns f if has is true, and otherwise nil. It leaves a wrapper nil if the model lacks the function
// that the wrapper calls.
func provided[F any](has bool, f F) (none F) {
	if has {
		return f
	}
	return none
}

// eraseModel wraps every function of m.
func eraseModel[S, In, Out any](m *Model[S, In, Out]) *untyped {
	u := &untyped{
		name: m.Name, family: m.Family, learns: m.Learns, namesAnomalies: m.NamesAnomalies,
		state: reflect.TypeOf(m.Unknown).Elem(), ownStates: m.States != nil, slow: m.StepContext != nil,
		resultFunctions: eraseResults(m), hasLabels: m.hasLabels, checkStates: m.checkStates,
	}
	u.like = m.Like
	u.keyed = eraseKeyed(m)
	u.unknown = provided[any](m.Unknown != nil, m.Unknown)
	u.newCursor = func() cursor { return newCursor(m.States) }
	u.init = provided(m.Init != nil || m.InitFor != nil, func(state any, start *any, keys []string, key int32) {
		switch s := state.(*S); {
		case start != nil:
			// The assertion fails only for the nil value of an interface type S, and then gives nil.
			*s, _ = (*start).(S)
		case m.InitFor != nil:
			*s = m.InitFor(keys[key])
		default:
			*s = m.Init()
		}
	})
	hasStep := m.Apply != nil || m.Step != nil || m.StepContext != nil
	u.step = provided(hasStep, eraseStep(m))
	if d := m.direct; d != nil && hasStep && !u.slow && *d.of == *stepsOf(m) {
		direct := *m
		direct.Apply = d.model.Apply
		direct.Step = d.model.Step
		u.directStep = eraseStep(&direct)
	}
	u.steps = provided(m.Steps != nil, func(t *machine, c call) (numbers []int32) {
		s := t.cursor.state.(*S)
		in, out := unpack[In, Out](c)
		// The loop assigns each next state to the cursor.
		for _, *s = range m.Steps(*s, in, out) {
			numbers = append(numbers, t.cursor.number())
		}
		return numbers
	})
	u.holdsAll = m.HoldsAll
	u.holds = provided(m.Holds != nil, func(s any) any { return m.Holds(*s.(*S)) })
	// These setters wrap seldom-used functions by reflection (reflected.go).
	u.setExplainers(m.Apply, m.Why, m.Describe)
	if d := m.Footprint; d != nil {
		u.setFootprint(d.Touches, d.Needs)
	}
	rest := stateless[In, Out]{
		text: m.Text, values: m.Values, readOnly: m.ReadOnly, refusable: m.Refusable, effect: m.Effect,
		demands: m.Demands, writes: m.Writes, avoids: m.Avoids, items: m.Items,
		texts: m.Texts, container: m.Container, lock: m.Lock, members: m.Members, count: m.Count,
	}
	// Elements, Cells and Revisions are left out if their seal shows that they were written for other functions than m
	// has (seal.go).
	if d := m.Elements; d != nil && d.of.holdsFor(m) {
		rest.elements = d
	}
	if d := m.Cells; d != nil && d.of.holdsFor(m) {
		rest.cells = d
	}
	if d := m.Revisions; d != nil && d.of.holdsFor(m) && d.Start != nil && d.Cases != nil {
		u.revisions.Name = d.Name
		u.setRevisionsStart(d.Start)
		rest.cases = d.Cases
	}
	eraseCallFunctions(&rest, u)
	eraseDescriptions(&rest, &u.descriptions)
	return u
}

// eraseStep returns untyped.step for m.
func eraseStep[S, In, Out any](m *Model[S, In, Out]) func(*machine, call) bool {
	equal := resultEqual(m.Equal)
	return func(t *machine, c call) (ok bool) {
		s := t.cursor.state.(*S)
		in := c.in.(*In)
		switch out, _ := c.out.(*Out); {
		case m.Apply != nil:
			var got Out
			*s, got, ok = m.Apply(*s, *in)
			if !ok || out == nil {
				return ok
			} else if equal != nil {
				return equal(got, *out)
			}
			return any(got) == any(*out)
		case m.Step != nil:
			*s, ok = m.Step(*s, *in, out)
		default:
			*s, ok = m.StepContext(t.ctx, *s, *in, out)
		}
		return ok
	}
}

// resultEqual returns the function that compares the results of a model whose Equal is own, or nil if == does.
func resultEqual[Out any](own func(a, b Out) bool) func(a, b Out) bool {
	if own == nil && govalue.PartsOf[Out]() == govalue.Floats {
		return govalue.Equal[Out]
	}
	return own
}

// eraseResults wraps the functions with which m computes and compares results.
func eraseResults[S, In, Out any](m *Model[S, In, Out]) (f resultFunctions) {
	if _, ok := any((*In)(nil)).(valueInput); ok {
		return valueResults
	}
	if m.Apply != nil {
		f.resultType = reflect.TypeOf((*Out)(nil)).Elem()
		f.inputOf = deref
		equal := resultEqual(m.Equal)
		f.fits = func(result any, c call) bool {
			if equal != nil {
				return equal(*result.(*Out), *c.out.(*Out))
			}
			return any(*result.(*Out)) == any(*c.out.(*Out))
		}
		f.stepAndKeep = func(t *machine, c call, result any) (legal, isKept bool) {
			var possible bool
			s := t.cursor.state.(*S)
			*s, *result.(*Out), possible = m.Apply(*s, *c.in.(*In))
			// Without Equal, nothing behind a pointer is compared.
			isKept = possible && (m.Equal == nil || detach(reflect.ValueOf(result).Elem()))
			return possible && f.fits(result, c), isKept
		}
	}
	return f
}

// stateless has the fields of a Model whose types do not mention the state; cases is that of its Revisions. The
// functions that wrap them are compiled once for all models that have the same operations.
type stateless[In, Out any] struct {
	text                    func(In, *Out) string
	values                  func(In, *Out) ValueUse
	effect                  func(In, *Out) history.Effect
	readOnly, refusable     func(In, *Out) bool
	demands, writes, avoids func(In, *Out) (any, bool)
	items                   func(In, Out) (added, returned any)
	cases                   func(In, *Out) []Case

	texts     *Texts[In]
	container *Container[In, Out]
	elements  *Elements[In, Out]
	lock      *Lock[In, Out]
	members   *Members[In, Out]
	count     *Count[In, Out]
	cells     *Cells[In, Out]
}

// eraseCallFunctions wraps the functions of m that say something about a single operation. The wrappers are spelled
// out because a generic helper would be compiled for every type of result too.
func eraseCallFunctions[In, Out any](m *stateless[In, Out], to *untyped) {
	if f := m.text; f != nil {
		to.text = func(c call) string { return f(unpack[In, Out](c)) }
	}
	if f := m.values; f != nil {
		to.values = func(c call) (demands, writes optionalValue) {
			out, _ := c.out.(*Out)
			use := f(*c.in.(*In), out)
			return optionalValue{use.Demands, use.Demanding}, optionalValue{use.Writes, use.Writing}
		}
	}
	if f := m.effect; f != nil {
		to.effect = func(c call) history.Effect { return f(unpack[In, Out](c)) }
	}
	// The loops let several fields share one function literal.
	predicates := [...]*func(call) bool{&to.readOnly, &to.refusable}
	for i, f := range [...]func(In, *Out) bool{m.readOnly, m.refusable} {
		if f != nil {
			*predicates[i] = func(c call) bool {
				out, _ := c.out.(*Out) // unpack would copy each input once more
				return f(*c.in.(*In), out)
			}
		}
	}
	getters := [...]*func(call) (any, bool){&to.demands, &to.writes, &to.avoids}
	for i, f := range [...]func(In, *Out) (any, bool){m.demands, m.writes, m.avoids} {
		if f != nil {
			*getters[i] = func(c call) (any, bool) { return f(unpack[In, Out](c)) }
		}
	}
}

// eraseDescriptions wraps the descriptions of m.
func eraseDescriptions[In, Out any](m *stateless[In, Out], to *descriptions) {
	if f := m.items; f != nil {
		to.items = func(c call) (added, returned any) {
			in, out := unpack[In, Out](c)
			if out == nil {
				out = new(Out)
			}
			return f(in, *out)
		}
	}
	if d := m.texts; d != nil {
		to.texts = Texts[any]{Text: d.Text, Held: d.Held, Absent: d.Absent}
		to.texts.Piece = func(in any) (string, bool) { return d.Piece(*in.(*In)) }
	}
	if d := m.container; d != nil {
		to.container.Discipline = d.Discipline
		to.container.Compare = d.Compare
		to.access = func(c call) Access { return d.Access(unpack[In, Out](c)) }
	}
	if d := m.elements; d != nil {
		to.initialElements = d.Initial
		to.elementAccess = func(c call) Access { return d.Access(unpack[In, Out](c)) }
	}
	if d := m.lock; d != nil {
		to.lock.Reentrant = d.Reentrant
		to.lock.Fenced = d.Fenced
		to.lockUse = func(c call) LockUse { return d.Use(unpack[In, Out](c)) }
	}
	if d := m.members; d != nil {
		to.members.Initial = d.Initial
		to.memberUse = func(c call) MemberUse { return d.Use(unpack[In, Out](c)) }
		if d.List != nil {
			to.memberList = func(c call) iter.Seq[any] { return d.List(unpack[In, Out](c)) }
		}
	}
	if d := m.count; d != nil {
		to.count.Initial = d.Initial
		to.countUse = func(c call) CountUse { return d.Use(unpack[In, Out](c)) }
	}
	if d := m.cells; d != nil {
		to.cells.Initial = d.Initial
		to.cells.Rows = d.Rows
		to.cells.Transactions = d.Transactions
		to.cellSteps = func(steps []CellStep, c call) ([]CellStep, bool) {
			in, out := unpack[In, Out](c)
			return d.Steps(steps, in, out)
		}
	}
	if f := m.cases; f != nil {
		to.cases = func(c call) []Case { return f(unpack[In, Out](c)) }
	}
}

// newCursor returns a cursor that numbers states with the States that customStates makes or, if customStates is
// nil, by ==.
func newCursor[S any](customStates func() States[S]) cursor {
	var c struct {
		state   S
		loaded  int32
		states  []S
		numbers numbering
	}
	newList := func() stateList {
		var list []S
		return stateList{
			put: func(i int32) { list = putAt(list, i, c.state) },
			get: func(i int32) { c.state = list[i] },
		}
	}
	if customStates != nil {
		states := customStates()
		merger, _ := states.(CapacityMerger)
		return cursor{
			state:   &c.state,
			merger:  merger,
			newList: newList,
			load:    func(n int32) { c.state = states.State(n) },
			number:  func() int32 { return states.Number(c.state) },
		}
	}
	return cursor{state: &c.state, newList: newList, load: func(n int32) {
		c.state = c.states[n]
		c.loaded = n
	}, number: func() (n int32) {
		if len(c.states) > 0 && any(c.state) == any(c.states[c.loaded]) {
			// Most steps leave the state as it was loaded, which spares a lookup.
			return c.loaded
		}
		fresh := false
		if v, ok := any(&c.state).(*history.Value); ok {
			n, fresh = c.numbers.ofValue(*v)
		} else {
			n, fresh = c.numbers.of(c.state)
		}
		if fresh {
			c.states = algo.AppendDoubling(c.states, c.state)
		}
		return n
	}}
}

// source is Operations without its type parameters. It decodes the operations of a history into the model's types.
type source struct {
	// in and out are the types In and Out.
	in, out reflect.Type
	// decode stores operation i in the variables that into points to. known says that its output is known.
	decode func(i int32, into call) (known bool, err error)
	// newRows allocates variables for n decoded operations: for each, a row with an In and an Out.
	newRows func(n int) *rows
	// copies returns the values that c points to.
	copies func(c call) (in, out any)
	// decoded has the operations if they came in the model's types already, as a Decoded. Otherwise it is nil.
	decoded *rows
	// failed yields the key and the input of each failed operation, which no View has. It may be nil.
	failed iter.Seq2[string, call]
}

// eraseSource wraps from. failed yields the failed operations, unless from knows them itself. It may be nil.
func eraseSource[In, Out any](from Operations[In, Out], failed iter.Seq2[string, In]) *source {
	s := &source{in: reflect.TypeOf((*In)(nil)).Elem(), out: reflect.TypeOf((*Out)(nil)).Elem()}
	s.decode = func(i int32, into call) (bool, error) { return from.Decode(i, into.in.(*In), into.out.(*Out)) }
	s.newRows = func(n int) *rows { return rowsOf(make([]In, n), make([]Out, n), make([]bool, n)) }
	s.copies = func(c call) (in, out any) {
		if c.out != nil {
			out = *c.out.(*Out)
		}
		return *c.in.(*In), out
	}
	if d, ok := from.(*Decoded[In, Out]); ok {
		s.decoded = rowsOf(d.In, d.Out, d.Known)
	}
	if f, ok := from.(Failures[In]); ok {
		failed = f.Failed()
	}
	s.failed = provided(failed != nil, func(yield func(string, call) bool) {
		failed(func(key string, in In) bool { return yield(key, call{in: &in}) })
	})
	return s
}

// rowsOf returns the decoded operations that are stored in these slices, one in each row. known says, by row, that
// the output is known.
func rowsOf[In, Out any](in []In, out []Out, known []bool) *rows {
	return &rows{known: known, slots: func(row int32) call { return call{in: &in[row], out: &out[row]} }}
}
