package cmd

// This file lets "pinyon probe" take directories. They are told from URLs by their text alone, because even a stat
// on a dead mount may never return.

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/harness/fsadapter"
)

// namesDirectory reports whether an argument is a path. Anything that looks like HOST:PORT, or may hold a password, is
// left to the parser of URLs, which explains the mistake without quoting it.
func namesDirectory(argument string) bool {
	isPlain := argument != "" && !strings.ContainsAny(argument, ":@=?")
	return isPlain || filepath.IsAbs(argument) || strings.HasPrefix(argument, ".")
}

// directoriesAsURLs returns the arguments of a probe, with each directory replaced by its URL.
func directoriesAsURLs(arguments []string) ([]string, error) {
	urls := slices.Clone(arguments)
	for i, argument := range arguments {
		if extension := strings.ToLower(filepath.Ext(argument)); extension == ".yaml" || extension == ".yml" {
			if err := target.RefuseClusterFile([]string{argument}); err != nil {
				return nil, err
			}
		}
		if !namesDirectory(argument) {
			continue
		}
		if runtime.GOOS == "windows" {
			return nil, cli.Usagef("expected the URL of a store; to probe a directory, use Linux, macOS or WSL 2")
		}
		// filepath.Abs would resolve ".." without regard to symbolic links, and so might name another directory.
		if !filepath.IsAbs(argument) {
			current, err := os.Getwd()
			if err != nil {
				return nil, err
			}
			argument = strings.TrimSuffix(current, "/") + "/" + strings.TrimPrefix(argument, "./")
		}
		urls[i] = fsadapter.URL(argument)
	}
	return urls, nil
}

// selectionForFiles returns the selection with which the probe of a file system starts its adapter. That adapter must
// not wait for the test directory to appear in each mount: the probe does so itself, and can be interrupted meanwhile.
func (f *probeFlags) selectionForFiles() (target.Selection, error) {
	selection := f.Selection
	if f.Adapter != "" {
		return selection, cli.Usagef("--target is for a key-value store at a URL; a directory needs no adapter")
	}
	options, err := cli.ParsePairs("--option", f.StoreOptions)
	if err != nil {
		return selection, err
	}
	if _, err := fsadapter.Wait(options); err != nil {
		return selection, cli.Usagef("--option: %v", err)
	}
	const prefix = fsadapter.WaitOption + "="
	isWait := func(option string) bool { return strings.HasPrefix(option, prefix) }
	selection.StoreOptions = append(slices.DeleteFunc(slices.Clone(f.StoreOptions), isWait), prefix+"0s")
	return selection, nil
}
