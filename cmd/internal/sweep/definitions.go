package sweep

// This file handles the flags that say what the runs of a sweep are checked against: --model, --level, --oracle and
// --max-staleness.

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/engine/history"
	"pinyon/internal/phrase"
	"pinyon/internal/quote"
)

// loadDefinitions sets opts.definitions, and refuses flags that do not suit the model of one of the stores.
func (opts *Options) loadDefinitions() (err error) {
	named := pinyon.Options{Model: opts.Model, Level: opts.Level, Oracles: opts.Oracles, Require: opts.Require}
	named.Allow = opts.Allow
	if named.MaxStaleness, err = cli.StalenessBound(opts.MaxStaleness); err != nil {
		return err
	}
	if opts.definitions, err = run.ResolveDefinitions(named); err != nil {
		return err
	}
	if opts.MaxStaleness != nil && opts.Level != "" { // the runs would take the session guarantees for the whole level
		opts.MaxStaleness = []string{named.MaxStaleness + "+" + opts.Level}
		opts.Level = ""
	}
	if opts.MaxStaleness == nil && len(opts.definitions.Oracles) == 0 {
		return nil
	}
	for _, name := range opts.Stores {
		store := opts.resolvedStores[name].closedTarget
		if store == nil { // --on kubernetes opens no real store
			continue
		}
		inEffect, err := run.ResolveDefinitions(pinyon.Options{Definitions: opts.definitions, Model: store.Claim().Model})
		if err != nil {
			return err
		}
		if _, isAnalysis := inEffect.Model.Analysis(); isAnalysis {
			return cli.Usagef("--oracle and --max-staleness cannot be used with this workload of %s: its model, %s, "+
				"is an analysis, which has its own rules instead", name, inEffect.Model.Name)
		}
	}
	return nil
}

// stalenessLevel returns the name of the level that --max-staleness stands for, or "" without that flag.
func (opts *Options) stalenessLevel() string {
	if opts.MaxStaleness == nil {
		return ""
	}
	return opts.definitions.Level.Name
}

// harnessOracles returns --oracle as the harness takes it: nil for the claim's oracles, and empty for none.
func (opts *Options) harnessOracles() []string {
	if slices.Equal(opts.Oracles, []string{"none"}) {
		return []string{}
	}
	return opts.Oracles
}

// hashOfDefinitionFiles returns a hash of the YAML files that --model and --oracle name, and of the model program's
// arguments and the files that they name. It returns "" if there are none.
func (opts *Options) hashOfDefinitionFiles() string {
	var texts [][]byte
	for _, name := range append([]string{opts.Model}, opts.Oracles...) {
		if pinyon.IsFile(name) {
			text, _ := os.ReadFile(name) // it has just been loaded
			texts = append(texts, text)
		}
	}
	words, _ := cli.SplitCommand(opts.modelProgram) // it has just been started
	for _, word := range words {
		text := []byte(word)
		if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() {
			text, _ = os.ReadFile(word)
		}
		texts = append(texts, text)
	}
	if texts == nil {
		return ""
	}
	quoted := phrase.Join(texts, " ", func(text []byte) string { return quote.Text(string(text)) })
	return fmt.Sprintf("%x", sha256.Sum256([]byte("["+quoted+"]")))
}

// withCopiesIn returns options whose model and oracles name the copies in a run's directory, so that the run can be
// repeated without the original files.
func (opts *Options) withCopiesIn(dir string) (*Options, error) {
	var copies history.Header
	err := opts.definitions.Save(dir, &copies) // it reuses the copies that the run has made
	own := *opts
	if pinyon.IsFile(opts.Model) {
		own.Model = copies.Model
	}
	if slices.ContainsFunc(opts.Oracles, pinyon.IsFile) {
		own.Oracles = copies.Oracles
	}
	return &own, err
}
