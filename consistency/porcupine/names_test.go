package porcupine

import (
	"fmt"
	"strings"
	"testing"
)

func TestCauseNamesTheOperationAsItIsDescribed(t *testing.T) {
	for format, name := range map[string]string{
		"mkdir(%v) -> %v":           "mkdir",
		"make-dir %v: %v":           "make-dir",
		"node 2: fs.Mkdir(%v) = %v": "Mkdir",
		"%q -> Some(%v)":            "call",
		"%v -> %v":                  "call",
		"client 3: put %v %v":       "call",
		"nil -> %v %v":              "call",
		"x := %v, %v":               "call",
	} {
		model := Model{
			Init:              func() any { return false },
			Step:              func(exists, _, made any) (bool, any) { return made != exists, true },
			DescribeOperation: func(in, out any) string { return fmt.Sprintf(format, in, out) },
		}
		_, info := CheckOperationsVerbose(model, []Operation{
			{ClientId: 0, Input: "tmp", Output: true, Call: 0, Return: 2},
			{ClientId: 1, Input: "tmp", Output: true, Call: 1, Return: 3},
		}, 0)
		var page strings.Builder
		if err := Visualize(model, info, &page); err != nil {
			t.Fatal(err)
		}
		want := ", " + name + " is not atomic"
		if !strings.Contains(info.String(), want) || !strings.Contains(page.String(), want) {
			t.Errorf("the text or the page lacks %q:\n%s", want, info)
		}
	}
}
