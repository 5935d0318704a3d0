package pipeline_test

import (
	"bufio"
	"io"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/testkit/soak"
)

func BenchmarkFollow(b *testing.B) {
	for name, lag := range map[string]time.Duration{"linearizable": 0, "hints": 20 * time.Millisecond} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				text, w := io.Pipe()
				go func() {
					buffered := bufio.NewWriterSize(w, 1<<16)
					soak.Stream{Ops: 1_000_000, Clients: 20, Keys: 100, Pending: 0.001, Lag: lag}.Write(buffered)
					w.CloseWithError(buffered.Flush())
				}()
				if r, _ := pinyon.Follow(b.Context(), "-", pinyon.Options{Stdin: text}, nil); r.Kind != pinyon.Consistent {
					b.Fatal(r)
				}
			}
		})
	}
}
