package ingest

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
type keyTally struct{ first [3]*Event }

func (t *keyTally) add(s keyShape, ev *Event) {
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
	if k := v.Kind(); k != history.KindArray && k != history.KindTag || AreSteps(v) {
		return onlyPlain
	}
	p := Split(v)
	switch {
	case !p.ok || p.Key == history.NullLiteral:
		return onlyPlain
	case AreSteps(p.Value), kind == opname.Transaction, p.Value == history.NullLiteral && !kind.Stores(),
		kind.Finds() && p.Value == unread:
		return onlyKeyed
	case kind == opname.Cas && !Split(p.Value).ok:
		return onlyPlain
	case kind == opname.Cas && p.Key.Kind() != history.KindArray, !kind.Stores() && isMap(p.Value):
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
	if p := Split(done); p.ok && p.Key == Split(call).Key {
		return onlyKeyed
	}
	return onlyPlain
}

func isMap(v history.Literal) bool {
	k := v.Kind()
	return k == history.KindObject || k == history.KindMap
}

// AreSteps reports whether v is a non-empty list of steps such as [:r 1 nil].
func AreSteps(v history.Literal) bool {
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
