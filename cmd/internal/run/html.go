package run

import (
	"cmp"
	"fmt"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report/page"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// PageFile is the name of the page in a run's folder.
const PageFile = "report.html"

// About collects the facts of the run in dir for its HTML report. It returns nothing for a path that is no run.
// flags, each NAME=VALUE, stand in for a missing run.yaml.
func About(dir string, flags ...string) (o page.Options) {
	if dir = runDirOf(dir); dir == "" {
		return o
	}
	o.Timeline = harness.ReadTimeline(dir)
	f, cmd := newFlags()
	for _, flag := range withoutSecrets(flags) {
		if name, value, _ := strings.Cut(flag, "="); value != cmd.Flag(name).DefValue {
			_ = cmd.Flags().Set(name, value) // a sweep has accepted it
		}
	}
	if flags != nil || again(cmd, dir) == nil {
		o.Store = cmp.Or(f.Store, f.Cluster, f.Adapter, strings.Join(f.URLs, ", "))
		o.Record = cli.Repeat(cli.Given(cmd), "run").String()
		o.Facts = []page.Fact{{Name: "bug", Value: f.Bug}, {Name: "load", Value: f.load()}}
	}
	if faults, _ := harness.ReadFaults(dir); faults != nil { // the verdict needs no page
		o.Facts = append(o.Facts, faultFacts(faults, f.Duration == 0)...)
	}
	if run, err := harness.ReadRun(dir); err == nil {
		if run.Lost != nil {
			o.Facts = append(o.Facts, page.Fact{Name: "durability", Value: run.Lost.String()})
		}
		for _, failure := range run.NodeFailures() {
			o.Facts = append(o.Facts, page.Fact{Name: string(failure.Verdict), Value: failure.Text})
		}
	}
	return o
}

// load describes the load that the flags ask for.
func (f *Flags) load() string {
	text := fmt.Sprintf("up to %v", f.Duration)
	if f.Duration == 0 {
		text = "an unlimited time"
	}
	if f.Clients > 0 {
		text = phrase.Count(f.Clients, "client") + " for " + text
	}
	if f.Rate > 0 {
		text += fmt.Sprintf(", %g operations per second", f.Rate)
	}
	if f.Mix != "" {
		text += ", " + f.Mix
	}
	return text
}

// faultFacts count the faults of a run, the packets that each affected, and the operations that succeeded inside them.
// An endless run keeps only the latest.
func faultFacts(faults []harness.Evidence, endless bool) []page.Fact {
	name := "faults"
	if endless {
		name = "latest faults"
	}
	if len(faults) > 0 && faults[0].Unrecorded() {
		return []page.Fact{{Name: name, Value: fmt.Sprintf("%d planned; the run is incomplete", len(faults))}}
	}
	verified := algo.Count(faults, func(e harness.Evidence) bool { return e.Verified })
	var inside, effects, packets []string
	for _, e := range faults {
		if e.Effect != "" {
			effects = append(effects, e.Hits+": "+e.Effect)
		}
		if e.Inside != nil {
			inside = append(inside, e.Inside.String())
		}
		if e.Packets > 0 { // only a private network counts them
			packets = append(packets, fmt.Sprintf("%s by %s", phrase.Number(e.Packets), e.Kind))
		}
	}
	return []page.Fact{{Name: name, Value: fmt.Sprintf("%d planned, %d verified", len(faults), verified)},
		{Name: "packets affected", Value: strings.Join(packets, ", ")},
		{Name: "operations that succeeded during each fault",
			Value: strings.Join(inside, ", ")}, {Name: "effects", Value: strings.Join(effects, ". ")}}
}
