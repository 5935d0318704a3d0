package main

func init() {
	add([]mutation{{Name: "The cells of a model whose step was replaced are ignored.", File: "engine/spec/cells.go",
		Old: ` || t.model.changedSince(d.of)`, New: ``, Package: "./models", Test: "TestChangedModelIsSearched"}})
}
