package spec

import "pinyon/engine/history"

// Texts is a model's knowledge of operations that put a text behind the one that
// is held. An append of a piece to what Text says "t, true" of leaves what
// Held(t+piece) is, and it is impossible where Text says false.
type Texts[In any] struct {
	Piece func(in In) (piece string, ok bool)   // of an append
	Text  func(held any) (text string, ok bool) // of what Holds gives
	Held  func(text string) any
	// Absent, if not nil, is held where there is nothing: Text gives "" for it.
	Absent any
}

// ValueUse is what one operation demands and writes of recorded values.
type ValueUse struct {
	Demands, Writes    history.Value
	Demanding, Writing bool // Demands, and Writes, is set
}

// optionalValue is one half of a ValueUse. Go keeps it in registers, whereas it copies a whole ValueUse through memory
// at every call, which would take a tenth of the time of a long check.
type optionalValue struct {
	value history.Value
	isSet bool
}

// tokened is the Machine of a register-like model, and numbers its values.
type tokened struct {
	replaying
	numbers numbering
	held    []int32    // by state, plus one; 0: not asked yet
	tokens  []any      // by number; nil until Text is called
	uses    []tokenUse // by operation; nil until one is asked for
}

// tokenUse is what an operation demands and writes, as numbers; -1: nothing.
type tokenUse struct {
	wants, writes int32
	known         bool // it has an output
	filled        bool
}

// ask asks the model about an operation.
func (k *tokened) ask(op int32) tokenUse {
	c := k.call(op)
	u := tokenUse{known: c.out != nil, filled: true}
	if k.model.values != nil {
		demands, writes := k.model.values(c)
		u.wants = k.numberValue(demands.value, demands.isSet)
		u.writes = k.numberValue(writes.value, writes.isSet)
	} else {
		u.wants, u.writes = k.number(k.model.demands(c)), k.number(k.model.writes(c))
	}
	if u.writes < 0 && k.view.IsRewrite(op) { // a model need not say what a read-only operation writes
		u.writes = u.wants
	}
	return u
}

// use is ask, once for each operation.
func (k *tokened) use(op int32) tokenUse {
	if k.uses == nil {
		k.uses = make([]tokenUse, k.view.N)
	}
	if !k.uses[op].filled {
		k.uses[op] = k.ask(op)
	}
	return k.uses[op]
}

func (k *tokened) number(what any, ok bool) int32 {
	if !ok {
		return -1
	}
	n, fresh := k.numbers.of(what)
	if fresh && k.tokens != nil {
		k.tokens = append(k.tokens, what)
	}
	return n
}

// numberValue is number without a box around what has a number already.
func (k *tokened) numberValue(v history.Value, ok bool) int32 {
	if !ok {
		return -1
	}
	n, fresh := k.numbers.ofValue(v)
	if fresh && k.tokens != nil {
		k.tokens = append(k.tokens, v)
	}
	return n
}

// Demand implements Tokens: an operation whose output is not known demands
// nothing.
func (k *tokened) Demand(op int32) int32 {
	if u := k.use(op); u.known {
		return u.wants
	}
	return -1
}

// ShowsWholeState reports whether op is legal in only one state of m.
func ShowsWholeState(m Machine, op int32) bool {
	tokens := CapabilitiesOf(m).Tokens
	return tokens != nil && baseMachine(m) != nil && baseMachine(m).model.holdsAll && tokens.Demand(op) >= 0
}

// Want implements Tokens.
func (k *tokened) Want(op int32) int32 { return k.use(op).wants }

// Write implements Tokens.
func (k *tokened) Write(op int32) int32 { return k.use(op).writes }

// ValueLeft is t.Write(op), but also knows the value that a conditional write left if its result shows that it took
// effect. For example, a delete that found its key names no value that it saw, so Write does not describe it. A caller
// that takes such an operation for a plain write leaves its condition unchecked.
func ValueLeft(t Tokens, op int32) int32 {
	if k, ok := t.(interface{ valueLeft(op int32) int32 }); ok {
		return k.valueLeft(op)
	}
	return t.Write(op)
}

func (k *tokened) valueLeft(op int32) int32 {
	// Only a model that describes its operations by recorded values numbers them as Effect.Stores gives them.
	if u := k.use(op); u.writes >= 0 || !u.known || k.model.values == nil || k.model.effect == nil {
		return u.writes
	}
	stored := k.model.effect(k.call(op)).Stores
	return k.numberValue(stored, stored != history.Absent)
}

// TokenColumns are, by operation of v, what it finds (Demand of a read, Want of any
// other) and what it leaves (Write, and -1 of a read). t is a Machine for v.
func TokenColumns(t Tokens, v *history.View) (finds, leaves []int32) {
	if c, ok := t.(interface {
		columns() (finds, leaves []int32)
	}); ok {
		return c.columns()
	}
	finds, leaves = make([]int32, v.N), make([]int32, v.N)
	for op := range int32(v.N) {
		if v.Read[op] { // without a recorded answer it may have found anything
			finds[op], leaves[op] = t.Demand(op), -1
		} else {
			finds[op], leaves[op] = t.Want(op), t.Write(op)
		}
	}
	return finds, leaves
}

// HasTokenColumns reports whether TokenColumns costs nothing, because the columns were noted while the history was
// decoded. Any earlier question about a token spoils that, since it numbers the values in another order.
func HasTokenColumns(t Tokens) bool {
	k, ok := t.(*tokened)
	return ok && k.mayTakeColumns() && k.values.Load() != nil
}

func (k *tokened) mayTakeColumns() bool { return k.view == k.whole && k.numbers.count == 0 }

// columns is TokenColumns in one pass, without a call through an interface or a
// box for each operation.
func (k *tokened) columns() (finds, leaves []int32) {
	if k.mayTakeColumns() {
		if c := k.values.Swap(nil); c != nil {
			k.numbers = c.numbers
			return c.finds, c.leaves
		}
	}
	finds, leaves = make([]int32, k.view.N), make([]int32, k.view.N)
	k.numbers.expect(k.view.N)
	ask := k.ask
	if k.model.values == nil { // such a model is slow to ask, and several strategies want the columns
		ask = k.use
	}
	for op := range int32(k.view.N) {
		u := ask(op)
		if finds[op], leaves[op] = u.wants, u.writes; k.view.Read[op] {
			if leaves[op] = -1; !u.known {
				finds[op] = -1
			}
		}
	}
	return finds, leaves
}

// valueColumns are what the operations of a whole View find and leave, as TokenColumns
// gives it, and the numbers of these values.
type valueColumns struct {
	numbers       numbering
	finds, leaves []int32
}

func newValueColumns(n int) *valueColumns {
	c := &valueColumns{finds: make([]int32, n), leaves: make([]int32, n)}
	c.numbers.expect(n)
	return c
}

// note adds an operation.
func (c *valueColumns) note(op int32, demands, writes optionalValue, read, known bool) {
	c.finds[op], c.leaves[op] = -1, -1
	if demands.isSet && (known || !read) {
		c.finds[op], _ = c.numbers.ofValue(demands.value)
	}
	if writes.isSet && !read {
		c.leaves[op], _ = c.numbers.ofValue(writes.value)
	}
}

// Observes implements Tokens: it has a known output that names no demand.
func (k *tokened) Observes(op int32) bool {
	u := k.use(op)
	return u.known && u.wants < 0
}

// Avoid implements Avoider.
func (k *tokened) Avoid(op int32) int32 {
	c := k.call(op)
	if k.model.avoids == nil || c.out == nil {
		return -1
	}
	return k.number(k.model.avoids(c))
}

// Held implements Tokens.
func (k *tokened) Held(state int32) int32 {
	for int(state) >= len(k.held) {
		k.held = append(k.held, 0)
	}
	if k.held[state] == 0 {
		k.held[state] = k.number(k.model.holds(k.load(state)), true) + 1
	}
	return k.held[state] - 1
}

// appending is the Machine of a register-like model with Texts.
type appending struct{ *tokened }

// Piece implements Appends.
func (a appending) Piece(op int32) (string, bool) { return a.model.texts.Piece(a.call(op).in) }

// Text implements Appends.
func (a appending) Text(token int32) (string, bool) {
	if a.tokens == nil {
		a.tokens = a.numbers.all()
	}
	return a.model.texts.Text(a.tokens[token])
}

// Absent implements Appends.
func (a appending) Absent() (int32, bool) {
	nothing := a.model.texts.Absent
	return a.number(nothing, nothing != nil), nothing != nil
}

// Token implements Appends.
func (a appending) Token(text string) int32 {
	return a.number(a.model.texts.Held(text), true)
}
