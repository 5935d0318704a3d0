package history_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// clientHistory parses operations such as "p1 ann 0 5", which has a process, its client, and the times of the call and
// the return. A return of "?" is a timeout.
func clientHistory(t *testing.T, header, ops string) *history.Raw {
	text := `{"pinyon":"history","version":1` + header + "}\n"
	for op := range strings.SplitSeq(ops, ",") {
		f := strings.Fields(op)
		end := `"outcome":"ok","return":` + f[3]
		if f[3] == "?" {
			end = `"outcome":"info"`
		}
		text += fmt.Sprintf(`{"process":%q,"client":%q,"f":"write","in":1,"invoke":%s,%s}`+"\n", f[0], f[1], f[2], end)
	}
	h, err := history.ParseNative(t.Context(), "", text)
	if err != nil {
		t.Fatal(err)
	}
	history.AbsorbClockSteps(h)
	return h
}

// sessionOrder lists the session of each operation, and then all pairs of positions that session order has.
func sessionOrder(v *history.View) string {
	var words []string
	for _, process := range v.Process {
		words = append(words, v.ProcessName[process])
	}
	session := order.Session(v, nil, false)
	for a := range int32(v.N) {
		for b := range int32(v.N) {
			if a != b && session.Precedes(a, b) {
				words = append(words, fmt.Sprint(a, "<", b))
			}
		}
	}
	return strings.Join(words, " ")
}

func TestSessionsByClient(t *testing.T) {
	for _, c := range []struct{ name, header, ops, want string }{
		{"a timeout follows the earlier calls and precedes nothing", "",
			"p1 ann 0 5, p1 ann 6 ?, p2 ann 9 12", "ann ann ann 0<1 0<2"},
		{"two timeouts in a row, in any order of lines", "",
			"p3 ann 9 12, p2 ann 7 ?, p1 ann 6 ?, p1 ann 0 5", "ann ann ann ann 3<0 3<1 3<2"},
		{"the next call has the timestamp of the timeout", "",
			"p1 ann 0 5, p1 ann 5 ?, p2 ann 5 9", "ann ann ann 0<1 0<2"},
		{"a history without times", "",
			"p1 ann 0 0, p1 ann 0 ?, p2 ann 0 0", "ann ann ann 0<1 0<2"},
		{"a client that takes turns at two connections", "",
			"p1 ann 0 1, p2 ann 2 3, p1 ann 4 5", "ann ann ann 0<1 0<2 1<2"},
		{"other clients stay apart", "",
			"p1 ann 0 5, p1 ann 6 ?, p2 bob 9 12", "p1 p1 p2 0<1"},
		{"overlapping processes stay apart, and the one that timed out goes on", "",
			"p1 ann 0 10, p2 ann 5 8, p2 ann 11 ?, p3 ann 20 25, p1 ann 30 35", "p1 p2 p2 p2 p1 0<4 1<2 1<3"},
		{"a process continues the session that was busy last", "",
			"p1 ann 0 10, p2 ann 5 ?, p3 ann 20 25", "p1 p2 p1 0<2"},
		{"an overlap separates only its own processes", "",
			"p1 ann 0 1, p2 ann 1 2, p2 ann 5 9, p3 ann 6 7", "p1 p1 p1 p3 0<1 0<2 1<2"},
		{"within the clock error, the lines confirm the times", `,"clock_error":10`,
			"p1 ann 0 1, p2 ann 2 3", "ann ann 0<1"},
		{"the clock may have stepped back at a timeout", `,"clock_error":20`,
			"p1 ann 100 101, p1 ann 102 ?, p2 ann 90 91", "p1 p1 p2 0<1"},
		{"a step of the clock leaves the place of a call open", `,"clock_error":10`,
			"p1 ann 20 24, p1 ann 22 23, p1 ann 50 ?, p2 ann 70 71", "p1 p1~1 p1 p1 0<2 0<3"},
		{"a client has the name of another client's process", "",
			"p1 ann 0 ?, p2 ann 2 3, ann bob 4 5", "p1 p1 ann"},
	} {
		stated, err := history.ValidView(clientHistory(t, c.header+`,"sessions":"client"`, c.ops))
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if got := sessionOrder(stated); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		unstated := history.NewView(clientHistory(t, c.header, c.ops))
		joined := unstated.WithSessionsByClient()
		if joined == nil {
			joined = unstated
		}
		if got := sessionOrder(joined); got != c.want {
			t.Errorf("%s: WithSessionsByClient gives %q, want %q", c.name, got, c.want)
		}
	}
}

func TestKeepOutOfSession(t *testing.T) {
	h := clientHistory(t, `,"sessions":"client"`, "p1 ann 0 1, p2 ann 2 9, p3 ann 4 5")
	changed := *h
	changed.KeepOutOfSession(h.Process(1))
	if got := sessionOrder(history.NewView(&changed)); got != "p1 p2 p1 0<2" {
		t.Errorf("got %q", got)
	}
	if got := sessionOrder(history.NewView(h)); got != "p1 p1 p3 0<1" {
		t.Errorf("the original has changed to %q", got)
	}
}
