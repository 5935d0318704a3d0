package propose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/commandline"
	"pinyon/internal/phrase"
	"pinyon/models"
)

// Draft is a way to read a table.
type Draft struct {
	Map, Model, Level, Init string
	Answers                 string
	// Notes has a sentence for each guess that the user should confirm.
	Notes []string
	// Choices has the answers that this draft gives to the questions that the log leaves open.
	Choices []Choice
	// MayHide says what the draft leaves unchecked, so that a pass cannot be trusted. MayExcuse says what it ignores
	// that could explain a violation.
	MayHide, MayExcuse []string
}

// OnlyRelaxes reports whether d is the other draft with an unknown initial value, and so allows all that it does.
func (d Draft) OnlyRelaxes(other Draft) bool {
	return d.Init == "unknown" && d.Map == other.Map && d.Model == other.Model && d.Level == other.Level &&
		d.Answers == other.Answers && slices.Equal(d.MayHide, other.MayHide)
}

// Choice is an open question, and one answer to it. An answer names the flags that give it.
type Choice struct {
	Question string
	Answers  []string
	Chosen   int
}

// Given is what the user has said about the table with flags other than --map.
type Given struct {
	Model, Level string
	Hints        []string // the hints that the oracles read
	// Custom is the model, if that is not built in.
	Custom       *models.Entry
	HasInit      bool
	MeasuresTime bool // the verdict may depend on lengths of time, as with a bound on staleness
	InOrder      bool // each row ended before the next one began
}

// maxDrafts limits the combinations of answers that are tried.
const maxDrafts = 96

// maxColumns limits the width of a table, since a draft compares each column with the others.
const maxColumns = 2000

// errImpossible ends a draft that the log itself refutes. Any other error is a question or a deadEnd.
var errImpossible = errors.New("its guess cannot be right")

// deadEnd is an error that asks the user nothing, so no answer will lead to a draft.
type deadEnd struct{ error }

func (d deadEnd) Unwrap() error { return d.error }

func deadEndf(format string, args ...any) error { return deadEnd{fmt.Errorf(format, args...)} }

// IsDeadEnd reports whether an error of Drafts is no question that a flag could answer.
func IsDeadEnd(err error) bool { return errors.As(err, new(deadEnd)) }

// Drafts returns the ways to read a table, the likeliest first. If there is none, the error says what is in the way.
func (l *Log) Drafts(given Given) ([]Draft, error) {
	if l.question != nil {
		return nil, l.question
	}
	if len(l.sample.Columns) > maxColumns {
		return nil, deadEndf("the table has more than %d columns; name those of an operation with --map", maxColumns)
	}
	drafts, err := l.draftsWith(given, false)
	if err != nil {
		// A document with several fields that change is one value.
		if drafts, wholeErr := l.draftsWith(given, true); wholeErr == nil {
			return drafts, nil
		}
	}
	return drafts, err
}

// draftsWith makes a draft for each combination of answers. If one of them raises a further question, the drafts cannot
// be compared, and the error asks it, or asks which is right.
func (l *Log) draftsWith(given Given, wholeValues bool) (drafts []Draft, err error) {
	var answers []int
	var unfinished *Draft
	for range maxDrafts {
		t := newTable(l, given, answers)
		t.wholeValues = wholeValues
		switch draftErr := t.draft(); {
		case draftErr == nil:
			drafts = append(drafts, t.out)
		case errors.Is(draftErr, errImpossible):
			err = cmp.Or(err, draftErr)
		case unfinished == nil:
			unfinished = &t.out
			err = draftErr
		}
		if answers = nextAnswers(t.out.Choices); answers == nil {
			break
		}
	}
	switch {
	case drafts == nil:
		return nil, err
	case unfinished != nil:
		return nil, fmt.Errorf("the log can be read in several ways. %s", drafts[0].Difference(*unfinished))
	case answers != nil:
		return nil, fmt.Errorf("it has too many readings to compare. %s", drafts[0].Difference(drafts[len(drafts)-1]))
	}
	return drafts, nil
}

// nextAnswers goes on to the next answer of the last question that has one. It returns nil if there is none.
func nextAnswers(made []Choice) []int {
	for i, choice := range slices.Backward(made) {
		if choice.Chosen+1 < len(choice.Answers) {
			return append(algo.Map(made[:i], func(c Choice) int { return c.Chosen }), choice.Chosen+1)
		}
	}
	return nil
}

// draft gives the cells their roles. Each step takes cells that the later ones then leave alone.
func (t *table) draft() error {
	for _, step := range []func() error{
		t.takeStatedColumns, t.skipOtherRows, t.pairRows, t.findOperationColumn, t.findTimes, t.groupRows,
		t.setStatedRoles, t.findProcess, t.takeStatedRequest, t.findKeys, t.findConditions, t.findValues,
		t.findOtherRoles, t.readStatuses, t.findVersions, t.doubtVerbs, t.chooseModel, t.chooseInitialValue,
		t.askForHints, t.askAboutRetries, t.doubtFixedValues, t.doubtSharedKeys, t.findNode, t.accountForLeftovers,
		t.assignOperations, t.assignStatuses,
	} {
		if err := step(); err != nil {
			return err
		}
	}
	if !slices.ContainsFunc(t.assignments, func(a string) bool { return strings.HasPrefix(a, "outcome=") }) {
		t.assignWords("end", t.plainResponses...) // otherwise the reader would take them for outcomes
	}
	t.assignSpellings()
	t.keepStatedValues()
	t.out.Map = t.mapping()
	return nil
}

// choose returns the index of the answer that this draft gives to a question. The likeliest answer comes first.
// Each answer must name a flag or an assignment with which the question is not asked again.
func (t *table) choose(question string, answers ...string) int {
	if len(answers) == 1 {
		return 0
	}
	made := t.out.Choices
	if at := slices.IndexFunc(made, func(c Choice) bool { return c.Question == question }); at >= 0 {
		return made[at].Chosen
	}
	choice := Choice{Question: question, Answers: answers}
	if len(made) < len(t.answers) {
		choice.Chosen = t.answers[len(made)]
	}
	t.out.Choices = append(made, choice)
	return choice.Chosen
}

// assignOperations maps the names of the operations, and the columns that have a role in them.
func (t *table) assignOperations() error {
	var skipped []string
	for _, op := range t.operations {
		switch {
		case op.is("skip"):
			skipped = append(skipped, op.name)
		case op.is(customVerb): // it keeps its name
		// The reader knows these statements by their own names.
		case t.family == transactions && t.isSQL, t.isControl(op) && importers.StatementName(op.name) == op.verb:
		// Only a mapping can ask for exists.
		case op.verb != op.name, op.is("exists"):
			t.assignWords("op."+op.name, op.verb)
		}
	}
	t.assignWords("skip", skipped...)
	for _, role := range roles {
		if !t.isSQL || role != "key" && role != "in" {
			t.assignByOperation(role)
		}
	}
	return nil
}

// assignByOperation maps the columns that the operations have in a role. It uses one assignment for all operations that
// it suits, and one such as out.get= for each of the others.
func (t *table) assignByOperation(role string) {
	var common []string
	for _, candidate := range t.checked() {
		columns := candidate.columns[role]
		disturbs := func(op *operation) bool {
			return op.columns[role] == nil && slices.ContainsFunc(columns, func(c string) bool {
				// A single word is also the first word of its cell.
				return slices.ContainsFunc(op.rows, func(r *row) bool {
					return r.shows(c) || isPositional(c) && r.shows(c[:strings.LastIndex(c, ".")])
				})
			})
		}
		// An empty cell is a value too, so inputs and outputs are always mapped one by one.
		if common == nil && role != "in" && role != "out" && !slices.ContainsFunc(t.checked(), disturbs) {
			common = columns
		}
	}
	t.assign(role, common...)
	for _, op := range t.checked() {
		if !slices.Equal(op.columns[role], common) {
			t.assign(role+"."+op.name, op.columns[role]...)
		}
	}
}

// assign adds name=a+b to the mapping, unless there are no columns.
func (t *table) assign(name string, columns ...string) {
	columns = slices.DeleteFunc(slices.Clone(columns), func(c string) bool { return c == "" })
	if len(columns) > 0 {
		t.mapped = append(t.mapped, columns...)
		t.assignments = append(t.assignments, assignment(name, "+", columns))
	}
}

// take is assign for a role that is the same in all rows. The columns can then have no other. A join that the
// user has stated is taken whole.
func (t *table) take(name string, columns ...string) {
	if stated := t.stated.columns(name); len(stated) > 1 && columns[0] != "" {
		columns = stated
	}
	t.assign(name, columns...)
	for _, column := range columns {
		t.taken[column] = true
	}
}

// assignWords adds name=a|b to the mapping, unless there are no words.
func (t *table) assignWords(name string, words ...string) {
	if len(words) > 0 {
		t.assignments = append(t.assignments, assignment(name, "|", words))
	}
}

func assignment(name, separator string, values []string) string {
	return escape(name) + "=" + phrase.Join(values, separator, escape)
}

var escape = strings.NewReplacer(`\`, `\\`, ",", `\,`, "|", `\|`, "+", `\+`, "=", `\=`).Replace

// inMap returns advice to add an assignment to the mapping, quoted so that a shell expands nothing.
func inMap(name string, columns ...string) string {
	return phrase.ShellWord(assignment(name, "+", columns)) + " in --map"
}

// remark adds a sentence to one of the lists of the draft.
func remark(list *[]string, format string, args ...any) {
	*list = algo.AppendNew(*list, fmt.Sprintf(format, args...))
}

// Command returns the command given, with the flags of the draft. The draft's mapping includes the user's.
func (d Draft) Command(given commandline.Line) commandline.Line {
	line := given.WithDefault("model", d.Model).WithDefault("level", d.Level)
	line = line.WithDefault("init", d.Init).WithDefault("answer", d.Answers)
	return line.Without("map").With("map", d.Map)
}

// Advice returns the text that proposes the draft to the user of the command given.
func (d Draft) Advice(given commandline.Line) string {
	text := "  " + phrase.Printable(d.Command(given).String()) +
		"\n\nThe flags are a guess from the names and the cells, and a wrong guess gives a wrong verdict.\n" +
		"Before you trust one, or use them for another file, check with --dry-run what each row is taken to mean."
	notes := slices.Clone(d.Notes)
	for _, c := range d.Choices {
		notes = append(notes, fmt.Sprintf("%s Assumed: %s.", c.Question, c.Answers[c.Chosen]))
	}
	for _, doubt := range slices.Concat(d.MayHide, d.MayExcuse) {
		doubt, _, _ = strings.Cut(doubt, ". ") // the rest says how to settle it
		notes = append(notes, "This does not change the verdict here, but might for another file: "+doubt+".")
	}
	return text + phrase.Join(notes, "", func(note string) string { return "\n  - " + phrase.Printable(note) })
}

// Difference returns the first question that two drafts answer differently, with all its answers.
func (d Draft) Difference(other Draft) string {
	for i, c := range d.Choices {
		if i < len(other.Choices) && other.Choices[i].Chosen != c.Chosen {
			return c.Question + " Either " + strings.Join(c.Answers, ", or ")
		}
	}
	return ""
}
