package harness

// This file gathers the secrets of a run for package redact, which hides them.

import (
	"slices"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// shownCommand returns the words of a command as a shell reads them, without secrets. It filters each word too, because
// the quotes around a word would otherwise be taken for the end of a secret in it.
func shownCommand(words []string) string {
	return redact.Command(phrase.Join(phrase.Each(words, redact.Strict), " ", phrase.ShellWord))
}

// secrets lists the passwords and keys in the site's URLs and in the environment.
func (s Site) secrets() []string { return redact.Secrets(slices.Concat(s.urls, s.endpoints), nil) }

// secretsOfCluster lists the secrets that a cluster file declares, and those in the URLs and the variables of all its
// groups of nodes.
func secretsOfCluster(file *clusterfile.File) []string {
	list := slices.Clone(file.Secrets)
	groups := []clusterfile.Group{file.Group}
	for _, service := range file.Services {
		groups = append(groups, service.Group)
	}
	for _, group := range groups {
		list = append(list, redact.Secrets(nil, group.Env)...)
		if group.URL != "" {
			// Any address will do, and the URLs were validated when the file was read.
			site, _ := ParseSite(group.URLs([]string{"n1"}, func(string) string { return "10.0.0.1" }))
			list = append(list, site.secrets()...)
		}
	}
	return list
}

// learnSecretsOfAdapter must precede the start of an adapter, which may print any secret that it is given.
func learnSecretsOfAdapter(command []string, config adapter.Config) {
	arguments := slices.Clone(command)
	for name, value := range config.Options {
		arguments = append(arguments, name+"="+value)
	}
	redact.Learn(redact.InArguments(arguments)...)
	if config.File == nil {
		return
	}
	// The adapter reports whatever is wrong with the file.
	if client, err := clusterfile.ParseClient(config.File.Path, []byte(config.File.Text)); err == nil {
		redact.Learn(client.Secrets()...)
	}
}
