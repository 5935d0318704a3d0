package probe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file is the frame of the suite for SQL servers. For each isolation level that the server offers, it finds the
// anomalies that the level lets happen, and checks the level against the server's manual.
//
// The evidence for a level comes from scenarios, which are fixed interleavings that provoke one anomaly each, and
// from random load; sql_anomalies.go runs both. This file turns their histories into findings and tables. Two kinds
// of level occur: the server's, such as repeatable-read, and Pinyon's, such as snapshot-isolation, which says what
// the server's level claims.

// serverDescription is the adapter's answer to the operation "describe". The claims come from the adapter, since
// pinyon run needs them too.
type serverDescription struct {
	Version string // the product and its version
	Claims  string // the name of the product whose claims apply, or "the SQL standard"
	Known   bool   // those claims are from this server's own manual
	Levels  []offeredLevel
	Cluster string // such as "Galera"; "": the server is in no cluster of writable nodes
	Writers int    // the number of different servers that take the probe's writes
}

// offeredLevel is one of the server's isolation levels.
type offeredLevel struct {
	Name    string // SQL's name for it, such as "repeatable-read"
	Refused string // the server's error, if it does not support the level
	Default bool   // it is the server's default
	Level   string // Pinyon's level that it claims
	// Readers is a stronger level that it claims for transactions that only read, or "".
	Readers string
	Says    string // the manual's statement, paraphrased
	Source  string // the URL of that statement
}

// isolationTest is the state for testing one isolation level at some endpoints, as its plan says.
type isolationTest struct {
	*probe
	levelPlan                         // an offeredLevel, with the endpoints at which to test it
	stop      context.CancelCauseFunc // ends the whole suite
	paths     []string                // of all history files, the short ones first
	// readerPaths are the histories of the scenarios in which a read-only transaction would see the anomaly.
	readerPaths []string
	loadPaths   []string                  // of the histories of random load
	cells       []Cell                    // the level's row in the table of anomalies
	anomalies   map[string]Finding        // the anomalies that were seen, by code, such as "P4"
	whyUntested string                    // why a pass would not count, or ""
	verdicts    map[[2]string]pinyon.Kind // a cache for verdict, by path and level
}

var (
	// sqlLevels are SQL's own names for its isolation levels, from the weakest to the strongest.
	sqlLevels = []string{"read-uncommitted", "read-committed", "repeatable-read", "serializable"}
	// candidateLevels are Pinyon's levels among which the strongest that held is looked for, stronger ones first.
	candidateLevels = []string{"serializable", "snapshot-isolation", "repeatable-read", "parallel-snapshot-isolation",
		"read-atomic",
		"monotonic-atomic-view", "read-committed", "read-uncommitted"}
)

// columnOf returns the index of the anomaly with this code in anomalyColumns, which lists the anomalies that the suite
// looks for, or -1. A code is an anomaly's short name in the literature, such as "P4" for a lost update.
func columnOf(code string) int {
	return slices.IndexFunc(anomalyColumns, func(c anomalyColumn) bool { return strings.EqualFold(c.code, code) })
}

// acceptSQL returns nil if name is a guarantee of this suite. That is a level of the server, alone or followed by
// "=" and either one of Pinyon's levels that it must satisfy, or an anomaly that it must prevent. oneNode counts as a
// level of the server: it is serializable, with all transactions on one node of a cluster.
func acceptSQL(name string) error {
	serverLevel, wanted, hasWanted := strings.Cut(name, "=")
	if !slices.Contains(sqlLevels, serverLevel) && serverLevel != oneNode {
		return unknownGuarantee(name, sqlLevels,
			", alone or as in repeatable-read=snapshot-isolation or repeatable-read=P4")
	}
	if hasWanted && columnOf(wanted) < 0 && !consistency.IsIsolation(wanted) {
		return unknownGuarantee(wanted, slices.Concat(algo.Map(anomalyColumns,
			func(c anomalyColumn) string { return c.code }), candidateLevels), "")
	}
	return nil
}

// runSQL runs the suite at the endpoints that are not replicas.
func runSQL(ctx context.Context, p *probe) {
	endpoints := slices.DeleteFunc(slices.Clone(p.Endpoints), func(e Endpoint) bool { return e.Replica != "" })
	about, err := p.describe(ctx, endpoints)
	p.fail(err)
	if err != nil {
		return
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	anomalies := Table{
		Title: "Anomalies of " + about.Version,
		Columns: append([]string{"isolation"},
			algo.Map(anomalyColumns, func(c anomalyColumn) string { return c.code })...),
	}
	levels := Table{Title: "Levels", Columns: []string{"isolation", "claims", "strongest that held"}}
	// A plan is one level of the server, with the endpoints at which to test it. On a cluster there may be an
	// extra one, for serializable on a single node.
	plans := p.plans(about, endpoints)
	for _, planned := range plans {
		s := &isolationTest{
			probe:     p,
			levelPlan: planned,
			stop:      stop,
			anomalies: map[string]Finding{},
			verdicts:  map[[2]string]pinyon.Kind{},
		}
		if planned.Refused != "" {
			s.conclude()
			continue
		}
		// Each plan gets an equal time, of which each of its two loads gets a third. The rest is for the scenarios.
		s.run(ctx, p.Duration/time.Duration(3*len(plans)))
		name := Cell{Text: planned.rowName}
		if planned.Default {
			name.Text += "*"
		}
		anomalies.Rows = append(anomalies.Rows, append([]Cell{name}, s.cells...))
		levels.Rows = append(levels.Rows, []Cell{name, {Text: s.claimText()}, {Text: s.strongest()}})
		p.report.Claims = append(p.report.Claims, Claim{
			Of:     planned.rowName,
			Level:  s.claimText(),
			Says:   planned.Says,
			Source: planned.Source,
		})
		s.conclude()
		if planned.unclaimed {
			note := fmt.Sprintf("%s does not promise %s across nodes; to require it anyway, use --require %[2]s.",
				about.Cluster, planned.rowName)
			p.report.Notes = append(p.report.Notes, note)
		}
	}
	p.report.Tables = append(p.report.Tables, anomalies, levels)
	p.report.Notes = append(p.report.Notes, anomalyLegend()...)
	// clusterClaims has the kinds of cluster of which Pinyon knows what they promise across nodes.
	if _, isCluster := clusterClaims[about.Cluster]; !about.Known && isCluster {
		p.report.Notes = append(p.report.Notes,
			"On each node, the server is checked only against the guarantees of "+about.Claims+".")
	} else if !about.Known {
		p.report.Notes = append(p.report.Notes,
			"Pinyon does not know what this server's manual promises, "+
				"so it checks only the guarantees of "+about.Claims+".")
	}
	if len(endpoints) < len(p.Endpoints) {
		p.report.Notes = append(p.report.Notes,
			"Replicas and read-only endpoints were not tested; to test reads from them, use pinyon run.")
	}
}

// describe asks the adapter what the server at the first endpoint is, and which isolation levels it offers.
func (p *probe) describe(ctx context.Context, endpoints []Endpoint) (about serverDescription, err error) {
	if len(endpoints) == 0 {
		return about, errors.New("every endpoint is a replica; add the URL of the one that accepts writes")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), p.Timeout)
	defer cancel()
	c, err := p.Open(ctx, endpoints[0].Node)
	if err != nil {
		return about, errors.New(printable(err.Error()))
	}
	defer c.Close()
	r := c.Do(ctx, harness.Operation{F: "describe"})
	if r.Outcome != history.OK {
		return about, fmt.Errorf("cannot get the server's isolation levels: %s", printable(r.Error))
	}
	return about, json.Unmarshal([]byte(r.Out.Text()), &about)
}

// trial starts a history of transactions of a model, with the claimed level in its header, and adds its file to
// s.paths.
func (s *isolationTest) trial(name, model string) *trial {
	t := s.probe.trial(name, history.Header{Model: model, Level: s.Level})
	t.endpoints = s.endpoints
	s.paths = append(s.paths, t.path)
	return t
}

// verdict returns the verdict on a history file at a level. It checks each such pair only once.
func (s *isolationTest) verdict(path, level string) pinyon.Kind {
	kind, ok := s.verdicts[[2]string{path, level}]
	if !ok {
		r := s.measure(path, pinyon.Options{Level: level, Budget: checkTimeLimit})
		if r == nil {
			s.whyUntested = "interrupted"
			return pinyon.Unknown
		}
		kind = r.Kind
		s.verdicts[[2]string{path, level}] = kind
	}
	return kind
}

// strongest names the strongest of candidateLevels that all histories satisfy, for the table of levels. It returns
// "?" if the evidence is incomplete.
func (s *isolationTest) strongest() string {
	if s.whyUntested != "" {
		return "?"
	}
	var held []string
	for _, level := range candidateLevels {
		impliesLevel := func(stronger string) bool { return consistency.Implies(stronger, level) }
		failsLevel := func(path string) bool {
			kind := s.verdict(path, level)
			return kind == pinyon.Violation || kind == pinyon.Unknown
		}
		if !slices.ContainsFunc(held, impliesLevel) && !slices.ContainsFunc(s.paths, failsLevel) {
			held = append(held, level)
		}
	}
	if s.whyUntested != "" { // an interrupt has stopped one of these checks
		return "?"
	}
	return cmp.Or(phrase.And(held), "none")
}

// claimText says in words what the server's level claims.
func (s *isolationTest) claimText() string {
	if s.unclaimed {
		return "nothing across nodes"
	}
	if s.Readers != "" {
		return s.Level + ", and a snapshot if read-only"
	}
	return s.Level
}

// conclude adds to the report the finding about the level's claim, and one for each requirement of the form
// LEVEL=WANTED that names this level.
func (s *isolationTest) conclude() {
	f := s.finding(s.rowName, s.Level, s.paths)
	// The histories with read-only transactions must also meet the stronger level.
	if s.Readers != "" && f.State != Broken {
		if readers := s.finding(s.rowName, s.Readers, s.readerPaths); readers.State == Broken {
			f = readers
		}
	}
	f.Meaning = s.meaning(meaningOfLevel(s.Level))
	if s.Readers != "" {
		f.Meaning = s.meaning(meaningOfLevel(s.Level) + ", and a read-only transaction sees one snapshot")
	}
	f.Claimed = s.Refused == ""
	if s.unclaimed {
		f.Meaning = "Even across different nodes, " + meaningOfLevel(s.Level) + "."
		f.Claimed = false
	}
	if f.State == Held {
		f.Detail = fmt.Sprintf("as %s, in %s", s.Level, phrase.Count(f.Operations, "transaction"))
	}
	s.addFinding(f)
	for _, name := range s.Require {
		if wanted, ok := strings.CutPrefix(name, s.rowName+"="); ok && s.stateOf(name) == "" {
			required := s.required(name, wanted, f.Operations)
			required.Meaning = s.meaning(meaningOfRequirement(wanted))
			s.addFinding(required)
		}
	}
}

// finding checks histories at a level, and returns a finding with the given name. It leaves out vacuous histories,
// such as that of a scenario whose reading transaction was aborted.
func (s *isolationTest) finding(name, level string, paths []string) Finding {
	if s.Refused != "" {
		return Finding{Name: name, State: Unsupported, Detail: s.Refused}
	}
	f := s.judge(name, level, slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		return s.verdict(path, level) == pinyon.Vacuous
	})...)
	if f.State == Held && s.whyUntested != "" {
		f.State = Untested
		f.Detail = s.whyUntested
	}
	return f
}

// required returns the finding for the requirement called name. wanted is either one of Pinyon's levels that must
// hold, or the code of an anomaly that must be prevented. operations is the number to report if that anomaly was not
// seen.
func (s *isolationTest) required(name, wanted string, operations int) Finding {
	i := columnOf(wanted)
	if i < 0 || s.Refused != "" {
		return s.finding(name, wanted, s.paths)
	}
	f, seen := s.anomalies[anomalyColumns[i].code]
	if !seen {
		// With no histories, this is held, unless the level is untested.
		f = s.finding(name, "", nil)
		f.Operations = operations
	}
	f.Name = name
	return f
}
