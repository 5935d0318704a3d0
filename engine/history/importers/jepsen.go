package importers

import (
	"errors"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// ednFile reads the events of an EDN file: a stream of maps, of tuples, or one
// vector or list of either.
type ednFile struct {
	src     *ingest.Source
	r       *ingest.EDN
	withKey bool
	emit    func(*ingest.Event) error
}

// readEDN reads jepsen-edn, knossos and porcupine-kv, which differ in their
// defaults and in what :key means.
func readEDN(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	header, err := ingest.OwnHeader(src, o, rep)
	if err != nil {
		return nil, err
	}
	h, err := ingest.BuildStream(src, o, rep, func(emit func(*ingest.Event) error) error {
		f := &ednFile{src: src, r: ingest.NewEDN(src.Text), withKey: src.Format == "porcupine-kv", emit: emit}
		err := f.read()
		if syntax, ok := errors.AsType[*history.SyntaxError](err); ok { // it has an offset, but no line and column
			return src.ErrorAt(syntax.Offset, "%s", syntax.Msg)
		}
		return err
	})
	if err == nil && src.Exact {
		h.Header = header
	}
	return h, err
}

func (f *ednFile) read() error {
	if err := f.next(); err != nil || f.end() {
		return err
	}
	if closing := f.container(); closing != 0 {
		unclosed := f.r.Fail(f.r.At, "unclosed %q", f.src.Text[f.r.At])
		f.r.At++
		return f.forms(closing, unclosed)
	}
	return f.forms(0, nil)
}

// next moves to the next form, or to the end of the file.
func (f *ednFile) next() (err error) {
	for {
		if f.r.At, err = f.src.Slide(f.r.At); err != nil {
			return err
		}
		f.r.S = f.src.Text
		if err := f.r.Skip(0); err != nil || !f.end() || !f.src.HasMoreText() {
			return err
		}
	}
}

func (f *ednFile) end() bool { return f.r.At >= len(f.src.Text) }

// container returns the closing byte of the vector or list of operations that
// opens here, 0 when a map or a tuple does.
func (f *ednFile) container() byte {
	closing := map[byte]byte{'[': ']', '(': ')'}[f.src.Text[f.r.At]]
	inner := *f.r
	inner.At++
	if closing == 0 || inner.Skip(0) != nil || inner.At >= len(inner.S) ||
		strings.IndexByte("{[(#", inner.S[inner.At]) >= 0 || inner.S[inner.At] == closing {
		return closing
	}
	return 0
}

// forms reads operations up to the closing byte of their container, 0 if there is
// none. It returns atEnd if the file ends first.
func (f *ednFile) forms(closing byte, atEnd error) (err error) {
	var ev ingest.Event
	for n := int32(0); ; n++ {
		if err := f.src.Interrupted(n); err != nil {
			return err
		}
		if err := f.next(); err != nil {
			return err
		}
		switch {
		case f.end():
			return atEnd
		case closing != 0 && f.src.Text[f.r.At] == closing:
			f.r.At++
			if err := f.next(); err != nil || f.end() {
				return err
			}
			return f.r.Fail(f.r.At, "unexpected %s after the end of the history", f.r.Near())
		}
		if ev = (ingest.Event{Line: f.src.Line(f.r.At)}); !f.r.PlainEvent(&ev) {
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
func (f *ednFile) form() (ingest.Event, error) {
	start := f.r.At
	c := f.src.Text[f.r.At]
	if c == '#' && !strings.HasPrefix(f.src.Text[f.r.At:], "#{") {
		if _, err := f.r.Tag(); err != nil {
			return ingest.Event{}, err
		}
		if err := f.r.Skip(0); err != nil {
			return ingest.Event{}, err
		}
		c = 0
		if !f.end() {
			c = f.src.Text[f.r.At]
		}
	}
	switch c {
	case '{':
		es, err := f.r.Entries()
		if err != nil {
			return ingest.Event{}, err
		}
		return ingest.NewEvent(f.src, es, start, f.withKey)
	case '[', '(':
		v, err := f.r.Value(0)
		if err != nil {
			return ingest.Event{}, err
		}
		return f.tuple(v, start)
	}
	return ingest.Event{}, f.r.Fail(f.r.At, "expected an operation (a map), got %s", f.r.Near())
}

// tuple reads [process type f value error], the last two of which may be
// missing: what the columns of history.txt hold.
func (f *ednFile) tuple(v history.Value, start int) (ingest.Event, error) {
	elems, _ := v.Elems()
	keys := [...]string{"process", "type", "f", "value", "error"}
	if len(elems) < 3 || len(elems) > len(keys) {
		return ingest.Event{}, f.r.Fail(start, "expected a tuple [process type f value], optionally followed by an error; got %d elements", len(elems))
	}
	var es []ingest.Entry
	for i, e := range elems {
		es = append(es, ingest.Entry{Key: keys[i], Value: e, Literal: e.Literal(), Src: ingest.EDNText(e), At: start})
	}
	return ingest.NewEvent(f.src, es, start, false)
}

// checkKV holds an event to the grammar of Porcupine's key-value logs.
func checkKV(src *ingest.Source, ev *ingest.Event) error {
	switch {
	case ev.F != "get" && ev.F != "put" && ev.F != "append":
		return src.ErrorOn(ev.Line, "unknown operation %q in a key-value log; expected get, put or append", ev.F)
	case ev.Key().Kind() != history.KindString:
		return src.ErrorOn(ev.Line, "%s needs a :key that is a string", ev.F)
	}
	return nil
}

// readElleJSON reads elle-cli's JSON: an array of operations, or one a line.
func readElleJSON(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	return ingest.BuildStream(src, o, rep, func(emit func(*ingest.Event) error) error {
		var ev ingest.Event
		return src.Objects(func(es []ingest.Entry, at int) (err error) {
			if ev, err = ingest.NewEvent(src, es, at, false); err != nil {
				return err
			}
			return emit(&ev)
		})
	})
}
