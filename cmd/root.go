package cmd

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/internal/algo"
	"pinyon/internal/commandline"
	"pinyon/internal/lazyregexp"
)

// command builds the tree of subcommands. If the words of a command line begin with one, it saves the time for the others.
func (a *app) command(words ...string) *cobra.Command {
	showVersion := false
	root := &cobra.Command{
		Use: "pinyon",
		Short: "Pinyon is a consistency checker for distributed systems. It checks recorded\n" +
			"histories of operations, and tests stores under injected faults.",
		Example: `  pinyon check history.jsonl                                 # check a recorded history
  pinyon check history.edn --model cas-register --init 0     # the same for a Jepsen history
  pinyon run --store kvraft --faults isolate-leader          # test a built-in store under faults
  pinyon run --cluster my-store.yaml --faults chaos          # test your own store
  pinyon help run                                            # learn more about a command`,
		SilenceErrors: true, // exit says them, once
		SilenceUsage:  true,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(cmd, args[0])
			}
			return nil
		},
		PersistentPreRun: func(cmd *cobra.Command, _ []string) {
			cli.LearnSecrets(cmd)
			a.ExplainCommaInBound(cmd)
			cmd.SetContext(commandline.NewContext(cmd.Context(), cli.Given(cmd)))
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if showVersion {
				a.printVersion()
				return nil
			}
			cmd.SetOut(a.Stderr)
			cmd.Help()
			return &cli.Status{Code: cli.ExitUsage}
		},
	}
	root.Flags().BoolVar(&showVersion, "version", false, "print the version")
	root.SetHelpTemplate(helpTemplate)
	root.SetUsageTemplate(usageTemplate)
	root.SetFlagErrorFunc(flagError)
	// commandGroups says where each of these appears in the help.
	builders := map[string]func() *cobra.Command{
		"check": a.checkCommand, "convert": a.convertCommand, "verify": a.verifyCommand, "run": a.runCommand,
		"sweep": a.sweepCommand, "probe": a.probeCommand, "report": a.reportCommand, "race": a.raceCommand,
		"proxy": a.proxyCommand, "merge": a.mergeCommand, "schedule": a.scheduleCommand, "levels": a.levelsCommand,
		"models": a.modelsCommand, "oracles": a.oraclesCommand, "stores": a.storesCommand, "faults": a.faultsCommand,
		"demo": a.demoCommand, "bench": a.benchCommand, "simulate": a.simulateCommand, "store": a.storeCommand,
		"completion": a.completionCommand, "version": a.versionCommand,
	}
	if len(words) > 0 && builders[words[0]] != nil {
		root.AddCommand(builders[words[0]]())
		return root
	}
	for _, build := range builders {
		root.AddCommand(build())
	}
	root.AddCommand(target.AdapterCommands()...)
	root.AddCommand(topics()...)
	root.SetHelpCommand(a.helpCommand(root))
	return root
}

// The help of a command: what it is, examples first, then words, then flags.
const helpTemplate = `{{with .Short}}{{.}}

{{end}}{{with .Example}}Examples:
{{.}}

{{end}}{{with .Long}}{{trimTrailingWhitespaces .}}
{{end}}{{if or .Runnable .HasSubCommands}}{{if .Long}}
{{end}}{{.UsageString}}{{end}}`

const usageTemplate = `Usage:{{if .HasAvailableSubCommands}}
  {{.CommandPath}} COMMAND{{else}}
  {{.UseLine}}{{end}}{{if .HasAvailableSubCommands}}

{{commandHelp .}}{{end}}{{if .HasAvailableLocalFlags}}

{{flagHelp .}}{{end}}{{if .HasHelpSubCommands}}

More help:{{range .Commands}}{{if .IsAdditionalHelpTopicCommand}}
  {{.Root.Name}} help {{rpad .Name 11}} {{.Short}}{{end}}{{end}}{{end}}
`

// commandNames lists the subcommands and the topics of help.
func commandNames(root *cobra.Command) []string {
	isListed := func(c *cobra.Command) bool { return c.IsAvailableCommand() || c.IsAdditionalHelpTopicCommand() }
	return algo.Map(algo.Filter(root.Commands(), isListed), (*cobra.Command).Name)
}

// unknownCommand is the error about a word that is no subcommand.
func unknownCommand(root *cobra.Command, word string) error {
	return cli.Usagef("unknown command %q%s", word, cli.DidYouMean(word, commandNames(root), "pinyon help lists them"))
}

// The messages of pflag about a flag that there is not: --name, or the letters
// of -name.
var (
	unknownFlag    = lazyregexp.New(`^unknown flag: --(.*)$`)
	unknownLetters = lazyregexp.New(`^unknown shorthand flag: '.+' in -(.*)$`)
)

// flagError makes every error of the flags one of usage.
func flagError(cmd *cobra.Command, err error) error {
	if errors.Is(err, pflag.ErrHelp) {
		return err
	}
	dashes, m := "--", unknownFlag().FindStringSubmatch(err.Error())
	if m == nil {
		dashes, m = "-", unknownLetters().FindStringSubmatch(err.Error())
	}
	if m == nil {
		return cli.Usagef("%s", err)
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	word, _, _ := strings.Cut(m[1], "=")
	return cli.Usagef("unknown flag %s%s%s", dashes, word, cli.DidYouMean("--"+word, names, cmd.CommandPath()+" --help lists them"))
}

// args wraps cobra's checks of the number of arguments into errors of usage.
func args(check cobra.PositionalArgs, want string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return cli.Usagef("%s takes %s, got %d; see %s --help", cmd.CommandPath(), want, len(args), cmd.CommandPath())
		}
		return refuseSecretURLs(cmd, args)
	}
}

// argsBesideCluster is args for a command that has the flag --cluster. It first looks for a cluster file that was
// given without the flag.
func argsBesideCluster(check cobra.PositionalArgs, want string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, arguments []string) error {
		if err := target.RefuseClusterFile(arguments); err != nil {
			return err
		}
		return args(check, want)(cmd, arguments)
	}
}
