package ingest

// This file writes the steps of a transaction, for formats that do not record them as lists.

import "pinyon/engine/history"

// RowStep is one step of a transaction, which is written as [verb, key, value].
type RowStep struct {
	Verb   string
	Key    history.Value // for a scan, its range
	Input  history.Value // the step's value in the transaction's input
	Output history.Value // the step's value in the transaction's output
}

// ReadStep returns the step that reads a key and finds a value.
func ReadStep(key, found history.Value) RowStep {
	return RowStep{Verb: "r", Key: key, Input: history.Null, Output: found}
}

// WriteStep returns a step whose value is the same in the input and in the output.
func WriteStep(verb string, key, value history.Value) RowStep {
	return RowStep{Verb: verb, Key: key, Input: value, Output: value}
}

// SetSteps gives transaction i of h its input and its output.
func SetSteps(h *history.Raw, i int, steps []RowStep) {
	in := []byte("[")
	out := []byte("[")
	for _, s := range steps {
		in = appendStep(in, s.Verb, s.Key, s.Input)
		out = appendStep(out, s.Verb, s.Key, s.Output)
	}
	h.SetIn(i, history.Literal(append(in, ']')))
	h.SetOut(i, history.Literal(append(out, ']')))
}

// appendStep appends [f, key, v] to b, which is a JSON array without its closing bracket.
func appendStep(b []byte, f string, key, v history.Value) []byte {
	if len(b) > 1 {
		b = append(b, ',')
	}
	b = history.String(f).AppendText(append(b, '['))
	b = key.AppendText(append(b, ','))
	return append(v.AppendText(append(b, ',')), ']')
}
