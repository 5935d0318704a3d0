package porcupine

import (
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"html"
	"math"
	"regexp"
	"strings"
	"testing"

	"pinyon/internal/algo"
)

// drawnOutcomes returns the outcomes of the bars in an HTML report, in the order of their calls.
func drawnOutcomes(t *testing.T, report string) string {
	encoded := regexp.MustCompile(`H4sI[^<"]+`).FindString(report) // gzip's header in base64
	data, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(html.UnescapeString(encoded))))
	if err != nil {
		t.Fatal(err)
	}
	type bar struct{ Outcome string }
	var drawn struct{ Ops []bar }
	if err := json.NewDecoder(data).Decode(&drawn); err != nil {
		t.Fatal(err)
	}
	return strings.Join(algo.Map(drawn.Ops, func(b bar) string { return b.Outcome }), " ")
}

func TestTimeoutsAreDrawnAsPending(t *testing.T) {
	register := Model{
		Init: func() any { return 0 },
		Step: func(state, in, out any) (bool, any) { return in != nil || out == state, cmp.Or(in, state) },
	}
	for name, c := range map[string]struct {
		second  Operation
		reads   [2]int
		expires int64
		verdict CheckResult
		want    string
	}{
		"marked":          {Operation{Input: 2, Return: math.MaxInt64}, [2]int{1, 2}, 0, Ok, "pending"},
		"in a violation":  {Operation{Input: 2, Return: math.MaxInt64}, [2]int{2, 1}, 0, Illegal, "pending"},
		"with a limit":    {Operation{Input: 2, Return: math.MaxInt64}, [2]int{1, 1}, 5, Ok, "pending"},
		"made-up return":  {Operation{Input: 2, Return: 99}, [2]int{1, 2}, 0, Ok, "pending"},
		"completed":       {Operation{Input: 2, Return: 25}, [2]int{1, 2}, 0, Ok, "ok"},
		"refused output":  {Operation{Output: 7, Return: math.MaxInt64}, [2]int{1, 1}, 0, Illegal, "ok"},
		"slow read":       {Operation{Output: 1, Return: 99}, [2]int{1, 1}, 0, Ok, "ok"},
		"slow stale read": {Operation{Output: 0, Return: 99}, [2]int{1, 1}, 0, Illegal, "ok"},
	} {
		t.Run(name, func(t *testing.T) {
			register.PendingExpires = c.expires
			c.second.ClientId = 1
			c.second.Call = 10
			verdict, info := CheckOperationsVerbose(register, []Operation{
				{Input: 1, Call: 0, Return: 1},
				c.second,
				{Output: c.reads[0], Call: 20, Return: 21},
				{Output: c.reads[1], Call: 30, Return: 31},
			}, 0)
			var page strings.Builder
			if err := Visualize(register, info, &page); err != nil || verdict != c.verdict {
				t.Fatal(verdict, err)
			}
			if got, want := drawnOutcomes(t, page.String()), "ok "+c.want+" ok ok"; got != want {
				t.Errorf("drew %q, want %q", got, want)
			}
			if strings.Contains(page.String(), "look like timeouts") != (name == "made-up return") {
				t.Error("the report must mention a guess if it made one, and only then")
			}
			if strings.Contains(page.String(), "3 ok, 0 failed, 1 pending") != (c.want == "pending") {
				t.Error("the counts disagree with the drawing")
			}
		})
	}
}
