package compare

import (
	"fmt"
	"reflect"
	"strings"
)

// Text is Lines for two texts.
func Text(want, got string) string {
	return Lines(strings.Split(want, "\n"), strings.Split(got, "\n"))
}

// Lines returns "" if want and got are equal. Otherwise it lists their lines from the first difference to the last,
// with "-" before those of want and "+" before those of got.
func Lines(want, got []string) string {
	if reflect.DeepEqual(want, got) {
		return ""
	}
	first := 0
	for first < min(len(want), len(got)) && want[first] == got[first] {
		first++
	}
	for first < min(len(want), len(got)) && want[len(want)-1] == got[len(got)-1] {
		want = want[:len(want)-1]
		got = got[:len(got)-1]
	}
	var b strings.Builder
	fmt.Fprintf(&b, "at line %d:\n", first+1)
	for _, line := range want[first:] {
		fmt.Fprintf(&b, "- %q\n", line)
	}
	for _, line := range got[first:] {
		fmt.Fprintf(&b, "+ %q\n", line)
	}
	return b.String()
}
