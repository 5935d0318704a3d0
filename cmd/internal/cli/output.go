package cli

// This file connects package output, which writes all files, to the console, to interrupts and to exit statuses.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"pinyon/internal/output"
)

// CheckOutputs is output.Check for a command whose arguments are the given files, directories of runs, or "-" for
// standard input. It skips an output that is named "-", which WriteTo takes for standard output.
func CheckOutputs(arguments []string, files ...output.File) error {
	inputs := slices.Clone(arguments)
	for _, argument := range arguments {
		if argument == "-" {
			inputs = append(inputs, "/dev/stdin")
		}
		for _, name := range []string{"history.jsonl", "history.edn", "history.jsonl.gz", "history.edn.gz"} {
			if path := filepath.Join(argument, name); IsFile(path) {
				inputs = append(inputs, path)
			}
		}
	}
	files = slices.DeleteFunc(slices.Clone(files), func(f output.File) bool { return f.Path == "-" })
	return Refused(output.Check(inputs, files...))
}

// Refused gives the status ExitUsage to an output.Refusal, and returns any other error as it is.
func Refused(err error) error {
	if _, isRefusal := errors.AsType[*output.Refusal](err); isRefusal {
		return &Status{ExitUsage, err}
	}
	return err
}

// WriteTo is output.Write, except that it writes to standard output if path is empty or "-", and gives up as soon as
// ctx is done.
func (c *Console) WriteTo(ctx context.Context, path string, kind output.Kind, write func(io.Writer) error) error {
	if path == "" || path == "-" {
		err := until(ctx, func() error { return write(c.Stdout) })
		if ctx.Err() != nil {
			return &Status{ExitUnknown, errors.New("interrupted: the output is incomplete")}
		}
		return err
	}
	err := output.Write(path, kind, func(w io.Writer) error { return until(ctx, func() error { return write(w) }) })
	if err != nil && ctx.Err() != nil {
		return &Status{ExitUnknown, fmt.Errorf("interrupted: %s was not written", path)}
	}
	return Refused(err)
}

// until runs f and returns its error, or that of ctx as soon as ctx is done; f may then go on until the program ends.
func until(ctx context.Context, f func() error) error {
	done := make(chan error, 1)
	go func() {
		defer func() {
			if r := recover(); r != nil {
				done <- fmt.Errorf("writing failed: %v", r)
			}
		}()
		done <- f()
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// WriteJSON writes v as one indented JSON document.
func WriteJSON(w io.Writer, v any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(v)
}
