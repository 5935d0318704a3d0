package cmd

// This file generates the manual's lists of commands, models and oracles from what the program itself prints.

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/manual"
	"pinyon/oracles"
)

func TestManualHasModels(t *testing.T) {
	var blocks []string
	// The first section has no built-in models, only those that a program has added.
	for _, section := range modelSections()[1:] {
		table := manual.Header("model", "what it describes")
		for _, row := range section.Rows {
			table += manual.Row(manual.Code(row[0]), row[1])
		}
		blocks = append(blocks, "**"+section.Title+"**\n", table)
	}
	manual.Generated(t, "models", blocks...)
}

func TestManualHasOracles(t *testing.T) {
	table := manual.Header("oracle", "what it does", "hints")
	for _, info := range oracles.Infos() {
		oracle, err := oracles.Lookup(info.Name)
		if err != nil {
			t.Fatal(err)
		}
		if len(oracle.Assumptions) == 0 {
			t.Errorf("%s states no assumptions", info.Name)
		}
		table += manual.Row(manual.Code(info.Name), firstSentence(info.Doc), manual.Code(info.Hints...))
	}
	manual.Generated(t, "oracles", table)
}

// commandsInManual are the commands whose flags the manual lists. The others are left to their --help.
var commandsInManual = strings.Fields("check run")

func TestManualHasCommands(t *testing.T) {
	root := (&app{&cli.Console{}}).command()
	var commands []*cobra.Command
	commandsWith := map[flagRow][]string{}
	contents := manual.Header("task", "commands")
	for _, group := range commandGroups {
		var links []string
		for name := range strings.FieldsSeq(group.names) {
			command, _, err := root.Find([]string{name})
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Contains(commandsInManual, name) {
				links = append(links, manual.Code(name))
				continue
			}
			commands = append(commands, command)
			links = append(links, fmt.Sprintf("[`%s`](#pinyon-%s)", name, name))
			for _, flag := range flagRows(command) {
				commandsWith[flag] = append(commandsWith[flag], name)
			}
		}
		contents += manual.Row(group.title, strings.Join(links, ", "))
	}
	blocks := []string{contents}
	for _, command := range commands {
		blocks = append(blocks, commandSection(command, commandsWith))
	}
	shared := "## Shared flags\n\n" + manual.Header("flag", "meaning", "commands")
	for _, flag := range slices.SortedFunc(maps.Keys(commandsWith), compareFlagRows) {
		if names := commandsWith[flag]; len(names) > 1 {
			shared += manual.Row(flag.syntax, flag.meaning, strings.Join(names, ", "))
		}
	}
	manual.Generated(t, "commands", append(blocks, shared)...)
}

// commandSection describes a command and its own flags. It only names the flags that other commands have too.
func commandSection(command *cobra.Command, commandsWith map[flagRow][]string) string {
	text := fmt.Sprintf("## %s\n\n`%s`\n\n%s.\n", command.CommandPath(), command.UseLine(), command.Short)
	var own string
	var shared []string
	for _, flag := range flagRows(command) {
		if len(commandsWith[flag]) > 1 {
			shared = append(shared, "--"+flag.name)
		} else {
			own += manual.Row(flag.syntax, flag.meaning)
		}
	}
	if own != "" {
		text += "\n" + manual.Header("flag", "meaning") + own
	}
	if shared != nil {
		text += "\n[Shared flags](#shared-flags): " + manual.Code(shared...) + ".\n"
	}
	return text
}

// flagRow is a flag as the manual shows it. Two commands share a flag if their rows are equal.
type flagRow struct{ name, syntax, meaning string }

func compareFlagRows(a, b flagRow) int {
	return slices.Compare([]string{a.name, a.syntax, a.meaning}, []string{b.name, b.syntax, b.meaning})
}

var pageInHelp = regexp.MustCompile(`docs/[\w/-]+\.md`)

// flagRows returns the visible flags of a command, sorted by name.
func flagRows(command *cobra.Command) (rows []flagRow) {
	escape := strings.NewReplacer("*", `\*`, "<", `\<`)
	command.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		if f.Name == "parallel" {
			f.DefValue = "one per CPU" // instead of the number that this machine has
		}
		// Let pflag word the flag, so that its value and its default appear as in --help.
		alone := pflag.NewFlagSet("", pflag.ContinueOnError)
		alone.AddFlag(forHelp(command, f))
		syntax, meaning, _ := strings.Cut(strings.TrimSpace(alone.FlagUsages()), "   ")
		meaning = escape.Replace(strings.Join(strings.Fields(meaning), " "))
		meaning = pageInHelp.ReplaceAllStringFunc(meaning, func(page string) string {
			return "[the manual](.." + strings.TrimPrefix(page, "docs") + ")"
		})
		rows = append(rows, flagRow{name: f.Name, syntax: manual.Code(syntax), meaning: meaning})
	})
	slices.SortFunc(rows, compareFlagRows)
	return rows
}
