package faultnet

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/faultkind"
	"pinyon/internal/testkit/effort"
)

// pinnedKinds are the kinds of fault that existed when the seeds were pinned. Do not add to them: they stand for a
// store that has not opted into any later kind.
var pinnedKinds = []Kind{
	Delay, Drop, Stall, Reset, Refuse, Throttle, Loss, Duplicate, Reorder, Kill, Pause, Clock, Power, TornPower,
	ReorderedPower, Action, Replace, Upgrade, FlipBit, Truncate, DeleteFile, RollBack, SlowWrite, SlowFsync, WriteError,
	FsyncError,
}

// digestOfSchedules sums up the schedules, or the errors, of a list of faults for many seeds, sizes and stores.
func digestOfSchedules(t *testing.T, faults string) string {
	stores := []Store{
		{Actions: richStore.Actions, Moments: richStore.Moments, Files: richStore.Files, Kinds: pinnedKinds},
		{Actions: []string{"compact"}, Failover: time.Second, Kinds: []Kind{Drop, Kill, Pause, Power, SlowFsync}},
		{Leaderless: true, Kinds: []Kind{Drop, Delay, Refuse, Kill, Pause, Clock, Truncate, WriteError}},
	}
	seeds := uint64(12)
	if strings.Contains(faults, Swarm) {
		seeds = 600 // it draws some profiles in only one of fifty seeds
	}
	digest := sha256.New()
	for seed := range seeds {
		r := request(faults, seed, []int{3, 5, 1, 3}[seed%4])
		r.Store = stores[seed%3]
		r.Duration += Failovers * r.Store.Failover
		s, err := r.Plan()
		// The schedules of swarm-1 were pinned under its earlier name.
		s.Profile = strings.ReplaceAll(s.Profile, FirstSwarm, Swarm)
		switch {
		case errors.Is(err, ErrUnknownFault): // its text lists the profiles, and there may be more by now
		case err != nil:
			fmt.Fprintln(digest, strings.ReplaceAll(err.Error(), FirstSwarm, Swarm))
		default:
			must(t, Encode(digest, s))
		}
	}
	return fmt.Sprintf("%x", digest.Sum(nil)[:8])
}

// Users save seeds, so a seed must give the same schedule in every version. For that reason -update only adds the
// lines of new profiles, and never changes a line.
func TestSeedsKeepTheirSchedules(t *testing.T) {
	effort.Slow(t)
	const path = "testdata/digests.txt"
	text, err := os.ReadFile(path)
	must(t, err)
	var pinned []string
	for line := range strings.Lines(string(text)) {
		faults, want, _ := strings.Cut(strings.TrimSpace(line), " ")
		pinned = append(pinned, faults)
		if got := digestOfSchedules(t, faults); got != want {
			t.Errorf("%s: the schedules have changed: their digest is %s instead of %s", faults, got, want)
		}
	}
	lists := mapped(slices.Concat(Profiles(), StoreProfiles()), func(p Profile) string { return p.Name })
	lists = append(lists, "cut-service,chaos", "cut-service,swarm") // these are planned with services
	for _, faults := range append(lists, "compact", "kill,halves,slow-disk", "replace,corrupt", "swarm,replace") {
		switch {
		case slices.Contains(pinned, faults):
		case *update:
			text = fmt.Appendln(text, faults, digestOfSchedules(t, faults))
			must(t, os.WriteFile(path, text, 0o644))
		default:
			t.Errorf("%s is not pinned yet; run go test ./faultnet -run SeedsKeep -update", faults)
		}
	}
}

func TestANewKindChangesOnlyTheSwarmsOfStoresThatOptIn(t *testing.T) {
	testNewKind(t, FirstSwarm, faultkind.MomentGroup)
	testNewKind(t, Swarm, faultkind.NetworkGroup) // its aimed faults come from the themes
}

func testNewKind(t *testing.T, profile string, firstGroup faultkind.Group) {
	draws := func(kinds []Kind) (all []string) {
		for seed := range uint64(100) {
			r := request(profile, seed, 3)
			r.Store.Kinds = kinds
			all = append(append(all, r.SwarmFaults()...), "|")
		}
		return all
	}
	before := draws(pinnedKinds)
	groups := swarmGroups
	defer func() { swarmGroups = groups }()
	for group := firstGroup; group <= faultkind.OperatorGroup; group++ {
		added := faultkind.Definition{Name: "new", Swarm: faultkind.Draw{Group: group, Percent: 50}}
		swarmGroups = groupCandidates(append(slices.Clone(faultkind.Table), added))
		if !slices.Equal(draws(pinnedKinds), before) {
			t.Errorf("a new kind in group %d changes what the seeds draw", group)
		}
		if !slices.Contains(draws(append(slices.Clone(pinnedKinds), "new")), "new") {
			t.Errorf("a new kind in group %d is never drawn", group)
		}
	}
}

func TestEachCandidateOfSwarmIsAProfile(t *testing.T) {
	for _, c := range append(slices.Concat(swarmGroups...), themeCandidates()...) {
		if (Store{}).profileNamed(c.name).Name == "" {
			t.Errorf("swarm may draw %s, but there is no such profile", c.name)
		}
	}
}

// TestWhatEachKindIsAndTakes records the classes of each kind, and which fields a step of that kind may have.
func TestWhatEachKindIsAndTakes(t *testing.T) {
	effort.Slow(t)
	var got strings.Builder
	for _, kind := range append(slices.Clone(pinnedKinds), Command, Pass) {
		fmt.Fprintf(&got, "%s:", kind)
		classes := []bool{kind.OnLinks(), kind.OnPackets(), kind.OnNodes(), kind.StopsNode(), kind.CutsPower(),
			kind.DamagesFile(), kind.in(faultkind.SlowCalls), kind.failsDisk(), kind.MayDisable(), kind.NeedsDisk()}
		for i, name := range strings.Fields("OnLinks OnPackets OnNodes StopsNode CutsPower DamagesFile SlowsDisk " +
			"FailsDisk MayDisable NeedsDisk") {
			if classes[i] {
				got.WriteString(" " + name)
			}
		}
		fmt.Fprintf(&got, "; accepted with %s\n", strings.Join(acceptedFields(kind), " "))
	}
	const path = "testdata/kinds.txt"
	if *update {
		must(t, os.WriteFile(path, []byte(got.String()), 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	if got.String() != string(want) {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

// acceptedFields tries each combination of the optional fields in a step, and returns those that are valid.
func acceptedFields(kind Kind) (accepted []string) {
	fields := []string{`"delay":"1s"`, `"jitter":"1s"`, `"bytes_per_second":9`, `"probability":0.5`, `"offset":"1s"`,
		`"drift":1`, `"file":"*.wal"`, `"name":"x"`}
	target := `,"nodes":["n1"]`
	if kind.OnLinks() {
		target = `,"links":["n1>n2"]`
	} else if kind == Command {
		target = ""
	}
	s := Schedule{Topology: cluster(3), Duration: time.Minute}
	for set := range 1 << len(fields) {
		line := fmt.Sprintf(`{"at":"1s","for":"1s","kind":%q%s`, kind, target)
		var names []string
		for i, field := range fields {
			if set>>i&1 == 1 {
				line += "," + field
				names = append(names, strings.Split(field, `"`)[1])
			}
		}
		if s.decodeStep([]byte(line+"}"), &occupancy{t: s.Topology, ends: map[place]taking{}}, 2) == nil {
			accepted = append(accepted, fmt.Sprint(names))
		}
	}
	return accepted
}
