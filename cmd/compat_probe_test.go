package cmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/internal/testkit/effort"
)

// probedGuarantee is what these tests need of a guarantee in probe.json.
type probedGuarantee struct {
	Name, State       string
	Claimed, Required bool
	Histories         []string
	Counterexample    string
}

func probedGuarantees(t *testing.T, path string) []probedGuarantee {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var document struct{ Guarantees []probedGuarantee }
	if err := json.Unmarshal(text, &document); err != nil || len(document.Guarantees) == 0 {
		t.Fatalf("%s lists no guarantees: %v", path, err)
	}
	return document.Guarantees
}

// The histories and counterexamples that a probe stored still give the results that it reported.
func TestCompatProbeFiles(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	eachBaseline(t, "probe", func(t *testing.T, dir string) {
		dir = filepath.Join(dir, "probe")
		for _, guarantee := range probedGuarantees(t, dir+"/probe.json") {
			want := passes
			if guarantee.State == "broken" {
				want = violates
				pinyonIn(t, dir, violates, "check", guarantee.Counterexample)
			}
			args := append([]string{"check"}, guarantee.Histories...)
			if slices.Contains(consistency.Names(), guarantee.Name) { // all levels share one history
				args = append(args, "--level", guarantee.Name)
			}
			pinyonIn(t, dir, want, args...)
		}
	})
}

// probeAdapter repeats the probe of a baseline with ./adapter, and keeps a copy of its requests.
// The JSON must keep its fields, and each guarantee its name and its result.
func probeAdapter(t *testing.T, scratch, baseline string) {
	args := []string{"probe", "--target", "sh -c 'tee -a probe-requests | ./adapter'", "--out", "probe"}
	args = append(args, strings.Fields(linesOf(t, baseline+"/probe.txt")[0])...)
	pinyonIn(t, scratch, passes, args...)

	recorded := baseline + "/probe/probe.json"
	repeated := scratch + "/probe/latest/probe.json"
	text, err := os.ReadFile(repeated)
	if err != nil {
		t.Fatal(err)
	}
	keepsJSON(t, "probe", recorded, text)

	now := probedGuarantees(t, repeated)
	for _, was := range probedGuarantees(t, recorded) {
		sameResult := func(is probedGuarantee) bool {
			return is.Name == was.Name && is.State == was.State &&
				is.Claimed == was.Claimed && is.Required == was.Required
		}
		if !slices.ContainsFunc(now, sameResult) {
			t.Errorf("the probe no longer reports %+v:\n%+v", was, now)
		}
	}
}
