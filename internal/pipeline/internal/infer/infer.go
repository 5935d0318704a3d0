package infer

// This file completes the header of a history. Complete takes the history and what the options say, and writes the
// inferred model, initial value and level into the header. The type inference does the first two steps of the
// elimination, by names and by values, and words the result for the user.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
	"pinyon/models"
)

// ErrNoModel marks a history whose model is neither named nor evident.
var ErrNoModel = errors.New("the history names no model")

// inferenceSample is the number of operations on which the models are tried first.
const inferenceSample = 2000

// Given is what the options say. The Set has the model, level and oracles that they name, if any.
type Given struct {
	definitions.Set
	AllLevels  bool           // every level is to be reported
	NeedsModel bool           // some option does not apply to an analysis, so only a model will do
	Decoding   models.Options // for the models that are tried
}

// Complete fills the header of h, which was read from path, with what neither it nor
// the options say: the model, from the operations, and what a Jepsen store records
// of its test. It returns the notices that tell the user, and the models that fit too but promise something else.
func Complete(h *history.Raw, path string, o Given) (notices []spec.Remark, rivals []string, err error) {
	note := func(kind remark.Kind, text string) { notices = append(notices, kind.Notices(text)...) }
	model := o.Model
	inferred := !o.HasModel()
	store := storeOf(path)
	if h.Len() == 0 || inferred && h.Header.Model != "" {
		return nil, nil, nil
	}
	if inferred {
		inf := newInference(h, o, store)
		if model, err = inf.choose(); err != nil {
			return nil, nil, errs.In(errs.ErrOptions, fmt.Errorf("%s: %w", h.Path, err))
		}
		h.Header.Model = model.Name
		rivals = inf.alternatives
		notices = remark.InferredSetting.Notices(inf.notice(model.Name))
	}
	// What follows is only for a built-in model: not for an analysis, a model from a YAML file or a program.
	if model.Bind == nil || model.Text != "" || model.Traits.IsProgram() {
		return notices, rivals, nil
	}
	// The log of the Jepsen run may give an initial value. InitialUnknown says that the history may start with
	// any.
	if v := store.initial(model); v != history.Absent && h.Header.Initial == history.Absent && !h.Header.InitialUnknown {
		h.Header.Initial = v
		note(remark.InferredSetting, "initial value "+v.Text()+", as recorded in jepsen.log")
	}
	// A level that is given, by name or as a function (Order), stands. If the user named the model, the recorded
	// level is used only for transactions.
	if o.Level.Name != "" || o.Level.Order != nil || h.Header.Level != "" || !inferred && !isTransactional(model) {
		return notices, rivals, nil
	}
	level, source, err := store.level(model)
	switch {
	// The run records a level that cannot be used.
	case err != nil && inferred && !o.AllLevels:
		h.Header.Model = "" // or a converted file would be checked at the default level
		return nil, nil, errs.Usagef("%s: %v; choose one with --level", h.Path, err)
	case err != nil:
		note(remark.InferredSetting, fmt.Sprintf("%v; level linearizable was assumed", err))
	case level != "" && (inferred || level != "linearizable"):
		h.Header.Level = level
		note(remark.InferredSetting, "level "+level+", as recorded in "+source)
	case inferred:
		note(remark.DefaultLevel, "level linearizable was assumed; use --level to choose another")
	}
	return notices, rivals, nil
}

// inference narrows the built-in models down to the one for a history.
type inference struct {
	raw          *history.Raw
	decoding     models.Options
	store        *jepsenStore
	opNames      []string       // the distinct names of the operations, as recorded
	candidates   []models.Entry // the models and analyses that know all those names
	remaining    []models.Entry // the candidates that are still in question
	sources      []string       // where the evidence came from, for the notice
	alternatives []string       // models that fit too but promise something else, for the notice
}

// newInference finds the candidates for h, by the names of its operations.
func newInference(h *history.Raw, o Given, store *jepsenStore) *inference {
	inf := &inference{raw: h, decoding: o.Decoding, store: store, sources: []string{"the operations"}}
	seen := map[string]bool{}
	for i := range h.Len() {
		if f := h.F(i); !seen[f] {
			seen[f] = true
			inf.opNames = append(inf.opNames, f)
		}
	}
	inf.remaining = models.All()
	// An analysis takes no level and no oracle. If the history has an initial value, the analysis must accept one,
	// which its Initial then describes.
	if !o.NeedsModel && o.Level.Name == "" && h.Header.Level == "" && len(o.Oracles) == 0 {
		for _, a := range models.Analyses() {
			if a.Initial != "" || h.Header.Initial == history.Absent {
				inf.remaining = append(inf.remaining, a.Entry())
			}
		}
	}
	// If the program has registered a model under a built-in name, that name would not mean the built-in model.
	own := definitions.Models.Registered()
	inf.remaining = slices.DeleteFunc(inf.remaining, func(e models.Entry) bool {
		return own[e.Name].Bind != nil || !inf.knowsAllOperations(e, true /* byAlias */)
	})
	inf.breakTies(traits.ByNames)
	inf.candidates = inf.remaining
	inf.remaining = nil
	return inf
}

// knowsAllOperations reports whether e has every operation of the history: by its own name, or, if byAlias is set,
// also by an alias.
func (inf *inference) knowsAllOperations(e models.Entry, byAlias bool) bool {
	return algo.All(inf.opNames, func(f string) bool {
		same := func(name string) bool { return normalizedName(name) == normalizedName(f) }
		matches := func(op models.OpDoc) bool { return same(op.F) || byAlias && slices.ContainsFunc(op.Aliases, same) }
		return slices.ContainsFunc(e.Ops, matches)
	})
}

// normalizedName is a name without its case and punctuation.
func normalizedName(name string) string { return strings.Join(wordsOf(name), "") }

// wordsOf splits a name at its punctuation, and returns the words in lower case.
func wordsOf(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// choose returns the one model that fits. The beginning of a long history usually leaves
// one candidate, and then only that model has to decode the whole history.
func (inf *inference) choose() (models.Entry, error) {
	if len(inf.candidates) == 0 {
		return models.Entry{}, fmt.Errorf("%w, and no built-in model has %s; "+
			"rename operations with --map op.OLD=NEW, leave out with --ignore those that only read, "+
			"or give --model a YAML file (pinyon models lists those built in)",
			ErrNoModel, inf.describeOperations())
	}
	if inf.raw.Len() > inferenceSample {
		// Try the first operations alone. narrow weighs the evidence, and reports whether one model is left.
		first := algo.Identity(inferenceSample)
		trial := *inf
		leavesOne := trial.keepThoseThatDecode(inf.raw.Select(first)) == nil && trial.narrow()
		if leavesOne && inf.tryDecode(trial.remaining[0], inf.raw) == nil {
			*inf = trial
			return inf.remaining[0], nil
		}
	}
	if err := inf.keepThoseThatDecode(inf.raw); err != nil && inf.raw.Header.InitialUnknown {
		return models.Entry{}, inf.whyNoneStartsUnknown()
	} else if err != nil {
		return models.Entry{}, fmt.Errorf("%w, and no built-in model fits; %v", ErrNoModel, err)
	}
	if !inf.narrow() {
		return models.Entry{}, fmt.Errorf("%w, and several fit; choose one with --model: %s "+
			"(pinyon models NAME describes each)", ErrNoModel, strings.Join(inf.remainingNames(), ", "))
	}
	return inf.remaining[0], nil
}

// whyNoneStartsUnknown returns the error for a history with an unknown initial state that no model accepts. A model
// that needs a known state refuses before it reads any value, so the choice is repeated with a known state.
func (inf *inference) whyNoneStartsUnknown() error {
	known := *inf
	known.raw = new(*inf.raw)
	known.raw.Header.InitialUnknown = false
	model, err := known.choose()
	if err != nil {
		return err
	}
	return fmt.Errorf("%w, and its operations fit %s, but %v", ErrNoModel, model.Name, inf.tryDecode(model, inf.raw))
}

// describeOperations lists the names of the operations for an error message.
func (inf *inference) describeOperations() string {
	const most = 12
	if len(inf.opNames) == 1 {
		return "the operation " + inf.opNames[0]
	}
	if len(inf.opNames) > most {
		listed := strings.Join(inf.opNames[:most], ", ")
		return fmt.Sprintf("all of the operations %s and %d more", listed, len(inf.opNames)-most)
	}
	return "all of the operations " + strings.Join(inf.opNames, ", ")
}

func (inf *inference) remainingNames() []string {
	return phrase.Each(inf.remaining, func(e models.Entry) string { return e.Name })
}

// keepThoseThatDecode adds the candidates that accept the values of h to the remaining ones. If there is none, it
// returns the error of the candidate that got furthest, which is the likeliest to be meant.
func (inf *inference) keepThoseThatDecode(h *history.Raw) (nearest error) {
	furthest := -1
	name := ""
	for _, e := range inf.candidates {
		err := inf.tryDecode(e, h)
		if err == nil {
			inf.remaining = append(inf.remaining, e)
			continue
		}
		// A later line counts most. At the same line, a model that needs no aliases is nearer.
		reach := 0
		if at, ok := errors.AsType[*history.Error](err); ok {
			reach = 2 * at.Line
		}
		if inf.knowsAllOperations(e, false /* byAlias */) {
			reach++
		}
		// At a tie, the shorter name is the plainer model: mutex, not fenced-mutex.
		if reach > furthest || reach == furthest && len(e.Name) < len(name) {
			furthest = reach
			name = e.Name
			nearest = fmt.Errorf("with --model %s: %v", e.Name, err)
		}
	}
	if len(inf.remaining) > 0 {
		return nil
	}
	return nearest
}

// tryDecode returns nil if e accepts the values of h. A model that accepts any value must also find h like a
// register, and an analysis must run without an error.
func (inf *inference) tryDecode(e models.Entry, h *history.Raw) error {
	a, ok := e.Analysis()
	if !ok {
		if _, err := e.Bind(h, inf.decoding); err != nil || !e.Traits.Inference.AnyValue {
			return err
		}
		return checkLikeRegister(h)
	}
	// Some analyses cannot start from an unknown state.
	err := a.CanStart(h)
	if err == nil {
		_, err = a.Run(h, inf.decoding)
	}
	return err
}

// notice says which model was chosen, and why.
func (inf *inference) notice(model string) string {
	text := "model " + model + ", inferred from " + strings.Join(inf.sources, " and ")
	if len(inf.alternatives) > 0 {
		return text + "; use --model to choose another, such as " + strings.Join(inf.alternatives, " or ")
	}
	return text + "; use --model to choose another"
}
