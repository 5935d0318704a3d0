package harness

import (
	"encoding/json"
	"strings"
	"testing"

	"pinyon/harness/adapter"
)

func TestClaimsAboutFaultsAreValidated(t *testing.T) {
	for fields, want := range map[string]string{
		`"actions":[{"name":"compact"}],"survives":["power"],"moments":["a+"],"files":["snap/*"]`: "",

		`"actions":[{"name":"Compact"}]`:        `actions: invalid name "Compact"`,
		`"actions":[{"name":"a"},{"name":"a"}]`: "a is listed twice",
		`"actions":[{"name":"halves"}]`:         "halves is the name of a built-in fault",
		`"actions":[{"name":"swarm"}]`:          "swarm is the name of a built-in fault",
		`"actions":[{"name":"truncate"}]`:       "truncate is the name of a built-in fault",
		`"actions":[{"name":"disk-full"}]`:      "", // a release without this fault accepted it
		`"actions":[{"name":"add-member"}]`:     "list both or neither",
		`"survives":["bitflip"]`:                `survives: unknown fault "bitflip"`,
		`"moments":["("]`:                       "moments: error parsing regexp",
		`"log_errors":["a|"]`:                   "matches even an empty line",
		`"files":["[a"]`:                        "files: invalid pattern",
		`"files":["../*"]`:                      "files: invalid pattern",
		`"recover_ms":-1`:                       "recover_ms is -1",

		`"options":[{"name":"o","values":["a"],"vary":["b"]}]`: `vary: invalid value "b" for option o`,
	} {
		var sent adapter.Claim
		must(t, json.Unmarshal([]byte(`{"name":"s","model":"kv","ops":["get","put"],`+fields+"}"), &sent))
		_, err := claimOf(sent, "")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", fields, err, want)
		}
	}
}
