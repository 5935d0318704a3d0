package redact

import (
	"strings"
	"testing"
)

func TestRelayCutsALongLineOutsideOfPasswords(t *testing.T) {
	const url = " postgres://u:swordfish"
	for _, end := range []int{maxRelayedLine - breakMargin, maxRelayedLine} {
		log := strings.Repeat(".", end-len(url)) + url + "@db" + strings.Repeat(".", 4<<20) + "\nlast"
		var relayed strings.Builder
		Relay(strings.NewReader(log), func(line string) { relayed.WriteString(line) })
		got := relayed.String()
		if len(got) > maxRelayedLine || strings.Contains(got, "sword") || !strings.HasSuffix(got, "left out]\nlast") {
			t.Errorf("got %d bytes, which end in %q", len(got), got[max(0, len(got)-100):])
		}
	}
}
