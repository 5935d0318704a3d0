package cmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

// forgottenWrites describes the loss of all puts of the key k1 in the latest run, as a run does.
func (r toyRun) forgottenWrites() string {
	puts := 0
	for line := range strings.Lines(r.file("history.jsonl").out) {
		var call struct{ F, Key string }
		must(json.Unmarshal([]byte(line), &call))
		if call.F == "put" && call.Key == "k1" {
			puts++
		}
	}
	return fmt.Sprintf("the store lost at least %d acknowledged writes in 1 key", puts)
}

// The level monotonic-reads lets every read be old, so only the count can notice a loss.
func TestToyLostWrites(t *testing.T) {
	effort.Slow(t)
	const flags = " --level monotonic-reads --mix put=1 --option is="
	together(t, map[string]func(*testing.T){
		"fail a durable store": func(t *testing.T) {
			r := toy(t, "run --ops 30 --durable --recover-within 3s"+flags+"forgets")
			r.everywhere(cli.ExitViolation, "violation", r.forgottenWrites(), "failure")
			r.pinyon("check", "runs/latest").want(cli.ExitViolation, r.forgottenWrites())
		},
		"are shrunk like any violation": func(t *testing.T) {
			toy(t, "run --ops 30 --durable --recover-within 1ms --shrink"+flags+"forgets").
				want(cli.ExitViolation, "the store lost", "^shrunk to ")
		},
		"fail a store that claims nothing": func(t *testing.T) {
			r := toy(t, "run --ops 30 --recover-within 1s"+flags+"forgets")
			r.want(cli.ExitViolation, r.forgottenWrites(), "say so with --durable=false")
			r.pinyon("check", "runs/latest").want(cli.ExitViolation, r.forgottenWrites())
		},
		"are a warning if the user allows them": func(t *testing.T) {
			r := toy(t, "run --ops 30 --durable=false"+flags+"forgets")
			line := "consistent: .*; warning: " + r.forgottenWrites()
			r.want(0, line, "^notice +lost writes were not counted in keys that have a value")
			r.pinyon("report", "runs/latest").want(0, line)
			r.pinyon("check", "runs/latest", "--durable").want(cli.ExitViolation, r.forgottenWrites())
		},
		"are not writes that show late": func(t *testing.T) {
			toy(t, "run --ops 30 --keys 1 --durable --allow losses-uncounted"+flags+"lags").want(0, "!store lost|may be lost")
		},
		"are shown and kept by a sweep": func(t *testing.T) {
			const line = `^warning .* the store lost at least \d+ acknowledged writes? in 1 key  sweep/`
			r := toy(t, "sweep --seeds 1 --duration 1s --durable=false"+flags+"forgets").want(0, line)
			r.pinyon("merge", "sweep").want(0, line)
			kept := strings.Fields(r.out[strings.LastIndex(r.out, "  sweep/"):])[0]
			r.pinyon("report", kept).want(0, "warning: the store lost")
		},
	})
}
