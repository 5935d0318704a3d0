package histgen

// This file reads the short form in which tests write histories by hand.

import (
	"fmt"
	"regexp"
	"strings"
)

var interval = regexp.MustCompile(`^(\d+)-(\d+)$`)

// Shorthand turns the nth operation of a history into a line of the native format. op has this form:
//
//	PROCESS F[@KEY] [IN] [=OUT] [FROM-TO] [info|fail] [HINT~N]
//
// Without times, an operation runs after the one before it.
func Shorthand(n int, op string) string {
	words := strings.Fields(op)
	f, key, keyed := strings.Cut(words[1], "@")
	line := fmt.Sprintf(`{"process":%s,"f":%q`, words[0], f)
	if keyed {
		line += fmt.Sprintf(`,"key":%q`, key)
	}
	from, to, outcome := fmt.Sprint(10*n+10), fmt.Sprint(10*n+17), "ok"
	for _, w := range words[2:] {
		hint, value, isHint := strings.Cut(w, "~")
		switch times := interval.FindStringSubmatch(w); {
		case times != nil:
			from, to = times[1], times[2]
		case w == "info" || w == "fail":
			outcome = w
		case isHint:
			line += fmt.Sprintf(`,"hints":{%q:%s}`, hint, value)
		case w[0] == '=':
			line += `,"out":` + w[1:]
		default:
			line += `,"in":` + w
		}
	}
	if outcome != "info" {
		line += `,"return":` + to
	}
	return fmt.Sprintf("%s,\"invoke\":%s,\"outcome\":%q}\n", line, from, outcome)
}
