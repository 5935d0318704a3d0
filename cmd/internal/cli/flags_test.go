package cli

import (
	"slices"
	"testing"
)

func TestSplitCommand(t *testing.T) {
	for line, want := range map[string][]string{
		` a  b `:               {"a", "b"},
		`'a b' --x="c 'd'" ""`: {"a b", "--x=c 'd'", ""},
		`a\ b "\"" '\' \d`:     {"a b", `"`, `\`, `\d`},
		`a x?y&z;#$(b)`:        {"a", "x?y&z;#$(b)"},
		`a "b`:                 nil,
	} {
		if got, err := SplitCommand(line); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
}

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{
		"1024B": 1024, "512MiB": 512 << 20, "2GiB": 2 << 30, "100MB": 100e6, "7 kB": 7000, "1B": 1,
		"": 0, "512": 0, "MiB": 0, "-1MiB": 0, "0": 0, "1.5GiB": 0, "9223372036854775807KiB": 0, "12mib": 0,
	} {
		if got, err := ParseSize(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("parseSize(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
}
