package importers

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// pair is the two halves of a value.
type pair struct {
	key, value history.Literal
	ok         bool // the value was a pair
}

// split reads [key value], or #independent/tuple [key value] as some tools tag it.
func split(v history.Literal) pair {
	c := v.Cursor()
	if !c.Enter() {
		if v.Kind() != history.KindTag {
			return pair{}
		}
		parts, _ := v.Value().Elems()
		c = parts[1].Literal().Cursor()
		if name, _ := parts[0].Str(); !strings.Contains(strings.ToLower(name), "tuple") || !c.Enter() {
			return pair{}
		}
	}
	if key, value := c.Literal(), c.Literal(); value != "" && !c.More() {
		return pair{key, value, true}
	}
	return pair{}
}

// label is the Label of a key.
func label(key history.Literal) string {
	if isDigit(key[0]) {
		return string(key)
	}
	return key.Value().Label()
}

// decideKeyed decides whether the values are [key value], by what the shapes of
// all calls allow. Where they allow both, or contradict each other, the user
// must say: either reading could give a false verdict.
func (b *builder) decideKeyed() error {
	if err := b.src.interrupted(0); err != nil {
		return err
	}
	if !b.src.exact {
		if err := b.checkObjects(); err != nil {
			return err
		}
	}
	for i := range b.events.n {
		ev := b.events.at(i)
		b.keyField = b.keyField || ev.key() != history.Absent
		b.saidKeyed = cmp.Or(ev.seldom().keyed, b.saidKeyed)
	}
	var err error
	switch {
	case b.opts.Keyed == "no" || b.keyField:
		b.keyed = false
	case b.opts.Keyed == "yes":
		b.keyed = true // a value that is no tuple is an error when it comes up
	case b.saidKeyed != history.Absent:
		b.keyed = b.saidKeyed == history.True
	default:
		b.keyed, err = b.looksKeyed()
	}
	if err == nil && !b.src.exact {
		b.takeVersions()
	}
	return err
}

// keyAdvice is for a history in which only some values are [key value]. It must not suggest leaving out the other
// operations, because they may be writes.
const keyAdvice = "If the operations have keys, rewrite each value as [key value], and a cas as [key [old new]]: " +
	"see docs/guides/converting-a-log.md"

// looksKeyed looks at every call and, where none of them tells, at the answers.
func (b *builder) looksKeyed() (bool, error) {
	t := &b.shapes
	for i := range b.events.n {
		if ev := b.events.at(i); ev.kind == evInvoke {
			t.add(callShape(b.src.resolve(ev.f).kind, ev.value), ev)
		}
	}
	if t.undecided() {
		if b.partial {
			return false, errNeedsWhole
		}
		calls := map[history.Value]*event{}
		for i := range b.events.n {
			ev := b.events.at(i)
			if call := calls[ev.process]; ev.kind == evOK && call != nil {
				t.add(answerShape(call.value, ev.value), call)
			}
			calls[ev.process] = nil
			if ev.kind == evInvoke {
				calls[ev.process] = ev
			}
		}
	}
	keyed, plain, either := t.first[onlyKeyed], t.first[onlyPlain], t.first[eitherWay]
	text := func(ev *event) string { return ev.f + " " + orNone(b.src.written(ev.value)) }
	switch {
	case keyed != nil && plain != nil:
		return false, b.src.errorOn(max(keyed.line, plain.line), "%s looks like [key value], but %s (line %d) does not: "+
			"pass --keyed no if no value has a key. %s", text(keyed), text(plain), plain.line, keyAdvice)
	case t.undecided():
		p := split(either.value)
		return false, b.src.errorOn(either.line, "%s may mean %s of the key %s, or a value that is the list %s: pass --keyed yes or --keyed no",
			text(either), orNone(b.src.written(p.value)), orNone(b.src.written(p.key)), orNone(b.src.written(either.value)))
	}
	return keyed != nil, nil
}

// unwrap sets the key of the operation that event i invokes, and returns the
// value without it.
func (b *builder) unwrap(i int32, op *history.Op[history.Value, history.Value]) (history.Literal, error) {
	ev := b.events.at(i)
	if !b.keyed {
		op.Key = ev.key().Label()
		return ev.value, nil
	}
	p := split(ev.value)
	if !p.ok {
		return p.value, b.src.errorOn(ev.line, "%s invokes %s with %s, not with [key value]. %s", ev.who(), op.F,
			orNone(b.src.written(ev.value)), keyAdvice)
	}
	op.Key = label(p.key)
	return p.value, nil
}

// unwrapDone returns the values of a call and its ok completion without their key,
// which must be the same. A client that drops it (knossos issue 27) would otherwise
// look as if it had read nothing.
func (b *builder) unwrapDone(ev, call *event) (called, returned history.Literal, err error) {
	if !b.keyed {
		if ev.key() != call.key() {
			err = b.src.errorOn(ev.line, "%s completes %s of key %s, but invoked it on line %d for key %s",
				ev.who(), ev.f, orNone(ev.key().Label()), call.line, orNone(call.key().Label()))
		}
		return call.value, ev.value, err
	}
	want := split(call.value)
	if ev.value == call.value {
		return want.value, want.value, nil
	}
	done := split(ev.value)
	switch {
	case !done.ok:
		err = b.src.errorOn(ev.line, "%s completes %s with %s: the key %s of its invocation (line %d) is lost",
			ev.who(), orOp(ev.f), orNone(b.src.written(ev.value)), label(want.key), call.line)
	case done.key != want.key:
		err = b.src.errorOn(ev.line, "%s completes %s of key %s, but invoked it on line %d for key %s",
			ev.who(), orOp(ev.f), label(done.key), call.line, label(want.key))
	}
	return want.value, done.value, err
}
