package cmd

// This file lays out the subcommands in "pinyon --help", grouped by the task that they serve. The usage template in
// root.go calls commandHelp.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// commandGroups lists every subcommand once, in the order of the help.
var commandGroups = []helpGroup{
	{title: "Check recorded histories", names: "check convert verify"},
	{title: "Test a store", names: "run sweep race proxy probe report merge schedule"},
	{title: "See what is built in", names: "levels models oracles stores faults"},
	{title: "Experiment and measure", names: "demo bench simulate store"},
	{title: "Other commands", names: "completion version"},
}

func init() { cobra.AddTemplateFunc("commandHelp", commandHelp) }

// commandHelp returns the text that lists the subcommands of root, each with its short description.
func commandHelp(root *cobra.Command) string {
	var sections []string
	for _, group := range commandGroups {
		section := group.title + ":"
		for name := range strings.FieldsSeq(group.names) {
			i := slices.IndexFunc(root.Commands(), func(c *cobra.Command) bool { return c.Name() == name })
			c := root.Commands()[i]
			section += fmt.Sprintf("\n  %-*s %s", c.NamePadding(), name, c.Short)
		}
		sections = append(sections, section)
	}
	return strings.Join(sections, "\n\n")
}
