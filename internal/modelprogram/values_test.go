package modelprogram

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
)

func TestValuesAreSentAsRecorded(t *testing.T) {
	for _, value := range []string{
		`{"$inc":{"n":1}}`,
		`{"$set":{"_id":{"$oid":"a"}}}`,
		`{"$map":{"$ref":"a"}}`,
		`[1,{"a":{"$not":{"$in":[{"$":null}]}}}]`,
		`{"$inc":1,"$mul":{"$numberLong":"2"}}`,
		`{"$map":[["$inc",1]],"b":2}`,
		`{"$map":[["$inc"]],"b":2}`,
		`"{\"$map\":[[\"$inc\",1]]}"`,
		`{"\u2028":"a\u0085b\u2028c\u2029"}`,
		// These are values of EDN.
		`{"$set":[{"$oid":"a"}]}`,
		`{"$map":[["$kw","a"]]}`,
		`{"$map":[["$kw",1]]}`,
		`{"$map":[["$inc",1],[{"$kw":"a"},{"$oid":"a"}]]}`,
	} {
		f := fake{description: `{"name":"m","initial":0,"keys":"shared"}`, step: replies(`{"next":[0]}` + "\n")}
		fields := fmt.Sprintf(`"f":"get","key":%[1]s,"in":%[1]s,"out":%[1]s`, value)
		lines := strings.Replace(oneGet, `"f":"get","out":0`, fields, 1)
		_, err := f.check(t, lines, startingFrom(value))
		if want := `{"call":"step","state":` + value + "," + fields + "}"; err != nil || !slices.Contains(f.requests, want) {
			t.Errorf("got %s, %v\nwant %s", f.requests, err, want)
		}
	}
}

func TestOnlyInitialKeyMayStartWithADollar(t *testing.T) {
	f := fake{description: `{"name":"m","initial":{},"keys":"on-demand"}`, step: func(request string) string {
		if strings.Contains(request, `"state":{"$a":{"$b":1}}`) {
			return `{"next":[{}]}` + "\n"
		}
		return `{"need":["$a"]}` + "\n"
	}}
	o := startingFrom(`{"$a":{"$b":1}}`)
	o.Allow = []string{"nothing-changed"}
	if r, err := f.check(t, oneGet, o); err != nil || r.Kind != spec.Consistent {
		t.Errorf("got %v, %v", r, err)
	}
}

// Proofs hold a digest of this text.
func TestTextOfACallKeepsWrappedFields(t *testing.T) {
	got := text(call{F: "update", in: history.ParseLabel(`{"$inc":1}`)}, &completion{})
	if want := `update {"$map":[["$inc",1]]}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func startingFrom(state string) pipeline.Options {
	return pipeline.Options{Init: history.ParseLabel(state)}
}
