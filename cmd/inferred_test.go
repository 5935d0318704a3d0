package cmd

import (
	"bytes"
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/dataset"
	"pinyon/internal/testkit/effort"
)

// TestRecordedHistoriesWithoutModel checks the recorded histories without --model. An
// inferred model must be the manifest's, or give the verdict that the manifest's gives.
func TestRecordedHistoriesWithoutModel(t *testing.T) {
	effort.Slow(t)
	histories := dataset.Dir(t, dataset.Histories)
	flagOfModel := regexp.MustCompile(`--model \S+|'`)
	type recorded struct {
		path, model string
		flags       []string
	}
	var all []recorded
	for _, f := range manifestLines(t, histories) {
		model, _, _ := strings.Cut(f[3], " ")
		all = append(all, recorded{filepath.Join(histories, f[0]), model, strings.Fields(flagOfModel.ReplaceAllString(f[1], ""))})
	}
	transactions := filepath.Join(histories, "..", "transactions")
	for _, f := range manifestLines(t, transactions) {
		all = append(all, recorded{filepath.Join(transactions, f[0]), f[1], nil})
	}
	count := map[string]int{}
	for _, h := range all {
		if raw, read, err := pinyon.ReadFile(t.Context(), h.path, pinyon.Options{}); err == nil && raw.Header.Model != "" && !strings.Contains(strings.Join(read.Remarks.Texts(), ""), "inferred from") {
			count["name their model"]++
			continue
		}
		code, model, text := modelOf(h.path, h.flags)
		switch {
		case strings.Contains(text, "names no model"):
			count["need --model"]++
			t.Log(strings.TrimSpace(text))
		case model == "none":
			count["are empty"]++
		case model == "":
			count["are refused for another reason"]++
			t.Log(strings.TrimSpace(text))
		default:
			count["have it inferred"]++
			for _, name := range slices.Compact([]string{model, h.model}) {
				named, _, _ := modelOf(h.path, append(h.flags, "--model", name))
				undecided, inManifestOnly := code == cli.ExitUnknown || named == cli.ExitUnknown, name != model && named == cli.ExitUsage
				if named != code && !undecided && !inManifestOnly {
					t.Errorf("%s: exit status %d with the inferred model %s, but %d with --model %s", h.path, code, model, named, name)
				}
			}
		}
	}
	for _, what := range slices.Sorted(maps.Keys(count)) {
		t.Log(count[what], "of", len(all), what)
	}
	if 10*count["need --model"] > len(all) {
		t.Errorf("%d of %d histories need --model, more than a tenth", count["need --model"], len(all))
	}
}

// modelOf checks a history, and returns the exit status, the model and all that was printed.
func modelOf(path string, flags []string) (code int, model, text string) {
	var out, errs bytes.Buffer
	code = execute(append([]string{"check", path, "--json", "--budget", *hardBudget}, flags...), nil, &out, &errs)
	var report struct{ Files []struct{ Model string } }
	if errs.Len() > 0 || json.Unmarshal(out.Bytes(), &report) != nil || len(report.Files) != 1 {
		return code, "", errs.String()
	}
	return code, report.Files[0].Model, out.String()
}
