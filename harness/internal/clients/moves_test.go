package clients

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
)

// answer is how a node answers the operations of one connection.
type answer = func(workload.Operation) workload.Result

func acknowledge(workload.Operation) workload.Result { return workload.Result{Outcome: history.OK} }

// runMoving returns the history of nine clients at three nodes, of which c4 to c9 move. It needs synctest's clock.
func runMoving(t *testing.T, prepare func(*Load), connect func(node string) answer) *history.Raw {
	l, out := newLoad(t, 0, nil)
	homes := map[string]string{}
	l.Clients = nil
	for i := range 9 {
		c := faultnet.Client{Name: fmt.Sprint("c", i+1), Node: fmt.Sprint("n", i%3+1)}
		l.Clients = append(l.Clients, c)
		homes[c.Name] = c.Node
	}
	l.Duration = 10 * time.Second
	l.Rate = 200
	l.Moves = &Moves{}
	l.Connect = func(_ context.Context, _ string, link faultnet.Link) (Client, error) {
		if homes[link.From] != link.To {
			t.Errorf("the topology has no link %v", link)
		}
		do := connect(link.To)
		return &scripted{closed: make(chan struct{}), do: func(op workload.Operation) workload.Result {
			time.Sleep(time.Millisecond)
			return do(op)
		}}, nil
	}
	prepare(l)
	l.Run(t.Context())
	return parsed(t, out.Bytes())
}

func clientOf(h *history.Raw, i int) string { return h.ClientOf(h.Process(i)).Label() }

func TestSessionsSpanNodesOnlyIfClaimed(t *testing.T) {
	for _, keeps := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			var calls atomic.Int64
			h := runMoving(t, func(l *Load) { l.Moves.KeepSessions = keeps }, func(string) answer {
				return func(op workload.Operation) workload.Result {
					if calls.Add(1)%100 == 0 { // the history is valid only if this ends the process at all nodes
						return workload.Result{Outcome: history.Info}
					}
					return acknowledge(op)
				}
			})
			visits := map[string]bool{}
			nodeOf := map[int]string{}
			spans := false
			for i := range h.Len() {
				visits[clientOf(h, i)+h.Node(i)] = true
				spans = spans || nodeOf[h.Process(i)] != "" && nodeOf[h.Process(i)] != h.Node(i)
				nodeOf[h.Process(i)] = h.Node(i)
			}
			if len(visits) != 3+6*3 || spans != keeps {
				t.Errorf("with KeepSessions %v, a process spans nodes: %v; visits: %v", keeps, spans, visits)
			}
		})
	}
}

func TestVisitorsBringNewsJustBeforeANodeReturns(t *testing.T) {
	const from, back = 6 * time.Second, 9 * time.Second
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		// Only one of the 8 pairs of a name and a key uses the id that the store returns during the absence.
		claim := workload.Claim{Model: "kv", Generates: []string{"get", "put"}, MayDiscard: true}
		claim.Generate = func(d adapter.Draft) (workload.Operation, error) {
			return workload.Operation{F: d.F, Key: history.String(d.Key), In: history.String(d.F + d.Key)}, nil
		}
		var connections atomic.Int64
		h := runMoving(t, func(l *Load) {
			mix := workload.Mix{{F: "get", Parts: 99}, {F: "put", Parts: 1}}
			l.Work = workload.New(claim, workload.Settings{Mix: mix, Keys: 4})
			time.AfterFunc(from, func() { l.Moves.Absences.Begin([]string{"n1"}, start.Add(back)) })
		}, func(string) answer {
			connections.Add(1)
			return func(op workload.Operation) workload.Result {
				if time.Since(start) > from && op.Key.Label() == "k0" {
					return workload.Result{Outcome: history.OK, Out: history.String("putk2")}
				}
				return workload.Result{Outcome: history.OK, Out: history.String("getk1")}
			}
		})
		firstInputs := map[string]string{} // by visitor
		for i := range h.Len() {
			at := time.Duration(h.Invoke(i))
			switch client := clientOf(h, i); {
			case h.Node(i) != "n1" || client == "c1" || at < from+longestStay || at >= back:
			case at < back-visitLead:
				t.Errorf("%s called the absent node at %v", client, at)
			case firstInputs[client] == "":
				firstInputs[client] = h.Op(i).In.Label()
			}
		}
		if strings.Count(fmt.Sprint(firstInputs), "putk2") != 6 || connections.Load() > 3+6*3 {
			t.Errorf("the visitors sent %v, and there were %d connections", firstInputs, connections.Load())
		}
	})
}

func TestWatchesAndAcksStayOnTheirConnection(t *testing.T) {
	for name, ops := range map[string][]string{"watch": {"watch", "events", "put"}, "queue": {"dequeue", "ack", "enqueue"}} {
		synctest.Test(t, func(t *testing.T) {
			claim := workload.Claim{Workload: name, Model: name, Ops: ops}
			h := runMoving(t, func(l *Load) {
				l.Work = workload.New(claim, workload.Settings{Mix: workload.DefaultMix(claim), Keys: 2})
			}, func(string) answer {
				return func(workload.Operation) workload.Result {
					return workload.Result{Outcome: history.OK, Out: history.Int(1)}
				}
			})
			openedAt := map[string]string{}
			visits := map[string]bool{}
			for i := range h.Len() {
				switch client := clientOf(h, i); h.F(i) {
				case ops[0]:
					openedAt[client] = h.Node(i)
				case ops[1]:
					visits[client+h.Node(i)] = true
					if openedAt[client] != h.Node(i) {
						t.Fatalf("%s sent %s to %s, but %s to %s", client, ops[0], openedAt[client], ops[1], h.Node(i))
					}
				}
			}
			if len(visits) <= 9 {
				t.Errorf("no client moved in the workload %s", name)
			}
		})
	}
}
