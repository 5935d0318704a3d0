package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
)

// changed returns the mutations that are new since rev, or whose files differ from it. New
// ones and those in changed functions come first; among equals, the file that changed last.
func changed(root, rev string, ms []mutation) (_ []mutation, err error) {
	git := func(args ...string) []string {
		out, failure := execute(context.Background(), root, nil, "git", args...)
		err = cmp.Or(err, failure)
		return strings.Split(out, "\n")
	}
	if git("rev-parse", "--verify", rev+"^{commit}"); err != nil {
		return nil, errors.Join(errors.New("-changed "+rev+": no such commit"), err)
	}
	untracked := git("ls-files", "--others", "--exclude-standard")
	files := slices.Concat(untracked, git("diff", "--relative", "--name-only", rev, "--"))
	recent := slices.Concat(untracked, git("diff", "--relative", "--name-only", "HEAD", "--"),
		git("log", "--relative", "--name-only", "--format=", rev+"..HEAD", "--"), files)
	var file, rows string            // rows: the lines added to the table
	functions := map[string]string{} // by file: the text of those that changed
	for _, line := range git("diff", "--relative", "--function-context", "-M", "-U0", "--no-prefix", "--no-color", "--no-ext-diff", rev, "--", "*.go") {
		switch {
		case strings.HasPrefix(line, "+++ "):
			file = line[4:]
		case strings.HasPrefix(line, "+") && strings.HasPrefix(file, "bench/mutations/"):
			rows += line
		case strings.HasPrefix(line, "+"), strings.HasPrefix(line, " "):
			functions[file] += line[1:] + "\n"
		}
	}
	rank := map[string]int{}
	for _, m := range ms {
		if strings.Contains(rows, m.Name) || strings.Contains(functions[m.File], m.Old) || slices.Contains(untracked, m.File) {
			rank[m.Name] = 1 + slices.Index(recent, m.File)
		} else if slices.Contains(files, m.File) {
			rank[m.Name] = 1 + slices.Index(recent, m.File) + len(recent)
		}
	}
	ms = slices.DeleteFunc(ms, func(m mutation) bool { _, ok := rank[m.Name]; return !ok })
	slices.SortStableFunc(ms, func(a, b mutation) int { return rank[a.Name] - rank[b.Name] })
	return ms, err
}
