package harness

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/testkit/effort"
	"pinyon/kvstores"
)

// runProgram is a program that adapts kvsingle, or one that goes wrong:
//
//	good       answers every call, each on its own
//	dies       ends at the first "do"
//	deaf       answers the claim and reads nothing more
//	NAME       claims less than a claim needs
func runProgram(mode string) error {
	var mutex sync.Mutex
	reply := func(id json.RawMessage, more string) {
		mutex.Lock()
		defer mutex.Unlock()
		fmt.Printf("{\"id\":%s%s}\n", id, more)
	}
	a := &singleAdapter{clients: map[string]Client{}, path: os.Args[0]}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var q struct {
			ID   json.RawMessage `json:"id"`
			Call string          `json:"call"`
		}
		line := append([]byte(nil), lines.Bytes()...)
		if err := json.Unmarshal(line, &q); err != nil {
			return err
		}
		switch {
		case q.Call == "claim" && mode == "nameless":
			reply(q.ID, `,"model":"kv"`)
		case q.Call == "claim":
			reply(q.ID, `,"name":"fake","model":"kv","level":"linearizable","ops":["get","put","cas"],"read":"get"`)
			if mode == "deaf" {
				time.Sleep(time.Hour)
			}
		case q.Call != "do" || mode == "good":
			go func() { reply(q.ID, a.answer(line)) }()
		case mode == "dies":
			return errors.New("fake: ends as it was told")
		}
	}
	return nil
}

// singleAdapter speaks to kvsingle for the program.
type singleAdapter struct {
	mutex   sync.Mutex
	clients map[string]Client
	path    string
}

func (a *singleAdapter) answer(line []byte) string {
	var q struct {
		Call, Node, Listen, Dir, Address, Client, F string
		Key, In                                     json.RawMessage
		Peers, Addresses                            map[string]string
		Timeout                                     time.Duration `json:"timeout_ms"`
	}
	if err := json.Unmarshal(line, &q); err != nil {
		return `,"error":"malformed"`
	}
	store, _ := kvstores.Lookup("kvsingle")
	target := Fixture(store, "", nil, a.path)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	fault := func(err error) string {
		if err == nil {
			return ""
		}
		return fmt.Sprintf(`,"error":%q`, err)
	}
	switch q.Call {
	case "command":
		c, err := target.Command(NodeSpec{ID: q.Node, Listen: q.Listen, Dir: q.Dir, Nodes: []string{"n1", "n2", "n3"}, Peers: q.Peers})
		text, _ := json.Marshal(map[string]any{"path": c.Path, "args": c.Args, "env": c.Env})
		return "," + strings.Trim(string(text), "{}") + fault(err)
	case "ping":
		return fault(target.Ping(ctx, q.Address))
	case "bootstrap":
		return fault(target.Bootstrap(ctx, q.Addresses))
	case "leader":
		id, err := target.Leader(ctx, q.Addresses)
		return fmt.Sprintf(`,"leader":%q`, id) + fault(err)
	case "connect":
		c, err := target.Connect(ctx, q.Client, q.Address)
		a.mutex.Lock()
		a.clients[q.Client] = c
		a.mutex.Unlock()
		return fault(err)
	case "close", "do":
		a.mutex.Lock()
		c := a.clients[q.Client]
		a.mutex.Unlock()
		if q.Call == "close" {
			c.Close()
			return ""
		}
		op := Operation{F: q.F}
		op.Key, _ = history.ParseValue(string(q.Key))
		if q.In != nil {
			op.In, _ = history.ParseValue(string(q.In))
		}
		ctx, cancel := context.WithTimeout(context.Background(), q.Timeout*time.Millisecond)
		defer cancel()
		r := c.Do(ctx, op)
		text := fmt.Sprintf(`,"outcome":%q`, r.Outcome) + map[bool]string{true: fmt.Sprintf(`,"error":%q`, r.Error)}[r.Error != ""]
		if r.Out != history.Absent {
			text += `,"out":` + r.Out.Text()
		}
		return text
	}
	return `,"error":"unknown call"`
}

// startProgram starts this binary as a program, and ends it with the test.
func startProgram(t *testing.T, mode string) (*program, error) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the laboratory requires Linux")
	}
	target, err := ProgramWith(t.Context(), []string{self(t), "program", mode}, adapter.Config{})
	if err != nil {
		return nil, err
	}
	p := target.(*program)
	t.Cleanup(func() { _ = p.Close() })
	return p, nil
}

// A run through a program is one like any other.
func TestProgramRecordsARun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	p, err := startProgram(t, "good")
	must(t, err)
	sum := recorded(t, Config{Target: p, Ops: 200, Duration: 8 * time.Second, Seed: 1})
	if sum.OK < 20 || sum.Unknown > 0 {
		t.Errorf("%d ok, %d unknown", sum.OK, sum.Unknown)
	}
	v, err := checkFile(t, sum.History)
	must(t, err)
	if v.Kind.String() != "consistent" {
		t.Errorf("kvsingle through a program: %s", v.Kind)
	}
}

// A real server gets clock faults only if the user names them, and the machine can apply them.
func TestProgramTakesClockFaultsOnlyByName(t *testing.T) {
	p, err := startProgram(t, "good")
	must(t, err)
	plan, err := faultnet.Plan("chaos", 1, Topology(3, 6), time.Minute)
	must(t, err)
	for _, c := range []Config{{Target: p, Faults: "clock", Duration: time.Second}, {Target: p, Schedule: &plan, Duration: time.Second}} {
		err := c.Vain()
		if (err == nil) != (nemesis.CanPatchClocks() == nil) || err != nil && !strings.Contains(err.Error(), "cannot be shifted") {
			t.Errorf("got %v on a machine that says %v", err, nemesis.CanPatchClocks())
		}
	}
	c := Config{Target: p, Faults: "chaos", Seed: 1, Duration: time.Minute}
	if s, err := c.schedule(plan.Topology); err != nil || len(s.Steps) == 0 || len(s.Steps) >= len(plan.Steps) {
		t.Errorf("chaos without its clock faults: %+v, %v", s, err)
	}
}

// A program that dies in the middle of a run ends it with an error; what was
// recorded stays, and so does no process.
func TestProgramThatDiesInARun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	p, err := startProgram(t, "dies")
	must(t, err)
	sum, err := try(t, Config{Target: p, Duration: 300 * time.Millisecond, Seed: 1})
	if err == nil || !strings.Contains(err.Error(), "the adapter exited") {
		t.Errorf("error %v, want that the adapter exited", err)
	}
	if sum == nil || sum.Unknown == 0 {
		t.Fatalf("summary %+v: want operations without an answer", sum)
	}
	loaded(t, sum.History)
}

func TestClaimWithoutAName(t *testing.T) {
	if _, err := startProgram(t, "nameless"); err == nil || !strings.Contains(err.Error(), "needs name, model and ops") {
		t.Errorf("a claim without a name: %v", err)
	}
}
