package httpadapter

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// moving answers each request with a redirect, unless it has the query that the redirect adds.
func moving(status int, moved http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == "moved" {
			moved.ServeHTTP(w, r)
		} else {
			replying(status, "", "Location", "?moved")(w, r)
		}
	}
}

// echoing answers with a description of the request, as the value of a register.
func echoing(headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		parts := []string{r.Method, r.RequestURI, string(body)}
		for _, name := range headers {
			parts = append(parts, r.Header.Get(name))
		}
		fmt.Fprintf(w, `{"value": %q}`, strings.Join(parts, "|"))
	}
}

func TestAWriteIsNotSentAgain(t *testing.T) {
	for _, c := range []struct {
		method, defaults string
		status           int
		want             string
	}{
		{"PUT", "", 301, pending},
		{"PUT", "", 302, pending},
		{"PUT", "", 303, pending},
		{"GET", "", 302, pending}, // some stores write with GET
		{"GET", "", 303, pending},
		{"PUT", "303: redirect", 303, "write 303: ok"},
		{"PUT", "3xx: redirect", 303, pending},
		{"PUT", "3xx: redirect", 304, pending},
		{"PUT", "303: ok", 303, ok},
	} {
		var requests atomic.Int64
		urls := serve(t, counting(&requests, moving(c.status, newRegisters())))
		text := edited(t, "PUT /", c.method+" /") + noTrial + "  defaults: {responses: {" + c.defaults + "}}"
		expect(t, do(open(t, text, urls...), "put", "1"), c.want)
		if requests.Load() != 1 {
			t.Errorf("%+v: the write was sent %d times", c, requests.Load())
		}
	}
}

func TestUnsafeRedirectsAreRefused(t *testing.T) {
	validate := func(old, replacement string) error {
		return Validate(adapter.File{Path: "f.yaml", Text: edited(t, old, replacement)})
	}
	expect(t, validate("409: {out: false}", "303: redirect"), "f.yaml:19:12: status 303 cannot be a redirect")
	expect(t, validate("404: {out: null}", "304: redirect"), "f.yaml:8:12: status 304 cannot be a redirect")
	expect(t, validate("404: {out: null}", "303: redirect"), "<nil>")

	text := example + "  trial: 1ms\n  defaults: {responses: {303: redirect}}"
	_, err := create(text, disposable, serve(t, moving(303, newRegisters()))...)
	expect(t, err, "f.yaml:21: cas at n1 did not succeed: status 303 cannot be a redirect for a write")
	if !errors.Is(err, adapter.ErrPermanent) {
		t.Errorf("the harness would try again after: %v", err)
	}
}

func TestEveryReadFollowsRedirects(t *testing.T) {
	effort.Slow(t)
	for _, status := range []int{301, 302, 303, 307, 308} {
		store := &tagged{}
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "GET" {
				moving(status, store)(w, r)
			} else {
				store.ServeHTTP(w, r)
			}
		}))
		// The trial includes the read with which a cas begins.
		for _, defaults := range []string{"", "  defaults: {responses: {3xx: redirect}}"} {
			store.values.Clear()
			_, err := create(withETags+defaults, disposable, urls...)
			expect(t, err, "<nil>")
		}
		urls = serve(t, moving(status, tellsState))
		s, err := create(withState("GET", ".applied"), disposable, urls...)
		expect(t, err, "<nil>")
		expect(t, fmt.Sprintln(s.askState(t.Context(), urls[0])), "615 <nil>")
	}
}

func TestWhatARedirectKeepsOfARequest(t *testing.T) {
	text := edited(t, "GET /kv/{key}", "POST /kv/{key}\n    json: '7'\n    headers: {If-Match: v1, X-Own: a}") + noTrial
	const same = "POST|/kv/run_k0?moved|7|application/json|v1|a"
	for status, want := range map[int]string{
		301: same, 302: same, 307: same, 308: same, 303: "GET|/kv/run_k0?moved||||a",
	} {
		urls := serve(t, moving(status, echoing("Content-Type", "If-Match", "X-Own")))
		expect(t, do(open(t, text, urls...), "get", ""), want)
	}
	// A GET for the target of a POST is no circle.
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == "POST" {
			replying(303, "", "Location", r.RequestURI)(w, r)
		} else {
			echoing()(w, r)
		}
	}))
	expect(t, do(open(t, text, urls...), "get", ""), "GET|/kv/run_k0|")
}

func TestLocations(t *testing.T) {
	for location, want := range map[string]string{
		"other":            "GET|/kv/other|",
		"../x/../y?a=b#f":  "GET|/y?a=b|",
		"/a%2Fb?c=d e":     "GET|/a%2Fb?c=d%20e|",
		"//HOST/y":         "GET|/y|",
		"HTTP://HOST":      "GET|/|",
		"https://HOST/y":   "not the URL of a node",
		"":                 "no valid header Location",
		"#part":            "in a circle",
		"http://[::1/oops": "no valid header Location",
	} {
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.RequestURI == "/kv/run_k0" {
				replying(307, "", "Location", strings.Replace(location, "HOST", r.Host, 1))(w, r)
			} else {
				echoing()(w, r)
			}
		}))
		expect(t, do(open(t, example+noTrial, urls...), "get", ""), want)
	}
	var requests atomic.Int64
	endless := serve(t, counting(&requests, replying(307, "", "Location", "deeper/")))
	expect(t, do(open(t, example+noTrial, endless...), "get", ""), pending, "too many")
	expect(t, requests.Load(), fmt.Sprint(maxRedirects+1))
}

func TestEachNodeGetsOnlyItsOwnPassword(t *testing.T) {
	second := serve(t, echoing("Authorization"))[0]
	with := func(user, url string) string { return strings.Replace(url, "//", "//"+user, 1) }
	first := serve(t, replying(307, "", "Location", with("eve:pw@", second)+"/x"))[0]
	for user, want := range map[string]string{"": `"GET|/x||"`, "bob:pw@": `"GET|/x||Basic Ym9iOnB3"`} {
		c := open(t, example+noTrial, with("ann:pw@", first), with(user, second))
		expect(t, do(c, "get", ""), want)
	}
}
