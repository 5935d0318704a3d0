package race

// This file deals with the times in replies. Those near the present say only when a round was played, and the Service
// blanks them. Any other time is data, such as the end of a subscription.

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// PresentTime replaces a time near the present in a Reply.
const PresentTime = "(time)"

// timestamp matches a time in the form of RFC 3339, of SQL or of HTTP.
var timestamp = lazyregexp.New(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:?\d\d)?|` +
	`\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d`)

// HasTimestamp reports whether a text has a time in the form of RFC 3339, of SQL or of HTTP.
func HasTimestamp(text string) bool {
	return strings.Contains(text, ":") && timestamp().MatchString(text) // most texts can be spared the search
}

// ReplaceTimestamps replaces each timestamp in a text. One without a zone is read as UTC.
func ReplaceTimestamps(text string, replace func(match string, at time.Time, hasZone bool) string) string {
	if !strings.Contains(text, ":") {
		return text
	}
	return timestamp().ReplaceAllStringFunc(text, func(match string) string {
		if at, err := time.Parse("Mon, 02 Jan 2006 15:04:05", match); err == nil {
			return replace(match, at, true) // HTTP always uses GMT
		}
		for _, zone := range []string{"", "Z07:00", "Z0700"} {
			if at, err := time.Parse("2006-01-02T15:04:05"+zone, strings.Replace(match, " ", "T", 1)); err == nil {
				return replace(match, at, zone != "")
			}
		}
		return match
	})
}

// A moment stands in a value for a text or a number that has a time. If a service counts that time from the present, as
// in "30 days from now", it differs from round to round, but its distance from the round does not.
type moment struct {
	absolute any // as it was in the reply
	relative string
}

func (m moment) MarshalJSON() ([]byte, error) { return []byte(encode(m.absolute)), nil }

// withMoments returns a copy of a JSON value that has a moment for each time. now is when its round was played.
func withMoments(value any, now time.Time) any {
	switch value := value.(type) {
	case []any:
		return algo.Map(value, func(item any) any { return withMoments(item, now) })
	case map[string]any:
		changed := make(map[string]any, len(value))
		for key, item := range value {
			changed[key] = withMoments(item, now)
		}
		return changed
	case string:
		relative := ReplaceTimestamps(value, func(_ string, at time.Time, _ bool) string { return distance(at.Sub(now)) })
		if relative != value {
			return moment{value, relative}
		}
	case json.Number:
		if away, isTime := distanceOfUnixTime(value, now); isTime {
			return moment{value, distance(away)}
		}
	}
	return value
}

// distanceOfUnixTime reads a number as the seconds, or smaller units, since 1970. isTime is false unless that gives a
// time within ten years of now.
func distanceOfUnixTime(number json.Number, now time.Time) (_ time.Duration, isTime bool) {
	const fewestDigits, tenYears = 10, 10 * 365 * 24 * 60 * 60
	if len(number) < fewestDigits {
		return 0, false
	}
	count, _ := number.Float64()
	for _, perSecond := range []float64{1, 1e3, 1e6, 1e9} {
		if seconds := count/perSecond - float64(now.Unix()); -tenYears < seconds && seconds < tenYears {
			return time.Duration(seconds) * time.Second, true
		}
	}
	return 0, false
}

// distance words how far a time is from its round. It is rounded to minutes, since a round takes some seconds.
func distance(d time.Duration) string {
	const day = 24 * time.Hour
	length := d.Abs().Round(time.Minute)
	if length == 0 {
		return PresentTime
	}
	var parts []string
	if length >= day {
		parts = append(parts, phrase.Count(int(length/day), "day"))
	}
	if length%day != 0 {
		parts = append(parts, phrase.Count(int(length%day/time.Minute), "minute"))
	}
	if d < 0 {
		return fmt.Sprintf("(%s ago)", phrase.And(parts))
	}
	return fmt.Sprintf("(in %s)", phrase.And(parts))
}
