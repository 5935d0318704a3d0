package notation

// This file reads single numbers, and encodes them so that they compare as bytes.

import (
	"encoding/binary"
	"math/big"
	"strconv"
	"strings"
	"time"

	"pinyon/internal/lazyregexp"
)

// numberReader reads the number at the start of text. It returns the number in decimal, as in -12.5e3, and the rest of
// the text.
type numberReader func(text string) (number, rest string, ok bool)

// readerOf has the reader for each of the Words.
var readerOf = map[string]numberReader{
	"int": readInt, "hex": readHex, "decimal": readDecimal, "time": readTime, "gtid": readGTID,
}

const decimalDigits = "0123456789"

func readInt(text string) (number, rest string, ok bool) {
	digits := text
	if strings.HasPrefix(text, "-") || strings.HasPrefix(text, "+") {
		digits = text[1:]
	}
	rest = strings.TrimLeft(digits, decimalDigits)
	return text[:len(text)-len(rest)], rest, len(rest) < len(digits)
}

func readHex(text string) (number, rest string, ok bool) {
	text = strings.TrimPrefix(text, "0x")
	rest = strings.TrimLeft(text, decimalDigits+"abcdefABCDEF")
	digits := text[:len(text)-len(rest)]
	if small, err := strconv.ParseUint(digits, 16, 64); err == nil {
		return strconv.FormatUint(small, 10), rest, true
	}
	large, ok := new(big.Int).SetString(digits, 16)
	return large.String(), rest, ok
}

func readDecimal(text string) (number, rest string, ok bool) {
	_, rest, ok = readInt(text)
	if fraction, hasPoint := strings.CutPrefix(rest, "."); hasPoint {
		rest = strings.TrimLeft(fraction, decimalDigits)
		ok = ok && len(rest) < len(fraction)
	}
	if strings.HasPrefix(rest, "e") || strings.HasPrefix(rest, "E") {
		var exponent string
		exponent, rest, _ = readInt(rest[1:])
		_, err := strconv.ParseInt(exponent, 10, 32)
		ok = ok && err == nil
	}
	return text[:len(text)-len(rest)], rest, ok
}

// timePattern matches a time of RFC 3339, also with a space for the T, and an offset such as +01 or +0100. A time with
// more than nine digits after the point does not match, because it would tie with its neighbors.
var timePattern = lazyregexp.New(`^\d{4}-\d\d-\d\d[Tt ]\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:[Zz]|[-+]\d\d(?::?\d\d)?)`)

func readTime(text string) (number, rest string, ok bool) {
	written := timePattern().FindString(text)
	if written == "" {
		return "", "", false
	}
	standard := strings.ToUpper(strings.Replace(written, " ", "T", 1))
	switch len(standard) - strings.LastIndexAny(standard, "+-") {
	case len("+00"):
		standard += ":00"
	case len("+0000"):
		standard = standard[:len(standard)-2] + ":" + standard[len(standard)-2:]
	}
	t, err := time.Parse(time.RFC3339Nano, standard)
	// The nanoseconds of the year 1, which some clients write for "never", do not fit in 64 bits.
	nanoseconds := big.NewInt(t.Unix())
	nanoseconds.Mul(nanoseconds, big.NewInt(int64(time.Second)))
	nanoseconds.Add(nanoseconds, big.NewInt(int64(t.Nanosecond())))
	return nanoseconds.String(), text[len(written):], err == nil
}

// GTID is a global transaction ID, as described by "GTID Format and Storage" in MySQL's manual, and by "Global
// Transaction ID" in MariaDB's.
type GTID struct {
	Log    string // MariaDB's domain, or MySQL's UUID with its tag; each counts its transactions from 1
	Server int64  // MariaDB's server id, which changes in a failover while the count goes on
	Number int64
}

const mysqlLog = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?::[a-z_]\w*)?`

var (
	// MariaDB prints domain-server-9. MySQL prints uuid:9 or uuid:tag:9, and uuid:1-9 for all transactions up to there.
	oneGTID = lazyregexp.New(`^(?:(\d+)-([1-9]\d*)-|(` + mysqlLog + `):(?:1-)?)([1-9]\d{0,17})$`)
	gtidSet = lazyregexp.New(`^(?:\d+-\d+-\d+,[-\d,\s]+$|` + mysqlLog + `:\d+[-:,])`)
)

// ParseGTID reports whether text is a GTID or a set of them. It returns the last one, or the zero GTID if the set has
// holes or several logs.
func ParseGTID(text string) (last GTID, ok bool) {
	if !strings.Contains(text, "-") { // most hints have none, and the patterns are slow
		return GTID{}, false
	}
	text = strings.ToLower(strings.TrimSpace(text))
	parts := oneGTID().FindStringSubmatch(text)
	if parts == nil {
		return GTID{}, gtidSet().MatchString(text)
	}
	server, _ := strconv.ParseInt(parts[2], 10, 64)
	number, _ := strconv.ParseInt(parts[4], 10, 64)
	return GTID{Log: parts[1] + parts[3], Server: server, Number: number}, true
}

// readGTID keeps only the Number, so the caller must see to it that there is one Log. A plain 0 precedes all GTIDs.
func readGTID(text string) (number, rest string, ok bool) {
	last, _ := ParseGTID(text)
	return strconv.FormatInt(last.Number, 10), "", last.Number > 0 || text == "0"
}

// The first byte of the key of a number.
const (
	negative = 1 + iota
	zero
	positive
)

// appendKey appends the key of a number that a numberReader returned. The number is taken as 0.DIGITS times a power of
// ten, and its key is the sign, the exponent, the digits and a zero byte. For a negative number, all bytes after the
// sign are inverted. No key begins with another, so a sequence of keys compares as the sequence of its numbers does.
func appendKey(key []byte, number string) []byte {
	mantissa := strings.TrimLeft(number, "+-")
	exponent := int64(0)
	if at := strings.IndexAny(mantissa, "eE"); at >= 0 {
		exponent, _ = strconv.ParseInt(mantissa[at+1:], 10, 64)
		mantissa = mantissa[:at]
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := strings.TrimLeft(whole+fraction, "0")
	if digits == "" {
		return append(key, zero)
	}
	exponent += int64(len(digits) - len(fraction))
	start := len(key)
	key = append(key, positive)
	key = AppendInt64(key, exponent)
	key = append(key, strings.TrimRight(digits, "0")...)
	key = append(key, 0)
	if number[0] == '-' {
		for at := start; at < len(key); at++ {
			key[at] = ^key[at]
		}
		key[start] = negative
	}
	return key
}

// AppendInt64 appends eight bytes that compare as n does.
func AppendInt64(key []byte, n int64) []byte {
	return binary.BigEndian.AppendUint64(key, uint64(n)^1<<63)
}

// IsZero reports whether all numbers of a key are 0.
func IsZero(key string) bool { return strings.Trim(key, string(rune(zero))) == "" }
