package adapterproc

import (
	"bytes"
	"encoding/json"
	"testing"

	"pinyon/internal/redact"
)

func standInsFor(secrets ...string) *standIns {
	s := newStandIns()
	set := redact.NewSet(secrets)
	s.secrets = func() *redact.Set { return set }
	return s
}

func TestStandInsKeepResultsEqualOrDifferent(t *testing.T) {
	s := standInsFor("Zq8vT3mK/xW5nR7+")
	// The values in a group are equal, and those in different groups are not.
	groups := [][]string{
		{`"Zq8vT3mK/xW5nR7+"`, `"Zq8vT3mK\/xW5nR7\u002b"`},
		{`"Zq8vT3mK/xW5nR7"`},
		{`"Zq8vT3mK%2FxW5nR7+"`},
		{`"***"`},
		{`{"Zq8vT3mK":["\"",1,"a Zq8vT3mK"]}`},
		{`{"Zq8vT3mK":["\"",1,"b Zq8vT3mK"]}`},
	}
	groupOf := map[string]int{}
	for i, group := range groups {
		for _, value := range group {
			concealed := s.Conceal([]byte(value))
			if !json.Valid(concealed) || bytes.Contains(concealed, []byte("Zq8vT3mK")) {
				t.Errorf("%s became %s", value, concealed)
			}
			if restored := s.Restore(concealed); string(restored) != value {
				t.Errorf("%s would be sent back as %s", value, restored)
			}
			if other, found := groupOf[string(concealed)]; found && other != i {
				t.Errorf("%s became equal to %s", value, groups[other][0])
			}
			groupOf[string(concealed)] = i
		}
	}
	if len(groupOf) != len(groups) {
		t.Errorf("equal values became different: %v", groupOf)
	}
}

func TestStandInsLeaveWhatACheckInterprets(t *testing.T) {
	s := standInsFor("1", "true", "mismatch", "mod_revision", "1234567890", "00000000-0000-0001", "Sent-by-Pinyon7",
		"pw-2026-01-02T15")
	s.Restore([]byte(`["Sent-by-Pinyon7"]`))
	for _, value := range []string{
		`[1,"1",true,"true","mismatch"]`,
		`{"mod_revision" : 1234567890,"time":"171234567890123"}`,
		`"0/00000000A1"`,
		`"2026-01-02T15:04:05.394760Z"`,
		`"Sent-by-Pinyon7"`,
	} {
		if got := s.Conceal([]byte(value)); string(got) != value {
			t.Errorf("%s became %s", value, got)
		}
	}
}
