package txn_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/dataset"
	"pinyon/internal/testkit/effort"
)

// manifestLevels are the seven columns of the manifest, then the seven words of "plain".
var manifestLevels = []string{
	"strong-session-read-committed", "strong-session-read-atomic", "transactional-causal", "strong-session-transactional-prefix",
	"strong-session-snapshot-isolation", "strong-session-serializable", "strict-serializable",
	"read-committed", "read-atomic", "transactional-causal", "transactional-prefix", "snapshot-isolation", "serializable", "strict-serializable",
}

// TestRecorded compares verdicts with those of other tools, and verifies most proofs.
func TestRecorded(t *testing.T) {
	effort.Slow(t)
	dir := dataset.Dir(t, dataset.Transactions)
	manifest, err := os.ReadFile(filepath.Join(dir, "MANIFEST.tsv"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(strings.TrimSpace(string(manifest)), "\n")[1:] {
		row := strings.Split(line, "\t")
		t.Run(row[0], func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(dir, row[0])
			if _, err := os.Stat(path); err != nil {
				t.Skip("it is generated on demand")
			}
			r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: row[1], Level: "read-committed"})
			if err != nil {
				t.Fatal(err)
			}
			for i, want := range append(row[3:10:10], strings.Fields(row[10])...) {
				level := manifestLevels[i]
				v := decide(t, r.Report.Subject, level, consistency.Options{MaxStates: 1_000_000})
				if v.Kind == spec.Unknown || want != "-" && (want == "no") != (v.Kind == spec.Violation) {
					t.Errorf("%s: %v %s, want %s", level, v.Kind, v.Parts[0].Reason, want)
				}
				if n := r.Report.Subject.View.N; n < 100 || v.Kind == spec.Violation && (n < effort.Cases(0, 1000) || level == "serializable") {
					if got := verified(t, r.Report.Subject, level, v, nil); got.Answer != verify.Accepted {
						t.Errorf("%s: the proof is %v: %s", level, got.Answer, got.Reason)
					}
				}
			}
		})
	}
}

// Without sessions, this recording has long chains of inference. They are left to the levels
// with sessions, where they are short enough to have a name.
func TestCensusOfLongChains(t *testing.T) {
	path := filepath.Join(dataset.Dir(t, dataset.Transactions), "violations", "galera-1.txt.gz")
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Anomalies: true})
	if err != nil || !r.Report.Census.Complete {
		t.Fatal(r, err)
	}
	for _, k := range r.Report.Census.Classes {
		for _, txns := range k.Cases {
			if k.Name == "impossible result" || len(txns) > 24 {
				t.Errorf("%s takes %d transactions", k.Name, len(txns))
			}
		}
	}
}

// BenchmarkRecorded checks the long register histories, reading included.
func BenchmarkRecorded(b *testing.B) {
	paths, _ := filepath.Glob(filepath.Join(dataset.Dir(b, dataset.Transactions), "register", "*"))
	for _, path := range paths {
		for _, level := range manifestLevels[:6] {
			b.Run(filepath.Base(path)+"/"+level, func(b *testing.B) {
				for b.Loop() {
					if r, err := pinyon.CheckFile(b.Context(), path, pinyon.Options{Level: level}); r.Kind == pinyon.Unknown {
						b.Fatal(r, err)
					}
				}
			})
		}
	}
}
