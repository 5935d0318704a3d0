package engine

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is what Search decides.
type Problem struct {
	View    *history.View
	Graph   *order.Graph
	Soft    []order.Source
	Machine spec.Machine // deterministic; see spec.Deterministic
	Eager   bool         // reads change no state: place them as soon as they are legal (rule 3)
	NoPins  bool         // leave rule 5 out, to get as far as an order can
}

// Result is the outcome of a Search.
type Result struct {
	Kind    spec.Kind
	States  int64
	Witness []int32 // Consistent: the order found
	Budget  string  // Unknown: "states", "time", "memory" or "cancelled"
	// Deepest is an order as long as any that was found, and DeepestState the object
	// states after it by key code, when no order was complete.
	Deepest      []int32
	DeepestState map[int32]int32
	Hopeless     int32 // an operation that can have read from nothing; -1: none is known
}

// placed is one step of the trail: the state before it, and the update that was
// current then.
type placed struct{ op, before, current int32 }

// child is an operation that may come next, with the state after it.
type child struct {
	op, next int32 // op -1: the dead writes alone
	soft     int32
	batch    bool // the dead writes come before it
}

// frame is a configuration on the current path with the children left to try.
type frame struct {
	trail     int32 // length of the trail in this configuration
	next, end int32 // children left to try: search.childs[next:end]
	first     int32
	// The optional children are found only when the others have failed: there may be
	// thousands, and most paths need none. blocked: see children.
	widened, blocked bool
}

// roomy is a list that has room for one more. Long lists double where append
// would add a quarter at a time and leave four times as much behind.
func roomy[T any](list []T) []T { return roomFor(list, 1) }

func roomFor[T any](list []T, more int) []T {
	if cap(list)-len(list) < more {
		return slices.Grow(list, max(16, len(list), more))
	}
	return list
}

type search struct {
	Problem
	budget                  budget.Budget
	f                       *order.Frontier
	object                  []int32 // by operation: index into state
	codes                   []int32 // by object: key code
	state                   []int32 // by object
	optional                *optionals
	class                   []int32      // by operation; nil: the machine does not tell
	pins                    *pins        // nil: the machine is not register-like
	inst                    *instances   // nil: rules go by values, if there are pins
	current                 int32        // the update that was placed last; -1: none
	watcher                 spec.Watcher // nil: steps depend on the state alone
	memo                    *memo
	key                     []byte
	wide                    bool // chains too long for 16-bit positions
	trail                   []placed
	kept                    int // with so many operations of result.Deepest the trail still begins
	frames                  []frame
	childs                  []child // of all frames, one after the other
	result                  Result
	longestOrder            *int // if not nil, it is raised to the length of result.Deepest
	reported, reportedBytes int64
}

// Search decides p. It stops early with Kind Unknown when the budget runs out:
// its states are configurations, and its memory is theirs and that of the machine's
// tables. A panic of a user's function passes through it.
func Search(p Problem, b budget.Budget) Result {
	return newSearch(p, b).run()
}

func newSearch(p Problem, b budget.Budget) *search {
	s := &search{Problem: p, budget: b, f: p.Graph.NewFrontier(), current: -1}
	s.objects()
	can := spec.CapabilitiesOf(p.Machine)
	s.watcher = restarted(can.Watcher)
	if !p.NoPins {
		s.pins = newPins(can, p.View, p.Graph, s.object, len(s.state))
		if p.Eager {
			s.inst = newInstances(s.pins, p.View, p.Graph, s.state)
		}
	}
	if can.Classer != nil {
		s.class = algo.Map(p.View.Positions(), can.Classer.Class)
	}
	s.optional = newOptionals(p, s.class, s.object)
	s.wide = slices.ContainsFunc(p.Graph.Chains, func(chain []int32) bool { return len(chain) > 0xffff })
	width := 2
	if s.wide {
		width = 4
	}
	bits := len(s.optional.bits)
	size := width*len(p.Graph.Chains) + bits + 4*len(s.state)
	if s.watcher != nil {
		bits = 0 // what may follow depends on all that was placed
	}
	s.memo = newMemo(size, bits)
	return s
}

// objects numbers the objects that occur and gives each its initial state.
func (s *search) objects() {
	s.object = make([]int32, s.View.N)
	index := map[int32]int32{}
	for i, code := range s.View.Key {
		if i > 0 && code == s.View.Key[i-1] {
			s.object[i] = s.object[i-1]
			continue
		}
		o, isNew := algo.Number(index, code)
		if isNew {
			s.codes = append(s.codes, code)
			s.state = append(s.state, s.Machine.Init(code))
		}
		s.object[i] = o
	}
}

// run runs the search, which a step may interrupt.
func (s *search) run() (r Result) {
	if ranOut := s.budget.Run(func() { r = s.begin() }); ranOut != "" {
		return s.finish(spec.Unknown, ranOut)
	}
	return r
}

func (s *search) begin() Result {
	s.result.Hopeless = -1
	s.commit()
	if s.inst != nil && s.inst.hopeless >= 0 {
		s.result.Hopeless = s.inst.hopeless
		s.deepest()
		s.memo.insert(s.pack())
		return s.finish(spec.Violation, "")
	}
	return s.walk()
}

// pause waits for the next turn if this one is over. Other searches may use the machine's Watcher in the meantime, so it
// is then told again what is placed.
func (s *search) pause() {
	s.budget.Advance(len(s.trail), s.View.N)
	if !s.budget.Pause() || s.watcher == nil {
		return
	}
	s.watcher.Restart()
	for _, p := range s.trail {
		s.watcher.Placed(p.op)
	}
}

func (s *search) walk() Result {
	for {
		if s.f.Left == 0 {
			return s.finish(spec.Consistent, "")
		}
		if ranOut := s.over(); ranOut != "" {
			return s.finish(spec.Unknown, ranOut)
		}
		if s.memo.insert(s.pack()) {
			first := int32(len(s.childs))
			blocked := s.children()
			s.frames = append(roomy(s.frames), frame{trail: int32(len(s.trail)), next: first, end: int32(len(s.childs)), first: first, blocked: blocked})
		} else {
			s.deepest()
		}
		if !s.advance() {
			return s.finish(spec.Violation, "")
		}
	}
}

// advance goes to the next child to try, backtracking where needed; false when
// there is none.
func (s *search) advance() bool {
	for len(s.frames) > 0 {
		fr := &s.frames[len(s.frames)-1]
		s.undo(int(fr.trail))
		if fr.next == fr.end && !fr.widened {
			if lanes := len(s.optional.lanes); lanes > 0 { // it may go back a long way, and look at all of them each time
				s.budget.Charge(int64(lanes) / 4)
				s.pause()
				s.budget.Check()
			}
			s.childs = append(s.childs[:fr.first], s.optionalChildren(s.childs[fr.first:], fr.blocked)...)
			fr.end, fr.widened = int32(len(s.childs)), true
		}
		if fr.next < fr.end {
			c := s.childs[fr.next]
			fr.next++
			s.take(c)
			s.commit()
			return true
		}
		if fr.first == fr.end {
			s.deepest()
		}
		s.childs = s.childs[:fr.first]
		s.frames = s.frames[:len(s.frames)-1]
	}
	return false
}

// take places a child, and the dead writes that come before it (rule 6).
func (s *search) take(c child) {
	if !c.batch {
		s.place(c.op, c.next)
		return
	}
	for progress := true; progress; {
		progress = false
		for j := range s.Graph.Chains {
			for x := s.f.Head(j); x >= 0 && x != c.op && s.isDead(x); x = s.f.Head(j) {
				next, ok := s.Machine.Step(s.state[0], x)
				if !ok || s.strands(x, s.state[0], next) {
					break
				}
				s.place(x, next)
				progress = true
			}
		}
	}
	if c.op < 0 {
		return
	}
	if next, ok := s.Machine.Step(s.state[0], c.op); ok {
		s.place(c.op, next)
	}
}

// isDead reports whether x may be placed now and nobody can read from it.
func (s *search) isDead(x int32) bool {
	return s.inst.blind(x) && s.inst.dead(x) && s.f.Ready(x) && s.f.Strict(x)
}

func (s *search) step(state, op int32) (int32, bool) {
	s.budget.Charge(2) // the step may be cached, and then reaches no model
	return s.Machine.Step(state, op)
}

func (s *search) place(op, next int32) {
	o := s.object[op]
	s.trail = append(roomy(s.trail), placed{op, s.state[o], s.current})
	if s.inst != nil {
		s.inst.move(op, -1)
		if s.inst.write[op] >= 0 {
			s.current = op
		}
	}
	s.state[o] = next
	s.f.Place(op)
	s.optional.turn(op, s.f.Placed)
	if s.pins != nil {
		s.pins.count(op, -1)
	}
	if s.watcher != nil {
		s.watcher.Placed(op)
	}
}

// restarted restarts w, which may be nil.
func restarted(w spec.Watcher) spec.Watcher {
	if w != nil {
		w.Restart()
	}
	return w
}

func (s *search) undo(length int) {
	s.kept = min(s.kept, length)
	for len(s.trail) > length {
		last := s.trail[len(s.trail)-1]
		s.trail = s.trail[:len(s.trail)-1]
		s.f.Unplace(last.op)
		s.optional.turn(last.op, s.f.Placed)
		s.state[s.object[last.op]], s.current = last.before, last.current
		if s.inst != nil {
			s.inst.move(last.op, 1)
		}
		if s.pins != nil {
			s.pins.count(last.op, 1)
		}
		if s.watcher != nil {
			s.watcher.Unplaced(last.op)
		}
	}
}

// commit is rule 3. The state must be unchanged exactly: over sets of states a
// read that narrows the set is no mere read.
func (s *search) commit() {
	if s.View.Read == nil || !s.Eager {
		return
	}
	for progress := true; progress; {
		progress = false
		for j := range s.Graph.Chains {
			for x := s.f.Head(j); x >= 0 && s.committable(x); x = s.f.Head(j) {
				s.place(x, s.state[s.object[x]])
				progress = true
				if len(s.trail)&0xfff == 0 && s.budget.Stopped() {
					return
				}
			}
		}
	}
}

func (s *search) committable(x int32) bool {
	if !s.View.Read[x] || !s.f.Ready(x) || !s.f.Strict(x) {
		return false
	}
	now := s.state[s.object[x]]
	next, ok := s.step(now, x)
	return ok && next == now
}

// children adds to childs the required operations that may come next, best first (rules 4,
// 5, 6 and 8). blocked: a read could come next, if only the state were another.
func (s *search) children() (blocked bool) {
	s.childs = roomFor(s.childs, len(s.Graph.Chains)+1)
	cs := s.childs[len(s.childs):]
	batch := false
	for j := range s.Graph.Chains {
		x := s.f.Head(j)
		if x < 0 || !s.f.Ready(x) {
			continue
		}
		now := s.state[s.object[x]]
		next, ok := s.step(now, x)
		blocked = blocked || !ok && s.View.Read != nil && s.View.Read[x]
		switch {
		case !ok || s.strands(x, now, next):
		case s.inst != nil && s.isDead(x):
			batch = true
		default:
			cs = append(cs, child{op: x, next: next})
		}
	}
	if s.inst != nil {
		cs = s.firsts(cs)
		for i := range cs {
			cs[i].batch = batch && s.inst.blind(cs[i].op)
		}
	}
	s.rank(cs)
	if batch {
		cs = append(cs, child{op: -1, batch: true})
	}
	s.childs = append(s.childs, cs...)
	return blocked
}

// unwanted reports whether the optional operation y need not be placed now.
func (s *search) unwanted(y int32, blocked bool) bool {
	switch {
	case s.pins == nil:
		return false
	case s.inst != nil && s.inst.write[y] >= 0:
		// It may still be needed to take away the value that a read did not find; then it can wait until that read is next.
		return !blocked && s.pins.unneeded(y)
	}
	return s.pins.unwanted(y, s.object[y])
}

// firsts leaves out an answered write where another one that steps like it
// returns before it and drops nothing.
func (s *search) firsts(cs []child) []child {
	if s.class == nil {
		return cs
	}
	return slices.DeleteFunc(cs, func(c child) bool { // one that is left out has a better one that stays
		return s.inst.blind(c.op) && slices.ContainsFunc(cs, func(d child) bool {
			return s.class[d.op] == s.class[c.op] && s.inst.blind(d.op) && s.f.Strict(d.op) &&
				(s.inst.out[d.op] < s.inst.out[c.op] || s.inst.out[d.op] == s.inst.out[c.op] && d.op < c.op)
		})
	})
}

func (s *search) strands(x, now, next int32) bool {
	switch {
	case s.pins == nil:
		return false
	case s.inst == nil || s.current >= 0 && s.inst.optional[s.current]:
		return s.pins.strands(x, s.object[x], now, next)
	}
	return s.inst.write[x] >= 0 && s.inst.overwrites(x, s.current, s.f.Placed)
}

// rank sorts children by how many others softly precede them, then by return,
// then by call.
func (s *search) rank(cs []child) {
	for i := range cs {
		if s.Soft == nil {
			break
		}
		cs[i].soft = 0
		for j := range cs {
			if i != j && anyPrecedes(s.Soft, cs[j].op, cs[i].op) {
				cs[i].soft++
			}
		}
	}
	slices.SortStableFunc(cs, func(a, b child) int {
		return cmp.Or(cmp.Compare(a.soft, b.soft), cmp.Compare(s.View.Ret[a.op], s.View.Ret[b.op]),
			cmp.Compare(s.View.Call[a.op], s.View.Call[b.op]))
	})
}

// pack writes the configuration as a key: chain positions, states, which optional
// operations are placed.
func (s *search) pack() []byte {
	k := s.key[:0]
	for _, p := range s.f.Pos {
		if s.wide {
			k = binary.LittleEndian.AppendUint32(k, uint32(p))
		} else {
			k = binary.LittleEndian.AppendUint16(k, uint16(p))
		}
	}
	for _, n := range s.state {
		k = binary.LittleEndian.AppendUint32(k, uint32(n))
	}
	k = append(k, s.optional.bits...)
	s.key = k
	return k
}

// over returns the budget that ran out, or "".
func (s *search) over() string {
	n := s.memo.seen
	s.budget.Charge(10 + int64(len(s.Graph.Chains))/2) // for each state, the search looks at every chain
	s.pause()
	switch {
	case s.budget.States > 0 && n >= s.budget.States:
		return budget.States
	case s.budget.Stopped():
		return s.budget.Why(0)
	case s.crowded(), s.budget.Crowded() && !s.relieved():
		return budget.Memory
	}
	if n&0x3f == 0x3f {
		s.report()
	}
	return ""
}

// crowded reports whether the configurations, with the machine's tables, take more
// memory than they may. It makes room first, if it may.
func (s *search) crowded() bool {
	if s.budget.Memory <= 0 {
		return s.memo.full()
	}
	tables := spec.BytesOf(s.Machine)
	if s.budget.FitsAnyMachine(s.memo.held() + tables) {
		return false
	}
	limit := budget.InBytes(s.budget.Memory)
	if !s.budget.Forget {
		return s.memo.held()+tables > limit || s.memo.full()
	}
	if tables > limit/8*7 {
		return true
	}
	s.memo.fit(limit - tables)
	return false
}

// relieved forgets all configurations, and reports whether that made enough room
// in the heap.
func (s *search) relieved() bool {
	if !s.budget.Forget {
		return false
	}
	s.memo.forget()
	return s.budget.Relieved()
}

// report adds what is new to the display of progress.
func (s *search) report() {
	s.budget.Report(s.memo.seen-s.reported, s.memo.held()-s.reportedBytes)
	s.reported, s.reportedBytes = s.memo.seen, s.memo.held()
}

// deepest keeps the longest order that led nowhere.
func (s *search) deepest() {
	if len(s.trail) <= len(s.result.Deepest) && s.result.DeepestState != nil {
		return
	}
	s.result.Deepest = s.order(s.result.Deepest[:s.kept]) // a search that goes back a little copies a little
	s.kept = len(s.trail)
	if s.longestOrder != nil {
		*s.longestOrder = max(*s.longestOrder, len(s.trail))
	}
	s.result.DeepestState = make(map[int32]int32, len(s.state))
	for o, code := range s.codes {
		s.result.DeepestState[code] = s.state[o]
	}
}

// order appends the operations of the trail that into does not hold yet.
func (s *search) order(into []int32) []int32 {
	into = slices.Grow(into, len(s.trail)-len(into))
	for _, p := range s.trail[len(into):] {
		into = append(into, p.op)
	}
	return into
}

func (s *search) finish(kind spec.Kind, ranOut string) Result {
	if kind == spec.Unknown {
		s.deepest()
	}
	s.report()
	s.budget.Report(0, -s.memo.held()) // it is given back
	r := s.result
	r.Kind, r.Budget, r.States = kind, ranOut, s.memo.seen
	if kind == spec.Consistent {
		r.Witness, r.Deepest, r.DeepestState = s.order(nil), nil, nil
	}
	return r
}
