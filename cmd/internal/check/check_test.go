package check

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
)

// The test's clock is a fake one, which stands still while the check works.
func TestInterruptEndsExplanations(t *testing.T) {
	path := filepath.Join(t.TempDir(), "stale.jsonl")
	err := os.WriteFile(path, []byte(`{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":0,"f":"write","in":2,"invoke":20,"return":30,"outcome":"ok"}
{"process":1,"f":"read","out":1,"invoke":40,"return":50,"outcome":"ok"}
`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	checked, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	decided := func(context.Context, string, pinyon.Options) (*pinyon.Result, error) { return checked, nil }
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		WithProgress(ctx, &cli.Console{}, decided, path, pinyon.Options{})
		interrupt()
		time.Sleep(time.Second)
		if checked.Report.Context.Err() == nil {
			t.Error("a second after the interrupt, explanations may still go on")
		}
	})

	// Finding a level that still holds takes further checks, which a cancelled context must prevent.
	for _, cancelled := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		if cancelled {
			cancel()
		}
		in := checked.Report
		in.Context = ctx
		var text bytes.Buffer
		err := errors.Join(report.Text(&text, &in, report.Options{}), report.JSON(io.Discard, []report.Input{in}),
			page.Write(io.Discard, &in, page.Options{}))
		searched := strings.Contains(text.String(), "still hold")
		if err != nil || searched == cancelled || !strings.Contains(text.String(), "not linearizable") {
			t.Errorf("cancelled %v: error %v, and the report\n%s", cancelled, err, &text)
		}
	}
}
