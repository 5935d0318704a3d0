package harness

// This file has the record of what the profile swarm drew for a run, which a campaign keeps with the run's result.

import (
	"cmp"
	"time"
)

// Draw holds the settings that [SwarmSetup] and [Config.SwarmLoad] chose for a run. A setting that was not drawn, as
// when the user gave it, is zero.
type Draw struct {
	// The target must be opened with these two.
	Workload string            `json:"workload,omitempty"`
	Options  map[string]string `json:"options,omitempty"`

	Nodes    int           `json:"nodes,omitempty"`
	Clients  int           `json:"clients,omitempty"`
	Keys     int           `json:"keys,omitempty"`
	Rate     float64       `json:"rate,omitempty"`
	Duration time.Duration `json:"duration_ns,omitempty"`
	Mix      string        `json:"mix,omitempty"` // as for ParseMix

	MovingClients bool `json:"moving_clients,omitempty"`

	// Faults, if set, replaces the faults of the case. A sweep that an earlier release began goes on with swarm-1.
	Faults string `json:"faults,omitempty"`
}

// apply sets the load that was drawn.
func (d *Draw) apply(c *Config) {
	c.Faults = cmp.Or(d.Faults, c.Faults)
	c.Nodes = cmp.Or(d.Nodes, c.Nodes)
	c.Clients = cmp.Or(d.Clients, c.Clients)
	c.Keys = cmp.Or(d.Keys, c.Keys)
	c.Rate = cmp.Or(d.Rate, c.Rate)
	c.Duration = cmp.Or(d.Duration, c.Duration)
	if d.MovingClients {
		c.MovingClients = new(true)
	}
	if mix, err := ParseMix(d.Mix); err == nil { // an empty mix is an error
		c.Mix = mix
	}
}
