package laws

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// follow returns what Follow makes of a pipe that stays open after text.
func follow(t *testing.T, text string, o pinyon.Options) (r *pinyon.Result) {
	synctest.Test(t, func(t *testing.T) {
		out, in := io.Pipe()
		defer in.Close()
		go io.WriteString(in, text)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		o.Stdin, o.Workers, o.Budget = out, 1, -1
		r, _ = pinyon.Follow(ctx, "-", o, nil)
	})
	return r
}

// Follow can be wrong only about a prefix that is a violation of its own.
func TestFollowStopsOnlyForWhatTheWholeConfirms(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h := x.mixed()
		if whole := x.check(h, ""); whole == nil || whole.Kind == pinyon.Violation {
			return
		}
		lines := strings.SplitAfter(h.String(), "\n")
		for n := 3 + int(x.seed%3); n < len(lines)-1; n += 3 {
			prefix := strings.Join(lines[:n], "")
			if r, err := checkText(prefix, pinyon.Options{}); err != nil || r.Kind != pinyon.Violation {
				continue
			}
			x.count["violations undone by later lines"]++
			if r := follow(x.T, prefix, pinyon.Options{}); r.Kind == pinyon.Violation {
				x.fail(h, "after %d lines: %v", n, r)
			}
		}
	}, nil)
}
