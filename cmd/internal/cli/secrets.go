package cli

// This file keeps the secrets in flags out of all that a command prints and saves.

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/internal/redact"
)

// secretFilters has the flags whose value is free text, with the filter for each. The other flags have numbers, paths
// and Pinyon's own names, which a later check must find intact.
var secretFilters = map[string]func(string) string{
	"model-command": redact.Strict,
	"target":        redact.Command,
	"server":        redact.Command,
	"option":        redact.Command,
	"url":           redact.Command,
	"endpoint":      redact.Command,
}

// WithoutSecrets returns the value of a flag in the form in which it may be saved and shown.
func WithoutSecrets(flag, value string) string {
	if filter := secretFilters[flag]; filter != nil {
		return filter(value)
	}
	return value
}

// LearnSecrets hides the secrets in the flags of cmd from now on, wherever they appear. A message may quote a flag long
// before its program is started.
func LearnSecrets(cmd *cobra.Command) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if secretFilters[f.Name] != nil {
			for _, value := range Values(f) {
				words, _ := SplitCommand(value)
				redact.Learn(redact.InArguments(append(words, value))...)
			}
		}
	})
}
