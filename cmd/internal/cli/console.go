package cli

// This file defines the Console, through which every subcommand talks to the user. Results go to standard
// output (see also Print and PrintLine in terminal.go), and all other messages to standard error.

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// Console is the standard streams of one execution of the program, and its interrupt signal. Tests supply
// buffers as the streams.
type Console struct {
	Context        context.Context // is cancelled by the first Ctrl-C or SIGTERM
	Stdin          io.Reader
	Stdout, Stderr io.Writer

	model        *harness.ModelProgram // nil unless StartModel has started one
	modelCommand string                // its command line
	modelName    string                // the result of StartModel
}

// WatchedOutput is a standard output that remembers its first error, for Console.Finish.
type WatchedOutput struct {
	Stream io.Writer
	err    atomic.Pointer[error]
}

// Write writes to the stream.
func (w *WatchedOutput) Write(data []byte) (int, error) {
	n, err := w.Stream.Write(data)
	if err != nil {
		w.err.CompareAndSwap(nil, &err)
	}
	return n, err
}

// outputError returns the first error of writing to c.Stdout, or nil.
func (c *Console) outputError() error {
	if watched, ok := c.Stdout.(*WatchedOutput); ok && watched.err.Load() != nil {
		return *watched.err.Load()
	}
	return nil
}

// FileOf returns the file to which w writes, if it is one.
func FileOf(w io.Writer) (file *os.File, ok bool) {
	if watched, isWatched := w.(*WatchedOutput); isWatched {
		w = watched.Stream
	}
	file, ok = w.(*os.File)
	return file, ok
}

// Say writes a message to standard error, after the prefix "pinyon:". It hides secrets, shows recorded values in
// their readable form, and escapes control characters.
func (c *Console) Say(format string, args ...any) {
	// Readable turns the values of a Jepsen history back from Pinyon's JSON encoding, as {"$kw":"r"} into :r.
	text := history.Readable(redact.Strict(fmt.Sprintf(format, args...)))
	fmt.Fprintln(c.Stderr, "pinyon:", phrase.PrintableLines(text))
}

// Warn prints the assumptions on which the verdict of a check rests. They go to standard error whatever the
// flags, so that a script that reads only the exit status still shows them in its log.
func (c *Console) Warn(result *report.Input) {
	for _, line := range result.WarningLines() {
		fmt.Fprintln(c.Stderr, redact.Strict(line))
	}
}

// CountWithVerb returns the start of a sentence about n things: "1 run was" or "2 runs were" for the noun
// "run".
func CountWithVerb(n int, noun string) string {
	if n == 1 {
		return "1 " + noun + " was"
	}
	return phrase.Count(n, noun) + " were"
}
