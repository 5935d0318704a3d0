package check

import (
	"fmt"
	"io"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/verify"
	"pinyon/internal/output"
)

// writeProof writes the evidence for a verdict.
func writeProof(path string, r *pinyon.Result) error {
	p, err := r.Proof()
	if err != nil {
		return err
	}
	p.Producer = "pinyon " + cli.Version
	err = output.Write(path, output.Proof, func(w io.Writer) error { return verify.WriteFile(w, p) })
	if err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("cannot write the proof: %w", err)}
	}
	return nil
}
