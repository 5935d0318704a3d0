package views

// This file checks the evidence of a pass a second time. The gate (package question) calls it before it
// accepts the verdict, so that a bug in this package gives "unknown" rather than a wrong pass.

import (
	"fmt"

	"pinyon/engine/spec"
)

// Confirm checks the sources that come with a pass. Each entry of saw says that the operation Op
// read from the operation Write, or from the initial value. Confirm returns nil if, by the model,
// each source is on the same key and wrote the value that was read, and each read of a value has a source.
//
// It does not check the orders of single processes, which were checked when they were found. Nor
// does it check that the level allows each source; that is left to package verify.
func (p Problem) Confirm(saw []spec.SawEdge) error {
	if len(saw) == 0 {
		return nil
	}
	v := p.View
	m, err := p.Machine(v)
	if err != nil {
		return err
	}
	tokens := spec.CapabilitiesOf(m).Tokens
	hasSource := make([]bool, v.N)
	for _, e := range saw {
		hasSource[e.Op] = true
		// This is the initial value of the key.
		written := tokens.Held(m.Init(v.Key[e.Op]))
		if e.Write != initially {
			written = spec.ValueLeft(tokens, e.Write)
		}
		// sees returns the value that the operation read.
		if written != sees(tokens, v, e.Op) || e.Write != initially && v.Key[e.Write] != v.Key[e.Op] {
			return fmt.Errorf("operation %d did not find what operation %d wrote", e.Op, e.Write)
		}
	}
	for x := range int32(v.N) {
		if v.Read[x] && !hasSource[x] && sees(tokens, v, x) >= 0 {
			return fmt.Errorf("operation %d has no source", x)
		}
	}
	return nil
}
