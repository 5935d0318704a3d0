package cmd

import (
	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/kvstores/catalog"
)

func (a *app) completionCommand() *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell"}
	return &cobra.Command{
		Use:   "completion SHELL",
		Short: "Print a completion script for bash, zsh, fish or powershell",
		Example: `  source <(pinyon completion bash)
  pinyon completion zsh > "${fpath[1]}/_pinyon"
  pinyon completion fish > ~/.config/fish/completions/pinyon.fish`,
		Args:              args(cobra.ExactArgs(1), "a shell name"),
		ValidArgsFunction: completeOne(func() []string { return shells }, noFile),
		RunE: func(cmd *cobra.Command, names []string) error {
			root := cmd.Root()
			switch names[0] {
			case "bash":
				return root.GenBashCompletionV2(a.Stdout, true)
			case "zsh":
				return root.GenZshCompletion(a.Stdout)
			case "fish":
				return root.GenFishCompletion(a.Stdout, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(a.Stdout)
			}
			return cli.Usagef("no completion for %q%s", names[0], cli.DidYouMean(names[0], shells, "expected bash, zsh, fish or powershell"))
		},
	}
}

// What a shell may offer besides the words of a completion.
const orFile, noFile = cobra.ShellCompDirectiveDefault, cobra.ShellCompDirectiveNoFileComp

// completeOne completes a first argument from a list. besides is orFile or noFile.
func completeOne(list func() []string, besides cobra.ShellCompDirective) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, noFile
		}
		return list(), besides
	}
}

// completeFlags completes the values of those flags of cmd that have names.
func (a *app) completeFlags(cmd *cobra.Command) {
	// These lists are made only when a shell asks for one, because every start of the program would pay for them.
	listed := func(words func() []string, directive cobra.ShellCompDirective) cobra.CompletionFunc {
		return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return words(), directive
		}
	}
	complete := map[string]cobra.CompletionFunc{
		"model":    listed(func() []string { return append(modelNames(), analysisNames()...) }, orFile),
		"level":    listed(func() []string { return append(levelNames(), cli.AllLevels) }, orFile),
		"oracle":   listed(func() []string { return append(oracleNames(), "none") }, orFile),
		"cluster":  listed(catalog.ClusterNames, orFile),
		"format":   listed(formatNames, noFile),
		"workload": listed(harness.Workloads, noFile),
	}
	for name, words := range complete {
		if cmd.Flags().Lookup(name) != nil {
			// It fails only for a flag that does not exist or is completed twice.
			_ = cmd.RegisterFlagCompletionFunc(name, words)
		}
	}
	for _, name := range []string{"keyed", "numeric", "nil-read", "ties", "order", "fail-cas", "sessions", "split", "engine", "expect", "color", "to", "network"} {
		if f := cmd.Flags().Lookup(name); f != nil {
			_ = cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(f.Value.(*cli.Choice).Words, noFile))
		}
	}
}
