package importers

// This file writes the steps of a transaction, for formats that do not record them as lists.

import "pinyon/engine/history"

// rowStep is one step of a transaction, which is written as [verb, key, value].
type rowStep struct {
	verb   string
	key    history.Value // for a scan, its range
	input  history.Value // the step's value in the transaction's input
	output history.Value // the step's value in the transaction's output
}

func readStep(key, found history.Value) rowStep {
	return rowStep{verb: "r", key: key, input: history.Null, output: found}
}

func writeStep(verb string, key, value history.Value) rowStep {
	return rowStep{verb: verb, key: key, input: value, output: value}
}

// setSteps gives transaction i of h its input and its output.
func setSteps(h *history.Raw, i int, steps []rowStep) {
	in := []byte("[")
	out := []byte("[")
	for _, s := range steps {
		in = appendStep(in, s.verb, s.key, s.input)
		out = appendStep(out, s.verb, s.key, s.output)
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
