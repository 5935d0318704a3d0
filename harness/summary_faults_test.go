package harness

import (
	"fmt"
	"testing"

	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
)

func TestSummarySaysWhatHappenedDuringFaults(t *testing.T) {
	s := Summary{
		Faults: []FaultCount{{Kind: faultnet.Drop, Planned: 3, Applied: 2, Verified: 2}},
		Evidence: []Evidence{
			{Kind: faultnet.Drop, Packets: 100, Inside: &nemesis.Inside{OK: 54, Writes: 1}},
			{Kind: faultnet.Drop},
			{Kind: faultnet.Drop, Packets: 70, Inside: &nemesis.Inside{OK: 25, Writes: 1}},
		},
	}
	const want = `faults      drop: 3 planned, 2 applied, 2 verified
packets     faults of the kind "drop" affected 170 network packets
served      25 to 54 operations succeeded during each of the 2 faults, including 1 write
`
	got := ""
	s.printFaults(func(format string, args ...any) { got += fmt.Sprintf(format, args...) + "\n" })
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
