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
