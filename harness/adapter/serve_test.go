package adapter

import (
	"bytes"
	"reflect"
	"strings"
	"testing"
)

// encoding/json silently omits the fields of embedded structs that have the same name.
func TestFieldsOfAReplyDoNotClash(t *testing.T) {
	owners := map[string]string{}
	for part := range reflect.TypeFor[reply]().Fields() {
		if !part.Anonymous {
			continue
		}
		embedded := part.Type
		if embedded.Kind() == reflect.Pointer {
			embedded = embedded.Elem()
		}
		for field := range embedded.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if owners[name] != "" && name != "-" && name != "files" { // see reply.Files
				t.Errorf("%s and %s both have the field %q", owners[name], part.Name, name)
			}
			owners[name] = part.Name
		}
	}
}

func TestRepliesHaveTheirFiles(t *testing.T) {
	store := Store{
		Claim:   Claim{Files: []string{"*.wal"}},
		Command: func(Node) (Command, error) { return Command{Files: map[string]string{"conf": "text"}}, nil },
	}
	for call, want := range map[string]string{"claim": `"files":["*.wal"]`, "command": `"files":{"conf":"text"}`} {
		var out bytes.Buffer
		(&server{Store: store, out: &out}).serve(t.Context(), &Request{Call: call})
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: reply %s, want %s in it", call, &out, want)
		}
	}
}
