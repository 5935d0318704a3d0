package pipeline

// This file is the first stage of a check. Load reads a history from a file, from several files, or from the directory
// of a run of the test harness. It tells the importer what that must know of the model and the level, and hands the
// history to prepare, in interpret.go.

import (
	"context"
	"fmt"
	"os"
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/opname"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/internal/merge"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/pipeline/segments"
	"pinyon/models"
)

// ReadFile reads a history without checking it, as for converting it to another format. It implements
// pinyon.ReadFile.
func ReadFile(ctx context.Context, path string, o Options) (*history.Raw, *importers.Report, error) {
	var err error
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return nil, nil, err
	}
	o.keepsRequests = true
	input, err := Load(ctx, path, &o)
	if err != nil {
		return nil, nil, errs.Classify(err)
	}
	input.keepDuplicateStatements()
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
		for _, n := range notices {
			input.imported.Warnings = append(input.imported.Warnings, n.Text)
		}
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
	// answerRemarks says what those statements did.
	answerRemarks  answerRemarks
	retryDoubts    retries.Doubts
	attempts       *history.Raw // the history before its retries were joined; nil if it has none
	repeated       []int        // see retries.Joined
	disputedResult error
	twoRuns        []retries.TwoRuns // Bind makes each of these a violation

	// WithDecimalHints is the history before --numeric equal changed its hints. It is nil unless some hint changed, and
	// a proof is being verified.
	WithDecimalHints *history.Raw
}

// Load reads the history at path. It returns as soon as ctx is done, even if
// reading is blocked on a pipe.
func Load(ctx context.Context, path string, o *Options) (*Input, error) {
	if _, err := o.Parse.Mapping(); err != nil {
		return nil, errs.Usagef("--map: %w", err)
	}
	var input *Input
	done := make(chan error, 1)
	go func() {
		done <- errs.Guarded(func() error {
			h, imported, err := readHistory(ctx, path, o)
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

// readHistory reads the segments of an endless run, one file, or the merged files of Options.Together. Parse.Content, if
// set, is a reader that takes the place of the file at path.
func readHistory(ctx context.Context, path string, o *Options) (*history.Raw, *importers.Report, error) {
	how := importerOptions(ctx, o)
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
		"ties": o.Ties != "", "clock-error": o.ClockError != nil, "pending-expires": o.PendingExpires != 0,
	}
}

// notices are what the import did that a reader would not expect.
func (input *Input) notices() []string {
	list := slices.Clone(input.imported.Warnings)
	if n := input.imported.Skipped; n > 0 {
		list = append(list, fmt.Sprintf("skipped lines that are not operations: %d (-v shows the first)", n))
	}
	if dropped := input.imported.Dropped; len(dropped) > 0 {
		list = append(list, "not used in the check: "+someCounts(dropped))
	}
	return list
}

// vocabulary is the operations of a model, as the reader of tables asks for them.
type vocabulary []models.OpDoc

// Operation implements importers.Vocabulary.
func (ops vocabulary) Operation(f string) (importers.Operation, bool) {
	at := opname.Find(f, len(ops), func(i int) (string, []string) { return ops[i].F, ops[i].Aliases })
	if at < 0 {
		return importers.Operation{}, false
	}
	return importers.Operation{Name: ops[at].F, HasInput: ops[at].In != "", HasOutput: ops[at].Out != ""}, true
}

// durationParameter matches a name that has a length of time as a parameter, such as eventual:t=5s or lease:ttl=1.5s.
var durationParameter = lazyregexp.New(`[:=][\d.]*[1-9][\d.]*(ns|us|µs|ms|s|m|h)`)

// measuresTime reports whether the options make the verdict depend on lengths of time, and not only on their order.
func (o *Options) measuresTime() bool {
	if o.Verifying { // the proof has settled how the times are read
		return false
	}
	d := &o.Definitions
	hasDuration := durationParameter().MatchString
	bound, _ := d.Level.StalenessBound()
	return bound != nil && bound.Time > 0 || o.ClockError != nil && *o.ClockError > 0 || o.PendingExpires > 0 ||
		hasDuration(d.Level.Name) || hasDuration(o.Model) ||
		slices.ContainsFunc(d.Oracles, func(oracle order.Oracle) bool { return hasDuration(oracle.Name) })
}

// importerOptions adds to o.Parse what the importer must know of the model and the level.
func importerOptions(ctx context.Context, o *Options) importers.Options {
	how := o.Parse
	how.Context = ctx
	model := o.Definitions.Model
	if len(model.Rules) == 1 { // a list of one model
		model = model.Rules[0].Model
	}
	// The importer needs some facts about the model. The output of etcd's robustness tests has both operations and
	// watches (subscriptions to changes), and the watches are read only for their own model.
	how.Watches = model.Traits.Watches
	// A table, such as a CSV file, may be read as SQL statements that form transactions, unless the model takes
	// only operations on one key. NeverSplit says that an operation may touch several.
	how.Statements = how.Statements || !o.Definitions.HasModel() || model.NeverSplit
	how.Transactional = takesOnlyTransactions(model)
	// The importer knows some built-in models by name. A model from a YAML file, whose source is Text, may have
	// any name, so that name is not passed on.
	if model.Text == "" {
		how.Model = model.Name
	}
	how.Vocabulary = vocabulary(model.Ops)
	how.RefuseRangeKeys = !o.Verifying
	how.MeasuresTime = o.measuresTime() && !o.triesUnits
	if how.Keyed == keyedByField { // the values are no pairs, and prepare moves the field
		how.Keyed = "no"
		how.TakesKeyField = true
	}
	how.EqualNumbers = o.Numeric == "equal"
	if how.Stdin == nil {
		how.Stdin = os.Stdin
	}
	if o.ClockError != nil {
		how.ClockError = int64(*o.ClockError)
	}
	return how
}
