package importers

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// keyShape says which readings of a value its form allows.
type keyShape uint8

const (
	eitherWay keyShape = iota // [key value] and a value that is a list of two
	onlyKeyed                 // [key value]
	onlyPlain                 // a value
)

// keyTally keeps the first event of each shape.
type keyTally struct{ first [3]*event }

func (t *keyTally) add(s keyShape, ev *event) {
	if t.first[s] == nil {
		t.first[s] = ev
	}
}

// undecided reports whether there are values and each can be read both ways.
func (t *keyTally) undecided() bool {
	return t.first[eitherWay] != nil && t.first[onlyKeyed] == nil && t.first[onlyPlain] == nil
}

// callShape looks at the value that a call of f was made with. The rules:
//
//   - A key is never nil, and only a list of two holds one.
//   - What takes nothing is called with nil, so [7 nil] names a key, unless f
//     stores values, of which nil may be one.
//   - A cas takes a list of two. In [7 [1 2]] that is the second half: a
//     register that holds lists would not be expected to hold 7. A cas of
//     [[1 2] [3 4]] can be both.
//   - A transaction is a list of steps, and [7 [[:w 1 2]]] has it behind a key.
//   - Only what stores values takes a scalar or a list of them behind the key
//     or instead of it. A map, as a transfer takes, is behind one.
func callShape(kind opname.Kind, v history.Literal) keyShape {
	if k := v.Kind(); k != history.KindArray && k != history.KindTag || steps(v) {
		return onlyPlain
	}
	p := split(v)
	switch {
	case !p.ok || p.key == history.NullLiteral:
		return onlyPlain
	case steps(p.value), kind == opname.Transaction, p.value == history.NullLiteral && !kind.Stores(),
		kind.Finds() && p.value == unread:
		return onlyKeyed
	case kind == opname.Cas && !split(p.value).ok:
		return onlyPlain
	case kind == opname.Cas && p.key.Kind() != history.KindArray, !kind.Stores() && isMap(p.value):
		return onlyKeyed
	}
	return eitherWay
}

// answerShape looks at an ok answer that differs from its call. One for a key
// repeats it.
func answerShape(call, done history.Literal) keyShape {
	if done == call || done == history.NullLiteral || done == "" {
		return eitherWay
	}
	if p := split(done); p.ok && p.key == split(call).key {
		return onlyKeyed
	}
	return onlyPlain
}

func isMap(v history.Literal) bool {
	k := v.Kind()
	return k == history.KindObject || k == history.KindMap
}

// steps reports whether v is a non-empty list of steps such as [:r 1 nil].
func steps(v history.Literal) bool {
	c := v.Cursor()
	if !strings.HasPrefix(string(v), "[[") {
		return false
	}
	for c.Enter(); c.More(); {
		if !c.Enter() {
			return false
		}
		if _, named := c.Name(); !named {
			return false
		}
		for c.More() {
			c.Literal()
		}
	}
	return true
}
