package importers

import (
	"strings"

	"pinyon/engine/history"
)

// pair is the two halves of a value; nil in an event that was not asked yet.
type pair struct {
	key, value history.Value
	ok         bool // the value was a pair
}

// tuple splits an event's value [key value], plain or tagged, once.
func (ev *event) tuple() *pair {
	own := ev.exact()
	if own.pair == nil {
		own.pair = split(ev.value)
	}
	return own.pair
}

// forgetPair is for when nobody asks again.
func (ev *event) forgetPair() {
	if ev.own != nil && ev.own.pair != nil {
		ev.own.pair = nil
	}
}

// split reads [key value], or #independent/tuple [key value] as some tools tag it.
func split(v history.Value) *pair {
	if v.Kind() == history.KindTag {
		parts, _ := v.Elems()
		if name, _ := parts[0].Str(); !strings.Contains(strings.ToLower(name), "tuple") {
			return &pair{}
		}
		v = parts[1]
	}
	if v.Kind() != history.KindArray {
		return &pair{}
	}
	elems, _ := v.Elems()
	if len(elems) != 2 {
		return &pair{}
	}
	return &pair{elems[0], elems[1], true}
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
	fieldForKey, said := false, history.Absent
	for i := range b.events.n {
		ev := b.events.at(i)
		fieldForKey = fieldForKey || ev.key() != history.Absent
		if own := ev.seldom().keyed; own != history.Absent {
			said = own
		}
	}
	var err error
	switch {
	case b.opts.Keyed == "no" || fieldForKey:
	case b.opts.Keyed == "yes":
		b.keyed = true // a value that is no tuple is an error when it comes up
	case said != history.Absent:
		b.keyed = said == history.True
	default:
		b.keyed, err = b.looksKeyed()
	}
	b.rep.Keyed = b.keyed
	if err == nil && !b.src.exact {
		b.takeVersions()
	}
	return err
}

// looksKeyed looks at every call and, where none of them tells, at the answers.
func (b *builder) looksKeyed() (bool, error) {
	var t keyTally
	for i := range b.events.n {
		if ev := b.events.at(i); ev.kind == evInvoke && b.clients.get(ev.process) != nil {
			t.add(callShape(ev.f, ev.value), ev)
		}
	}
	if t.undecided() {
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
			"remove the operations without a key, or pass --keyed no if no value has one", text(keyed), text(plain), plain.line)
	case t.undecided():
		p := split(either.value)
		return false, b.src.errorOn(either.line, "%s may mean %s of the key %s, or a value that is the list %s: pass --keyed yes or --keyed no",
			text(either), orNone(b.src.written(p.value)), orNone(b.src.written(p.key)), orNone(b.src.written(either.value)))
	}
	return keyed != nil, nil
}

// unwrap sets the key of the operation that event i invokes, and returns the
// value without it.
func (b *builder) unwrap(i int32, op *history.Op[history.Value, history.Value]) (history.Value, error) {
	ev := b.events.at(i)
	if !b.keyed {
		op.Key = ev.key().Label()
		return ev.value, nil
	}
	p := ev.tuple()
	if !p.ok {
		return p.value, b.src.errorOn(ev.line, "%s invokes %s with %s, not with [key value]", ev.who(), op.F, orNone(b.src.written(ev.value)))
	}
	op.Key = p.key.Label()
	return p.value, nil
}

// unwrapDone returns the value of an ok completion without its key, which must
// be the key of the invocation. A client that drops it (knossos issue 27)
// would otherwise look as if it had read nothing.
func (b *builder) unwrapDone(ev, call *event) (history.Value, error) {
	if !b.keyed {
		if ev.key() != call.key() {
			return history.Absent, b.src.errorOn(ev.line, "%s completes %s of key %s, but invoked it on line %d for key %s",
				ev.who(), ev.f, orNone(ev.key().Label()), call.line, orNone(call.key().Label()))
		}
		return ev.value, nil
	}
	want := call.tuple()
	if ev.value == call.value {
		return want.value, nil
	}
	done := ev.tuple()
	switch {
	case !done.ok:
		return done.value, b.src.errorOn(ev.line, "%s completes %s with %s: the key %s of its invocation (line %d) is lost",
			ev.who(), orOp(ev.f), orNone(b.src.written(ev.value)), want.key.Label(), call.line)
	case done.key != want.key:
		return done.value, b.src.errorOn(ev.line, "%s completes %s of key %s, but invoked it on line %d for key %s",
			ev.who(), orOp(ev.f), done.key.Label(), call.line, want.key.Label())
	}
	return done.value, nil
}

// orNone shows a value in a message, cut to a length that people read.
func orNone(s string) string {
	if s == "" {
		return "no value"
	}
	if text := []rune(s); len(text) > 60 {
		return string(text[:57]) + "..."
	}
	return s
}
