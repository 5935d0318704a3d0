package manual_test

// This file generates the manual's lists of faults, anomalies and example stores.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/faultnet"
	"pinyon/internal/faultkind"
	"pinyon/internal/taxonomy"
	"pinyon/internal/testkit/manual"
	"pinyon/kvstores"
)

func TestManualHasFaultKinds(t *testing.T) {
	table := manual.Header("kind", "what happens", "it is verified if")
	byClass := func(a, b faultkind.Definition) int { return cmp.Compare(a.Class, b.Class) }
	for _, d := range slices.SortedStableFunc(slices.Values(faultkind.Table), byClass) {
		table += manual.Row(manual.Code(d.Name), d.Happens, d.VerifiedIf)
	}
	manual.Generated(t, "fault-kinds", table)
}

func TestManualHasFaultProfiles(t *testing.T) {
	table := manual.Header("profile", "what it does")
	for _, profile := range slices.Concat(faultnet.Profiles(), faultnet.StoreProfiles()) {
		table += manual.Row(manual.Code(profile.Name), profile.Doc)
	}
	manual.Generated(t, "fault-profiles", table)
}

func TestManualHasAnomalies(t *testing.T) {
	single := "### Of single operations\n\n"
	transactions := "### Of transactions\n\n"
	for _, k := range taxonomy.Table {
		entry := fmt.Sprintf("- **%s** (%s): %s\n", k.Name, strings.TrimPrefix(k.Code+", "+k.Breaks, ", "), k.Meaning)
		if k.Is == nil {
			single += entry
		} else {
			transactions += entry
		}
	}
	manual.Generated(t, "anomalies", single, transactions)
}

func TestManualHasExampleStores(t *testing.T) {
	table := manual.Header("store", "design")
	for _, store := range kvstores.Stores() {
		design, _, _ := strings.Cut(store.Doc, "\n")
		if store.Wrong != "" {
			design += "; broken on purpose"
		}
		table += manual.Row(manual.Code(store.Name), design)
	}
	manual.Generated(t, "example-stores", table)
}
