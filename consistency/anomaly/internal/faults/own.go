package faults

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
	"pinyon/internal/reading"
)

// This file reads the notes in which Pinyon's own harness records actions, replacements, upgrades and faults of the
// disk. Unlike the notes of other tools, they have a known form. The name is the kind of fault. The detail is either
// the nodes, as in "[n1 n2]", or an object with the fields "nodes", "effect" and, for an action, "action".

// actionNote is the name of a note about an action, such as a compaction. An action is part of a store's normal work,
// so it is not among the faults that Read returns.
const actionNote = "action"

// ownDetail is the detail of one of the harness's notes.
type ownDetail struct {
	nodes          []string
	action, effect string
}

// readOwnDetail returns false if v has neither of the harness's forms.
func readOwnDetail(v history.Value) (d ownDetail, ok bool) {
	if text, isString := v.Str(); isString {
		d.nodes = strings.Fields(strings.Trim(text, "[]"))
		return d, strings.HasPrefix(text, "[") && len(d.nodes) > 0
	}
	members, _ := v.Members()
	for _, m := range members {
		switch reading.Spelling(m.Key) {
		case "nodes":
			d.nodes = plainNames(m.Value)
		case "action":
			d.action = reading.Spelling(m.Value)
		case "effect":
			d.effect = reading.Spelling(m.Value)
			ok = true
		}
	}
	return d, ok && len(d.nodes) > 0
}

// withEffect adds the effect, if there is one, to the description of a fault or an action.
func (d ownDetail) withEffect(text string) string {
	if d.effect == "" {
		return text
	}
	return fmt.Sprintf("%s (%s)", text, d.effect)
}

// ownFault returns the description and the nodes of a fault that the harness has noted. For any other note, the
// description is "".
func ownFault(note history.Note) (text string, nodes []string) {
	format := faultkind.Lookup(note.Name).Explanation
	detail, ok := readOwnDetail(note.Detail)
	if format == "" || !ok {
		return "", nil
	}
	return detail.withEffect(strings.ReplaceAll(format, "{nodes}", nodeList(detail.nodes))), detail.nodes
}

// ownAction returns the description of an action that the harness has noted, or "" for any other note.
func ownAction(note history.Note) string {
	if note.Name != actionNote {
		return ""
	}
	detail, ok := readOwnDetail(note.Detail)
	if !ok || detail.action == "" {
		return ""
	}
	return detail.withEffect(detail.action + " on " + nodeList(detail.nodes))
}

// SayLastAction returns a sentence about the last action that began before the last of the calls ended, or "". The
// damage that an action does may show much later, so the two need not overlap.
func SayLastAction(calls []Call, notes []history.Note) string {
	end := int64(-history.Never)
	for _, c := range calls {
		end = max(end, c.Invoke, c.End)
	}
	text, began := "", int64(-history.Never)
	for _, note := range notes {
		if note.From > end || note.From < began {
			continue
		}
		if action := ownAction(note); action != "" {
			text = action
			began = note.From
		}
	}
	if text == "" {
		return ""
	}
	return fmt.Sprintf("The last maintenance action up to that point was %s.", phrase.Printable(text))
}
