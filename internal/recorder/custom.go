package recorder

// This file lets a recorder check against a custom model, one that the user wrote in Go. The history keeps the
// user's Go types, and is encoded only if a failure must be saved.

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/govalue"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
)

// customModel is the recordedModel of a custom model.
type customModel[S, In, Out any] struct {
	model spec.Model[S, In, Out]
	codec *govalue.Codec
}

func newCustomModel[S, In, Out any](m spec.Model[S, In, Out]) customModel[S, In, Out] {
	return customModel[S, In, Out]{model: spec.Wrap(m, gomodel.WithDefaults), codec: govalue.NewCodec()}
}

// Custom starts a recording for a custom model, and returns it with the function that makes its clients.
func Custom[S, In, Out any](t TB, m spec.Model[S, In, Out], o []pipeline.Options) (*Test,
	func(created Site) *Client[In, Out]) {
	t.Helper()
	// start returns the opLog of a new recording, which is checked when the test ends.
	l := start(t, newCustomModel(m), o)
	l.watchesPointers = (govalue.PartsOf[In]()|govalue.PartsOf[Out]())&govalue.Pointers != 0
	return l.Test, l.newClient
}

// text writes a call without its result, for which nil stands.
func (m customModel[S, In, Out]) text(in In) string {
	return cmp.Or(new(govalue.Labeler).Label("", &in, nil), govalue.Call[In, Out](in, nil))
}

// check checks h against the model. If the model's results have the type any, it also notes which types the model
// returns. A violation whose impossible result has another type is then reported as a mistake of the test.
func (m customModel[S, In, Out]) check(h *history.Of[In, Out], o pipeline.Options) (*pipeline.Result, error) {
	for i := range h.Ops {
		// Verb derives the name of the operation from its input.
		h.Ops[i].F = govalue.Verb(h.Ops[i].In)
	}
	model := m.model
	types := resultTypes{byVerb: map[string][]reflect.Type{}}
	// Apply computes the expected result, which is compared with the recorded one by Equal if that is set.
	if model.Apply != nil && model.Equal == nil && reflect.TypeFor[Out]() == reflect.TypeFor[any]() {
		model = spec.ObserveResults(model, func(in In, out Out) { types.add(govalue.Verb(in), reflect.TypeOf(out)) })
	}
	r, err := pipeline.Typed(context.Background(), h, model, o)
	if r.Kind != spec.Violation || len(types.byVerb) == 0 {
		return r, err
	}
	for _, op := range r.Report.Anomaly(r.Report.FirstViolation()).Ops {
		if op.Culprit && h.Ops[op.At].Outcome == history.OK {
			if err := types.checkType(h.Ops[op.At].F, reflect.TypeOf(h.Ops[op.At].Out)); err != nil {
				return nil, errs.Malformedf("op %d: %w", op.At, err)
			}
		}
	}
	return r, nil
}

// resultTypes collects the types that a model with results of type any has returned, by the name of the operation.
// The compiler cannot check such results, and an int64 in place of an int is a bug of the test that would look
// like a violation.
type resultTypes struct {
	sync.Mutex
	byVerb map[string][]reflect.Type
}

func (r *resultTypes) add(verb string, t reflect.Type) {
	r.Lock()
	defer r.Unlock()
	if t != nil && !slices.Contains(r.byVerb[verb], t) {
		r.byVerb[verb] = append(r.byVerb[verb], t)
	}
}

// checkType returns an error if a recorded result has the type t, and the model has returned only other types for
// that verb. A nil result on either side is accepted, since it commonly stands for "not found".
func (r *resultTypes) checkType(verb string, t reflect.Type) error {
	if known := r.byVerb[verb]; t != nil && known != nil && !slices.Contains(known, t) {
		return fmt.Errorf("the result has type %v, but the model returns %v for %s; convert it, or set Model.Equal",
			t, known[0], verb)
	}
	return nil
}

func (m customModel[S, In, Out]) encode(h *history.Of[In, Out]) (*history.Raw, error) {
	records, err := gomodel.ConvertOps(h, func(from *history.Op[In, Out], to *gomodel.RecordedOp) error {
		key, _ := m.codec.Encode(&from.Key) // strings always encode
		if from.Key != "" {
			to.Key = key.Label()
		}
		var err error
		to.In, err = m.codec.Encode(&from.In)
		if err == nil && from.Outcome == history.OK {
			to.Out, err = m.codec.Encode(&from.Out)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	records.Header.Initial = m.initialKeys()
	return history.Pack(records), nil
}

// initialKeys returns the keys with which a service starts, since a test usually makes those up itself. It returns
// history.Absent for any other model, and for values that the command could not read back, such as a test's own type
// in an interface.
func (m customModel[S, In, Out]) initialKeys() history.Value {
	if !m.model.HasKeysOnDemand() || m.model.InitFor != nil {
		return history.Absent
	}
	keys := m.model.Init()
	initial, err := m.codec.Encode(&keys)
	if err != nil || govalue.NewCodec().Read(initial, new(S)) != nil {
		return history.Absent
	}
	return initial
}

// recheck decodes a saved history into the user's types, and checks it.
func (m customModel[S, In, Out]) recheck(saved *history.Raw, o pipeline.Options) (*pipeline.Result, error) {
	h, err := gomodel.ConvertOps(saved.Records(), func(from *gomodel.RecordedOp, to *history.Op[In, Out]) error {
		err := m.codec.Decode(from.In, &to.In)
		if err == nil && from.Key != "" {
			// ParseLabel is the inverse of the Label in encode.
			err = m.codec.Decode(history.ParseLabel(from.Key), &to.Key)
		}
		if err == nil && from.Outcome == history.OK {
			err = m.codec.Decode(from.Out, &to.Out)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return m.check(h, o)
}
