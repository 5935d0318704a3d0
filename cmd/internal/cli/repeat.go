package cli

// This file has the starting points of the commands that Pinyon prints; see package commandline.

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/internal/commandline"
)

// Command returns a command of this program, without flags.
func Command(subcommand string, args ...string) commandline.Line {
	return commandline.Line{Command: ProgramName + " " + subcommand, Args: args}
}

// Given returns the whole command that cmd has parsed, apart from secrets.
func Given(cmd *cobra.Command) commandline.Line {
	line := Command(strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" "), cmd.Flags().Args()...)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			line = line.WithSwitch(f.Name, f.Value.String() == "true")
			return
		}
		for _, value := range Values(f) {
			line = line.With(f.Name, WithoutSecrets(f.Name, value))
		}
	})
	return line
}

// Values returns the value of a flag, or each of them if it may be repeated.
func Values(f *pflag.Flag) []string {
	if list, isList := f.Value.(cobra.SliceValue); isList {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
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
