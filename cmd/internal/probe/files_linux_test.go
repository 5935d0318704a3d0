package probe

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/harness/fsadapter"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// probeMounts tests the named guarantees and changes, or all if there are no names. It removes the test directory.
func probeMounts(t testing.TB, mounts []string, names string, adjust ...func(*Config)) (*Report, error) {
	t.Helper()
	program, _ := os.Executable()
	site, err := harness.ParseSite(algo.Map(mounts, fsadapter.URL), nil)
	if err != nil {
		t.Fatal(err)
	}
	options := map[string]string{fsadapter.WaitOption: "0s"}
	store, err := harness.Attach(t.Context(), []string{program, "as-adapter"}, adapter.Config{Options: options}, site)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
		os.ReadDir(mounts[0]) // this listing may be a cached one
		if left, err := os.ReadDir(mounts[0]); len(left) > 0 || err != nil {
			t.Errorf("left behind: %v, %v", left, err)
		}
	}()
	if err := store.Create(t.Context()); err != nil {
		t.Fatal(err)
	}
	config := Config{Dir: t.TempDir(), Rate: 1e6, Timeout: time.Minute, Options: options}
	config.Store = Store{Claim: store.Claim(), Open: store.Open}
	config.Endpoints = algo.Map(store.Endpoints, func(e harness.Endpoint) Endpoint { return Endpoint(e) })
	for _, f := range adjust {
		f(&config)
	}
	unwanted := func(name string) bool { return names != "" && !slices.Contains(strings.Fields(names), name) }
	report, err := runSuite(t.Context(), config, func(ctx context.Context, p *probe) {
		runFileTests(ctx, p,
			slices.DeleteFunc(fileGuarantees(), func(g fileGuarantee) bool { return unwanted(g.name) }),
			slices.DeleteFunc(fileChanges(), func(c fileChange) bool { return unwanted(c.name) }))
	})
	t.Log(report.Text(false))
	for _, f := range report.Findings {
		if f.State == Broken {
			t.Log(f.Explanation)
			r, err := pinyon.CheckFile(t.Context(), filepath.Join(config.Dir, f.Counterexample), pinyon.Options{})
			if err != nil || r.Kind != pinyon.Violation {
				t.Errorf("the counterexample of %s is none: %v", f.Name, err)
			}
		}
	}
	return report, err
}

// wantFinding fails unless the state and detail of a guarantee, as in "broken: torn body", begin with want.
func wantFinding(t *testing.T, r *Report, name, want string) {
	t.Helper()
	f := r.Findings[slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Name == name })]
	if got := string(f.State) + ": " + f.Detail; !strings.HasPrefix(got, want) {
		t.Errorf("%s is %q, want %q", name, got, want)
	}
}

func TestCorrectFileSystems(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, kind := range []string{"local", "shared"} {
		t.Run(kind, func(t *testing.T) {
			mounts := slices.Repeat([]string{t.TempDir()}, 2)
			if kind == "shared" {
				mounts = mountToyFS(t, "")
			}
			r, err := probeMounts(t, mounts, "")
			if err != nil {
				t.Fatal(err)
			}
			for _, g := range fileGuarantees() {
				wantFinding(t, r, g.name, "held")
			}
			if strings.Contains(r.Text(false), "nothing was learned about other clients") != (kind == "local") {
				t.Errorf("notes: %q", r.Notes)
			}
			isPrompt := func(d Delay) bool { return d.Appeared && d.Time == 0 }
			if algo.Count(r.Delays, isPrompt) != 2*len(fileChanges()) {
				t.Errorf("delays: %v", r.Delays)
			}
		})
	}
}

// defaultTimeOf returns the time that a default probe spends on the named guarantees.
func defaultTimeOf(names string) time.Duration {
	var named, all time.Duration
	for _, g := range fileGuarantees() {
		all += time.Duration(g.shares)
		if slices.Contains(strings.Fields(names), g.name) {
			named += time.Duration(g.shares)
		}
	}
	return 25 * time.Second * named / all
}

// A thorough run gives each probe the time and rate of a default one, which must be enough to find the bug.
func TestFaultyFileSystems(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		bug, broken, detail string
		held                string // a similar guarantee, which the bug leaves intact
		needsLuck           bool   // two calls must meet within a millisecond
	}{
		{"check-then-create", "exclusive-create", "name created twice", "stat-after-change", true},
		{"remove-then-rename", "atomic-rename", "missing file", "close-to-open", true},
		{"cached-size", "atomic-rename", "torn body", "exclusive-create", false},
		{"validated-by-size", "close-to-open", "missed write", "atomic-rename", false},
		{"ignores-fsync", "read-after-fsync", "a read missed", "close-to-open", false},
		{"refreshed-by-locks", "read-while-open", "a read missed", "read-under-lock", false},
		{"cached-while-open", "read-under-lock", "a read missed", "read-after-fsync", false},
		{"appends-at-cached-size", "atomic-append", "", "close-to-open", false},
		{"late-creates", "list-after-create", "missing entry", "list-after-remove", false},
		{"late-removals", "list-after-remove", "phantom entry", "list-after-create", false},
		{"cached-absence", "stat-after-change", "missing entry", "list-after-create", false},
		{"local-flock", "flock", "two lock holders", "fcntl", false},
		{"local-fcntl", "fcntl", "two lock holders", "flock", false},
	} {
		t.Run(c.bug, func(t *testing.T) {
			if c.needsLuck {
				effort.Slow(t)
			}
			t.Parallel()
			names := c.broken + " " + c.held
			if c.broken == "atomic-append" {
				names += " delay-of-contents"
			}
			load := func(*Config) {}
			maxProbes := 1
			if effort.Thorough() {
				load = func(config *Config) {
					config.Duration = defaultTimeOf(names)
					config.Rate = 200
				}
			} else if c.needsLuck {
				maxProbes = 50 // the shortest probe has only about ten races
			}
			mounts := mountToyFS(t, c.bug)
			var r *Report
			for range maxProbes {
				var err error
				if r, err = probeMounts(t, mounts, names, load); err != nil {
					t.Fatal(err)
				}
				wantFinding(t, r, c.held, "held")
				if r.Verdict() == pinyon.Violation {
					break
				}
			}
			wantFinding(t, r, c.broken, "broken: "+c.detail)
			if r.Verdict() != pinyon.Violation {
				t.Errorf("the verdict is %v", r.Verdict())
			}
		})
	}
}

func TestOnlyRequiredGuaranteesOfFilesCount(t *testing.T) {
	t.Parallel()
	r, err := probeMounts(t, mountToyFS(t, "local-flock"), "flock fcntl", func(c *Config) { c.Require = []string{"fcntl"} })
	wantFinding(t, r, "flock", "broken")
	if err != nil || r.Verdict() != pinyon.Consistent {
		t.Errorf("%v, %v", r.Verdict(), err)
	}
}

func TestDelaysOfFiles(t *testing.T) {
	t.Parallel()
	const change = "delay-of-create-in-list"
	r, _ := probeMounts(t, mountToyFS(t, "late-creates"), change, func(c *Config) { c.Options = nil })
	if algo.Count(r.Delays, func(d Delay) bool { return d.Appeared && d.Time > 0 }) != 2 {
		t.Errorf("a change that is late: %v", r.Delays)
	}
	const wait = 100 * time.Millisecond
	r, _ = probeMounts(t, mountToyFS(t, "cached-absence"), "delay-of-create-in-stat", func(c *Config) {
		c.Options = map[string]string{fsadapter.WaitOption: wait.String()}
	})
	if algo.Count(r.Delays, func(d Delay) bool { return !d.Appeared && d.Time >= wait }) != 2 {
		t.Errorf("a change that never appears: %v", r.Delays)
	}
}

func TestUnusableFileSystems(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for bug, want := range map[string]string{
		"separate":        "may not be the same directory",
		"read-only":       "read-only file system",
		"full":            "no space left on device",
		"full-like-sshfs": "the file system is full",
	} {
		t.Run(bug, func(t *testing.T) {
			mounts := []string{t.TempDir(), t.TempDir()}
			if bug != "separate" {
				mounts = mountToyFS(t, bug)
			}
			if _, err := probeMounts(t, mounts, "atomic-append"); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
}

func TestUnsupportedFileLocks(t *testing.T) {
	t.Parallel()
	const names = "flock fcntl read-under-lock"
	r, _ := probeMounts(t, mountToyFS(t, "no-locks"), names)
	for name := range strings.FieldsSeq(names) {
		wantFinding(t, r, name, "unsupported")
	}
}

func TestUnsupportedAppends(t *testing.T) {
	t.Parallel()
	r, _ := probeMounts(t, mountToyFS(t, "no-appends"), "atomic-append")
	wantFinding(t, r, "atomic-append", "unsupported")
}

// The second mount shows the test directory only once its name has been synced.
func TestNameOfTestDirectoryIsSynced(t *testing.T) {
	t.Parallel()
	if _, err := probeMounts(t, mountToyFS(t, "root-needs-fsync"), "flock"); err != nil {
		t.Error(err)
	}
}

func TestFailedReadDoesNotTestARename(t *testing.T) {
	during := timedResult{call: 2, end: 3}
	rename := timedResult{call: 1, end: 4}
	for outcome, want := range map[history.Outcome]bool{history.OK: true, history.Fail: false, history.Info: false} {
		during.Outcome = outcome
		if raced(during, rename) != want || raced(rename, during) != want {
			t.Errorf("with the outcome %v, want %v", outcome, want)
		}
	}
}

// impatientClient shortens the timeout at the second mount once that is about to hang. A short timeout for all calls
// would fail on a slow machine.
type impatientClient struct {
	harness.Client
	node  string
	hangs *atomic.Bool
}

func (c impatientClient) Do(ctx context.Context, op harness.Operation) harness.Result {
	if key, _ := op.Key.Str(); filepath.Base(key) == nameOfFile(1) {
		c.hangs.Store(true)
	}
	if c.node != "n2" || !c.hangs.Load() {
		return c.Client.Do(ctx, op)
	}
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	return c.Client.Do(ctx, op)
}

// The second mount stops answering before the first rename. Not even SIGKILL then ends a call on it.
func TestFileSystemThatHangs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	mounts := mountToyFS(t, "hangs")
	r, err := probeMounts(t, mounts, "atomic-rename flock", func(c *Config) {
		open := c.Open
		var hangs atomic.Bool
		c.Open = func(ctx context.Context, node string) (harness.Client, error) {
			client, err := open(ctx, node)
			return impatientClient{Client: client, node: node, hangs: &hangs}, err
		}
	})
	if err != nil || r.Requests.Pending == 0 || r.Verdict() != pinyon.Vacuous {
		t.Fatalf("%v, with %d pending: %v", r.Verdict(), r.Requests.Pending, err)
	}
	wantFinding(t, r, "flock", "untested: "+mounts[1]+" no longer takes writes: the call did not return in time")
}

func TestErrorsThatComeAtOnceAreQuoted(t *testing.T) {
	t.Parallel()
	mounts := mountToyFS(t, "io-errors")
	r, err := probeMounts(t, mounts, "atomic-append flock")
	if err != nil {
		t.Fatal(err)
	}
	wantFinding(t, r, "flock", "untested: "+mounts[0]+" no longer takes writes: write: input/output error (EIO)")
}
