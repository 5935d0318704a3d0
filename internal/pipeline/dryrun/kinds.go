package dryrun

// This file sorts the operations of a dry run into kinds, and finds an example of each. Two things set kinds apart:
// how an operation was recorded (its name, its status, and the forms of its input and its answer), and what the model
// made of it (meaning.go). The first only decides what is worth showing. It never decides a meaning.
//
// A history may have millions of steps. So lists are read as a history.Literal, since making a history.Value of each
// would take many times as long as a check.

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
// result of one kind of their steps. It says what all those values are like.
type slot struct {
	part     string
	verb     string              // of the steps, if part is stepPart
	hasData  bool                // some value is not in the table of answers
	variants map[string][]string // by type, the first few distinct details; see typeOf and sorter.detail
}

// slotsOfName has the slots of the operations with one name.
type slotsOfName struct{ byPart, byVerb map[string]*slot }

// ofPart returns the slot of any part but stepPart.
func (s *slotsOfName) ofPart(part string) *slot {
	at := s.byPart[part]
	if at == nil {
		at = &slot{part: part, variants: map[string][]string{}}
		s.byPart[part] = at
	}
	return at
}

// ofStep returns the slot of the steps with a verb.
func (s *slotsOfName) ofStep(verb string) *slot {
	at := s.byVerb[verb]
	if at == nil {
		at = &slot{part: stepPart, verb: verb, variants: map[string][]string{}}
		s.byVerb[verb] = at
	}
	return at
}

// recordedPart is a value at its slot. Any list that has elements is replaced by someList.
type recordedPart struct {
	*slot
	value history.Value
}

// operationKey and answerKey together identify a kind. The former is the same for all steps of a transaction.
type operationKey struct {
	name, model   string
	input, status string
	meaning       meaning
}

// answerKey is the form of an answer, with its slot.
type answerKey struct {
	*slot
	answer string
}

// kindTally counts the operations of a kind.
type kindTally struct {
	operationKey
	answerKey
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
	supplied valueSet
	slots    map[string]*slotsOfName
	// opsOnLine counts the operations that begin on the line of each example.
	opsOnLine map[filePosition]int

	parts []recordedPart // memory for answers
}

// valueSet is a set of values. Most are small integers, for which a list is much faster than a map.
type valueSet struct {
	hasInteger []bool
	others     map[history.Value]bool
}

// smallInteger returns the index of v in valueSet.hasInteger, if it belongs there.
func smallInteger(v history.Value) (index int, isSmall bool) {
	const limit = 1 << 24
	n, isInteger := v.Int64()
	return int(n), isInteger && n >= 0 && n < limit
}

func (s *valueSet) add(v history.Value) {
	n, isSmall := smallInteger(v)
	if !isSmall {
		s.others[v] = true
		return
	}
	if missing := n + 1 - len(s.hasInteger); missing > 0 {
		s.hasInteger = append(s.hasInteger, make([]bool, missing)...)
	}
	s.hasInteger[n] = true
}

func (s *valueSet) has(v history.Value) bool {
	if n, isSmall := smallInteger(v); isSmall {
		return n < len(s.hasInteger) && s.hasInteger[n]
	}
	return s.others[v]
}

// filePosition is a line of a file.
type filePosition struct {
	file *importers.WrittenFile
	line int32
}

// listKinds fills in d.out.Kinds.
func (d *dryRun) listKinds() {
	s := &sorter{
		h: d.Input.Raw, files: d.Options.Parse.Transcript.Files, meanings: d.newMeanings(),
		supplied: valueSet{others: map[history.Value]bool{}}, slots: map[string]*slotsOfName{},
	}
	ops := d.operationsToList(s.meanings)
	s.survey(ops)
	tallies := s.tally(ops)
	s.countOpsOnLines(tallies)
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
		input := s.h.InLiteral(i).Cursor()
		s.noteNextSupplied(&input)
	}
	for _, i := range ops {
		s.noteRecorded(s.input(i))
		for _, p := range s.answers(i) {
			s.noteRecorded(p)
		}
	}
}

// noteRecorded adds a value to what its slot knows.
func (s *sorter) noteRecorded(p recordedPart) {
	p.hasData = p.hasData || history.ResultOf(p.value) == history.ResultOther
	typ := typeOf(p.value)
	known := p.variants[typ]
	if len(known) > maxVariants {
		return
	}
	if detail := s.detail(p); detail != "" && !slices.Contains(known, detail) {
		p.variants[typ] = append(known, detail)
	}
}

// noteNextSupplied is noteSupplied for the next value of c, which it reads.
func (s *sorter) noteNextSupplied(c *history.Cursor) {
	if !c.Enter() {
		s.noteSupplied(c.Value())
		return
	}
	for c.More() {
		s.noteNextSupplied(c)
	}
}

// noteSupplied adds v and all that it contains to s.supplied.
func (s *sorter) noteSupplied(v history.Value) {
	if v == history.Null { // the input of each read has one, and it has no detail in any case
		return
	}
	if elements, isList := v.Elems(); isList {
		for _, e := range elements {
			s.noteSupplied(e)
		}
	} else if members, isObject := v.Members(); isObject {
		for _, m := range members {
			s.noteSupplied(m.Value)
		}
	} else {
		s.supplied.add(v)
	}
}

// tally counts the operations by kind. The result is in the order of report.DryRun.Kinds.
func (s *sorter) tally(ops []int) (tallies []*kindTally) {
	byOperation := map[operationKey]map[answerKey]*kindTally{}
	rank := map[[2]string]int{} // of each name with its model
	for _, i := range ops {
		key := operationKey{name: s.h.F(i), status: s.status(i)}
		key.model, key.meaning = s.meanings.of(i)
		answers := s.answers(i)
		if answers[0].part != stepPart {
			key.input = s.form(s.input(i))
		}
		byAnswer := byOperation[key]
		if byAnswer == nil {
			byAnswer = map[answerKey]*kindTally{}
			byOperation[key] = byAnswer
			if name := [2]string{key.name, key.model}; rank[name] == 0 {
				rank[name] = len(rank) + 1
			}
		}
		for _, p := range answers {
			answer := answerKey{p.slot, s.form(p)}
			t := byAnswer[answer]
			if t == nil {
				t = &kindTally{operationKey: key, answerKey: answer, example: i, size: len(answers), last: -1}
				byAnswer[answer] = t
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
	}
	algo.SortStableFunc(tallies, func(a, b *kindTally) int {
		return rank[[2]string{a.name, a.model}] - rank[[2]string{b.name, b.model}]
	})
	return tallies
}

// countOpsOnLines sets s.opsOnLine.
func (s *sorter) countOpsOnLines(tallies []*kindTally) {
	s.opsOnLine = map[filePosition]int{}
	isWanted := map[int32]bool{} // by line, in any file
	for _, t := range tallies {
		_, origin := s.origin(t.example)
		isWanted[origin.Line] = true
	}
	h := s.h.Whole()
	for i, origin := range h.Origins {
		if isWanted[origin.Line] {
			s.opsOnLine[filePosition{s.files[cmp.Or(h.FileOf(h.ID(i)), h.Path)], origin.Line}]++
		}
	}
}

// The values of slot.part.
const (
	inputPart      = "input"
	outputPart     = "output"
	unrecordedPart = "unrecorded"
	failurePart    = "failure"
	pendingPart    = "pending"
	stepPart       = "step"
)

// slotsOf returns the slots of operation i.
func (s *sorter) slotsOf(i int) *slotsOfName {
	slots := s.slots[s.h.F(i)]
	if slots == nil {
		slots = &slotsOfName{byPart: map[string]*slot{}, byVerb: map[string]*slot{}}
		s.slots[s.h.F(i)] = slots
	}
	return slots
}

// valueToSort returns the value of l, or someList for a list that has elements. All those have the same form.
func valueToSort(l history.Literal) history.Value {
	if len(l) > len("[]") && l[0] == '[' {
		return someList
	}
	return l.Value()
}

// input returns the input of operation i.
func (s *sorter) input(i int) recordedPart {
	return recordedPart{s.slotsOf(i).ofPart(inputPart), valueToSort(s.h.InLiteral(i))}
}

// answers returns what came back from operation i: its output or its error, or the result of each step of a
// transaction. The list is never empty, and is valid until the next call.
func (s *sorter) answers(i int) []recordedPart {
	s.parts = s.parts[:0]
	slots := s.slotsOf(i)
	switch outcome := s.h.Outcome(i); {
	case outcome != history.OK:
		part := failurePart
		if outcome == history.Info {
			part = pendingPart
		}
		p := recordedPart{slot: slots.ofPart(part)}
		if _, message, _ := s.h.Details(i); message != "" {
			p.value = history.String(message)
		}
		s.parts = append(s.parts, p)
	case s.h.NoOut(i):
		s.parts = append(s.parts, recordedPart{slot: slots.ofPart(unrecordedPart)})
	case !s.listSteps(i, slots):
		s.parts = append(s.parts[:0], recordedPart{slots.ofPart(outputPart), valueToSort(s.h.OutLiteral(i))})
	}
	return s.parts
}

// listSteps adds the result of each statement or step of operation i to s.parts. It reports false if the operation is
// no transaction, and may then have added some parts that mean nothing.
func (s *sorter) listSteps(i int, slots *slotsOfName) bool {
	if file, origin := s.origin(i); file != nil && file.Statements != nil {
		for _, line := range file.Statements[origin.Line] {
			row := file.Rows[line]
			// The cell may hold a whole SQL statement, so only its first word is taken.
			verb, _, _ := strings.Cut(row.Name, " ")
			s.parts = append(s.parts, recordedPart{slots.ofStep(verb), row.Result})
		}
		return len(s.parts) > 0
	}
	// A step is a list such as ["r", key, value]. A Jepsen history has no output if that repeats the input.
	input := s.h.InLiteral(i)
	asked := input.Cursor()
	if !asked.Enter() {
		return false
	}
	answered := cmp.Or(s.h.OutLiteral(i), input).Cursor()
	if !answered.Enter() {
		return false
	}
	for answered.More() {
		verb, result, isStep := readStep(&answered)
		if !isStep || asked.Literal() == "" {
			return false
		}
		s.parts = append(s.parts, recordedPart{slots.ofStep(verb), valueToSort(result)})
	}
	return len(s.parts) > 0 && !asked.More()
}

// readStep reads the next value of c as a step, which has a verb, one or more operands, and a result.
func readStep(c *history.Cursor) (verb string, result history.Literal, isStep bool) {
	if !c.Enter() {
		return "", "", false
	}
	verb, isText := c.Name()
	wordsAfterVerb := 0
	for c.More() {
		result = c.Literal()
		wordsAfterVerb++
	}
	return verb, result, isText && wordsAfterVerb >= 2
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

// typeOf returns the type of a recorded value in words.
func typeOf(v history.Value) string {
	switch v.Kind() {
	case history.KindAbsent:
		return noValue
	case history.KindNull, history.KindBool:
		return v.Text()
	case history.KindArray, history.KindSet:
		if v == emptyList || v == emptySet {
			return "an empty list"
		}
		return "a list"
	case history.KindObject, history.KindMap:
		return "an object"
	case history.KindInt, history.KindBigInt:
		return "an integer"
	case history.KindDecimal, history.KindRatio:
		return "a fraction"
	}
	return anyText
}

// detail describes a recorded value more exactly than typeOf, or returns "" if the value is evidently data.
func (s *sorter) detail(p recordedPart) string {
	v := p.value
	switch v.Kind() {
	case history.KindAbsent, history.KindNull, history.KindBool, history.KindArray, history.KindSet:
		return ""
	case history.KindObject, history.KindMap:
		members, _ := v.Members()
		fields := phrase.Join(members, ", ", func(m history.Member) string {
			if kind := m.Value.Kind(); kind == history.KindBool || kind == history.KindNull {
				return m.Key.Label() + ": " + m.Value.Text()
			}
			return m.Key.Label()
		})
		return "{" + fields + "}"
	}
	if p.part == inputPart || s.supplied.has(v) {
		return ""
	}
	return v.Text()
}

// noValue is the type of an input or an answer that was left out.
const noValue = "no value"

var (
	emptyList = history.Array()
	emptySet  = history.Set()
	someList  = history.Array(history.Null)
)

// form describes a recorded value: exactly if it may be a status, and otherwise by its type.
func (s *sorter) form(p recordedPart) string {
	typ := typeOf(p.value)
	isAnswer := p.part != inputPart && p.value != history.Absent
	if isAnswer && !p.hasData { // all answers at this slot are in the table
		return p.value.Text()
	}
	if variants := len(p.variants[typ]); variants > 0 && variants <= maxVariants {
		return cmp.Or(s.detail(p), typ)
	}
	// Even among many other texts, one that is in the table is probably a status.
	if isAnswer && typ == anyText && history.ResultOf(p.value) != history.ResultOther {
		return cmp.Or(s.detail(p), typ)
	}
	return typ
}

// describe returns report.OperationKind.Answer. withInput says that the kinds of this name differ in their inputs.
func (k *kindTally) describe(withInput bool) string {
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
		text = fmt.Sprintf("had a step %q", anomaly.Clip(k.verb, 40))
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
