package own

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/models"
)

// Bind decodes a history by the model that its header names: one of Named, or else a built-in one.
func Bind(h *history.Raw) (*spec.Subject, error) {
	if custom, ok := Named[h.Header.Model]; ok {
		return custom.bind(h)
	}
	model, err := models.Lookup(h.Header.Model)
	if err != nil {
		return nil, err
	}
	return model.Bind(h, models.Options{})
}

// Typed returns the model for Pinyon's generic API, which sees only its step function.
func (m Model[S]) Typed(name string) spec.Model[S, In, Out] {
	model := spec.Model[S, In, Out]{Name: name, Init: m.Init, Steps: m.Steps, ReadOnly: ReadOnly}
	if m.Steps == nil {
		model.Step = m.Step
	}
	return model
}

func (m Model[S]) bind(h *history.Raw) (*spec.Subject, error) {
	typed, err := Decode(h)
	if err != nil {
		return nil, err
	}
	typed.Header.PendingExpires = h.Header.PendingExpires
	return spec.Erase(typed, gomodel.ByContent(m.Typed(h.Header.Model))) // its states may contain slices and maps
}
