package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run runs go test with args, and writes its report to out.
func run(args []string, out io.Writer) error {
	jsonAt := 0
	if len(args) >= 2 && args[0] == "-C" { // Go accepts -C only as the first flag
		jsonAt = 2
	}
	goTest := exec.Command("go", slices.Concat([]string{"test"}, args[:jsonAt], []string{"-json"}, args[jsonAt:])...)
	goTest.Stderr = os.Stderr
	events, err := goTest.StdoutPipe()
	if err != nil {
		return err
	}
	if err := goTest.Start(); err != nil {
		return err
	}
	results, readErr := readResults(events, out)
	_, _ = io.Copy(io.Discard, events) // after an error in reading, go test must not block on a full pipe
	if err := errors.Join(readErr, goTest.Wait()); err != nil {
		return fmt.Errorf("go test failed: %w", err)
	}
	return whatWasNotTested(results, runPattern(args))
}
