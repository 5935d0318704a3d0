package harness

import (
	"context"
	"errors"
	"io"
	"testing"
)

func TestCampaignVainJudgesTheCase(t *testing.T) {
	for _, c := range []struct {
		store, faults string
		want          error
	}{
		{"kvraft", "isolate-leader", nil},
		{"kvabd", "isolate-leader", ErrVain}, // it has no leader
		{"kvabd", "pause", nil},
	} {
		campaign := &Campaign{Program: nodeProgram(t)}
		if err := campaign.vain(Case{Store: c.store, Faults: c.faults}); !errors.Is(err, c.want) {
			t.Errorf("%s under %s: got %v, want %v", c.store, c.faults, err, c.want)
		}
	}
}

// countsCloses is a target that counts the calls of Close.
type countsCloses struct {
	Target
	closes int
}

func (c *countsCloses) Close() error {
	c.closes++
	return nil
}

func TestCampaignVainOpensAndClosesItsTarget(t *testing.T) {
	target := &countsCloses{Target: fixtureOf(t, "kvabd", "")}
	campaign := &Campaign{Open: func(context.Context, Case) (Target, error) { return target, nil }}
	if err := campaign.vain(Case{Faults: "isolate-leader"}); !errors.Is(err, ErrVain) || target.closes != 1 {
		t.Errorf("got %v, and the target was closed %d times", err, target.closes)
	}
	campaign.Open = func(context.Context, Case) (Target, error) { return nil, io.EOF }
	if err := campaign.vain(Case{Faults: "pause"}); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want the error of Open", err)
	}
}

func (c *Campaign) vain(k Case) error {
	return c.withTarget(context.Background(), k, func(t Target) error { return c.VainOn(t, k) })
}
