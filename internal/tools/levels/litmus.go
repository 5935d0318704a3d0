package main

// This file builds the hierarchy of the levels of single operations, whose example histories are in
// testdata/litmus. Package consistency says what the example for a pair of levels, or against the locality of a
// level, is called.

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"

	"pinyon/internal/levelchart"
)

// litmusAliases is the file testdata/litmus/aliases.json. A history that serves as several examples is stored only
// once, and this map leads from its other names to the name of that file.
type litmusAliases map[string]string

// singleOperationHierarchy returns the hierarchy of the levels of single operations, for the repository at root:
// their chart, with functions that give the example histories.
func singleOperationHierarchy(root string) (hierarchy, error) {
	var l litmusAliases
	c, errChart := levelchart.DrawChart()
	text, err := os.ReadFile(filepath.Join(root, "testdata", "litmus", "aliases.json"))
	err = cmp.Or(errChart, err, json.Unmarshal(text, &l))
	localityEntry := func(pattern string) string { return l.localityEntry(c, pattern) }
	return hierarchy{Chart: c, separating: l.separating, localityEntry: localityEntry}, err
}

// path returns the path in the repository of the litmus history with this name.
func (l litmusAliases) path(file string) string { return "testdata/litmus/" + cmp.Or(l[file], file) }

// separating returns the paths of two histories that the first level allows and the second rejects.
func (l litmusAliases) separating(allows, rejects string) []string {
	files := levelchart.PairFiles(levelchart.Member(allows), levelchart.Member(rejects))
	return []string{l.path("pairs/" + files[0]), l.path("pairs/" + files[1])}
}

// localityEntry returns the entry that shows why a level, or a variant of it, cannot be checked key by key. It is
// "" for a level that is local and has no such variant.
func (l litmusAliases) localityEntry(c *levelchart.Chart, pattern string) string {
	const shown = ": each key of this history passes, but the whole does not"
	switch variant, ok := nonLocalVariants[pattern]; {
	case ok:
		return entry("local, but not "+variant.change+shown, l.path("locality/"+variant.file))
	case c.Nodes[c.Place(pattern)].Kind == levelchart.LocalKind: // Place is the index of the level's node
		return ""
	case levelchart.NeverCrosses(pattern): // local in theory, so there is no example against it
		return entry("checked whole, though it never orders different keys")
	}
	return entry("not local"+shown, l.path("locality/"+levelchart.LocalityFile(levelchart.Member(pattern))))
}

// nonLocalVariants lists, by pattern, small changes that would cost a local level its locality. TestLocality of
// package consistency finds the histories.
var nonLocalVariants = map[string]struct {
	change string // completes the words "local, but not"
	file   string // the history in testdata/litmus/locality that shows it
}{
	"linearizable":          {change: "with hints that order different keys", file: "hints-across-keys.jsonl"},
	"bounded-staleness:t=T": {change: "if reads kept session order too", file: "staleness-with-sessions.jsonl"},
	"regular":               {change: "as one order over all keys", file: "regular-as-one-order.jsonl"},
}
