package main

// This file has the mutations for the rules of engine/spec for a built-in model whose step function a user has
// replaced. The model's description of its operations as reads and writes of keys (its cells) is then out of date,
// and solvers must not use it. doc.go explains the columns of a row.

func init() {
	add([]mutation{{Name: "The cells of a model whose step was replaced are ignored.", File: "engine/spec/untyped.go",
		Old: `m.Cells; d != nil && d.of.holdsFor(m)`, New: `m.Cells; d != nil`, Package: "./models", Test: "TestChangedModelIsSearched"}})
}
