package faultsupport

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

// able returns the abilities of a store to which every fault can be applied.
func able() Abilities {
	return Abilities{
		Store:        "db",
		Actions:      []string{"compact", adapter.RemoveMember, adapter.AddMember},
		CanUpgrade:   true,
		Commands:     map[string]string{"own": "true"},
		CheckNetwork: func(*faultnet.Schedule) error { return nil },
		CheckClocks:  func() error { return nil },
		CheckDisks:   func() error { return nil },
	}
}

func scheduleOf(steps ...faultnet.Step) *faultnet.Schedule {
	return &faultnet.Schedule{Topology: faultnet.Topology{Nodes: []string{"n1", "n2", "n3"}}, Steps: steps}
}

// expectRefusal checks that err is a refusal with the given words, or nil if there are none.
func expectRefusal(t *testing.T, err error, want string) {
	t.Helper()
	if want == "" && err == nil {
		return
	}
	if want == "" || !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestEachNeedHasItsRefusal(t *testing.T) {
	lacking := func() error { return errors.New("not here") }
	drop := faultnet.Step{Kind: faultnet.Drop, Links: []faultnet.Link{{From: "n1", To: "n2"}}}
	for _, test := range []struct {
		step    faultnet.Step
		disable func(*Abilities)
		want    string
	}{
		{faultnet.Step{Kind: faultnet.Kill}, func(a *Abilities) { a.Foreign = true }, "db was not started by Pinyon"},
		{drop, func(a *Abilities) { a.DirectLinks = true }, "use a schedule without link faults"},
		{drop, func(a *Abilities) { a.CheckNetwork = func(*faultnet.Schedule) error { return lacking() } }, "not here"},
		{faultnet.Step{Kind: faultnet.Clock}, func(a *Abilities) { a.CheckClocks = lacking }, "cannot be shifted"},
		{faultnet.Step{Kind: faultnet.WriteError}, func(a *Abilities) { a.CheckDisks = lacking }, "not here"},
		{faultnet.Step{Kind: faultnet.Action, Name: "compact"}, func(a *Abilities) { a.Actions = nil }, "no action"},
		{faultnet.Step{Kind: faultnet.Replace}, func(a *Abilities) { a.Actions = a.Actions[:2] }, "does not declare"},
		{faultnet.Step{Kind: faultnet.Upgrade}, func(a *Abilities) { a.CanUpgrade = false }, "second --server"},
		{faultnet.Step{Kind: faultnet.Command, Name: "own"}, func(a *Abilities) { a.Commands = nil }, "its commands"},
	} {
		a := able()
		expectRefusal(t, a.Check(scheduleOf(test.step)), "")
		test.disable(&a)
		expectRefusal(t, a.Check(scheduleOf(test.step)), test.want)
	}
}

func TestCommandsMayNotUseVariablesThatAreAlwaysEmpty(t *testing.T) {
	for _, c := range []struct {
		foreign          bool
		command, refusal string
	}{
		{command: `ls $PINYON_N3_DIR/ ${PINYON_N1_PID} $MY_PINYON_N4_DIR`},
		{command: `ls ${PINYON_N4_DIR}/`, refusal: "PINYON_N4_DIR, but the run has only 3 nodes"},
		{foreign: true, command: `echo $PINYON_N3_ADDRESS`},
		{foreign: true, command: `ls $PINYON_N1_DIR/`, refusal: "did not start"},
		{foreign: true, command: `echo $PINYON_N1_PID`, refusal: "did not start"},
	} {
		a := able()
		a.Foreign = c.foreign
		a.Commands["own"] = c.command
		expectRefusal(t, a.Check(scheduleOf(faultnet.Step{Kind: faultnet.Command, Name: "own"})), c.refusal)
	}
}

func TestDriftIsRefusedWhereClocksCannotBePatched(t *testing.T) {
	a := able()
	a.OwnClocks = true
	a.CheckClocks = func() error { return errors.New("that needs Linux on amd64") }
	expectRefusal(t, a.Check(scheduleOf(faultnet.Step{Kind: faultnet.Clock, Offset: 1})), "")
	expectRefusal(t, a.Check(scheduleOf(faultnet.Step{Kind: faultnet.Clock, Drift: 1})), "cannot be made to drift")
}

func TestSwarmGetsWhatIsPromisedAndPossible(t *testing.T) {
	a := able()
	a.Apart = true
	a.CanUpgrade = false
	a.Survives = []faultnet.Kind{faultnet.Drop, faultnet.Power, faultnet.Truncate}
	a.CheckDisks = func() error { return errors.New("no FUSE") }
	want := []faultnet.Kind{faultnet.Kill, faultnet.Pause, faultnet.Replace, faultnet.Truncate}
	if got := a.SwarmKinds(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
