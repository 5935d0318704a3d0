package output

// This file lets a sweep repeat a run in the directory that an interrupted or failed attempt has left.

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinyon/internal/lazyregexp"
)

// runFiles are patterns for the names of what a run leaves in its directory, apart from its nodes' files. Copies of the user's YAML files are
// missing, because they have the user's own names.
var runFiles = []string{
	"history.jsonl", "faults.jsonl", "summary.json", "summary.lost", "timeline.log", "verdict.json", "report.html",
	".removed-*", ".pinyon-*.part", "shrunk.jsonl", "shrinking",
	"run.yaml", "schedule.jsonl",
}

// signsOfRun are the files that show a directory to be a run's. A run writes its schedule before it starts the store,
// and a sweep adds run.yaml even to a run that failed before that.
var signsOfRun = map[string]Kind{
	"schedule.jsonl": {pattern: `\{"pinyon":"schedule",`},
	"run.yaml":       {pattern: `run: 1\nflags:\n`},
}

// CheckRunDir returns a [Refusal] unless dir is absent, empty or the directory of a run.
func CheckRunDir(dir string) error {
	info, err := os.Lstat(dir)
	if err != nil {
		return nil // creating the directory will report any other cause than its absence
	}
	if info.IsDir() {
		for name, kind := range signsOfRun {
			if p := locate(filepath.Join(dir, name)); p.info != nil && p.info.Size() > 0 && kind.whyKept(p) == nil {
				return nil
			}
		}
		if entries, err := os.ReadDir(dir); err == nil && !slices.ContainsFunc(entries, needsSign) {
			return nil
		}
	}
	return &Refusal{File{Path: dir},
		errors.New("it exists, and is not the directory of a run; move it away, or choose another directory for the results")}
}

// CheckRecording is CheckRunDir for a run that only adds its files to dir, which may therefore have any others.
func CheckRecording(dir string) error {
	for _, name := range runFiles {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return CheckRunDir(dir)
		}
	}
	return nil
}

// needsSign reports whether an entry makes a directory the user's, unless it has one of signsOfRun. A run that was
// interrupted before it had a schedule leaves only copies of YAML files, and half of that schedule.
func needsSign(entry fs.DirEntry) bool {
	isEarly := slices.Contains([]string{".yaml", ".yml", ".part"}, filepath.Ext(entry.Name()))
	return !isEarly || entry.Name() == "run.yaml"
}

// MakeRunDir prepares dir for a run, or returns the error of CheckRunDir. It removes the files of an earlier run, but
// nothing that the user has added. discard removes the directory again, apart from those additions.
func MakeRunDir(dir string) (discard func() error, err error) {
	if err := CheckRunDir(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	for _, node := range NodesOfRun(dir) {
		if err := removeAll(dir, []string{"data-" + node, "node-" + node + ".log.1", "node-" + node + ".log"}); err != nil {
			return nil, err
		}
	}
	// The signs of the run come last in runFiles, so a directory is still recognized after a kill in this loop.
	for _, pattern := range runFiles {
		names, _ := fs.Glob(os.DirFS(dir), pattern)
		if err := removeAll(dir, names); err != nil {
			return nil, err
		}
	}
	added, _ := fs.Glob(os.DirFS(dir), "*")
	return func() error {
		if len(added) == 0 {
			return os.RemoveAll(dir)
		}
		names, _ := fs.Glob(os.DirFS(dir), "*")
		return removeAll(dir, slices.DeleteFunc(names, func(name string) bool { return slices.Contains(added, name) }))
	}, nil
}

// nodeLog matches the log of a node, which is named like n1, or like proxy-1 if it belongs to a service.
var nodeLog = lazyregexp.New(`^node-(n\d+|.+-\d+)\.log$`)

// NodesOfRun returns the nodes that have a log in dir. Only their directories data-NODE are a run's.
func NodesOfRun(dir string) (nodes []string) {
	logs, _ := fs.Glob(os.DirFS(dir), "node-*.log")
	for _, log := range logs {
		if match := nodeLog().FindStringSubmatch(log); match != nil {
			nodes = append(nodes, match[1])
		}
	}
	return nodes
}

func removeAll(dir string, names []string) (err error) {
	for _, name := range names {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
	}
	return err
}
