package sweep

// This file keeps secrets out of the files of a sweep, and out of what it hands to a scheduler.

import (
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/redact"
)

// refuseSecrets returns an error if a secret is in a flag that must be written down as it is. A scheduler starts its
// tasks with all flags, and the options are part of each run's name and result. The cluster file, which may declare
// secrets, must have been loaded.
func (opts *Options) refuseSecrets() error {
	const advice = "put the secret into an environment variable, and let the program read it from there"
	for _, option := range opts.StoreOptions {
		if hidden := redact.Command(option); hidden != option {
			return cli.Usagef("--option %q has a secret, which the results of a sweep would show; %s", hidden, advice)
		}
	}
	if opts.On == "" {
		return nil
	}
	others := []string{"--out=" + opts.Out, "--image=" + opts.Image, "--volume=" + opts.Volume}
	for _, argument := range slices.Concat(opts.TaskArgs, others) {
		flag, value, _ := strings.Cut(argument, "=")
		if hidden := redact.Command(value); hidden != value {
			return cli.Usagef("%s %q has a secret, which --on %s would write into the job; %s",
				flag, hidden, opts.On, advice)
		}
	}
	return nil
}

// withoutSecrets returns the settings in the form in which they are saved and compared.
func (s sweepSettings) withoutSecrets() sweepSettings {
	s.Target = redact.Command(s.Target)
	s.Server = redact.Command(s.Server)
	s.Upgrades = redact.Command(s.Upgrades)
	return s
}
