package httpadapter

import (
	"fmt"
	"net/http"
	"strings"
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
		"[7, .data]":    stateText([]any{7, map[string]any{"k": "a b"}})[:18] + " <nil>",
		"[7, .missing]": "7 null", // which the harness refuses
		".missing":      "missing or null",
	} {
		s, err := create(withState("GET", out), disposable, urls...)
		expect(t, err, "<nil>")
		expect(t, fmt.Sprintln(s.askState(t.Context(), urls[1])), want)
		expect(t, fmt.Sprintln(s.askState(t.Context(), urls[0])), "status 404")
	}
}

func TestDigests(t *testing.T) {
	state := func(out, body string) string {
		url := serve(t, replying(200, body))[0]
		s, err := create(withState("GET", out), disposable, url)
		expect(t, err, "<nil>")
		answer, err := s.askState(t.Context(), url)
		expect(t, err, "<nil>")
		return answer
	}
	for body, want := range map[string]string{"": "7", "\n": "7", "9f3c\r\n": "7 9f3c"} {
		if got := state("[7, $body]", body); got != want {
			t.Errorf("the digest %q gives %q, want %q", body, got, want)
		}
	}
	for _, c := range [][3]string{
		{"[7, $body]", "\xf1\xfe", "\xf2\xfe"},
		{"[7, $body]", " a", "a "},
		{"[7, {k: $body}]", "\xf1", "\xf2"},
		{"[7, ($body | @base64d)]", "8f4=", "8v4="},
		{"[7, .]", "[1]", `["1"]`},
		{`"7 \($body)"`, "\xf1", "\xf2"},
	} {
		one := state(c[0], c[1])
		if other := state(c[0], c[2]); one == other || one != state(c[0], c[1]) || len(strings.Fields(one)) != 2 {
			t.Errorf("%s gives %q for %q, and %q for %q", c[0], one, c[1], other, c[2])
		}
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
