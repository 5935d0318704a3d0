package harness

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"path/filepath"
	"slices"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/observer"
	"pinyon/harness/internal/rundir"
	"pinyon/harness/internal/timeline"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/runfacts"
	"pinyon/internal/remark"
)

// Summary is what a run was.
type Summary struct {
	History     string // the file
	OK          int64
	Failed      int64
	Unknown     int64 // operations whose outcome no client learned
	Faults      []FaultCount
	Evidence    []Evidence
	Links       []faultnet.Counter
	Granularity int64 // of the clock, ns
	Elapsed     time.Duration
	Asked       time.Duration // how long clients were to work
	Interrupted time.Duration // after how long an interrupt ended that; 0: none did
	Stopped     *Stop         // not nil: a run with Online or Endless was ended by an impossible return
	Checked     *report.Input // the verdict on the history of an Endless run; History is then a pattern
	Unsynced    int64         // bytes that power failures discarded
	Notices     []string      // problems that do not affect the verdict
	Left        error         // what could not be removed from an Attached store, and how to do it

	Statistics *report.Statistics // how the store behaved

	clients       int
	moves         *clients.Moves  // nil unless the clients were meant to move
	loadFailed    bool            // no operation had succeeded when the load ended; the final reads, which wait longer, may have
	leaderWatched bool            // the observer asked the store who leads
	warnings      spec.Remarks    // what the load, the faults and the adapter have left untested
	found         checks.Findings // what the checks besides the history found; their notices are in Notices
	strict        bool            // Config.StrictFsync
	unwritten     bool            // no node that lost power had used its data folder

	historyLines int64 // 0 until the run has ended

	moments map[string]int // how many lines of the logs matched each moment of the claim

	// Of an Endless run, whose folder has only its latest part.
	inside               *nemesis.Inside // of all faults together
	violation, undecided string          // see report.Run
}

// Vacuous says why the run tested nothing, or "".
func (s *Summary) Vacuous() string {
	if s.loadFailed {
		return "no operation of the load succeeded"
	}
	planned, verified := 0, 0
	for _, f := range s.Faults {
		planned += f.Planned
		verified += f.Verified
	}
	if planned > 0 && verified == 0 {
		if planned == 1 {
			return "1 fault was planned but not verified"
		}
		return fmt.Sprintf("%d faults were planned but none was verified", planned)
	}
	testedWithoutPower := func(f FaultCount) bool { return f.Verified > 0 && !f.Kind.CutsPower() }
	if s.unwritten && !slices.ContainsFunc(s.Faults, testedWithoutPower) {
		return "no node wrote to its data directory between starting up and losing power"
	}
	return ""
}

// fsyncRules name the rule of a power failure, by whether it was strict.
var fsyncRules = map[bool]string{
	false: "any fsync made all file names durable, as on a journaling file system (see --strict-fsync)",
	true:  "a file name became durable only with an fsync of its directory (--strict-fsync)",
}

// enoughClients is what three nodes get by default. A smaller cluster gets fewer, which is easy to overlook.
const enoughClients = 6

// Print prints what a user acts on: the operations by outcome, the faults by kind, the main statistics, and whatever
// went wrong. The HTML report has the rest.
func (s *Summary) Print(w io.Writer) {
	line := func(format string, args ...any) { // escaped, since several lines quote a server
		fmt.Fprintln(w, phrase.Printable(fmt.Sprintf(format, args...)))
	}
	line("operations  %d ok, %d failed, %d pending, in %s", s.OK, s.Failed, s.Unknown, s.Elapsed.Round(time.Millisecond))
	observer.PrintUnsent(s.Statistics, line)
	if s.clients > 0 && s.clients < enoughClients {
		line("clients     only %d, so a race among more calls can go unnoticed; --clients adds more", s.clients)
	}
	if s.moves != nil {
		line("moves       clients went on at another node %s", phrase.Count(int(s.moves.Count()), "time"))
	}
	if s.Interrupted > 0 {
		line("%s; checking what was recorded", s.interruption())
	}
	s.printFaults(line)
	observer.PrintStatistics(s.Statistics, s.found.Crashes, line)
	s.findings().Print(filepath.Dir(s.History), line)
}

// addFindings adds what the checks besides the history have found.
func (s *Summary) addFindings(found *checks.Findings) {
	s.found = *found
	s.found.Remarks = found.Warnings()
	s.Notices = append(s.Notices, found.Notices().Texts()...)
}

// findings returns the findings of the checks, with all notices of the run.
func (s *Summary) findings() *checks.Findings {
	found := new(s.found)
	remark.Run.Note(found, s.Notices...)
	return found
}

// maxPrintedEffects is how many effects of faults of the disk the summary shows. faults.jsonl has them all.
const maxPrintedEffects = 5

// printFaults prints how many faults of each kind worked, and what they did.
func (s *Summary) printFaults(line func(format string, args ...any)) {
	if len(s.Faults) == 0 {
		line("faults      none requested")
	}
	for _, f := range s.Faults {
		line("faults      %s: %d planned, %d applied, %d verified", f.Kind, f.Planned, f.Applied, f.Verified)
	}
	for _, f := range s.Faults {
		if packets := s.affectedPackets(f.Kind); packets > 0 {
			line("packets     faults of the kind %q affected %s", f.Kind, phrase.Count(int(packets), "network packet"))
		}
	}
	if slices.ContainsFunc(s.Faults, func(f FaultCount) bool { return f.Kind.CutsPower() }) {
		line("disks       %s discarded; %s", phrase.Count(int(s.Unsynced), "unsynced byte"), fsyncRules[s.strict])
	}
	diskEffects := 0
	for _, e := range s.Evidence {
		at := time.Duration(e.From).Seconds()
		switch {
		case e.Kind == faultnet.Command && e.Applied:
			line("effect      of %s at %.1f s: %s", e.Hits, at, cmp.Or(e.Effect, "none seen"))
		case (e.Kind.NeedsDisk() || e.Kind.DamagesFile()) && e.Effect != "" && diskEffects < maxPrintedEffects:
			line("effect      of %s on %s at %.1f s: %s", e.Kind, e.Hits, at, e.Effect)
			diskEffects++
		}
	}
	unnoticed := func(f FaultCount) bool { return f.Kind == faultnet.Command && f.Applied > 0 && f.Verified == 0 }
	if slices.ContainsFunc(s.Faults, unnoticed) {
		line("notice      the clients noticed no effect; if the fault does work, " +
			"give it a verify command to confirm that")
	}
	s.printServed(line)
}

// printServed prints how much work the store did under the faults. It gives a range instead of a sum, because faults
// may overlap. faults.jsonl has the counts of each fault.
func (s *Summary) printServed(line func(format string, args ...any)) {
	var operations, writes []int64
	for _, e := range s.Evidence {
		if e.Inside != nil {
			operations = append(operations, e.Inside.OK)
			writes = append(writes, e.Inside.Writes)
		}
	}
	if len(operations) == 0 {
		return
	}
	faults := "the fault"
	if len(operations) > 1 {
		faults = fmt.Sprintf("each of the %d faults", len(operations))
	}
	line("served      %s succeeded during %s, including %s",
		countRange(operations, "operation"), faults, countRange(writes, "write"))
}

// countRange words the least and the greatest of some counts: "9 to 28 writes", or "1 write" if they are equal.
func countRange(counts []int64, noun string) string {
	least := slices.Min(counts)
	greatest := slices.Max(counts)
	if least == greatest {
		return phrase.Count(int(least), noun)
	}
	return fmt.Sprintf("%s to %s %ss", phrase.Number(least), phrase.Number(greatest), noun)
}

func (s *Summary) interruption() string {
	return fmt.Sprintf("interrupted after %.1f s of %g s", s.Interrupted.Seconds(), s.Asked.Seconds())
}

// markIncomplete writes the summary that stands until the final one replaces it, so that a killed run cannot pass.
func (c *Config) markIncomplete() {
	_ = (&Summary{undecided: runfacts.Incomplete}).save(c.Dir, nil) // the final summary reports a disk that is full
}

// warnAboutFaults adds to run that no write succeeded inside the faults, or that they caused no failover.
func (s *Summary) warnAboutFaults(run *report.Run) {
	// A continuous run keeps the evidence of only its latest faults, but has the total of all.
	inside := cmp.Or(s.inside, addInside(nil, s.Evidence))
	const advice = "if the store should have failed over, make the faults last longer with --duration"
	remark.FaultsWithoutWrites.Warn(run, faultCaveat(inside), advice)
	if s.leaderWatched { // otherwise the faults may have hit mere stand-ins for a leader
		remark.FailoverUntested.Warn(run, observer.FailoverCaveat(s.Statistics, leadersHit(s.Evidence)), advice)
	}
}

// toRun returns what the run's verdict depends on, besides its history. failure is the error of Record, or nil.
func (s *Summary) toRun(failure error) *report.Run {
	// violation and undecided come from the check during a continuous run, whose directory may have lost that part of
	// the history. Unknown turns a pass into no verdict.
	run := &s.findings().Run
	run.Vacuous = s.Vacuous()
	run.AddRemarks(s.warnings...)
	s.warnAboutFaults(run)
	run.Violation = s.violation
	run.Unknown = cmp.Or(s.undecided, run.Unknown)
	for _, e := range s.Evidence {
		run.Disk = append(run.Disk, e.Disk...)
	}
	run.Statistics = s.Statistics
	run.HistoryLines = s.historyLines
	if failure != nil {
		run.Error = phrase.OneLine(failure.Error())
	}
	// Left is the error about data that could not be removed from an attached store. It is not shortened, since it
	// ends with the command that removes the data.
	if s.Left != nil {
		run.Error = phrase.JoinNonEmpty("; ", run.Error, s.Left.Error())
	}
	if s.Interrupted > 0 { // the rest of the load and the check of recovery are missing, so the run cannot pass
		run.Unknown = s.interruption()
	}
	return run
}

// save writes the run's summary file into dir.
func (s *Summary) save(dir string, failure error) error {
	return runfacts.SaveSummary(dir, s.toRun(failure))
}

// ReadRun reads what the folder of a run adds to the verdict on its history. A damaged
// file is a *history.Error.
func ReadRun(dir string) (*report.Run, error) {
	if run, err := runfacts.ReadSummary(dir); run != nil || err != nil {
		return run, err
	}
	list, err := ReadFaults(dir) // an earlier release made the run
	return &report.Run{Vacuous: (&Summary{Faults: countFaults(list)}).Vacuous()}, err
}

// ReadFaults reads the evidence in the folder of a run. If the run was cut off before it
// wrote any, the faults of its schedule are listed without evidence.
func ReadFaults(dir string) (list []Evidence, err error) {
	list, err = rundir.ReadFaults[Evidence](dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return list, err
	}
	return algo.Map(rundir.PlannedFaults(dir), func(step faultnet.Step) Evidence {
		return Evidence{Kind: step.Kind, Hits: nemesis.DescribeHits(step), Error: nemesis.UnrecordedFault}
	}), nil
}

// ReadTimeline yields the timeline of the run in dir, earliest line first. It yields nothing if the run has none.
func ReadTimeline(dir string) iter.Seq[report.TimelineLine] { return timeline.Read(dir) }
