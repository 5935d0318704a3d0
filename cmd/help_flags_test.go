package cmd

import (
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
)

// The help lists each flag once, and no heading has more flags than a reader takes in.
func TestHelpGroupsEveryFlag(t *testing.T) {
	for _, cmd := range (&app{&cli.Console{}}).command().Commands() {
		help := flagHelp(cmd)
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			listed := regexp.MustCompile(`(?m)^  (-., |    )--`+f.Name+` `).FindAllString(help, -1)
			if !f.Hidden && len(listed) != 1 || f.Hidden && listed != nil {
				t.Errorf("%s --help lists --%s %d times", cmd.Name(), f.Name, len(listed))
			}
		})
		if _, rest, ok := strings.Cut(help, "Other flags:"); ok {
			t.Errorf("%s: add these to commonFlags or flagGroups:%s", cmd.Name(), rest)
		}
		for section := range strings.SplitSeq(help, "\n\n") {
			if n := len(regexp.MustCompile(`(?m)^  (-., |    )--`).FindAllString(section, -1)); n > 20 {
				t.Errorf("%s has %d flags under one heading; give it a row of commonFlags", cmd.Name(), n)
			}
		}
	}
}

// A flag that takes a value shows a placeholder for it, which does not come from the flag's sentence.
func TestHelpShowsEveryValue(t *testing.T) {
	unused := maps.Clone(placeholders)
	for _, cmd := range (&app{&cli.Console{}}).command().Commands() {
		help := flagHelp(cmd)
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden || f.Value.Type() == "bool" {
				return
			}
			delete(unused, f.Name)
			delete(unused, cmd.Name()+" "+f.Name)
			value := placeholder(cmd, f)
			if value == "" || strings.Contains(f.Usage, "`") || !strings.Contains(help, "--"+f.Name+" "+value+" ") {
				t.Errorf("%s --%s: name its value in help_placeholders.go, and use no backquotes", cmd.Name(), f.Name)
			}
		})
	}
	if len(unused) > 0 {
		t.Errorf("these placeholders belong to no flag: %v", unused)
	}
}
