package page_test

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/pipeline"
)

// wordsOf returns the page of a history without its tags.
func wordsOf(t *testing.T, in *report.Input) string {
	return html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(written(t, in, page.Options{}), ""))
}

func opLine(key, fields string, at int) string {
	return fmt.Sprintf(`{"process":%d,"key":%q,%s,"outcome":"ok","invoke":%d,"return":%d}`+"\n", at, key, fields, at, at+5)
}

func pauseLine(node string, from, to int) string {
	return fmt.Sprintf(`{"note":"pause","detail":"[%s]","from":%d,"to":%d}`+"\n", node, from, to)
}

// Key a leads with a value that nobody wrote, so the text counts no stale read. The table must count them anyway.
func TestViolationsAreCountedByFault(t *testing.T) {
	lines := opLine("b", `"f":"put","in":1`, 0) + opLine("b", `"f":"put","in":2`, 10)
	for _, at := range []int{20, 110, 160, 250} { // lines 4 to 7
		lines += opLine("b", `"f":"get","out":1`, at)
	}
	lines += opLine("a", `"f":"get","out":7`, 120) + opLine("c", `"f":"get","out":7`, 310)
	lines += pauseLine("n1", 100, 170) + pauseLine("n2", 150, 200) + pauseLine("n3", 300, 400)
	got := strings.Join(strings.Fields(wordsOf(t, checkedLines(t, lines, pipeline.Options{}))), " ")
	for _, want := range []string{
		"Before the first fault: 1 stale read, first at line 4.",
		"170 ns 2 stale reads and 1 other violation, first at line 5 none known",
		"200 ns 1 stale read, first at line 6 1 stale read, first at line 7",
		"400 ns 1 violation, first at line 9 none known",
	} {
		if !strings.Contains(got, want) {
			_, table, _ := strings.Cut(got, "Violations by fault")
			t.Errorf("the table lacks %q: %.600s", want, table)
		}
	}
}

func TestOfManyFaultsThoseWithViolationsAreListed(t *testing.T) {
	lines := opLine("a", `"f":"get","out":7`, 14_900)
	for i := range 150 {
		lines += pauseLine("n1", 100*i, 100*i+50)
	}
	got := wordsOf(t, checkedLines(t, lines, pipeline.Options{}))
	if !strings.Contains(got, "1 violation, first at line 2") || !strings.Contains(got, "Not listed: 149 more faults.") {
		t.Error("the table should list only the last fault")
	}
}
