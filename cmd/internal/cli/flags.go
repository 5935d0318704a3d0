package cli

// This file has the kinds of flags, help texts and parsers of flag values that several subcommands share. Flags
// are those of the libraries cobra and pflag.

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/engine/history/suggest"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/settings"
)

// Single is a flag with a string that a second use must not replace, because the user would take both for granted. It
// implements pflag.Value.
type Single struct {
	Value *string
	isSet bool
}

func (s *Single) String() string { return *s.Value }

// Type is required by pflag.Value.
func (s *Single) Type() string { return "string" }

// Set refuses a value other than an earlier one.
func (s *Single) Set(value string) error {
	if s.isSet && value != *s.Value {
		return fmt.Errorf("it was given already, as %q; run the command once for each, or without this flag", *s.Value)
	}
	*s.Value = value
	s.isSet = true
	return nil
}

// Choice is a flag that takes one of a few words. It implements pflag.Value.
type Choice struct {
	value *string  // the word that was given, or the default
	Words []string // the words that are allowed
	// IsValid, if set, reports whether a value that is not among the Words is allowed too.
	IsValid func(string) bool
}

// AddChoice defines a Choice flag. Its help is usage, followed by the allowed words.
func AddChoice(fs *pflag.FlagSet, value *string, name, defaultValue, usage string, words ...string) *Choice {
	*value = defaultValue
	choice := &Choice{value: value, Words: words}
	fs.Var(choice, name, usage+": "+strings.Join(words, ", "))
	return choice
}

func (c *Choice) String() string { return *c.value }

// Type is required by pflag.Value. It is empty, because the help has its own table of placeholders.
func (c *Choice) Type() string { return "" }

// Set accepts one of the allowed words, and otherwise suggests the closest.
func (c *Choice) Set(word string) error {
	if slices.Contains(c.Words, word) || c.IsValid != nil && c.IsValid(word) {
		*c.value = word
		return nil
	}
	text := "expected " + strings.Join(c.Words, ", ")
	if near := suggest.Closest(word, c.Words); near != "" {
		text += "; did you mean " + near + "?"
	}
	return errors.New(text)
}

// DidYouMean returns the end of an error message about an unknown word: "; did you mean X?" if a known word X
// is spelled alike, and else "; " followed by the advice in otherwise.
func DidYouMean(word string, known []string, otherwise string) string {
	return "; " + settings.DidYouMean(word, known, otherwise)
}

// AllowHelp is the help of --allow.
const AllowHelp = "accept a verdict that has the warning with this code, such as gaps-unchecked; repeatable"

// RequireHelp is the help of --require.
const RequireHelp = "report a pass as vacuous unless this condition holds, " +
	"such as 'ok(put) > 100', 'ok during faults', or 'complete' for a pass without any warning; repeatable"

// The help of --max-staleness and --staleness.
const (
	MaxStalenessHelp = "check that no read is staler than this bound: a time (200ms), " +
		"a number of acknowledged writes (3), or both (200ms,3); --level may add monotonic-reads or read-your-writes"
	StalenessHelp = "also measure how stale the reads at each node were, and find the smallest bound that holds"
)

// StalenessBound joins the values of the repeatable flag --max-staleness, such as "3" and "200ms", into the one
// string that pinyon.Options takes. It refuses an empty value, as from an unset shell variable, which would
// silently mean no bound.
func StalenessBound(values []string) (string, error) {
	if slices.Contains(values, "") {
		return "", Usagef("--max-staleness is empty; give a bound such as 200ms or 3")
	}
	return strings.Join(values, ","), nil
}

// looksLikeThousands matches a bound such as "2,500ms", in which the comma could be taken for a thousands separator.
var looksLikeThousands = lazyregexp.New(`^(\d{1,3}),(\d{3}[nuµm]?s)$`)

// ExplainCommaInBound says how the flag --max-staleness of cmd is read, if the user may have meant one long time
// instead of two bounds.
func (c *Console) ExplainCommaInBound(cmd *cobra.Command) {
	values, _ := cmd.Flags().GetStringArray("max-staleness") // most commands have no such flag
	for _, value := range values {
		if m := looksLikeThousands().FindStringSubmatch(value); m != nil {
			writes, _ := strconv.Atoi(m[1])
			c.Say("--max-staleness %s sets two bounds: %s and %s. If you meant one time, write %s%s",
				value, phrase.Count(writes, "write"), m[2], m[1], m[2])
		}
	}
}

// AllLevels is the value of --level that checks a history against every level.
const AllLevels = "all"

// TimeLimit converts --budget, where 0 means no limit, to pinyon.Options.Budget, where 0 means the default and
// a negative value no limit.
func TimeLimit(budget time.Duration) time.Duration { return cmp.Or(budget, -1) }

// ParseSize reads a number of bytes, such as 512MiB, 100MB or 1024B. The unit is required, because a user who
// writes 512 hardly means bytes.
func ParseSize(text string) (int64, error) {
	units := []struct {
		suffix string
		bytes  int64
	}{
		{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
		{"kB", 1e3}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"B", 1},
	}
	for _, u := range units {
		digits, ok := strings.CutSuffix(text, u.suffix)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 64)
		if err != nil || n <= 0 || n > math.MaxInt64/u.bytes {
			break
		}
		return n * u.bytes, nil
	}
	return 0, fmt.Errorf("invalid size %q; expected a number with a unit, e.g. 512MiB", text)
}

// ParsePairs reads the NAME=VALUE values of a repeatable flag into a map. flag is the flag's name, for the
// error.
func ParsePairs(flag string, list []string) (map[string]string, error) {
	m := make(map[string]string, len(list))
	for _, text := range list {
		name, value, ok := strings.Cut(text, "=")
		if _, twice := m[name]; !ok || name == "" || twice {
			return nil, Usagef("%s %q: expected NAME=VALUE with a unique name", flag, text)
		}
		m[name] = value
	}
	return m, nil
}

// FormatPairs is the inverse of ParsePairs. It sorts the pairs by name.
func FormatPairs(m map[string]string) []string {
	return algo.Map(algo.SortedKeys(m), func(name string) string { return name + "=" + m[name] })
}

// SplitCommand splits a command line, such as the value of --target, into words at unquoted spaces. Outside
// single quotes, a backslash escapes a quote, a space or itself. No other shell syntax is special. A line that
// is the path of an existing file is one word, even if it contains spaces.
func SplitCommand(line string) (words []string, err error) {
	if IsFile(line) {
		return []string{line}, nil
	}
	var word []rune // nil between words
	var quote rune  // the quote that is open, or 0
	for rest := []rune(line); len(rest) > 0; rest = rest[1:] {
		switch r := rest[0]; {
		case r == '\\' && quote != '\'' && len(rest) > 1 && strings.ContainsRune(`"' \`, rest[1]):
			word = append(word, rest[1])
			rest = rest[1:]
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote = r
			word = append([]rune{}, word...) // not nil, so that "" is an empty word
		case quote != 0 || !unicode.IsSpace(r):
			word = append(word, r)
		case word != nil:
			words = append(words, string(word))
			word = nil
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("missing closing %c in %s", quote, line)
	}
	if word != nil {
		words = append(words, string(word))
	}
	return words, nil
}
