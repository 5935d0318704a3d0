package probe

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/internal/testkit/effort"
)

// probeToy probes a server with one isolation level, in simulated time. It returns its rows
// of the two tables too.
func probeToy(t *testing.T, db *toySQL, mode, claim string, require ...string) (r *Report, rows string) {
	db.modes = map[string]string{"repeatable-read": mode}
	db.description = fmt.Sprintf(`{"version":"Toy 1","claims":"the SQL standard","levels":[{"name":"repeatable-read",%s},
		{"name":"serializable","level":"serializable","refused":"no such level"}]}`, claim)
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var err error
		r, err = Run(t.Context(), Config{Store: Store{Endpoints: []Endpoint{{Node: "n1"}}, Open: db.open}, Scheme: "mysql", Dir: dir,
			Require: require, Duration: time.Second, Rate: 200, Timeout: 10 * time.Second})
		if err != nil {
			t.Fatal(err)
		}
	})
	for _, c := range r.Tables[0].Rows[0] {
		if _, err := os.Stat(filepath.Join(dir, c.File)); err != nil {
			t.Error(err)
		}
	}
	return r, phrase.Join(r.Tables[0].Rows[0][1:], " ", func(c Cell) string { return c.Text }) + ": " + r.Tables[1].Rows[0][2].Text
}

const snapshotRow = "aborts no no no aborts aborts aborts aborts allowed allowed: snapshot-isolation"

func TestSQLRows(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct{ mode, claim, want string }{
		{"dirty", `"level":"read-uncommitted"`, "blocks" + strings.Repeat(" allowed", 9) + ": read-uncommitted"},
		{"committed", `"level":"monotonic-atomic-view"`, "blocks no no no no" + strings.Repeat(" allowed", 5) + ": monotonic-atomic-view"},
		{"innodb", `"level":"read-committed","readers":"snapshot-isolation"`, "blocks no no no R/O R/O allowed R/O allowed allowed: read-committed"},
		{"snapshot", `"level":"snapshot-isolation"`, snapshotRow},
		{"serial", `"level":"serializable"`, strings.Repeat("blocks ", 9) + "blocks: serializable"},
	} {
		r, got := probeToy(t, new(toySQL), c.mode, c.claim)
		if got != c.want || r.Verdict() != pinyon.Consistent || r.Findings[1].State != Unsupported || !strings.Contains(r.Text(false), "only the guarantees of the SQL standard") {
			t.Errorf("%s: want %s in\n%s", c.mode, c.want, r.Text(false))
		}
	}
}

func TestSQLClaimsThatAreBroken(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct{ mode, claim, want string }{
		{"snapshot", `"level":"serializable"`, "VIOLATED VIOLATED: snapshot-isolation"},
		{"committed", `"level":"read-committed","readers":"snapshot-isolation"`, "no VIOLATED allowed VIOLATED allowed allowed"},
	} {
		if r, got := probeToy(t, new(toySQL), c.mode, c.claim); !strings.Contains(got, c.want) || r.Verdict() != pinyon.Violation || r.Findings[0].Counterexample == "" {
			t.Errorf("%s: want %s in\n%s", c.mode, c.want, r.Text(false))
		}
	}
}

func TestTheLoadShowsWhatNoScenarioDoes(t *testing.T) {
	effort.Slow(t)
	r, _ := probeToy(t, &toySQL{loaded: "innodb"}, "snapshot", `"level":"snapshot-isolation"`)
	row := r.Tables[0].Rows[0][1:]
	if row[columnOf("G-single")].State != Broken || row[columnOf("G1c")].State != Held || r.Findings[0].State != Broken {
		t.Error(r.Text(false))
	}
}

func TestSQLRequirements(t *testing.T) {
	effort.Slow(t)
	want := map[string]State{"repeatable-read=p4": Held, "repeatable-read=G2": Broken, "repeatable-read=read-atomic": Held,
		"repeatable-read=serializable": Broken, "serializable=G0": Unsupported}
	var names []string
	for name := range want {
		if names = append(names, name); Accepts("postgres", name) != nil {
			t.Errorf("%s is not accepted", name)
		}
	}
	r, _ := probeToy(t, new(toySQL), "snapshot", `"level":"snapshot-isolation"`, names...)
	for _, f := range r.Findings {
		if f.Required && f.State == want[f.Name] {
			delete(want, f.Name)
		}
	}
	if len(want) > 0 || r.Verdict() != pinyon.Violation {
		t.Errorf("want %v in\n%s", want, r.Text(false))
	}
	for _, name := range []string{"snapshot-isolation", "serializable=", "serializable=linearizable"} {
		if Accepts("postgres", name) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

// A statement that stalls once looks blocked, and spoils its interleaving.
func TestASlowStatementIsNotBlocked(t *testing.T) {
	effort.Slow(t)
	var inserts atomic.Int64
	db := &toySQL{slow: func(op harness.Operation) time.Duration {
		if op.F == "step" && strings.HasPrefix(op.In.Text(), `["insert"`) && strings.HasSuffix(op.In.Text(), `/z",30]`) && inserts.Add(1) == 1 {
			return time.Second
		}
		return 0
	}}
	r, got := probeToy(t, db, "committed", `"level":"read-committed"`)
	if !strings.HasPrefix(got, "blocks no no no no allowed") || inserts.Load() != 2 {
		t.Errorf("after %d attempts:\n%s", inserts.Load(), r.Text(false))
	}
}

func TestAnErrorIsNotAPrevention(t *testing.T) {
	for _, c := range []struct{ at, err, row, why string }{
		{"scan", "syntax error (SQLSTATE 42601)", "blocks ? blocks blocks blocks ?: ?", "syntax error"},
		{"y", "unexpected EOF", "? ? ? ? ? ? ? ? ? ?: ?", "the probe can no longer write to the server: unexpected EOF"},
	} {
		db := &toySQL{refuses: func(step history.Value) string {
			return map[bool]string{true: c.err}[strings.Contains(step.Text(), c.at)]
		}}
		r, got := probeToy(t, db, "serial", `"level":"serializable"`)
		if !strings.HasSuffix(got, c.row) || r.Verdict() != pinyon.Vacuous || !strings.Contains(r.Findings[0].Detail, c.why) {
			t.Errorf("%s in\n%s", got, r.Text(false))
		}
	}
}
