package importers

import (
	"errors"
	"strings"

	"pinyon/engine/history"
)

// ednFile reads the events of an EDN file: a stream of maps, of tuples, or one
// vector or list of either.
type ednFile struct {
	src     *source
	r       *edn
	withKey bool
	emit    func(*event) error
}

// readEDN reads jepsen-edn, knossos and porcupine-kv, which differ in their
// defaults and in what :key means.
func readEDN(src *source, o *Options, rep *Report) (*history.Raw, error) {
	header, err := ownHeader(src, o, rep)
	if err != nil {
		return nil, err
	}
	h, err := buildStream(src, o, rep, func(emit func(*event) error) error {
		f := &ednFile{src: src, r: newEDN(src.text), withKey: src.format == "porcupine-kv", emit: emit}
		err := f.read()
		if syntax, ok := errors.AsType[*history.SyntaxError](err); ok { // it has an offset, but no line and column
			return src.errorAt(syntax.Offset, "%s", syntax.Msg)
		}
		return err
	})
	if err == nil && src.exact {
		h.Header = header
	}
	return h, err
}

func (f *ednFile) read() error {
	if err := f.next(); err != nil || f.end() {
		return err
	}
	if closing := f.container(); closing != 0 {
		unclosed := f.r.fail(f.r.at, "unclosed %q", f.src.text[f.r.at])
		f.r.at++
		return f.forms(closing, unclosed)
	}
	return f.forms(0, nil)
}

// next moves to the next form, or to the end of the file.
func (f *ednFile) next() (err error) {
	for {
		if f.r.at, err = f.src.slide(f.r.at); err != nil {
			return err
		}
		f.r.s = f.src.text
		if err := f.r.skip(0); err != nil || !f.end() || !f.src.hasMoreText() {
			return err
		}
	}
}

func (f *ednFile) end() bool { return f.r.at >= len(f.src.text) }

// container returns the closing byte of the vector or list of operations that
// opens here, 0 when a map or a tuple does.
func (f *ednFile) container() byte {
	closing := map[byte]byte{'[': ']', '(': ')'}[f.src.text[f.r.at]]
	inner := *f.r
	inner.at++
	if closing == 0 || inner.skip(0) != nil || inner.at >= len(inner.s) ||
		strings.IndexByte("{[(#", inner.s[inner.at]) >= 0 || inner.s[inner.at] == closing {
		return closing
	}
	return 0
}

// forms reads operations up to the closing byte of their container, 0 if there is
// none. It returns atEnd if the file ends first.
func (f *ednFile) forms(closing byte, atEnd error) (err error) {
	var ev event
	for n := int32(0); ; n++ {
		if err := f.src.interrupted(n); err != nil {
			return err
		}
		if err := f.next(); err != nil {
			return err
		}
		switch {
		case f.end():
			return atEnd
		case closing != 0 && f.src.text[f.r.at] == closing:
			f.r.at++
			if err := f.next(); err != nil || f.end() {
				return err
			}
			return f.r.fail(f.r.at, "unexpected %s after the end of the history", f.r.near())
		}
		if ev = (event{line: f.src.line(f.r.at)}); !f.r.plainEvent(&ev) {
			ev, err = f.form()
		}
		if err == nil && f.withKey {
			err = checkKV(f.src, &ev)
		}
		if err == nil {
			err = f.emit(&ev)
		}
		if err != nil {
			return err
		}
	}
}

// form reads one operation: a map, a tagged map such as #jepsen.history.Op,
// or a tuple.
func (f *ednFile) form() (event, error) {
	start := f.r.at
	c := f.src.text[f.r.at]
	if c == '#' && !strings.HasPrefix(f.src.text[f.r.at:], "#{") {
		if _, err := f.r.tag(); err != nil {
			return event{}, err
		}
		if err := f.r.skip(0); err != nil {
			return event{}, err
		}
		c = 0
		if !f.end() {
			c = f.src.text[f.r.at]
		}
	}
	switch c {
	case '{':
		es, err := f.r.entries()
		if err != nil {
			return event{}, err
		}
		return newEvent(f.src, es, start, f.withKey)
	case '[', '(':
		v, err := f.r.value(0)
		if err != nil {
			return event{}, err
		}
		return f.tuple(v, start)
	}
	return event{}, f.r.fail(f.r.at, "expected an operation (a map), got %s", f.r.near())
}

// tuple reads [process type f value error], the last two of which may be
// missing: what the columns of history.txt hold.
func (f *ednFile) tuple(v history.Value, start int) (event, error) {
	elems, _ := v.Elems()
	keys := [...]string{"process", "type", "f", "value", "error"}
	if len(elems) < 3 || len(elems) > len(keys) {
		return event{}, f.r.fail(start, "expected a tuple [process type f value], optionally followed by an error; got %d elements", len(elems))
	}
	var es []entry
	for i, e := range elems {
		es = append(es, entry{key: keys[i], value: e, literal: e.Literal(), src: ednText(e), at: start})
	}
	return newEvent(f.src, es, start, false)
}

// checkKV holds an event to the grammar of Porcupine's key-value logs.
func checkKV(src *source, ev *event) error {
	switch {
	case ev.f != "get" && ev.f != "put" && ev.f != "append":
		return src.errorOn(ev.line, "unknown operation %q in a key-value log; expected get, put or append", ev.f)
	case ev.key().Kind() != history.KindString:
		return src.errorOn(ev.line, "%s needs a :key that is a string", ev.f)
	}
	return nil
}

// readElleJSON reads elle-cli's JSON: an array of operations, or one a line.
func readElleJSON(src *source, o *Options, rep *Report) (*history.Raw, error) {
	return buildStream(src, o, rep, func(emit func(*event) error) error {
		var ev event
		return src.objects(func(es []entry, at int) (err error) {
			if ev, err = newEvent(src, es, at, false); err != nil {
				return err
			}
			return emit(&ev)
		})
	})
}
