package main

import (
	"encoding/xml"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// keyLimit allows one write per second to a key.
type keyLimit struct {
	status int
	code   string
	// harsh also counts the requests of a multipart upload, and attempts that were throttled.
	harsh bool

	mutex     sync.Mutex
	lastWrite map[string]time.Time
}

func (l *keyLimit) admits(r *http.Request) bool {
	query := r.URL.Query()
	isUploading := query.Has("uploads") || query.Has("uploadId") && r.Method != "POST"
	if r.Method == "GET" || isUploading && !l.harsh {
		return true
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	admitted := time.Since(l.lastWrite[r.URL.Path]) >= time.Second
	if admitted || l.harsh && !isUploading {
		l.lastWrite[r.URL.Path] = time.Now()
	}
	return admitted
}

func (l *keyLimit) serve(next http.Handler) *httptest.Server {
	l.lastWrite = map[string]time.Time{}
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if l.admits(r) {
			next.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(l.status)
		_ = xml.NewEncoder(w).Encode(refusal{Code: l.code})
	}))
}

// Package probe has quick forms of this test, in simulated time.
func TestOneWritePerSecondLeavesNothingUntested(t *testing.T) {
	effort.Slow(t) // each probe waits for a minute
	for name, limit := range map[string]*keyLimit{
		"429":      {status: 429, code: "TooManyRequests"},
		"SlowDown": {status: 503, code: "SlowDown"},
		"harsh":    {status: 429, code: "SlowDown", harsh: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			endpoint := serve(t, &server{}, limit.serve).URL
			found := probe(t, endpoint, "s3://b", 0, "--duration", *duration, "--rate", "200", "--timeout", "10s")
			if len(found) > 0 {
				t.Errorf("not held: %v", found)
			}
		})
	}
}

// This test only looks at URLs and signatures. It sends nothing.
func TestAmazonsOtherEndpoints(t *testing.T) {
	for _, c := range []struct{ bucket, region, url, service string }{
		{"b", "cn-north-1", "https://b.s3.cn-north-1.amazonaws.com.cn/k", "s3"},
		{"a.b", "cn-northwest-1", "https://s3.cn-northwest-1.amazonaws.com.cn/a.b/k", "s3"},
		{"b", "us-gov-west-1", "https://b.s3.us-gov-west-1.amazonaws.com/k", "s3"},
		{"b", "eusc-de-east-1", "https://b.s3.eusc-de-east-1.amazonaws.eu/k", "s3"},
		{"a--b--usw2-az1--x-s3", "us-west-2", "https://a--b--usw2-az1--x-s3.s3express-usw2-az1.us-west-2.amazonaws.com/k", "s3express"},
	} {
		t.Setenv("AWS_REGION", c.region)
		t.Setenv("AWS_ACCESS_KEY_ID", keyID)
		t.Setenv("AWS_SECRET_ACCESS_KEY", secret)
		s := &store{bucket: c.bucket}
		if err := s.configure(adapter.Config{}, nil); err != nil {
			t.Fatal(err)
		}
		client, err := s.dial("s3://" + c.bucket) // it connects only when it sends
		if err != nil {
			t.Fatal(err)
		}
		signed, err := client.sign(t.Context(), request{method: "GET", key: "k"})
		if err != nil {
			t.Fatal(err)
		}
		scope := "/" + c.region + "/" + c.service + "/"
		if signature := signed.Header.Get("Authorization"); signed.URL.String() != c.url || !strings.Contains(signature, scope) {
			t.Errorf("%+v: got %s, signed as %s", c, signed.URL, signature)
		}
	}
}
