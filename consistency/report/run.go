package report

// This file combines the verdict of a history with what the test harness knows about the run that recorded it.
// A run can fail although its history is consistent: a node may have crashed, the store may not have recovered, or no
// fault may have taken effect. Run.Verdict decides which of these counts, and the other functions put the result
// into words.

import (
	"fmt"
	"strings"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Run is what the test harness knows about a run, beyond its history. Empty strings mean "does not apply".
type Run struct {
	Error   string  `json:"error,omitempty"` // why the harness or the adapter failed
	Crashes []Crash `json:"crashes,omitempty"`
	Unknown string  `json:"unknown,omitempty"` // why a pass would be inconclusive, as after an interrupt
	Vacuous string  `json:"vacuous,omitempty"` // why the run tested nothing
	// Unavailable lists what the store still did not serve when its time to recover from the faults was over.
	Unavailable []Unavailability `json:"unavailable,omitempty"`
	// Diverged says how the nodes still disagreed at the end, although they had to converge. That is a violation,
	// whatever the level at which the history is checked.
	Diverged string `json:"diverged,omitempty"`
	// Lost counts the acknowledged writes that no node had after recovery. It is nil if none were found.
	Lost *LostWrites `json:"lost,omitempty"`
	// Replicas is the comparison of the nodes' states. It is nil if no node told its state.
	Replicas *Replicas `json:"replicas,omitempty"`
	// Disk says what the faults of the disk dropped, undid or damaged, file by file.
	Disk []DiskChange `json:"disk,omitempty"`
	// Violation describes a violation that a continuous run found earlier. Such a run deletes old parts of
	// its history, so the rest may no longer show it.
	Violation string `json:"violation,omitempty"`
	// HistoryLines is how many lines the history had when the run ended. Runs of earlier releases have 0.
	HistoryLines int64 `json:"history_lines,omitempty"`
	// Remarks say what the run has left untested, and what else its reader should know.
	spec.Remarks `json:"-"`
	// Require and Allow are those of the check of the history. They decide which warnings of the run a pass may have.
	Require, Allow []string `json:"-"`
	// IsDerived says that there was no run. Lost, the only finding, was then counted in the history.
	IsDerived bool `json:"-"`
	// Statistics describe how the store behaved. Runs of earlier releases have none.
	Statistics *Statistics `json:"statistics,omitempty"`
}

// A Crash is the exit of a node that the harness did not stop or kill.
type Crash struct {
	Node    string `json:"node"`
	At      int64  `json:"at"`                // ns since the run started
	Status  string `json:"status"`            // such as "exit status 2"
	Message string `json:"message"`           // from its log: the panic, or else its last output
	Log     string `json:"log"`               // the node's log, a file in the run's directory
	Allowed bool   `json:"allowed,omitempty"` // the user allows such a crash, so it does not fail the run
}

func (c Crash) String() string {
	after := time.Duration(c.At).Round(time.Millisecond)
	return fmt.Sprintf("node %s exited by itself after %v (%s): %s", c.Node, after, c.Status, c.Message)
}

// LostWrites counts the acknowledged writes that no node had after recovery, over all keys.
type LostWrites struct {
	Writes int `json:"writes"`
	Keys   int `json:"keys"` // how many keys those writes belong to
	// Fails says that the loss is a violation: nobody has said that the store may lose writes, and no node that could
	// have them was left unread.
	Fails bool `json:"fails,omitempty"`
	// Unread lists the nodes that may still have the writes, since their final reads failed.
	Unread []string `json:"unread,omitempty"`
}

func (l *LostWrites) String() string {
	writes := phrase.Count(l.Writes, "acknowledged write")
	keys := phrase.Count(l.Keys, "key")
	if len(l.Unread) > 0 {
		return fmt.Sprintf("%s in %s may be lost (%s could not be read)", writes, keys, strings.Join(l.Unread, ", "))
	}
	// A lost write that was later overwritten leaves no trace in the final reads.
	return fmt.Sprintf("the store lost at least %s in %s", writes, keys)
}

// An Unavailability is a failure to recover after all faults had healed. Either a node that should be running served
// no read, or no node acknowledged a write.
type Unavailability struct {
	Node   string `json:"node,omitempty"` // "" if it concerns the whole store
	Missed string `json:"missed"`         // what was not served: "read" or "write"
	Waited int64  `json:"waited"`         // the time limit, in ns
	// LastServed is when such an operation last succeeded, in ns since the run started.
	LastServed int64 `json:"last_served,omitempty"`
	// FaultsThen describes the faults within a second of that time, or else the last one before it, and counts the later
	// ones. Fault is the first that it names, as in "kill n2, from 3.1 s to 4.0 s", or "".
	FaultsThen string `json:"faults_then,omitempty"`
	Fault      string `json:"fault,omitempty"`
	Error      string `json:"error,omitempty"`   // the most frequent error of the attempts
	Log        string `json:"log,omitempty"`     // the node's log, a file in the run's directory
	Allowed    bool   `json:"allowed,omitempty"` // the user or the claim allows it, so it does not fail the run
}

func (u Unavailability) String() string {
	waited := time.Duration(u.Waited).Round(time.Millisecond)
	text := fmt.Sprintf("node %s served no %s", u.Node, u.Missed)
	if u.Node == "" {
		text = "no node served a " + u.Missed
	}
	text += fmt.Sprintf(" for %v, although no fault was active", waited)
	if u.LastServed > 0 { // 0 means that none ever succeeded
		text += fmt.Sprintf("; the last one succeeded at %.1f s", time.Duration(u.LastServed).Seconds())
	}
	text += faultsRemark(u.FaultsThen, u.Fault)
	if u.Error != "" {
		text += "; most frequent error: " + u.Error
	}
	return text
}

// faultsRemark puts the description of the faults around a failure into brackets. A run that an earlier release has
// recorded has only the nearest fault.
func faultsRemark(faultsThen, nearest string) string {
	switch {
	case faultsThen != "":
		return " (" + faultsThen + ")"
	case nearest != "":
		return " (nearest fault: " + nearest + ")"
	}
	return ""
}

// Verdict returns the verdict of a run whose history has the verdict v: the first that applies of Failed,
// violation, Crashed, Unavailable, unknown, vacuous and consistent. If that differs from v.Kind, why gives the
// reason; otherwise why is "". A nil Run has the verdict of its history.
func (r *Run) Verdict(v *spec.Verdict) (verdict Outcome, why string) {
	return r.verdictWith(v.Kind, v.Remarks)
}

// BestVerdict is Verdict for a history that passes without any warning.
func (r *Run) BestVerdict() (verdict Outcome, why string) { return r.verdictWith(spec.Consistent, nil) }

func (r *Run) verdictWith(k spec.Kind, ofHistory spec.Remarks) (verdict Outcome, why string) {
	if r == nil {
		return OutcomeOf(k), ""
	}
	failure := r.WorstFailure()
	switch {
	case r.Error != "":
		return Failed, r.Error
	case failure != nil && k != spec.Violation:
		return failure.Verdict, failure.Text
	case r.Unknown != "" && (k == spec.Consistent || k == spec.Vacuous):
		return Unknown, r.Unknown
	case r.Vacuous != "" && k == spec.Consistent:
		return Vacuous, r.Vacuous
	}
	// A run never asks. What the check of its history would have asked counts as not checked.
	policy := remark.PolicyOf(r.Require, r.Allow)
	remarks := r.Remarks
	for _, w := range ofHistory {
		if remark.IsQuestion(w.Weight) {
			w.Weight = spec.Unchecked
		}
		if remark.IsQuestion(remark.KindOf(w.Code).Weight) { // that check allowed the code, even where it is excused
			remarks.AddRemarks(w)
		}
	}
	if _, question := policy.Settle(k, new(ofHistory)); question != nil && k == spec.Violation && failure == nil {
		return Unknown, "the violation depends on what a warning says"
	}
	settled, _ := policy.Settle(k, &remarks)
	return OutcomeOf(settled), strings.Join(remark.Unmet(remarks), "; ")
}

// Outcome returns the verdict to report, which is the run's if in.Run is set, and a line that summarizes
// it. in.Verdict must not be nil.
func (in *Input) Outcome() (verdict Outcome, line string) {
	verdict, line = in.outcomeWithoutLosses()
	if in.Run == nil || in.Run.Lost == nil {
		return verdict, line
	}
	lost := in.Run.Lost
	switch {
	case strings.Contains(line, lost.String()): // the line has the count already
	case lost.Fails:
		line += "; " + lost.String()
	default:
		line += "; warning: " + lost.String()
	}
	return verdict, line
}

// outcomeWithoutLosses is Outcome, but mentions lost writes only if they decide the verdict.
func (in *Input) outcomeWithoutLosses() (verdict Outcome, line string) {
	v := in.Verdict
	verdict, why := in.Run.Verdict(v)
	switch {
	case why != "" && v.Kind == spec.Violation:
		return verdict, fmt.Sprintf("%s: %s; the history alone has a violation", verdict, why)
	case why != "" && in.Run.IsDerived:
		return verdict, fmt.Sprintf("%s: %s; apart from that, the history is %s", verdict, why, v.Kind)
	case why != "":
		return verdict, fmt.Sprintf("%s: %s; the history alone is %s", verdict, why, v.Kind)
	case v.Kind != spec.Consistent || in.Run == nil:
		return verdict, Summary(v)
	}
	// This is the line that Summary writes, with the run's caveat added to the clauses after its ", but".
	return verdict, summary(v) + caveats(v, in.Run.Caveat())
}

// runOverridesVerdict reports whether the run's verdict is not that of its history.
func (in *Input) runOverridesVerdict() bool {
	return in.Run != nil && in.Verdict != nil && in.verdict() != OutcomeOf(in.Verdict.Kind)
}

// verdict returns the first result of Outcome.
func (in *Input) verdict() Outcome {
	verdict, _ := in.Run.Verdict(in.Verdict)
	return verdict
}

// coloredOutcome returns the summary of Outcome for a terminal, in the color of its verdict if color is set.
func (in *Input) coloredOutcome(color bool) string {
	verdict, summary := in.Outcome()
	return paint(printable(summary), verdict.Kind(), color)
}
