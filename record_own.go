package pinyon

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"pinyon/engine/govalue"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// ownModel is a recordedModel that the user wrote.
type ownModel[S, In, Out any] struct {
	model Model[S, In, Out]
	codec *govalue.Codec
}

func newOwnModel[S, In, Out any](m Model[S, In, Out]) recordedModel[In, Out] {
	return ownModel[S, In, Out]{spec.Wrap(m, withDefaults), govalue.NewCodec()}
}

func (m ownModel[S, In, Out]) text(in In) string { return govalue.Call[In, Out](in, nil) }

func (m ownModel[S, In, Out]) check(h *history.Of[In, Out], o Options) (*Result, error) {
	for i := range h.Ops {
		h.Ops[i].F = govalue.Verb(h.Ops[i].In)
	}
	model, types := m.model, resultTypes{byVerb: map[string][]reflect.Type{}}
	if apply := model.Apply; apply != nil && model.Equal == nil && reflect.TypeFor[Out]() == reflect.TypeFor[any]() {
		model = spec.Wrap(model, func(m Model[S, In, Out]) Model[S, In, Out] {
			m.Apply = func(s S, in In) (S, Out, bool) {
				next, out, ok := apply(s, in)
				if ok {
					types.add(govalue.Verb(in), reflect.TypeOf(out))
				}
				return next, out, ok
			}
			return m
		})
	}
	r, err := Check(context.Background(), h, model, o)
	if r.Kind != Violation || len(types.byVerb) == 0 {
		return r, err
	}
	for _, op := range r.Report.Anomaly(r.Report.FirstViolation()).Ops {
		if op.Culprit && h.Ops[op.At].Outcome == history.OK {
			if err := types.admit(h.Ops[op.At].F, reflect.TypeOf(h.Ops[op.At].Out)); err != nil {
				return nil, malformedf("op %d: %w", op.At, err)
			}
		}
	}
	return r, nil
}

// resultTypes are the types that a model with results of type any has returned.
// The compiler cannot check those, and an int64 in place of an int is a bug of
// the test that would pass for a violation.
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

// admit accepts nil on either side, which commonly stands for "not found".
func (r *resultTypes) admit(verb string, t reflect.Type) error {
	if known := r.byVerb[verb]; t != nil && known != nil && !slices.Contains(known, t) {
		return fmt.Errorf("the result has type %v, but the model returns %v for %s; convert it, or set Model.Equal", t, known[0], verb)
	}
	return nil
}

func (m ownModel[S, In, Out]) encode(h *history.Of[In, Out]) (*history.Raw, error) {
	records, err := convertOps(h, func(from *history.Op[In, Out], to *recordedOp) error {
		key, _ := m.codec.Encode(&from.Key) // strings always encode
		if from.Key != "" {
			to.Key = key.Label()
		}
		var err error
		if to.In, err = m.codec.Encode(&from.In); err == nil && from.Outcome == history.OK {
			to.Out, err = m.codec.Encode(&from.Out)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return history.Pack(records), nil
}

func (m ownModel[S, In, Out]) recheck(saved *history.Raw, o Options) (*Result, error) {
	h, err := convertOps(saved.Records(), func(from *recordedOp, to *history.Op[In, Out]) error {
		err := m.codec.Decode(from.In, &to.In)
		if err == nil && from.Key != "" {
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

type recordedOp = history.Op[history.Value, history.Value]

// convertOps copies h, but for the keys, inputs and results, which convert sets.
func convertOps[A, B, C, D any](h *history.Of[A, B], convert func(*history.Op[A, B], *history.Op[C, D]) error) (*history.Of[C, D], error) {
	c := &history.Of[C, D]{About: h.About, Ops: make([]history.Op[C, D], len(h.Ops))}
	for i := range h.Ops {
		op := &h.Ops[i]
		c.Ops[i] = history.Op[C, D]{Process: op.Process, F: op.F, Invoke: op.Invoke, Return: op.Return, Outcome: op.Outcome, Error: op.Error, Hints: op.Hints}
		if err := convert(op, &c.Ops[i]); err != nil {
			return nil, h.Errorf(i, "%v", err)
		}
	}
	return c, nil
}
