package main

// This file implements the flag -changed. The whole table takes too long to run for every commit, so this flag
// selects the mutations that recent changes may have affected. It sorts the most relevant first, because a run
// with -for may not reach them all.

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
)

// changed returns those of the mutations ms that are new or edited since the commit rev, or whose source files differ
// from it. root is the root of the repository. New mutations, and those in changed functions, come first.
// Within each of the two groups, the mutations of the file that changed last come first.
func changed(root, rev string, ms []mutation) (_ []mutation, err error) {
	// git returns the lines that git prints, and keeps the first failure in err. It adds nothing (nil) to the
	// environment.
	git := func(args ...string) []string {
		out, failure := execute(context.Background(), root, nil, "git", args...)
		err = cmp.Or(err, failure)
		return strings.Split(out, "\n")
	}
	git("rev-parse", "--verify", rev+"^{commit}")
	if err != nil {
		return nil, errors.Join(errors.New("-changed "+rev+": no such commit"), err)
	}
	untracked := git("ls-files", "--others", "--exclude-standard")
	changedFiles := slices.Concat(untracked, git("diff", "--relative", "--name-only", rev, "--"))
	uncommitted := git("diff", "--relative", "--name-only", "HEAD", "--")
	committed := git("log", "--relative", "--name-only", "--format=", rev+"..HEAD", "--")
	newestFirst := slices.Concat(untracked, uncommitted, committed, changedFiles) // only a first occurrence counts
	changedFunctions := parseDiff(git("diff", "--relative", "--function-context", "-M", "-U0",
		"--no-prefix", "--no-color", "--no-ext-diff", rev, "--", "*.go"))

	earlier := map[string]mutation{} // by name: the rows at rev of the table's files that have changed since
	for _, file := range git("diff", "--relative", "--name-only", "--no-renames", "--diff-filter=MD", rev, "--", tableDir) {
		if file == "" {
			continue
		}
		rows, _ := parseRows(file, strings.Join(git("show", rev+":./"+file), "\n")) // unreadable rows count as new
		for _, m := range rows {
			earlier[m.Name] = m
		}
	}
	isNewRow := func(m mutation) bool {
		return slices.Contains(changedFiles, m.tableFile()) && !reflect.DeepEqual(m, earlier[m.Name])
	}

	rank := map[string]int{} // by the name of each selected mutation; lower comes first
	for _, m := range ms {
		isNew := isNewRow(m) || slices.Contains(untracked, m.File)
		if isNew || strings.Contains(changedFunctions[m.File], m.Old) {
			rank[m.Name] = 1 + slices.Index(newestFirst, m.File)
		} else if slices.Contains(changedFiles, m.File) {
			rank[m.Name] = 1 + slices.Index(newestFirst, m.File) + len(newestFirst) // after all of the first group
		}
	}
	ms = slices.DeleteFunc(ms, func(m mutation) bool {
		_, selected := rank[m.Name]
		return !selected
	})
	slices.SortStableFunc(ms, func(a, b mutation) int { return rank[a.Name] - rank[b.Name] })
	return ms, err
}

// parseDiff reads the lines of a diff that shows each changed function in full. For each file, it returns the
// new text of its changed functions.
func parseDiff(diff []string) (changedFunctions map[string]string) {
	changedFunctions = map[string]string{}
	var file string
	for _, line := range diff {
		switch {
		case strings.HasPrefix(line, "+++ "):
			file = strings.TrimPrefix(line, "+++ ")
		case strings.HasPrefix(line, "+"), strings.HasPrefix(line, " "): // an added line, or an unchanged one
			changedFunctions[file] += line[1:] + "\n"
		}
	}
	return changedFunctions
}
