package interpret

// This file changes a history as the flags of another reading would have.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/models"
)

// Choose changes the input and the options as the flags of some choices would have. It may change the header of
// input.Raw, but copies the operations before it changes them.
func (input *Input) Choose(choices []guessed.Choice, o *settings.Options) error {
	for _, c := range choices {
		if c.Flag == guessed.Answer || c.Flag == guessed.Keyed || c.Flag == guessed.Map {
			input.copyOperations()
		}
		h := input.Raw
		h.Processes = slices.Clone(h.Processes) // an operation that becomes pending gets a process of its own
		h.Clients = slices.Clone(h.Clients)
		switch c.Flag {
		case guessed.Answer:
			if _, err := applyAnswers(h, guessed.Join(h.Header.Answers, c.Value)); err != nil {
				return err
			}
		case guessed.Init:
			initial, err := history.ParseValue(c.Value)
			if err != nil {
				return err
			}
			h.Header.Initial = initial
			h.Header.InitialUnknown = false
		case guessed.Keyed:
			taken := settings.ParseKeyed(o.Parse.Keyed).Fields
			if err := takeKeysFromFields(h, settings.ParseKeyed(c.Value).Fields[len(taken):]); err != nil {
				return err
			}
		case guessed.Map:
			renameOperation(h, c.Value)
		case guessed.Model:
			o.Model = c.Value
			o.Definitions.Model = models.Entry{}
		case guessed.NilRead:
			h.Header.NilRead = c.Value
			h.Header.NilReadAssumed = false
		case guessed.Order:
			h.Order = history.ByTime
			if err := history.Validate(h); err != nil {
				return err
			}
		}
	}
	return nil
}

// renameOperation applies a guessed.Renaming to h.
func renameOperation(h *history.Raw, renaming string) {
	from, to := guessed.ParseRenaming(renaming)
	for i := range h.Len() {
		if h.F(i) == from {
			op := h.Op(i)
			op.F = to
			h.Set(i, &op)
		}
	}
}
