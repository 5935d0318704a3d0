package pipeline_test

// These tests are about warnings and notices that only a caller in Go can get.

import (
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/models"
)

func TestRemarksOfOwnCodeAreCustom(t *testing.T) {
	d, err := pinyon.Options{Model: "kv"}.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	bind := d.Model.Bind
	d.Model.Bind = func(h *history.Raw, o models.Options) (*spec.Subject, error) {
		s, err := bind(h, o)
		if err == nil {
			s.Warnings = append(s.Warnings, spec.Remark{Brief: "keys may expire", Text: "expiry was not checked"})
		}
		return s, err
	}
	result := checkHinted(t, pinyon.Options{Definitions: pinyon.Definitions{Model: d.Model}}, "put a 1 -", "get a 1 -")
	var document strings.Builder
	if err := report.JSON(&document, []report.Input{result.Report}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.Join(strings.Fields(document.String()), ""), `"warning_codes":["custom"]`) {
		t.Errorf("got %s", &document)
	}
}

func TestRowCountsThatCannotBeDecidedAreUnchecked(t *testing.T) {
	full := checkSerial(t, "rw-register", "serializable", `[["create","x",1]]`, `[["r","x",1],["update-existing","x",2]]`)
	s := *full.Report.Subject
	s.RowClaims = func(*history.View, spec.RowReading) []spec.RowClaims { // the checker takes no cell that is used in two ways
		return []spec.RowClaims{{Steps: []spec.RowClaim{{Op: 0, Kind: spec.CellWrite}, {Op: 1, Kind: spec.CellAppend}}}}
	}
	v, err := consistency.CheckSubject(t.Context(), &s, full.Report.CheckedLevel, consistency.Options{})
	if err != nil || v.Kind != spec.Consistent || !slices.ContainsFunc(v.Warnings(), remark.RowCountsUnchecked.Is) {
		t.Errorf("got %+v, %v", v, err)
	}
}
