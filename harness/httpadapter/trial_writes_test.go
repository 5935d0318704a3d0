package httpadapter

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// without answers the requests that have a header with a status, and passes the others on.
func without(header string, status int, store http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(header) != "" {
			w.WriteHeader(status)
		} else {
			store.ServeHTTP(w, r)
		}
	}
}

func TestTrialRefusesACasThatCannotReplace(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		rule      string
		store     http.Handler
		want      []string
		permanent bool
	}{
		{"412: fail", &tagged{prefix: "W/"}, []string{"f.yaml:24: cas [", "had the expected value", "is weak"}, true},
		{"412: {out: false}", &tagged{prefix: "W/"}, []string{"returned false", "is weak"}, true},
		{"412: fail", without("If-Match", 412, &tagged{}), []string{"had the expected value", "remove cas"}, true},
		{"503: fail", without("If-Match", 503, &tagged{}), []string{"status 503"}, false},
	} {
		text := strings.Replace(withETags, "412: fail", c.rule, 1) + "  trial: 1ms"
		_, err := create(text, disposable, serve(t, c.store)...)
		expect(t, err, c.want...)
		if errors.Is(err, adapter.ErrPermanent) != c.permanent {
			t.Errorf("permanent should be %v: %v", c.permanent, err)
		}
	}
}

func TestTrialLetsConditionalWritesThrough(t *testing.T) {
	weak := &tagged{prefix: "W/"}
	matchesWeakly := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("If-Match", strings.TrimPrefix(r.Header.Get("If-Match"), "W/"))
		weak.ServeHTTP(w, r)
	})
	for name, store := range map[string]http.Handler{
		"strong ETags":          &tagged{},
		"weak ETags that match": matchesWeakly,
		"cas creates no key":    without("If-None-Match", 412, &tagged{}),
	} {
		if _, err := create(withETags+"  trial: 1ms", disposable, serve(t, store)...); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTrialChecksThatARedirectedWriteWasNotPerformed(t *testing.T) {
	effort.Slow(t)
	for _, rule := range []string{"302: redirect", "3xx: redirect"} {
		text := example + "  trial: 1ms\n  defaults: {responses: {" + rule + "}}"
		_, err := create(text, disposable, serve(t, moving(302, newRegisters()))...)
		expect(t, err, "<nil>")

		store := newRegisters()
		performsFirst := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "PUT" && r.URL.RawQuery == "" {
				store.ServeHTTP(httptest.NewRecorder(), r)
			}
			moving(302, store)(w, r)
		})
		_, err = create(text, disposable, serve(t, performsFirst)...)
		expect(t, err, "f.yaml:21: put at n1 did not succeed: status 302", "has been performed", "write 302: ok")
	}
}
