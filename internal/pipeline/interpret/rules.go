package interpret

// This file settles what a history means. Prepare chooses the reading rules (an option, else the
// header, else the format's default), writes them into the header, applies them, and validates the result, which is an
// Input. InferHeader later adds the model and the level that nobody named.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/internal/traits"
	"pinyon/models"
)

// Prepare chooses the reading rules of h, applies them to h in place, and validates it.
func Prepare(h *history.Raw, imported *importers.Report, o *settings.Options) (*Input, error) {
	input := &Input{Raw: h, Imported: imported, Claim: h.Header}
	h.Format = cmp.Or(h.Header.ConvertedFrom, h.Format)
	h.Untimed = h.Untimed || h.Header.Untimed
	h.Header.UnitAssumed = h.Header.UnitAssumed || imported.BareTime.Text != "" // for a file that is written from h
	input.Rules = ChooseReadingRules(o, &h.About, imported.Defaults)
	input.allowForResolution(o)
	if h.Header.Sessions == history.SessionsByClient { // a new process then stays in its session, as the user has asked
		imported.Remarks.DropRemarks(importers.RenamedProcesses.Is)
	}
	h.Header.Model = cmp.Or(h.Header.Model, modelOfFormat[imported.Format])
	if o.Model != "" && !o.Definitions.IsProgramIn(h.Header.Model) {
		h.Header.Model = definitions.HeaderModel(o.Model)
	}
	// In a set, a read of nil may mean "empty". If nobody chose the rule, such a model is left to decide.
	h.Header.NilReadAssumed = input.nilMayBeEmptySet(o)
	if h.Header.InitialUnknown && h.Header.Initial != history.Absent {
		const msg = `header: "initial" contradicts "initial_unknown"; remove one, or decide with --init`
		return nil, &history.Error{Path: h.Path, Msg: msg}
	}
	if err := takeKeysFromFields(h, settings.ParseKeyed(o.Parse.Keyed).Fields); err != nil {
		return nil, err
	}
	if o.Unfinished && h.Header.PendingExpires > 0 {
		inflight.ExemptOpenCalls(h)
	}
	if err := checkAppliedAnswers(h, o.Answers); err != nil {
		return nil, err
	}
	input.Answers = guessed.Join(o.Answers, h.Header.Answers)
	remarks, err := applyAnswers(h, input.Answers)
	if err != nil {
		return nil, err
	}
	input.AnswerRemarks = remarks
	input.Note(slices.Concat(remarks.Unknown, remarks.notices)...)
	if len(o.Ignore) > 0 {
		input.ignore(o.Ignore)
		h = input.Raw
	}
	if h.Header.FailCas == "observe" {
		// Turn each refused compare-and-set into an observation of the value, and count them.
		input.Rules.Observed = history.ObserveRefusedCas(h)
	}
	if o.Numeric == "equal" {
		// Replace 1.0 with 1.
		history.FoldNumbers(h)
	}
	// Under --async a process may have several calls in flight, which then go to separate processes.
	if o.Parse.Async {
		input.Note(history.SplitAsync(h)...)
	}
	// This repairs the times of a process whose clock was set back.
	input.Note(history.AbsorbClockSteps(h))
	if err := history.Validate(h); err != nil {
		return input, err
	}
	input.Note(history.NoticeOfSeparateSessions(h))
	if o.Numeric == "equal" {
		input.foldHints(o)
	}
	return input, input.joinRetries(o)
}

// allowForResolution keeps the resolution of a table's times in the clock error. The importer has put it into the
// header, where --clock-error replaces it. But that flag says only how far the clocks differ, so the two add up.
func (input *Input) allowForResolution(o *settings.Options) {
	switch resolution := input.Imported.Resolution; {
	case resolution == 0, o.Parse.ClockErrorIsTotal:
	case o.ClockError == nil:
		input.Rules.ClockResolution = true
	default:
		input.Raw.Header.ClockError.All += resolution
		input.Rules.ClockError = ClockErrorText(input.Raw.Header.ClockError)
	}
}

// foldHints replaces a hint such as 1.0 with 1, which an oracle can read.
func (input *Input) foldHints(o *settings.Options) {
	h := input.Raw
	changes := func(hint history.Hint) bool { return hint.Value.FoldNumbers() != hint.Value }
	for i := range h.Len() {
		if _, _, hints := h.Details(i); !slices.ContainsFunc(hints, changes) {
			continue
		}
		if o.Verifying && input.WithDecimalHints == nil {
			input.WithDecimalHints = h.Select(algo.Identity(h.Len()))
		}
		op := h.Op(i)
		for k, hint := range op.Hints {
			op.Hints[k].Value = hint.Value.FoldNumbers()
		}
		h.Set(i, &op)
	}
}

// ChooseReadingRules writes the reading rules into the header, and returns them for the report. Options override
// the header, which overrides the format's defaults d.
func ChooseReadingRules(o *settings.Options, h *history.About, d importers.Defaults) report.Rules {
	head := &h.Header
	if o.Definitions.Model.Traits.IsProgram() {
		d.Initial = history.Absent
	}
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
	o.SettleTimeouts(head)
	return report.Rules{
		NilRead: head.NilRead, FailCas: head.FailCas, Ties: head.Ties.String(), Order: h.Order.String(),
		Numeric: cmp.Or(o.Numeric, "exact"), ClockError: ClockErrorText(head.ClockError),
		ClockResolution: o.ClockError == nil && settings.IsOfRun(head),
		PendingExpires:  ExpiryText(time.Duration(head.PendingExpires)),
		Sessions:        head.Sessions,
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

// FormatDefaults returns the reading rules that a file format implies. A history that was built in memory has none.
func FormatDefaults(name string) importers.Defaults {
	for _, f := range importers.Formats() {
		if f.Name == name {
			return f.Defaults
		}
	}
	return importers.Defaults{}
}

// ClockErrorText describes a clock error for the report.
func ClockErrorText(c history.ClockError) string {
	if c.ByNode != nil {
		return "by node"
	}
	return time.Duration(c.All).String()
}

// ignore leaves out the operations whose names match the patterns of Options.Ignore. It adds notices that say what
// was left out, and which patterns matched nothing.
func (input *Input) ignore(patterns []string) {
	h := input.Raw
	ignored := map[string]bool{} // has the name of every operation
	input.ignored = map[string][]int32{}
	var keep []int32
	for i := range h.Len() {
		f := h.F(i)
		if _, isKnown := ignored[f]; !isKnown {
			ignored[f] = slices.ContainsFunc(patterns, func(p string) bool { return models.MatchesOperation(p, f) })
		}
		if ignored[f] {
			input.ignored[f] = append(input.ignored[f], int32(i))
		} else {
			keep = append(keep, int32(i))
		}
	}
	all := slices.Concat(algo.SortedKeys(ignored), input.Imported.IgnoredEvents)
	for _, p := range patterns {
		if !slices.ContainsFunc(all, func(f string) bool { return models.MatchesOperation(p, f) }) {
			// The last argument is the advice if no name is close to p.
			advice := settings.DidYouMean(p, all, "that name had no effect")
			input.Note(fmt.Sprintf("--ignore: no operation is named %q; %s", p, advice))
		}
	}
	if len(keep) < h.Len() {
		withCount := func(f string) string { return fmt.Sprintf("%d %s", len(input.ignored[f]), f) }
		dropped := algo.Map(algo.SortedKeys(input.ignored), withCount)
		input.Raw = h.Select(keep)
		input.unfiltered = h
		input.Note("ignored operations: " + strings.Join(dropped, ", "))
	}
}

// InferHeader completes the header with the model, level and initial value that neither it nor the options name.
// It returns the notices that tell the user, and the other models that fit.
func (input *Input) InferHeader(o *settings.Options) (notices []spec.Remark, rivals []string, err error) {
	// NeedsModel rules out inferring an analysis, to which those options do not apply.
	return infer.Complete(input.Raw, input.Imported.Path, infer.Given{
		Set:        o.Definitions,
		AllLevels:  o.Level == definitions.AllLevels,
		NeedsModel: o.Level != "" || o.Anomalies,
		Decoding:   o.WithBudget(input.DecodingOptions()),
	})
}

// DecodingOptions returns the options with which a model decodes the history.
func (input *Input) DecodingOptions() models.Options {
	how := ModelOptions(input.Raw)
	// Ignored operations are not checked, but may still show how the others are to be decoded.
	how.Recording = input.unfiltered
	return how
}

// AdoptHints gives the hints of the history the names that the oracles read, where the file has them under another
// spelling or inside a nested field. The notices say what was renamed.
func (input *Input) AdoptHints(oracles []order.Oracle) (notices []string) {
	return history.AdoptHints(input.Raw, definitions.HintsOf(oracles))
}

// DropRefusals makes failed operations of the conditional writes that the store answered with a refusal, if the user
// has asked for --fail-cas drop and the level cannot check them. Such a level needs to know which value each
// operation saw, and a refusal says only which one it did not see. The result is a notice, if any were dropped.
func (input *Input) DropRefusals(level consistency.Level, o *settings.Options) (notices []string) {
	// Of the levels without a single order, only pram replays the operations, and so can check a refusal.
	needsValuesSeen := level.NeedsKnownState() && !level.Validity.OldStates && level.Name != "pram"
	if o.FailCas != "drop" || !needsValuesSeen {
		return nil
	}
	h := input.Raw
	dropped := 0
	for i := range h.Len() {
		if h.Outcome(i) != history.OK || !history.IsConditional(h.F(i)) {
			continue
		}
		if op := h.Op(i); history.ResultOf(op.Out) == history.ResultRefused && op.Out != op.In {
			op.Outcome = history.Fail
			op.Out = history.Absent
			h.Set(i, &op)
			dropped++
		}
	}
	if dropped == 0 {
		return nil
	}
	return []string{fmt.Sprintf("refused conditional writes that were ignored, because level %s cannot check them: %d",
		level.Name, dropped)}
}

// nilMayBeEmptySet decides Header.NilReadAssumed. In Jepsen's formats, a read of nil is by default a result that was
// not recorded. But Jepsen's own checkers of sets take it for the empty set, and so do the analyses set-full and
// set-final, unless somebody chose the rule.
//
// It reports whether nil reads are unknown only by default, and the history may be that of a set
// with such a read: it has an operation that adds an element, and a completed operation that returned nil.
func (input *Input) nilMayBeEmptySet(o *settings.Options) bool {
	h := input.Raw
	if h.Header.NilRead != "unknown" || input.StatesNilRead(o) {
		return false
	}
	// An error in the definitions is left for the check to report.
	if d, _ := o.Resolve(&h.About); d.HasModel() && !hasSets(d.Model) {
		return false
	}
	// The first operation of set-full is "add", and its aliases are the other names for adding.
	set, _ := models.LookupAnalysis("set-full")
	adds := false
	names := map[string]bool{}
	readsNil := false
	for i := 0; i < h.Len() && !(adds && readsNil); i++ {
		if f := h.F(i); !names[f] {
			names[f] = true
			f = strings.ToLower(f)
			adds = adds || f == set.Ops[0].F || slices.Contains(set.Ops[0].Aliases, f)
		}
		out := h.OutLiteral(i)
		// In Jepsen's formats, an output that repeats the input is left out, so a read of nil may have neither.
		isNil := out == history.NullLiteral || out == "" && h.InLiteral(i) == ""
		readsNil = readsNil || h.Outcome(i) == history.OK && isNil
	}
	return adds && readsNil
}

// hasSets reports whether e is a model or an analysis of sets, or a mix of models (Entry.Rules) that includes one.
// An analysis of sets is one that takes a read of nil for the empty set (NilIsEmpty).
func hasSets(e models.Entry) bool {
	a, _ := e.Analysis()
	return e.Traits.Family == traits.Set || a.Traits.NilIsEmpty ||
		slices.ContainsFunc(e.Rules, func(r models.Rule) bool { return hasSets(r.Model) })
}

// ExpiryText writes a limit as the value of its flag, and no limit as "".
func ExpiryText(limit time.Duration) string {
	if limit <= 0 {
		return ""
	}
	return limit.String()
}
