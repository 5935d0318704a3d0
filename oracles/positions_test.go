package oracles

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/models"
)

// visibleTimeout returns a history in which a read between two puts sees a put that timed out. hints has those of the
// first put, the read and the second put.
func visibleTimeout(hints ...string) string {
	return fmt.Sprintf(`{"process":0,"f":"put","key":"k","in":1,"invoke":1,"return":2,"outcome":"ok","hints":{%s}}
{"process":1,"f":"put","key":"k","in":2,"invoke":3,"outcome":"info"}
{"process":0,"f":"get","key":"k","out":2,"invoke":4,"return":5,"outcome":"ok","hints":{%s}}
{"process":0,"f":"put","key":"k","in":3,"invoke":6,"return":7,"outcome":"ok","hints":{%s}}
`, hints[0], hints[1], hints[2])
}

// withNumbers is visibleTimeout in which each operation has one number for all the named hints.
func withNumbers(names []string, numbers ...int) string {
	var hints []string
	for _, number := range numbers {
		var fields []string
		for _, name := range names {
			if name != "mod_revision" && name != "mzxid" { // these would show the violation without the gaps
				fields = append(fields, fmt.Sprintf("%q:%d", name, number))
			}
		}
		hints = append(hints, strings.Join(fields, ","))
	}
	return visibleTimeout(hints...)
}

func rulesFor(t *testing.T, o order.Oracle, lines string) *order.Rules {
	t.Helper()
	h, err := history.ParseNative(t.Context(), "h", `{"pinyon":"history","version":1}`+"\n"+lines)
	if err != nil {
		t.Fatal(err)
	}
	kv, _ := models.Lookup("kv")
	s, err := kv.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	rules, err := apply(o, s.View)
	if err != nil {
		t.Fatal(err)
	}
	return rules
}

func claimsOwnPositions(r *order.Rules) bool {
	return slices.ContainsFunc(r.Logs, func(log order.Log) bool { return log.OwnPositions })
}

func TestBuiltinsThatClaimOwnPositions(t *testing.T) {
	own := []string{"applied-index", "applied-staleness", "etcd", "key-version", "nats", "raft", "redisraft", "zookeeper"}
	for _, info := range Infos() {
		t.Run(info.Name, func(t *testing.T) {
			builtin, err := Lookup(info.Name)
			if err != nil {
				t.Fatal(err)
			}
			want := slices.Contains(own, info.Name)
			noRoom := withNumbers(info.Hints, 1, 1, 2)
			for _, o := range []order.Oracle{builtin, fileOf(t, info.Name)} {
				if claimsOwnPositions(rulesFor(t, o, noRoom)) != want {
					t.Errorf("own positions should be %v in %s", want, o.Text)
				}
			}
			if !want {
				return
			}
			if !violates(t, builtin, "kv", noRoom) || violates(t, builtin, "kv", withNumbers(info.Hints, 1, 2, 3)) {
				t.Error("the history should be a violation exactly if the log has no room")
			}
			shared, err := builtin.WithSettings([]string{"positions=shared"})
			if err != nil || violates(t, shared, "kv", noRoom) {
				t.Errorf("with positions=shared, the history should pass; error: %v", err)
			}
		})
	}
}

func TestGapsAreEvidenceOnlyIfTheOracleSaysSo(t *testing.T) {
	const byIndex = "order_by: idx\nties: write_before_read\n"
	tuple := Tuple{Writes: []string{"idx"}, Reads: []string{"idx"}, Ties: WriteBeforeRead}
	ownTuple := tuple
	ownTuple.OwnPositions = true
	for name, c := range map[string]struct {
		oracle order.Oracle
		want   bool
	}{
		"no key":        {load(t, byIndex), false},
		"only unique":   {load(t, byIndex+"unique: idx\nscope: all\n"), false},
		"shared":        {load(t, byIndex+"positions: shared\n"), false},
		"unknown":       {load(t, byIndex+"positions: unknown\n"), false},
		"own":           {load(t, byIndex+"positions: own\n"), true},
		"own, all keys": {load(t, byIndex+"positions: own\nscope: all\n"), true},
		"tuple":         {OrderBy("x", tuple), false},
		"own tuple":     {OrderBy("x", ownTuple), true},
	} {
		if got := violates(t, c.oracle, "kv", withNumbers([]string{"idx"}, 1, 1, 2)); got != c.want {
			t.Errorf("%s: violation is %v, want %v", name, got, c.want)
		}
	}
}

func TestErrorsOfPositions(t *testing.T) {
	for text, want := range map[string]string{
		"order_by: idx\npositions: dense":               "positions must be one of own, shared, batches, unknown",
		"hard: [a.idx < b.idx]\npositions: own":         "positions requires a hard order_by",
		"order_by: idx\nstrength: soft\npositions: own": "positions requires a hard order_by",
	} {
		if _, err := Load("o.yaml", []byte(head+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want %q", text, err, want)
		}
	}
	_, err := load(t, "order_by: idx").WithSettings([]string{"positions=dense"})
	if want := `positions must be own or shared or batches, not "dense"`; err == nil || err.Error() != want {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestABatchShowsThatPositionsAreShared(t *testing.T) {
	o := appliedIndex().oracle
	batch := `{"process":2,"f":"put","key":"other","in":1,"invoke":6,"return":7,"outcome":"ok","hints":{"index":2}}`
	if violates(t, o, "kv", withNumbers(o.Hints, 1, 1, 2)+batch) {
		t.Error("the put that timed out may have been in a batch too")
	}
}

func TestACounterThatRestartsInEachTermHasNoGaps(t *testing.T) {
	o := load(t, "order_by: [rev, idx]\nties: write_before_read\npositions: own")
	restarts := visibleTimeout(`"rev":1,"idx":5`, `"rev":1,"idx":5`, `"rev":2,"idx":1`)
	want := "idx does not count the entries of one log, so its gaps are not used"
	if got := rulesFor(t, o, restarts).Omissions; !slices.Contains(got, want) || violates(t, o, "kv", restarts) {
		t.Errorf("want a pass with the omission %q; got %q", want, got)
	}
	goesOn := visibleTimeout(`"rev":1,"idx":5`, `"rev":1,"idx":5`, `"rev":2,"idx":6`)
	if got := rulesFor(t, o, goesOn).Omissions; got != nil || !violates(t, o, "kv", goesOn) {
		t.Errorf("want a violation without omissions; got %q", got)
	}
}

func TestTiesSayWhichEntryAReadSaw(t *testing.T) {
	// The read has the number of the entry that follows it, which is that of the timed-out put.
	const history = `{"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":1,"outcome":"ok","hints":{"idx":1}}
{"process":0,"f":"get","key":"k","out":1,"invoke":2,"return":3,"outcome":"ok","hints":{"idx":2}}
{"process":1,"f":"put","key":"k","in":2,"invoke":4,"outcome":"info"}
{"process":0,"f":"cas","key":"k","in":[2,3],"out":true,"invoke":5,"return":6,"outcome":"ok","hints":{"idx":3}}
`
	for ties, want := range map[string]bool{"read_before_write": false, "concurrent": false, "write_before_read": true} {
		if got := violates(t, load(t, "order_by: idx\npositions: own\nties: "+ties), "kv", history); got != want {
			t.Errorf("%s: violation is %v, want %v", ties, got, want)
		}
	}
}

func TestAWriteThatNeverHasAPositionNeedsNoGap(t *testing.T) {
	const history = `{"process":0,"f":"acquire","invoke":0,"return":1,"outcome":"ok"}
{"process":0,"f":"release","invoke":2,"return":3,"outcome":"ok","hints":{"idx":4}}
{"process":1,"f":"acquire","invoke":4,"outcome":"info"}
{"process":2,"f":"release","invoke":6,"return":7,"outcome":"ok","hints":{"idx":5}}
`
	o := load(t, "order_by: idx\nties: write_before_read\npositions: own")
	if violates(t, o, "mutex", history) {
		t.Error("no acquire has a position, so the one that timed out needs none")
	}
	numbered := strings.Replace(history, `"return":1,"outcome":"ok"`, `"return":1,"outcome":"ok","hints":{"idx":3}`, 1)
	if !violates(t, o, "mutex", numbered) {
		t.Error("acquires have positions, so the one that timed out needs one too")
	}
}

func TestSettingsOfGaps(t *testing.T) {
	for name, want := range map[string]bool{
		"key-version:idle-writes=unseen":          true,
		"applied-staleness:t=1s":                  true,
		"applied-staleness:t=1s,positions=shared": false,
	} {
		o, err := Lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		if got := violates(t, o, "kv", withNumbers(o.Hints, 1, 1, 2)); got != want {
			t.Errorf("%s: violation is %v, want %v", name, got, want)
		}
	}
}
