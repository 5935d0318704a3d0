package httpadapter

// This file tests the client of the built-in cluster file "nomad" against a mock. Nomad promises consistency only
// for writes, so a result that came from a plain read could blame the store for something that its manual allows.

import (
	"net/http"
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

// deposedNomad is a server whose own copy of a variable has the value 1 and the index 10. It refuses every
// check-and-set with the reply that is given, as the real leader would.
func deposedNomad(refusal string) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", replying(200, `{"ModifyIndex": 10, "Items": {"value": "1"}}`))
	mux.Handle("PUT /", replying(409, refusal))
	return mux
}

func TestNomadsResultsComeFromItsLog(t *testing.T) {
	file, _ := catalog.ClusterFile("nomad")
	text := strings.Replace(string(file), "\nhttp:\n", "\nhttp:\n"+noTrial, 1)
	const (
		overwritten = `{"ModifyIndex": 20, "Items": {"value": "2"}}`
		deleted     = `{"ModifyIndex": 0, "Items": null}`
	)
	for _, c := range []struct{ reads, refusal, f, in, want string }{
		{"confirmed", overwritten, "get", "", `{"outcome":"ok","out":2,"hints":{"version":20}}`},
		{"confirmed", deleted, "get", "", `{"outcome":"ok","out":null}`},
		{"leader", overwritten, "get", "", `{"outcome":"ok","out":1,"hints":{"version":10}}`},
		{"stale", overwritten, "get", "", `{"outcome":"ok","out":1,"hints":{"version":10}}`},
		{"confirmed", overwritten, "cas", "[1,3]", `{"outcome":"ok","out":false,"hints":{"version":20}}`},
		{"confirmed", deleted, "cas", "[1,3]", `{"outcome":"ok","out":false}`},
		// The variable does have the expected value, so it would be wrong to say that the comparison was false.
		{"confirmed", overwritten, "cas", "[2,3]", failed},
		{"confirmed", deleted, "cas", "[null,3]", failed},
	} {
		urls := serve(t, deposedNomad(c.refusal))
		s, err := create(text, adapter.Config{Disposable: true, Options: map[string]string{"reads": c.reads}}, urls...)
		if err != nil {
			t.Fatal(err)
		}
		if got := do(connect(t, s, urls...), c.f, c.in); !strings.Contains(got, c.want) {
			t.Errorf("reads=%s, %s %s, refused with %s: got %s, want %s", c.reads, c.f, c.in, c.refusal, got, c.want)
		}
	}
}
