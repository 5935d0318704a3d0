package page_test

import (
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/pipeline"
)

// A continuous run deletes old history, so what remains may pass although the run found a violation.
func TestEarlierViolationDoesNotLookLikeAPass(t *testing.T) {
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	in.Run = &report.Run{Violation: "stale read of key k0"}
	if html := written(t, in, page.Options{}); !strings.Contains(html, "<title>The run found a violation earlier") {
		t.Errorf("the page does not state the run's verdict:\n%.600s", html)
	}
}

func TestDivergenceDoesNotLookLikeAPass(t *testing.T) {
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	in.Run = &report.Run{Diverged: "n1 holds 1 and n2 holds 2"}
	if html := written(t, in, page.Options{}); !strings.Contains(html, "<title>The nodes did not converge") {
		t.Errorf("the page does not state the run's verdict:\n%.600s", html)
	}
}

func TestChangesToFilesAreListedAsText(t *testing.T) {
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	in.Run = &report.Run{}
	for range 103 {
		in.Run.Disk = append(in.Run.Disk, report.DiskChange{
			Fault: "power", Node: "n1", Path: "<b>log", What: "undid the creation", Rule: "r1", Reason: "Why it may.",
		})
	}
	html := written(t, in, page.Options{})
	for text, want := range map[string]int{
		"power at n1": 1, "&lt;b&gt;log": 100, "undid the creation": 100, "Why it may.": 1, "Not listed: 3 more": 1,
	} {
		if got := strings.Count(html, text); got != want {
			t.Errorf("the page has %q %d times, want %d", text, got, want)
		}
	}
}
