package dryrun

// This file sorts the operations of a dry run into kinds, and finds an example of each. Two things set kinds apart:
// how an operation was recorded (its name, its status, and the forms of its input and its answer), and what the model
// made of it (meaning.go). The first only decides what is worth showing. It never decides a meaning.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/settings"
)

// maxVariants is how many answers of one type an operation may have for each to be a kind of its own. A few distinct
// answers are likely to be statuses, and many to be data.
const maxVariants = 4

// slot is a place at which values were recorded: the input, output or error of the operations with some name, or the
// result of one kind of their steps.
type slot struct{ name, part string }

// recordedPart is a value at its slot.
type recordedPart struct {
	slot
	value history.Value
}

// kindKey identifies a kind.
type kindKey struct {
	name, model   string
	input, status string
	part, answer  string
	meaning       meaning
}

// kindTally counts the operations of a kind.
type kindTally struct {
	kindKey
	count   int
	example int // the index of an operation
	size    int // its number of steps; a short transaction is the better example
	last    int // the operation that was counted last
}

// sorter sorts the operations of one history.
type sorter struct {
	h        *history.Raw
	files    map[string]*importers.WrittenFile
	meanings *meanings
	// supplied has the values that some operation had as its input, or inside it. As an answer, such a value is data.
	supplied map[history.Value]bool
	slots    map[slot]*slotValues
	// opsOnLine counts the operations that begin on each line of each file.
	opsOnLine map[filePosition]int
}

// filePosition is a line of a file.
type filePosition struct {
	file *importers.WrittenFile
	line int32
}

// slotValues is what all the values at a slot are like.
type slotValues struct {
	hasData  bool                // some value is not in the table of answers
	variants map[string][]string // by type, the first few distinct details; see typeAndDetail
}

// listKinds fills in d.out.Kinds.
func (d *dryRun) listKinds() {
	s := &sorter{
		h: d.Input.Raw, files: d.Options.Parse.Transcript.Files, meanings: d.newMeanings(),
		supplied: map[history.Value]bool{}, slots: map[slot]*slotValues{}, opsOnLine: map[filePosition]int{},
	}
	ops := d.operationsToList(s.meanings)
	s.survey(ops)
	tallies := s.tally(ops)
	inputs := map[string]string{} // by name, the form of its inputs, or "several"
	for _, t := range tallies {
		if other := inputs[t.name]; other == "" {
			inputs[t.name] = t.input
		} else if t.input != "" && t.input != other {
			inputs[t.name] = "several"
		}
	}
	for _, t := range tallies {
		kind := report.OperationKind{
			Name: t.name, Model: t.model, Count: t.count, Effect: t.meaning.effect, Meaning: t.meaning.text,
			Answer:  history.Readable(t.describe(inputs[t.name] == "several")),
			File:    s.h.FileOf(s.h.ID(t.example)),
			Written: s.written(t.example),
		}
		if kind.Model == d.out.Model { // --key has set the other keys apart, under a model of their own
			kind.Model = ""
		}
		kind.Key, kind.Decoded = s.meanings.decoded(t.example)
		d.out.Kinds = append(d.out.Kinds, kind)
	}
}

// operationsToList returns the indexes of all operations or, under Options.Key, of those on that key.
func (d *dryRun) operationsToList(m *meanings) (ops []int) {
	h := d.Input.Raw
	wanted, hasKey := "", false
	if d.Options.Key != nil && d.Subject != nil {
		wanted, hasKey = settings.FindKey(*d.Options.Key, d.Subject.View.KeyName)
	}
	for i := range h.Len() {
		if !hasKey || m.keyOf(i) == wanted {
			ops = append(ops, i)
		}
	}
	if n := h.Len() - len(ops); n > 0 {
		d.addUnused("operations", nil, "%d on other keys than %s (--key)", n, wanted)
	}
	return ops
}

// survey looks at all recorded values, so that form can tell statuses from data.
func (s *sorter) survey(ops []int) {
	for _, i := range ops {
		s.noteSupplied(s.h.In(i))
	}
	for i := range s.h.Whole().Len() {
		if h := s.h.Whole(); h.Origins != nil {
			s.opsOnLine[filePosition{s.files[cmp.Or(h.FileOf(h.ID(i)), h.Path)], h.Origins[i].Line}]++
		}
	}
	for _, i := range ops {
		for _, p := range append(s.answers(i), s.input(i)) {
			at := s.slots[p.slot]
			if at == nil {
				at = &slotValues{variants: map[string][]string{}}
				s.slots[p.slot] = at
			}
			at.hasData = at.hasData || history.ResultOf(p.value) == history.ResultOther
			typ, detail := s.typeAndDetail(p)
			if known := at.variants[typ]; detail != "" && len(known) <= maxVariants && !slices.Contains(known, detail) {
				at.variants[typ] = append(known, detail)
			}
		}
	}
}

// noteSupplied adds v and all that it contains to s.supplied.
func (s *sorter) noteSupplied(v history.Value) {
	if elements, isList := v.Elems(); isList {
		for _, e := range elements {
			s.noteSupplied(e)
		}
	} else if members, isObject := v.Members(); isObject {
		for _, m := range members {
			s.noteSupplied(m.Value)
		}
	} else {
		s.supplied[v] = true
	}
}

// tally counts the operations by kind. The result is in the order of report.DryRun.Kinds.
func (s *sorter) tally(ops []int) (tallies []*kindTally) {
	byKey := map[kindKey]*kindTally{}
	rank := map[[2]string]int{} // of each name with its model
	for _, i := range ops {
		key := kindKey{name: s.h.F(i), status: s.status(i)}
		key.model, key.meaning = s.meanings.of(i)
		answers := s.answers(i)
		if !strings.HasPrefix(answers[0].part, stepPart) {
			key.input = s.form(s.input(i))
		}
		for _, p := range answers {
			key.part = p.part
			key.answer = s.form(p)
			t := byKey[key]
			if t == nil {
				t = &kindTally{kindKey: key, example: i, size: len(answers), last: -1}
				byKey[key] = t
				tallies = append(tallies, t)
			}
			if t.last != i {
				t.last = i
				t.count++
			}
			if len(answers) < t.size {
				t.example = i
				t.size = len(answers)
			}
		}
		if name := [2]string{key.name, key.model}; rank[name] == 0 {
			rank[name] = len(rank) + 1
		}
	}
	algo.SortStableFunc(tallies, func(a, b *kindTally) int {
		return rank[[2]string{a.name, a.model}] - rank[[2]string{b.name, b.model}]
	})
	return tallies
}

// The values of slot.part. The last is followed by the name of the step.
const (
	inputPart      = "input"
	outputPart     = "output"
	unrecordedPart = "unrecorded"
	failurePart    = "failure"
	pendingPart    = "pending"
	stepPart       = "step "
)

// input returns the input of operation i.
func (s *sorter) input(i int) recordedPart {
	return recordedPart{slot{s.h.F(i), inputPart}, s.h.In(i)}
}

// answers returns what came back from operation i: its output or its error, or the result of each step of a
// transaction. The list is never empty.
func (s *sorter) answers(i int) []recordedPart {
	name := s.h.F(i)
	if outcome := s.h.Outcome(i); outcome != history.OK {
		p := recordedPart{slot: slot{name, failurePart}}
		if outcome == history.Info {
			p.part = pendingPart
		}
		if _, message, _ := s.h.Details(i); message != "" {
			p.value = history.String(message)
		}
		return []recordedPart{p}
	}
	if s.h.NoOut(i) {
		return []recordedPart{{slot: slot{name, unrecordedPart}}}
	}
	if steps := s.steps(i); len(steps) > 0 {
		return steps
	}
	return []recordedPart{{slot{name, outputPart}, s.h.Out(i)}}
}

// steps returns the result of each statement or step of operation i, or nil if it is no transaction.
func (s *sorter) steps(i int) (parts []recordedPart) {
	name := s.h.F(i)
	if file, origin := s.origin(i); file != nil && file.Statements != nil {
		for _, line := range file.Statements[origin.Line] {
			row := file.Rows[line]
			// The cell may hold a whole SQL statement, so only its first word is taken.
			verb, _, _ := strings.Cut(row.Name, " ")
			parts = append(parts, recordedPart{slot{name, stepPart + verb}, row.Result})
		}
		return parts
	}
	// A step is a list such as ["r", key, value]. A Jepsen history has no output if that repeats the input.
	asked, _ := s.h.In(i).Elems()
	answered, _ := cmp.Or(s.h.Out(i), s.h.In(i)).Elems()
	if len(asked) != len(answered) {
		return nil
	}
	for _, step := range answered {
		words, _ := step.Elems()
		if len(words) < 3 {
			return nil
		}
		verb, isText := words[0].Str()
		if !isText {
			return nil
		}
		parts = append(parts, recordedPart{slot{name, stepPart + verb}, words[len(words)-1]})
	}
	return parts
}

// status returns the word in the outcome column of a table for operation i, or "". That of a transaction is in its
// last row.
func (s *sorter) status(i int) string {
	file, origin := s.origin(i)
	if file == nil {
		return ""
	}
	line := max(origin.Line, origin.DoneLine)
	if lines := file.Statements[origin.Line]; lines != nil {
		line = lines[len(lines)-1]
	}
	return file.Rows[line].Status
}

// typeAndDetail returns the type of a recorded value in words, and a more exact description, or "" if the value is
// evidently data.
func (s *sorter) typeAndDetail(p recordedPart) (typ, detail string) {
	v := p.value
	switch v.Kind() {
	case history.KindAbsent:
		return noValue, ""
	case history.KindNull, history.KindBool:
		return v.Text(), ""
	case history.KindArray, history.KindSet:
		if v == emptyList || v == emptySet {
			return "an empty list", ""
		}
		return "a list", ""
	case history.KindObject, history.KindMap:
		members, _ := v.Members()
		fields := phrase.Join(members, ", ", func(m history.Member) string {
			if kind := m.Value.Kind(); kind == history.KindBool || kind == history.KindNull {
				return m.Key.Label() + ": " + m.Value.Text()
			}
			return m.Key.Label()
		})
		return "an object", "{" + fields + "}"
	case history.KindInt, history.KindBigInt:
		typ = "an integer"
	case history.KindDecimal, history.KindRatio:
		typ = "a fraction"
	default:
		typ = anyText
	}
	if p.part == inputPart || s.supplied[v] {
		return typ, ""
	}
	return typ, v.Text()
}

// noValue is the type of an input or an answer that was left out.
const noValue = "no value"

var emptyList, emptySet = history.Array(), history.Set()

// form describes a recorded value: exactly if it may be a status, and otherwise by its type.
func (s *sorter) form(p recordedPart) string {
	at := s.slots[p.slot]
	typ, detail := s.typeAndDetail(p)
	_, isText := p.value.Str()
	isInTable := p.part != inputPart && p.value != history.Absent && history.ResultOf(p.value) != history.ResultOther
	switch {
	case isInTable && (!at.hasData || isText && detail != ""):
		return p.value.Text()
	case detail != "" && len(at.variants[typ]) <= maxVariants:
		return detail
	}
	return typ
}

// describe returns report.OperationKind.Answer. withInput says that the kinds of this name differ in their inputs.
func (k kindKey) describe(withInput bool) string {
	answer := anomaly.Clip(k.answer, 60)
	var text string
	switch k.part {
	case outputPart:
		text = "returned " + answer
	case unrecordedPart:
		text = "completed without a recorded result"
	case failurePart:
		text = "failed" + withError(answer)
	case pendingPart:
		text = "got no definite answer" + withError(answer)
	default:
		text = fmt.Sprintf("had a step %q", anomaly.Clip(strings.TrimPrefix(k.part, stepPart), 40))
		if answer != noValue {
			text += " with " + answer
		}
	}
	if withInput && k.input != "" {
		text = "took " + anomaly.Clip(k.input, 60) + " and " + text
	}
	if k.status != "" {
		text += fmt.Sprintf(" (status %s)", anomaly.Clip(k.status, 40))
	}
	return text
}

// anyText is the form of a text whose content is not shown.
const anyText = "a text"

// withError returns the words for the form of an error message, to follow those for the outcome.
func withError(form string) string {
	switch form {
	case noValue:
		return ""
	case anyText:
		return ", with an error"
	}
	return ", with the error " + form
}

// origin returns the file of operation i, or nil if its text is not known, and the operation's place in it.
func (s *sorter) origin(i int) (*importers.WrittenFile, history.Origin) {
	if s.h.Origins == nil {
		return nil, history.Origin{}
	}
	return s.files[cmp.Or(s.h.FileOf(s.h.ID(i)), s.h.Path)], s.h.Origins[i]
}

// written returns the lines on which operation i was recorded. If it has none to itself, as in a file that is one long
// line, the result has the operation as it was imported.
func (s *sorter) written(i int) (written []report.WrittenLine) {
	file, origin := s.origin(i)
	if file == nil || s.opsOnLine[filePosition{file, origin.Line}] > 1 || file.Line(int(origin.Line)) == "" {
		text := strings.TrimSpace(s.h.F(i) + " " + s.h.In(i).Text())
		if out := s.h.Out(i); out != history.Absent {
			text += " = " + out.Text()
		}
		return []report.WrittenLine{{Text: anomaly.Clip(history.Readable(text), maxLineKept)}}
	}
	lines := file.Statements[origin.Line]
	if lines == nil {
		lines = []int32{origin.Line}
		if origin.DoneLine > 0 && origin.DoneLine != origin.Line {
			lines = append(lines, origin.DoneLine)
		}
	}
	for _, line := range lines {
		written = append(written, report.WrittenLine{Number: int(line), Text: recordAt(file, int(line))})
	}
	return written
}

// maxLineKept is how many characters of a line or of a decoded operation a dry run reports.
const maxLineKept = 2000

// recordAt returns the text of a line. If that opens an object without closing it, as in indented JSON, the lines up to
// the end of the object are joined to it.
func recordAt(file *importers.WrittenFile, line int) string {
	text := strings.TrimSpace(file.Line(line))
	isOpen := func() bool {
		return strings.HasPrefix(strings.TrimLeft(text, "[( "), "{") && strings.Count(text, "{") > strings.Count(text, "}")
	}
	for len(text) < maxLineKept && isOpen() && file.Line(line+1) != "" {
		line++
		text += " " + strings.TrimSpace(file.Line(line))
	}
	return anomaly.Clip(text, maxLineKept)
}
