package harness

// This file draws the settings of a run under the profile swarm: its workload, the store's options, and the load.
// Package faultnet draws the faults. The workload and the options can change a store's claim, so the caller first
// calls SwarmSetup, then opens the store with the result, and then calls Config.SwarmLoad.

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
)

// Each draw has its own stream of random numbers, so that a setting which the user fixes changes no other.
const (
	drawsMoves uint64 = iota
	drawsWorkload
	drawsNodes
	drawsClients
	drawsKeys
	drawsRate
	drawsDuration
	drawsMix
	drawsOptions // and the following, one for each option
)

// swarmRandom returns the random numbers of a seed for one purpose. ChaCha8 makes those of neighbouring seeds
// independent.
func swarmRandom(seed, purpose uint64) *rand.Rand {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[0:], seed)
	binary.LittleEndian.PutUint64(key[8:], purpose)
	return rand.New(rand.NewChaCha8(key))
}

// drawOne returns one of the values. A value that is listed twice is twice as likely.
func drawOne[T any](seed, purpose uint64, values ...T) T {
	return values[swarmRandom(seed, purpose).IntN(len(values))]
}

// IsSwarm reports whether a list of faults, as in Config.Faults, has the profile swarm or swarm-1.
func IsSwarm(faults string) bool { return faultnet.HasSwarm(faults) }

// SwarmSetup returns the workload and the options of the store for a seed. It keeps the given options, and the chosen
// workload unless that is "".
func SwarmSetup(claim Claim, seed uint64, chosen string, options map[string]string) (string, map[string]string) {
	var workloads []string
	for _, name := range claim.Workloads {
		// The more operations a mix may leave out, the more variants a workload has, and the more seeds it gets.
		weight := 2
		if ops, essential := workload.Builtin(name); ops != nil {
			weight = max(1, len(ops)-len(essential))
		}
		workloads = append(workloads, slices.Repeat([]string{name}, weight)...)
	}
	// A cluster file names a workload if the others may not suit its nodes.
	if chosen == "" && len(claim.Workloads) > 1 && claim.origins["workload"] != FromClusterFile {
		chosen = drawOne(seed, drawsWorkload, workloads...)
	}
	drawn := map[string]string{}
	for i, option := range claim.Options {
		if len(option.Vary) > 0 {
			drawn[option.Name] = drawOne(seed, drawsOptions+uint64(i), option.Vary...)
		}
	}
	maps.Copy(drawn, options)
	return chosen, drawn
}

// SwarmLoad returns c with values drawn from c.Seed for those of Nodes, Clients, Keys, Rate, Duration, Mix and
// MovingClients that are zero. It keeps the nodes and the keys that the store claims, and stays within its rate.
func (c Config) SwarmLoad() Config {
	claim := c.Target.Claim()
	c.Nodes = cmp.Or(c.Nodes, claim.Nodes, c.drawNodes())
	c.Keys = cmp.Or(c.Keys, claim.Keys, drawOne(c.Seed, drawsKeys, 2, 4, 4, 8, 16))

	rate := drawOne[float64](c.Seed, drawsRate, 50, 150, 400, 400, 1000, 2000)
	duration := drawOne(c.Seed, drawsDuration, 6*time.Second, 8*time.Second, 8*time.Second, 10*time.Second)
	clientsPerNode := drawOne(c.Seed, drawsClients, 2, 2, 3, 4)
	favorWrites := false
	switch faults := c.swarmFaults(max(c.Nodes, 1)); {
	case slices.Contains(faults, "lag"): // a node needs a snapshot only if it has missed many writes
		favorWrites = true
		rate = max(rate, 1000)
		duration = 16 * time.Second
	case slices.Contains(faults, "strand-leader"): // each of the leader's clients leaves it one uncommitted write
		favorWrites = true
		clientsPerNode *= 2
		rate = max(rate, 400)
		duration = 15 * time.Second
	case slices.Contains(faults, "return-leader"): // it needs several rounds, and nodes that catch up quickly
		rate = min(rate, 150)
		duration = 22 * time.Second
	}
	c.Clients = cmp.Or(c.Clients, max(c.Nodes, 3)*clientsPerNode)
	if claim.Rate > 0 {
		rate = min(rate, claim.Rate)
	}
	c.Rate = cmp.Or(c.Rate, rate)
	if c.Duration == 0 {
		c.Duration = c.FitDuration(duration)
	}
	if c.Mix == nil {
		c.Mix = c.drawMix(favorWrites)
	}
	if c.MovingClients == nil && c.drawMoves() {
		c.MovingClients = new(true)
	}
	return c
}

// swarmFaults returns the profiles and actions that the seed draws for so many nodes.
func (c *Config) swarmFaults(nodes int) []string {
	request := c.request(c.topology(nodes, 0))
	request.Store.Kinds = c.abilities().SwarmKinds()
	return request.SwarmFaults()
}

// drawNodes returns the number of nodes for a store that claims none. An adapter that declares nothing for swarm may
// never have been tried with another number than three.
func (c *Config) drawNodes() int {
	claim := c.Target.Claim()
	nodes := 3
	if len(claim.Actions) > 0 || len(claim.Survives) > 0 {
		nodes = drawOne(c.Seed, drawsNodes, 1, 1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5)
	}
	// The user may have chosen too few clients for five nodes, or further faults that need three.
	onlySwarm := (c.Faults == faultnet.Swarm || c.Faults == faultnet.FirstSwarm) && len(c.Commands) == 0
	if c.Clients > 0 && c.Clients < nodes || nodes == 1 && !onlySwarm {
		return 3
	}
	if c.clientsMove() && (nodes == 1 || c.Clients == nodes) { // no client could move
		return 3
	}
	// A single node must not cost the seed its main fault, which comes first.
	if nodes == 1 && c.Faults == faultnet.Swarm {
		if faults := c.swarmFaults(3); len(faults) > 0 && !slices.Contains(c.swarmFaults(1), faults[0]) {
			return 3
		}
	}
	return nodes
}

// drawMix drops some operations of the default mix, and weights the others anew. A custom workload keeps them all.
func (c *Config) drawMix(favorWrites bool) Mix {
	claim := c.Target.Claim()
	usual := defaultMix(claim)
	needs := workload.EssentialOps(claim.forWorkload())
	if algo.All(usual, func(s workload.Share) bool { return slices.Contains(needs, s.F) }) {
		return usual // its proportions matter: a queue, for one, must not grow without bound
	}
	// The two most frequent operations are usually the main read and the main write.
	frequent := slices.SortedStableFunc(slices.Values(usual), func(a, b workload.Share) int { return b.Parts - a.Parts })
	frequent = frequent[:min(2, len(frequent))]
	random := swarmRandom(c.Seed, drawsMix)
	operations := workload.VocabularyOf(workload.ModelEntry(claim.Model))
	isCustom := workload.IsCustom(claim.forWorkload(), c.Model)
	var mix Mix
	for _, share := range usual {
		essential := slices.Contains(frequent, share) || slices.Contains(needs, share.F) || share.F == claim.Read
		if random.IntN(2) == 0 && !essential && !isCustom {
			continue
		}
		factor := 1 << random.IntN(3)
		if favorWrites && operations.Role(share.F) >= workload.Writes {
			factor = 4
		}
		mix = append(mix, workload.Share{F: share.F, Parts: min(share.Parts*factor, 1e6)})
	}
	trial := *c
	trial.Mix = mix
	if trial.defaults() != nil || trial.testsNothing() != nil {
		return usual
	}
	return mix
}
