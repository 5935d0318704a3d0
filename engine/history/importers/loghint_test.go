package importers

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
)

// hintsAndError describes the hints and the error of the only operation of h.
func hintsAndError(h *history.Raw) string {
	_, errorText, hints := h.Details(0)
	text := ""
	for _, hint := range hints {
		text += fmt.Sprintf("%s=%s ", hint.Name, hint.Value.Text())
	}
	return text + "error=" + errorText
}

func TestHintsInTextLogs(t *testing.T) {
	// In these lines, | stands for what separates the columns.
	for _, c := range []struct{ call, completion, want string }{
		{"1|:hint 0", ":ok|:write|1|:hint 5", "hint=5 error="},
		{"1|:hint 0", ":ok|:write|1|:hint 0", "hint=0 error="},
		{"1|:hint 0", ":ok|:write|1", "error="},
		{"1", ":ok|:write|1 :hint -5", "hint=-5 error="},
		{"1", ":ok|:write|1|:hint [5 6]", "hint=[5,6] error="},
		{"1", ":ok|:write|1|:hint nil", "error="},
		{"1|:hint 4", ":ok|:write|1", "hint=4 error="},
		{"1|:hint 4", ":ok|:write|1|:hint 5", "hint=5 error="},

		{"1|:hint 0", ":info|:write|1|:hint 0", "error="},
		{"1|:hint 0", ":info|:write|1|:hint 5", "hint=5 error="},
		{"1|:hint 0", ":info|:write|:timed-out|:hint 0", "error=:timed-out"},
		{"1|:hint 0", ":fail|:write|1|:hint 0", "error="},
		{"1|:hint 0", ":fail|:write|1|no leader|:hint 5", "hint=5 error=no leader"},
		{"1|:hint 0", ":fail|:write|1|:hint 5|no leader", "hint=5 error=no leader"},

		// None of these has a hint.
		{"1", ":info|:write|1|{:type :sql, :hint 5}", "error={:type :sql, :hint 5}"},
		{"1", ":info|:write|1|:hints 5", "error=:hints 5"},
		{"1", ":info|:write|1|no:hint 5", "error=no:hint 5"},
		{"1", ":info|:write|1|:hint", "error=:hint"},
		{`"a :hint "`, `:ok|:write|"a :hint "`, "error="},
		{`[:hint 5]`, `:ok|:write|[1 :hint 5]`, "error="},
	} {
		for format, prefix := range map[string]string{"jepsen-log": etcdPrefix, "jepsen-txt": ""} {
			for _, separator := range []string{"\t", " \t", " "} {
				text := lines(prefix+"0|:invoke|:write|"+c.call, prefix+"0|"+c.completion)
				text = strings.ReplaceAll(text, "|", separator)
				h, _, err := load(text, Options{Format: format})
				if err != nil {
					t.Errorf("%q: %v", text, err)
				} else if got := hintsAndError(h); got != c.want {
					t.Errorf("%q: got %q, want %q", text, got, c.want)
				}
			}
		}
	}
}

func TestALogWithHintsIsAnEtcdLogOnlyIfTheUserSaysSo(t *testing.T) {
	text := lines(etcdPrefix+"0\t:invoke\t:cas\t[1 2]", etcdPrefix+"0\t:fail\t:cas\t[1 2]\t:hint 5")
	for named, want := range map[string]string{"": "jepsen-log", "etcd-log": "etcd-log"} {
		h, report, err := load(text, Options{Format: named})
		if err != nil {
			t.Fatal(err)
		}
		// Refused says that the line repeats the input and has no error.
		if report.Format != want || !h.Origins[0].Refused || hintsAndError(h) != "hint=5 error=" {
			t.Errorf("--format %q: read as %s, with %+v and %s", named, report.Format, h.Origins[0], hintsAndError(h))
		}
	}
}

func TestPlaceholderHintInEDN(t *testing.T) {
	const call = `{:type :invoke :process 0 :f :write :value 1 :hint 0}`
	for _, c := range []struct {
		completion, want string
		warns            bool
	}{
		{``, "error=", false},
		{`{:type :ok :process 0 :f :write :value 1 :hint 0}`, "hint=0 error=", false},
		{`{:type :info :process 0 :f :write :value 1 :hint 5}`, "hint=5 error=", false},
		{`{:type :info :process 0 :f :write :value 1 :hint 0}`, "error=", true},
	} {
		h, report, err := load(lines(call, c.completion), Options{})
		if err != nil {
			t.Fatal(err)
		}
		warns := slices.ContainsFunc(report.Remarks.Texts(), func(w string) bool { return strings.HasPrefix(w, ":hint 0") })
		if got := hintsAndError(h); got != c.want || warns != c.warns {
			t.Errorf("%s: got %q and the warnings %q, want %q", c.completion, got, report.Remarks.Texts(), c.want)
		}
	}
}

// The check can say what is wrong with such a value only if the importer has kept it.
func TestNumbersThatNoOracleCanUseAreKept(t *testing.T) {
	for _, value := range []string{"18446744073709551616", "1.5", "true", "[1,2.5]"} {
		for _, text := range []string{
			lines("0\t:invoke\t:write\t1", "0\t:ok\t:write\t1\t:hint "+value),
			lines(`{:type :invoke :process 0 :f :write :value 1}`, `{:type :ok :process 0 :f :write :value 1 :hint `+value+`}`),
		} {
			h, report, err := load(text, Options{})
			if err != nil {
				t.Fatal(err)
			}
			kept, found := history.NewView(h).Hints["hint"].Unusable(0)
			if !found || kept.Text() != value || len(report.Dropped) > 0 {
				t.Errorf("%q: kept %s, and dropped %v", text, kept.Text(), report.Dropped)
			}
		}
	}
}
