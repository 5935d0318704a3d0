package probe

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report/page"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// This file turns recorded histories into findings. It runs the checker on history files, and for a violation it
// saves a counterexample and an HTML report in the probe's directory.

// checkTimeLimit is the time limit of one check.
const checkTimeLimit = 10 * time.Second

// check checks the history in a file. It returns nil if an interrupt has stopped the check, or after an
// error, which it passes to p.fail.
func (p *probe) check(path string, options pinyon.Options) *pinyon.Result {
	r, err := pinyon.CheckFile(p.checkContext, path, options)
	if p.checksStopped() {
		return nil
	}
	if err != nil {
		p.fail(fmt.Errorf("checking %s: %w", filepath.Base(path), err))
		return nil
	}
	r.Report.Context = p.checkContext // so that an interrupt also cuts the explanations short
	return r
}

// measure is check for a caller that wants only violations or lags. Such a pass may describe the store, but
// no guarantee holds by it, so it cannot affect the exit status.
func (p *probe) measure(path string, options pinyon.Options) *pinyon.Result {
	options.Allow = remark.AllWarnings()
	return p.check(path, options)
}

// checksStopped reports whether the time that an interrupt leaves for checks has passed.
func (p *probe) checksStopped() bool { return p.checkContext.Err() != nil }

// judge checks histories at a level, or at the level in their headers if level is "". The guarantee is
// broken if one of the histories is a violation, and held if all pass.
func (p *probe) judge(name, level string, paths ...string) Finding {
	f := Finding{Name: name, State: Held}
	for _, path := range paths {
		f.Histories = append(f.Histories, filepath.Base(path))
		// The only bound that a probe uses is anyLag, which is meant to be too long.
		r := p.check(path, pinyon.Options{Level: level, Budget: checkTimeLimit, Allow: []string{remark.BoundTooLong.Code}})
		if r == nil { // after an error there is no report, so only an interrupt can show this finding
			return Finding{Name: name, State: Untested, Detail: "interrupted", Histories: f.Histories}
		}
		f.Operations += r.Report.Verdict.Counts.OK
		switch r.Kind {
		case pinyon.Violation:
			if !p.recordViolation(&f, r) {
				return Finding{Name: name, State: Untested, Detail: "interrupted", Histories: f.Histories}
			}
			return f
		case pinyon.Unknown:
			f.State = Untested
			f.Detail = fmt.Sprintf("the check reached no verdict within %v", checkTimeLimit)
		case pinyon.Vacuous:
			f.State = Untested
			briefs := phrase.Join(r.Report.Verdict.Warnings(), ", and ", func(w spec.Remark) string { return w.Brief })
			f.Detail = cmp.Or(briefs, "no result could have been wrong")
		}
	}
	return f
}

// recordViolation marks f as broken by the violation r, and writes the counterexample and the HTML report. It
// returns false if an interrupt or an error kept it from writing and rechecking the counterexample.
func (p *probe) recordViolation(f *Finding, r *pinyon.Result) bool {
	f.Counterexample = fileName(f.Name, ".counterexample.jsonl")
	f.Page = fileName(f.Name, ".html")
	path := filepath.Join(p.Dir, f.Counterexample)
	// r may come from checking the earlier counterexample at path, which WriteCounterexample would refuse to replace.
	_, err := r.WriteCounterexample(p.checkContext, path+".part")
	if err == nil {
		err = os.Rename(path+".part", path)
	}
	if err != nil {
		if !p.checksStopped() {
			p.fail(err)
		}
		return false
	}
	// The explanation is what a user would see on checking the counterexample, without the notices and the file name
	// at its start.
	rechecked := p.measure(path, pinyon.Options{Budget: checkTimeLimit})
	if rechecked == nil {
		return false
	}
	input := &r.Report
	anomaly := input.Anomaly(input.FirstViolation())
	f.State = Broken
	f.Anomaly = string(anomaly.Name)
	f.Code = anomaly.Code // its short name in the literature, such as G1a
	f.Detail = anomaly.Title
	_, f.Explanation, _ = strings.Cut(rechecked.String(), path+": ")
	input.Repeat = cli.Command("check", path).String() // the command that the HTML report shows
	p.fail(writeFile(filepath.Join(p.Dir, f.Page), func(w io.Writer) error {
		return page.Write(w, input, page.Options{Store: p.Claim.Name})
	}))
	return true
}

// finding checks the history of a closed trial at a level ("" for the level in its header), and returns the finding
// for the guarantee called name. A pass counts only if the guarantee had minChances chances to break.
func (t *trial) finding(ctx context.Context, name, level string) Finding {
	f := t.judge(name, level, t.path)
	f.Operations = t.completed // the checker counts a listing once for each key
	switch {
	// The test itself has set whyUntested if it knows a reason why a pass would not count.
	case f.State == Held && t.chances >= minChances && t.whyUntested != "":
		f.State = Untested
		f.Detail = t.whyUntested
	// In a race, several clients make conditional writes of one key. There are too few chances without the races whose
	// losers were only throttled, and not refused for their condition. The guarantee is held, with a remark.
	case f.State == Held && t.chances >= minChances && t.chances-int(t.throttledRaces.Load()) < minChances:
		f.Detail = "clients that lost a race were throttled rather than refused"
	case f.State == Broken || t.chances >= minChances: // the checker's verdict stands
	case t.unsupportedError != "": // the store has refused a whole kind of operation
		f.State = Unsupported
		f.Detail = t.unsupportedError
	case ctx.Err() != nil:
		f.State = Untested
		f.Detail = "interrupted"
	default:
		f.State = Untested
		f.Detail = fmt.Sprintf(
			"the test had only %s to find a violation; last error: %s", phrase.Count(t.chances, "chance"),
			cmp.Or(t.lastError, "none"))
	}
	return f
}
