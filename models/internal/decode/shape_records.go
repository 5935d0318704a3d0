package decode

// This file has the shape of a record, which is an object with named fields, and the rule for the fields that a record
// does not declare:
//
//   - A field whose name says that it describes the request itself, such as trace_id or latency_ms, cannot bear on the
//     verdict. It is not used, and a notice says so.
//   - Any other field may be a declared one under another name, or may change what the operation means, as an "end"
//     does for a delete. So the record is refused, with the mapping that renames the field and the one that drops it.
//   - A record that is declared Open gets only the notice for those too, unless the field may report an error.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
)

// Field is one named part of a record or a tuple.
type Field struct {
	name      string
	key       history.Value // the name as a string
	spellings []string      // the name and its aliases, as opname.Squeeze writes them
	shape     Shape
	optional  bool
	unlisted  bool // the record's form leaves it out
}

// Required returns a field that must be there. A record may spell its name, or an alias, in any letter case and with
// any punctuation: mod_revision is also modRevision.
func Required(name string, shape Shape, aliases ...string) Field {
	spellings := algo.Map(append([]string{name}, aliases...), opname.Squeeze)
	return Field{name: name, key: history.String(name), spellings: spellings, shape: shape}
}

// Optional returns a field that may be left out. Null stands for that too, unless the shape accepts null.
func Optional(name string, shape Shape, aliases ...string) Field {
	f := Required(name, shape, aliases...)
	f.optional = true
	return f
}

// Ignored declares that a field cannot bear on the verdict. It is dropped without a notice.
func Ignored(name string, aliases ...string) Field {
	return Optional(name, Irrelevant, aliases...).Unlisted()
}

// Unlisted returns f as a field that the description of its record leaves out, since few users need it.
func (f Field) Unlisted() Field {
	f.unlisted = true
	return f
}

// Record returns the shape of an object with these fields. Its normal form is an object that has the normal forms of
// the fields under their declared names. Shape.Fields takes that apart.
func Record(fields ...Field) Shape { return record(fields, false) }

// OpenRecord is Record for an object that often has further fields, and whose meaning is complete without them. All
// the fields on which a verdict may rest must be Required, so that a misspelled one is still noticed.
func OpenRecord(fields ...Field) Shape { return record(fields, true) }

func record(fields []Field, open bool) Shape {
	var names []string
	for _, f := range fields {
		if !f.unlisted {
			names = append(names, f.name)
		}
	}
	read := func(r Recorded) (history.Value, *mismatch) {
		members, isObject := r.Out.Members()
		if !isObject {
			return history.Absent, doesNotFit
		}
		var room [8]history.Value // most records need no allocation
		values := append(room[:0], make([]history.Value, len(fields))...)
		isNormal := true
		var unused []string
		for _, m := range members {
			at := findField(fields, m.Key)
			switch {
			case at >= 0 && values[at] != history.Absent && !fields[at].unlisted:
				return history.Absent, &mismatch{problem: "has the field " + fields[at].name + " under two names"}
			case at >= 0:
				values[at] = m.Value
			case describesRequest(BareName(m.Key)), open && !mayReportError(m):
				unused = append(unused, BareName(m.Key))
			default:
				return history.Absent, unknownField(BareName(m.Key), names)
			}
			isNormal = isNormal && at >= 0 && m.Key == fields[at].key
		}
		normal, problem := readFields(r, fields, values, isNormal)
		if problem == nil {
			r.unused.add(unused)
		}
		return normal, problem
	}
	return Shape{form: "{" + strings.Join(names, ", ") + "}", fields: fields, read: read}
}

// Arguments is Record for the arguments of a call. They may also be recorded as an array, in the order of the fields,
// or as the first argument alone.
func Arguments(fields ...Field) Shape {
	s := Record(fields...)
	byName := s.read
	s.read = func(r Recorded) (history.Value, *mismatch) {
		values := make([]history.Value, len(fields))
		switch r.Out.Kind() {
		case history.KindObject, history.KindMap:
			return byName(r)
		case history.KindArray:
			elements, _ := r.Out.Elems()
			if copy(values, elements) < len(elements) {
				return history.Absent, doesNotFit
			}
			return readFields(r, fields, values, false)
		}
		values[0] = r.Out
		normal, problem := readFields(r, fields, values, false)
		if problem != nil {
			return history.Absent, doesNotFit // the user wrote no field that the message could name
		}
		return normal, nil
	}
	return s
}

// Tagged returns the shape of records of several kinds, whose field tag says which kind each is. The shape of each kind
// must declare that field too.
func Tagged(tag string, kinds map[string]Shape) Shape {
	names := algo.SortedKeys(kinds)
	kindName := Word(names...)
	return Shape{form: "an object whose " + tag + " is " + kindName.form, read: func(r Recorded) (history.Value, *mismatch) {
		name, ok := kindName.Read(FieldOf(r.Out, tag))
		if !ok {
			return history.Absent, doesNotFit
		}
		return kinds[BareName(name)].read(r)
	}}
}

// findField returns the index of the field that a key of an object names, or -1.
func findField(fields []Field, key history.Value) int {
	for i := range fields {
		if fields[i].key == key {
			return i
		}
	}
	spelling := opname.Squeeze(BareName(key))
	return slices.IndexFunc(fields, func(f Field) bool { return slices.Contains(f.spellings, spelling) })
}

// readFields reads the value of each field, and returns the normal form of the record r.Out. isNormal says that r.Out
// is that form already, provided that the values are.
func readFields(r Recorded, fields []Field, values []history.Value, isNormal bool) (history.Value, *mismatch) {
	for i := range fields {
		f := &fields[i]
		given := values[i]
		if given == history.Absent && f.optional {
			continue
		}
		normal, problem := f.shape.read(r.part(given))
		if problem != nil && (given != history.Null || !f.optional) {
			return history.Absent, problem.within("."+f.name, f.shape, given)
		}
		isNormal = isNormal && normal == given
		values[i] = normal
	}
	if isNormal {
		return r.Out, nil // this saves interning the record again
	}
	members := make([]history.Member, 0, len(fields))
	for i, value := range values {
		if value != history.Absent {
			members = append(members, history.Member{Key: fields[i].key, Value: value})
		}
	}
	normal, _ := history.Object(members...) // the declared names differ
	return normal, nil
}

// Fields takes apart the normal form of the record s. It returns one value for each field, in the order of their
// declaration, which is Absent for a field that was left out.
func (s Shape) Fields(normal history.Value) []history.Value {
	values := make([]history.Value, len(s.fields))
	members, _ := normal.Members()
	for _, m := range members {
		values[findField(s.fields, m.Key)] = m.Value
	}
	return values
}

// requestFields matches the names, as opname.Squeeze writes them, of fields that identify, time or place a request.
// Fields that might be a store's answer, such as id, ts, time or version, are left out on purpose.
var requestFields = lazyregexp.New(`^(x|xamz)?(trace|traceparent|span|request|req|correlation|rpc|call)(id)?$|` +
	`^(latency|elapsed|took|duration|rtt)(ns|us|ms|s|sec|secs|seconds|millis|micros|nanos)?$|` +
	`^(host|hostname|endpoint|server|thread|threadid|pid|useragent|attempt|attempts|retries|comment|note)$`)

// describesRequest reports whether a field of this name cannot bear on a verdict.
func describesRequest(name string) bool {
	spelling := opname.Squeeze(name)
	// A field that is called only "request" or "call" may hold the whole request.
	return spelling != "request" && spelling != "req" && spelling != "call" && requestFields().MatchString(spelling)
}

// mayReportError reports whether a field may say that the operation did not succeed, as "error": "timeout" does.
func mayReportError(m history.Member) bool {
	alone, _ := history.Object(m)
	return m.Value != history.String("") && MayBeRefusal(alone, false)
}

// unknownField returns the mismatch of a record with a field that is none of the known ones.
func unknownField(name string, known []string) *mismatch {
	meant := cmp.Or(suggest.Closest(name, known), "NAME")
	field := "field." + strings.NewReplacer(`\`, `\\`, ",", `\,`, "=", `\=`).Replace(name) + "="
	return &mismatch{problem: fmt.Sprintf("has the unknown field %q. If that is another name for one of %s, add "+
		"--map %s; only if it cannot change what the operation did or returned, drop it with --map %s",
		name, strings.Join(known, ", "),
		phrase.Printable(phrase.ShellWord(field+meant)), phrase.Printable(phrase.ShellWord(field)))}
}
