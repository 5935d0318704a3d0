package cmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
)

// topics are pages of help that belong to no subcommand.
func topics() []*cobra.Command {
	return []*cobra.Command{
		{Use: "exit-codes", Short: "What the exit statuses mean", Long: exitCodesText},
		{Use: "formats", Short: "History formats and their defaults", Long: formatsText()},
	}
}

const exitCodesText = `All commands use the same exit statuses:

   0  consistent, or the verdict matches --expect
   1  violation; in a run, also a node that crashed or a store that did not recover
   2  unknown: the check ran out of time or memory, or was interrupted
   3  vacuous: the check tested nothing, because no result could have been wrong,
      or because hints or timestamps were missing
  64  usage error
  65  malformed history, oracle, level, model or proof
  66  unreadable file
  70  the test could not be carried out, as when a store does not start or a
      request of the file fails; or an internal error

Unknown and vacuous never count as a pass. With several files, an error in one
does not stop the others from being checked. The status is then the first of
70, 64, 66, 65, 1, 2, 3 and 0 that applies to any file.

If you interrupt run, it stops the load and checks what it has recorded. If it
has recorded nothing, the status is 2. If you interrupt sweep or bench, it skips
the remaining cases, and exits with 2 instead of 0 or 3.

With --expect VERDICT, the status is 0 if every file has that verdict. Otherwise
it is 2 for unknown, 3 for vacuous and 1 for any other verdict. --expect does
not change the status of an error, a crash or a store that did not recover.`

func formatsText() string {
	var b strings.Builder
	b.WriteString("The format is detected from the content; --format overrides it. Files may be UTF-8, or\n" +
		"UTF-16 with a byte order mark, and compressed with gzip, bzip2 or zip; \"-\" is\n" +
		"standard input. For a Pinyon run, a Jepsen or Maelstrom store or an etcd robustness\n" +
		"report, pass the directory.\n")
	b.WriteString("A zip archive must hold one file, or just one history, named like history.edn.\n\n")
	for _, f := range importers.Formats() {
		fmt.Fprintf(&b, "  %-16s %s\n", f.Name, f.Doc)
	}
	b.WriteString("\nDefaults, unless a flag or the header overrides them:\n\n")
	fmt.Fprintf(&b, "  %-16s %-6s %-11s %-9s %-9s %s\n", "", "order", "ties", "nil-read", "fail-cas", "initial value")
	for _, f := range importers.Formats() {
		d := f.Defaults
		initial, ties := "the model's", d.Ties.String()
		if d.Initial != history.Absent {
			initial = d.Initial.Text()
		}
		if d.Order == history.ByLine {
			ties = "-"
		}
		fmt.Fprintf(&b, "  %-16s %-6s %-11s %-9s %-9s %s\n", f.Name, d.Order, ties, d.NilRead, d.FailCas, initial)
	}
	b.WriteString("\nThe columns are the flags --order, --ties, --nil-read, --fail-cas and --init, which\n" +
		"pinyon check --help explains. With the order \"file\", the order of the lines counts\n" +
		"and timestamps do not, because recorded times may run backwards.\n")
	b.WriteString("\n" + table.MappingText + "\n")
	b.WriteString("\nSee docs/reference/file-formats.md for the native format, and\n" +
		"docs/reference/log-formats.md for the others.")
	return b.String()
}

// helpCommand is cobra's, but for words that are no command: those are errors.
func (a *app) helpCommand(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND|TOPIC]",
		Short: "Show help for a command or topic",
		Example: `  pinyon help check
  pinyon help exit-codes`,
		RunE: func(_ *cobra.Command, words []string) error {
			target, rest, err := root.Find(words)
			switch {
			case err != nil || len(words) > 0 && target == root:
				return unknownCommand(root, words[0])
			case len(rest) > 0:
				return cli.Usagef("%q is not a subcommand of %s; see %s --help", rest[0], target.Name(), target.CommandPath())
			}
			target.InitDefaultHelpFlag()
			return target.Help()
		},
		ValidArgsFunction: completeOne(func() []string { return commandNames(root) }, noFile),
	}
}
