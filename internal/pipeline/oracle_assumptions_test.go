package pipeline_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
)

// hintedHistory returns a history of the model kv. Each row is "F KEY VALUE HINTS", where HINTS are the members of a
// JSON object, and "-" stands for no value or no hints. The operations run one after another, except that a row which
// begins with "&" overlaps the one before it.
func hintedHistory(rows ...string) string {
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	start := 0
	for i, row := range rows {
		row, overlaps := strings.CutPrefix(row, "&")
		if !overlaps {
			start += 1_000_000_000
		}
		fields := strings.Fields(row)
		value := map[string]string{"put": `"in":` + fields[2] + ",", "get": `"out":` + fields[2] + ","}[fields[0]]
		text += fmt.Sprintf(`{"process":%d,"f":%q,"key":%q,%s"invoke":%d,"return":%d,"outcome":"ok","hints":{%s}}`+"\n",
			i, fields[0], fields[1], value, start+i, start+1000, strings.TrimPrefix(fields[3], "-"))
	}
	return text
}

func checkHinted(t *testing.T, o pinyon.Options, rows ...string) *pinyon.Result {
	t.Helper()
	o.Stdin = strings.NewReader(hintedHistory(rows...))
	result, err := checkFileAllowing(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func withOracle(name string) pinyon.Options { return pinyon.Options{Oracles: []string{name}} }

func TestBrokenAssumptionsAreNotBlamedOnTheStore(t *testing.T) {
	restarted := []string{`put a 1 "version":1`, `put a 2 "version":2`, `delete a - -`, `put a 3 "version":1`,
		`get a 3 "version":1`}
	absentIsZero := func(hint, one, zero string) []string {
		return []string{"put a 1 " + hint + one, "get a 1 " + hint + one, "delete a - -", "get a null " + hint + zero}
	}
	idleDelete := []string{`put a 1 "index":1`, `get a 1 "applied":1`, `get b null "applied":1`, `delete b - "index":1`}
	const skyrosWrite = `"view":0,"leader":0,"DIdx":`
	skyros := []string{`put a 1 ` + skyrosWrite + `[0,0,0]`, `get a 1 "view":0,"CIdx":2`}
	for _, c := range []struct {
		name     string
		options  pinyon.Options
		rows     []string
		want     pinyon.Kind
		breached bool
	}{
		{"versions restart", withOracle("key-version"), restarted, pinyon.Consistent, true},
		{"guessed", pinyon.Options{MaxStaleness: "1ms"}, absentIsZero(`"version":`, "1", "0"), pinyon.Consistent, true},
		{"postgres", withOracle("postgres"), absentIsZero(`"lsn":`, "900", "0"), pinyon.Consistent, true},
		{"nats", withOracle("nats"), absentIsZero(`"sequence":`, "5", "0"), pinyon.Consistent, true},
		{"mongodb", withOracle("mongodb"), absentIsZero(`"cluster_time":`, "[9,1]", "[0,0]"), pinyon.Consistent, true},
		{"values are still checked", withOracle("key-version"),
			append(restarted[:5:5], `get a 2 "version":2`), pinyon.Violation, false},
		{"other keys keep their hints", withOracle("key-version"),
			append(restarted[:5:5], `put b 1 "version":2`, `put b 2 "version":3`, `put b 1 "version":4`, `get b 1 "version":2`),
			pinyon.Violation, true},
		{"restart without a delete", withOracle("key-version"),
			[]string{`put a 1 "version":1`, `put a 2 "version":2`, `put a 3 "version":1`, `delete a - -`},
			pinyon.Violation, false},
		{"deleted keys keep versions", withOracle("key-version"),
			[]string{`put a 1 "version":1`, `delete a - "version":2`, `get a null "version":2`, `get a null "version":0`},
			pinyon.Violation, false},
		{"repeated put keeps its version", withOracle("key-version"),
			[]string{`put a 1 "version":4`, `put a 1 "version":4`, `get a 1 "version":4`}, pinyon.Consistent, true},
		{"different puts share a version", withOracle("key-version"),
			[]string{`put a 1 "version":4`, `put a 1 "version":4`, `put a 2 "version":5`, `put a 3 "version":5`},
			pinyon.Violation, false},
		{"numbers go back", withOracle("applied-index"),
			[]string{`put a 1 "index":4`, `put a 1 "index":5`, `put a 1 "index":4`}, pinyon.Violation, false},
		{"idle delete keeps the index", withOracle("applied-index"), idleDelete, pinyon.Consistent, true},
		{"the consensus log runs ahead", withOracle("skyros"),
			append(skyros[:2:2], `put a 2 `+skyrosWrite+`[1,1,1]`), pinyon.Consistent, true},
		{"a leader reuses a position", withOracle("skyros"),
			append(skyros[:2:2], `put a 2 `+skyrosWrite+`[0,0,0]`), pinyon.Violation, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := checkHinted(t, c.options, c.rows...)
			breached := strings.Contains(result.String(), "break an assumption")
			if result.Kind != c.want || breached != c.breached {
				t.Errorf("want %v, with a broken assumption: %v; got %s", c.want, c.breached, result)
			}
		})
	}
}

func TestOracleThatOrdersNoReadOrNoWriteWarns(t *testing.T) {
	for _, c := range []struct{ oracle, write, read, want string }{
		{"applied-index", `"index":%d`, `"position":2`, "orders no read"},
		{"applied-index", `"index":%d`, `-`, "orders no read"},
		{"key-version", `"version":%d`, `"version":"two"`, "orders no read"},
		{"raft", `"term":1,"index":%d`, `"term":1`, "orders no read"},
		{"redis", `"replid":"r","offset":%d`, `"offset":2`, "orders no read"},
		{"applied-index", `"slot":%d`, `"applied":2`, "orders no write"},
		{"applied-index", `"index":%d`, `"applied":2`, ""},
	} {
		result := checkHinted(t, withOracle(c.oracle), "put a 1 "+fmt.Sprintf(c.write, 1),
			"put a 2 "+fmt.Sprintf(c.write, 2), "get a 2 "+c.read, "get a 2 "+c.read)
		warnings := strings.Join(result.Report.WarningLines(), "\n")
		if result.Kind != pinyon.Consistent || !strings.Contains(warnings, c.want) || c.want == "" && warnings != "" {
			t.Errorf("%+v: got %s", c, result)
		}
	}
}

func TestViolationSaysWhatTheHintsContradict(t *testing.T) {
	for _, c := range []struct {
		options pinyon.Options
		rows    []string
		want    string // "" if the violation needs no hints
	}{
		{withOracle("etcd"), []string{`put a 1 "revision":2`, `&put a 2 "revision":2`}, "each other"},
		{withOracle("etcd"), []string{`put a 1 "revision":3`, `put a 2 "revision":2`}, "real time"},
		{withOracle("etcd"), []string{`put a 1 "revision":2`, `&put a 2 "revision":3`, `&get a 1 "revision":3`},
			"the values"},
		{withOracle("etcd"),
			[]string{`put a 1 "revision":2`, `&put a 2 "revision":3`, `&get a 1 "revision":3,"mod_revision":3`},
			"the values"},
		{pinyon.Options{MaxStaleness: "1ms"},
			[]string{`put a 1 "index":1`, `put a 1 "index":2`, `get a 1 "applied":1`}, "real time"},
		{withOracle("etcd"), []string{`put a 1 "revision":2`, `put a 2 "revision":3`, `get a 1 "revision":2`}, ""},
	} {
		result := checkHinted(t, c.options, c.rows...)
		says := strings.Contains(result.String(), "Only the hints reveal this violation: they contradict "+c.want)
		if result.Kind != pinyon.Violation || says != (c.want != "") {
			t.Errorf("want a violation that contradicts %q, got %s", c.want, result)
		}
		var document, compact bytes.Buffer
		if err := report.JSON(&document, []report.Input{result.Report}); err != nil {
			t.Fatal(err)
		}
		if err := json.Compact(&compact, document.Bytes()); err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprintf(`"hints":{"without_hints":"consistent","contradict":%q}`, c.want)
		if c.want == "" {
			want = `"hints":{"without_hints":"violation"}`
		}
		if !strings.Contains(compact.String(), want) {
			t.Errorf("the JSON lacks %s:\n%s", want, &document)
		}
	}
}
