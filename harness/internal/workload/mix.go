package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/phrase"
)

// Mix says how often each operation is asked for, in parts of their sum.
type Mix []Share

// Share is one operation's part.
type Share struct {
	F     string
	Parts int
}

// ParseMix reads "get=50,put=30,cas=20".
func ParseMix(text string) (Mix, error) {
	var m Mix
	for _, part := range strings.Split(text, ",") {
		f, n, ok := strings.Cut(strings.TrimSpace(part), "=")
		parts, err := strconv.Atoi(n)
		if !ok || f == "" || err != nil || parts < 0 || parts > 1e6 {
			return nil, fmt.Errorf("invalid mix %q: expected OPERATION=WEIGHT, e.g. get=50,put=50", part)
		}
		m = append(m, Share{f, parts})
	}
	if m.sum() == 0 {
		return nil, fmt.Errorf("mix %q needs a positive weight", text)
	}
	return m, nil
}

// String is the text that ParseMix reads.
func (m Mix) String() string {
	return phrase.Join(m, ",", func(s Share) string { return fmt.Sprintf("%s=%d", s.F, s.Parts) })
}

func (m Mix) sum() (n int) {
	for _, s := range m {
		n += s.Parts
	}
	return n
}

// CheckSupportedBy says which operation of the mix the store does not answer.
func (m Mix) CheckSupportedBy(c Claim) error {
	for _, s := range m {
		if s.Parts > 0 && !slices.Contains(c.Ops, s.F) {
			return fmt.Errorf("%s does not support %q; it supports %s", c.Name, s.F, strings.Join(c.Ops, ", "))
		}
	}
	return nil
}

// DefaultMix suits the claim's model and operations.
func DefaultMix(c Claim) Mix {
	switch w := ModelEntry(c.Model).Traits.Workload; {
	case w.Positions:
		return Mix{{"append", 50}, {"get", 50}}
	case w.WriteStep != "" && slices.Contains(c.Ops, "read"):
		return Mix{{"txn", 75}, {"read", 25}}
	case w.WriteStep != "":
		return Mix{{"txn", 100}}
	case len(c.Ops) > 0 && !(slices.Contains(c.Ops, "get") && slices.Contains(c.Ops, "put")):
		return evenMix(c.Ops)
	case slices.Contains(c.Ops, "cas"):
		return Mix{{"get", 50}, {"put", 35}, {"cas", 15}}
	}
	return Mix{{"get", 50}, {"put", 50}}
}

// evenMix has equal parts of all operations but those that are meant for the end.
func evenMix(ops []string) (m Mix) {
	for _, f := range ops {
		if f != "drain" && f != "final-read" || len(ops) == 1 {
			m = append(m, Share{f, 1})
		}
	}
	return m
}
