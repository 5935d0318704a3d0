package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// Version is the version of the JSON document.
const Version = 1

// The document, in the order in which its fields are written. Everything but
// Stats depends on the input alone.
type document struct {
	Version int          `json:"version"`
	Files   []fileReport `json:"files"`
}

type fileReport struct {
	Path     string        `json:"path"`
	Format   string        `json:"format,omitempty"`
	Model    string        `json:"model,omitempty"`
	Level    string        `json:"level,omitempty"`
	Oracles  []string      `json:"oracles"`
	Rules    *Rules        `json:"rules,omitempty"`
	Verdict  string        `json:"verdict,omitempty"` // absent: there is an error
	Error    *errorReport  `json:"error,omitempty"`
	Summary  string        `json:"summary,omitempty"`
	Unmet    []string      `json:"unmet,omitempty"` // of --require
	Holds    string        `json:"still_holds,omitempty"`
	Engine   string        `json:"engine,omitempty"`
	Split    bool          `json:"split"`
	Counts   *counts       `json:"counts,omitempty"`
	Keys     []keyReport   `json:"keys"`
	Findings []any         `json:"findings"`
	Notices  []string      `json:"notices"`
	Warnings []string      `json:"warnings,omitempty"` // assumptions on which the verdict rests
	Import   []string      `json:"import"`
	Budget   *limits       `json:"budget,omitempty"`
	Repeat   string        `json:"repeat,omitempty"`
	Stats    *stats        `json:"stats,omitempty"`
	Ladder   *ladderReport `json:"ladder,omitempty"`    // with --level all
	Census   *censusReport `json:"anomalies,omitempty"` // with --anomalies
	Lags     *lagsReport   `json:"staleness,omitempty"` // with --staleness
	Stream   *Stream       `json:"stream,omitempty"`    // with --follow

	NoticeCodes  []string `json:"notice_codes,omitempty"`  // one for each of Notices
	WarningCodes []string `json:"warning_codes,omitempty"` // one for each of Warnings

	Clauses       []spec.Clause     `json:"clauses,omitempty"`           // of a pass
	Statements    []spec.Statement  `json:"statements,omitempty"`        // of the oracles
	Suspects      []suspectReport   `json:"suspects,omitempty"`          // of an unknown verdict or a pass
	Suspected     *anomaly.Anomaly  `json:"suspected_anomaly,omitempty"` // of an unknown verdict
	Extent        *anomaly.Extent   `json:"extent,omitempty"`            // of the leading violation
	Stop          *Stop             `json:"stopped,omitempty"`           // of a violation with keys on demand
	PendingWrites *placementsReport `json:"pending_writes,omitempty"`    // of a pass
	Tested        []OperationCounts `json:"tested,omitempty"`            // of a pass or a vacuous verdict
	runReport
}

type errorReport struct {
	Code    int    `json:"code,omitempty"` // the exit status that it alone would give
	Message string `json:"message"`
	Path    string `json:"path,omitempty"`
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
}

type counts struct {
	Operations  int `json:"operations"`
	OK          int `json:"ok"`
	Fail        int `json:"fail"`
	Info        int `json:"info"`
	Observed    int `json:"observed_cas"`
	Constrained int `json:"constrained"`
	Keys        int `json:"keys"`
}

type keyReport struct {
	Key         string             `json:"key"`
	Culprit     string             `json:"culprit,omitempty"` // the key that is impossible alone
	Verdict     string             `json:"verdict"`
	Skipped     bool               `json:"skipped,omitempty"`
	Operations  int                `json:"operations"`
	States      int64              `json:"states"`
	Engine      string             `json:"engine,omitempty"`
	Tried       string             `json:"tried,omitempty"` // the fast paths that left it to the search, and why
	Reason      string             `json:"reason,omitempty"`
	Budget      string             `json:"budget,omitempty"`
	Placed      int                `json:"placed,omitempty"`
	Anomaly     *anomaly.Anomaly   `json:"anomaly,omitempty"`
	Hints       *hintRole          `json:"hints,omitempty"` // of a violation that was found with an oracle
	Proof       *proofReport       `json:"proof,omitempty"`
	Explanation *explanationReport `json:"explanation,omitempty"`
	Text        []string           `json:"text,omitempty"`
}

type proofReport struct {
	Kind      string       `json:"kind"`
	Cycle     []edgeReport `json:"cycle,omitempty"`
	Pattern   []operation  `json:"pattern,omitempty"`
	Words     string       `json:"words,omitempty"`   // what the pattern is
	Name      string       `json:"name,omitempty"`    // of the pattern
	Process   string       `json:"process,omitempty"` // the one that it is about
	Steps     []stepReport `json:"steps,omitempty"`   // that it rests on, each on those before it
	Hinted    []edgeReport `json:"hinted,omitempty"`  // order of a core by hints
	HintsOnly bool         `json:"hints_only,omitempty"`
	HintEdge  bool         `json:"hint_edge,omitempty"`
}

type edgeReport struct {
	From   operation `json:"from"`
	To     operation `json:"to"`
	Source string    `json:"source"`
	Why    string    `json:"why"`
}

type stepReport struct {
	From  int64  `json:"from"` // ids
	To    int64  `json:"to"`
	Why   string `json:"why"`
	Read  *int64 `json:"read,omitempty"`
	After *int64 `json:"after,omitempty"`
}

type explanationReport struct {
	Operation *operation      `json:"operation"`
	Previous  *operation      `json:"previous_ok"`
	AtReturn  bool            `json:"at_return"`
	State     string          `json:"state,omitempty"`
	CoreOnly  bool            `json:"core_only,omitempty"` // the state and the prefix ignore all but the proof's operations
	Prefix    []int64         `json:"prefix"`              // ids, in the order found
	Forced    []edgeReport    `json:"forced"`              // hard order from its end to the operation, last step first
	Refused   []refusalReport `json:"refused"`
}

type refusalReport struct {
	Operation operation  `json:"operation"`
	After     *operation `json:"after,omitempty"`     // must come first
	Demander  *operation `json:"needed_by,omitempty"` // needs what would be overwritten
	Why       string     `json:"why"`
}

type operation struct {
	ID      int64  `json:"id"`
	Index   *int64 `json:"index,omitempty"` // of the completion, in an imported file
	File    string `json:"file,omitempty"`
	Line    int32  `json:"line,omitempty"`
	Process string `json:"process"`
	Key     string `json:"key"`
	Text    string `json:"text"`
	Invoke  int64  `json:"invoke"`
	Return  *int64 `json:"return"` // null: no answer
	// Hints are all that the store returned, where an oracle is in force.
	Hints map[string]any `json:"hints,omitempty"`
}

type limits struct {
	Time   string `json:"time"`
	States int64  `json:"states"`
	Memory int64  `json:"memory"`
}

type stats struct {
	ElapsedNS int64   `json:"elapsed_ns"`
	KeysNS    []int64 `json:"keys_ns"` // in the order of keys
}

// hintValues are the hints of operation i: integers, arrays of integers, and
// anything else as text.
func hintValues(columns history.Columns, i int32) map[string]any {
	values := map[string]any{}
	for name, c := range columns {
		// Digits with leading zeros stay a string, since they may be hexadecimal.
		if s, _ := c.Str(i); len(s) > 1 && s[0] == '0' {
			values[name] = s
		} else if n, ok := c.Int(i); ok {
			values[name] = n
		} else if list, ok := c.List(i); ok {
			values[name] = list
		} else if text, ok := c.Text(i); ok {
			values[name] = text
		}
	}
	return values
}

// JSON writes one document on all the files of a check. Fields outside of
// "stats" depend on the histories and the options alone.
func JSON(w io.Writer, ins []Input) error {
	d := document{Version: Version, Files: []fileReport{}}
	for i := range ins {
		d.Files = append(d.Files, reportOf(&ins[i]))
	}
	return writeJSON(w, d)
}

func writeJSON(w io.Writer, d any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(d)
}

func reportOf(in *Input) fileReport {
	f := fileReport{
		Path: in.Path, Format: in.Format, Level: in.Level, Oracles: orEmpty(in.Oracles), Import: orEmpty(algo.Map(in.Import, history.Readable)),
		Keys: []keyReport{}, Findings: []any{}, Notices: []string{},
	}
	if in.Err != nil || in.Verdict == nil {
		f.Error = errorOf(in.Err, in.ErrCode)
		return f
	}
	v, c, r := in.Verdict, in.Verdict.Counts, in.Rules
	f.Model, f.Verdict, f.Summary, f.Split = v.Model, v.Kind.String(), history.Readable(Summary(v)), v.Split
	f.Rules = &r
	f.Counts = &counts{c.OK + c.Fail + c.Info, c.OK, c.Fail, c.Info, r.Observed, c.Constrained, c.Keys}
	f.Budget = &limits{in.Budget.Time.String(), in.Budget.States, in.Budget.Memory}
	f.Stats = &stats{ElapsedNS: v.Elapsed.Nanoseconds(), KeysNS: []int64{}}
	f.Repeat, f.Unmet, f.Stream = in.repeat(), remark.Unmet(v.Remarks), in.Stream
	f.Ladder, f.Census, f.Lags = ladderOf(in.Ladder), censusReportOf(in), lagsReportOf(in.Staleness)
	f.addRemarks(in)
	f.Suspects = suspectReportsOf(in)
	f.Suspected = in.suspectedAnomaly()
	f.Clauses = clausesOfPass(v)
	f.Statements = v.Statements
	f.Tested = in.CountTested()
	f.PendingWrites = placementsReportOf(in)
	f.Engine, f.Holds = engines(v), in.StillHolds()
	f.Extent = in.Extent()
	f.Stop = in.Stop()
	anomalies := in.anomalies()
	for i := range v.Parts {
		f.Keys = append(f.Keys, keyReportOf(in, &v.Parts[i], anomalies[&v.Parts[i]]))
		f.Stats.KeysNS = append(f.Stats.KeysNS, v.Parts[i].Elapsed.Nanoseconds())
	}
	addRun(in, &f)
	return f
}

func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// engines names what decided, once each.
func engines(v *spec.Verdict) string {
	names := algo.SetOf(v.Parts, func(p spec.Part) string { return p.Engine })
	delete(names, "")
	return strings.Join(algo.SortedKeys(names), "+")
}

func errorOf(err error, code int) *errorReport {
	if e, ok := errors.AsType[*history.Error](err); ok {
		return &errorReport{Code: code, Message: err.Error(), Path: e.Path, Line: e.Line, Column: e.Col}
	}
	return &errorReport{Code: code, Message: fmt.Sprint(err)}
}

func keyReportOf(in *Input, p *spec.Part, a *anomaly.Anomaly) keyReport {
	k := keyReport{
		Key: p.Key, Culprit: p.Culprit, Verdict: p.Kind.String(), Skipped: p.Skipped, Operations: p.Ops, States: p.States,
		Engine: p.Engine, Tried: p.Tried, Reason: history.Readable(p.Reason), Budget: p.Budget, Placed: p.Placed,
	}
	if p.Kind == spec.Violation {
		k.Anomaly, k.Text, k.Reason = a, in.explain(p, a), in.reason(p, a)
		k.Hints = hintRoleOf(in, p)
	}
	if p.Kind != spec.Unknown {
		k.Placed = 0
	}
	if p.Proof != nil {
		k.Proof = &proofReport{Kind: string(p.Proof.Kind), Words: history.Readable(p.Proof.Words), Name: string(p.Proof.Name),
			Steps: stepReports(in, p.Proof.Steps), Cycle: edgeReports(in, p.Proof.Cycle), Hinted: edgeReports(in, p.Proof.Hinted)}
		if p.Proof.Kind == spec.ProofCycle {
			k.Proof.HintsOnly, k.Proof.HintEdge = p.Proof.HintsOnly, p.Proof.HintEdge
		}
		if p.Proof.Name != "" {
			k.Proof.Process = p.Process
		}
		k.Proof.Pattern = algo.Map(p.Proof.Ops, func(x int32) operation { return operationOf(in, x) })
	}
	if p.Explain != nil {
		k.Explanation = explanationReportOf(in, p.Explain)
		k.Explanation.CoreOnly = CoreOnly(p)
	}
	return k
}

func edgeReports(in *Input, edges []spec.Edge) []edgeReport {
	return orEmpty(algo.Map(edges, func(e spec.Edge) edgeReport {
		return edgeReport{operationOf(in, e.From), operationOf(in, e.To), e.Source, history.Readable(e.Why)}
	}))
}

func stepReports(in *Input, steps []spec.Step) (reports []stepReport) {
	for _, s := range steps {
		reports = append(reports, stepReport{in.Subject.ID(s.From), in.Subject.ID(s.To), string(s.Why), optionalID(in, s.Read), optionalID(in, s.After)})
	}
	return reports
}

func explanationReportOf(in *Input, e *spec.Explanation) *explanationReport {
	r := &explanationReport{
		Operation: optionalOperation(in, e.Op), Previous: optionalOperation(in, e.Before), AtReturn: e.AtReturn, State: history.Readable(e.State),
		Prefix: orEmpty(algo.Map(e.Prefix, in.Subject.ID)), Forced: edgeReports(in, e.Forced), Refused: []refusalReport{},
	}
	for _, no := range e.Refused {
		one := refusalReport{Operation: operationOf(in, no.Op), After: optionalOperation(in, no.After), Why: history.Readable(no.Why)}
		if no.Demander != nil {
			one.Demander = optionalOperation(in, *no.Demander)
		}
		r.Refused = append(r.Refused, one)
	}
	return r
}

func optionalID(in *Input, i int32) *int64 {
	if i < 0 {
		return nil
	}
	return new(in.Subject.ID(i))
}

func optionalOperation(in *Input, i int32) *operation {
	if i < 0 {
		return nil
	}
	return new(operationOf(in, i))
}

func operationOf(in *Input, i int32) operation {
	v := in.Subject.View
	o := operation{ID: in.Subject.ID(i), Process: in.process(i), Key: v.KeyName[v.Key[i]], Text: history.Readable(in.Subject.ShownText(i)), Invoke: v.Invoke[i]}
	if n, ok := in.index(i); ok {
		o.Index = &n
	}
	if origin, ok := in.Subject.Origin(i); ok {
		o.Line = origin.Line
	}
	if in.Raw != nil {
		o.File = in.Raw.FileOf(in.Subject.ID(i))
	}
	if !v.Info[i] {
		o.Return = &v.Return[i]
	}
	if len(in.Oracles) > 0 {
		o.Hints = hintValues(v.Hints, i)
	}
	return o
}
