package modelprogram

// This file reads a program's replies. It is strict, since a misspelled field or a stray line that is ignored could
// change a verdict. The text of each error continues a sentence whose subject is the program.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/jsonstate"
)

// description is the reply to the call describe.
type description struct {
	name    string
	initial string // the state, as JSON
	keys    string // separateKeys, sharedKeys, keysOnDemand, or "" if the program does not say

	// These say what the operations do. Each is nil if the program does not say.
	reads, readsWhole, deletes, unnumbered, refusable selection

	needsProcess, needsTimes bool
	applies                  bool // it gets the call apply in place of step
	takesBatches             bool
	acceptsEditedStates      bool
}

// answer is the reply to the call step or apply.
type answer struct {
	next []string // the possible states, as JSON; with keys on demand, only their changes
	why  string   // why there is none; may be ""
	err  string   // if not "", the program cannot judge the step

	out      history.Value // the result of apply, with its numbers folded
	outBytes int           // the memory that out keeps in use

	// These say which keys the program needs before it can take the step. The names are sorted.
	need     []string
	needsAll bool
}

// maxFields is the number of fields that a description may have. An answer has fewer.
const maxFields = 12

// compactObject returns a line, which must be a JSON object, without the spaces between its tokens.
func compactObject(line []byte) (string, error) {
	var compact bytes.Buffer
	if json.Compact(&compact, line) != nil || compact.Bytes()[0] != '{' {
		return "", fmt.Errorf("wrote %s, which is not one JSON object. Standard output is only for replies, "+
			"each on one line; print anything else to standard error", excerpt(string(line)))
	}
	return compact.String(), nil
}

// fieldsOf returns the values of the fields with the given names, as JSON, or "" for those that a compact reply lacks.
func fieldsOf(reply string, names ...string) (values [maxFields]string, err error) {
	for _, member := range jsonstate.Items(reply) {
		name, value := jsonstate.CutMember(member)
		i := slices.Index(names, name[1:len(name)-1])
		if i < 0 {
			return values, fmt.Errorf("replied %s, with the unknown field %s; expected only %s",
				excerpt(reply), excerpt(name), strings.Join(names, ", "))
		}
		if values[i] != "" {
			return values, fmt.Errorf("replied %s, which has the field %s twice", excerpt(reply), name)
		}
		values[i] = value
	}
	return values, nil
}

// decodeField decodes the value of an optional field into target, and reports whether it has the right type.
func decodeField(value string, target any) bool {
	return value == "" || json.Unmarshal([]byte(value), target) == nil
}

// parseAnswers reads the reply to the line that appendBatch wrote, and fills in the answers of batch.
func (d *description) parseAnswers(line []byte, batch []question) error {
	parse := d.parseAnswer
	if d.applies {
		parse = d.parseResult
	}
	reply, err := compactObject(line)
	if err != nil {
		return err
	}
	if len(batch) == 1 {
		batch[0].answer, err = parse(reply)
		return err
	}
	fields, err := fieldsOf(reply, "replies")
	if err != nil {
		return err
	}
	var replies []string
	if strings.HasPrefix(fields[0], "[") {
		replies = jsonstate.Items(fields[0])
	}
	if len(replies) != len(batch) || slices.ContainsFunc(replies, func(r string) bool { return r[0] != '{' }) {
		return fmt.Errorf(`replied %s, but "replies" must be a list of %d objects, one for each step of the batch`,
			excerpt(reply), len(batch))
	}
	for i := range batch {
		// Without the copy, one state that is kept would keep the whole line in memory.
		batch[i].answer, err = parse(strings.Clone(replies[i]))
		if err != nil {
			return err
		}
	}
	return nil
}

// parseAnswer reads the compact reply to a step.
func (d *description) parseAnswer(reply string) (a answer, err error) {
	fields, err := fieldsOf(reply, "next", "why", "error", "need")
	if err != nil {
		if _, notResult := fieldsOf(reply, "state", "out"); notResult == nil {
			err = fmt.Errorf(`%w. To reply with "state" and "out", add "applies": true to the description`, err)
		}
		return a, err
	}
	next := fields[0]
	need := fields[3]
	var isWhyValid, isErrorValid bool
	a.why, isWhyValid = decodeString(fields[1])
	a.err, isErrorValid = decodeString(fields[2])
	switch {
	case !isWhyValid || !isErrorValid:
		return a, fmt.Errorf(`replied %s, but "why" and "error" must be strings`, excerpt(reply))
	case a.err != "":
		return a, nil
	case isGiven(need):
		return d.parseNeed(reply, need, next)
	case !strings.HasPrefix(next, "["):
		return a, fmt.Errorf(`replied %s, but "next" must be a list of states: [STATE] if the step is possible, `+
			"and [] if not", excerpt(reply))
	}
	a.next = jsonstate.Items(next)
	for i, state := range a.next {
		if a.next[i], err = d.normalizeNext(state); err != nil {
			return a, fmt.Errorf("replied %s, but %w", excerpt(reply), err)
		}
	}
	return a, nil
}

// parseResult reads the compact reply to apply.
func (d *description) parseResult(reply string) (a answer, err error) {
	fields, err := fieldsOf(reply, "state", "out", "error", "need")
	if err != nil {
		return a, fmt.Errorf(`%w, since its description has "applies": true`, err)
	}
	state := fields[0]
	out := fields[1]
	need := fields[3]
	var isErrorValid bool
	a.err, isErrorValid = decodeString(fields[2])
	switch {
	case !isErrorValid:
		return a, fmt.Errorf(`replied %s, but "error" must be a string`, excerpt(reply))
	case a.err != "":
		return a, nil
	case isGiven(need):
		return d.parseNeed(reply, need, state, out)
	case state == "" && d.keys == keysOnDemand:
		return a, fmt.Errorf(`replied %s, but "state" is missing; it has the keys that the operation changes, and `+
			"is {} if there are none", excerpt(reply))
	case state == "":
		return a, fmt.Errorf(`replied %s, but "state" is missing; it is the state after the operation, even if `+
			"nothing has changed", excerpt(reply))
	case out == "":
		return a, fmt.Errorf(`replied %s, but "out" is missing; it is the result of the operation, or null if `+
			"that returns nothing", excerpt(reply))
	}
	state, err = d.normalizeNext(state)
	if err != nil {
		return a, fmt.Errorf("replied %s, but %w", excerpt(reply), err)
	}
	result, err := history.ParseValue(out)
	if err != nil {
		return a, fmt.Errorf(`replied %s, but "out" is not a value that a history can have: %w`, excerpt(reply), err)
	}
	// The result is held twice: as a Value, and in the reply, of which the state may be a part.
	return answer{next: []string{state}, out: foldNumbers(result), outBytes: 2 * len(out)}, nil
}

// sortState returns a state in the form in which the program gets it back.
func sortState(state string) (string, error) {
	sorted, err := jsonstate.SortMembers(state)
	if err != nil {
		return "", fmt.Errorf("its state %w, so the model would see only one of the values. The fields of a JSON object "+
			"are strings; if the model uses numbers as keys, convert them, as with str(key)", err)
	}
	return sorted, nil
}

// decodeString is decodeField for a string. It allocates nothing if the field is missing or has no escapes.
func decodeString(value string) (string, bool) {
	if value == "" {
		return "", true
	}
	if value[0] == '"' && !strings.Contains(value, `\`) && utf8.ValidString(value) {
		return value[1 : len(value)-1], true
	}
	var text string
	ok := decodeField(value, &text)
	return text, ok
}

// parseDescription reads the reply to describe.
func parseDescription(reply []byte) (d description, err error) {
	text, err := compactObject(reply)
	if err != nil {
		return d, err
	}
	names := []string{"name", "initial", "keys", "needs", "batches", "accepts_edited_states", "applies"}
	fields, err := fieldsOf(text, append(names, effectFields...)...)
	if err != nil {
		return d, err
	}
	err = d.set(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], fields[6])
	if err == nil {
		err = d.setEffects(fields[len(names):])
	}
	if err != nil {
		return d, fmt.Errorf("replied %s, but %w", excerpt(string(reply)), err)
	}
	return d, nil
}

// set fills d from the values of its fields, as JSON.
func (d *description) set(name, initial, keys, needs, batches, acceptsEditedStates, applies string) error {
	if !decodeField(name, &d.name) || !regexp.MustCompile(`^[\w.-]+$`).MatchString(d.name) {
		return errors.New(`"name" must be a string of letters, digits, "-", "_" and "."`)
	}
	if !decodeField(keys, &d.keys) || d.keys != "" && d.keys != separateKeys && !d.isOneObject() {
		return errors.New(`"keys" must be "separate", "on-demand" or "shared"`)
	}
	if d.keys == keysOnDemand && !strings.HasPrefix(initial, "{") {
		return errors.New(`with "keys": "on-demand", "initial" must be an object with a field for each key that ` +
			"exists at the start, which is {} if none does")
	}
	if initial == "" {
		return errors.New(`"initial" is missing; it is the first state, which may be null`)
	}
	var err error
	if d.initial, err = d.normalizeInitial(initial); err != nil {
		return err
	}
	var needed []string
	isUnknown := func(word string) bool { return word != "process" && word != "times" }
	if !decodeField(needs, &needed) || slices.ContainsFunc(needed, isUnknown) {
		return errors.New(`"needs" must be a list of "process", "times" or both`)
	}
	d.needsProcess = slices.Contains(needed, "process")
	d.needsTimes = slices.Contains(needed, "times")
	if !decodeField(applies, &d.applies) {
		return errors.New(`"applies" must be true or false`)
	}
	if !decodeField(batches, &d.takesBatches) {
		return errors.New(`"batches" must be true or false`)
	}
	if !decodeField(acceptsEditedStates, &d.acceptsEditedStates) {
		return errors.New(`"accepts_edited_states" must be true or false`)
	}
	return nil
}
