package main

// This file reads the output of "go test -json".

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// testID names a test or a subtest. An empty Test stands for the package itself.
type testID struct {
	Package string
	Test    string
}

// event is one line of the output; see "go doc cmd/test2json".
type event struct {
	testID
	Action string
	Output string
}

// results says which tests were run, and which of them passed.
type results struct {
	started []testID
	passed  []testID // only those without subtests, since a test also passes if all its subtests are skipped
}

// readResults reads events to their end. To out, it writes the output of the compiler, of the packages and of the
// tests that did not pass.
func readResults(events io.Reader, out io.Writer) (results, error) {
	var r results
	output := map[testID][]string{} // the lines of each test that has not ended
	hasSubtests := map[testID]bool{}
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return r, err
		}
		if e.Test == "" {
			if e.Action == "fail" {
				printUnfinished(out, e.Package, r.started, output)
			}
			if e.Output != "PASS\n" && !strings.HasSuffix(e.Output, "[no test files]\n") {
				fmt.Fprint(out, e.Output)
			}
			continue
		}
		switch e.Action {
		case "run":
			r.started = append(r.started, e.testID)
			for end, character := range e.Test {
				if character == '/' {
					hasSubtests[testID{Package: e.Package, Test: e.Test[:end]}] = true
				}
			}
		case "output":
			if !strings.HasPrefix(e.Output, "=== ") {
				output[e.testID] = append(output[e.testID], e.Output)
			}
		case "pass":
			if !hasSubtests[e.testID] {
				r.passed = append(r.passed, e.testID)
			}
			delete(output, e.testID)
		case "skip":
			fmt.Fprintf(out, "skipped %s %s: %s\n", e.Package, e.Test, reasonForSkip(output[e.testID]))
			delete(output, e.testID)
		case "fail":
			fmt.Fprint(out, strings.Join(output[e.testID], ""))
			delete(output, e.testID)
		}
	}
	return r, nil
}

// printUnfinished prints the output of the tests of a package that never ended, as after a timeout or a crash.
func printUnfinished(out io.Writer, pkg string, started []testID, output map[testID][]string) {
	for _, id := range started {
		if id.Package == pkg {
			fmt.Fprint(out, strings.Join(output[id], ""))
		}
	}
}

// reasonForSkip returns the last line that a skipped test logged.
func reasonForSkip(lines []string) string {
	reason := "no reason was given"
	for _, line := range lines {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "--- SKIP") {
			reason = line
		}
	}
	return reason
}
