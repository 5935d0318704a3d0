package pinyon

import (
	"cmp"
	"context"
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
	"pinyon/models"
)

// ReadFile reads a history as CheckFile does, without checking it. The model
// and the reading rules go into its header, so it keeps its verdict when it is
// written in another format. A YAML model is named as a file next to it. The
// history of a Jepsen store also gets the model and the level that CheckFile infers.
func ReadFile(ctx context.Context, path string, o Options) (*history.Raw, *importers.Report, error) {
	var err error
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return nil, nil, err
	}
	l, err := load(ctx, path, &o)
	if err != nil {
		return nil, nil, classify(err)
	}
	_, err = eachModel(l.raw.Header.Model, func(r modelRule) (e models.Entry, err error) {
		switch name := r.model; {
		case name == "" || o.Model != "":
		case IsFile(name): // it need not exist yet
			_, err = beside(&l.raw.About, "model", name)
		default:
			_, err = modelKind.resolve(name, &l.raw.About, nil)
		}
		return e, err
	})
	if err != nil {
		return nil, nil, err
	}
	if storeOf(l.report.Path).name == "" { // whatever can be inferred now, can be later
		return l.raw, l.report, nil
	}
	if notices, err := l.infer(&o); err == nil { // else a check will ask for the model or the level
		l.report.Warnings = append(l.report.Warnings, notices...)
	}
	return l.raw, l.report, nil
}

// loaded is a valid history with the reading rules applied.
type loaded struct {
	raw        *history.Raw
	report     *importers.Report
	rules      report.Rules
	claim      history.Header // as the file has it
	unfiltered *history.Raw   // with the ignored operations; nil: there are none
	inferred   bool           // nobody named the model
}

// load reads the history at path. It returns as soon as ctx is done, even if
// reading is blocked on a pipe.
func load(ctx context.Context, path string, o *Options) (*loaded, error) {
	how := importers.Options{Format: o.Format, Map: o.Map, Keyed: o.Keyed, Order: o.Order, Strict: o.Strict, Async: o.Async, Stdin: o.Stdin, Content: o.content, Context: ctx}
	how.Watches = o.Definitions.Model.Name == watchModel
	if how.Stdin == nil {
		how.Stdin = os.Stdin
	}
	if o.ClockError != nil {
		how.ClockError = int64(*o.ClockError)
	}
	var l *loaded
	done := make(chan error, 1)
	go func() {
		done <- guarded(func() error {
			h, rep, err := o.read(path, how)
			if err != nil {
				return unreadable(err)
			}
			h.Untimed = !rep.Timed
			l, err = prepare(h, rep, o)
			return err
		})
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil && len(o.Together) > 0 { // an error names its own file
			return l, err
		}
		if ctx.Err() == nil {
			return l, located(path, err)
		}
	case <-ctx.Done():
	}
	return nil, &classed{ctx.Err(), fmt.Errorf("%s: interrupted while reading", path)}
}

func (o *Options) read(path string, how importers.Options) (*history.Raw, *importers.Report, error) {
	if len(o.Together) > 0 {
		return loadTogether(append([]string{path}, o.Together...), how, o)
	}
	return importers.Load(path, how)
}

// prepare settles the reading rules of h, applies them and validates it.
func prepare(h *history.Raw, rep *importers.Report, o *Options) (*loaded, error) {
	l := &loaded{raw: h, report: rep, claim: h.Header}
	l.rules = o.settle(&h.About, rep.Defaults)
	h.Header.Model = cmp.Or(h.Header.Model, modelOfFormat[rep.Format])
	if o.Model != "" {
		h.Header.Model = headerModel(o.Model)
	}
	h.Header.NilReadAssumed = o.NilRead == "" && l.nilMayBeEmptySet(cmp.Or(o.Definitions.Model.Name, h.Header.Model))
	if h.Header.InitialUnknown && h.Header.Initial != history.Absent {
		return nil, &history.Error{Path: h.Path, Msg: `header: "initial" contradicts "initial_unknown"; remove one, or decide with --init`}
	}
	if len(o.Ignore) > 0 {
		l.ignore(o.Ignore)
		h = l.raw
	}
	if h.Header.FailCas == "observe" {
		l.rules.Observed = history.ObserveRefusedCas(h)
	}
	if o.Numeric == "equal" {
		history.FoldNumbers(h)
	}
	if o.Async {
		rep.Warnings = append(rep.Warnings, history.SplitAsync(h)...)
	}
	if notice := history.AbsorbClockSteps(h); notice != "" {
		rep.Warnings = append(rep.Warnings, notice)
	}
	return l, history.Validate(h)
}

// settle writes the reading rules into the header: options override the header,
// which overrides the format's defaults.
func (o *Options) settle(h *history.About, d importers.Defaults) report.Rules {
	head := &h.Header
	if o.InitUnknown {
		head.Initial, head.InitialUnknown = history.Absent, true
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
	head.HasTies = head.HasTies || o.Ties != "" || head.Ties == history.TiesPrecede
	if o.ClockError != nil {
		head.ClockError = history.ClockError{All: int64(*o.ClockError)}
	}
	if o.clockByNode != nil {
		head.ClockError = history.ClockError{ByNode: o.clockByNode}
	}
	return report.Rules{
		NilRead: head.NilRead, FailCas: head.FailCas, Ties: head.Ties.String(), Order: h.Order.String(),
		Numeric: cmp.Or(o.Numeric, "exact"), ClockError: clockErrorText(head.ClockError),
	}
}

// modelOfFormat names the model of formats that can hold no other.
var modelOfFormat = map[string]string{"etcd-log": "cas-register", "splitbrain": "cas-register", "porcupine-kv": "kv", "s2": "s2"}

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
func (l *loaded) notices() []string {
	list := slices.Clone(l.report.Warnings)
	if n := l.report.Skipped; n > 0 {
		list = append(list, fmt.Sprintf("skipped lines that are not operations: %d (-v shows the first)", n))
	}
	if n := len(l.report.Dropped); n > 0 {
		list = append(list, fmt.Sprintf("dropped fields that cannot be hints: %d (-v lists them)", n))
	}
	return list
}

// adoptHints gives the hints of the history the names that the oracles read.
func (l *loaded) adoptHints(oracles []order.Oracle) (notices []string) {
	var wanted []string
	for _, o := range oracles {
		wanted = append(wanted, o.Hints...)
	}
	return history.AdoptHints(l.raw, wanted)
}

// noModel is the model of an empty history that names none.
const noModel = "none"

// bind decodes the history for its model. An empty history is vacuous under any.
func (l *loaded) bind(e models.Entry, o *Options) (*spec.Subject, error) {
	if e.Bind == nil && l.raw.Len() == 0 {
		s, err := models.Mixed().Bind(l.raw, models.Options{})
		if err == nil {
			s.Model = noModel
		}
		return s, err
	}
	if e.Bind == nil {
		return nil, usagef("%s: %w; choose one with --model", l.raw.Path, errNoModel)
	}
	how := modelOptions(l.raw)
	how.Recording = l.unfiltered
	s, err := e.Bind(l.raw, how)
	if err != nil && o.Init != history.Absent && strings.Contains(err.Error(), "initial value") {
		return nil, usagef("--init %q: %w", history.Readable(o.Init.Text()), err)
	}
	return s, err
}

// bindKey is bind for Options.Key, whose neighbors need not suit the model. It also
// returns the model as it was applied.
func (l *loaded) bindKey(e models.Entry, o *Options) (*spec.Subject, models.Entry, error) {
	s, err := l.bind(e, o)
	if o.Key == nil || e.Bind == nil {
		return s, e, err
	}
	if err != nil {
		key, ok := findKey(*o.Key, history.NewView(l.raw).KeyName)
		if !ok { // it may name an object that the model makes of keys
			key, _, _ = strings.Cut(strings.Replace(*o.Key, " (", "+", 1), "+")
		}
		e = e.OnlyFor(key)
		if s, err = l.bind(e, o); err != nil {
			return nil, e, err
		}
	}
	return s, e, o.followKey(l.raw, s.View)
}

func modelOptions(h *history.Raw) models.Options {
	if h.Header.NilReadAssumed {
		return models.Options{Initial: h.Header.Initial}
	}
	return models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead}
}

// initialText describes the initial value.
func initialText(s *spec.Subject, given history.Value) string {
	switch {
	case given != history.Absent:
		return given.Text()
	case s.Model == noModel:
		return "none"
	case len(s.View.KeyName) == 0 || s.ModelOf != nil:
		return "the model's"
	}
	m := s.Machine(context.Background(), s.View, false)
	return spec.DescribeState(m, m.Init(0))
}
