package httpadapter

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

const (
	pending = `"outcome":"info"`
	failed  = `"outcome":"fail"`
	ok      = `"outcome":"ok"`
)

// replying returns a handler that always sends one reply. header has names and values in turn.
func replying(status int, body string, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(header); i += 2 {
			w.Header().Set(header[i], header[i+1])
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

// counting counts the requests that reach a handler.
func counting(count *atomic.Int64, handler http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		count.Add(1)
		handler.ServeHTTP(w, r)
	}
}

func TestExample(t *testing.T) {
	c := open(t, example, serve(t, newRegisters())...)
	expect(t, do(c, "get", ""), `{"outcome":"ok","out":null}`) // the trial has written its own k0
	expect(t, do(c, "put", "7"), `{"outcome":"ok","hints":{"rev":`)
	expect(t, do(c, "cas", "[6,8]"), `"out":false`)
	expect(t, do(c, "cas", "[7,8]"), `"out":true`)
	expect(t, do(c, "get", ""), `"out":8,"hints":{"rev":`)
}

func TestReplies(t *testing.T) {
	t.Parallel()
	const errorsInside = `[{when: .error == "full", outcome: fail}, {when: .error, outcome: pending}, {out: .value}]`
	for _, c := range []struct {
		name, rule string
		reply      http.HandlerFunc
		want       []string
	}{
		{"unlisted status", "ok", replying(503, "busy"), []string{pending, "status 503", "busy"}},
		{"listed failure", "fail", replying(200, ""), []string{failed}},
		{"failure inside", errorsInside, replying(200, `{"error":"full"}`), []string{failed}},
		{"error inside", errorsInside, replying(200, `{"error":"slow"}`), []string{pending}},
		{"no error inside", errorsInside, replying(200, `{"value":3}`), []string{`"out":3`}},
		{"no rule matches", "{when: .good, out: 1}", replying(200, "{}"), []string{pending}},
		{"empty body", "{out: .value}", replying(200, ""), []string{pending, "line 7"}},
		{"two documents", "{out: .value}", replying(200, `{"value":1}{"error":1}`), []string{pending}},
		{"plain body", "{out: .}", replying(200, "12345678901234567891\n"), []string{`"out":12345678901234567891`}},
		{"header", "{out: $body, hints: {tag: $headers.etag, none: $headers.x}}", replying(200, "7", "ETag", "v1"),
			[]string{`"out":"7","hints":{"tag":"v1"}`}},
		{"no value", "{out: empty}", replying(200, "1"), []string{pending, "no value"}},
		{"several values", "{out: '.[]'}", replying(200, "[1,2]"), []string{pending, "several values"}},
		{"huge reply", "ok", replying(200, strings.Repeat("x", maxReplySize)), []string{pending, "limit of 8 MiB"}},
		{"cut short", "{out: .}", replying(200, "12", "Content-Length", "3"), []string{pending, "closed"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := edited(t, "{out: .value, hints: {rev: .rev}}", c.rule) + noTrial
			expect(t, do(open(t, text, serve(t, c.reply)...), "get", ""), c.want...)
		})
	}
}

func TestWholeNumbersAreIntegers(t *testing.T) {
	for number, want := range map[string]string{
		"40998.0":                  "40998",
		"4.099800000E+04":          "40998",
		"-0.0":                     "0",
		"9007199254740993.0":       "9007199254740993",
		`[1e2,{"a":2.00},"3.0"]`:   `[100,{"a":2},"3.0"]`,
		"40998.000000000000000001": "40998.000000000000000001",
		"1e999999999":              "1e999999999",
	} {
		urls := serve(t, replying(200, `{"value":`+number+`,"rev":5.0}`))
		expect(t, do(open(t, example+noTrial, urls...), "get", ""), `"out":`+want+`,"hints":{"rev":5}`)
	}
}

func TestDefaultRules(t *testing.T) {
	text := example + noTrial + "  defaults: {responses: {2xx: [{when: .error, outcome: pending}, fail], 503: fail}}"
	get := func(status int, body string) string {
		return do(open(t, text, serve(t, replying(status, body))...), "get", "")
	}
	expect(t, get(200, `{"error":"slow"}`), pending)
	expect(t, get(200, `{"value":1}`), `"out":1`)
	expect(t, get(202, `{}`), failed)
	expect(t, get(503, ""), failed)
}

func TestADefaultForAClassSparesAListedStatus(t *testing.T) {
	text := edited(t, "200: {hints: {rev: .rev}}", `500: {when: .error == "not leader", outcome: fail}`) + noTrial +
		"  defaults: {responses: {5xx: fail}}"
	put := func(status int, body string) string {
		return do(open(t, text, serve(t, replying(status, body))...), "put", "1")
	}
	expect(t, put(500, `{"error":"not leader"}`), failed)
	expect(t, put(500, `{"error":"timeout"}`), pending)
	expect(t, put(503, ""), failed)
}

func TestEndlessExpression(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	c := open(t, edited(t, "'{value: $in}'", "until(false; .)")+noTrial, serve(t, newRegisters())...)
	expect(t, do(c, "put", "1"), failed, "ran out of time")
}

func TestRequests(t *testing.T) {
	t.Setenv("PASS", "p&ss word")
	seen := make(chan string, 1)
	urls := serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Header.Del("User-Agent")
		r.Header.Del("Accept-Encoding")
		seen <- fmt.Sprint(r.Method, " ", r.RequestURI, " ", r.Header, " ", string(body))
	}))
	c := open(t, `http:
  trial: false
  secrets: [PASS]
  options: {reads: [strong, stale]}
  defaults: {headers: {accept: a/b, X-Absent: 'x{previous}'}, responses: {2xx: ok}}
  get: {request: 'GET /{key}/{in}?a={in}', query: {b: '{in}', c: '{previous}', r: '{reads}'}, headers: {Accept: '{PASS}'}}
  put: {request: 'PUT /{ {a: $in}.a }', body: $in, headers: {X-In: '{in}'}}
  cas: {request: POST /, json: $in}
`, strings.Replace(urls[0], "//", "//ann:pw@", 1)+"/base/")
	const basic = "Authorization:[Basic YW5uOnB3]"
	for _, step := range [][3]string{
		{"get", `"a/b c&?#"`, "GET /base/run_k0/a%2Fb%20c&%3F%23?a=a%2Fb+c%26%3F%23&b=a%2Fb+c%26%3F%23&r=strong " +
			"map[Accept:[p&ss word] " + basic + "] "},
		{"put", `".."`, "PUT /base/%2E%2E map[Accept:[a/b] " + basic +
			" Content-Length:[2] Content-Type:[text/plain; charset=utf-8] X-In:[..]] .."},
		{"cas", `[["r","k1","\""]]`, "POST /base/ map[Accept:[a/b] " + basic +
			` Content-Length:[21] Content-Type:[application/json]] [["r","run_k1","\""]]`},
	} {
		if result := do(c, step[0], step[1]); !strings.Contains(result, ok) {
			t.Fatal(result)
		}
		if got := <-seen; got != step[2] {
			t.Errorf("got  %s\nwant %s", got, step[2])
		}
	}
	expect(t, do(c, "put", `"a\r\nX: y"`), failed, "line break")
}

// net/http's own client would send the second GET again.
func TestNothingIsSentTwice(t *testing.T) {
	var count atomic.Int64
	c := open(t, example+noTrial, serve(t, counting(&count, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if count.Load() == 2 {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(404)
	})))...)
	expect(t, do(c, "get", ""), ok)
	expect(t, do(c, "get", ""), pending)
	expect(t, count.Load(), "2")
	expect(t, do(c, "get", ""), ok)
}

func TestTimeoutIsPending(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	c := open(t, example+noTrial, serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))...)
	expect(t, c.Do(ctx, adapter.Op{F: "get", Key: "k0"}).Outcome, "info")
}

func TestUnsentRequestFails(t *testing.T) {
	server := httptest.NewServer(replying(404, ""))
	c := open(t, example+noTrial, server.URL)
	expect(t, do(c, "get", ""), ok)
	server.Close()
	for c.connections[c.own].isIdle() { // until the client has noticed
		time.Sleep(time.Millisecond)
	}
	expect(t, do(c, "put", "1"), failed, "refused")
}

func TestSeveralRequests(t *testing.T) {
	const text = `http:
  trial: false
  get: {request: GET /, responses: {200: ok}}
  put:
    - {request: GET /, responses: {200: {next: $headers.etag}}}
    - {request: 'PUT /{in}', headers: {If-Match: '{previous}'}, responses: {200: {out: .}}}
`
	c := open(t, text, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		replying(200, r.Header.Get("If-Match"), "ETag", "v7")(w, r)
	}))...)
	expect(t, do(c, "put", "1"), `"out":"v7"`)
	// The second request cannot be made, but the first may have had an effect.
	expect(t, do(c, "put", "null"), pending, "end it with | tojson")
}

func TestADefaultFailureDoesNotUndoAnEarlierRequest(t *testing.T) {
	c := open(t, `http:
  trial: false
  defaults: {responses: {200: ok, 503: fail}}
  get: {request: GET /busy}
  put: [{request: PUT /, responses: {200: {next: 1}}}, {request: GET /busy}]
  cas: [{request: GET /, responses: {200: {next: 1}}}, {request: PUT /busy, responses: {503: fail}}]
`, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/busy" {
			w.WriteHeader(503)
		}
	}))...)
	expect(t, do(c, "get", ""), failed)
	expect(t, do(c, "put", "1"), pending)
	expect(t, do(c, "cas", "[1,2]"), failed)
}

func TestRedirects(t *testing.T) {
	for _, c := range []struct {
		name, f, rule string
		status        int
		to            string // "": the second node, by its own address
		want          string
		arrivals      int64
	}{
		{name: "write", f: "put", status: 307, want: ok, arrivals: 1},
		{name: "host name", f: "put", status: 308, to: "name", want: ok, arrivals: 1},
		{name: "read", f: "get", status: 302, want: ok, arrivals: 1},
		{name: "write that may have been done", f: "put", status: 302, want: pending},
		{name: "allowed by the file", f: "put", status: 302, rule: "302: redirect", want: ok, arrivals: 1},
		{name: "out of the cluster", f: "put", status: 307, to: "outside", want: pending},
		{name: "circle", f: "put", status: 307, to: "itself", want: pending},
	} {
		t.Run(c.name, func(t *testing.T) {
			var redirected, byRoute, elsewhere atomic.Int64
			stray := counting(&elsewhere, newRegisters())
			others := serve(t, stray, counting(&byRoute, newRegisters()), stray)
			ownAddress, route, outside := others[0], others[1], others[2]
			host := map[string]string{"": ownAddress, "outside": outside,
				"name": strings.Replace(ownAddress, "127.0.0.1", "n2", 1)}[c.to]
			first := serve(t, counting(&redirected, replying(c.status, "", "Location", host+"/kv/run_k0")))[0]
			s, err := create(example+noTrial+"  defaults: {responses: {"+c.rule+"}}", disposable, first, ownAddress)
			if err != nil {
				t.Fatal(err)
			}
			expect(t, do(connect(t, s, first, route), c.f, "1"), c.want)
			if redirected.Load() != 1 || byRoute.Load() != c.arrivals || elsewhere.Load() != 0 {
				t.Errorf("requests: %d at the first node, %d by the client's route, %d elsewhere",
					redirected.Load(), byRoute.Load(), elsewhere.Load())
			}
		})
	}
}

func TestSecretsAreHidden(t *testing.T) {
	const secret, inBase64 = "opensesame", "b3BlbnNlc2FtZQ"
	t.Setenv("WORD", secret)
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		replying(202, r.Header.Get("Authorization")+" "+r.RequestURI)(w, r)
	}))
	text := example + "  secrets: [WORD]\n  defaults: {headers: {Authorization: 'Basic {$WORD | @base64}'}, " +
		"query: {w: '{WORD}'}}\n"
	_, err := create(text+"  trial: 1ms", disposable, urls...)
	expect(t, err, "GET /kv/run_trial3_k0?w=", "Basic ***")
	result := do(open(t, text+noTrial, urls...), "get", "")
	expect(t, result, "Basic ***== /kv/run_k0?w=***")
	result += do(open(t, strings.Replace(text, "@base64", ".x", 1)+noTrial, urls...), "get", "")
	if all := fmt.Sprint(err, result); strings.Contains(all, secret[:5]) || strings.Contains(all, inBase64) {
		t.Errorf("a secret is shown:\n%s", all)
	}
}

func TestCredentialsInHeadersAreHidden(t *testing.T) {
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		replying(202, r.Header.Get("Authorization")+" "+r.Header.Get("Cookie"))(w, r)
	}))
	text := example + "  defaults: {headers: {authorization: Bearer opensesame, cookie: id=opensimsim}}\n"
	_, err := create(text+"  trial: 1ms", disposable, urls...)
	expect(t, err, "Authorization: ***", "Cookie: ***")
	if all := fmt.Sprint(err, do(open(t, text+noTrial, urls...), "get", "")); strings.Contains(all, "opens") {
		t.Errorf("a secret is shown:\n%s", all)
	}
}
