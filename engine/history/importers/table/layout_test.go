package table_test

import (
	"strings"
	"testing"

	"pinyon/engine/history/importers"
	"pinyon/internal/testkit/compare"
)

func TestLayoutsOfTables(t *testing.T) {
	const columns = ",f=op,in=v,out=v,invoke=s,return=e"
	const row = `{"op":"write","v":1,"s":2,"e":3}`
	const read = "write(1) ok @2..3"
	for _, c := range []struct{ mapping, text, want string }{
		{"rows=a.b", `{"x":"]}","a":{"b":[` + row + `],"c":[1]},"y":2}`, read},
		{"rows=b", `{"a":[]}`, `there is no field "b"`},
		{"rows=a", `{"a":3}`, "expected a list"},
		{"rows=a", `{}`, `there is no field "a"`},
		{"rows=a", `[` + row + `]`, "expected a JSON object"},
		{"rows=a", `{"a":[` + row, "unclosed object"},
		// Reading only one of the lists would drop operations.
		{"rows=a", `{"a":[` + row + `],"a":[]}`, "duplicate field"},
		{"rows=a", `{"a":[` + row + `]} {"a":[]}`, "unexpected text"},
		{"header=op+v+s+e", "write,1,2,3\n", read},
		{"header=op+v+s+e", "# a comment\nwrite  1 2 3\n", read},
		{"header=op+v+s+e", "write,1,2,3,4\n", "names 4 columns"},
		{"header=op+v+s+e", "write,1,2\n", "add optional=e"},
		{"header=op+v+s+e", "write,1,2,3\nwrite,1,2\n", "-:2: the row has 3 cells"},
		{"unit=ns", "op v s e\nwrite 1 2 3\n", read},
		{"pending=-1", "op,v,s,e\nwrite,1,2,-1\n", "write(1) info @2"},
		{"unit=ms", "op,v,s,e\nwrite,1,0,1\nwrite,1,2,-1\n", "add pending=-1"},
	} {
		h, _, err := load(c.text, importers.Options{Map: c.mapping + columns})
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			got = compare.Show(h)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %s: got %s; want %s", c.text, c.mapping, got, c.want)
		}
	}
}
