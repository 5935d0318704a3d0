package main

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/docs"
	"pinyon/internal/levelchart"
)

func TestGeneratedFilesAreCurrent(t *testing.T) {
	files, err := generate("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range files {
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s is out of date (%v); run: go run ./internal/tools/levels", path, err)
		}
	}
}

func TestChartIsWellFormed(t *testing.T) {
	for d := xml.NewDecoder(strings.NewReader(docs.LevelsChart)); ; {
		_, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// TestLayersOfTheChart: every line leads down, no two boxes of a layer overlap,
// and nothing lies left of the edge.
func TestLayersOfTheChart(t *testing.T) {
	c, err := levelchart.DrawChart()
	if err != nil {
		t.Fatal(err)
	}
	l := layOut(c)
	for _, e := range c.Edges {
		if l.boxes[e.From].layer >= l.boxes[e.To].layer {
			t.Errorf("%v does not stand above %v", c.Nodes[e.From].Levels, c.Nodes[e.To].Levels)
		}
	}
	for _, layer := range l.layers {
		for i, b := range layer {
			box := l.boxes[b]
			if box.x-box.width/2 < 0 {
				t.Errorf("%v starts at %d", box.lines, box.x-box.width/2)
			}
			if i > 0 && l.boxes[layer[i-1]].x+l.boxes[layer[i-1]].width/2 >= box.x-box.width/2 {
				t.Errorf("%v and %v overlap", l.boxes[layer[i-1]].lines, box.lines)
			}
		}
	}
}

// Every level has neighbors, every history that they name is there, and they name
// every kept history of pairs and of locality.
func TestHistoriesOfTheNeighbors(t *testing.T) {
	var named []string
	for _, l := range consistency.Levels() {
		text := docs.Neighbors(l.Name)
		if !strings.HasPrefix(text, "\n"+l.Name) || strings.Contains(text, "#") {
			t.Errorf("the neighbors of %s are %q", l.Name, text)
		}
		for _, path := range regexp.MustCompile(`testdata/\S+`).FindAllString(text, -1) {
			path = filepath.Join("../../..", path)
			named = append(named, path)
			if _, err := os.Stat(path); err != nil {
				t.Error(err)
			}
		}
	}
	kept, err := filepath.Glob("../../../testdata/litmus/*/*.jsonl")
	if err != nil || len(kept) == 0 {
		t.Fatal("no kept histories", err)
	}
	for _, path := range kept {
		if !slices.Contains(named, path) {
			t.Errorf("no level names %s", path)
		}
	}
}
