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

func TestRowCountsAreLeftOutOfACheckForTheVerdictAlone(t *testing.T) {
	full := checkSerial(t, "rw-register", "read-committed", `[["create","x",1]]`, `[["r","x",1],["update-existing","x",2]]`)
	d, err := pinyon.Options{Level: "read-committed"}.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, isMute := range []bool{false, true} {
		v, err := consistency.CheckSubject(t.Context(), full.Report.Subject, d.Level, consistency.Options{Mute: isMute})
		if err != nil || v.Kind != spec.Consistent || slices.ContainsFunc(v.Warnings(), remark.RowCountsUnchecked.Is) != isMute {
			t.Errorf("with Mute %v, got %+v, %v", isMute, v, err)
		}
	}
}
