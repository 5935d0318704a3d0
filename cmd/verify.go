package cmd

import (
	"cmp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/phrase"
)

func (a *app) verifyCommand() *cobra.Command {
	f := &readFlags{}
	var budget time.Duration
	var maxMemory string
	cmd := &cobra.Command{
		Use:   "verify FILE PROOF",
		Short: "Verify the proof of a verdict, independently of the checker",
		Example: `  pinyon check history.jsonl --proof proof.json
  pinyon verify history.jsonl proof.json`,
		Long: `Reads FILE under the assumptions recorded in PROOF, unless flags override them,
and checks the proof against the definition of the level. If FILE is a table,
give its --map again.

A violation that was found by searching is verified by going through the history
once, with all the orders that are possible so far. That works at any length,
provided that few operations overlap, and that pending writes are few, expire
(check --pending-expires), or are limited by the positions in a log. An analysis
has no independent check, so it is run again and the verdicts are compared.

The exit status is 0 if the proof is accepted, and 1 if it is refused. It is 2
if the proof cannot be checked, as when too many orders are possible, the budget
runs out, or the verdict is unknown.`,
		Args: args(f.arity(2), "a history and a proof"),
		RunE: func(cmd *cobra.Command, files []string) (err error) {
			if err := f.parse(a.Console, cmd); err != nil {
				return err
			}
			if budget < 0 {
				return cli.Usagef("--budget cannot be negative")
			}
			f.options.Budget = cli.TimeLimit(budget)
			if f.options.MaxMemory, err = parseMaxMemory(maxMemory); err != nil {
				return err
			}
			defer check.LimitMemory(f.options.MaxMemory)()
			files, proof := files[:len(files)-1], files[len(files)-1]
			defer check.TuneCollector(files, f.options.MaxMemory)()
			path := f.histories(files)[0]
			r, p, err := pinyon.VerifyFile(cmd.Context(), path, proof, f.options)
			if err != nil {
				return err
			}
			return a.answer(strings.Join(files, " + "), overridden(*p, &f.options), r)
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}
	cmd.Flags().SortFlags = false
	f.add(cmd)
	cmd.Flags().DurationVar(&budget, "budget", consistency.DefaultTimeout, "time limit; 0 for no limit")
	cmd.Flags().StringVar(&maxMemory, "max-memory", "", maxMemoryHelp)
	a.completeFlags(cmd)
	return cmd
}

// overridden returns a proof with the assumptions that flags have replaced. If they differ in any other, the proof is
// refused.
func overridden(p verify.File, o *pinyon.Options) *verify.File {
	if o.InitUnknown {
		p.Initial, p.InitialUnknown = nil, true
	} else if o.Init != history.Absent {
		p.Initial, p.InitialUnknown = []byte(o.Init.Text()), false
	}
	if o.Model != "" {
		p.ModelText = "" // only the name is compared
	}
	if len(o.Ignore) > 0 {
		p.Ignore = o.Ignore
	}
	p.Answers, p.NilRead = cmp.Or(o.Answers, p.Answers), cmp.Or(o.NilRead, p.NilRead)
	p.Rules.FailCas, p.Rules.Numeric = cmp.Or(o.FailCas, p.Rules.FailCas), cmp.Or(o.Numeric, p.Rules.Numeric)
	return &p
}

// answer says what became of the proof.
func (a *app) answer(path string, p *verify.File, r verify.Result) error {
	for _, n := range r.Notes {
		a.Print("note: %s\n", n)
	}
	switch r.Answer {
	case verify.Accepted:
		a.Print("assumptions  %s\n", proofRules(p))
		analyses := phrase.And(r.Analyses)
		claim := verdictWords(p.Verdict) + " at level " + p.Level + oracleWords(p)
		switch {
		case r.OnlyAnalyses:
			a.Print("accepted: %s is %s according to %s\n", path, verdictWords(p.Verdict), analyses)
		case len(r.Analyses) > 0:
			a.Print("accepted: %s has no violation according to %s, and the evidence shows that its other keys are %s\n",
				path, analyses, claim)
		default:
			a.Print("accepted: the evidence shows that %s is %s\n", path, claim)
		}
		return nil
	case verify.Refused:
		a.Print("refused: %s\n", history.Readable(r.Reason))
		return &cli.Status{Code: cli.ExitViolation}
	}
	a.Print("not checkable: %s\n", r.Reason)
	return &cli.Status{Code: cli.ExitUnknown}
}

// proofRules names the rules under which the evidence holds: they are the
// proof's, and the history's own header may say otherwise.
func proofRules(p *verify.File) string {
	words := []string{"model " + modelWords(p), "order " + p.Rules.Order, "ties " + p.Rules.Ties}
	if p.Initial != nil {
		words = append(words, "initial "+report.Clipped(string(p.Initial)))
	}
	if p.InitialUnknown {
		words = append(words, "initial unknown")
	}
	for _, w := range [][2]string{
		{"ignore", strings.Join(p.Ignore, ",")}, {"answer", p.Answers}, {"nil-read", p.NilRead},
		{"fail-cas", p.Rules.FailCas}, {"numeric", p.Rules.Numeric}, {"sessions", p.Rules.Sessions},
	} {
		if w[1] != "" {
			words = append(words, w[0]+" "+w[1])
		}
	}
	byTime := p.Rules.Order != "file" // the order of lines has no clock error
	if byTime && p.Rules.ClockError != 0 {
		words = append(words, "clock-error "+time.Duration(p.Rules.ClockError).String())
	}
	if byTime && p.Rules.ByNode != nil {
		words = append(words, "clock-error by node")
	}
	if p.Rules.PendingExpires > 0 {
		words = append(words, "pending-expires "+time.Duration(p.Rules.PendingExpires).String())
	}
	return strings.Join(words, ", ")
}

func verdictWords(verdict string) string {
	if verdict == spec.Violation.String() {
		return "a violation"
	}
	return verdict
}

// oracleWords names the oracles of a proof.
func oracleWords(p *verify.File) string {
	if len(p.Oracles) == 0 {
		return ""
	}
	return " with oracle " + phrase.Join(p.Oracles, ", ", func(o verify.OracleText) string { return o.Name })
}

// modelWords names the model of a proof.
func modelWords(p *verify.File) string {
	if p.ModelText != "" {
		return p.Model + " (its file is in the proof)"
	}
	return p.Model
}
