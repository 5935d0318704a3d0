package harness

// This file settles the settings of a run. Each takes its value from the first of these that has one: the Config,
// the cluster file, the workload, the adapter's claim, and Pinyon's default. A Target's Claim has the middle three
// merged already, and remembers which of them supplied each value.

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/workload"
)

// The sources of a Setting, in order of precedence.
const (
	FromConfig      = "config"
	FromClusterFile = "cluster file"
	FromWorkload    = "workload"
	FromClaim       = "claim"
	FromDefault     = "default"
)

// FromRevision is the source of a Setting that changed once the adapter had seen the store; see Config.Revised.
const FromRevision = "revised for the store as found"

// Setting is one setting of a run, for display.
type Setting struct {
	Name   string // that of its flag in "pinyon run"
	Value  string
	Source string // one of FromConfig, FromClusterFile, FromWorkload, FromClaim, FromDefault and FromRevision
}

// Settings lists the settings with which Record would begin. An adapter may revise its claim once it has seen the
// store, and a store with replicas may get a weaker level; Config.Revised is told of such changes.
func (c Config) Settings() []Setting {
	_, list := c.settle()
	return list
}

// settle returns c with every setting that it leaves open filled in, and a description of each.
func (c Config) settle() (Config, []Setting) {
	claim := c.Target.Claim()
	s := &settler{origins: claim.origins}
	defaultWorkload := claim.Model
	if len(claim.Workloads) > 0 {
		defaultWorkload = claim.Workloads[0]
	}
	settleOne(s, "workload", "", claim.Workload, defaultWorkload)
	c.Nodes = settleOne(s, "nodes", c.Nodes, claim.Nodes, 3)
	clients := 2 * c.nodesNeedingClients()
	if !c.location().Traits().OwnsNodes {
		clients = max(attachedClients, clients)
	}
	c.Clients = settleOne(s, "clients", c.Clients, 0, clients)
	c.settleMoves(s)
	if workload.ModelEntry(claim.Model).Traits.Workload.Positions { // a log is a single key
		c.Keys = 1
		s.list = append(s.list, Setting{Name: "keys", Value: "1", Source: FromWorkload})
	} else {
		c.Keys = settleOne(s, "keys", c.Keys, claim.Keys, 4)
	}
	c.Duration = settleOne(s, "duration", c.Duration, 0, c.FitDuration(defaultDuration))
	c.Timeout = settleOne(s, "timeout", c.Timeout, claim.Timeout, time.Second)
	c.Rate = settleOne(s, "rate", c.Rate, claim.Rate, 0)
	c.Mix = settleOne(s, "mix", c.Mix, claim.Mix, defaultMix(claim))
	c.Model = settleOne(s, "model", c.Model, claim.Model, "")
	c.Level = settleOne(s, "level", c.Level, claim.Level, "")
	if _, isAnalysis := workload.ModelEntry(c.Model).Analysis(); isAnalysis {
		s.list[len(s.list)-1].Value = "the model's own rules"
	}
	c.Oracles = settleOne(s, "oracle", c.Oracles, claim.Oracles, nil)
	c.settlePromises(s)
	c.settleExpiry(s)
	return c, s.list
}

// promises returns the run's promises. They follow the claim, which the adapter of a cluster file may revise.
func (c *Config) promises() checks.Promises { return c.settlePromises(&settler{}) }

func (c *Config) settlePromises(s *settler) checks.Promises {
	claim := c.Target.Claim()
	var claimedDurable *bool
	if claim.Durable || claim.LosesWrites {
		claimedDurable = new(!claim.LosesWrites)
	}
	return checks.Promises{
		RecoverWithin:    settleOne(s, "recover-within", c.RecoverWithin, claim.RecoverWithin, DefaultRecoverWithin),
		AllowCrashes:     settleOne(s, "allow-crashes", c.AllowCrashes, claim.AllowCrashes, false),
		AllowUnavailable: settleOne(s, "allow-unavailable", c.AllowUnavailable, claim.AllowUnavailable, false),
		Converge:         settleOne(s, "converge", c.Converge, claim.Converges, false),
		MayLoseWrites:    !*settleOne(s, "durable", c.Durable, claimedDurable, new(true)),
		Durable:          *cmp.Or(c.Durable, claimedDurable, new(false)),

		ConvergeIsDemanded: c.Converge,
		DurableIsDemanded:  c.Durable != nil && *c.Durable,

		PrimaryOnly: claim.PrimaryOnly,
		Survives:    claim.Survives,
	}
}

// reportRevisions passes to c.Revised each setting whose value differs from that in an earlier list.
func (c *Config) reportRevisions(earlier []Setting) {
	for i, setting := range c.Settings() {
		// The rate was fixed before the nodes started. If it is unlimited, settle takes it for one that is still open.
		if c.Revised != nil && setting.Value != earlier[i].Value && setting.Name != "rate" {
			setting.Source = FromRevision
			c.Revised(setting)
		}
	}
}

// settler collects the descriptions of the settings.
type settler struct {
	origins map[string]string // see Claim
	list    []Setting
}

// settleOne returns the first of the three values that is not zero, and notes where it came from.
func settleOne[T any](s *settler, name string, configured, claimed, fallback T) T {
	value := fallback
	source := FromDefault
	origin, hasOrigin := s.origins[name]
	switch {
	case !reflect.ValueOf(configured).IsZero():
		value = configured
		source = FromConfig
	case !reflect.ValueOf(claimed).IsZero():
		value = claimed
		source = FromClaim
	}
	if hasOrigin && source != FromConfig { // even for a zero value, as with "durable: false" in a cluster file
		source = origin
	}
	s.list = append(s.list, Setting{Name: name, Value: describeSetting(name, value), Source: source})
	return value
}

// describeSetting returns the value of a setting as text.
func describeSetting(name string, value any) string {
	text := fmt.Sprint(value)
	switch value := value.(type) {
	case *bool:
		text = fmt.Sprint(*value)
	case []string:
		text = strings.Join(value, ", ")
	case float64:
		if value == 0 || math.IsInf(value, 1) {
			text = "no limit"
		}
	}
	if text != "" {
		return text
	}
	return map[string]string{"level": "linearizable", "oracle": "none"}[name]
}

// originsInWorkload names the settings in which the chosen workload departs from the claim's own fields.
func originsInWorkload(sent adapter.Claim, chosen adapter.Workload) map[string]string {
	origins := map[string]string{}
	for name, isOwn := range map[string]bool{
		"model":  chosen.Model != sent.Model,
		"level":  chosen.Level != sent.Level,
		"oracle": !slices.Equal(chosen.Oracles, sent.Oracles),
		"keys":   chosen.Keys != sent.Keys,
		"mix":    chosen.Mix != sent.Mix,
	} {
		if isOwn {
			origins[name] = FromWorkload
		}
	}
	return origins
}
