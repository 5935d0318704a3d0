package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"pinyon/bench/usage"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// benchRow is what a case cost, by seed.
type benchRow struct {
	benchCase
	ours   []measure
	theirs []measure // of the first seeds; empty: not run
	missed bool      // the rival exceeded its limit on a smaller case and was not run

	isElapsed bool // ours has elapsed time in place of CPU time, so as to include a model program
}

// runner runs cases, each in a process of its own.
type runner struct {
	console *cli.Console
	flags   *Options
	self    string // this program
	folder  string // of the histories that the rival reads too
	stopped map[string]bool
	wrong   int
}

func newRunner(a *cli.Console, f *Options) (*runner, error) {
	self, err := ownProgram()
	if err != nil {
		return nil, err
	}
	if f.Rival != "" {
		if f.Rival, err = exec.LookPath(f.Rival); err != nil {
			return nil, cli.Usagef("--rival: %v", err)
		}
	}
	if err := os.MkdirAll(f.Out, 0o777); err != nil {
		return nil, cli.Unwritten(err)
	}
	folder, err := os.MkdirTemp("", "pinyon-bench")
	return &runner{console: a, flags: f, self: self, folder: folder, stopped: map[string]bool{}}, err
}

// ownProgram is the path of this program, under the name that it was called by.
func ownProgram() (string, error) {
	if path, err := exec.LookPath(os.Args[0]); err == nil {
		return path, nil
	}
	return os.Executable()
}

// suite runs cases one after the other, and says as each is done. After an
// interrupt the rows are those of the cases that were measured whole.
func (r *runner) suite(ctx context.Context, cases []benchCase) (rows []benchRow, err error) {
	for i, c := range cases {
		row := benchRow{benchCase: c}
		row.missed = r.stopped[c.ladder] && c.ladder != ""
		for seed := range r.seeds(c) {
			err := r.measure(ctx, &row, uint64(seed+1))
			if ctx.Err() != nil { // also where the check ended, undecided: the interrupt reaches it too
				return rows, nil
			}
			if err != nil {
				return nil, fmt.Errorf("%s, seed %d: %w", c.name, seed+1, err)
			}
		}
		rows = append(rows, row)
		r.console.Say("%d/%d %s: %s, %s ms", i+1, len(cases), c.name, verdictOf(row.ours), milliseconds(median(row.ours, cpuOf)))
	}
	return rows, nil
}

// seeds is how many histories of a case are measured.
func (r *runner) seeds(c benchCase) int {
	switch {
	case c.files != nil:
		return len(c.files)
	case c.job.Shape != nil && c.job.Shape.Burst > 0 || c.job.File != "":
		return min(r.flags.Seeds, 5) // the same history each time
	}
	return r.flags.Seeds
}

// measure measures one seed of a row.
func (r *runner) measure(ctx context.Context, row *benchRow, seed uint64) error {
	job := row.jobFor(seed)
	job.Budget = r.flags.Budget
	if job.Shape == nil {
		_, job.ModelCommand = r.console.ChosenModel()
		row.isElapsed = len(job.ModelCommand) > 0
	}
	withRival := row.rival && r.flags.Rival != "" && !row.missed && (r.flags.RivalSeeds == 0 || int(seed) <= r.flags.RivalSeeds)
	if withRival && job.File == "" {
		if err := r.write(&job); err != nil {
			return err
		}
		defer os.Remove(job.File)
	}
	m, err := runOne(ctx, r.self, &job)
	if err != nil {
		return err
	}
	row.ours = append(row.ours, *m)
	if withRival {
		them, err := r.runRival(ctx, &job)
		if err != nil {
			return err
		}
		row.theirs = append(row.theirs, *them)
		if them.Verdict == "unknown" {
			r.stopped[row.ladder] = true
		}
	}
	return r.compare(row, &job)
}

// jobFor returns the job of a case for one seed, counted from 1.
func (c *benchCase) jobFor(seed uint64) benchJob {
	job := c.job
	if c.files != nil {
		job.File = c.files[seed-1]
	}
	if job.Shape != nil {
		s := *job.Shape
		s.Seed = seed
		job.Shape = &s
	}
	return job
}

// write makes the history of a job a file, from which everybody reads it.
func (r *runner) write(job *benchJob) error {
	h, err := job.Shape.History()
	if err != nil {
		return err
	}
	job.File = filepath.Join(r.folder, "history.jsonl")
	return writeNative(job.File, h)
}

func writeNative(path string, h *history.Raw) error {
	file, err := os.Create(path)
	if err != nil {
		return cli.Unwritten(err)
	}
	return errors.Join(history.WriteNative(file, h), file.Close())
}

// runOne measures a job in a process of its own.
func runOne(ctx context.Context, self string, job *benchJob) (*measure, error) {
	text, err := json.Marshal(job)
	if err != nil {
		return nil, err
	}
	return runChecker(ctx, job.Budget+5*time.Minute, self, "bench", "--one", string(text))
}

func (r *runner) runRival(ctx context.Context, job *benchJob) (*measure, error) {
	args := []string{job.File, "--timeout", r.flags.RivalTimeout.String()}
	if job.Shape != nil {
		args = append(args, "--model", job.Shape.Model)
	}
	return runChecker(ctx, r.flags.RivalTimeout+5*time.Minute, r.flags.Rival, args...)
}

// timeToEnd is how long a cancelled checker may take before it is killed.
const timeToEnd = 5 * time.Second

// runChecker runs a program that prints a measure.
func runChecker(ctx context.Context, limit time.Duration, program string, args ...string) (*measure, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	// Ask the checker to end, so that it can stop its model program. Only on Linux would that end by itself.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = timeToEnd
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	failed := cmd.Run()
	m := &measure{}
	if err := json.Unmarshal(out.Bytes(), m); err != nil || m.Verdict == "" {
		return nil, fmt.Errorf("%s: %v: %s", filepath.Base(program), failed, bytes.TrimSpace(errs.Bytes()))
	}
	return m, nil
}

// compare compares the last verdicts of a row with each other and with what the
// making of the history implies. A history that shows a difference is kept.
func (r *runner) compare(row *benchRow, job *benchJob) error {
	got := row.ours[len(row.ours)-1].Verdict
	want := impliedVerdict(job)
	who := "the generator expects"
	if len(row.theirs) == len(row.ours) {
		if them := row.theirs[len(row.theirs)-1].Verdict; them != "unknown" && (want == "" || want == got) {
			want, who = them, "the other checker says"
		}
	}
	if got == "unknown" || want == "" || got == want || got == "vacuous" && want == "consistent" {
		return nil // a rival has no word for a history in which nothing had to fit
	}
	r.wrong++
	if job.File == "" {
		if err := r.write(job); err != nil {
			return err
		}
	}
	kept := ""
	for n := r.wrong; kept == "" || cli.IsFile(kept); n++ { // the histories of earlier commands stay
		kept = filepath.Join(r.flags.Out, fmt.Sprintf("wrong-%d.jsonl", n))
	}
	r.console.Say("%s: %s, but %s %s; kept as %s", row.name, got, who, want, kept)
	return copyFile(kept, job.File)
}

func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	return cli.Unwritten(output.Write(to, output.New, func(w io.Writer) error {
		_, err := io.Copy(w, in)
		return err
	}))
}

// impliedVerdict is the verdict that the making of a history implies; "" where
// it implies none: a level that is weaker may allow what is not linearizable.
func impliedVerdict(job *benchJob) string {
	switch {
	case job.Shape == nil || job.Whole:
		return job.want
	case !job.Shape.Impossible():
		return "consistent"
	case job.Level == "" || job.Level == "linearizable":
		return "violation"
	}
	return ""
}

// median is the median of a field over measures; 0 of none.
func median(ms []measure, field func(m *measure) float64) float64 {
	return usage.Median(algo.Map(ms, func(m measure) float64 { return field(&m) }))
}

func cpuOf(m *measure) float64 { return m.CPU }

// verdictOf is the verdict of all seeds; "unknown" if any is.
func verdictOf(ms []measure) string {
	all := phrase.Each(ms, func(m measure) string { return m.Verdict })
	if slices.Contains(all, "unknown") {
		return "unknown"
	}
	return distinct(all, " or ")
}

func engineOf(ms []measure) string {
	return distinct(phrase.Each(ms, func(m measure) string { return m.Engine }), ", ")
}
