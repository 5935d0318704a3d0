package modelprogram

// This file has the fields of a description that say what the operations do, and turns them into a history.Effect.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// effectFields are the names of those fields.
var effectFields = []string{"reads", "reads_whole", "deletes", "unnumbered", "refusable"}

// selection is the value of such a field.
type selection []selector

// selector stands for the operations with the name f and, unless out is Absent, with that result.
type selector struct {
	f   string
	out history.Value
}

// has reports whether s includes an operation. out is Absent if its result is not known.
func (s selection) has(f string, out history.Value) bool {
	return slices.ContainsFunc(s, func(one selector) bool {
		return one.f == f && (one.out == history.Absent || one.out == out)
	})
}

// names reports whether s includes some calls of f.
func (s selection) names(f string) bool {
	return slices.ContainsFunc(s, func(one selector) bool { return one.f == f })
}

// mayHave is like has, but takes an unknown result for any.
func (s selection) mayHave(f string, out history.Value) bool {
	return s.has(f, out) || out == history.Absent && s.names(f)
}

// setEffects fills d from the values of effectFields, as JSON.
func (d *description) setEffects(values []string) error {
	for i, target := range []*selection{&d.reads, &d.readsWhole, &d.deletes, &d.unnumbered, &d.refusable} {
		field := effectFields[i]
		if !isGiven(values[i]) {
			continue
		}
		*target = parseSelection(values[i])
		if *target == nil {
			return fmt.Errorf(`%q must be a list of names, or of objects such as {"f": "cas", "out": false}`, field)
		}
		if d.reads == nil {
			return fmt.Errorf(`%q needs "reads" too`, field)
		}
	}
	for _, one := range d.readsWhole {
		if !d.reads.mayHave(one.f, one.out) {
			return fmt.Errorf(`"reads_whole" has %q, which "reads" lacks`, one.f)
		}
	}
	for _, one := range slices.Concat(d.deletes, d.unnumbered, d.refusable) {
		if d.isRead(one.f, one.out) {
			return fmt.Errorf(`"deletes", "unnumbered" and "refusable" are for writes, and "reads" has %q`, one.f)
		}
	}
	return nil
}

// parseSelection reads the value of one of effectFields. It returns nil if that is malformed.
func parseSelection(text string) selection {
	list, err := history.ParseValue(text)
	if err != nil || list.Kind() != history.KindArray {
		return nil
	}
	parsed := selection{}
	elements, _ := list.Elems()
	for _, element := range elements {
		name := element
		out := element.Get("out")
		if members, _ := element.Members(); len(members) == 2 && out != history.Absent {
			name = element.Get("f")
		}
		f, isString := name.Str()
		if !isString {
			return nil
		}
		parsed = append(parsed, selector{f: f, out: out})
	}
	return parsed
}

// isRead reports whether an operation changes nothing. out is Absent if its result is not known.
func (d *description) isRead(f string, out history.Value) bool { return d.reads.has(f, out) }

// effect is the Effect of the model.
func (d *description) effect(c call, done *completion) history.Effect {
	out := c.result(done != nil)
	if d.isRead(c.F, out) {
		seesWhole := d.readsWhole.has(c.F, out)
		return history.Effect{SeesWhole: seesWhole, SeesPart: d.readsWhole != nil && !seesWhole}
	}
	return history.Effect{
		Removal:      d.removal(c, out),
		Incidental:   d.unnumbered.mayHave(c.F, out),
		MayBeRefused: d.mayBeRefused(c.F, out),
	}
}

// removal says whether a write with the result out removes its object.
func (d *description) removal(c call, out history.Value) history.Removal {
	namesNoPart := !d.isOneObject() && (c.in == history.Absent || c.in == history.Null)
	switch {
	case d.deletes.mayHave(c.F, out):
		return history.Removes
	case d.deletes != nil:
		return history.Keeps
	case strings.EqualFold(c.F, "delete") && namesNoPart:
		return history.Removes
	}
	return history.MayRemove
}

// mayBeRefused reports whether the result of a write may stand for a refusal. By default any data may, unless the
// program has named the refusals of that operation under reads.
func (d *description) mayBeRefused(f string, out history.Value) bool {
	if d.refusable != nil {
		return d.refusable.mayHave(f, out)
	}
	acknowledges := out == history.Absent || out == history.Null || out == history.True || out == history.String("ok")
	return !acknowledges && !d.reads.names(f)
}
