package infer

// A Jepsen or Maelstrom run leaves its history in a directory store/NAME/TIME, beside a log (jepsen.log) and the
// verdict of its own checker (results.edn). This file searches those for the name of the test, the checker that it
// used, the level, and the initial value. infer.go and evidence.go use the answers. The files are searched as
// text, because the description of the test in jepsen.log is not valid EDN, Clojure's data format.
//
// Jepsen calls the directory with its runs a store. Its checker of linearizability is Knossos, and that of
// transactions is Elle. Maelstrom is built on Jepsen.

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/models"
)

// jepsenStore is the directory of one run.
type jepsenStore struct {
	// NAME, or the name of the directory itself if that is not a TIME
	name         string
	dated        bool          // the directory is a TIME, so name is that of a test
	log, results func() string // the beginnings of jepsen.log and results.edn, read on first use; "" if missing
}

// storeOf returns the store of the history at path, which is empty if there is none.
func storeOf(path string) *jepsenStore {
	if base := filepath.Base(path); !strings.HasPrefix(base, "history.") && base != "jepsen.log" {
		nothing := func() string { return "" }
		return &jepsenStore{log: nothing, results: nothing}
	}
	abs, _ := filepath.Abs(path)
	dir := filepath.Dir(cmp.Or(abs, path))
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		dir = target
	}
	head := func(name string, size int64) func() string {
		return sync.OnceValue(func() string { return readHead(filepath.Join(dir, name), size) })
	}
	// The test is described at the start of the log, so 256 KiB is enough. Of the results, up to 64 MiB are read.
	s := &jepsenStore{name: filepath.Base(dir), log: head("jepsen.log", 1<<18), results: head("results.edn", 1<<26)}
	s.dated, _ = regexp.MatchString(`^(\d{8}T\d{6}.*|latest|current)$`, s.name)
	if s.dated {
		s.name = filepath.Base(filepath.Dir(dir))
	}
	return s
}

// InStore reports whether the history at path may be that of a Jepsen or Maelstrom run.
func InStore(path string) bool { return storeOf(path).name != "" }

// readHead returns the beginning of a regular file, or "".
func readHead(path string, size int64) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, size)) // a part is evidence too
	return string(text)
}

// matchAfter finds the first key in text, and matches pattern right after it. It returns what the groups of the
// pattern captured, joined, or "".
func matchAfter(text, key, pattern string) string {
	if _, rest, ok := strings.Cut(text, key); ok {
		if m := regexp.MustCompile(`^(?:` + pattern + `)`).FindStringSubmatch(rest); m != nil {
			return strings.Join(m[1:], "")
		}
	}
	return ""
}

// sourcedText is a text, and where it was found.
type sourcedText struct{ text, source string }

// testNames lists the names of the test, the most exact first.
func (s *jepsenStore) testNames() []sourcedText {
	// A :keyword or a "string".
	const name = `\s+(?::([\w-]+)|"([^"]*)")`
	return []sourcedText{
		{matchAfter(s.log(), " :workload", name), "jepsen.log"},
		{s.name, "the directory's name"},
		{matchAfter(s.log(), "\n :name", name), "jepsen.log"},
	}
}

// resultsHave reports whether results.edn has a key, such as :lost, or its variant :lost-count or :lost-frac.
func (s *jepsenStore) resultsHave(key string) bool {
	return slices.ContainsFunc([]string{" ", "\n", "\r", "-count ", "-frac "}, func(end string) bool {
		return strings.Contains(s.results(), key+end)
	})
}

// checkedByKnossos reports whether the run was checked for linearizability, by keys that only Knossos writes.
func (s *jepsenStore) checkedByKnossos() bool {
	return s.resultsHave(":final-paths") || s.resultsHave(":configs") || s.resultsHave(":analyzer")
}

// checkedBy reports whether results.edn is from the checker that corresponds to e, by a key that only that checker
// writes.
func (s *jepsenStore) checkedBy(e models.Entry) bool {
	key := e.Traits.Inference.Checker
	return key != "" && s.resultsHave(key)
}

// initial returns the value at which the test's register starts, or Absent.
func (s *jepsenStore) initial(e models.Entry) history.Value {
	if !e.Traits.Inference.AnyValue {
		return history.Absent
	}
	// The log has a line such as ":model #knossos.model.CASRegister{:value 0}".
	v, _ := history.ParseValue(matchAfter(s.log(), "\n :model", `\s+(?:#[\w.]+)?\{:value (-?\d+)\}`))
	return v
}

// level returns the level that the test checked, and where that is recorded; "" if it is not. Elle calls levels
// "consistency models". They count only for transactions, because Maelstrom logs them for every workload.
func (s *jepsenStore) level(e models.Entry) (level, source string, err error) {
	if isTransactional(e) {
		if list, source := s.consistencyModels(); len(list) > 0 {
			level, err := strongest(list, source)
			return level, source, err
		}
	}
	for _, name := range s.testNames() {
		// Maelstrom's workload for a linearizable key-value store.
		if mentions(name.text, "lin-kv") {
			return "linearizable", name.source, nil
		}
	}
	if s.checkedByKnossos() {
		return "linearizable", "results.edn", nil
	}
	return "", "", nil
}

// consistencyModels returns the levels that Elle was asked to check, and where they were found: in the description
// of the test, on its command line, or in its name.
func (s *jepsenStore) consistencyModels() (list []string, source string) {
	// keywords matches a collection of keywords or a single one, and argument the value of a flag.
	const keywords, argument = `\s+(?:[\[(#{]+([^\])}]*)|(:[\w.+-]+))`, `"?[\s=]+["']?([\w.+,-]+)`
	for _, file := range []sourcedText{{s.log(), "jepsen.log"}, {s.results(), "results.edn"}} {
		text := cmp.Or(
			matchAfter(file.text, ":consistency-models", keywords),
			matchAfter(file.text, ":expected-consistency-model", keywords),
			matchAfter(file.text, "--consistency-models", argument),
			matchAfter(file.text, "--expected-consistency-model", argument))
		list = strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(":,\" \t\r\n", r) })
		if len(list) > 0 {
			return list, file.source
		}
	}
	// Look for the name of an isolation level among the words of the test's name. withoutContained drops a name
	// that is part of a longer one, as serializable is of strict-serializable.
	named := func(level string) bool { return s.dated && consistency.IsIsolation(level) && mentions(s.name, level) }
	inName := slices.DeleteFunc(consistency.Names(), func(level string) bool { return !named(level) })
	return withoutContained(inName), "the directory's name"
}

// elleLevels are the names that Elle has for levels with another name here.
var elleLevels = map[string]string{
	"prefix": "transactional-prefix",
	"PL-1":   "read-uncommitted",
	"PL-2":   "read-committed",
	"PL-3":   "serializable",
	"PL-SI":  "snapshot-isolation",
	"PL-SS":  "strict-serializable",
}

// strongest returns the one of Elle's consistency models that implies the others.
func strongest(list []string, source string) (string, error) {
	var levels []string
	for _, name := range list {
		if name == "strong-session-read-committed" {
			return "", fmt.Errorf("%s records the level %s, which in Elle allows fractured reads, but here does not", source, name)
		}
		l, err := consistency.LookupLevel(cmp.Or(elleLevels[name], name))
		if err != nil {
			return "", fmt.Errorf("%s records the level %s, which is not in pinyon levels", source, name)
		}
		levels = append(levels, l.Name)
	}
	for _, level := range levels {
		if !slices.ContainsFunc(levels, func(other string) bool { return !consistency.Implies(level, other) }) {
			return level, nil
		}
	}
	return "", fmt.Errorf("%s records several levels: %s", source, strings.Join(levels, ", "))
}
