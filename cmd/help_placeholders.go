package cmd

// This file names the values of flags in --help, such as FILE in "--html FILE". The library pflag would take that
// placeholder from a backquoted word in the flag's description, which forces each sentence to contain it.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// placeholders maps the name of a flag to the name of its value. Numbers and durations need no entry.
var placeholders = map[string]string{
	"answer":         "OP:RESULT=MEANING,...",
	"as":             "FORMAT",
	"baseline":       "FILE",
	"bind":           "ADDRESS",
	"bug":            "NAME",
	"clock-error":    "TIME",
	"cluster":        "FILE",
	"color":          "WHEN",
	"counterexample": "FILE",
	"dir":            "DIR",
	"endpoint":       "URL",
	"engine":         "NAME",
	"expect":         "VERDICT",
	"fail-cas":       "RULE",
	"sessions":       "OWNER",
	"faults":         "FAULTS",
	"format":         "FORMAT",
	"html":           "FILE",
	"id":             "NAME",
	"ignore":         "NAMES",
	"image":          "IMAGE",
	"init":           "JSON",
	"junit":          "FILE",
	"key":            "KEY",
	"keyed":          "MODE",
	"level":          "LEVEL",
	"listen":         "ADDRESS",
	"map":            "NAME=COLUMN,...",
	"max-history":    "SIZE",
	"max-memory":     "SIZE",
	"max-staleness":  "BOUND",
	"metrics":        "ADDRESS",
	"mix":            "OP=WEIGHT,...",
	"model":          "MODEL",
	"model-command":  "PROGRAM",
	"network":        "KIND",
	"nil-read":       "MEANING",
	"numeric":        "RULE",
	"on":             "SCHEDULER",
	"one":            "JSON",
	"ignore-table":   "NAME",
	"only":           "TEXT",
	"option":         "NAME=VALUE",
	"oracle":         "ORACLE",
	"order":          "SOURCE",
	"out":            "DIR",
	"peer":           "NAME=ADDRESS",
	"proof":          "FILE",
	"record":         "DIR",
	"allow":          "CODE",
	"require":        "CONDITION",
	"rival":          "PROGRAM",
	"sbatch":         "OPTIONS",
	"schedule":       "FILE",
	"server":         "PATH",
	"shard":          "I/N",
	"split":          "WHEN",
	"store":          "NAME",
	"suggest":        "HISTORY",
	"target":         "PROGRAM",
	"ties":           "RULE",
	"to":             "FORMAT",
	"try":            "HISTORY",
	"url":            "URL",
	"volume":         "NAME",
	"workload":       "NAME",

	// In these subcommands, the flag takes another kind of value.
	"convert out":     "FILE",
	"demo store":      "NAMES",
	"probe require":   "NAMES",
	"race only":       "A+B",
	"race proxy":      "PORT",
	"schedule faults": "PROFILE",
	"stores cluster":  "NAME",
	"sweep faults":    "PROFILES",
	"sweep out":       "OUT",
	"sweep seeds":     "FROM-TO",
	"sweep store":     "NAMES",
}

// placeholder returns the name of the value of f, which is a flag of cmd. It is empty if f takes no value.
func placeholder(cmd *cobra.Command, f *pflag.Flag) string {
	switch f.Value.Type() {
	case "bool":
		return ""
	case "duration":
		return "TIME"
	case "int", "int64", "uint64", "float64":
		return "N"
	}
	return cmp.Or(placeholders[cmd.Name()+" "+f.Name], placeholders[f.Name])
}

// forHelp returns a copy of f that pflag prints with its placeholder and its default. The copy is only for printing.
func forHelp(cmd *cobra.Command, f *pflag.Flag) *pflag.Flag {
	shown := &pflag.Flag{Name: f.Name, Shorthand: f.Shorthand, Usage: f.Usage, Hidden: f.Hidden}
	shown.Value = shownValue(placeholder(cmd, f))
	value := strings.Trim(f.DefValue, "[]") // pflag puts a list in brackets
	if !slices.Contains([]string{"", "0", "0s", "false"}, value) {
		shown.Usage += " (default: " + value + ")"
	}
	return shown
}

// shownValue is a placeholder in the form of a pflag.Value, whose type pflag prints after the name of the flag.
type shownValue string

func (v shownValue) Type() string   { return string(v) }
func (shownValue) String() string   { return "" }
func (shownValue) Set(string) error { return nil }
