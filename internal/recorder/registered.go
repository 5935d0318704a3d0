package recorder

// This file checks a history of Ops against a built-in model that is given by its name. The values of an Op are
// already encoded, so the history is only copied into the checker's form, with the model's name and initial value in
// its header. Both the stress tester and EncodingClient use it.

import (
	"cmp"
	"context"

	"pinyon/engine/history"
	"pinyon/internal/gomodel"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
	"pinyon/models"
)

// registeredModel is the model of an ObjectSpec or an EncodingClient that names a built-in model.
type registeredModel struct {
	name    string
	initial history.Value
	// entries caches the models that were looked up, by name. A lookup takes a quarter of the time of a round's
	// check.
	entries map[string]models.Entry
}

func newRegisteredModel(name string, initial history.Value) registeredModel {
	return registeredModel{name: name, initial: initial, entries: map[string]models.Entry{}}
}

func (registeredModel) text(op *Op) string {
	return phrase.JoinNonEmpty(" ", op.F, op.Key, op.In.Label())
}

// describeCall and describeResult write a call as Go does, under the name of the user's method: "Store(1, 7)".
func (registeredModel) describeCall(method string, op *Op) string { return callText(method, op) }

func (registeredModel) describeResult(method string, op *Op, out result) string {
	return callResultText(method, op, out.value)
}

func (m registeredModel) encode(h *history.Of[*Op, result]) (*history.Raw, error) {
	records, err := gomodel.ConvertOps(h, func(from *history.Op[*Op, result], to *gomodel.RecordedOp) error {
		to.F = from.In.F
		to.Key = from.In.Key
		to.In = from.In.In
		// An operation may ask for another model, as a transaction on lists does. m is a copy, so this affects only
		// this history.
		m.name = cmp.Or(from.In.Model, m.name)
		if from.Outcome == history.OK {
			to.Out = from.Out.value
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	// A TryLock or the like that was refused during another call counts as failed, so that its result is not
	// checked.
	markSpuriousRefusals(h, records)
	// Calls that the model lacks, such as Len, are left out.
	dropUnmodeled(h, records)
	records.Header.Model = m.name
	records.Header.Initial = m.initial
	return history.Pack(records), nil
}

func (m registeredModel) check(h *history.Of[*Op, result], o pipeline.Options) (*pipeline.Result, error) {
	raw, err := m.encode(h)
	if err != nil {
		return nil, err
	}
	return m.recheck(raw, o)
}

func (m registeredModel) recheck(h *history.Raw, o pipeline.Options) (*pipeline.Result, error) {
	name := h.Header.Model
	// Unless the options name a model, use the cached one. If there is none yet, pipeline.Raw looks it up.
	if !o.Definitions.HasModel() {
		o.Definitions.Model = m.entries[name]
	}
	o.ExactAnswers = true
	r, err := pipeline.Raw(context.Background(), h, o)
	m.entries[name] = r.Definitions.Model
	return r, err
}
