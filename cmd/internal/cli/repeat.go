package cli

// This file has the starting points of the commands that Pinyon prints; see package commandline.

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/harness"
	"pinyon/internal/commandline"
)

// Command returns a command of this program, without flags.
func Command(subcommand string, args ...string) commandline.Line {
	return commandline.Line{Command: ProgramName + " " + subcommand, Args: args}
}

// Given returns the whole command that cmd has parsed, apart from secrets in the arguments of a model program.
func Given(cmd *cobra.Command) commandline.Line {
	line := Command(strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" "), cmd.Flags().Args()...)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case isList:
			line = line.With(f.Name, list.GetSlice()...)
		case f.Name == "model-command":
			line = line.With(f.Name, harness.Redact(f.Value.String()))
		case f.Value.Type() == "bool":
			line = line.WithSwitch(f.Name, f.Value.String() == "true")
		default:
			line = line.With(f.Name, f.Value.String())
		}
	})
	return line
}

// notRepeated are the flags that only say when and where a verdict is delivered.
var notRepeated = []string{
	"json", "html", "as", "explain", "verbose", "color", "expect", "fail-fast", "workers", "proof", "junit", "debug",
	"quiet", "counterexample", "follow",
}

// Repeat returns a command that asks the question of given again, about args.
func Repeat(given commandline.Line, subcommand string, args ...string) commandline.Line {
	line := given.Without(notRepeated...)
	line.Command = Command(subcommand).Command
	line.Args = args
	return line
}
