package notation

import (
	"cmp"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

const uuid = "3E11FA47-71CA-11E1-9E33-C80AA9429562"

func TestOrderOfPositions(t *testing.T) {
	// Each list ascends, and " = " joins the spellings of one position.
	for pattern, ascending := range map[string][]string{
		"int":               {"-100000000000000000000", "-10", "-9", "0 = -0 = 000", "9 = +9", "10", "9223372036854775808"},
		"hex":               {"0", "9", "a = 0xA = 000a", "10", "1e5", "ffffffffffffffff", "00010000000000000000"},
		"decimal":           {"-1.25", "-1.2", "0.0 = 0", "0.09", "0.1 = 1e-1", "1.0000000002", "1.000000001", "1.0e70"},
		"hex/hex":           {"0/0", "0/FFF8", "0/16B3748 = 00/016b3748", "9/0", "A/0", "16/B374D848"},
		"int-int":           {"9-10", "10-9", "10-10", "10-18446744073709551615", "11-0"},
		"int.int":           {"5.1", "5.9", "5.10"},
		"int:int...":        {"12:9", "12:9:-1", "12:9:-1:0", "12:9:0", "12:10", "100:0"},
		"skip.int:int":      {"binlog.000009:900 = mysql-bin.9:900", "binlog.000009:1000", "binlog.000010:4"},
		"skip:int#int#skip": {"1:1#9#1=20 = 0:1#9#1=1#2=7", "1:1#10#1=1"},
		"int-skip-int":      {"0-2-9", "0-1-10 = 0-2-10"},
		"gtid":              {"0", "0-2-9", "0-1-10 = 0-2-10", uuid + ":11 = " + uuid + ":1-11", uuid + ":tag:1-12"},
		"int#int=int":       {"1#1=9", "1#1=10"},
		"time-hex":          {"2026-01-31T12:00:00Z-0009", "2026-01-31T12:00:00Z-000A"},
		"time": {"0001-01-01T00:00:00Z", "1969-12-31T23:59:59.5Z", "1970-01-01T00:00:00Z",
			"2026-01-31T12:00:00Z = 2026-01-31 13:00:00+01 = 2026-01-31t06:30:00.000-05:30",
			"2026-01-31T12:00:00.000000001Z", "2026-01-31T12:00:00.1Z = 2026-01-31T13:30:00.1+0130",
			"9999-12-31T23:59:59Z"},
	} {
		n := Parse(pattern)
		var keys []string
		var want []int64
		for rank, spellings := range ascending {
			for text := range strings.SplitSeq(spellings, " = ") {
				key, ok := n.Key(text)
				if !ok {
					t.Errorf("%s cannot read %s", pattern, text)
				}
				keys = append(keys, key)
				want = append(want, int64(rank))
			}
		}
		if got := Ranks(keys); !slices.Equal(got, want) {
			t.Errorf("%s: got the ranks %v, want %v", pattern, got, want)
		}
		if _, ok := n.Key(n.Example()); !ok {
			t.Errorf("%s cannot read its own example", pattern)
		}
	}
}

func TestMalformedInput(t *testing.T) {
	for pattern, texts := range map[string][]string{
		"int":        {"", "-", "1.0", "0x1", "1 "},
		"hex":        {"", "0x", "-1", "g"},
		"decimal":    {"1.", ".5", "1e", "1e99999999999", "NaN"},
		"hex/hex":    {"0", "0/", "/0", "0-1", "0/1/2"},
		"gtid":       {"", "9", "0-1", "0-1-0", "2026-01-31", "0-1-9,1-1-9", "a:9", uuid, uuid + ":0", uuid + ":2-9"},
		"skip:int":   {"1", ":1", "a:"},
		"int:int...": {"1", "1:2:", "1:2-3"},
		"time":       {"2026-01-31", "2026-01-31T12:00:00", "2026-02-30T12:00:00Z", "2026-01-31T12:00:00.0123456789Z"},
	} {
		for _, text := range texts {
			if _, ok := Parse(pattern).Key(text); ok {
				t.Errorf("%s reads %q", pattern, text)
			}
		}
	}
	for _, pattern := range []string{
		"", "int...", "int-", "-int", "int--int", "int int", "hex/string", "skip", "skip-skip", "int:skip...",
		"skip:gtid", "gtid...",
	} {
		if Parse(pattern) != nil {
			t.Errorf("%q should be no pattern", pattern)
		}
	}
}

func TestKeysCompareAsFractionsDo(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() (text string, value *big.Rat) {
		text = fmt.Sprintf("%s%d.%0*de%d", []string{"", "-"}[random.IntN(2)], random.IntN(12), random.IntN(3),
			random.IntN(12), random.IntN(5)-2)
		value, _ = new(big.Rat).SetString(text)
		return text, value
	}
	n := Parse("decimal/decimal")
	for range 20_000 {
		a, valueA := draw()
		b, valueB := draw()
		c, valueC := draw()
		d, valueD := draw()
		first, _ := n.Key(a + "/" + b)
		second, _ := n.Key(c + "/" + d)
		if want := cmp.Or(valueA.Cmp(valueC), valueB.Cmp(valueD)); strings.Compare(first, second) != want {
			t.Fatalf("%s/%s against %s/%s: want %d", a, b, c, d, want)
		}
	}
}

func TestTimesAreNanoseconds(t *testing.T) {
	if n, ok := Parse("time").Int64("1970-01-01T01:00:01.5+01:00"); !ok || n != 1_500_000_000 {
		t.Errorf("got %d, %v", n, ok)
	}
}

func TestGuess(t *testing.T) {
	for texts, want := range map[string]string{
		"1 100000000000000000000": "int", "1 1.5": "decimal", "0/1 A/0": "hex/hex", "1-0": "int-int",
		"1:2 1:2:-1": "int:int...", "00000000000000090000 000000000000001e0000": "hex",
		"2026-01-31T12:00:00Z": "time", "cafe": "<nil>", "1-0 0/1": "<nil>",
	} {
		if got := fmt.Sprint(Guess(strings.Fields(texts)...)); got != want {
			t.Errorf("%s: got %s, want %s", texts, got, want)
		}
	}
}
