package redact

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestSetHidesWhatSecretsFinds(t *testing.T) {
	store := &url.URL{Scheme: "redis", User: url.UserPassword("u", "open sesame"), Host: "h", RawQuery: "token=abc"}
	dir := t.TempDir()
	env := []string{"DB_PASSWORD=hunter22", "DB_NAME=orders", "SSH_KEY=" + dir, "TOKEN_URL=https://login"}
	secrets := NewSet(Secrets([]*url.URL{store}, env))
	for text, want := range map[string]string{
		"cannot reach " + store.String() + " now": "cannot reach redis://h now",
		"open sesame, open+sesame, open%20sesame": "***, ***, ***",
		"hunter22 is wrong for orders":            "*** is wrong for orders",
		"abc is short, so abcd stays":             "*** is short, so abcd stays",
		"Basic dTpvcGVuIHNlc2FtZQ==":              "Basic ***",
		"https://db is in " + dir:                 "https://db is in " + dir,
	} {
		if got := secrets.Hide(Text(text)); got != want {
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

// eachByte returns an escaper that writes every byte in a format.
func eachByte(format string) func(string) string {
	return func(text string) (escaped string) {
		for _, b := range []byte(text) {
			escaped += fmt.Sprintf(format, b)
		}
		return escaped
	}
}

func withoutEnds(quoted string) string { return quoted[1 : len(quoted)-1] }

// escapers are the ways in which programs escape text.
var escapers = map[string]func(string) string{
	"not at all": strings.Clone,
	"Go":         func(text string) string { return withoutEnds(strconv.QuoteToASCII(text)) },
	"JSON": func(text string) string {
		quoted, _ := json.Marshal(text)
		return strings.ReplaceAll(withoutEnds(string(quoted)), "/", `\/`)
	},
	"UTF-16": func(text string) (escaped string) {
		for _, unit := range utf16.Encode([]rune(text)) {
			escaped += fmt.Sprintf(`\u%04x`, unit)
		}
		return escaped
	},
	"path":        url.PathEscape,
	"percent":     eachByte("%%%02x"),
	"C":           eachByte(`\x%02X`),
	"octal":       eachByte(`\%03o`),
	"HTML":        html.EscapeString,
	"entities":    strings.NewReplacer("&", "&amp;", "/", "&sol;", "+", "&#x2b;", "é", "&eacute;").Replace,
	"shell":       strings.NewReplacer("'", `'\''`).Replace,
	"shell word":  strings.NewReplacer(" ", `\ `, "&", `\&`, `\`, `\\`, "'", `\'`).Replace,
	"SQL or YAML": strings.NewReplacer("'", "''").Replace,
}

func TestEscapedSecretsAreHidden(t *testing.T) {
	for _, secret := range []string{"Zq8vT3mK/xW5nR7+pL2dF9=", `a'b"c\d &<é>/😀+z`, `50%41&amp;\nrest`, "a/b+c"} {
		secrets := NewSet([]string{secret})
		for first, inner := range escapers {
			for second, outer := range escapers {
				text := "(" + outer(inner(secret)) + ")"
				if got := secrets.Hide(text); got != "(***)" {
					t.Errorf("escaped as %s and then as %s, %s became %s", first, second, text, got)
				}
			}
		}
	}
}

func TestEncodedSecretsAreHidden(t *testing.T) {
	const secret = "Zq8v>3mK/x?5nR7+pL~dF9hB4sY=" // the two alphabets of base64 differ on it
	secrets := NewSet([]string{secret})
	for _, text := range []string{fmt.Sprintf("%x", secret), fmt.Sprintf("%X", secret[3:11])} {
		if got := secrets.Hide(text); got != Mask {
			t.Errorf("%s became %s", text, got)
		}
	}
	for _, alphabet := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		for start := range len(secret) - 7 {
			for _, before := range []string{"", "a", "ab"} {
				text := url.QueryEscape(alphabet.EncodeToString([]byte(before + secret[start:start+8] + "!")))
				// What remains of the encoded text is its ends, which the bytes around the fragment affect.
				if got := secrets.Hide(text); len(got) > len("abc***de%2B") || !strings.Contains(got, Mask) {
					t.Errorf("%s became %s", text, got)
				}
			}
		}
	}
}

// Without escapes, exactly the bytes that lie in some eight bytes of the secret are hidden.
func TestFragmentsAgainstANaiveSearch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(length int) string {
		text := make([]byte, length)
		for i := range text {
			text[i] = "#!"[random.IntN(2)]
		}
		return string(text)
	}
	for range 500 {
		secret := draw(8 + random.IntN(20))
		text := draw(random.IntN(100))
		marked := []byte(text)
		for i := 0; i+8 <= len(text); i++ {
			if strings.Contains(secret, text[i:i+8]) {
				copy(marked[i:], "********")
			}
		}
		marked = slices.CompactFunc(marked, func(a, b byte) bool { return a == '*' && b == '*' })
		want := strings.ReplaceAll(string(marked), "*", Mask)
		if got := NewSet([]string{secret}).Hide(text); got != want {
			t.Fatalf("with the secret %s, %s became %s, want %s", secret, text, got, want)
		}
	}
}

func TestOwnTextKeepsWhatMayBeACoincidence(t *testing.T) {
	Learn("postgres", "1", "hunter2", "opensesame", "my-cassandra-pw")
	for text, want := range map[string]string{
		"pinyon-postgres --nodes 1 --db cassandra":  "pinyon-postgres --nodes 1 --db cassandra",
		"model -p hunter2 --key=opensesame":         "model -p *** --key=***",
		"redis://u:unknown@h/?db=2&token=t&pwd=p x": "redis://u:***@h/?db=2&token=***&pwd=*** x",
		"redis://u:${DB_PW}@h?token=$TOKEN":         "redis://u:${DB_PW}@h?token=$TOKEN",
	} {
		if got := Own(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
	if got := Message("role postgres failed 1 of 10 times"); got != "role *** failed *** of 10 times" {
		t.Errorf("a quotation became %q", got)
	}
}

// A value that only its variable's name makes a secret may share harmless parts with flags, messages and results.
func TestOnlyTheWholeOfAGuessedSecretIsDistinctive(t *testing.T) {
	const key = `{"project":"acme-prod-4711","key":"Zq8vT3mK/xW5nR7+"}`
	secrets := newSet([]string{"9f86d081884c7d659a2feaa0c55ad015"}, []string{key, "pinyon_2025"})
	for text, want := range map[string]bool{
		"--option project=acme-prod-4711": false,
		"the prefix pinyon_20261229":      false,
		"model --password pinyon_2025":    true,
		"key=" + url.QueryEscape(key):     true,
		"token 9f86d081...":               true, // a part of a stated secret

		base64.StdEncoding.EncodeToString([]byte("x" + key + "y")): true,
	} {
		if got := len(secrets.findDistinctive(text)) > 0; got != want {
			t.Errorf("%q has a distinctive match: got %v, want %v", text, got, want)
		}
		if !strings.Contains(secrets.Hide(text), Mask) {
			t.Errorf("nothing is hidden in the quotation %q", text)
		}
	}
}

func FuzzHide(f *testing.F) {
	f.Add("Zq8vT3mK/é", `\ud83d\u %5a&#113;8vT3mK\\/\xc3\251 '\'' &; \`)
	f.Fuzz(func(t *testing.T, secret, text string) {
		hidden := NewSet([]string{secret}).Hide(text + secret + text)
		// A secret with an asterisk may match the mask.
		if secret = strings.TrimSpace(secret); len(secret) >= 8 && !strings.Contains(secret, "*") &&
			strings.Contains(hidden, secret) {
			t.Errorf("%q is left in %q", secret, hidden)
		}
	})
}

func BenchmarkLog(b *testing.B) {
	Learn("Zq8vT3mK/xW5nR7+pL2dF9hB4sY=", "hunter2", "wJalrXUtnFEMI/K7MDENG/bPxRfiCY")
	for name, line := range map[string]string{
		"plain":   "2026-01-02T15:04:05.123Z INFO raft: node n2 became the leader in term 17 after 3 elections\n",
		"escaped": `{"level":"warn","error":"rpc: desc = \"dial tcp 10.0.0.2:2380\"\n","path":"/v3/a%2Fb"}` + "\n",
	} {
		b.Run(name, func(b *testing.B) {
			lines := strings.Repeat(line, 700)
			b.SetBytes(int64(len(lines)))
			for b.Loop() {
				Log(lines)
			}
		})
	}
}
