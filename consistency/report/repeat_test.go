package report

import (
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

func TestSuggestedExpiryReplacesTheGivenOne(t *testing.T) {
	h, err := history.ReadNative("-", strings.NewReader(`{"pinyon":"history","version":1}
{"process":0,"f":"read","out":7,"invoke":1,"return":2,"outcome":"ok"}
`))
	if err != nil {
		t.Fatal(err)
	}
	register, _ := models.Lookup("register")
	in := &Input{
		Repeat:  "pinyon check 'a --pending-expires b' --pending-expires 512ms --budget 3s",
		Verdict: &spec.Verdict{Kind: spec.Consistent, LateWrite: &spec.Suspect{Limit: 32 * time.Millisecond}},
	}
	if in.Subject, err = register.Bind(h, models.Options{}); err != nil {
		t.Fatal(err)
	}
	const want = "pinyon check 'a --pending-expires b' --budget 3s --pending-expires 32ms"
	if got := in.suspectNotice(); !strings.HasSuffix(got, want) {
		t.Errorf("got %s", got)
	}
}

func TestKeysHaveQuotesOnlyWhereNeeded(t *testing.T) {
	for label, want := range map[string]string{
		`k0`:     `k0`,
		`12`:     `12`,
		`:a`:     `:a`,
		`"12A"`:  `12A`,
		`"12"`:   `'"12"'`,
		`"1e5"`:  `'"1e5"'`,
		`"null"`: `'"null"'`,
		`":a"`:   `'":a"'`,
		`"1+2"`:  `'"1+2"'`,
		`"a b"`:  `'"a b"'`,
		`""`:     `'""'`,
	} {
		if got := keyArgument(label); got != want {
			t.Errorf("the key %s is given as %s, want %s", label, got, want)
		}
	}
}
