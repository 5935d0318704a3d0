//go:build unix

package cmd

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/cmd/internal/cli"
)

// TestInterruptReportsWhatIsKnown: the first interrupt ends the check, not the
// program: the verdict is unknown.
func TestInterruptReportsWhatIsKnown(t *testing.T) {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"counter"}` + "\n")
	for i := range 40 { // every sum of them differs, so no state is met twice
		fmt.Fprintf(&text, `{"process":%d,"f":"add","in":%d,"invoke":10,"return":99,"outcome":"ok"}`+"\n", i, int64(1)<<i)
	}
	text.WriteString(`{"process":40,"f":"read","invoke":10,"return":99,"outcome":"ok","out":-1}` + "\n")
	in := io.MultiReader(strings.NewReader(text.String()), interrupting{})
	var stdout, stderr bytes.Buffer
	if code := execute([]string{"check", "--engine", "search", "-"}, in, &stdout, &stderr); code != cli.ExitUnknown {
		t.Errorf("exit status %d, want %d: %s", code, cli.ExitUnknown, stderr.String())
	}
	if last := lastLine(stdout.String()); !regexp.MustCompile(`^-: unknown: cancelled( after [\d,]+ states?)? \(41 operations\)$`).MatchString(last) {
		t.Errorf("last line %q", last)
	}
}

// interrupting is the end of an input. The user interrupts once the search has begun.
type interrupting struct{}

func (interrupting) Read([]byte) (int, error) {
	go func() {
		for began := time.Now(); !isSearching() && time.Since(began) < time.Minute; {
			time.Sleep(10 * time.Millisecond)
		}
		syscall.Kill(os.Getpid(), syscall.SIGINT)
	}()
	return 0, io.EOF
}

// isSearching reports whether some goroutine is in the engine's general search.
func isSearching() bool {
	stacks := make([]byte, 1<<20)
	return bytes.Contains(stacks[:runtime.Stack(stacks, true)], []byte("/engine/search.go:"))
}
