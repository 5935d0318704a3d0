package modelprogram

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pinyon/internal/pipeline"
)

// highestBid is the step of a number. A bid raises it if it can, and returns what it found. Others store their input.
func highestBid(request string) string {
	var step struct {
		F         string
		State, In int
		Out       *int
	}
	if err := json.Unmarshal([]byte(request), &step); err != nil {
		return crash
	}
	switch {
	case step.Out != nil && *step.Out != step.State:
		return `{"next":[]}` + "\n"
	case step.F == "get", step.F == "bid":
		step.In = max(step.In, step.State)
	}
	return fmt.Sprintf(`{"next":[%d]}`+"\n", step.In)
}

func TestAProgramSaysWhatOperationsDo(t *testing.T) {
	// Each history begins with a put of 3 at position 5, and a get that confirms it.
	const (
		namesOldWrite = `"f":"put","in":3,"hints":{"zxid":6} "f":"get","out":3,"hints":{"zxid":6,"mzxid":5}`
		lowBid        = `"f":"bid","in":2,"out":3,"hints":{"zxid":5}`
		touch         = `"f":"touch","in":4,"hints":{"zxid":5}`
		startsAgain   = ` "f":"put","in":1,"hints":{"version":1}`
		restarts      = "key-version:deletes=restart"
	)
	for _, c := range []struct{ fields, oracle, calls, want string }{
		{``, "zookeeper", namesOldWrite, "vacuous+warning"},
		{`,"reads_whole":[]`, "zookeeper", namesOldWrite, "consistent"},
		{`,"reads_whole":["get"]`, "zookeeper", namesOldWrite, "violation"},
		{``, "zookeeper", lowBid, "consistent"},
		{``, "zookeeper", `"f":"bid","in":4,"out":3,"hints":{"zxid":5}`, "violation"},
		{`,"refusable":["bid"]`, "zookeeper", lowBid, "consistent"},
		{`,"refusable":[]`, "zookeeper", lowBid, "violation"},
		{``, "zookeeper", touch, "violation"},
		{`,"unnumbered":["touch"]`, "zookeeper", touch, "consistent"},
		{``, restarts, `"f":"delete"` + startsAgain, "consistent"},
		{`,"deletes":[]`, restarts, `"f":"delete"` + startsAgain, "violation"},
		{``, restarts, `"f":"drop"` + startsAgain, "violation"},
		{`,"deletes":["drop"]`, restarts, `"f":"drop"` + startsAgain, "consistent"},
	} {
		const start = `"f":"put","in":3,"hints":{"zxid":5,"version":5} "f":"get","out":3,"hints":{"zxid":5,"version":5} `
		var lines string
		for i, call := range strings.Fields(start + c.calls) {
			lines += fmt.Sprintf(`{"process":0,%s,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", call, 2*i, 2*i+1)
		}
		f := fake{description: `{"name":"m","initial":9,"reads":["get"]` + c.fields + `}`, step: highestBid}
		result, err := f.check(t, lines, pipeline.Options{Oracles: []string{c.oracle}})
		if err != nil {
			t.Fatal(err)
		}
		got := result.Kind.String()
		if len(result.Report.WarningLines()) > 0 {
			got += "+warning"
		}
		if got != c.want {
			t.Errorf("%+v: got %s %v", c, got, result.Report.WarningLines())
		}
	}
}

func TestEffectsThatMakeNoSenseAreRefused(t *testing.T) {
	for fields, want := range map[string]string{
		`"deletes":["drop"]`:                   `needs "reads"`,
		`"reads":[],"deletes":"drop"`:          `"deletes" must be a list`,
		`"reads":[],"reads_whole":["get"]`:     `which "reads" lacks`,
		`"reads":["get"],"unnumbered":["get"]`: `are for writes`,
	} {
		_, err := parseDescription([]byte(`{"name":"m","initial":0,` + fields + `}`))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", fields, err)
		}
	}
}
