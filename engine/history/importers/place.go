package importers

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// place is what a path leads to: a file, or the part of a folder that holds
// the history.
type place struct {
	path    string   // the file to read; of an etcd report, the folder
	why     string   // what the folder is; "" where the path is a file itself
	results string   // results.edn beside a Jepsen history, "" where there is none
	parts   []string // the files of an etcd report
	notices []string // what a person should know of the rest of the folder
}

// storeFiles are the histories of a Jepsen store, best first: history.edn has
// what history.txt lacks, and the binary test has what both have.
var storeFiles = [...]string{"history.edn", "history.edn.gz", "history.txt", "history.txt.gz"}

// maxLinks bounds how many "latest" links are followed.
const maxLinks = 4

// Locate returns the file that Load would read for a path, or the directory of an etcd robustness report.
func Locate(path string) (string, error) {
	p, err := locate(path)
	return p.path, err
}

// locate finds the history in a folder: a Pinyon run, a Jepsen or Maelstrom store, or an etcd robustness report. In a
// folder above a store, "latest" or "current" leads to it.
func locate(path string) (place, error) {
	if path == "-" {
		return place{path: path}, nil
	}
	dir := path
	for range maxLinks {
		info, err := os.Stat(dir)
		if err != nil {
			return place{}, err
		}
		if !info.IsDir() {
			return place{path: dir, results: resultsBeside(dir)}, nil
		}
		// Callers recognize a run by the path that they were given, and would judge this one by its history alone.
		if dir != path && IsRun(dir) {
			return place{}, &history.Error{Path: path, Msg: fmt.Sprintf(
				"a directory of runs; name one of them, such as %s, or all, as in %s", dir, filepath.Join(filepath.Dir(dir), "*"))}
		}
		if p, ok := inFolder(dir); ok {
			return p, p.refuseOtherHistories(path)
		}
		next := ""
		for _, name := range [...]string{"latest", "current"} {
			if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.IsDir() && next == "" {
				next = filepath.Join(dir, name)
			}
		}
		if next == "" {
			return place{}, &history.Error{Path: dir, Msg: emptyFolder(dir)}
		}
		dir = next
	}
	return place{}, &history.Error{Path: path, Msg: "too many latest or current links; no history found"}
}

// inFolder finds the history that stands in the folder itself.
func inFolder(dir string) (place, bool) {
	if has(dir, "history.jsonl") {
		return place{path: filepath.Join(dir, "history.jsonl"), why: "history.jsonl of a Pinyon run"}, true
	}
	if parts := clientFiles(dir, "operations.json"); len(parts) > 0 {
		return etcdPlace(dir, parts), true
	}
	for i, name := range storeFiles {
		if !has(dir, name) {
			continue
		}
		p := place{path: filepath.Join(dir, name), why: name + " of a Jepsen store"}
		p.results = resultsBeside(p.path)
		for _, other := range storeFiles[i+1:] {
			if has(dir, other) {
				p.notices = append(p.notices, other+" is ignored: "+name+" has more detail")
			}
		}
		return p, true
	}
	return place{}, false
}

// clientFiles lists dir/client-*/name; dir itself is not a pattern.
func clientFiles(dir, name string) []string {
	files, _ := fs.Glob(os.DirFS(dir), "client-*/"+name)
	return phrase.Each(files, func(file string) string { return filepath.Join(dir, file) })
}

func has(dir, name string) bool {
	info, err := os.Stat(filepath.Join(dir, name))
	return err == nil && info.Mode().IsRegular()
}

// etcdPlace is an etcd report, its clients in the order of their numbers.
func etcdPlace(dir string, parts []string) place {
	number := func(path string) int {
		n, _ := strconv.Atoi(strings.TrimPrefix(filepath.Base(filepath.Dir(path)), "client-"))
		return n
	}
	algo.SortStableFunc(parts, func(a, b string) int { return cmp.Compare(number(a), number(b)) })
	return place{path: dir, why: fmt.Sprintf("%d client-*/operations.json files of an etcd robustness report", len(parts)), parts: parts}
}

// emptyFolder says why a folder has nothing to read.
func emptyFolder(dir string) string {
	for _, name := range [...]string{"test.jepsen", "test.fressian"} {
		if has(dir, name) {
			return "a Jepsen store with nothing but the binary " + name +
				"; convert it with `lein run serve` or jepsen.store/load, or pass the history.edn next to it"
		}
	}
	return "no history in this directory: no history.jsonl (a Pinyon run), " + strings.Join(storeFiles[:], ", ") +
		" (a Jepsen store), client-*/operations.json (an etcd robustness report), and no latest or current link"
}

// open reads the place; the parts of an etcd report are opened one by one.
func (p *place) open(o *Options, m *table.Mapping) (*ingest.Source, error) {
	if p.parts != nil {
		src := ingest.NewSource(p.path, "", o)
		src.Parts = p.parts
		return src, nil
	}
	if src := p.openWindow(o, m); src != nil {
		return src, nil
	}
	return open(p.path, o)
}

// tell tells the format, and why it is that.
func (p *place) tell(src *ingest.Source, o *Options, m *table.Mapping) (name, why string, err error) {
	switch {
	case p.parts != nil && o.Format != "" && o.Format != "etcd-report" || p.parts != nil && o.Map != "":
		return "", "", &history.Error{Path: p.path, Msg: "is an etcd robustness report; to read one of its files in another format, pass that file"}
	case p.parts != nil:
		return "etcd-report", p.why, nil
	case m.HasColumns():
		name, why = "table", "named by a mapping"
	case o.Format != "":
		name, why = o.Format, "named by the user"
	default:
		name, why, err = detect(src)
	}
	if err == nil && m.NeedsTable() && name != "table" && name != "turnpike" {
		err = src.ErrorOn(0, "the mapping names no columns, and only op.NAME applies to the format %s", name)
	}
	if src.Member != "" && err == nil {
		why = src.Member + " of an archive: " + why
	}
	if p.why != "" && err == nil {
		why = p.why + ": " + why
	}
	return name, why, err
}
