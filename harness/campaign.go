package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/online"
	"pinyon/harness/internal/shrink"
	"pinyon/harness/internal/sweep"
	"pinyon/internal/algo"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/reading"
	"pinyon/internal/redact"
	"pinyon/internal/remark"
	"pinyon/kvstores"
)

// Case is one run of a campaign.
type Case struct {
	Store   string            `json:"store"`
	Bug     string            `json:"bug,omitempty"`
	Options map[string]string `json:"options,omitempty"`
	Faults  string            `json:"faults"`          // a profile or an action, or several joined by "+"
	Level   string            `json:"level,omitempty"` // "": the claim
	Clients int               `json:"clients,omitempty"`
	Keys    int               `json:"keys,omitempty"`
	Rate    float64           `json:"rate,omitempty"`
	Seed    uint64            `json:"seed"`

	Duration time.Duration `json:"duration_ns,omitempty"` // 0: the campaign's

	// Drawn has the settings that the profile swarm drew for the run. They follow from the other fields, so they are
	// no part of the name.
	Drawn *Draw `json:"drawn,omitempty"`
}

// Name names a case, and its folder.
func (c Case) Name() string {
	parts := []string{c.Store}
	if c.Bug != "" {
		parts = append(parts, c.Bug)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		parts = append(parts, name+c.Options[name])
	}
	parts = append(parts, c.Faults)
	if c.Level != "" {
		parts = append(parts, strings.NewReplacer(":", "-", "=", "").Replace(filepath.Base(c.Level)))
	}
	for _, n := range []struct {
		what string
		n    float64
	}{{"clients", float64(c.Clients)}, {"keys", float64(c.Keys)}, {"rate", c.Rate}} {
		if n.n != 0 {
			parts = append(parts, fmt.Sprintf("%s%g", n.what, n.n))
		}
	}
	return fmt.Sprintf("%s-seed%d", strings.ReplaceAll(strings.Join(parts, "-"), "/", "%2F"), c.Seed)
}

// CaseResult is what came of it.
type CaseResult struct {
	Case
	Verdict   report.Outcome `json:"verdict"` // of report.Run.Verdict
	Against   string         `json:"against"` // the level, with its oracles
	Why       string         `json:"why,omitempty"`
	Ops       int64          `json:"ops"`
	Answered  int64          `json:"answered"`
	Unknown   int64          `json:"unanswered"`
	Cuts      int            `json:"cuts,omitempty"`      // cuts that left somebody a majority
	Served    int            `json:"served,omitempty"`    // operations that such nodes answered during a cut
	Effects   []FaultCount   `json:"effects,omitempty"`   // the faults, by kind
	Strongest []string       `json:"strongest,omitempty"` // of a violation: levels that still hold
	FirstOps  int64          `json:"first_ops,omitempty"` // of a violation: operations until the first impossible return
	FirstTime float64        `json:"first_seconds,omitempty"`
	Bundle    string         `json:"bundle,omitempty"` // where the run is kept

	Crashes []report.Crash `json:"crashes,omitempty"`
	Caveat  string         `json:"caveat,omitempty"` // of a pass: see report.Run
	// Untested goes with Caveat. The results of earlier releases lack it, so read it through LeftUntested.
	Untested *Untested `json:"untested,omitempty"`

	Unavailable []report.Unavailability `json:"unavailable,omitempty"`
	Symptom     string                  `json:"symptom,omitempty"` // see the function Symptom
	// Applied names the faults that were applied, in order. In a run with a Symptom, it ends at the failure.
	Applied []string `json:"applied,omitempty"`
	// Events counts the changes of leader, and the actions and moments of the store, in a run with faults.
	Events []report.EventCount `json:"events,omitempty"`

	Statistics *report.Statistics `json:"statistics,omitempty"` // the impact of the faults, and errors in the logs
	Lost       *report.LostWrites `json:"lost,omitempty"`       // a run passes despite these only if that is allowed
	Replicas   *report.Replicas   `json:"replicas,omitempty"`   // without the positions over time
}

// Findings returns what the run's checks besides the history found, as far as a sweep records that.
func (r CaseResult) Findings() *report.Run {
	return &report.Run{Crashes: r.Crashes, Unavailable: r.Unavailable, Lost: r.Lost, Replicas: r.Replicas}
}

// Passed reports whether the run found nothing.
func (r CaseResult) Passed() bool { return r.Verdict == report.Consistent }

// Campaign runs many cases, several at a time.
type Campaign struct {
	Dir       string // results.jsonl, and a bundle of every run that did not pass; "": nothing is kept
	Program   string // this binary
	Parallel  int
	Budget    time.Duration // of one check
	Require   []string      // of each run, see pinyon.Options
	Allow     []string      // likewise; a cluster file adds its own
	Strongest bool          // find which levels still hold, of a violation
	First     bool          // find the first impossible return
	KeepData  bool          // also keep the folders of runs that pass
	// Each has the settings that all runs share, except where a case has its own. A case with a Level also turns off
	// the claim's oracles.
	Each Config

	// ModelCommand is the command line of the program that Each.Model names, if any. It only completes the commands that
	// messages advise. The caller must start the program, with StartModelProgram.
	ModelCommand string
	// TimeLimit is the time after which no further run begins; 0: no limit.
	TimeLimit time.Duration
	// Skip, if set, is asked when a case's turn has come. A case that it skips gets no result.
	Skip func(Case) bool
	// Draw, if set, is called before each run, and returns the case's Drawn, which may be nil.
	Draw func(context.Context, Case) (*Draw, error)
	// Open returns a new target for one run, which closes it if it is a Closer.
	// If Open is nil, cases name fixture stores.
	Open func(context.Context, Case) (Target, error)
	Done func(CaseResult)
	// Kept is called with the check of each run whose folder stays, possibly concurrently.
	Kept func(Case, *pinyon.Result)
}

// Run runs the cases that have no result yet, or failed to run before, and returns the results of all, in the
// order of cases. When ctx ends, the time is up, or a result cannot be saved, what has not begun is left out.
func (c *Campaign) Run(ctx context.Context, cases []Case) ([]CaseResult, error) {
	if err := distinctLevels(cases); err != nil {
		return nil, err
	}
	if _, err := (pinyon.Options{Require: c.Require, Allow: c.Allow}).Resolve(nil); err != nil {
		return nil, err
	}
	done, err := c.earlier(cases)
	if err != nil {
		return nil, err
	}
	results := make([]*CaseResult, len(cases))
	var todo []int
	for i := range cases {
		if r, ok := done[cases[i].Name()]; ok {
			results[i] = &r
			continue
		}
		if c.Dir != "" {
			if err := output.CheckRunDir(filepath.Join(c.Dir, cases[i].Name())); err != nil {
				return nil, err
			}
		}
		todo = append(todo, i)
	}
	failure := sweep.Pool[CaseResult]{
		Parallel:  c.Parallel,
		TimeLimit: c.TimeLimit,
		Skip:      func(i int) bool { return c.Skip != nil && c.Skip(cases[i]) },
		Run:       func(i int) CaseResult { return c.one(ctx, cases[i]) },
		Save: func(i int, r CaseResult) (err error) {
			if ctx.Err() != nil && r.Verdict != report.Violation && r.Verdict != report.Crashed {
				return nil // the run was interrupted, and is repeated when the campaign resumes
			}
			results[i] = &r
			if c.Dir != "" {
				err = sweep.Append(c.Dir, r)
			}
			if c.Done != nil {
				c.Done(r)
			}
			return err
		},
	}.Do(ctx, todo)
	var list []CaseResult
	for _, r := range results {
		if r != nil {
			list = append(list, *r)
		}
	}
	return list, failure
}

// distinctLevels rejects cases that would share a folder and a result because
// their level files have the same base name.
func distinctLevels(cases []Case) error {
	levels := map[string]string{}
	for _, k := range cases {
		if other, ok := levels[k.Name()]; ok && other != k.Level {
			return fmt.Errorf("levels %s and %s give two runs the name %s; rename one file", other, k.Level, k.Name())
		}
		levels[k.Name()] = k.Level
	}
	return nil
}

// earlier are the results that an interrupted campaign left, by name.
func (c *Campaign) earlier(cases []Case) (map[string]CaseResult, error) {
	if c.Dir == "" {
		return nil, nil
	}
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return nil, err
	}
	if err := output.Check(nil, output.File{Path: filepath.Join(c.Dir, sweep.ResultsFile), Kind: output.SweepResults}); err != nil {
		return nil, err
	}
	if _, err := DropFailedRuns(c.Dir, cases); err != nil {
		return nil, err
	}
	list, err := sweep.Resume[CaseResult](c.Dir)
	byName := map[string]CaseResult{}
	for _, r := range list {
		byName[r.Name()] = r
	}
	return byName, err
}

// ReadResults reads the results of a campaign. A last line that was cut off by
// the end of its writer is left out.
func ReadResults(path string) ([]CaseResult, error) { return sweep.Read[CaseResult](path) }

// DropFailedRuns removes from the results in dir those of the cases that failed to run, as on a full disk, and
// returns their number. Such a run says nothing about the store, so a campaign that is resumed repeats it.
func DropFailedRuns(dir string, cases []Case) (dropped int, err error) {
	planned := algo.SetOf(cases, Case.Name)
	// The verdict Failed means that the harness or the adapter failed. A result's Name is that of its case.
	return sweep.Drop(dir, func(r CaseResult) bool { return r.Verdict == report.Failed && planned[r.Name()] })
}

// Symptom says how a run failed, in words that are the same for other runs that fail in the same way: the name of
// its anomaly, the message of its crash without numbers, or what the store no longer served. It returns "" unless the
// verdict is a violation, a crash or unavailability. checked must have a Verdict and a Run.
//
// at is the time by which the failure had happened, in ns since the run started, or 0 if that is not known.
func Symptom(checked *report.Input) (symptom string, at int64) { return sweep.Symptom(checked) }

// one runs and checks one case.
func (c *Campaign) one(ctx context.Context, k Case) (r CaseResult) {
	r = CaseResult{Case: k, Verdict: report.Failed}
	dir, discard, err := c.folder(k)
	if err != nil {
		r.Why = err.Error()
		return r
	}
	if c.Draw != nil {
		k.Drawn, err = c.Draw(ctx, k)
		r.Case = k
	}
	if err == nil {
		err = c.withTarget(ctx, k, func(t Target) error { return c.record(ctx, k, c.config(t, k, dir), &r) })
	}
	if err != nil {
		r.Verdict = report.Failed
		r.Why = err.Error()
	}
	if !c.keeps(r) {
		_ = discard()
	} else {
		r.Bundle = dir
	}
	return r
}

func (c *Campaign) keeps(r CaseResult) bool {
	hasFindings := len(r.Findings().Failures()) > 0
	return c.Dir != "" && (c.KeepData || !r.Passed() || hasFindings)
}

// folder makes the directory of a run, and returns it with the function that removes it again.
func (c *Campaign) folder(k Case) (dir string, discard func() error, err error) {
	if c.Dir == "" {
		dir, err = os.MkdirTemp("", "pinyon-")
		return dir, func() error { return os.RemoveAll(dir) }, err
	}
	dir = filepath.Join(c.Dir, k.Name())
	discard, err = output.MakeRunDir(dir)
	return dir, discard, err
}

// withTarget opens the store of a case, calls f, and closes it.
func (c *Campaign) withTarget(ctx context.Context, k Case, f func(Target) error) (err error) {
	if c.Open == nil {
		store, err := kvstores.Lookup(k.Store)
		if err != nil {
			return err
		}
		return f(Fixture(store, k.Bug, k.Options, c.Program))
	}
	t, err := c.Open(ctx, k)
	if err != nil {
		return err
	}
	if t, ok := t.(Closer); ok {
		defer func() { err = errors.Join(err, t.Close()) }()
	}
	return f(t)
}

// config is that of one case, recorded in dir.
func (c *Campaign) config(t Target, k Case, dir string) Config {
	cfg := c.Each
	cfg.Target = t
	cfg.Dir = dir
	cfg.Seed = k.Seed
	cfg.Faults = strings.ReplaceAll(k.Faults, "+", ",")
	cfg.Clients = cmp.Or(k.Clients, cfg.Clients)
	cfg.Keys = cmp.Or(k.Keys, cfg.Keys)
	cfg.Rate = cmp.Or(k.Rate, cfg.Rate)
	cfg.Duration = cmp.Or(k.Duration, cfg.Duration)
	cfg.Level = cmp.Or(k.Level, cfg.Level)
	if k.Level != "" && cfg.Oracles == nil {
		cfg.Oracles = []string{}
	}
	if k.Drawn != nil {
		k.Drawn.apply(&cfg)
	}
	return cfg
}

// VainOn is [Config.Vain] for one case, on a target that is already open.
func (c *Campaign) VainOn(t Target, k Case) error { return c.config(t, k, "").Vain() }

func (c *Campaign) record(ctx context.Context, k Case, cfg Config, r *CaseResult) error {
	sum, err := Record(ctx, cfg)
	if sum == nil {
		return err
	}
	r.Ops, r.Answered, r.Unknown, r.Effects = sum.OK+sum.Failed+sum.Unknown, sum.OK, sum.Unknown, sum.Faults
	r.Unavailable = sum.found.Unavailable
	r.Lost = sum.found.Lost
	r.Replicas = sum.found.Replicas.WithoutTracks()
	r.Statistics = sum.Statistics.ForSweep()
	if r.Crashes = sum.found.Crashes; err != nil {
		return err
	}
	// An interrupted run gets a moment to show a violation. Otherwise it is repeated when the campaign resumes.
	ctx, release := budget.Grace(ctx)
	defer release()
	checker := pinyon.Options{Require: c.Require, Allow: c.allowedFor(cfg.Target), Budget: c.Budget, Workers: 1}
	if cfg.Oracles != nil && len(cfg.Oracles) == 0 { // a header cannot forbid guessing an oracle
		checker.Oracles = []string{"none"}
	}
	options := checker
	options.Allow = remark.AndQuestions(checker.Allow)
	checked, err := pinyon.CheckFile(ctx, sum.History, options)
	if err != nil && c.Dir != "" { // the run is kept
		recheck := commandline.Line{Command: "pinyon check", Args: []string{cfg.Dir}}.With("require", c.Require...)
		recheck = recheck.With("allow", checker.Allow...)
		recheck = recheck.WithDefault("model-command", redact.Strict(c.ModelCommand))
		if c.Budget != 0 {
			recheck = recheck.With("budget", max(0, c.Budget).String())
		}
		if checker.Oracles != nil {
			recheck = recheck.With("oracle", "none")
		}
		return reading.ErrorForRun(recheck.String(), err)
	}
	if err != nil {
		return err
	}
	v, subject := checked.Report.Verdict, checked.Report.Subject
	dialed := checked.Report.Raw.Header.Nodes
	r.Served, r.Cuts = sweep.Served(checked.Report.Raw, dialed, sum.Evidence)
	r.Against = cfg.against(checked.Report.Raw.Header.Level, v.Level, checked.Report.Raw.Header.Oracles)
	run := sum.toRun(nil)
	run.Require = checker.Require
	run.Allow = checker.Allow
	if r.Verdict, r.Why = run.Verdict(v); r.Why == "" {
		r.Why = reasonOf(v)
	}
	if checked.Report.Run = run; r.Passed() && run.Caveat() != "" {
		r.Caveat = run.Caveat()
		r.Untested = untestedBy(run)
	}
	checked.Report.Context = ctx
	ExplainDivergence(ctx, &checked.Report)
	symptom, failedAt := Symptom(&checked.Report)
	r.Symptom = symptom
	r.Events = sum.activity(cfg.Target.Claim()).Events()
	r.Applied = sweep.FaultsBefore(sum.Evidence, failedAt)
	if c.Kept != nil && c.keeps(*r) {
		checked.Report.AddRemarks(run.Notices()...)
		c.Kept(k, checked)
	}
	if v.Kind != spec.Violation {
		return nil
	}
	if c.First {
		r.FirstOps, r.FirstTime, err = online.FirstImpossible(ctx, sum.History)
	}
	if _, levelless := checked.Definitions.Model.Analysis(); c.Strongest && !levelless && err == nil {
		r.Strongest, err = strongest(ctx, subject, c.Budget)
	}
	if ctx.Err() != nil {
		return nil // the violation stands without these details
	}
	return err
}

// allowedFor returns the codes of the warnings that a run of t may have.
func (c *Campaign) allowedFor(t Target) []string {
	if cluster, ok := t.(*clusterFileTarget); ok {
		return slices.Concat(c.Allow, cluster.file.AlsoAllows(c.Allow))
	}
	return c.Allow
}

// reasonOf is why a verdict is undecided, of the first key that is.
func reasonOf(v *spec.Verdict) string {
	if v.Kind == spec.Vacuous && remark.Unmet(v.Remarks) != nil {
		return remark.Unmet(v.Remarks)[0]
	}
	for _, k := range v.Parts {
		if k.Reason != "" && k.Kind == v.Kind { // another key's is not the run's
			return k.Reason
		}
	}
	return ""
}

// oracles are those in force.
func (c *Config) oracles(claimed []string) []string {
	if c.Oracles != nil {
		return c.Oracles
	}
	return claimed
}

// against returns CaseResult.Against. level and oracles come from the history's header, and not from the target's
// claim, which an adapter may weaken once it has seen the store. levelName is what the verdict calls the level.
func (c *Config) against(level, levelName string, oracles []string) string {
	if level == "" || pinyon.IsFile(level) {
		level = levelName
	}
	return strings.Join(append([]string{cmp.Or(c.Level, level)}, c.oracles(oracles)...), "+")
}

// Tally counts results.
type Tally struct {
	Runs, Passed, Violations, Unknown, Vacuous, Errors int
	Verified                                           int // faults that were seen to work
	Crashed                                            int // runs whose verdict is a crash
	AlsoCrashed                                        int // other runs in which a node exited by itself
	Caveats                                            int // passes in which no write succeeded during a fault
	Unavailable                                        int // runs whose store did not recover
}

// TallyOf counts.
func TallyOf(list []CaseResult) (t Tally) {
	for _, r := range list {
		t.add(r)
	}
	return t
}

func (t *Tally) add(r CaseResult) {
	t.Runs++
	switch r.Verdict {
	case report.Consistent:
		t.Passed++
	case report.Violation:
		t.Violations++
	case report.Unknown:
		t.Unknown++
	case report.Vacuous:
		t.Vacuous++
	case report.Crashed:
		t.Crashed++
	case report.Unavailable:
		t.Unavailable++
	default:
		t.Errors++
	}
	if r.Crashes != nil && r.Verdict != report.Crashed {
		t.AlsoCrashed++
	}
	if r.LeftUntested().WritesInFaults {
		t.Caveats++
	}
	for _, f := range r.Effects {
		t.Verified += f.Verified
	}
}

// String says what the runs showed, and no more: without a failure in N runs
// the rate of failures is below 3/N with 95 % confidence (the rule of three,
// Hanley and Lippman-Hand, 1983). Of three runs or fewer that is nothing.
func (t Tally) String() string {
	s := fmt.Sprintf("%s, %s verified: %d passed, %s, %d unknown, %d vacuous, %d failed to run",
		phrase.Count(t.Runs, "run"), phrase.Count(t.Verified, "fault"), t.Passed, phrase.Count(t.Violations, "violation"), t.Unknown, t.Vacuous, t.Errors)
	if t.Crashed > 0 {
		s += fmt.Sprintf(", %d crashed", t.Crashed)
	}
	if t.Unavailable > 0 {
		s += fmt.Sprintf(", %d unavailable", t.Unavailable)
	}
	if t.AlsoCrashed > 0 {
		s += "; a node exited by itself in " + phrase.Count(t.AlsoCrashed, "run") + " with another verdict"
	}
	if t.Caveats > 0 {
		s += fmt.Sprintf("; in %s that passed, no write succeeded during any fault", phrase.Count(t.Caveats, "run"))
	}
	if t.Passed > 3 && t.Violations == 0 {
		s += fmt.Sprintf("; the violation rate is below %.2g (95%% confidence)", 3/float64(t.Passed))
	}
	return s
}

// Shrunk is a reduced schedule, and how reliably it causes a violation.
type Shrunk = shrink.Result

// Shrink reduces a schedule that caused a violation. violates does one run, and
// need not be deterministic. Shrink first drops faults, as long as two of three runs
// still have a violation. It then shortens the run and each fault, which is worth less
// and so requires three of three. After an error it returns its best result so far.
func Shrink(s faultnet.Schedule, violates func(faultnet.Schedule) (bool, error)) (Shrunk, error) {
	return shrink.Schedule(s, violates)
}

// DescribeFaults summarizes a schedule, such as "2 kills and 1 partition of 640ms".
func DescribeFaults(s faultnet.Schedule) string { return shrink.Describe(s) }

// activity returns the facts from which a sweep says what a run has reached.
func (s *Summary) activity(claim Claim) sweep.Activity {
	verified := map[faultnet.Kind]int{}
	for _, count := range s.Faults {
		verified[count.Kind] = count.Verified
	}
	return sweep.Activity{Actions: claim.Actions, Verified: verified, Moments: s.moments, Statistics: s.Statistics}
}
