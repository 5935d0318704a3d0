package faultkind

import (
	"regexp"
	"strings"
	"testing"
)

func TestNewKindsLeaveSeedsAlone(t *testing.T) {
	if last := Table[originalKinds-1].Name; last != "fsync-error" {
		t.Fatalf("the original kinds end with %s; add a new kind at the end of the table", last)
	}
	for _, d := range Table[originalKinds:] {
		// swarm has drawn slow-connection ever since its seeds were pinned, and swarm-1 never draws it.
		if d.Expected && d.Name != "slow-connection" {
			t.Errorf("%s is Expected, so swarm would draw it for stores that have not opted into it", d.Name)
		}
	}
}

func TestDefinitionsAreWellFormed(t *testing.T) {
	needOf := map[Class]Need{Link: ControlledLinks, Packets: VisiblePackets, Power: SimulatedDisk,
		SlowCalls: SimulatedDisk, FailedCalls: SimulatedDisk}
	for _, d := range Table {
		need, classHasNeed := needOf[d.Class]
		onDisk := d.Needs == SimulatedDisk || d.Class == Damage
		switch {
		case Lookup(d.Name) != d:
			t.Errorf("%s is defined twice", d.Name)
		case d.Class == 0 || d.Narration == "" || d.Happens == "" || d.VerifiedIf == "":
			t.Errorf("%s needs a Class, a Narration, Happens and VerifiedIf", d.Name)
		case classHasNeed && d.Needs != need:
			t.Errorf("%s lacks the need of its class", d.Name)
		case d.Profile != "" && !onDisk:
			t.Errorf("%s is no fault of the disk, so its profile needs a planner in package faultnet", d.Name)
		case (d.Swarm.Group == 0) != (d.Swarm.Percent == 0):
			t.Errorf("%s needs both a group and a percentage in the swarm, or neither", d.Name)
		case (d.Explanation != "" || d.Profile != "") && !strings.Contains(d.Explanation, "{nodes}"):
			t.Errorf("%s needs an Explanation with {nodes}", d.Name)
		}
	}
}

func TestNarrationsUseOnlyWhatTheKindTakes(t *testing.T) {
	fieldOf := map[string]Fields{"{file}": File, "{delay}": Delay, "{offset}": Offset, "{rate}": Rate,
		"{percent}": Probability, "{name}": Name}
	placeholders := regexp.MustCompile(`\{.*?\}`)
	for _, d := range Table {
		place := "{nodes}"
		if d.Class == Link || d.Class == Packets {
			place = "{links}"
		}
		for _, placeholder := range placeholders.FindAllString(d.Narration, -1) {
			if placeholder != place && !d.Takes.Has(fieldOf[placeholder]) {
				t.Errorf("the narration of %s has %s", d.Name, placeholder)
			}
		}
	}
}
