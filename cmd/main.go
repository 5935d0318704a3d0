package cmd

// This file is the entry of the program. It registers the caller's definitions, connects the subcommands to the
// standard streams and to interrupts, and turns their outcome into an exit status.

import (
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// Main runs the command with the arguments of the process, and exits. The options add models, levels, oracles
// and protocols to the built-in ones:
//
//	func main() { cmd.Main(cmd.WithModel(jobQueue)) }
func Main(options ...Option) {
	for _, o := range options {
		if err := o.register(); err != nil {
			fmt.Fprintln(os.Stderr, "pinyon:", err)
			os.Exit(cli.ExitFailure)
		}
		// The plain pinyon command lacks this definition, so reports must name this program for repeating a check.
		cli.ProgramName = invocation()
	}
	os.Exit(execute(os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// invocation returns the shell command that starts this program again, for the command lines that reports
// print.
func invocation() string {
	// "go run" builds a temporary executable in a directory named go-build..., so name the package instead. Go has no
	// package path for a program that was run from a list of files.
	info, ok := debug.ReadBuildInfo()
	if ok && strings.Contains(os.Args[0], "go-build") && info.Path != "command-line-arguments" {
		return "go run " + phrase.ShellWord(info.Path)
	}
	return phrase.ShellWord(os.Args[0])
}

// execute runs one command line, without the program's name, and returns the exit status. It reports a panic as
// an internal error. If the environment variable PINYON_TRACE is set, that report includes the stack.
func execute(args []string, stdin io.Reader, stdout, stderr io.Writer) (code int) {
	stdout = &cli.WatchedOutput{Stream: stdout}
	console := &cli.Console{Stdin: stdin, Stdout: stdout, Stderr: stderr}
	defer func() {
		r := recover()
		// A model program may fail as late as while a report is written. An exit status of an error means that the
		// failure has been reported.
		if err := console.StopModel(); err != nil && code < cli.ExitUsage {
			code = console.Exit(err)
		} else if r != nil {
			fmt.Fprintf(stderr, "pinyon: internal error: %s\n", phrase.PrintableLines(redact.Strict(fmt.Sprint(r))))
			if os.Getenv("PINYON_TRACE") != "" {
				stderr.Write(debug.Stack())
			}
			code = cli.ExitFailure
		}
	}()
	ctx, stop := cli.Interruptible()
	defer stop()
	console.Context = ctx
	a := &app{Console: console}
	root := a.command(args...)
	root.SetArgs(append([]string{}, args...)) // given nil, cobra would use os.Args
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	return a.Finish(root.ExecuteContext(ctx)) // Finish prints the error, and returns its exit status
}

// app builds the subcommands, which all write to its console.
type app struct{ *cli.Console }
