package pipeline

// This file is the first step of a check. Load reads a history from a file, from several files, or from the
// directory of a run of the test harness. prepare then chooses its reading rules (an option, else the header, else
// the format's default), writes them into the header, applies them, and validates the result, which is an Input.
// Input.Bind finally lets the model decode it.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/internal/merge"
	"pinyon/internal/pipeline/segments"
	guessed "pinyon/internal/reading"
	"pinyon/models"
)

// ReadFile reads a history without checking it, as for converting it to another format. It implements
// pinyon.ReadFile.
func ReadFile(ctx context.Context, path string, o Options) (*history.Raw, *importers.Report, error) {
	var err error
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return nil, nil, err
	}
	input, err := Load(ctx, path, &o)
	if err != nil {
		return nil, nil, errs.Classify(err)
	}
	// Reject a header that names an unknown model, or a model file in another directory. The header may list
	// several models, for different keys, and EachModel visits each.
	_, err = definitions.EachModel(input.Raw.Header.Model, func(r definitions.ModelRule) (e models.Entry, err error) {
		switch name := r.Model; {
		case name == "" || o.Model != "":
		case definitions.IsFile(name): // it need not exist yet
			_, err = definitions.PathBeside(&input.Raw.About, "model", name)
		default:
			_, err = definitions.Models.Resolve(name, &input.Raw.About, nil /* loaded files */)
		}
		return e, err
	})
	if err != nil {
		return nil, nil, err
	}
	// Inference can wait for the check, unless the history is in the output directory ("store") of a Jepsen run.
	// It then needs the other files there, which a converted history would no longer have beside it.
	if !infer.InStore(input.imported.Path) {
		return input.Raw, input.imported, nil
	}
	if notices, _, err := input.inferHeader(&o); err == nil { // else a check will ask for the model or the level
		input.imported.Warnings = append(input.imported.Warnings, notices...)
	}
	return input.Raw, input.imported, nil
}

// Input is a valid history with the reading rules applied.
type Input struct {
	Raw      *history.Raw
	imported *importers.Report // how the file was read
	rules    report.Rules      // the reading rules, as the report shows them
	// The header as the file has it, before options and defaults were written into Raw.Header.
	Claim      history.Header
	unfiltered *history.Raw // with the ignored operations; nil: there are none
	answers    string       // the statements of --answer and of the header, which have been applied
}

// Load reads the history at path. It returns as soon as ctx is done, even if
// reading is blocked on a pipe.
func Load(ctx context.Context, path string, o *Options) (*Input, error) {
	how := o.Parse
	how.Context = ctx
	// The importer needs some facts about the model. The output of etcd's robustness tests has both operations and
	// watches (subscriptions to changes), and the watches are read only for their own model.
	how.Watches = o.Definitions.Model.Traits.Watches
	// A table, such as a CSV file, may be read as SQL statements that form transactions, unless the model takes
	// only operations on one key. NeverSplit says that an operation may touch several.
	how.Statements = how.Statements || !o.Definitions.HasModel() || o.Definitions.Model.NeverSplit
	how.Transactional = takesOnlyTransactions(o.Definitions.Model)
	// The importer knows some built-in models by name. A model from a YAML file, whose source is Text, may have
	// any name, so that name is not passed on.
	if o.Definitions.Model.Text == "" {
		how.Model = o.Definitions.Model.Name
	}
	how.Vocabulary = vocabulary(o.Definitions.Model.Ops)
	how.RefuseRangeKeys = !o.Verifying
	how.MeasuresTime = o.measuresTime()
	if how.Keyed == keyedByField { // the values are no pairs, and prepare moves the field
		how.Keyed = "no"
	}
	how.EqualNumbers = o.Numeric == "equal"
	if how.Stdin == nil {
		how.Stdin = os.Stdin
	}
	if o.ClockError != nil {
		how.ClockError = int64(*o.ClockError)
	}
	var input *Input
	done := make(chan error, 1)
	go func() {
		done <- errs.Guarded(func() error {
			h, imported, err := o.read(path, how)
			if err != nil {
				return errs.Unreadable(err)
			}
			// Without recorded times, the positions of the events in the file serve as times.
			h.Untimed = !imported.Timed
			input, err = prepare(h, imported, o)
			return err
		})
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil && len(o.Together) > 0 { // an error names its own file
			return input, err
		}
		if ctx.Err() == nil {
			return input, errs.Located(path, err)
		}
	case <-ctx.Done():
	}
	return nil, errs.In(ctx.Err(), fmt.Errorf("%s: interrupted while reading", path))
}

// takesOnlyTransactions reports whether the model's one operation is a transaction over several keys.
func takesOnlyTransactions(model models.Entry) bool {
	return model.NeverSplit && len(model.Ops) == 1 && model.Ops[0].F == "txn"
}

// read reads the segments of an endless run, one file, or the merged files of Options.Together. how.Content, if
// set, is a reader that takes the place of the file at path.
func (o *Options) read(path string, how importers.Options) (*history.Raw, *importers.Report, error) {
	if dir := segments.Find(path); len(o.Together) == 0 && how.Content == nil && dir != "" {
		return o.readSegments(dir, how)
	}
	if len(o.Together) == 0 {
		return importers.Load(path, how)
	}
	return merge.Files(append([]string{path}, o.Together...), how, o.OverriddenFields())
}

// OverriddenFields tells, by the name of its flag, whether the options override each field of a header. Files that
// are merged may disagree only on such a field. While a proof is verified (Verifying), the proof supplies the
// level and the oracles.
func (o *Options) OverriddenFields() map[string]bool {
	d := &o.Definitions
	return map[string]bool{
		"model": d.HasModel(), "level": d.Level.Name != "" || o.Verifying, "oracle": d.Oracles != nil || o.Verifying,
		"init": o.Init != history.Absent || o.InitUnknown, "nil-read": o.NilRead != "", "fail-cas": o.FailCas != "",
		"ties": o.Ties != "", "answer": o.Answers != "", "clock-error": o.ClockError != nil,
	}
}

// inferHeader completes the header with the model, level and initial value that neither it nor the options name.
// It returns the notices that tell the user, and the other models that fit.
func (input *Input) inferHeader(o *Options) (notices, rivals []string, err error) {
	// NeedsModel rules out inferring an analysis, to which those options do not apply.
	return infer.Complete(input.Raw, input.imported.Path, infer.Given{
		Set:        o.Definitions,
		AllLevels:  o.Level == definitions.AllLevels,
		NeedsModel: o.Level != "" || o.Anomalies,
		Decoding:   o.withBudget(input.decodingOptions()),
	})
}

// decodingOptions returns the options with which a model decodes the history.
func (input *Input) decodingOptions() models.Options {
	how := modelOptions(input.Raw)
	// Ignored operations are not checked, but may still show how the others are to be decoded.
	how.Recording = input.unfiltered
	return how
}

// prepare chooses the reading rules of h, applies them to h in place, and validates it.
func prepare(h *history.Raw, imported *importers.Report, o *Options) (*Input, error) {
	input := &Input{Raw: h, imported: imported, Claim: h.Header}
	input.rules = o.chooseReadingRules(&h.About, imported.Defaults)
	h.Header.Model = cmp.Or(h.Header.Model, modelOfFormat[imported.Format])
	if o.Model != "" {
		h.Header.Model = definitions.HeaderModel(o.Model)
	}
	// In a set, a read of nil may mean "empty". If nobody chose the rule, such a model is left to decide.
	h.Header.NilReadAssumed = o.NilRead == "" && input.nilMayBeEmptySet(o)
	if h.Header.InitialUnknown && h.Header.Initial != history.Absent {
		const msg = `header: "initial" contradicts "initial_unknown"; remove one, or decide with --init`
		return nil, &history.Error{Path: h.Path, Msg: msg}
	}
	if o.Parse.Keyed == keyedByField {
		takeKeysFromField(h)
	}
	input.answers = guessed.Join(o.Answers, h.Header.Answers)
	notices, err := applyAnswers(h, input.answers)
	if err != nil {
		return nil, err
	}
	imported.Warnings = append(imported.Warnings, notices...)
	if len(o.Ignore) > 0 {
		input.ignore(o.Ignore)
		h = input.Raw
	}
	if h.Header.FailCas == "observe" {
		// Turn each refused compare-and-set into an observation of the value, and count them.
		input.rules.Observed = history.ObserveRefusedCas(h)
	}
	if o.Numeric == "equal" {
		// Replace 1.0 with 1.
		history.FoldNumbers(h)
	}
	// Under --async a process may have several calls in flight, which then go to separate processes.
	if o.Parse.Async {
		imported.Warnings = append(imported.Warnings, history.SplitAsync(h)...)
	}
	// This repairs the times of a process whose clock was set back.
	if notice := history.AbsorbClockSteps(h); notice != "" {
		imported.Warnings = append(imported.Warnings, notice)
	}
	return input, history.Validate(h)
}

// chooseReadingRules writes the reading rules into the header, and returns them for the report. Options override
// the header, which overrides the format's defaults d.
func (o *Options) chooseReadingRules(h *history.About, d importers.Defaults) report.Rules {
	head := &h.Header
	if o.InitUnknown {
		head.Initial = history.Absent
		head.InitialUnknown = true
	} else if o.Init != history.Absent || !head.InitialUnknown {
		head.InitialUnknown = false
		head.Initial = cmp.Or(o.Init, head.Initial, d.Initial)
	}
	head.NilRead = cmp.Or(o.NilRead, head.NilRead, d.NilRead, "absent")
	head.FailCas = cmp.Or(o.FailCas, head.FailCas, d.FailCas, "drop")
	switch {
	case o.Ties == "precede":
		head.Ties = history.TiesPrecede
	case o.Ties == "concurrent":
		head.Ties = history.TiesConcurrent
	case !head.HasTies:
		head.Ties = cmp.Or(head.Ties, d.Ties)
	}
	// HasTies says that the header states the rule, so that it is kept when the history is written out.
	head.HasTies = head.HasTies || o.Ties != "" || head.Ties == history.TiesPrecede
	if o.ClockError != nil {
		head.ClockError = history.ClockError{All: int64(*o.ClockError)}
	}
	if o.ClockByNode != nil {
		head.ClockError = history.ClockError{ByNode: o.ClockByNode}
	}
	return report.Rules{
		NilRead: head.NilRead, FailCas: head.FailCas, Ties: head.Ties.String(), Order: h.Order.String(),
		Numeric: cmp.Or(o.Numeric, "exact"), ClockError: clockErrorText(head.ClockError),
		ClockResolution: o.ClockError == nil && strings.HasPrefix(head.Source, "pinyon run:"),
	}
}

// modelOfFormat names the model of the file formats that can hold no other. The keys are names from
// importers.Formats.
var modelOfFormat = map[string]string{
	"etcd-log":     "cas-register",
	"splitbrain":   "cas-register",
	"porcupine-kv": "kv",
	"s2":           "s2",
}

func formatDefaults(name string) importers.Defaults {
	if name == "" { // built in memory
		return importers.Defaults{}
	}
	for _, f := range importers.Formats() {
		if f.Name == name {
			return f.Defaults
		}
	}
	return importers.Defaults{}
}

func clockErrorText(c history.ClockError) string {
	if c.ByNode != nil {
		return "by node"
	}
	return time.Duration(c.All).String()
}

// notices are what the import did that a reader would not expect.
func (input *Input) notices() []string {
	list := slices.Clone(input.imported.Warnings)
	if n := input.imported.Skipped; n > 0 {
		list = append(list, fmt.Sprintf("skipped lines that are not operations: %d (-v shows the first)", n))
	}
	// Dropped has the extra fields of the file whose values no hint can hold.
	if n := len(input.imported.Dropped); n > 0 {
		list = append(list, fmt.Sprintf("dropped fields that cannot be hints: %d (-v lists them)", n))
	}
	return list
}

// AdoptHints gives the hints of the history the names that the oracles read, where the file has them under another
// spelling or inside a nested field. The notices say what was renamed.
func (input *Input) AdoptHints(oracles []order.Oracle) (notices []string) {
	var wanted []string
	for _, o := range oracles {
		wanted = append(wanted, o.Hints...)
	}
	return history.AdoptHints(input.Raw, wanted)
}

// KnownStart binds the history of r again, from the model's own initial state in place of an unknown one.
func (r *Result) KnownStart() (*spec.Subject, error) {
	h := *r.Report.Raw
	h.Header.InitialUnknown = false
	return r.Definitions.Model.Bind(&h, modelOptions(&h))
}

// NoModel is the model of an empty history that names none.
const NoModel = "none"

// Bind lets the model e decode the history. If the model splits operations that span keys, such as a listing, Raw
// is replaced with the history of the pieces. An empty history needs no model, since it is vacuous under any.
func (input *Input) Bind(e models.Entry, o *Options) (*spec.Subject, error) {
	if e.Bind == nil && input.Raw.Len() == 0 {
		// A mix of no models can bind an empty history.
		s, err := models.Mixed().Bind(input.Raw, models.Options{})
		if err == nil {
			s.Model = NoModel
		}
		return s, err
	}
	if e.Bind == nil {
		return nil, errs.Usagef("%s: %w; choose one with --model", input.Raw.Path, infer.ErrNoModel)
	}
	// Spread does that splitting, and otherwise returns the history as it is.
	h, err := e.Spread(input.Raw, input.decodingOptions())
	if err != nil {
		return nil, err
	}
	input.Raw = h
	s, err := e.Bind(input.Raw, o.withBudget(input.decodingOptions()))
	// Initial marks an error about the initial value, which here came from the flag.
	if bad, ok := errors.AsType[*history.Error](err); ok && bad.Initial && o.Init != history.Absent {
		return nil, errs.Usagef("--init %q: %w", history.Readable(o.Init.Text()), err)
	}
	return s, err
}

// modelOptions returns the reading rules of h that a model needs. The rule nil-read is left to the model if it is
// only a default, and the history may be that of a set (NilReadAssumed).
func modelOptions(h *history.Raw) models.Options {
	if h.Header.NilReadAssumed {
		return models.Options{Initial: h.Header.Initial}
	}
	return models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead}
}

// initialText describes the initial value for the report: the given one, or else the model's initial state.
func initialText(s *spec.Subject, given history.Value) string {
	switch {
	case given != history.Absent:
		return given.Text()
	// There is no key to ask about, or the keys have different models.
	case len(s.View.KeyName) == 0 || s.ModelOf != nil:
		return "the model's"
	}
	m := s.Machine(context.Background(), s.View, false)
	// Init(0) is the initial state of the first key.
	return spec.DescribeState(m, m.Init(0))
}

// ignore leaves out the operations whose names match the patterns of Options.Ignore. It adds notices that say what
// was left out, and which patterns matched nothing.
func (input *Input) ignore(patterns []string) {
	h := input.Raw
	ignored := map[string]bool{}
	count := map[string]int{}
	var keep []int32
	for i := range h.Len() {
		f := h.F(i)
		count[f]++
		if count[f] == 1 {
			ignored[f] = slices.ContainsFunc(patterns, func(p string) bool { return models.MatchesOperation(p, f) })
		}
		if !ignored[f] {
			keep = append(keep, int32(i))
		}
	}
	all := algo.SortedKeys(count)
	for _, p := range patterns {
		if !slices.ContainsFunc(all, func(f string) bool { return models.MatchesOperation(p, f) }) {
			// The last argument is the advice if no name is close to p.
			advice := didYouMean(p, all, "that name had no effect")
			notice := fmt.Sprintf("--ignore: no operation is named %q; %s", p, advice)
			input.imported.Warnings = append(input.imported.Warnings, notice)
		}
	}
	if len(keep) < h.Len() {
		var dropped []string
		for _, f := range slices.DeleteFunc(all, func(f string) bool { return !ignored[f] }) {
			dropped = append(dropped, fmt.Sprintf("%d %s", count[f], f))
		}
		input.Raw = h.Select(keep)
		input.unfiltered = h
		input.imported.Warnings = append(input.imported.Warnings, "ignored operations: "+strings.Join(dropped, ", "))
	}
}
