//go:build full

package httpadapter

import (
	"fmt"
	"net/http"
	"testing"

	"pinyon/harness/adapter"
)

func withState(method, out string) string {
	return example + noTrial + withDelete +
		"  state:\n    request: " + method + " /state\n    responses: {200: {out: '" + out + "'}}\n"
}

var tellsState = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
	fmt.Fprint(w, `{"applied": 18446744073709551615, "sum": "9f3c", "data": {"k": "a b"}}`)
})

func TestStateRequest(t *testing.T) {
	urls := serve(t, http.NotFoundHandler(), tellsState)
	for out, want := range map[string]string{
		".applied":      "18446744073709551615 <nil>",
		"[7, .sum]":     "7 9f3c <nil>",
		`"7 \(.sum)"`:   "7 9f3c <nil>",
		"[7, .data]":    stateText([]any{7, `{"k":"a b"}`})[:18] + " <nil>",
		"[7, .missing]": "7 null", // which the harness refuses
		".missing":      "missing or null",
	} {
		s, err := create(withState("GET", out), disposable, urls...)
		expect(t, err, "<nil>")
		expect(t, fmt.Sprintln(s.askState(t.Context(), urls[1])), want)
		expect(t, fmt.Sprintln(s.askState(t.Context(), urls[0])), "status 404")
	}
}

// A stuck follower must not pass by pointing at its leader.
func TestStateOfAnotherNodeIsRefused(t *testing.T) {
	leader := serve(t, tellsState)[0]
	follower := serve(t, http.RedirectHandler(leader+"/state", http.StatusTemporaryRedirect))[0]
	s, err := create(withState("GET", ".applied"), disposable, leader, follower)
	expect(t, err, "<nil>")
	expect(t, fmt.Sprintln(s.askState(t.Context(), follower)), "each node must answer for itself")
}

func TestStateOfARunningStoreOnlyReads(t *testing.T) {
	url := serve(t, tellsState)[0]
	for method, want := range map[string]string{"GET": "7 <nil>", "POST": errUnconfined.Error()} {
		s, err := create(withState(method, "7"), adapter.Config{}, url)
		expect(t, err, "<nil>")
		expect(t, fmt.Sprintln(s.askState(t.Context(), url)), want)
	}
}
