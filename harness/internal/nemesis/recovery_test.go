package nemesis

// This file tests when the recovery step runs.

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/harnesstest"
)

// recoveringEchoes returns a cluster with the given recovery step, which may take up to limit.
func recoveringEchoes(t *testing.T, limit time.Duration, step func(context.Context) error) *echoes {
	fake := &fakeTarget{}
	store := fake.clusterStore()
	store.Startup = limit
	e := newEchoesOf(t, fake, store)
	e.store.Recover = func(ctx context.Context, _ map[string]string) error { return step(ctx) }
	return e
}

func TestRecoveryAndFaultsExcludeEachOther(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	finish := make(chan struct{})
	e := recoveringEchoes(t, time.Minute, func(context.Context) error {
		calls.Add(1)
		<-finish
		return nil
	})
	n := e.nemesis
	n.faultBegins(t.Context())
	n.faultBegins(t.Context())
	n.faultEnded()
	time.Sleep(50 * time.Millisecond)
	if calls.Load() > 0 {
		close(finish)
		t.Fatal("the recovery step ran while a fault was under way")
	}
	n.faultEnded()
	harnesstest.Eventually(t, "the recovery step", func() bool { return calls.Load() == 1 })

	done := make(chan []Evidence)
	go func() {
		evidence, _ := n.CarryOut(t.Context(), &faultnet.Schedule{Steps: []faultnet.Step{cut}})
		done <- evidence
	}()
	time.Sleep(200 * time.Millisecond)
	recoveredAt := n.Clock.Now()
	close(finish)
	if got := (<-done)[0]; !got.Applied || got.From < recoveredAt || calls.Load() != 2 {
		t.Errorf("%+v and %d recovery steps; want a fault after %d, and a second step", got, calls.Load(), recoveredAt)
	}
}

func TestRecoveryIsRepeatedAndItsFailureReported(t *testing.T) {
	t.Parallel()
	for failures, limit := range map[int]time.Duration{1: time.Minute, 1000: 100 * time.Millisecond} {
		left := failures
		n := recoveringEchoes(t, limit, func(context.Context) error {
			if left--; left >= 0 {
				return errors.New("no quorum")
			}
			return nil
		}).nemesis
		n.faultBegins(t.Context())
		n.faultEnded()
		notices := strings.Join(n.RecoveryNotices(), "")
		if strings.Contains(notices, "after 1 fault; last error: no quorum") != (failures > 1) {
			t.Errorf("after %d failures: %q", failures, notices)
		}
	}
}

// With --online, a violation freezes the nodes. The user should not have to wait for them to recover.
func TestFreezingEndsRecovery(t *testing.T) {
	t.Parallel()
	e := recoveringEchoes(t, time.Minute, func(ctx context.Context) error {
		<-ctx.Done()
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			t.Error("the recovery step ran to its time limit")
		}
		return ctx.Err()
	})
	e.nemesis.faultBegins(t.Context())
	e.nemesis.faultEnded()
	harnesstest.Must(t, e.Freeze())
	if notices := e.nemesis.RecoveryNotices(); notices != nil {
		t.Errorf("notices %q", notices)
	}
}
