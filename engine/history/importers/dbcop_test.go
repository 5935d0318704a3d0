package importers

import (
	"strings"
	"testing"

	"pinyon/internal/testkit/compare"
)

func TestDbcop(t *testing.T) {
	const current = `[[], [{"events":[{"Read":{"variable":4,"version":null}},{"Write":{"variable":4,"version":1}}],"committed":true}],
		[{"events":[{"Write":{"variable":4,"version":2}}],"committed":false}]]`
	const older = `[[], [{"events":[{"write":false,"variable":4,"value":0,"success":true},{"write":true,"variable":4,"value":1,"success":true}],"success":true}],
		[{"events":[{"write":true,"variable":4,"value":2,"success":true},{"write":true,"variable":5,"value":3,"success":false}],"success":false}]]`
	for _, text := range []string{current, older, `{"params":{"id":0},"info":"run","data":` + current + "}\n"} {
		h, rep, err := load(text, Options{})
		if err != nil {
			t.Fatal(err)
		}
		got := compare.Show(h)
		if rep.Format != "dbcop" || rep.Timed || h.Len() != 2 ||
			!strings.Contains(got, `= [["r",4,null],["w",4,1]] ok`) || !strings.Contains(got, `2 txn([["w",4,2]]) fail`) {
			t.Errorf("%s was read as %s:\n%s", text, rep.Format, got)
		}
		detour(t, text, Options{})
	}
}

func TestOtherNestedJSONIsNotCalledEDN(t *testing.T) {
	for text, want := range map[string]string{
		`[[{"op":"read","key":1}]]`:                         "JSON, but not in a known format",
		`[[0,"invoke","read",null],[0,"ok","read",1]]`:      "JSON, but not in a known format",
		"[[\"w\",1,2]]\n[[\"r\",1,2]]\n":                    "JSON, but not in a known format",
		`[[{"events":[{"Scan":{}}],"committed":true}]]`:     "invalid event",
		`[{},{"op":"read"}]`:                                "JSON, but not in a known format",
		`[[{"events":[]}]]`:                                 `true or false for "committed"`,
		`[[{"events":[],"committed":true}`:                  "expected ',' or ']'",
		`[[{"events":[],"committed":true}]] [{"more":1}]`:   "unexpected text",
		`{"run":{"data":[[{"events":[],"success":true}]]}}`: `no field "data"`,
	} {
		if _, _, err := load(text, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
