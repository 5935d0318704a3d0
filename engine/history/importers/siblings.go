package importers

// The history in a directory or a zip archive is read only if it can stand for the whole. This file looks at the files
// beside it: for those of a run, whose verdict needs more than its history, and for a second history.

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/lazyregexp"
)

// runFiles are the files of which any one marks the directory of a run. A run writes its schedule before it starts the
// store, but a copy of its directory may have only some of the files.
var runFiles = []string{"schedule.jsonl", "faults.jsonl", "summary.json", "summary.lost", "run.yaml", "history-head.gz"}

// runFileStarts has the beginnings of those of runFiles whose names other programs use too. A full disk leaves them empty.
var runFileStarts = map[string]func() *regexp.Regexp{
	"run.yaml": lazyregexp.New(`^$|(?m)^run: 1$`),
	"summary.json": lazyregexp.New(`^$|^\{\s*"(?:error|crashes|unknown|vacuous|unavailable|diverged|lost|replicas|disk|` +
		`violation|history_lines|caveat|warnings|statistics)":`),
}

// IsRun reports whether dir is a directory that "pinyon run" wrote.
func IsRun(dir string) bool {
	return slices.ContainsFunc(runFiles, func(name string) bool {
		start := runFileStarts[name]
		if start == nil || !has(dir, name) {
			return has(dir, name)
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		return err != nil || start().Match(text)
	})
}

// refuseOtherHistories returns an error if the directory root, in which p was found, has a second history.
func (p *place) refuseOtherHistories(root string) error {
	files := os.DirFS(root)
	var other string
	if !IsRun(root) {
		other = otherHistory(files, p.nameIn(root))
	} else if names, _ := fs.Glob(files, "history?*.jsonl"); names != nil {
		other = names[0] // any other history of a run, such as its counterexample, is a part of its own
	}
	if other == "" {
		return nil
	}
	return &history.Error{Path: root, Msg: fmt.Sprintf("the directory has %s, but %s may be a history too; "+
		"name each file to check, with --together if they are parts of one history", p.path, filepath.Join(root, other))}
}

// nameIn returns the name under which a walk of root, which follows no links, meets the history. For an etcd report,
// that is a pattern for the directories of the clients.
func (p *place) nameIn(root string) string {
	dir, base := filepath.Split(p.path)
	if p.parts != nil {
		dir = p.path
		base = "client-*"
	}
	withoutLinks := func(dir string) string {
		dir, _ = filepath.Abs(dir) // locate has found both directories
		dir, _ = filepath.EvalSymlinks(dir)
		return dir
	}
	dir, _ = filepath.Rel(withoutLinks(root), withoutLinks(dir))
	return path.Join(filepath.ToSlash(dir), base)
}

// otherHistory returns a file that may be a history, and that is neither chosen nor a companion of it. It returns ""
// if there is none.
func otherHistory(files fs.FS, chosen string) (other string) {
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // what cannot be listed may be anything
		case isCompanion(name, chosen) && entry.IsDir():
			return fs.SkipDir
		case isCompanion(name, chosen), entry.IsDir():
			return nil
		case !isNamedLikeHistory(name) && !hasOperations(files, name):
			return nil
		}
		other = name
		return fs.SkipAll
	})
	return other
}

// isCompanion reports whether a file or directory is chosen itself, or adds no operation to it.
func isCompanion(name, chosen string) bool {
	base := path.Base(name)
	if base == "__MACOSX" || base == ".git" {
		return true
	}
	if path.Dir(name) != path.Dir(chosen) {
		return false
	}
	// Jepsen stores its history in several forms, and once more for each key in the directory independent.
	isInStore := slices.Contains(storeFiles[:], path.Base(chosen))
	if isInStore && (slices.Contains(storeFiles[:], base) || slices.Contains([]string{"jepsen.log", "results.edn", "independent"}, base)) {
		return true
	}
	isChosen, _ := path.Match(path.Base(chosen), base) // the clients of an etcd report are chosen by a pattern
	return isChosen
}

// isNamedLikeHistory reports whether a file counts as a history, even if it is damaged, packed or needs a mapping.
func isNamedLikeHistory(name string) bool {
	unpacked := strings.TrimSuffix(strings.TrimSuffix(name, ".gz"), ".bz2")
	extension := path.Ext(unpacked)
	return slices.Contains([]string{".jsonl", ".edn", ".csv", ".tsv", ".zip"}, extension) ||
		strings.HasPrefix(path.Base(name), "history") && extension != ".html"
}

// sampleSize is how many bytes of a file must suggest a format before the rest is read.
const sampleSize = 64 << 10

// hasOperations reports whether a file can be read as a history that is not empty.
func hasOperations(files fs.FS, name string) bool {
	if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return false
	}
	file, err := files.Open(name)
	if err != nil {
		return true
	}
	defer file.Close()
	sample, _ := io.ReadAll(io.LimitReader(file, sampleSize))
	if _, _, err := detect(ingest.NewSource(name, string(sample), &Options{})); err != nil &&
		!ingest.IsPacked(string(sample)) {
		return false
	}
	h, _, err := Load("-", Options{Stdin: io.MultiReader(bytes.NewReader(sample), file)})
	return err == nil && h.Len() > 0
}
