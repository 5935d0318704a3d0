package disk

// This file describes what a power failure did to each file, so that a user can tell whether the store relied on
// something that no file system promises.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Loss is what a fault did to one file or directory, by one rule.
type Loss struct {
	Path  string // relative to the disk's directory, as the store last knew it
	What  string // such as "undid its creation"
	Rule  Rule
	Bytes int64 // of written data that is gone
}

// Rule names the reason why a fault may lose a change. docs/reference/disk-faults.md gives the sources of
// the rules.
type Rule string

// The rules, which Explain puts into words.
const (
	UnsyncedData      Rule = "unsynced-data"
	UncommittedChange Rule = "uncommitted-change"
	UnsyncedName      Rule = "unsynced-name"
	UnsyncedMetadata  Rule = "unsynced-metadata"
	PartialWrite      Rule = "partial-write"
	IOError           Rule = "io-error"
	NoSpace           Rule = "no-space"
	Damage            Rule = "damage"
)

// Explain returns the rule as a sentence.
func (r Rule) Explain() string {
	return map[Rule]string{
		UnsyncedData: "Written data is durable only after an fsync of its own file.",
		UncommittedChange: "A change of names, sizes or attributes is durable only after a later fsync of some file " +
			"or directory has committed the journal.",
		UnsyncedName:     "With --strict-fsync, a change of names is durable only after an fsync of its directory.",
		UnsyncedMetadata: "With --strict-fsync, a file's size and attributes are durable only after an fsync of that file.",
		PartialWrite:     "Data that was written since its file's last fsync may reach the disk only in part.",
		IOError:          "A failed write changes nothing, except in mapped memory, and a failed fsync makes nothing durable.",
		NoSpace:          "On a full disk, a call that needs a new block fails. A write may store its beginning first.",
		Damage:           "The fault damaged the file on purpose. No file system promises that a store survives this.",
	}[r]
}

// maxPhrases is how many different things a Loss says about its file. A store that never syncs can make thousands of
// changes to one name.
const maxPhrases = 4

// losses collects what a power failure does, and merges the entries of each path and rule.
type losses map[lossKey]*lossGroup

type lossKey struct {
	path string
	rule Rule
}

type lossGroup struct {
	phrases []string       // in the order in which they were first added
	counts  map[string]int // by phrase
	bytes   int64
}

// add records one thing that happened to a file.
func (l losses) add(loss Loss) {
	key := lossKey{path: loss.Path, rule: loss.Rule}
	group := l[key]
	if group == nil {
		group = &lossGroup{counts: map[string]int{}}
		l[key] = group
	}
	if group.counts[loss.What] == 0 {
		group.phrases = append(group.phrases, loss.What)
	}
	group.counts[loss.What]++
	group.bytes += loss.Bytes
}

// list returns the merged entries, sorted by path.
func (l losses) list() (list []Loss) {
	byPath := func(a, b lossKey) int { return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.rule, b.rule)) }
	for _, key := range slices.SortedFunc(maps.Keys(l), byPath) {
		list = append(list, Loss{Path: key.path, What: l[key].String(), Rule: key.rule, Bytes: l[key].bytes})
	}
	return list
}

func (g *lossGroup) String() string {
	var parts []string
	omitted := 0
	for i, text := range g.phrases {
		switch count := g.counts[text]; {
		case i >= maxPhrases:
			omitted += count
		case count > 1:
			parts = append(parts, fmt.Sprintf("%s (%d times)", text, count))
		default:
			parts = append(parts, text)
		}
	}
	if omitted > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", omitted))
	}
	return strings.Join(parts, "; ")
}
