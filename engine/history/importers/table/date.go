package table

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"pinyon/internal/lazyregexp"
)

var (
	// dateForm is a date in numbers, and what follows it.
	dateForm = lazyregexp.New(`^([0-9]{1,4})([-/.])([0-9]{1,2})([-/.])([0-9]{1,4})(?:[T ,]+(.+))?$`)
	// ofDayForm is a time of day: hour, minute, second, fraction, half of the day,
	// and a zone.
	ofDayForm = lazyregexp.New(`^([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]+))?)?(?: ?([AaPp])\.?[Mm]\.?)?(?: ?([+-][0-9]{2}:?(?:[0-9]{2})?|[A-Za-z]{1,5}))?(?: [A-Z]{1,5})?$`)
	// secondsForm finds the seconds in a date or a time of day, and gives their fraction.
	secondsForm = lazyregexp.New(`[0-9](?::[0-9]{2}){2,}(?:[.,]([0-9]+))?`)
	// afterDate is what Go and Java write behind a date: a clock of the machine and
	// the name of a place.
	afterDate = lazyregexp.New(` m=[+-][0-9.]+$|\[[A-Za-z/_+-]+\]$`)
	weekday   = lazyregexp.New(`^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? +`)
)

// namedMonths are the usual dates with a name for the month.
var namedMonths = []string{
	"2 Jan 2006 15:04:05", "2 Jan 2006 15:04:05 MST", "2 Jan 2006 15:04:05 -0700", "2-Jan-2006 15:04:05", "2-Jan-06 15:04:05 MST",
	"2/Jan/2006:15:04:05 -0700", "Jan _2, 2006 15:04:05", "Jan _2, 2006 3:04:05 PM", "Jan _2 15:04:05", "Jan _2 15:04:05 2006",
	"Jan _2 15:04:05 MST 2006", "Jan _2 15:04:05 -0700 2006",
}

// parseISODate is a shortcut for ParseDate without patterns. It takes the usual form, such as 2020-05-13T10:57:38.07Z,
// also with a space for the T, and with an offset or without a zone.
func parseISODate(text string) (ns int64, way string, ok bool) {
	const dateEnd, secondsEnd = len(time.DateOnly), len(time.DateTime)
	if len(text) < secondsEnd || text[dateEnd] != 'T' && text[dateEnd] != ' ' || text[secondsEnd-3] != ':' {
		return 0, "", false
	}
	way = wayDate
	switch zone := strings.TrimLeft(text[secondsEnd:], ".0123456789"); {
	case zone == "":
		way = wayLocal
		text += "Z"
	case zone == "Z":
	case len(zone) != len("+00:00") || zone[0] == ',' || zone[1:3] > "23" || zone[4:] > "59":
		return 0, "", false // time.Parse would allow the offsets 24:00 and 00:60
	}
	t, err := time.Parse(time.RFC3339, text[:dateEnd]+"T"+text[dateEnd+1:])
	return t.UnixNano(), way, err == nil && t.Year() >= firstYear && t.Year() <= lastYear
}

// Nanoseconds since 1970 overflow not far beyond these years.
const firstYear, lastYear = 1700, 2250

// ParseDate reads a date with a time of day, or a time of day alone. A date
// without a zone is taken as UTC.
func ParseDate(text string) (ns int64, way, problem string) {
	text = weekday().ReplaceAllString(afterDate().ReplaceAllString(text, ""), "")
	if m := dateForm().FindStringSubmatch(text); m != nil {
		var y, mon, d int
		if y, mon, d, problem = dateOf(m); problem != "" {
			return 0, "", problem
		}
		if m[6] == "" {
			return 0, "", "has no time of day"
		}
		day := time.Date(y, time.Month(mon), d, 0, 0, 0, 0, time.UTC)
		since, zone, ok := ofDay(m[6])
		if !ok || day.Day() != d || int(day.Month()) != mon || y < firstYear || y > lastYear {
			return 0, "", notATime
		}
		return day.UnixNano() + since, zone, ""
	}
	if since, zone, ok := ofDay(text); ok && zone == wayLocal {
		return since, wayOfDay, ""
	}
	for _, layout := range namedMonths {
		if t, err := time.Parse(layout, text); err == nil {
			way = wayLocal
			if zone, offset := t.Zone(); strings.Contains(layout, "-0700") || zone == "GMT" || strings.Contains(layout, "MST") && zone == "UTC" {
				way = wayDate
			} else if strings.Contains(layout, "MST") && offset == 0 {
				way = "a date in " + zone
			}
			if t.Year() == 0 {
				t = t.AddDate(2000, 0, 0) // a log that leaves the year out
			}
			return t.UnixNano(), way, ""
		}
	}
	return 0, "", notATime
}

// dateOf tells year, month and day apart.
func dateOf(m []string) (year, month, day int, problem string) {
	a, _ := strconv.Atoi(m[1])
	b, _ := strconv.Atoi(m[3])
	c, _ := strconv.Atoi(m[5])
	switch {
	case m[2] != m[4] || len(m[1]) != 4 && len(m[5]) != 4:
		return 0, 0, 0, "is an ambiguous date; write it as 2024-02-01"
	case len(m[1]) == 4:
		return a, b, c, ""
	case m[2] == "." || a > 12 || a == b:
		return c, b, a, ""
	case b > 12:
		return c, a, b, ""
	}
	return 0, 0, 0, fmt.Sprintf("may be %04d-%02d-%02d or %04d-%02d-%02d; write dates with the year first", c, a, b, c, b, a)
}

// ofDay reads a time of day, less the offset of its zone.
func ofDay(text string) (ns int64, way string, ok bool) {
	m := ofDayForm().FindStringSubmatch(text)
	if m == nil {
		return 0, "", false
	}
	h, _ := strconv.Atoi(m[1])
	min, _ := strconv.Atoi(m[2])
	s, _ := strconv.Atoi(m[3])
	fraction, _ := strconv.Atoi((m[4] + "000000000")[:9])
	if m[5] != "" {
		if h < 1 || h > 12 {
			return 0, "", false
		}
		h %= 12
		if strings.EqualFold(m[5], "p") {
			h += 12
		}
	}
	if h > 23 || min > 59 || s > 60 {
		return 0, "", false
	}
	ns = int64(time.Duration(h)*time.Hour+time.Duration(min)*time.Minute+time.Duration(s)*time.Second) + int64(fraction)
	switch zone := strings.ToUpper(m[6]); {
	case zone == "":
		return ns, wayLocal, true
	case zone == "Z" || zone == "UTC" || zone == "GMT":
		return ns, wayDate, true
	case zone[0] != '+' && zone[0] != '-':
		return ns, "a date in " + zone, true
	default:
		digits := strings.ReplaceAll(zone[1:], ":", "") + "00"
		oh, _ := strconv.Atoi(digits[:2])
		om, _ := strconv.Atoi(digits[2:4])
		offset := int64(time.Duration(oh)*time.Hour + time.Duration(om)*time.Minute)
		if zone[0] == '-' {
			offset = -offset
		}
		return ns - offset, wayDate, oh < 24 && om < 60
	}
}
