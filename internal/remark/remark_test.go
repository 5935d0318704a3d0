package remark

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/manual"
)

func TestManualHasAllCodes(t *testing.T) {
	verdicts := map[Verdicts]string{AnyVerdict: "any", Passes: "pass", Violations: "violation"}
	statuses := map[spec.Weight]string{spec.Unchecked: "3", spec.Question: "65", spec.Ambiguity: "65, also after a violation",
		spec.Caution: "unchanged"}
	table := func(ofWarnings bool) string {
		text := "| code | verdict | meaning |\n|---|---|---|\n"
		if ofWarnings {
			text = "| code | status | meaning |\n|---|---|---|\n"
		}
		for _, k := range Kinds() {
			if k.IsWarning() == ofWarnings {
				text += fmt.Sprintf("| `%s` | %s | %s |\n", k.Code, cmp.Or(statuses[k.Weight], verdicts[k.Verdicts]), k.Meaning)
			}
		}
		return text
	}
	manual.Generated(t, "warning-codes", table(true))
	manual.Generated(t, "notice-codes", table(false))
}

// Users have these codes in their scripts. Add each new one to the file, and never remove one.
func TestCodesStay(t *testing.T) {
	text, err := os.ReadFile("testdata/codes.txt")
	if err != nil {
		t.Fatal(err)
	}
	want := slices.Compact(strings.Fields(string(text)))
	if got := algo.Sorted(append(algo.Map(Kinds(), func(k Kind) string { return k.Code }), RetiredCodes...)); !slices.Equal(got, want) {
		t.Errorf("the codes are %v, but testdata/codes.txt has %v", got, want)
	}
}

// Package follow merges warnings and notices in different ways, and would drop a kind that asks for another.
func TestFollowCanMergeEachKind(t *testing.T) {
	for _, k := range Kinds() {
		supported := []Merge{FirstWindow, LastWindow, WholeHistory, NoWindow}
		if k.IsWarning() && k.Verdicts == Violations {
			supported = []Merge{LastWindow}
		} else if k.IsWarning() {
			supported = []Merge{AnyWindow, AtLeast, EveryWindow, WholeHistory}
		}
		if !slices.Contains(supported, k.Merge) {
			t.Errorf("%s has the merge %d; want one of %v", k.Code, k.Merge, supported)
		}
	}
}

func TestUnknownCodeNamesTheNearest(t *testing.T) {
	for code, want := range map[string]string{
		"gap-uncheked":   "(nearest: gaps-unchecked,",
		"unchecked_gaps": "(nearest: gaps-unchecked,",
		"gapsunchecked":  "gaps-unchecked",
		"gaps":           "gaps-unchecked, gaps-unusable",
		"":               `no warning has the code "";`,
		"no-oracle":      "code of a notice",
	} {
		if err := ValidateCode(code); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", code, err, want)
		}
	}
}
