package modelprogram

// This file has the part of the protocol for a program that asks for its keys on demand. Package ondemand repeats a
// request until the program needs nothing more. Here each such request is a step like any other, whose state has only
// some keys, and whose next states have only the changes.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/jsonstate"
	"pinyon/internal/ondemand"
)

// The values of the field "keys" in a description.
const (
	separateKeys = "separate"
	sharedKeys   = "shared"
	keysOnDemand = "on-demand"
)

// noChanges is the next state of a step that changes no key.
const noChanges = "{}"

// isOneObject reports whether levels and oracles see all keys as one object.
func (d *description) isOneObject() bool { return d.keys == sharedKeys || d.keys == keysOnDemand }

// stepOnDemand is the OnDemand of spec.Remote.
func (p *Program) stepOnDemand(ctx context.Context, step spec.RemoteStep) (ondemand.Reply, error) {
	a, err := p.answerTo(ctx, step)
	if err != nil || a.needsKeys() {
		return ondemand.Reply{Need: a.need, NeedsAll: a.needsAll}, err
	}
	next, why := a.outcomesOf(step)
	return ondemand.Reply{Next: next, Why: why}, nil
}

// needsKeys reports whether the program has asked for keys, in place of taking the step.
func (a *answer) needsKeys() bool { return a.need != nil || a.needsAll }

// parseNeed reads a reply that has the field "need", whose value is need. outcome has the values of the fields with
// which a program takes a step.
func (d *description) parseNeed(reply, need string, outcome ...string) (a answer, err error) {
	switch {
	case d.keys != keysOnDemand:
		return a, fmt.Errorf(`replied %s, but only a program with "keys": "on-demand" in its description may ask `+
			"for keys", excerpt(reply))
	case slices.ContainsFunc(outcome, isGiven):
		return a, fmt.Errorf(`replied %s, which both asks for keys and takes the step. Reply with "need" alone, `+
			"and the request comes again with those keys", excerpt(reply))
	case need == `"all"`:
		return answer{needsAll: true}, nil
	}
	var names []string
	if need[0] == '[' {
		names = jsonstate.Items(need)
	}
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return name[0] != '"' }) {
		return a, fmt.Errorf(`replied %s, but "need" must be a list of one or more names of keys, each a string, `+
			`or else "all"`, excerpt(reply))
	}
	for i, quoted := range names {
		if names[i], err = decodeKey(quoted); err != nil {
			return a, fmt.Errorf("replied %s, but %w", excerpt(reply), err)
		}
	}
	slices.Sort(names)
	return answer{need: slices.Compact(names)}, nil
}

// isGiven reports whether a field has a value. Some languages write null for a field that is not set.
func isGiven(value string) bool { return value != "" && value != "null" }

// decodeKey returns the name of a key, given as a JSON string.
func decodeKey(quoted string) (string, error) {
	// Decoding puts this character in place of invalid UTF-8 and of half a surrogate pair, so two keys could become one.
	const replacement = "\uFFFD"
	name, _ := decodeString(quoted)
	replaced := strings.Count(name, replacement)
	if replaced > 0 && replaced > strings.Count(quoted, replacement)+strings.Count(strings.ToLower(quoted), `\ufffd`) {
		return "", fmt.Errorf("the name of the key %s is not valid Unicode; write binary names in hexadecimal",
			excerpt(quoted))
	}
	return name, nil
}

// sortKeys is sortState for an object of keys. It writes each name in one form, so that no key can occur twice.
func sortKeys(object string) (string, error) {
	if !strings.ContainsFunc(object, func(r rune) bool { return r == '\\' || r > '~' }) {
		return sortState(object)
	}
	members := jsonstate.Items(object)
	for i, member := range members {
		quoted, value := jsonstate.CutMember(member)
		name, err := decodeKey(quoted)
		if err != nil {
			return "", err
		}
		members[i] = history.String(name).Text() + ":" + value
	}
	return sortState("{" + strings.Join(members, ",") + "}")
}

// normalizeInitial returns a first state in the form in which the program gets it back. With keys on demand, the
// state must be an object.
func (d *description) normalizeInitial(state string) (string, error) {
	if d.keys == keysOnDemand {
		return sortKeys(state)
	}
	return sortState(state)
}

// normalizeNext is normalizeInitial for a state in the reply to a step.
func (d *description) normalizeNext(state string) (string, error) {
	if d.keys == keysOnDemand && state[0] != '{' {
		return "", errors.New(`with "keys": "on-demand", a state in a reply must be an object of the keys that ` +
			"change, which is {} if none does")
	}
	return d.normalizeInitial(state)
}

// checkNeed returns an error if the answer asks only for keys that the request has, and so would be repeated forever.
func (q *question) checkNeed() error {
	if q.hasAllKeys {
		return errors.New(`asked for more keys, although the request has "all": true. Its state then has every key ` +
			"that exists, so any other does not exist")
	}
	if q.answer.needsAll {
		return nil
	}
	sent := maps.Collect(ondemand.SplitObject(q.state))
	for _, name := range q.answer.need {
		if _, isSent := sent[name]; !isSent {
			return nil
		}
	}
	return fmt.Errorf("asked for %s, but the request has those keys already. A key whose value is null does not "+
		"exist; ask only for keys that the state has no field for", q.answer.neededKeys())
}

// neededKeys says which keys an answer asks for, for a message.
func (a *answer) neededKeys() string {
	switch {
	case a.needsAll:
		return "all keys"
	case a.need == nil:
		return "no keys"
	}
	quoted := algo.Map(a.need, func(name string) string { return history.String(name).Text() })
	return listOf(quoted)
}

// checkKeysOfRead returns an error unless each key in changes keeps the value that it has in the request.
func (q *question) checkKeysOfRead(changes string) error {
	if changes == noChanges {
		return nil
	}
	sent := maps.Collect(ondemand.SplitObject(q.state))
	for name, value := range ondemand.SplitObject(changes) {
		old, isSent := sent[name]
		if !isSent && !q.hasAllKeys || !sameValue(textOfKey(old), textOfKey(value)) {
			return fmt.Errorf(`lists this operation under "reads", but changed the key %s to %s`,
				excerpt(history.String(name).Text()), excerpt(textOfKey(value)))
		}
	}
	return nil
}

// textOfKey returns a value of ondemand.SplitObject as JSON.
func textOfKey(value any) string {
	if value == nil {
		return "null"
	}
	return value.(string)
}
