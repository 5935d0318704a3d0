package main

import (
	"fmt"
	"os"
	"path/filepath"

	"pinyon"
	"pinyon/engine/verify"
)

// placeProof refuses a proof that cannot be written, before a check is spent on
// it.
func (f *checkFlags) placeProof(files []string) error {
	if f.proof == "" {
		return nil
	}
	folder := filepath.Dir(f.proof)
	switch {
	case len(files) > 1:
		return usagef("--proof takes one history, got %d", len(files))
	case f.proof == "-":
		return usagef("--proof writes a file; - is none")
	case sameFile(f.proof, files[0]):
		return usagef("--proof %s would overwrite the history", f.proof)
	case isFolder(f.proof):
		return usagef("--proof %s is a folder; name a file", f.proof)
	case !isFolder(folder):
		return usagef("--proof %s: there is no folder %s", f.proof, folder)
	}
	return nil
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// writeProof writes the evidence for a verdict.
func writeProof(path string, r *pinyon.Result) error {
	p, err := r.Proof()
	if err != nil {
		return err
	}
	p.Producer = "pinyon " + version
	file, err := os.Create(path)
	if err != nil {
		return &status{exitFailure, fmt.Errorf("--proof: %w", err)}
	}
	err = verify.WriteFile(file, p)
	if closed := file.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return &status{exitFailure, fmt.Errorf("the proof could not be written: %w", err)}
	}
	return nil
}
