package lint

// This file keeps the imports among the packages of explanations running one way.

import (
	"slices"
	"strings"
)

const explanationsDir = "consistency/anomaly/internal/"

// explanationLayers lists those packages from the bottom up. A package may import only those of earlier layers.
var explanationLayers = [][]string{
	{"opset", "wording"},
	{"scope"},
	{"faults"},
	{"cores"},
	{"story"},
	{"origins", "losses", "staleness", "repair"},
	{"keyed"},
	{"causes", "replayed"},
	{"registers", "containers", "counters", "transactions", "proofs"},
	{"patterns"},
}

// breaksExplanationLayers also reports true for a package in explanationsDir that has no layer.
func breaksExplanationLayers(pkg, imported string) bool {
	if !strings.HasPrefix(pkg, explanationsDir) || !strings.HasPrefix(imported, explanationsDir) {
		return false
	}
	layer := func(directory string) int {
		name := strings.TrimPrefix(directory, explanationsDir)
		return slices.IndexFunc(explanationLayers, func(names []string) bool { return slices.Contains(names, name) })
	}
	return layer(imported) < 0 || layer(imported) >= layer(pkg)
}
