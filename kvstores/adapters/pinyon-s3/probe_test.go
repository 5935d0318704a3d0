package main

// These tests run the command pinyon, with this test program as its adapter. Each names an
// endpoint on loopback that it has started itself.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"pinyon/harness/adapter"
)

const keyID, secret = "AKIDPINYONTEST", "a-secret-that-nothing-may-show"

var scratch string

func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] == "adapter" {
		main()
		return
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			os.Unsetenv(name)
		}
	}
	scratch, _ = os.MkdirTemp("", "pinyon-s3")
	defer os.RemoveAll(scratch)
	m.Run()
}

// program is $PINYON, or else built from this clone.
var program = sync.OnceValues(func() (string, error) {
	if path := os.Getenv("PINYON"); path != "" {
		return path, nil
	}
	path := filepath.Join(scratch, "pinyon.exe")
	if out, err := exec.Command("go", "build", "-C", "../../..", "-buildvcs=false", "-o", path, "./cmd/pinyon").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return path, nil
})

// call is one of pinyon.
type call struct {
	*exec.Cmd
	stdout, stderr bytes.Buffer
	runs           string
}

func command(t *testing.T, args ...string) *call {
	path, err := program()
	if err != nil {
		t.Fatal(err)
	}
	c := &call{Cmd: exec.Command(path, args...)}
	c.Stdout, c.Stderr = &c.stdout, &c.stderr
	c.Env = append(os.Environ(), "AWS_ACCESS_KEY_ID="+keyID, "AWS_SECRET_ACCESS_KEY="+secret)
	return c
}

// against is a probe or a run. Without a --duration, a probe tests each guarantee just enough.
func against(t *testing.T, endpoint string, args ...string) *call {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	runs := t.TempDir()
	c := command(t, slices.Concat(args[:1], []string{"--endpoint", endpoint, "--target", "'" + self + "' adapter", "--out", runs,
		"--duration", "1ms", "--rate", "5000", "--timeout", "1m"}, args[1:])...)
	c.runs = runs
	return c
}

func (c *call) status() int {
	_ = c.Run()
	return c.ProcessState.ExitCode()
}

type finding struct{ Name, State, Detail, Counterexample, Explanation string }

// probe returns the findings that are not held, having checked each counterexample again.
func probe(t *testing.T, endpoint, url string, status int, flags ...string) map[string]finding {
	t.Helper()
	c := against(t, endpoint, append([]string{"probe", url, "--json"}, flags...)...)
	var report struct{ Guarantees []finding }
	if got := c.status(); got != status || json.Unmarshal(c.stdout.Bytes(), &report) != nil || len(report.Guarantees) < 14 {
		t.Fatalf("exit status %d, want %d\n%s%s", got, status, &c.stderr, &c.stdout)
	}
	dirs, _ := filepath.Glob(filepath.Join(c.runs, "*-seed*"))
	found := map[string]finding{}
	for _, f := range report.Guarantees {
		if f.State != "held" {
			found[f.Name] = f
		}
		if f.State == "broken" && command(t, "check", filepath.Join(dirs[0], f.Counterexample)).status() != 1 {
			t.Errorf("pinyon check does not convict %s", f.Counterexample)
		}
		if text, _ := os.ReadFile(filepath.Join(dirs[0], f.Counterexample)); strings.Contains(string(text)+f.Explanation, "staleness") {
			t.Errorf("%s speaks of a bound that nobody asked for:\n%s%s", f.Name, text, f.Explanation)
		}
	}
	c.showsNoSecret(t)
	return found
}

func (c *call) showsNoSecret(t *testing.T) {
	all := slices.Concat(c.stdout.Bytes(), c.stderr.Bytes())
	_ = filepath.WalkDir(c.runs, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path)
		all = append(all, text...)
		return nil
	})
	if bytes.Contains(all, []byte(secret)) || bytes.Contains(all, []byte(keyID)) {
		t.Error("a key was written or printed")
	}
}

// serve starts s with somebody else's object and upload, which are all that may be left.
func serve(t *testing.T, s *server, through func(http.Handler) *httptest.Server) *httptest.Server {
	s.objects = map[string][]*version{"a b/theirs": {{id: "0", body: []byte("theirs")}}}
	s.uploads = map[string]*upload{"0": {key: "a b/theirs"}}
	before, listener := s.holds(), through(s)
	t.Cleanup(func() {
		listener.Close()
		if after := s.holds(); !slices.Equal(after, before) {
			t.Errorf("the bucket held %q, and now holds %.300q", before, strings.Join(after, ", "))
		}
	})
	return listener
}

func TestEachFaultIsConvictedByName(t *testing.T) {
	const ignored, racy, unsupported = "broken: silently ignored", "broken: racy", "unsupported: 501"
	for name, c := range map[string]struct {
		server *server
		status int
		want   map[string]string // how each that is not held begins
	}{
		"no fault":                {&server{}, 0, nil},
		"applies and answers 500": {&server{answers500: true, versioned: true}, 0, nil},
		"ignores If-Match":        {&server{ignoresIfMatch: true}, 1, map[string]string{"if-match": ignored, "multipart-if-match": ignored, "conditional-delete": ignored}},
		"races on create":         {&server{racesOnCreate: true}, 1, map[string]string{"create-if-absent": racy, "multipart-create-if-absent": racy}},
		"two rarer faults":        {&server{racesOnDelete: true, pagesByPosition: true}, 1, map[string]string{"conditional-delete": racy, "list-paging": "broken"}},
		"tears bodies":            {&server{tearsBodies: true}, 1, map[string]string{"whole-bodies": "broken: torn body", "read-during-write": "broken: torn body", "linearizable": "broken: torn body"}},
		"lists late":              {&server{listsLate: true}, 1, map[string]string{"list-after-write": "broken", "list-paging": "untested"}},
		"reads stale": {&server{readsStale: true}, 1, map[string]string{"read-after-write": "broken: stale read", "read-after-overwrite": "broken: stale read",
			"read-after-delete": "broken: stale read", "read-during-write": "broken", "linearizable": "broken", "multipart": "untested"}},
		"lacks conditions and pages": {&server{lacksFeatures: true}, 0, map[string]string{"list-paging": "unsupported", "create-if-absent": unsupported, "if-match": unsupported,
			"conditional-delete": unsupported, "multipart-create-if-absent": unsupported, "multipart-if-match": unsupported}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			found := probe(t, serve(t, c.server, httptest.NewServer).URL, "s3://b/a b", c.status)
			for _, name := range slices.Concat(slices.Collect(maps.Keys(found)), slices.Collect(maps.Keys(c.want))) {
				want := cmp.Or(c.want[name], "held")
				if got := cmp.Or(found[name].State, "held") + ": " + found[name].Detail; !strings.HasPrefix(got, want) {
					t.Errorf("%s is %s, want %s", name, got, want)
				}
			}
		})
	}
}

func TestRun(t *testing.T) {
	t.Parallel()
	for status, s := range []*server{{answers500: true}, {readsStale: true}} {
		endpoint := serve(t, s, httptest.NewServer).URL
		c := against(t, endpoint, "run", "--url", "s3://b/a b/", "--endpoint", endpoint, "--duration", "1m", "--ops", "200")
		if got := c.status(); got != status {
			t.Errorf("exit status %d, want %d\n%s%s", got, status, &c.stderr, &c.stdout)
		}
		c.showsNoSecret(t)
	}
}

func TestInterruptLeavesNothing(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it has no such signal")
	}
	t.Parallel()
	process := make(chan *os.Process, 1)
	interrupt := sync.OnceFunc(func() { _ = (<-process).Signal(os.Interrupt) })
	listener := serve(t, &server{versioned: true}, func(s http.Handler) *httptest.Server {
		return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("partNumber") && strings.Contains(r.URL.Path, "if-absent") {
				interrupt()
			}
			s.ServeHTTP(w, r)
		}))
	})
	c := against(t, listener.URL, "probe", "s3://b")
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	process <- c.Process
	_ = c.Wait()
	if status := c.ProcessState.ExitCode(); status != 2 || !strings.Contains(c.stdout.String(), "untested  interrupted") {
		t.Errorf("exit status %d\n%s%s", status, &c.stderr, &c.stdout)
	}
}

func TestBadAccessIsNoVerdict(t *testing.T) {
	t.Parallel()
	var followed atomic.Bool
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { followed.Store(true) }))
	defer elsewhere.Close()
	redirect := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusTemporaryRedirect))
	defer redirect.Close()
	for want, at := range map[string][2]string{
		"404 NoSuchBucket":           {serve(t, &server{}, httptest.NewServer).URL, "s3://other"},
		"PUT in the bucket":          {serve(t, &server{forbids: "PUT"}, httptest.NewServer).URL, "s3://b"},
		"DELETE in the bucket":       {serve(t, &server{forbids: "DELETE"}, httptest.NewServer).URL, "s3://b"},
		"AWS_CA_BUNDLE":              {serve(t, &server{}, httptest.NewTLSServer).URL, "s3://b"},
		"redirects are not followed": {redirect.URL, "s3://b"},
	} {
		c := against(t, at[0], "probe", at[1])
		c.Env = append(c.Env, "HTTP_PROXY="+elsewhere.URL, "HTTPS_PROXY="+elsewhere.URL)
		if got := c.status(); got != 70 || c.stdout.Len() > 0 || !strings.Contains(c.stderr.String(), want) || strings.Contains(c.stderr.String(), "by hand") {
			t.Errorf("exit status %d, want 70 and %q\n%s%s", got, want, &c.stderr, &c.stdout)
		}
	}
	if followed.Load() {
		t.Error("a server was contacted that was not named")
	}
}

func TestUnsignedOverTLS(t *testing.T) {
	t.Parallel()
	listener := serve(t, &server{}, func(s http.Handler) *httptest.Server {
		return httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "" {
				t.Error("a request was signed")
			}
			s.ServeHTTP(w, r)
		}))
	})
	bundle := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: listener.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	c := against(t, listener.URL, "run", "--url", "s3://b", "--duration", "1m", "--ops", "50")
	c.Env = append(os.Environ(), "AWS_CA_BUNDLE="+bundle)
	if got := c.status(); got != 0 {
		t.Errorf("exit status %d\n%s%s", got, &c.stderr, &c.stdout)
	}
}

// TestWhereRequestsWouldGo only looks at the URL, and sends nothing.
func TestWhereRequestsWouldGo(t *testing.T) {
	for _, c := range []struct{ url, node, region, variable, addressing, want string }{
		{"s3://b/p", "s3://b/p", "", "", "auto", "https://b.s3.us-east-1.amazonaws.com"},
		{"s3://a.b", "s3://a.b", "eu-west-1", "", "auto", "https://s3.eu-west-1.amazonaws.com/a.b"},
		{"s3://b", "s3://b", "", "http://127.0.0.1:9", "auto", "http://127.0.0.1:9/b"},
		{"s3://b", "https://s3.example/", "", "http://127.0.0.1:9", "auto", "https://s3.example/b"},
		{"s3://b", "https://s3.example", "", "", "host", "https://b.s3.example"},
		{"s3://b", "s3://b", "example.org/", "", "auto", ""},
		{"s3://b", "ftp://s3.example", "", "", "auto", ""},
	} {
		t.Setenv("AWS_REGION", c.region)
		t.Setenv("AWS_ENDPOINT_URL", c.variable)
		s := new(store)
		if err := cmp.Or(s.configure(adapter.Config{Options: map[string]string{"bucket": c.addressing}}, nil), s.setBucketAndPrefix(adapter.Site{URL: c.url})); err != nil {
			t.Fatal(err)
		}
		if u, err := s.bucketAt(c.node); (err != nil) != (c.want == "") || err == nil && u.String() != c.want {
			t.Errorf("%+v: got %v, %v", c, u, err)
		}
	}
}

func TestOnlyProofMakesAFailure(t *testing.T) {
	for status, want := range map[int]string{200: "ok true", 412: "ok false", 409: "fail", 403: "fail", 501: "fail", 408: "info", 500: "info", 503: "info", 0: "info"} {
		var requests atomic.Int32
		listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "GET" {
				return
			}
			if requests.Add(1); status == 0 {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(status)
		}))
		c, _ := newStore().Connect(t.Context(), adapter.Session{Address: listener.URL})
		c.Do(t.Context(), adapter.Op{F: "get", Key: "k"}) // a connection that has been used invites a retry
		r := c.Do(t.Context(), adapter.Op{F: "cas", Key: "k", In: json.RawMessage("[null,1]")})
		if got := strings.TrimSuffix(fmt.Sprint(r.Outcome, " ", r.Out), " <nil>"); got != want || requests.Load() != 1 || r.Never != (status == 501) {
			t.Errorf("status %d: %+v after %d requests, want %s", status, r, requests.Load(), want)
		}
		listener.Close()
	}
}

func TestAnEmpty404IsAMissOnlyFromTheStore(t *testing.T) {
	for id, want := range map[string]bool{"": false, "17A2": true} {
		listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Amz-Request-Id", id)
			w.WriteHeader(404)
		}))
		c, _ := newStore().Connect(t.Context(), adapter.Session{Address: listener.URL})
		for _, f := range []string{"get", "delete"} {
			if r := c.Do(t.Context(), adapter.Op{F: f, Key: "k"}); (r.Outcome == "ok") != want {
				t.Errorf("%s with the request id %q: %+v", f, id, r)
			}
		}
		listener.Close()
	}
}
