package decode

// This file defines Shape, with which an operation declares what its input and its output look like, and the shapes of
// single values. shape_lists.go has lists and tuples, shape_records.go records with named fields, and answers.go the
// answers that say whether an operation succeeded.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// Shape describes the values that may stand in one place of a recorded operation. The same declaration reads a value,
// words the error about one that does not fit, and is printed by `pinyon models NAME`.
//
// Reading accounts for every part of a value: the part is used, or is declared irrelevant, or is reported. The result
// is the value's normal form, in which all spellings of one meaning are the same. For example, "OK" becomes true,
// the position "7" becomes 7, and the field modRevision becomes mod_revision. A normal form of history.Absent means
// that the value says nothing that a model could check.
type Shape struct {
	form string // the valid values in words, which fit the sentence "want ... as input"
	note string // what help adds to the form
	// fields are those of a record, in the order of their declaration.
	fields []Field
	read   reader
	inText bool // see InText
}

// reader reads r.Out, which is the value in question also if it is an input or a part of a larger value. It returns the
// normal form, or else why the value does not fit.
type reader func(r Recorded) (history.Value, *mismatch)

// mismatch says where and why a value does not fit its shape. It is immutable, so shapes can share one.
type mismatch struct {
	path string        // from the whole value to the part that does not fit, as in ".kvs[0].key"; "" for the whole
	got  history.Value // that part; it is set together with path
	want string        // what the part should be, or "" for the form of its shape
	// problem replaces want if no other value in that place would help, as for an unknown field. It completes a
	// sentence whose subject is the part.
	problem string
}

// doesNotFit is the mismatch of a value about which there is nothing to say but its shape's form.
var doesNotFit = &mismatch{}

// within returns m as seen from the value that contains the part. step leads from that value to the part, whose shape
// is s.
func (m *mismatch) within(step string, s Shape, part history.Value) *mismatch {
	outer := *m
	if m.path == "" {
		outer.got = part
		outer.want = cmp.Or(m.want, s.form)
	}
	outer.path = step + m.path
	return &outer
}

// complaint words the error about v, the input or the output (role) of an operation, which does not fit the shape s.
func (m *mismatch) complaint(s Shape, role string, v history.Value) string {
	want := s.form
	if m.path == "" && m.want != "" {
		want = m.want
	}
	return "want " + want + " as " + role + ", got " + Brief(v) + m.detail()
}

// detail returns the words that an error message adds after it has shown the whole value.
func (m *mismatch) detail() string {
	place := strings.TrimPrefix(m.path, ".")
	switch {
	case m.problem != "":
		return "; " + cmp.Or(place, "it") + " " + m.problem
	case place == "":
		return ""
	case m.got == history.Absent:
		return "; " + place + " is missing"
	}
	return "; " + place + " should be " + m.want + ", not " + Brief(m.got)
}

// IsDeclared reports whether s is a shape, and not the zero value.
func (s Shape) IsDeclared() bool { return s.read != nil }

// readAny is read for a shape that may be the zero value, which leaves every value as it is. The models in YAML files
// have such shapes, since their own rules read the values.
func (s *Shape) readAny(r Recorded) (history.Value, *mismatch) {
	if s.read == nil {
		return r.Out, nil
	}
	return s.read(r)
}

// Form describes the valid values for an error message.
func (s Shape) Form() string { return s.form }

// Doc describes the valid values for help. It is "" if there is no value to speak of.
func (s Shape) Doc() string {
	if s.note == noDoc {
		return ""
	}
	if s.note == "" {
		return s.form
	}
	return s.form + "; " + s.note
}

// noDoc is the note of a shape that help shows as no value at all.
const noDoc = "-"

// Read returns the normal form of v. It is for values outside the decoding of an operation, such as an initial value.
func (s Shape) Read(v history.Value) (normal history.Value, ok bool) {
	return s.ReadOutput(Recorded{Out: v})
}

// ReadOutput is Read for the output of a call. A Custom shape can use it to build on another.
func (s Shape) ReadOutput(r Recorded) (normal history.Value, ok bool) {
	normal, problem := s.read(r)
	return normal, problem == nil
}

// Called returns s under another description, such as "an element" for any value.
func (s Shape) Called(form string) Shape {
	s.form = form
	return s
}

// Noting returns s with a remark that help prints after its description.
func (s Shape) Noting(note string) Shape {
	s.note = note
	return s
}

// Unlisted returns s for an operation that counts as having no value in this place, although a recording may hold one.
// An example is the acknowledgement of a write. Help shows no value, and the rules for Jepsen's completions expect none.
func (s Shape) Unlisted() Shape { return s.Noting(noDoc) }

// Where narrows s to the values whose normal form passes a test. form describes them.
func (s Shape) Where(form string, test func(normal history.Value) bool) Shape {
	read := s.read
	s.form = form
	s.read = func(r Recorded) (history.Value, *mismatch) {
		normal, problem := read(r)
		if problem == nil && !test(normal) {
			return history.Absent, doesNotFit
		}
		return normal, problem
	}
	return s
}

// Then returns s with one more step, which turns its normal form into another.
func (s Shape) Then(convert func(normal history.Value) history.Value) Shape {
	read := s.read
	s.read = func(r Recorded) (history.Value, *mismatch) {
		normal, problem := read(r)
		if problem != nil {
			return history.Absent, problem
		}
		return convert(normal), nil
	}
	return s
}

// Means returns s with one normal form for all of its values.
func (s Shape) Means(normal history.Value) Shape {
	return s.Then(func(history.Value) history.Value { return normal })
}

// Or returns s for a value that may be missing or null, and then has the normal form fallback.
func (s Shape) Or(fallback history.Value) Shape {
	read := s.read
	s.read = func(r Recorded) (history.Value, *mismatch) {
		if IsNil(r.Out) {
			return fallback, nil
		}
		return read(r)
	}
	return s
}

// Whole returns s for a value that the model needs as it was recorded. The shape only checks it.
func (s Shape) Whole() Shape {
	read := s.read
	s.read = func(r Recorded) (history.Value, *mismatch) {
		_, problem := read(r)
		return r.Out, problem
	}
	return s
}

// NotNull returns s without null, for a shape that would take null for something else, such as an empty list.
func (s Shape) NotNull() Shape {
	read := s.read
	s.read = func(r Recorded) (history.Value, *mismatch) {
		if r.Out == history.Null {
			return history.Absent, doesNotFit
		}
		return read(r)
	}
	return s
}

// Custom returns a shape that a function defines. read returns the normal form of r.Out, and whether r.Out is valid.
// For an output, r.In is the input as it was recorded. The function must account for every part of the value.
func Custom(form string, read func(r Recorded) (normal history.Value, ok bool)) Shape {
	return Shape{form: form, read: func(r Recorded) (history.Value, *mismatch) { return ifValid(read(r)) }}
}

// ifValid returns the result of a reader. The shapes that nearly every operation has call it directly, because Custom
// copies the Recorded once more, which shows in a long history.
func ifValid(normal history.Value, isValid bool) (history.Value, *mismatch) {
	if isValid {
		return normal, nil
	}
	return history.Absent, doesNotFit
}

// InText returns the shape of values that are too long or too many to parse, such as the records of a poll.
// Binder.NormalForms skips them, and the analysis reads them from their text, and reports those that do not fit.
func InText(form string) Shape { return Shape{form: form, read: Irrelevant.read, inText: true} }

// OneOf returns the shape of the values that fit any of several. The first that fits reads the value.
func OneOf(choices ...Shape) Shape {
	forms := algo.Map(choices, Shape.Form)
	return Shape{form: strings.Join(forms, ", or "), read: func(r Recorded) (history.Value, *mismatch) {
		// The choice that got furthest into the value is most likely the one that was meant.
		closest := doesNotFit
		for i := range choices {
			normal, problem := choices[i].read(r)
			if problem == nil {
				return normal, nil
			}
			if len(problem.path) > len(closest.path) || closest == doesNotFit && problem.problem != "" {
				closest = problem
			}
		}
		return history.Absent, closest
	}}
}

// Word returns the shape of a string or keyword that is one of the words, in any letter case and with any punctuation
// between its parts. Its normal form is the string as it is given here. Words for yes, no and nothing are not for this
// function: they are in the table of answers.
func Word(words ...string) Shape {
	squeezed := algo.Map(words, opname.Squeeze)
	return Custom(`"`+strings.Join(words, `" or "`)+`"`, func(r Recorded) (history.Value, bool) {
		text, isText := r.Out.Str()
		at := slices.Index(words, text)
		if at < 0 {
			at = slices.Index(squeezed, opname.Squeeze(text))
		}
		if !isText || at < 0 {
			return history.Absent, false
		}
		return history.String(words[at]), true
	})
}

// The shapes of single values.
var (
	// Nothing is the input of an operation without an argument: no value, or null.
	Nothing = Shape{form: "nothing", read: func(r Recorded) (history.Value, *mismatch) {
		return ifValid(history.Absent, IsNil(r.Out))
	}}.Unlisted()

	// Anything is a value that the store treats as opaque. It is compared whole. Null is such a value.
	Anything = Shape{form: "a value", read: func(r Recorded) (history.Value, *mismatch) {
		return ifValid(r.Out, r.Out != history.Absent)
	}}

	// Null is null itself, and not a missing value.
	Null = Custom("null", func(r Recorded) (history.Value, bool) { return r.Out, r.Out == history.Null })

	// NotNull is an opaque value other than null.
	NotNull = Custom("a value, not null", func(r Recorded) (history.Value, bool) { return r.Out, !IsNil(r.Out) })

	// Irrelevant is any value, or none, in a place that cannot bear on the verdict.
	Irrelevant = Custom("anything, which is not used", func(Recorded) (history.Value, bool) {
		return history.Absent, true
	})

	// Integer is an integer of any size.
	Integer = Custom("an integer", func(r Recorded) (history.Value, bool) { return r.Out, IsInt(r.Out) })

	// Number is an integer that the store assigns, such as a revision or a token. It may be written as a string of
	// digits, as JavaScript clients and protobuf's JSON write 64-bit numbers. A number that a client stored may not,
	// since the store may tell 7 from "7".
	Number = Custom("an integer", func(r Recorded) (history.Value, bool) {
		number := Unquoted(r.Out)
		return number, IsInt(number)
	})

	// Position is a Number from 0 that fits an int64, such as an offset or a count.
	Position = Number.Where("a non-negative integer", func(number history.Value) bool {
		n, ok := number.Int64()
		return ok && n >= 0
	})

	// Text is a string.
	Text = Custom("a string", func(r Recorded) (history.Value, bool) {
		return r.Out, r.Out.Kind() == history.KindString
	})

	// Flag is yes or no, in any words of the table of answers. Its normal form is a boolean.
	Flag = Custom("true or false", func(r Recorded) (history.Value, bool) {
		result := history.ResultOf(r.Out)
		isYes := result == history.ResultSucceeded
		return history.Bool(isYes), isYes || result == history.ResultRefused
	})
)

// Int64 returns the integer in the normal form of a Position, or 0 for an optional one that was left out.
func Int64(position history.Value) int64 {
	n, _ := position.Int64()
	return n
}
