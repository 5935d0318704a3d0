package sweep

// This file hashes the programs and other files that the runs of a sweep depend on. A rebuilt server or adapter keeps
// its name, so only its content shows that the results in a directory are no longer about it.
//
// Pinyon itself is left out, with its example stores and its own adapters, because a later release must be able to
// resume a sweep.

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// fileHashes maps the name by which the user knows a file to the SHA-256 of its content, or to writtenByRuns.
type fileHashes map[string]string

// writtenByRuns marks a file that is no input of the runs, such as an adapter's log. It may change at any time.
const writtenByRuns = "written by the runs"

// markOutputs is called when the first run of a command has ended. It notes in the sweep's settings which of the
// adapter's files have changed or appeared since the command began, because nothing else tells a log from a
// configuration. A later change is more likely the user's edit. A program that has changed was rebuilt.
func (opts *Options) markOutputs(console *cli.Console) {
	path := filepath.Join(opts.Out, settingsFile)
	var recorded sweepSettings
	if cli.ReadJSON(path, &recorded) != nil {
		return
	}
	marked := fileHashes{}
	maps.Copy(marked, recorded.Files)
	now := opts.hashAdapterFiles()
	for _, name := range slices.Sorted(maps.Keys(now)) {
		info, err := os.Stat(name)
		isData := err == nil && info.Mode()&0o111 == 0
		// Earlier runs have left such a file as it was, so this change is an edit. The next command will be refused.
		isKnownInput := opts.unchangedFiles[name] != "" && opts.fileHashes[name] != ""
		if isData && !isKnownInput && now[name] != opts.fileHashes[name] && marked[name] != writtenByRuns {
			console.Say("%s changed during the first run, so it counts as an output, and the sweep resumes whatever it "+
				"holds; if you have edited it, use another --out", phrase.Printable(name))
			marked[name] = writtenByRuns
		}
	}
	if !maps.Equal(marked, recorded.Files) {
		recorded.Files = marked
		_ = saveJSON(path, output.SweepSettings, recorded) // without the marks, the next command is refused with advice
	}
}

// hashAdapterFiles hashes the files that --target and --option name.
func (opts *Options) hashAdapterFiles() fileHashes {
	hashes := fileHashes{}
	hashes.addCommand(opts.Adapter)
	for _, option := range opts.StoreOptions {
		hashes.addValueOf(option)
	}
	return hashes
}

// hashFiles hashes the servers, the files that --target, --model-command and --option name, and the YAML files in the
// stores' claims. It leaves out what this machine does not have, as it may with --on kubernetes.
func (opts *Options) hashFiles() fileHashes {
	hashes := opts.hashAdapterFiles()
	hashes.addCommand(cmp.Or(opts.modelProgram, opts.ModelCommand))
	for _, server := range append([]string{opts.Server}, opts.Upgrades...) {
		hashes.add(server, server)
	}
	for i, path := range opts.upgradePaths { // --server may also name a directory, or a program on PATH
		hashes.add(opts.Upgrades[i], path)
	}
	for name, store := range opts.resolvedStores {
		hashes.add(cmp.Or(opts.Server, "the server of "+name), store.selection.ServerPath())
		claim := store.closedTarget.Claim()
		for _, definition := range append([]string{claim.Model, claim.Level}, claim.Oracles...) {
			if pinyon.IsFile(definition) {
				hashes.add(definition, definition)
			}
		}
	}
	return hashes
}

// addCommand adds the program of a command line, and the files that its arguments name, also as in --config=FILE.
func (h fileHashes) addCommand(line string) {
	words, _ := cli.SplitCommand(line) // whoever starts the command reports an error
	if len(words) == 0 {
		return
	}
	// A program of the system, such as sh or python3, only runs the user's code. It may well differ between the
	// machine that submits a sweep and those that carry it out.
	program, _ := exec.LookPath(words[0])
	if dir := filepath.Dir(program); dir != "/bin" && dir != "/usr/bin" {
		h.add(words[0], cmp.Or(program, words[0]))
	}
	for _, argument := range words[1:] {
		h.add(argument, argument)
		h.addValueOf(argument)
	}
}

// addValueOf adds the file that a text of the form NAME=FILE names.
func (h fileHashes) addValueOf(assignment string) {
	_, value, _ := strings.Cut(assignment, "=")
	h.add(value, value)
}

// add records the hash of the file at path under the given name, if that is a regular file that can be read.
func (h fileHashes) add(name, path string) {
	name = redact.Command(name)
	// To read a pipe would take its content away from the program that it is meant for.
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || h[name] != "" {
		return
	}
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err == nil {
		h[name] = fmt.Sprintf("%x", sum.Sum(nil))
	}
}

// changedSince returns the names of the files that have another hash in earlier. A file that only one side has is not
// among them, because a later command may add a store to a sweep, and earlier releases recorded no hashes.
func (h fileHashes) changedSince(earlier fileHashes) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		hash, known := earlier[name]
		if known && hash != h[name] && hash != writtenByRuns && h[name] != writtenByRuns {
			names = append(names, name)
		}
	}
	return names
}
