package harness

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/checks"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// fsyncRules name the rule of a power failure, by whether it was strict.
var fsyncRules = map[bool]string{
	false: "any fsync made all file names durable, as on a journaling file system (see --strict-fsync)",
	true:  "a file name became durable only with an fsync of its directory (--strict-fsync)",
}

// Print prints what a user acts on: the operations by outcome, the faults by kind, the main statistics, and whatever
// went wrong. The HTML report has the rest.
func (s *Summary) Print(w io.Writer) {
	line := func(format string, args ...any) { // escaped, since several lines quote a server
		fmt.Fprintln(w, phrase.Printable(fmt.Sprintf(format, args...)))
	}
	line("operations  %d ok, %d failed, %d pending, in %s", s.OK, s.Failed, s.Unknown, s.Elapsed.Round(time.Millisecond))
	s.printUnsent(line)
	if s.Interrupted > 0 {
		line("%s; checking what was recorded", s.interruption())
	}
	s.printFaults(line)
	s.printStatistics(line)
	s.findings().Print(filepath.Dir(s.History), line)
}

// addFindings adds what the checks besides the history have found.
func (s *Summary) addFindings(found *checks.Findings) {
	s.found = found.Run
	s.Crashes = found.Crashes
	s.Unavailable = found.Unavailable
	s.Diverged = found.Diverged
	s.Lost = found.Lost
	s.Notices = append(s.Notices, found.Notices...)
	s.Unread = algo.Map(found.Unread, func(u checks.Unread) Unread { return Unread(u) })
}

// findings returns the findings of the checks, with whatever has been added to the exported fields since.
func (s *Summary) findings() *checks.Findings {
	found := &checks.Findings{Run: s.found}
	found.Crashes = s.Crashes
	found.Unavailable = s.Unavailable
	found.Diverged = s.Diverged
	found.Lost = s.Lost
	found.Notices = s.Notices
	found.Unread = algo.Map(s.Unread, func(u Unread) checks.Unread { return checks.Unread(u) })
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
			line("packets     %d affected by %s", packets, f.Kind)
		}
	}
	if slices.ContainsFunc(s.Faults, func(f FaultCount) bool { return f.Kind.CutsPower() }) {
		line("disks       %s discarded; %s", phrase.Count(int(s.Unsynced), "unsynced byte"), fsyncRules[s.strict])
	}
	var inside []string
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
		if e.Inside != nil {
			inside = append(inside, e.Inside.String())
		}
	}
	unnoticed := func(f FaultCount) bool { return f.Kind == faultnet.Command && f.Applied > 0 && f.Verified == 0 }
	if slices.ContainsFunc(s.Faults, unnoticed) {
		line("notice      the clients noticed no effect; if the fault does work, " +
			"give it a verify command to confirm that")
	}
	if len(inside) == 1 {
		line("served      successful operations during the fault: %s", inside[0])
	} else if len(inside) > 1 {
		line("served      successful operations during each fault, earliest first: %s", phrase.Some(inside))
	}
}

func (s *Summary) interruption() string {
	return fmt.Sprintf("interrupted after %.1f s of %g s", s.Interrupted.Seconds(), s.Asked.Seconds())
}
