package main

func init() {
	add([]mutation{{Name: "The cells of a model whose step was replaced are ignored.", File: "engine/spec/cells.go",
		Old: ` && !m.changedSince(m.Cells.of)`, New: ``, Package: "./models", Test: "TestChangedModelIsSearched"}})
}
