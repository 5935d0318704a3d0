package harness

import (
	"strings"
	"testing"

	"pinyon/internal/redact"
)

func TestMisplacedSecretsAreRefusedAndHidden(t *testing.T) {
	for _, rest := range []string{
		"u@host/d;password=sesame",
		"u@host/d;user=u;PWD=sesame;ssl=true",
		"u@host/d;key=sesame",
		"u@host/d&password=sesame",
		"u@host/d/password=sesame",
		"u@host/d:password=sesame",
		"u@host/d password=sesame",
		"u@host/d sslmode=disable password=sesame",
		"u@host/d%3Bpassword%3Dsesame",
		"u@host/d%3Fpassword=sesame",
		"u@host/d;password=open@sesame",
		"u@host/d?password=open@sesame",
		"u@host/d?sslmode=disable;password=sesame",
		"u@host/d?sslmode=disable?password=sesame",
		"u@host/d?user=u,password=sesame",
		"u@host/d?dbname=d%20password%3Dsesame",
		"u;password=sesame@host/d",
		"host;password=sesame",
		"host:1;password=sesame",
		"host:1,password=sesame,ssl=true",
	} {
		for _, scheme := range []string{"mysql", "postgres", "redis", "mongodb", "etcd", "nats", "zookeeper", "s3", "own"} {
			text := scheme + "://" + rest
			_, asURL := ParseSite([]string{text}, nil)
			_, asEndpoint := ParseSite([]string{"s3://bucket"}, []string{text})
			for _, err := range []error{asURL, asEndpoint} {
				if err == nil || strings.Contains(err.Error(), "sesame") {
					t.Errorf("%s: got the error %v", text, err)
				}
			}
			if got := redact.Strict("cannot open " + text + " today"); strings.Contains(got, "sesame") || !strings.HasSuffix(got, " today") {
				t.Errorf("%s is shown as %q", text, got)
			}
		}
	}
}

func TestOrdinaryURLsAreKept(t *testing.T) {
	for _, text := range []string{"s3://bucket/date=2026/tmp", "mysql://host/passwords", "redis://a:1,b:2/0"} {
		sentence := "cannot attach to " + text + "; give --option writable=n1"
		if _, err := ParseSite([]string{text}, nil); err != nil || redact.Strict(sentence) != sentence {
			t.Errorf("%s: %v, shown as %q", text, err, redact.Strict(sentence))
		}
	}
	for _, text := range []string{"postgres://u@h/d?options=-c%20search_path%3Ds", "redis://u:a;password=b@h"} {
		if _, err := ParseSite([]string{text}, nil); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAPathThatTheStoreDoesNotTakeIsHidden(t *testing.T) {
	for _, text := range []string{"redis://h:1/sesame", "REDISS://u@h:1/0/sesame", "redis://h:1/123456", "etcd://h:1/sesame",
		"consul://h:1/sesame",
		"nats://h:1/open.sesame?replicas=1"} {
		site, err := ParseSite([]string{text}, nil)
		if err != nil {
			t.Fatal(err)
		}
		public, _, whole := site.Public()
		for _, got := range []string{redact.DisplayURL(site.urls[0]), public[0], redact.Strict("cannot attach to " + text + ": no")} {
			if whole || strings.Contains(got, "sesame") || strings.Contains(got, "123456") || !strings.Contains(got, "h:1") {
				t.Errorf("%s is shown as %q, whole: %v", text, got, whole)
			}
		}
	}
}
