package table

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/lazyregexp"
)

// tableClock reads the times of a table. All must be written in one way, as
// times that are written in two cannot be compared.
type tableClock struct {
	way   string // how the first was written
	first cell
	grid  timeGrid

	fraction    bool  // the latest number has one
	unix        uint8 // what the numbers may be as times since 1970, see unixUnit
	short       cell  // a time of few digits and an exponent, as spreadsheets round
	early, late int64 // of the times of day
}

// The ways to write a time. A date with the name of a zone is a way of its own
// for each name.
const (
	wayNumber   = "a number"
	wayDuration = "a duration"
	wayOfDay    = "a time of day"
	wayLocal    = "a date without a zone"
	wayDate     = "a date with a zone"
)

// isDate reports whether a way to write a time has a date. way is "" if there are no times.
func isDate(way string) bool {
	return way != "" && way != wayNumber && way != wayDuration && way != wayOfDay
}

// isNoTime reports whether a cell is what programs write where there is no time: a word for null, a missing time of
// pandas, infinity, or Go's zero time.
func isNoTime(text string) bool {
	isText := func(special string) bool { return strings.EqualFold(text, special) }
	return slices.ContainsFunc([]string{"nat", "inf", "+inf", "infinity", "0001-01-01t00:00:00z"}, isText) ||
		history.WordOfText(text) == history.WordNull
}

// time reads the time of a row; ok is false where it has none.
func (r *tableReader) time(row *tableRow, name string) (ns int64, ok bool, err error) {
	c, err := r.timeCell(row, name)
	if err != nil || c.text == "" || c.v == history.Null || c.v.Kind() != history.KindInt && isNoTime(c.text) {
		return 0, false, err
	}
	if r.m.pending != nil && name == r.timeName() && slices.Contains(r.m.pending, c.text) {
		return 0, false, nil
	}
	clock := &r.clock
	if name == "took" {
		clock = &r.took
	}
	unit, given := r.m.unit(name)
	n, isInt := c.v.Int64()
	way, problem := wayNumber, ""
	switch {
	case isInt && n >= ingest.Endless:
	case isInt && (n > math.MaxInt64/unit || n < -math.MaxInt64/unit):
		n, problem = 0, notATime
	case isInt:
		n *= unit
	default:
		clock.fraction = false
		n, way, problem = clock.parse(c, unit)
		if clock.fraction && !given {
			problem = "has a fraction, so its unit is unclear; add unit=s, unit=ms, unit=us or unit=ns"
		}
	}
	switch {
	case name == "return" && way == wayNumber && n >= ingest.Endless:
		return 0, false, nil
	case problem == "" && (n >= ingest.Endless || name == "took" && isDate(way)):
		problem = notATime
	case problem == "" && name == "took" && n < 0:
		problem = "is a negative duration"
	}
	if problem == "" && (n != 0 || !isInt) { // 0 is 0 however the others are written
		problem = clock.see(c, n, way)
	}
	if problem != "" {
		return 0, false, r.fail(c, name, "%s %s", ingest.OrNone(c.text), problem)
	}
	return n, true, nil
}

// timeCell is get for a time. The cell of a date may lack its value.
func (r *tableReader) timeCell(row *tableRow, name string) (cell, error) {
	if r.clock.way != wayNumber && len(r.m.columns[name]) == 1 {
		if c, ok := row.findString(r.m.columns[name][0]); ok && !r.isNull(c, name, false) {
			return c, nil
		}
	}
	return r.get(row, name)
}

// see compares a time with those before it, and says what is wrong.
func (k *tableClock) see(c cell, n int64, way string) (problem string) {
	if k.way == "" {
		k.way, k.first, k.early, k.late = way, c, n, n
		k.first.text = strings.Clone(c.text)
	}
	k.grid.add(n)
	k.early, k.late = min(k.early, n), max(k.late, n)
	switch {
	case k.way != way:
		return fmt.Sprintf("is %s, but %s on line %d is %s; use one format for all times", way, k.first.text, k.first.line, k.way)
	case way == wayOfDay && k.late-k.early > int64(12*time.Hour):
		return fmt.Sprintf("is more than 12 hours from %s on line %d, so midnight may fall between them; include the dates", k.first.text, k.first.line)
	case way == wayNumber:
		unit := unixUnit(n)
		if k.unix |= unit; k.unix < notUnix && k.unix != unit {
			return fmt.Sprintf("is a Unix time in a different unit from %s on line %d; use one unit for all times", k.first.text, k.first.line)
		}
	}
	return ""
}

// bareTime returns the first time that was read as nanoseconds for lack of a unit.
func (r *tableReader) bareTime() ingest.BareTime {
	instants := r.timeName()
	if instants == "took" {
		instants = cmp.Or(r.m.timestamp, "invoke")
	}
	unixUnit := map[uint8]string{1: "s", 2: "ms", 4: "us", 8: "ns"}[r.clock.unix]
	isBare := func(name string, clock *tableClock) bool {
		_, given := r.m.unit(name)
		return !given && clock.way == wayNumber && !namesNanoseconds(r.m.columns[name][0].text)
	}
	if r.m.noClock || r.m.goStructs() {
		return ingest.BareTime{}
	}
	hasBareLatency := isBare("took", &r.took)
	switch {
	case isBare(instants, &r.clock) && unixUnit != "ns":
		first := r.clock.first
		return ingest.BareTime{
			Text: first.text, Line: first.line, UnixUnit: unixUnit, IsBesideUnits: r.took.way != "" && !hasBareLatency,
		}
	case hasBareLatency:
		return ingest.BareTime{Text: r.took.first.text, Line: r.took.first.line, IsBesideUnits: true}
	}
	return ingest.BareTime{}
}

// checkUnit is for a verdict that depends on lengths of time, if the caller will not try other units itself. In any
// unit but nanoseconds, bare numbers would make every staleness bound hold. Numbers that may be Unix times in another
// unit are refused, and others earn a warning.
func (r *tableReader) checkUnit() error {
	switch bare := r.rep.BareTime; {
	case bare.UnixUnit != "":
		return r.fail(r.clock.first, r.timeName(), "the verdict depends on the unit of the times, and %s may be a Unix "+
			"time in %s or a count of nanoseconds; add unit=%[2]s or unit=ns to the mapping", bare.Text, bare.UnixUnit)
	case bare.Text != "":
		r.rep.WarnMayHide("the times have no unit, so they are read as nanoseconds; add unit=ns to the mapping to " +
			"confirm that, or else unit=us, unit=ms or unit=s")
	}
	return nil
}

// namesNanoseconds reports whether a column has a name such as start_ns or callNanos.
func namesNanoseconds(column string) bool {
	return strings.HasSuffix(column, "_ns") || strings.HasSuffix(column, "Ns") ||
		strings.Contains(strings.ToLower(column), "nano")
}

// notUnix is for numbers that are no times of our days since 1970.
const notUnix = 1 << 4

// unixUnit tells in which unit a number would be a time of our days (from 2008 to
// 2042) since 1970: 1 for seconds, 2, 4 and 8 for ms, us and ns.
func unixUnit(n int64) uint8 {
	for i, second := range [...]int64{1, 1e3, 1e6, 1e9} {
		if n >= 1_200_000_000*second && n < 2_300_000_000*second {
			return 1 << i
		}
	}
	return notUnix
}

// HaveOneUnixUnit reports whether two histories, whose times had no unit, agree on the unit in which all of their calls
// would be Unix times of our days, or on there being none.
func HaveOneUnixUnit(a, b *history.Raw) bool {
	unitsOf := func(h *history.Raw) (units uint8) {
		for i := range h.Len() {
			units |= unixUnit(h.Header.TimeOrigin + h.Invoke(i))
		}
		if bits.OnesCount8(units) != 1 {
			return notUnix
		}
		return units
	}
	return unitsOf(a) == unitsOf(b)
}

const notATime = "is not a time; expected a number, or a date such as 2020-05-13T10:57:38.07Z"

var (
	numberForm = lazyregexp.New(`^([+-]?)([0-9]+)(?:([.,])([0-9]*))?(?:[eE]([+-]?[0-9]{1,3}))?$`)
	thousands  = lazyregexp.New(`^[+-]?[1-9][0-9]{0,2},[0-9]{3}$`)
	noHourForm = lazyregexp.New(`^[0-9]{1,2}:[0-9]{2}([.,][0-9]+)?$`)
)

// parse reads a time that is no integer of JSON. problem is what is wrong with
// it, to follow the text.
func (k *tableClock) parse(c cell, unit int64) (ns int64, way, problem string) {
	if ns, way, ok := parseISODate(c.text); ok {
		return ns, way, ""
	}
	text := strings.ToValidUTF8(c.text, "?")
	if m := numberForm().FindStringSubmatch(text); m != nil {
		if thousands().MatchString(text) {
			return 0, "", "is ambiguous (decimal comma or thousands separator); write it without a comma"
		}
		return k.number(c, m, unit)
	}
	if noHourForm().MatchString(text) {
		return 0, "", "has no hour or no seconds, as when a spreadsheet saves what it shows; export the file again, or format the column as yyyy-mm-dd hh:mm:ss.000 before saving"
	}
	if d, err := time.ParseDuration(strings.Replace(strings.ReplaceAll(text, " ", ""), ",", ".", 1)); err == nil {
		return int64(d), wayDuration, ""
	}
	return ParseDate(text)
}

// number reads the parts of a decimal: sign, digits, point, fraction, exponent.
func (k *tableClock) number(c cell, m []string, unit int64) (ns int64, way, problem string) {
	exponent, _ := strconv.Atoi(m[5])
	if len(m[2]) > 400 || len(m[4]) > 400 {
		return 0, "", notATime
	}
	x, _ := new(big.Rat).SetString(m[1] + m[2] + "." + m[4] + "0e" + strconv.Itoa(exponent))
	k.fraction = !x.IsInt()
	if digits := len(strings.Trim(m[2]+m[4], "0")); m[5] != "" && digits <= 6 && exponent-len(m[4]) > 0 {
		k.short = c
	}
	x.Mul(x, new(big.Rat).SetInt64(unit))
	n := new(big.Int).Div(x.Num(), x.Denom()) // towards the past
	switch {
	case n.Sign() > 0 && n.Cmp(big.NewInt(ingest.Endless)) >= 0 && exponent < 30:
		return ingest.Endless, wayNumber, ""
	case !n.IsInt64():
		return 0, "", notATime
	}
	return n.Int64(), wayNumber, ""
}
