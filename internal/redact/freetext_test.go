package redact

import (
	"encoding/json"
	"html"
	"net/url"
	"slices"
	"strings"
	"testing"
)

func TestFreeTextEndsAfterTheNameOfASecret(t *testing.T) {
	for _, start := range []string{
		"Max retries exceeded with url: /kv/x?token=", "login failed (user: app, password: ", "curl -H 'X-Api-Key: ",
		"ALTER ROLE app WITH PASSWORD '", "CREATE USER a IDENTIFIED BY '", "Authorization: ", "Cookie: ", "<password>",
		"user[password]=", "DB_PASS = ", "secret_key_base: ", `setPassword("`, "API key: ", "passwd\t=\t", "token: ",
		`{"accessToken" : "`, "private_key: |\n  ", "('password', '", "/kv?a=1&apikey=", "mysql -p", "a --password ",
	} {
		text := start + "open sesame, and the rest"
		for name, filter := range map[string]func(string) string{"Recorded": Recorded, "Message": Message} {
			got := filter(text)
			if !strings.HasSuffix(got, Mask) || !strings.HasPrefix(start, strings.TrimSuffix(got, Mask)) || filter(got) != got {
				t.Errorf("%s: %q became %q, and then %q", name, text, got, filter(got))
			}
		}
	}
}

func TestFreeTextLosesItsSecretsHoweverItIsEscaped(t *testing.T) {
	inJSON := func(text string) string { quoted, _ := json.Marshal(text); return string(quoted) }
	escapers := []func(string) string{strings.Clone, inJSON, url.QueryEscape, html.EscapeString}
	for _, slash := range []string{`\/`, `\u002f`, "%2F", "&#47;", `\x2F`} {
		escapers = append(escapers, strings.NewReplacer("/", slash).Replace)
	}
	for _, plain := range []string{
		"postgres://app:Zq8vT3mK@db/shop", "redis://:Zq8vT3mK@h", `{"password":"Zq8vT3mK"}`, "/x?token=Zq8vT3mK",
		"wrong password\nZq8vT3mK", "sent\nBearer\tZq8vT3mK", "userPass: Zq8vT3mK",
	} {
		for _, inner := range escapers {
			for _, outer := range escapers {
				text := outer(inner(plain))
				if got := Recorded(text) + " and " + Message(text); strings.Contains(got, "Zq8v") {
					t.Errorf("%s became %s", text, got)
				}
			}
		}
	}
}

func TestOddWordAfterTheNameOfASecretIsHiddenWithoutASeparator(t *testing.T) {
	for _, text := range []string{"the password is Zq8vT3mK", "AUTH ann Zq8vT3mK", "PASSWORD E'Zq8vT3mK'"} {
		if got := Recorded(text); strings.Contains(got, "Zq8v") {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestFreeTextWithoutASecretStays(t *testing.T) {
	for _, text := range []string{
		"password authentication failed for user app", "stale write with token=17", "key: k1 is locked", "bypass: cache",
		"Authorization: ***\nstatus 403", "PGPASSWORD=$PW psql", "wrong password", "GET /v1/secret/data/k1 timed out",
	} {
		if got := Recorded(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestSecretsOfVariables(t *testing.T) {
	for _, variable := range []string{
		"DB_PASS=X", "PASS=X", "DBPASS=X", "db_password=X", "REDIS_PW=X", "SSH_PASSPHRASE=X", "DATABASE_URL=postgres://app:X@db/shop",
		"BROKER=amqp://a:X@h1:1,h2:2", "TOKEN_URL=https://login?client_secret=X", "DSN=host=db password=X", "DSN=app:X@tcp(db)/shop",
	} {
		const secret = "Zq8v#T3%mK"
		if got := inVariables([]string{strings.Replace(variable, "X", secret, 1)}); !slices.Contains(got, secret) {
			t.Errorf("%s has the secrets %q", variable, got)
		}
	}
	harmless := []string{"PWD=/gone", "SSH_ASKPASS=ask", "PASS_COUNT=100", "BYPASS=cache", "DATABASE_URL=postgres://app@db/shop"}
	if got := inVariables(harmless); got != nil {
		t.Errorf("harmless variables have the secrets %q", got)
	}
}

// Whether a note tells of a crash depends on a word of its name.
func TestNameOfANoteKeepsItsOtherWords(t *testing.T) {
	for text, want := range map[string]string{
		"auth: kill": "auth: kill", "ctl --password word kill": "ctl --password *** kill", "pg://t0ken@db kill": "pg://***@db kill",
	} {
		if got := Name(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
