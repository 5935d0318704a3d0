package main

func init() {
	add([]mutation{{Name: "The cells of a model whose step was replaced are ignored.", File: "engine/spec/untyped.go",
		Old: `m.Cells; d != nil && d.of.holdsFor(m)`, New: `m.Cells; d != nil`, Package: "./models", Test: "TestChangedModelIsSearched"}})
}
