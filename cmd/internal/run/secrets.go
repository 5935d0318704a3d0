package run

// This file keeps secrets out of the flags that a run saves and prints.

import (
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// withoutSecrets returns flags, each NAME=VALUE, in the form in which they may be saved and shown.
func withoutSecrets(flags []string) []string {
	return phrase.Each(flags, func(flag string) string {
		name, value, _ := strings.Cut(flag, "=")
		return name + "=" + cli.WithoutSecrets(name, value)
	})
}

// flagsWithSecrets returns the names of the flags that cannot be taken from run.yaml, because it has *** in place of a
// secret. f may have the flags as the user typed them, or as run.yaml has them.
func (f *Flags) flagsWithSecrets() (names []string) {
	for name, value := range map[string]string{
		"model-command": f.ModelCommand,
		"target":        f.Adapter,
		"server":        f.Server,
		"option":        strings.Join(f.StoreOptions, " "),
	} {
		if strings.Contains(cli.WithoutSecrets(name, value), redact.Mask) {
			names = append(names, name)
		}
	}
	return names
}
