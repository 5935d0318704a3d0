package main

// This file has the mutations for the rules of pinyon check --follow, which checks a history while it grows, of
// proofs at levels that are written in Go, and of the annotations that the command prints for GitHub Actions.
// doc.go explains the columns of a row.

var _ = add([]mutation{
	by("internal/pipeline", "TestFollow", "A prefix of operation lines proves no violation.", "internal/pipeline/follow/provisional.go", `at.DoneLine <= at.Line &&`, `false &&`),
	by("internal/pipeline", "TestFollow", "A prefix proves no violation of a weaker level.", "internal/pipeline/follow/whole.go", `!isLinearizability(&d.Level)`, `d.Level.Text() != ""`),
	by("cmd", "TestOwnDefinitions", "A proof must respect the order of a Go level.", "engine/verify/check.go", `a != b && f.LevelOrder(a, b)`, `false`),
	by("cmd", "TestGitHub", "An annotation is escaped.", "cmd/internal/check/github.go", `escapeData.Replace(text)`, `text`),
})
