package faults

import (
	"strings"
	"testing"

	"pinyon/engine/history"
)

func TestLastActionIsNamed(t *testing.T) {
	var notes []history.Note
	for from, effect := range map[int64]string{1: "earlier", 5: "at 812", 20: "too late"} {
		detail, err := history.ParseValue(`{"action":"compact","nodes":["n1"],"effect":"` + effect + `"}`)
		if err != nil {
			t.Fatal(err)
		}
		notes = append(notes, history.Note{Name: "action", From: from, To: from + 1, Detail: detail})
	}
	got := SayLastAction([]Call{{Invoke: 3, End: 10}}, notes)
	if want := "The last maintenance action up to that point was compact on n1 (at 812)."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExplanationOfEachKind(t *testing.T) {
	for kind, want := range map[string]string{
		"delay":           "connections from n1 to n2 delayed",
		"drop":            "connections from n1 to n2 blocked",
		"stall":           "connections from n1 to n2 blocked",
		"reset":           "connections from n1 to n2 reset",
		"refuse":          "connections from n1 to n2 blocked",
		"throttle":        "connections from n1 to n2 throttled",
		"loss":            "packets lost on connections from n1 to n2",
		"duplicate":       "packets duplicated on connections from n1 to n2",
		"reorder":         "packets reordered on connections from n1 to n2",
		"slow-connection": "some connections from n1 to n2 delayed",
		"kill":            "n1 and n2 killed",
		"pause":           "n1 and n2 paused",
		"clock":           "clock shifted on n1 and n2",
		"power":           "power failure on n1 and n2",
		"torn-power":      "power failure with torn writes on n1 and n2 (seen)",
		"reordered-power": "power failure with reordered writes on n1 and n2 (seen)",
		"replace":         "n1 and n2 replaced (seen)",
		"upgrade":         "n1 and n2 upgraded (seen)",
		"flip-bit":        "n1 and n2 killed and a bit of a file flipped (seen)",
		"truncate":        "n1 and n2 killed and a file truncated (seen)",
		"delete-file":     "n1 and n2 killed and a file deleted (seen)",
		"roll-back":       "n1 and n2 killed and a file rolled back (seen)",
		"slow-write":      "writes to disk delayed on n1 and n2 (seen)",
		"slow-fsync":      "fsyncs delayed on n1 and n2 (seen)",
		"write-error":     "writes to disk failed on n1 and n2 (seen)",
		"fsync-error":     "fsyncs failed on n1 and n2 (seen)",
	} {
		text := `{"nodes":["n1","n2"],"effect":"seen"}`
		if strings.Contains(want, "connections") {
			text = `"n1>n2"`
		}
		detail, err := history.ParseValue(text)
		if err != nil {
			t.Fatal(err)
		}
		got := Read(&history.About{Notes: []history.Note{{Name: kind, From: 1, To: 2, Detail: detail}}})
		if len(got) != 1 || got[0].Text != want {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
