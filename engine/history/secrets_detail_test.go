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
