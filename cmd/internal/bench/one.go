package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/bench/usage"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/models"
)

// benchJob is what a process measures: one check of one history.
type benchJob struct {
	Shape     *gen.Shape    `json:"shape,omitempty"` // nil: of File
	File      string        `json:"file,omitempty"`  // "": it is made in memory
	Level     string        `json:"level,omitempty"`
	Oracles   []string      `json:"oracles,omitempty"`  // none, whatever the file claims, where empty
	NoSoft    bool          `json:"no_soft,omitempty"`  // leave their soft order out
	Modified  bool          `json:"modified,omitempty"` // write their order into the times, and check without them
	Engine    string        `json:"engine,omitempty"`
	Explain   bool          `json:"explain,omitempty"` // a violation, which no rival does
	Opaque    bool          `json:"opaque,omitempty"`  // the model says nothing but how to step
	Budget    time.Duration `json:"budget,omitempty"`
	MaxStates int64         `json:"max_states,omitempty"`
	DropIn    bool          `json:"drop_in,omitempty"` // a model of package own goes through Porcupine's API
	// Public times pinyon.CheckRaw, with all that it does around the engine, in place of the engine alone.
	Public bool `json:"public,omitempty"`
	// Whole times the check command on a file, with Flags and the model in YAML, if any. want
	// is the verdict that it must have, or "".
	Whole bool     `json:"whole,omitempty"`
	Flags []string `json:"flags,omitempty"`
	YAML  string   `json:"yaml,omitempty"`
	want  string

	// ModelCommand starts the model program for File. Each job has its own process of that program, so that no
	// check profits from the steps that another has asked for.
	ModelCommand []string `json:"model_command,omitempty"`
}

// measure is what a check cost. The rival prints the fields that both have.
type measure struct {
	Verdict string  `json:"verdict"`
	Engine  string  `json:"engine,omitempty"` // what decided
	Tried   string  `json:"tried,omitempty"`  // the fast path that did not, and why
	States  int64   `json:"states,omitempty"`
	Ops     int     `json:"ops,omitempty"`
	CPU     float64 `json:"cpu_s"`   // processor seconds of the check, all processors together
	Wall    float64 `json:"wall_s"`  //
	PeakMB  float64 `json:"peak_mb"` // most resident memory during the check
	BaseMB  float64 `json:"base_mb"` // resident memory before it
}

// added is the memory that the check added, in MB.
func (m *measure) added() float64 { return max(0, m.PeakMB-m.BaseMB) }

// One runs the job that a parent gave and prints its measure.
func One(ctx context.Context, console *cli.Console, text string, program Program) error {
	job, err := parseJob(text)
	if err != nil {
		return cli.Usagef("--one: %v; see pinyon bench --help", err)
	}
	if len(job.ModelCommand) > 0 {
		// After Ctrl-C, the parent's SIGTERM is a second signal, and would end this process before its model program.
		signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
	}
	if _, err := console.StartModel("", phrase.Join(job.ModelCommand, " ", phrase.SingleQuoted), false); err != nil {
		return err
	}
	h, err := benchHistory(console, &job)
	if err != nil {
		return err
	}
	var timed benchedCheck
	switch _, users := own.Named[h.Header.Model]; {
	case job.Whole:
		var folder string
		if folder, err = os.MkdirTemp("", "pinyon-bench"); err == nil {
			defer os.RemoveAll(folder)
			timed, err = prepareCommand(program, h, &job, folder)
		}
	case users:
		timed, err = prepareCustomCheck(ctx, h, &job)
	case job.Public:
		timed = publicCheck(ctx, h, &job)
	default:
		timed, err = builtinCheck(ctx, h, &job)
	}
	if err != nil {
		return err
	}
	defer check.LimitMemory(0)()
	var v *spec.Verdict
	cost := usage.Measure(func() string {
		v, err = timed()
		return "" // the verdict is read below, unless there is an error
	})
	m := measure{Ops: h.Len(), CPU: cost.CPU, Wall: cost.Wall, PeakMB: cost.PeakMB, BaseMB: cost.BaseMB}
	if len(job.ModelCommand) > 0 { // the processor time of this process lacks the steps of the model
		m.CPU = m.Wall
	}
	if err := cmp.Or(err, console.ModelErr()); err != nil {
		return err
	}
	m.Verdict = v.Kind.String()
	var engines, tried []string
	for i := range v.Parts {
		m.States += v.Parts[i].States
		engines, tried = append(engines, v.Parts[i].Engine), append(tried, v.Parts[i].Tried)
	}
	m.Engine, m.Tried = distinct(engines, "+"), distinct(tried, "; ")
	return cli.Unwritten(json.NewEncoder(console.Stdout).Encode(&m))
}

// parseJob reads a job, and refuses one that makes no sense.
func parseJob(text string) (job benchJob, err error) {
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	if err = d.Decode(&job); !json.Valid([]byte(text)) {
		err = errors.New("the job is not valid JSON")
	} else if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		err = fmt.Errorf("%s cannot be this %s", cmp.Or(wrong.Field, "the job"), wrong.Value)
	}
	switch {
	case err != nil:
		return job, errors.New(strings.TrimPrefix(err.Error(), "json: "))
	case job.Shape == nil && job.File == "":
		return job, errors.New(`the job needs a "file" or a "shape"`)
	case job.MaxStates < 0:
		return job, errors.New("max_states must not be negative")
	case job.Level == cli.AllLevels:
		return job, errors.New("the job must name one level")
	}
	_, err = pinyon.Options{Level: job.Level, Engine: job.Engine}.Resolve(nil)
	return job, err
}

// benchedCheck is a check whose history is ready.
type benchedCheck = func() (*spec.Verdict, error)

// publicCheck is builtinCheck through the function that users call.
func publicCheck(ctx context.Context, h *history.Raw, job *benchJob) benchedCheck {
	o := pinyon.Options{
		Level: job.Level, Oracles: append([]string{"none"}, job.Oracles...), Budget: job.Budget, Allow: remark.AllWarnings(),
	}
	return func() (*spec.Verdict, error) {
		r, err := pinyon.CheckRaw(ctx, h, o)
		if err != nil {
			return nil, err
		}
		return r.Report.Verdict, nil
	}
}

// builtinCheck prepares the check of a history whose header names its model.
func builtinCheck(ctx context.Context, h *history.Raw, job *benchJob) (benchedCheck, error) {
	d, err := pinyon.Options{Level: job.Level, Oracles: append([]string{"none"}, job.Oracles...)}.Resolve(&h.About)
	if err != nil {
		return nil, err
	}
	if d.Model.Bind == nil {
		return nil, cli.Usagef("%s: the history names no model", job.File)
	}
	opts := consistency.Options{Oracles: d.Oracles, Engine: job.Engine, Timeout: job.Budget, MaxStates: job.MaxStates, Mute: !job.Explain}
	for i := 0; job.NoSoft && i < len(opts.Oracles); i++ {
		opts.Oracles[i] = withoutSoft(opts.Oracles[i])
	}
	if job.Modified {
		if err := writeOrderIntoTimes(h, d.Model, opts.Oracles); err != nil {
			return nil, err
		}
		opts.Oracles = nil
	}
	if job.Opaque {
		typed := opaqueHistory(h)
		if slices.ContainsFunc(typed.Ops, func(op history.Op[opaqueIn, history.Value]) bool { return op.F != "read" && op.F != "write" }) {
			return nil, cli.Usagef("--one: an opaque model has only the operations read and write")
		}
		return func() (*spec.Verdict, error) {
			return consistency.Check(ctx, typed, opaqueModel(typed.Header.Initial), d.Level, opts)
		}, nil
	}
	return func() (*spec.Verdict, error) { return benchCheck(ctx, h, d.Model, d.Level, opts) }, nil
}

// distinct joins the different words of a list, sorted.
func distinct(words []string, by string) string {
	words = slices.DeleteFunc(words, func(w string) bool { return w == "" })
	slices.Sort(words)
	return strings.Join(slices.Compact(words), by)
}

// benchHistory makes or reads the history of a job. No file can name a model of package own.
func benchHistory(console *cli.Console, job *benchJob) (*history.Raw, error) {
	if job.File == "" || job.Shape != nil && own.Named[job.Shape.Model].Init != nil {
		h, err := job.Shape.History()
		if err != nil {
			return nil, cli.Usagef("--one: %s", strings.TrimPrefix(err.Error(), "gen: "))
		}
		return h, nil
	}
	model, _ := console.ChosenModel()
	o := pinyon.Options{Model: model, Allow: remark.AllWarnings()} // a doubtful reading can still be timed
	h, _, err := pinyon.ReadFile(console.Context, job.File, o)
	return h, err
}

// benchCheck decides from operations in memory, which for a model of Pinyon's own
// are recorded values: validation and decoding into the model's types are part
// of it.
func benchCheck(ctx context.Context, h *history.Raw, e models.Entry, level consistency.Level, o consistency.Options) (*spec.Verdict, error) {
	if err := history.Validate(h); err != nil {
		return nil, err
	}
	s, err := e.Bind(h, models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead})
	if err != nil {
		return nil, err
	}
	return consistency.CheckSubject(ctx, s, level, o)
}

// opaqueIn is the input of a register of which nothing is known.
type opaqueIn struct {
	write bool
	value history.Value
}

// opaqueModel is a register as a user may write it in a hurry: it steps, and
// says nothing of what reads, holds or demands what.
func opaqueModel(initial history.Value) spec.Model[history.Value, opaqueIn, history.Value] {
	return spec.Model[history.Value, opaqueIn, history.Value]{
		Name: "opaque",
		Init: func() history.Value { return initial },
		Step: func(s history.Value, in opaqueIn, out *history.Value) (history.Value, bool) {
			if in.write {
				return in.value, true
			}
			return s, out == nil || *out == s
		},
		Text: func(in opaqueIn, out *history.Value) string { return fmt.Sprint(in, out) },
	}
}

// opaqueHistory gives the operations of a register that model's types.
func opaqueHistory(h *history.Raw) *history.Of[opaqueIn, history.Value] {
	typed := &history.Of[opaqueIn, history.Value]{About: history.About{Header: h.Header, IDs: h.IDs}, Ops: make([]history.Op[opaqueIn, history.Value], h.Len())}
	for i := range typed.Ops {
		from := h.Op(i)
		typed.Ops[i] = history.Op[opaqueIn, history.Value]{
			Process: from.Process, F: from.F, Key: from.Key, In: opaqueIn{from.F == "write", from.In}, Out: from.Out,
			Invoke: from.Invoke, Return: from.Return, Outcome: from.Outcome, NoOut: from.NoOut,
		}
	}
	return typed
}
