package cmd

import (
	"context"
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// demoFlags are those of `pinyon demo`.
type demoFlags struct {
	quick    bool
	only     []string
	seeds    int
	parallel int
	duration time.Duration
	rate     float64
	out      string
	power    bool
}

func (a *app) demoCommand() *cobra.Command {
	f := &demoFlags{}
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Show which faults expose which bugs in the built-in example stores",
		Example: `  pinyon demo
  pinyon demo --quick
  pinyon demo --store kvraft,kvabd --seeds 5`,
		Long: `Runs each built-in example store under faults, with and without each of its
planted bugs, and prints a table of how many runs found a violation. The demo
fails if a correct store gets a violation or no verdict, or if a bug is never
caught.

These signs in the table mark runs with other outcomes:

  ?  the check reached no verdict
  -  no fault was verified to have taken effect
  x  a node crashed
  u  the store did not recover
  !  the run could not be carried out`,
		Args: args(cobra.NoArgs, "no arguments"),
		RunE: func(cmd *cobra.Command, _ []string) error { return a.demo(cmd.Context(), f) },
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.BoolVar(&f.quick, "quick", false, "try fewer combinations of store and fault, and fewer seeds")
	fs.StringSliceVar(&f.only, "store", nil, "run only these stores, separated by commas")
	fs.IntVar(&f.seeds, "seeds", 1,
		"do N runs for each combination of store and fault, and up to 4N for a bug that has not been caught; "+
			"--quick sets N to 1")
	fs.BoolVar(&f.power, "power", true,
		"also measure how soon each bug appears, with different numbers of clients and rates, unless --quick is given")
	fs.DurationVar(&f.duration, "duration", 4*time.Second, "how long to apply load in each run")
	fs.Float64Var(&f.rate, "rate", 400, "send N operations per second in each run")
	fs.IntVar(&f.parallel, "parallel", runtime.GOMAXPROCS(0), "do N runs in parallel")
	fs.StringVar(&f.out, "out", "", "keep the results, and the runs that did not pass, in this directory")
	return needsLinux(cmd)
}

func (a *app) demo(ctx context.Context, f *demoFlags) error {
	rows := algo.Filter(harness.Rows(f.quick), func(r harness.Row) bool {
		return len(f.only) == 0 || slices.Contains(f.only, r.Store)
	})
	if len(rows) == 0 {
		return cli.Usagef("--store: unknown store %q; pinyon stores lists them", strings.Join(f.only, ","))
	}
	if f.quick {
		f.seeds = 1
	}
	c, err := f.campaign(a)
	if err != nil {
		return err
	}
	m, err := harness.Demo(ctx, c, rows, f.seeds)
	if refused := cli.Refused(err); cli.CodeOf(refused) == cli.ExitUsage {
		return refused
	}
	if err := m.Print(a.Stdout); err != nil {
		return cli.Unwritten(err)
	}
	if err != nil {
		return demoFailure(ctx, err)
	}
	a.Say("the last column lists the strongest levels that the failing histories still satisfy; "+
		"%s levels NAME defines each", cli.ProgramName)
	if f.power && !f.quick {
		if err := a.power(ctx, c, rows); err != nil {
			return err
		}
	}
	return a.asserted(m)
}

// demoFailure is the error of a demo that did not come to its end.
func demoFailure(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return &cli.Status{Code: cli.ExitUnknown, Err: errors.New("interrupted: the demo is incomplete")}
	}
	return &cli.Status{Code: cli.ExitFailure, Err: err}
}

// asserted says whether the matrix shows what it must.
func (a *app) asserted(m *harness.Matrix) error {
	broken, vacuous := m.Broken()
	for _, b := range broken {
		a.PrintLine("%s", b)
	}
	switch {
	case vacuous:
		a.Print("vacuous: faults were requested, but none was verified to have taken effect\n")
		return &cli.Status{Code: cli.ExitVacuous}
	case len(broken) > 0:
		a.PrintLine("demo failed: %s", phrase.Count(len(broken), "finding"))
		return &cli.Status{Code: cli.ExitViolation}
	}
	a.Print("demo passed: every correct store passed, and every bug was caught\n")
	return nil
}

func (f *demoFlags) campaign(a *app) (*harness.Campaign, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	done := 0
	return &harness.Campaign{Dir: f.out, Program: program, Parallel: f.parallel, Budget: 20 * time.Second, Strongest: true,
		Each: harness.Config{Duration: f.duration, Rate: f.rate, Timeout: 500 * time.Millisecond},
		Done: func(r harness.CaseResult) {
			done++
			a.Say("run %d: %s: %s", done, r.Name(), strings.TrimSpace(string(r.Verdict)+" "+r.Why))
		}}, nil
}

// power prints how soon each mistake shows.
func (a *app) power(ctx context.Context, c *harness.Campaign, rows []harness.Row) error {
	list, err := harness.Power(ctx, c, rows, 1)
	if err != nil {
		return demoFailure(ctx, err)
	}
	a.Print("\n")
	return cli.Unwritten(harness.PrintPower(a.Stdout, list))
}
