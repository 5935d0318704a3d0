package report

// This file reports what fails if timed-out writes cannot take effect very late, where the user has not said so.

import (
	"fmt"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// suspectReport is a spec.Suspect in JSON.
type suspectReport struct {
	Operation operation `json:"operation"`
	LimitNS   int64     `json:"limit_ns"`
}

// suspects returns those of the first undecided key that has any, from the shortest limit on, or else the late write
// of a pass. repeat is the command that repeats that check, or "".
func (in *Input) suspects() (list []spec.Suspect, repeat string) {
	v := in.Verdict
	switch {
	case v == nil || in.Subject == nil:
	case v.Kind == spec.Consistent && v.LateWrite != nil:
		return []spec.Suspect{*v.LateWrite}, in.Repeat
	case v.Kind == spec.Unknown:
		for i := range v.Parts {
			if p := &v.Parts[i]; p.Suspects != nil {
				return p.Suspects, in.RepeatOf(p)
			}
		}
	}
	return nil, ""
}

// suspectNotice returns the notice about the suspects, or "".
func (in *Input) suspectNotice() string {
	list, repeat := in.suspects()
	if list == nil {
		return ""
	}
	last := list[len(list)-1]
	text := last.Text(in.Subject) + "."
	if in.Verdict.Kind == spec.Consistent {
		text = "this pass needs a write to have arrived far later than any answered call took: " + text
	}
	if len(list) > 1 {
		earlier := list[len(list)-2]
		text += fmt.Sprintf(" With a limit of %v, %s already fails.", earlier.Limit, in.Subject.Where(earlier.Op))
	}
	flag := "--pending-expires " + strings.Replace(last.Limit.String(), "µ", "u", 1)
	if repeat == "" {
		return text + " If no request can be delayed that long, check with " + flag
	}
	withoutExpiry := expiryFlag().ReplaceAllString(repeat, "$1")
	return text + " If no request can be delayed that long, see the violation with: " + withoutExpiry + " " + flag
}

// expiryFlag matches --pending-expires and its value in a command. Its group matches quoted text, which is no flag.
var expiryFlag = lazyregexp.New(`(\\'|'[^']*')| --pending-expires \S+`)

func suspectReportsOf(in *Input) []suspectReport {
	list, _ := in.suspects()
	return algo.Map(list, func(s spec.Suspect) suspectReport {
		return suspectReport{Operation: operationOf(in, s.Op), LimitNS: int64(s.Limit)}
	})
}
