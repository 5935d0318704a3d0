package probe

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"pinyon/harness"
)

func TestAServersTextStaysOnOneLine(t *testing.T) {
	const (
		sent  = "a\n::error::b\r\x1b[2J\u009b\u2028\u202e##[error]"
		shown = `a\n::error::b\r\x1b[2J\u009b\u2028\u202e#\x23[error]`
	)
	r := &Report{
		Store:     sent,
		Endpoints: []Endpoint{{URL: sent}},
		Findings:  []Finding{{Name: sent, State: Untested, Detail: sent}},
		Tables:    []Table{{Title: sent, Columns: []string{sent}, Rows: [][]Cell{{{Text: sent}}}}},
		Notes:     Requests{Failed: 1, LastError: sent}.notes(),
	}
	if text := r.Text(false) + r.Summary(); strings.Count(text, shown) != 9 || strings.Count(text, "::error::") != 9 {
		t.Errorf("the report is\n%q", text)
	}

	c := Config{Scheme: "mysql", Timeout: time.Minute}
	c.Endpoints = []Endpoint{{Node: "n1"}}
	c.Open = func(context.Context, string) (harness.Client, error) { return nil, errors.New(sent) }
	if _, err := Run(t.Context(), c); err == nil || err.Error() != shown {
		t.Errorf("the error is %q", err)
	}
}
