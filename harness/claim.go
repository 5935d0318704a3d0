package harness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/faultsupport"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file converts the claim that an adapter sends, in the JSON form of package adapter, into the harness's own
// Claim, and rejects one that makes no sense.

// claimReply is a claim as it is sent, where "durable": false differs from a claim that does not mention durability.
type claimReply struct {
	adapter.Claim
	Durable *bool `json:"durable"`
}

func (r claimReply) claim() adapter.Claim {
	if r.Durable != nil {
		r.Claim.Durable = *r.Durable
		r.Claim.LosesWrites = !*r.Durable
	}
	return r.Claim
}

// claimOf validates an adapter's claim, and converts it for the named workload, or for the adapter's default
// workload if the name is "". The model, the level and the operations come from that workload.
func claimOf(sent adapter.Claim, name string) (c Claim, err error) {
	chosen, err := workload.Choose(sent, name)
	if err != nil {
		return c, err
	}
	// Offers lists the names of all the adapter's workloads. An adapter sends Links as false if its nodes cannot
	// be made to use proxies.
	c = Claim{
		Claim:     sent,
		Workload:  chosen.Name,
		Workloads: Offers(sent),
		Direct:    sent.Links != nil && !*sent.Links,
		Survives:  algo.Map(sent.Survives, func(name string) faultnet.Kind { return faultnet.Kind(name) }),

		Failover:      time.Duration(sent.FailoverMS) * time.Millisecond,
		Timeout:       time.Duration(sent.TimeoutMS) * time.Millisecond,
		Startup:       time.Duration(sent.StartMS) * time.Millisecond,
		RecoverWithin: time.Duration(sent.RecoverMS) * time.Millisecond,

		adapterKnowsMoves: sent.MovingClients != "",
		origins:           originsInWorkload(sent, chosen),
	}
	c.Model = chosen.Model
	c.Level = chosen.Level
	c.Oracles = chosen.Oracles
	c.Ops = chosen.Ops
	c.Read = chosen.Read
	c.Keys = chosen.Keys
	c.Generates = chosen.Generates
	if err := c.checkValues(sent); err != nil {
		return c, err
	}
	if err := c.checkFaultFields(); err != nil {
		return c, fmt.Errorf("claim: %w", err)
	}
	if chosen.Initial != nil {
		c.Initial, err = history.ParseValue(string(chosen.Initial))
		if err != nil {
			return c, fmt.Errorf("claim: initial: %w", err)
		}
	}
	if chosen.Mix != "" {
		c.Mix, err = ParseMix(chosen.Mix)
		if err == nil {
			err = c.Mix.CheckSupportedBy(c.forWorkload())
		}
		if err != nil {
			return c, fmt.Errorf("claim: mix: %w", err)
		}
	}
	c.dropWhatCannotApply(sent)
	return c, nil
}

// checkValues returns an error if a field of c, which was converted from sent, is missing or out of range.
func (c Claim) checkValues(sent adapter.Claim) error {
	switch {
	case c.Name == "" || c.Model == "" || len(c.Ops) == 0:
		return errors.New("its claim needs name, model and ops")
	case !algo.All(c.Generates, func(f string) bool { return slices.Contains(c.Ops, f) }):
		return errors.New("claim: generates lists an operation that is not in ops")
	case c.Keys < 0 || c.Nodes < 0 || c.Rate < 0 || c.Timeout < 0 || c.Startup < 0:
		return errors.New("claim: keys, nodes, rate, timeout_ms and start_ms must not be negative")
	case !slices.Contains([]string{"", adapter.OneSession, adapter.SessionPerNode, adapter.NoMoves}, c.MovingClients):
		return fmt.Errorf("claim: moving_clients is %q; expected %s, %s or %s",
			c.MovingClients, adapter.OneSession, adapter.SessionPerNode, adapter.NoMoves)
	case !slices.Contains([]string{"", history.SessionsByClient, history.SessionsByProcess}, c.Sessions):
		return fmt.Errorf("claim: sessions is %q; expected client or process", c.Sessions)
	case sent.FailoverMS < 0 || sent.FailoverMS > time.Hour.Milliseconds():
		return fmt.Errorf("claim: failover_ms is %d; expected milliseconds, up to an hour", sent.FailoverMS)
	case sent.RecoverMS < 0 || sent.RecoverMS > (24*time.Hour).Milliseconds():
		return fmt.Errorf("claim: recover_ms is %d; expected milliseconds, up to a day", sent.RecoverMS)
	}
	return nil
}

// dropWhatCannotApply removes the level or the oracles that the workload of c has inherited from the adapter's claim,
// if the checker would refuse them after the load.
func (c *Claim) dropWhatCannotApply(sent adapter.Claim) {
	notice := func(definition, instead string) {
		c.notInherited = append(c.notInherited, phrase.Printable(fmt.Sprintf("the claim's %s cannot apply to the "+
			"workload %s, which therefore claims %s", definition, c.Workload, instead)))
	}
	badLevel, badOracles := workload.CannotInherit(sent, c.forWorkload(), c.Level, c.Oracles)
	if badLevel {
		notice("level "+c.Level, "linearizable; give the workload its own level if that is too strong")
		c.Level = ""
		c.origins["level"] = FromDefault
	}
	if badOracles {
		notice("oracle "+strings.Join(c.Oracles, ", "), "no oracle")
		c.Oracles = nil
		c.origins["oracle"] = FromDefault
	}
}

// checkFaultFields validates what a claim says about actions, damage, logs, files and varied options. The error
// begins with the name of the field.
func (c Claim) checkFaultFields() error {
	declared := faultsupport.Declarations{
		Actions: c.Actions, Survives: c.Survives, LogErrors: c.LogErrors, Moments: c.Moments, Files: c.Files,
	}
	if err := declared.Check(); err != nil {
		return err
	}
	for _, option := range c.Options {
		for _, value := range option.Vary {
			offered := adapter.Claim{Name: c.Name, Options: []adapter.Option{option}}
			if _, err := offered.Resolve(map[string]string{option.Name: value}); err != nil {
				return fmt.Errorf("options: vary: %w", err)
			}
		}
	}
	return nil
}

// portNames lists each of a node's ports once, the client port first.
func (c Claim) portNames() []string {
	return algo.AppendNew([]string{adapter.ClientPort}, c.Ports...)
}
