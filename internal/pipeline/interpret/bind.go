package interpret

import (
	"errors"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

// NoModel is the model of an empty history that names none.
const NoModel = "none"

// Bind lets the model e decode the history. If the model splits operations that span keys, such as a listing, Raw
// is replaced with the history of the pieces. An empty history needs no model, since it is vacuous under any.
func (input *Input) Bind(e models.Entry, o *settings.Options) (*spec.Subject, error) {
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
	h, err := e.Spread(input.Raw, input.DecodingOptions())
	if err != nil {
		return nil, err
	}
	input.Raw = h
	s, err := e.Bind(input.Raw, o.WithBudget(input.DecodingOptions()))
	// Initial marks an error about the initial value, which here came from the flag.
	if bad, ok := errors.AsType[*history.Error](err); ok && bad.Initial && o.Init != history.Absent {
		const maxShown = 100 // a value from a file may be of any length
		return nil, errs.Usagef("--init %q: %w", phrase.Clip(history.Readable(o.Init.Text()), maxShown), err)
	}
	if err == nil && input.TwoRuns != nil {
		input.forbidTwoRuns(s)
	}
	return s, err
}

// ModelOptions returns the reading rules of h that a model needs. The rule nil-read is left to the model if it is
// only a default, and the history may be that of a set (NilReadAssumed).
func ModelOptions(h *history.Raw) models.Options {
	if h.Header.NilReadAssumed {
		return models.Options{Initial: h.Header.Initial}
	}
	return models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead}
}
