package pipeline_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// registerAndSet has a register, with a failed write, and then a set that loses its element.
const registerAndSet = `{"pinyon":"history","version":1}
{"process":0,"f":"write","key":"r","in":1,"invoke":0,"return":1,"outcome":"fail"}
{"process":0,"f":"write","key":"r","in":2,"invoke":2,"return":3,"outcome":"ok"}
{"process":0,"f":"add","key":"s","in":1,"invoke":4,"return":5,"outcome":"ok"}
{"process":0,"f":"read","key":"s","out":[],"invoke":6,"return":7,"outcome":"ok"}
`

// bindBesideRegister binds registerAndSet, with the given model for the set.
func bindBesideRegister(t *testing.T, set models.Entry) *spec.Subject {
	t.Helper()
	h, err := history.ParseNative(t.Context(), "h.jsonl", registerAndSet)
	if err != nil {
		t.Fatal(err)
	}
	register, _ := models.Lookup("register")
	mix := models.Mixed(models.Rule{Pattern: "r", Model: register}, models.Rule{Pattern: "s", Model: set})
	s, err := mix.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A field that a mix leaves at its zero value would silently drop a part of the question.
func TestMixPassesOnEveryField(t *testing.T) {
	carriedBy := map[string]string{"Traits": "TraitsOf", "Transactional": "Groups"}
	set, _ := models.Lookup("set")
	bind := set.Bind
	set.Bind = func(h *history.Raw, o models.Options) (*spec.Subject, error) {
		s, err := bind(h, o)
		if err == nil {
			fillZeroFields(reflect.ValueOf(s).Elem())
			s.OnDemand = false
		}
		return s, err
	}
	mix := reflect.ValueOf(bindBesideRegister(t, set)).Elem()
	for _, field := range reflect.VisibleFields(mix.Type()) {
		name := field.Name
		if other, ok := carriedBy[name]; ok {
			name = other
		}
		// Separable only allows a shortcut, which does not hold for a mix. A mix refuses a model that is OnDemand.
		if field.IsExported() && name != "Separable" && name != "OnDemand" && mix.FieldByName(name).IsZero() {
			t.Errorf("models.Mixed drops Subject.%s; pass it on in mixture.subject", field.Name)
		}
	}
}

// fillZeroFields gives some other value to the fields of a struct that are zero. The functions must not be called.
func fillZeroFields(fields reflect.Value) {
	for i := range fields.NumField() {
		field := fields.Field(i)
		if !field.CanSet() || !field.IsZero() {
			continue
		}
		switch field.Kind() {
		case reflect.Func:
			field.Set(reflect.MakeFunc(field.Type(), nil))
		case reflect.Slice:
			field.Set(reflect.MakeSlice(field.Type(), 1, 1))
		case reflect.Bool:
			field.SetBool(true)
		case reflect.String:
			field.SetString("x")
		case reflect.Int:
			field.SetInt(1)
		}
	}
}

func TestAnswersOfAnAnalysisInAMix(t *testing.T) {
	s := bindBesideRegister(t, models.Entry{Name: "set-final"})
	a := s.Analyses[0]
	part := &a.Parts[0]
	if a.PartOf(0) != nil || a.PartOf(1) != part || a.PartOf(2) != part {
		t.Error("PartOf must give the answer for the operations on the set, and for no others")
	}
	if part.Kind != spec.Violation || !slices.Equal(part.Proof.Ops, []int32{2, 1}) {
		t.Errorf("got %v with %+v; want a violation by the read, 2, and the add, 1", part.Kind, part.Proof)
	}
}

func TestAnalysisWithoutTimesIsPartlyVacuous(t *testing.T) {
	h, err := history.ParseNative(t.Context(), "h.jsonl", `{"pinyon":"history","version":1}
{"process":0,"f":"add","key":"s","in":1,"invoke":0,"return":0,"outcome":"ok"}
{"process":1,"f":"read","key":"s","out":[1],"invoke":0,"return":0,"outcome":"ok"}
`)
	if err != nil {
		t.Fatal(err)
	}
	s, err := models.Mixed(models.Rule{Pattern: "s", Model: models.Entry{Name: "set-final"}}).Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if p := s.Analyses[0].PartOf(1); p.Kind != spec.Vacuous || !p.Partly || !strings.Contains(p.Reason, "no times") {
		t.Errorf("got %+v", p)
	}
}
