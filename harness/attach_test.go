package harness

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/internal/redact"
)

// cmd/testdata/script/attach.txtar has whole runs.

func TestParseSite(t *testing.T) {
	for text, want := range map[string]string{
		" REDIS://u:sesame@a:1/2?password=sesame\n": "redis://a:1/2",
		"mongodb://u:se,sa@me@a:1,[::1]:2,c/db":     "mongodb://a:1/db mongodb://[::1]:2/db mongodb://c/db",
		"postgres:///db?host=/run/postgresql":       "postgres:///db",
		"redis://u:123/sesame@a":                    "malformed",
		"redis://u:123?sesame@a":                    "malformed",
		"redis://u:123#sesame@a":                    "malformed",
		"redis://a?password=ab#sesame":              "malformed",
		"redis://u:sesame%@a":                       "malformed",
		"redis://u:sesame":                          "malformed",
		"redis://a,":                                "malformed",
		"u:sesame@a":                                "no scheme",
	} {
		site, err := ParseSite([]string{text}, nil)
		got := strings.Join(algo.Map(site.urls, redact.DisplayURL), " ")
		if err == nil && got != want || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "sesame")) {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
	if _, err := ParseSite([]string{"redis://a", "etcd://b"}, nil); err == nil {
		t.Error("two schemes were taken for one store")
	}
}

func TestPublicPartsOfAURL(t *testing.T) {
	for _, test := range []struct {
		variable, url, want string
		whole               bool
	}{
		{"", "redis://ann:sesame@a/2?prefix=x%3A&password=sesame&sig=sesame", "redis://ann@a/2?prefix=x%3A", false},
		{"sesame", "redis://ann@a?prefix=x:", "redis://ann@a?prefix=x:", true},
		{"sesame", "redis://a", "redis://a", true},
		{"", "postgres:///db?host=/run&user=ann", "postgres:///db?host=/run&user=ann", true},
		{"", "etcd://ann@a?cert=c.pem&key=k.pem", "etcd://ann@a?cert=c.pem&key=k.pem", true},
		{"", "nats://sesame@a", "nats://a", false},
		{"", "redis://sesame:@a", "redis://a", false},
		{"", "consul://sesame:@a", "consul://a", false},
		{"other", "consul://sesame@a", "consul://a", false},
		{"other", "consul://a", "consul://a", true},
		{"", "own://a?key=sesame", "own://a", false},
		{"", "s3://sesame:sesame@b/p", "s3://b/p", false},
	} {
		t.Setenv(passwordVariable, test.variable)
		site, err := ParseSite([]string{test.url}, nil)
		must(t, err)
		if urls, _, whole := site.Public(); urls[0] != test.want || whole != test.whole {
			t.Errorf("%s: got %s, %v", test.url, urls[0], whole)
		}
	}
}

func TestSecretsOfASite(t *testing.T) {
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wJalr/K7+MDENG")
	for _, test := range []struct{ url, text, want string }{
		{"nats://sesame-token@a", "bad token xsesame-tokenx", "bad token x***x"},
		{"consul://sesame-token:@a", "bad token sesame-token", "bad token ***"},
		{"postgres://ann@a", `role "ann" is unknown`, `role "ann" is unknown`},
		{"mysql://ann:pinyon@a", "DROP TABLE pinyon_1 as ann:pinyon@tcp(a)", "DROP TABLE pinyon_1 as ann:***@tcp(a)"},
		{"postgres://a?sslpassword=a%20b%24", "a b$ or a+b%24", "*** or ***"},
	} {
		site, err := ParseSite([]string{test.url}, nil)
		must(t, err)
		if got := redact.NewSet(site.secrets()).Hide(redact.Text(test.text)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.url, got, test.want)
		}
	}
	// Learn finds the secrets of the environment by itself.
	site, err := ParseSite([]string{"s3://bucket"}, nil)
	must(t, err)
	redact.Learn(site.secrets()...)
	got := redact.Message("key wJalr%2FK7%2BMDENG at https://a/b?X-Amz-Signature=1 failed")
	if want := "key *** at https://a/b failed"; got != want {
		t.Errorf("s3://bucket: got %q, want %q", got, want)
	}
}

// In a run of the default length every fault gets a turn, one at a time and for as long as it asks.
func TestEveryCommandGetsATurn(t *testing.T) {
	for _, lengths := range [][]time.Duration{{0}, {0, 0, 0, 0, 0, 0, 0, 0}, {time.Minute}, {time.Millisecond, 0, 30 * time.Second}, {time.Hour, 0, 0, 0}} {
		for seed := range uint64(40) {
			c := Config{Target: &program{claim: Claim{Failover: time.Duration(seed%3) * 5 * time.Second}}, Seed: seed}
			for i, d := range lengths {
				c.Commands = append(c.Commands, FaultCommand{Name: string(rune('a' + i)), For: d})
			}
			c.Duration = c.FitDuration(defaultDuration)
			s, err := c.schedule(Topology(1, 1))
			must(t, err)
			if lacks := c.shortfalls(s); len(lacks) > 0 {
				t.Fatalf("%v, seed %d: %q", lengths, seed, lacks)
			}
			for i, step := range s.Steps {
				if want := lengths[step.Name[0]-'a']; want != 0 && step.For != want || i > 0 && step.At <= s.Steps[i-1].End() {
					t.Fatalf("%v, seed %d: %q", lengths, seed, algo.Map(s.Steps, nemesis.DescribeHits))
				}
			}
		}
	}
}

func TestFaultNames(t *testing.T) {
	longest := strings.Repeat("é", 60)
	for name, valid := range map[string]bool{"pause etcd-2.a_b": true, longest: true, longest + "e": false, "-a": false, "a/b": false} {
		_, err := ParseFaults("faults.yaml", []byte("faults:\n  - {name: '"+name+"', start: a, stop: b}\n"))
		if valid != (err == nil) || !valid && !strings.Contains(err.Error(), "at most 60") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestFaultsOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/faults.md")
	must(t, err)
	faults, err := ParseFaults("faults.yaml", regexp.MustCompile("(?m)^faults:[^`]*").Find(page))
	must(t, err)
	if len(faults) != 2 || faults[0].Stop != "docker unpause etcd2" || faults[1].For != 20*time.Second || faults[1].Verify == "" {
		t.Errorf("got %+v", faults)
	}
}
