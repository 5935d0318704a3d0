package redact

import (
	"net/url"
	"strings"
	"testing"
)

func TestScrubberHidesWhatSecretsFinds(t *testing.T) {
	store := &url.URL{Scheme: "redis", User: url.UserPassword("u", "open sesame"), Host: "h", RawQuery: "token=abc"}
	scrub := Scrubber(Secrets([]*url.URL{store}, []string{"DB_PASSWORD=hunter22", "DB_NAME=orders"}))
	for text, want := range map[string]string{
		"cannot reach " + store.String() + " now": "cannot reach redis://h now",
		"open sesame, open+sesame, open%20sesame": "***, ***, ***",
		"hunter22 is wrong for orders":            "*** is wrong for orders",
		"abc is short, so abcd stays":             "*** is short, so abcd stays",
	} {
		if got := scrub(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestSecretsAreHiddenInJSONAndAfterAFlag(t *testing.T) {
	secrets := NewSet([]string{"hunter2", "p&ssw0rd<1"})
	hidden := secrets.Hide(`+ mysql -phunter2 {"password":"p\u0026ssw0rd\u003c1"}`)
	if strings.Contains(hidden, "hunter2") || strings.Contains(hidden, "ssw0rd") {
		t.Errorf("a secret is left in %q", hidden)
	}
}
