package modelprogram

// This file has an operation as a program sees it, and writes the request for a step.

import (
	"cmp"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// call is the input of the model. It has only what the program is told, so operations with equal calls are
// interchangeable. It includes the result, so the model's output type only says that the operation completed.
type call struct {
	F                string
	key, in, process history.Value
	out              history.Value // Absent if none was recorded
	expected         history.Value // for a program that applies: out, with its numbers folded
	invoke, ret      int64
}

// inputOf is the Input of spec.Remote.
func inputOf(in any) any {
	c := *in.(*call)
	c.out = history.Absent
	c.expected = history.Absent
	return c
}

// foldNumbers returns the form in which results are compared. 1 and 1.0 are equal in it, because many languages do not
// let a program choose which of them to write.
func foldNumbers(v history.Value) history.Value {
	if v.Kind() == history.KindInt || !strings.Contains(v.Text(), ".0") {
		return v
	}
	return v.FoldNumbers()
}

// completion is the output of the model.
type completion struct{}

// result returns the result of c, or Absent if it is not known. An explanation may treat a completed operation as
// pending, so the engine has to say which it is.
func (c *call) result(completed bool) history.Value {
	if completed {
		return c.out
	}
	return history.Absent
}

// appendRequest appends the line that asks for a step.
func (d *description) appendRequest(line []byte, step spec.RemoteStep) []byte {
	c := step.In.(*call)
	if d.applies {
		line = append(line, `{"call":"apply","state":`...)
	} else {
		line = append(line, `{"call":"step","state":`...)
	}
	line = append(line, step.State...)
	if step.HasAllKeys {
		line = append(line, `,"all":true`...)
	}
	line = appendField(line, `,"f":`, history.String(c.F))
	line = appendField(line, `,"key":`, c.key)
	line = appendField(line, `,"in":`, cmp.Or(c.in, history.Null))
	if !d.applies {
		line = appendField(line, `,"out":`, c.result(step.Completed))
	}
	line = appendField(line, `,"process":`, c.process)
	if d.needsTimes {
		line = strconv.AppendInt(append(line, `,"invoke":`...), c.invoke, 10)
	}
	if d.needsTimes && step.Completed {
		line = strconv.AppendInt(append(line, `,"return":`...), c.ret, 10)
	}
	return append(line, "}\n"...)
}

// appendField appends a prefix and a value, unless the value is Absent.
func appendField(line []byte, prefix string, value history.Value) []byte {
	if value == history.Absent {
		return line
	}
	return appendValue(append(line, prefix...), value)
}

// text writes an operation for people. Proofs hold a digest of these texts, so the wording cannot change.
func text(c call, done *completion) string {
	words := c.F
	if c.key != history.Absent && c.key != history.Null {
		words += " " + c.key.Label()
	}
	if c.in != history.Absent && c.in != history.Null {
		words += " " + c.in.Label()
	}
	switch {
	case done == nil:
		return words + spec.NoResult
	case c.out != history.Absent:
		return words + " = " + c.out.Label()
	}
	return words
}

// Recorded gives the guided search the input and the result, in which it looks for values (see spec.ContentsOf).
func (c call) Recorded() (in, out any) { return plainValue(c.in), plainValue(c.out) }

// plainValue returns the integers and strings of v as Go values.
func plainValue(v history.Value) any {
	if n, ok := v.Int64(); ok {
		return n
	}
	if s, ok := v.Str(); ok {
		return s
	}
	elements, _ := v.Elems()
	parts := algo.Map(elements, plainValue)
	members, _ := v.Members()
	for _, member := range members {
		parts = append(parts, plainValue(member.Key), plainValue(member.Value))
	}
	if parts == nil {
		return nil
	}
	return parts
}
