package phrase

import (
	"strconv"
	"strings"
)

// Duration writes nanoseconds with two or three digits: "78 us", "5.1 ms".
func Duration(ns int64) string {
	x, unit := float64(ns), "ns"
	for _, next := range []string{"us", "ms", "s"} {
		if x > -999.5 && x < 999.5 {
			break
		}
		x, unit = x/1000, next
	}
	decimals := 0
	if x > -10 && x < 10 {
		decimals = 1
	}
	return strings.TrimSuffix(strconv.FormatFloat(x, 'f', decimals, 64), ".0") + " " + unit
}
