package clients

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
)

func TestATokenOutlivesATimeoutOnlyIfClaimed(t *testing.T) {
	for _, keeps := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			// Each call returns the token that it brought, and leaves the name of its client there.
			h := runMoving(t, func(l *Load) {
				l.Moves.KeepSessions = true
				l.KeepsTokens = keeps
				l.Connect = func(ctx context.Context, name string, _ faultnet.Link) (Client, error) {
					token := SessionToken(ctx)
					client, _, _ := strings.Cut(name, ".")
					calls := 0
					return &scripted{closed: make(chan struct{}), do: func(workload.Operation) workload.Result {
						calls++
						if calls == 5 {
							return workload.Result{Outcome: history.Info}
						}
						brought := history.String(string(*token))
						*token = []byte(client)
						return workload.Result{Outcome: history.OK, Out: brought}
					}}, nil
				}
			}, nil)
			lostTokens := 0
			hasToken := map[string]bool{}
			for i := range h.Len() {
				client := clientOf(h, i)
				if h.Outcome(i) == history.OK && hasToken[client] && h.Out(i) != history.String(client) {
					lostTokens++
				}
				hasToken[client] = hasToken[client] || h.Outcome(i) == history.OK
			}
			if lostTokens == 0 != keeps {
				t.Errorf("with KeepsTokens %v, %d calls lacked their client's token", keeps, lostTokens)
			}
		})
	}
}
