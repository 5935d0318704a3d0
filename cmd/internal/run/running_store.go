package run

// This file handles the flags for testing a store that is already running (--url). Pinyon controls neither its
// processes nor its network, so many flags do not apply, and faults can come only from the user's own commands.
// Flags.config calls the methods here.

import (
	"cmp"
	"slices"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// validateRunningStore refuses the flags that do not apply to a running store, and sets the number of nodes to
// the number of endpoints. It also removes passwords and other secrets from f.givenFlags, which will be written
// to run.yaml.
func (f *Flags) validateRunningStore() error {
	site, err := harness.ParseSite(f.URLs, f.Endpoints)
	if err != nil {
		return cli.Usagef("--url: %v", err)
	}
	for _, name := range []string{"nodes", "strict-fsync", "allow-crashes", "keep-data"} {
		if f.given(name) {
			return cli.Usagef("--%s applies to a store that Pinyon starts; with --url, each endpoint is a node", name)
		}
	}
	if names, _ := f.faults.parse(); names != nil {
		return cli.Usagef("--faults %s: Pinyon controls neither the processes nor the network of a running store; "+
			"name a YAML file with your own fault commands (see docs/reference/faults.md)", names[0])
	}
	if f.shrink {
		return cli.Usagef("--shrink repeats a run many times, so it cannot be used with --url")
	}
	// Public keeps only those parts of each URL that are known not to be secrets.
	urls, endpoints, complete := site.Public()
	f.urlRedacted = !complete
	f.Nodes = cmp.Or(len(endpoints), len(urls)) // only S3 has --endpoint; for other stores, each URL is an endpoint
	others := slices.DeleteFunc(f.givenFlags, setsName("url"))
	others = slices.DeleteFunc(others, setsName("endpoint"))
	others = phrase.Each(others, redact.Strict) // a store option may hold a URL too
	f.givenFlags = slices.Concat(prefixed("url=", urls), prefixed("endpoint=", endpoints), others)
	return nil
}

// prefixed returns a copy of list with prefix in front of each element.
func prefixed(prefix string, list []string) []string {
	return phrase.Each(list, func(s string) string { return prefix + s })
}
