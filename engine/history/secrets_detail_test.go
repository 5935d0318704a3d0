package history

import (
	"strings"
	"testing"
)

func TestPasswordsInsideTheStringsOfADetailAreHidden(t *testing.T) {
	for _, text := range []string{`a --password "hunter2"`, "password:hunter2", "-u bob:hunter2"} {
		for _, detail := range []Value{String(text), Array(Int(1), String(text))} {
			got := Note{Detail: detail}.WithoutSecrets().Detail.Text()
			if strings.Contains(got, "hunter2") {
				t.Errorf("%s became %s", detail.Text(), got)
			}
		}
	}
}

func TestDetailOfANoteKeepsItsShape(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":"b:c","dsn":"root:word@tcp(db)/x"}`:            `{"a":"b:c","dsn":"root:***@tcp(db)/x"}`,
		`{"db":{"password":"a\"b","port":1},"token":"17"}`:   `{"db":{"password":"***","port":1},"token":"17"}`,
		`{"$map":[[{"$kw":"password"},"word"]]}`:             `{"$map":[[{"$kw":"password"},"***"]]}`,
		`{"$tag":["error",{"$set":["pg://a:word@db",1.5]}]}`: `{"$tag":["error",{"$set":[1.5,"pg://***@db"]}]}`,
		`{"pg://a:first@db":"up","pg://a:second@db":"down"}`: `[["pg://***@db","up"],["pg://***@db","down"]]`,
	} {
		detail, err := ParseValue(text)
		if got := (Note{Detail: detail}).WithoutSecrets().Detail.Text(); err != nil || got != want {
			t.Errorf("%s became %s, want %s (%v)", text, got, want, err)
		}
	}
}

func TestNodesStayDifferentWithoutTheirPasswords(t *testing.T) {
	h := NewRaw(0)
	for _, node := range []string{"shard/1@db", "shard/2@db", "shard/1@db", "pg://a:x@db", "pg://a:y@db"} {
		h.Add(&Op[Value, Value]{F: "read", Node: node})
	}
	again := NewRaw(0)
	for i, want := range []string{"shard/***@db", "shard/***@db #2", "shard/***@db", "pg://a:***@db", "pg://a:***@db #2"} {
		op := h.Op(i)
		again.Add(&op)
		h.SetDetails(i, op.Node, "", nil)
		if h.Node(i) != want || again.Node(i) != want {
			t.Errorf("operation %d has the node %q, and %q in a copy; want %q", i, h.Node(i), again.Node(i), want)
		}
	}
}
