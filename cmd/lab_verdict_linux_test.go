package cmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/internal/testkit/effort"
)

// toyRun is a finished command, and the folder that it ran in.
type toyRun struct {
	*testing.T
	dir, out string
	code     int
}

// pinyon runs another command in the same folder, as in GitHub Actions.
func (r toyRun) pinyon(args ...string) toyRun {
	r.Helper()
	cmd := exec.CommandContext(r.Context(), "pinyon", args...) // see TestMain
	cmd.Dir, cmd.Env = r.dir, append(os.Environ(), "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY=")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		r.Fatal(err)
	}
	return toyRun{r.T, r.dir, fmt.Sprintf("$ pinyon %s\n%s", strings.Join(args, " "), out), cmd.ProcessState.ExitCode()}
}

// fault is one of n1, at a time in a run of 1000 ms.
type fault struct {
	kind string
	at   int
}

// toy runs a command on the toy store. If the machine is too busy for the load and the
// faults to meet, it tries again, more slowly.
func toy(t *testing.T, command string, faults ...fault) (r toyRun) {
	t.Helper()
	self, err := os.Executable()
	must(err)
	args := append(strings.Fields(command), "--target", phrase.ShellWord(self)+" toy-adapter")
	for slow := 1; ; slow *= 2 {
		r = toyRun{T: t, dir: t.TempDir()}
		if faults == nil {
			return r.pinyon(args...)
		}
		schedule := fmt.Sprintf(`{"pinyon":"schedule","version":1,"profile":"custom","seed":1,"duration":"%ds","nodes":["n1"],`+
			`"clients":[{"name":"c1","node":"n1"},{"name":"c2","node":"n1"}]}`+"\n", slow)
		for _, f := range faults {
			schedule += fmt.Sprintf(`{"kind":%q,"at":"%dms","for":"%dms","nodes":["n1"]}`+"\n", f.kind, f.at*slow, 100*slow)
		}
		must(os.WriteFile(filepath.Join(r.dir, "faults.jsonl"), []byte(schedule), 0o644))
		r = r.pinyon(append(args, "--schedule", "faults.jsonl", "--duration", fmt.Sprint(slow, "s"))...)
		if r.code == cli.ExitUsage || slow == 16 || r.busyBeforeFaults() {
			return r
		}
	}
}

// busyBeforeFaults reports whether each fault was applied and seen, the first after several puts.
func (r toyRun) busyBeforeFaults() bool {
	faults, err := harness.ReadFaults(filepath.Join(r.dir, "runs", "latest"))
	must(err)
	puts := 0
	for line := range strings.Lines(r.file("history.jsonl").out) {
		var call struct {
			F    string
			Time int64
		}
		if must(json.Unmarshal([]byte(line), &call)); call.F == "put" && call.Time < faults[0].From {
			puts++
		}
	}
	return puts >= 7 && !slices.ContainsFunc(faults, func(e harness.Evidence) bool {
		return !e.Applied || !e.Probes[0].During || !e.Probes[0].Before && !strings.Contains(r.out, "exited by itself")
	})
}

// want checks the exit status, and that the output matches each pattern, or none that
// starts with "!".
func (r toyRun) want(code int, patterns ...string) toyRun {
	r.Helper()
	if r.code != code {
		r.Fatalf("exit status %d, want %d\n%.3000s", r.code, code, r.out)
	}
	for _, p := range patterns {
		if text, absent := strings.CutPrefix(p, "!"); regexp.MustCompile("(?m)"+text).MatchString(r.out) == absent {
			r.Errorf("want %q in\n%.3000s", p, r.out)
		}
	}
	return r
}

// file makes a file of the latest run the output.
func (r toyRun) file(name string) toyRun {
	r.Helper()
	text, err := os.ReadFile(filepath.Join(r.dir, "runs", "latest", name))
	if err != nil {
		r.Fatalf("%v\n%s", err, r.out)
	}
	return toyRun{r.T, r.dir, string(text), 0}
}

// everywhere checks that all outputs of a run that did not pass give this verdict, and
// that a check of its history alone points to it.
func (r toyRun) everywhere(code int, verdict, why, junit string) toyRun {
	r.Helper()
	line, field := verdict+": .*"+why, `^      "verdict": "`+verdict+`"`
	if verdict == string(report.Failed) {
		field = `(?s)"error": \{\s+"code": 70`
	}
	headline := `<span class="verdict (violation|vacuous)">` + verdict + `<`
	r.want(code, `^runs/\S+: `+line, `^::error .*`+line)
	r.file("verdict.json").want(0, field, `"history_verdict": "consistent"`, `"summary": "`+line)
	r.file("report.html").want(0, headline, `!class="verdict consistent"`, why)
	r.pinyon("report", "runs/latest").want(code, `^runs/latest: `+line, `^::error .*`+line)
	r.pinyon("report", "runs/latest", "--as", "json").want(code, field)
	r.pinyon("report", "runs/latest", "--as", "junit").want(code, `<`+junit+` message="`+line)
	r.pinyon("report", "runs/latest", "--as", "html").want(code, headline)
	r.pinyon("check", "runs/latest").want(code, `^runs/latest: `+line)
	r.pinyon("check", "runs/latest/history.jsonl").want(0, `^notice .*the verdict of the whole run .* is `+verdict, `: consistent`)
	return r
}

// together runs tests at once, whatever -parallel is, since they mostly wait.
func together(t *testing.T, tests map[string]func(*testing.T)) {
	t.Parallel()
	var wg sync.WaitGroup
	for name, test := range tests {
		wg.Go(func() { t.Run(name, test) })
	}
	wg.Wait()
}

func TestToyCrashes(t *testing.T) {
	effort.Slow(t)
	const panicked = `node n1 exited by itself after \S+ \(exit status 2\): panic: index out of range`
	together(t, map[string]func(*testing.T){
		"under load": func(t *testing.T) {
			r := toy(t, "run --ops 40 --option is=panics --shrink").everywhere(cli.ExitViolation, "crash", panicked, "failure")
			r.want(cli.ExitViolation, "!shrinking", "--shrink had no effect")
			r.file("data-n1/lists.json")
			r.file("node-n1.log").want(0, "^goroutine ")
			r.file("verdict.json").want(0, `(?s)"crashes": \[\s+\{\s+"node": "n1".*"message": "panic: index out of range"`)
			r.pinyon("report", "runs/latest", "--expect", "violation").want(cli.ExitViolation)
			r.pinyon("run", "runs/latest", "--expect", "violation").want(cli.ExitViolation, panicked)
			r.pinyon("run", "runs/latest", "--allow-crashes").want(0, "^notice +"+panicked, "!::error").file("data-n1/lists.json")
			r.pinyon("report", "runs/latest").want(0, "^notice +"+panicked)
		},
		"with status 0": func(t *testing.T) {
			toy(t, "run --ops 40 --option is=quits").want(cli.ExitViolation, `crash: .*\(exit status 0\): no output`)
		},
		"allowed by the claim": func(t *testing.T) {
			toy(t, "run --ops 40 --option is=panics,allowed").want(0, "^notice +"+panicked)
		},
		"beside a violation": func(t *testing.T) {
			r := toy(t, "run --ops 40 --option is=panics,lies --expect violation").want(0, "^crash +"+panicked)
			r.file("verdict.json").want(0, `^      "verdict": "violation"`, `"crashes"`)
		},
		"on restart": func(t *testing.T) {
			r := toy(t, "run --option is=panics-on-restart", fault{"kill", 500}).want(cli.ExitViolation, "crash: .*panic: the log is corrupt")
			r.pinyon("run", "runs/latest", "--allow-crashes").want(0, "^notice .*panic: the log is corrupt")
		},
		"and a later restart": func(t *testing.T) {
			toy(t, "run --option is=panics-at-once", fault{"kill", 500}).want(cli.ExitViolation, "crash: "+panicked)
		},
		"not when killed": func(t *testing.T) {
			toy(t, "run", fault{"kill", 500}).want(0, "!exited|crash|^notice +node")
		},
		"not when slow": func(t *testing.T) {
			toy(t, "run --option is=slow", fault{"kill", 500}).want(0, "1 verified", "!not responding|exited|crash|^notice +node")
		},
		"in a sweep": func(t *testing.T) {
			r := toy(t, "sweep --seeds 1-2 --duration 1s --option is=panics-at-once --expect violation --shrink")
			r.want(cli.ExitViolation, "^crash .*"+panicked, "0 violations.* 2 crashed", "!shrinking")
			r.pinyon("merge", "sweep").want(cli.ExitViolation, " 2 crashed")
			r.pinyon("report", "sweep/toy-ispanics-at-once-none-rate100-seed1").want(cli.ExitViolation, "crash: "+panicked)
		},
	})
}

func TestToyVerdicts(t *testing.T) {
	effort.Slow(t)
	together(t, map[string]func(*testing.T){
		"vacuous": func(t *testing.T) { // the load ends before the fault starts
			r := toy(t, "run --ops 20 --faults pause --duration 1h").everywhere(cli.ExitVacuous, "vacuous", "none was verified", "error")
			must(os.Remove(filepath.Join(r.dir, "runs", "latest", "summary.json"))) // earlier releases wrote none
			r.pinyon("report", "runs/latest").want(cli.ExitVacuous, "none was verified")
			must(os.Remove(filepath.Join(r.dir, "runs", "latest", "faults.jsonl"))) // nor does a run that is killed
			r.pinyon("report", "runs/latest").want(cli.ExitUnknown, "the run is incomplete")
		},
		"no writes": func(t *testing.T) {
			toy(t, "run --ops 20 --option is=read-only").want(cli.ExitVacuous, "vacuous: .*writes was acknowledged or seen").
				pinyon("report", "runs/latest", "--as", "junit").want(cli.ExitVacuous, `<error message="vacuous`)
		},
		"failed": func(t *testing.T) {
			toy(t, "run --ops 20 --option is=bad-adapter").everywhere(cli.ExitFailure, "error", "expected one JSON object", "error")
		},
		"required": func(t *testing.T) {
			r := toy(t, "run --ops 20 --require ok>1000").want(cli.ExitVacuous)
			r.pinyon("report", "runs/latest").want(cli.ExitVacuous)
			r.pinyon("check", "runs/latest").want(cli.ExitVacuous)
			r.pinyon("check", "runs/latest/history.jsonl").want(0, "the verdict of the whole run .* is vacuous")
		},
		"a warning allowed": func(t *testing.T) {
			r := toy(t, "run --ops 20 --online --max-staleness 1h --require complete --allow custom")
			r.want(cli.ExitVacuous, "add --allow bound-too-long")
			r.pinyon("report", "runs/latest", "--allow", "bound-too-long").want(0)
			r.pinyon("report", "runs/latest", "--allow", "bound-too-lng").want(cli.ExitUsage, "nearest")
			r.pinyon("run", "runs/latest", "--allow", "bound-too-long").want(0)
			r.pinyon("report", "runs/latest", "--allow", "hint-missing").want(0, "--allow custom")
		},
		"a warning allowed in a sweep": func(t *testing.T) {
			r := toyRun{T: t, dir: t.TempDir()}
			sweep := strings.Fields("sweep --store kvabd --seeds 1 --duration 300ms --keep-data --max-staleness 1h " +
				"--require complete")
			r.pinyon(append(sweep, "--allow=bound-too-long,custom")...).want(0)
			plan := filepath.Join(r.dir, "sweep", "planned.json") // as after an interrupt
			must(os.WriteFile(plan, []byte(`{"cases":[{"store":"kvabd","faults":"none","seed":2}]}`), 0o644))
			sweep = append(sweep, "--seeds=1-2")
			r.pinyon(sweep...).want(cli.ExitUsage, "made with --allow bound-too-long,custom")
			r.pinyon(append(sweep, "--allow=custom", "--allow=bound-too-long")...).want(0, "already done")
			r.pinyon(sweep...).want(cli.ExitVacuous, "add --allow bound-too-long")
		},
		"consistent": func(t *testing.T) {
			toy(t, "run --ops 20").want(0, "!::error|, but").pinyon("check", "runs/latest").want(0, "!own verdict")
		},
	})
}

func TestToyFailover(t *testing.T) {
	effort.Slow(t)
	together(t, map[string]func(*testing.T){
		"is outlasted": func(t *testing.T) { // without the declaration, no partition of this run lasts 700 ms
			var r toyRun
			for try := 0; try < 5 && (r.code != cli.ExitViolation || !strings.Contains(r.file("faults.jsonl").out, `"inside"`) || strings.Contains(r.out, "each fault: 0 ")); try++ {
				r = toy(t, "run --nodes 2 --faults halves --duration 2500ms --option is=declared") // a busy machine may miss the fault
			}
			r.want(cli.ExitViolation, `^served +([\d,]+ to )?[1-9][\d,]* operations? succeeded during .*\d writes?$`).
				file("faults.jsonl").want(0, `"inside":\{"ok":[1-9]`)
			r.file("schedule.jsonl").want(0, `"for":"1\.\d+s"`, `!"for":"\d+ms"`)
		},
		"sets the duration": func(t *testing.T) {
			r := toy(t, "run --nodes 2 --faults halves --ops 4 --option is=declared")
			planned := r.pinyon("schedule", "halves", "--nodes", "2", "--failover", toyFailover.String()).want(0, `"duration":"12.8s"`)
			if saved := r.file("schedule.jsonl").out; !strings.HasSuffix(planned.out, saved) {
				t.Errorf("the run's schedule is\n%s\nnot\n%s", saved, planned.out)
			}
			r.pinyon("run", "runs/latest", "--option", "is=", "--schedule", "runs/latest").file("run.yaml").want(0, "duration=12.8s")
		},
		"leaves a saved schedule alone": func(t *testing.T) {
			r := toy(t, "run --nodes 2 --faults halves --ops 4")
			saved := r.file("schedule.jsonl").out
			for _, more := range [][]string{nil, {"--schedule", "runs/latest"}} {
				again := r.pinyon(slices.Concat([]string{"run", "runs/latest", "--option", "is=declared"}, more)...)
				if now := again.file("schedule.jsonl").out; now != saved || again.code == cli.ExitUsage {
					t.Errorf("%s\nreplayed\n%s\nas\n%s", again.out, saved, now)
				}
			}
		},
		"does not fit": func(t *testing.T) {
			r := toy(t, "run --nodes 2 --faults halves --ops 4 --duration 500ms --option is=declared")
			r.want(r.code, "^notice +toy needs 800ms to fail over, so a run of 500ms is too short to test faults well; the default duration is 12.8s")
		},
		"nothing succeeds": func(t *testing.T) {
			const line = `: consistent: .*, but no operation succeeded during any fault`
			r := toy(t, "run", fault{"pause", 500}).want(0, line, `^served +0 operations succeeded during the fault, including 0 writes$`)
			r.pinyon("report", "runs/latest").want(0, line, `succeeded before it began to heal: 0 `)
			r.file("verdict.json").want(0, `"summary": "consistent: .*, but no operation`)
		},
	})
}

func TestToyWorkloads(t *testing.T) {
	effort.Slow(t)
	tests := map[string]func(*testing.T){}
	for _, claim := range []string{"set-full add,read read", "set-final add,read read", "set insert,read read", "queue enqueue,dequeue dequeue", "total-queue enqueue,dequeue dequeue"} {
		f := strings.Fields(claim)
		command := fmt.Sprintf("run --ops 60 --rate 500 --keys 1 --option model=%s --option ops=%s --option read=%s", f[0], f[1], f[2])
		tests[f[0]] = func(t *testing.T) {
			toy(t, command+" --option is=drops").want(cli.ExitViolation)
			seen := map[any]bool{}
			for line := range bytes.Lines([]byte(toy(t, command).want(0).file("history.jsonl").out)) {
				var call struct{ In any }
				if must(json.Unmarshal(line, &call)); call.In != nil && seen[call.In] {
					t.Errorf("%v is written twice", call.In)
				}
				seen[call.In] = true
			}
		}
	}
	tests["refused"] = func(t *testing.T) {
		for flags, why := range map[string]string{
			"run --mix get=1":                    "never writes",
			"sweep --mix get=1":                  "never writes",
			"run --mix put=1 --option read=none": "never reads",
			"run --model mutex":                  `cannot generate the operation "get" for the model mutex`,
			"run --option model=bank --option ops=transfer,read --option read=read":                `cannot generate the operation "transfer"`,
			"run --option model=set-full --option ops=add,read --option read=read --values 3":      "needs unique elements",
			"run --option model=total-queue --option ops=enqueue,dequeue --option read=none":       "what is left at the end",
			"run --option model=list-append --option ops=txn,read --option read=read --mix read=1": "never writes",
		} {
			r := toy(t, flags).want(cli.ExitUsage, "the run would test nothing: .*"+why)
			if made, _ := os.ReadDir(r.dir); len(made) > 0 {
				t.Errorf("%s: it made %v", flags, made)
			}
		}
	}
	together(t, tests)
}

func TestToyPower(t *testing.T) {
	effort.Slow(t)
	power := func(flags string, code int, patterns ...string) func(*testing.T) {
		faults := []fault{{"power", 600}}
		if code == cli.ExitVacuous { // the node writes its pid as it restarts
			faults = []fault{{"power", 400}, {"power", 800}}
		}
		return func(t *testing.T) {
			r := toy(t, "run --keys 16 "+flags, faults...)
			if strings.Contains(r.out, "disk triggers need /dev/fuse") {
				t.Skip(r.out)
			}
			r.want(code, append(patterns, "!exited")...)
		}
	}
	together(t, map[string]func(*testing.T){
		"data elsewhere":          power("--option is=elsewhere", cli.ExitVacuous, "vacuous: no node wrote to its data directory"),
		"folder unsynced":         power("--option is=syncs", 0, "^disks .*as on a journaling file system"),
		"folder unsynced, strict": power("--option is=syncs --strict-fsync", cli.ExitViolation, "^disks .*only with an fsync of its directory"),
		"folder synced, strict":   power("--option is=syncs,syncs-folder --strict-fsync", 0, "^disks .*only with an fsync of its directory"),
	})
}
