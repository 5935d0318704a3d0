package ingest

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// pair is the two halves of a value.
type pair struct {
	Key, Value history.Literal
	ok         bool // the value was a pair
}

// Split reads [key value], or #independent/tuple [key value] as some tools tag it.
func Split(v history.Literal) pair {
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

// Label is the Label of a key.
func Label(key history.Literal) string {
	if IsDigit(key[0]) {
		return string(key)
	}
	return key.Value().Label()
}

// decideKeyed decides whether the values are [key value], by what the shapes of
// all calls allow. Where they allow both, or contradict each other, the user
// must say: either reading could give a false verdict.
func (b *builder) decideKeyed() error {
	if err := b.src.Interrupted(0); err != nil {
		return err
	}
	if !b.src.Exact {
		if err := b.checkObjects(); err != nil {
			return err
		}
	}
	for i := range b.events.N {
		ev := b.events.At(i)
		b.keyField = b.keyField || ev.Key() != history.Absent
		b.saidKeyed = cmp.Or(ev.Seldom().keyed, b.saidKeyed)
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
	if err == nil && !b.src.Exact {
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
	for i := range b.events.N {
		if ev := b.events.At(i); ev.Kind == EvInvoke {
			t.add(callShape(b.src.resolve(ev.F).Kind, ev.Value), ev)
		}
	}
	if t.undecided() {
		if b.partial {
			return false, errNeedsWhole
		}
		calls := map[history.Value]*Event{}
		for i := range b.events.N {
			ev := b.events.At(i)
			if call := calls[ev.Process]; ev.Kind == EvOK && call != nil {
				t.add(answerShape(call.Value, ev.Value), call)
			}
			calls[ev.Process] = nil
			if ev.Kind == EvInvoke {
				calls[ev.Process] = ev
			}
		}
	}
	keyed, plain, either := t.first[onlyKeyed], t.first[onlyPlain], t.first[eitherWay]
	text := func(ev *Event) string { return ev.F + " " + OrNone(b.src.Written(ev.Value)) }
	switch {
	case keyed != nil && plain != nil:
		return false, b.src.ErrorOn(max(keyed.Line, plain.Line), "%s looks like [key value], but %s (line %d) does not: "+
			"pass --keyed no if no value has a key. %s", text(keyed), text(plain), plain.Line, keyAdvice)
	case t.undecided():
		p := Split(either.Value)
		return false, b.src.ErrorOn(either.Line, "%s may mean %s of the key %s, or a value that is the list %s: pass --keyed yes or --keyed no",
			text(either), OrNone(b.src.Written(p.Value)), OrNone(b.src.Written(p.Key)), OrNone(b.src.Written(either.Value)))
	}
	return keyed != nil, nil
}

// unwrap sets the key of the operation that event i invokes, and returns the
// value without it.
func (b *builder) unwrap(i int32, op *history.Op[history.Value, history.Value]) (history.Literal, error) {
	ev := b.events.At(i)
	if !b.keyed {
		op.Key = ev.Key().Label()
		return ev.Value, nil
	}
	p := Split(ev.Value)
	if !p.ok {
		return p.Value, b.src.ErrorOn(ev.Line, "%s invokes %s with %s, not with [key value]. %s", ev.Who(), op.F,
			OrNone(b.src.Written(ev.Value)), keyAdvice)
	}
	op.Key = Label(p.Key)
	return p.Value, nil
}

// unwrapDone returns the values of a call and its ok completion without their key,
// which must be the same. A client that drops it (knossos issue 27) would otherwise
// look as if it had read nothing.
func (b *builder) unwrapDone(ev, call *Event) (called, returned history.Literal, err error) {
	if !b.keyed {
		if ev.Key() != call.Key() {
			err = b.src.ErrorOn(ev.Line, "%s completes %s of key %s, but invoked it on line %d for key %s",
				ev.Who(), ev.F, OrNone(ev.Key().Label()), call.Line, OrNone(call.Key().Label()))
		}
		return call.Value, ev.Value, err
	}
	want := Split(call.Value)
	if ev.Value == call.Value {
		return want.Value, want.Value, nil
	}
	done := Split(ev.Value)
	switch {
	case !done.ok:
		err = b.src.ErrorOn(ev.Line, "%s completes %s with %s: the key %s of its invocation (line %d) is lost",
			ev.Who(), orOp(ev.F), OrNone(b.src.Written(ev.Value)), Label(want.Key), call.Line)
	case done.Key != want.Key:
		err = b.src.ErrorOn(ev.Line, "%s completes %s of key %s, but invoked it on line %d for key %s",
			ev.Who(), orOp(ev.F), Label(done.Key), call.Line, Label(want.Key))
	}
	return want.Value, done.Value, err
}
