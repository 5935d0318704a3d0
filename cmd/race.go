package cmd

// This file defines "pinyon race", which finds the races in an HTTP API without a model.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/harness"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
	"pinyon/internal/remark"
)

// raceFlags are the flags of "pinyon race".
type raceFlags struct {
	target.Selection // its Cluster is the argument
	harness.RaceOptions
	require, allow []string
	html, junit    string
	json           bool
	verbosity      verbosity
	color          string
}

// verbosity counts how often -v is given. Unlike pflag's own counter, it also takes --verbose=true.
type verbosity int

func (v *verbosity) Type() string     { return "bool" }
func (v *verbosity) IsBoolFlag() bool { return true }
func (v *verbosity) String() string   { return strconv.FormatBool(*v > 0) }

func (v *verbosity) Set(text string) error {
	isOn, err := strconv.ParseBool(text)
	if isOn {
		*v++
	} else {
		*v = 0
	}
	return err
}

// maxRaceRounds limits --rounds, since the replies of all rounds stay in memory.
const maxRaceRounds = 1000

// repeatedRaceRounds is --rounds in the command that repeats a pair. With fewer, a rare race would seem to be fixed.
const repeatedRaceRounds = 50

func (a *app) raceCommand() *cobra.Command {
	f := &raceFlags{}
	cmd := &cobra.Command{
		Use:   "race FILE",
		Short: "Find the races in an HTTP API, without a model",
		Example: `  pinyon race api.yaml --url http://localhost:3000 --disposable
  pinyon race api.yaml --url http://localhost:3000 --disposable --only close+remove
  pinyon race api.yaml --url http://localhost:3000 --disposable --proxy 6543
  pinyon race docs/examples/races/shop.yaml --html races.html`,
		Long: `Makes each pair of the file's writes at once, on fresh data, and compares what
is left with what the same calls leave one after the other. An outcome that
neither order gives is a race.

FILE lists the requests under its key http. A mistake in it can destroy any data
in the service, so --url needs --disposable. Without --url, FILE must be a
cluster file, whose nodes Pinyon starts. The exit statuses are those of
pinyon check, and 70 if a request of the file does not work.
See docs/guides/finding-races.md.`,
		Args: args(cobra.ExactArgs(1), "one YAML file with the requests"),
		RunE: func(cmd *cobra.Command, files []string) error {
			f.Cluster = files[0]
			return a.race(cmd.Context(), f, cli.Given(cmd))
		},
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringArrayVar(&f.URLs, "url", nil,
		"test the service that is running at this URL; with several, the two calls go to different ones")
	fs.BoolVar(&f.Disposable, "disposable", false, target.DisposableHelp)
	fs.IntVar(&f.Proxy, "proxy", 0,
		"pause calls between their statements, through the pinyon proxy that has this port, and name the two that race")
	fs.StringArrayVar(&f.IgnoredTables, "ignore-table", nil,
		"with --proxy, accept changes that are made twice in this table, or key of Redis; repeatable")
	fs.StringArrayVar(&f.Only, "only", nil, "try only this pair of writes; repeatable")
	fs.IntVar(&f.Rounds, "rounds", harness.DefaultRaceRounds,
		"make the calls of each pair at once so many times, and more often if they interfere or race; --proxy replaces half by pauses")
	fs.DurationVar(&f.Settle, "settle", time.Second, "wait so long for delayed effects before reading the data")
	fs.DurationVar(&f.Timeout, "timeout", 0, "give up on a request after this time (default: the file's, or 10s)")
	fs.StringArrayVar(&f.StoreOptions, "option", nil, "set an option of the file, or leave-data=true; repeatable")
	fs.StringVar(&f.Server, "server", "", "path of the server, for a cluster file that uses $PINYON_SERVER")
	fs.StringArrayVar(&f.require, "require", nil, "with 'complete', report a pass that has a warning as vacuous")
	fs.StringArrayVar(&f.allow, "allow", nil, cli.AllowHelp)
	fs.BoolVar(&f.json, "json", false, "print the result as JSON")
	fs.StringVar(&f.html, "html", "", "also write an HTML report with the matrix of pairs to FILE")
	fs.StringVar(&f.junit, "junit", "", "also write the verdicts to FILE as JUnit XML")
	verbose := fs.VarPF(&f.verbosity, "verbose", "v",
		"also list the fields that were ignored as noise, and every pair; with -vv, also every request")
	verbose.NoOptDefVal = "true"
	cli.AddChoice(fs, &f.color, "color", "auto", "when to color the output", "auto", "always", "never")
	a.completeFlags(cmd)
	return needsLinux(cmd)
}

// validate refuses bad flags before the service is contacted.
func (f *raceFlags) validate() error {
	switch {
	case f.Rounds < 1 || f.Rounds > maxRaceRounds:
		return cli.Usagef("--rounds must be from 1 to %d", maxRaceRounds)
	case f.Proxy < 0 || f.Proxy > math.MaxUint16:
		return cli.Usagef("--proxy must be a port of pinyon proxy, such as 6543")
	case f.Proxy != 0 && f.URLs == nil:
		return cli.Usagef("--proxy needs --url, since a service that Pinyon starts cannot reach the proxy from its private network")
	case f.IgnoredTables != nil && f.Proxy == 0:
		return cli.Usagef("--ignore-table needs --proxy, without which Pinyon sees no tables")
	case f.Settle < 0 || f.Timeout < 0:
		return cli.Usagef("--settle and --timeout must not be negative")
	case slices.ContainsFunc(f.require, func(text string) bool { return !remark.IsComplete(text) }):
		return cli.Usagef("--require: the only condition for a search for races is complete")
	}
	if err := cli.CheckOutputs([]string{f.Cluster}, output.File{Flag: "--html", Path: f.html, Kind: output.HTML},
		output.File{Flag: "--junit", Path: f.junit, Kind: output.JUnit}); err != nil {
		return err
	}
	if err := remark.ValidateAllowed(f.allow); err != nil {
		return cli.Usagef("%v", err)
	}
	return nil
}

// race searches and reports. The error carries the exit status.
func (a *app) race(ctx context.Context, f *raceFlags, given commandline.Line) error {
	if err := f.validate(); err != nil {
		return err
	}
	result, err := a.findRaces(ctx, f)
	if result == nil {
		return err
	}
	result.Path = f.Cluster
	// The search asks no questions, and its Verdict reads what Settle adds to the remarks.
	_, _ = remark.PolicyOf(f.require, f.allow).Settle(result.Verdict(), &result.Remarks)
	repeat := cli.Repeat(given, "race", f.Cluster).Without("only", "url", "rounds")
	rounds := fmt.Sprint(max(f.Rounds, repeatedRaceRounds))
	if site, notGiven := harness.ParseSite(f.URLs, nil); notGiven == nil {
		public, _, _ := site.Public()
		repeat = repeat.With("url", public...)
	}
	for i := range result.Pairs {
		pair := &result.Pairs[i]
		pair.Repeat = redact.Own(repeat.With("only", pair.Name()).With("rounds", rounds).String())
	}
	if err := errors.Join(err, cli.Unwritten(a.writeRaces(context.WithoutCancel(ctx), f, result))); err != nil {
		return err
	}
	return &cli.Status{Code: report.OutcomeOf(result.Verdict()).Status("")}
}

// findRaces opens the service, searches it and closes it. If only the closing fails, it returns the result too.
func (a *app) findRaces(ctx context.Context, f *raceFlags) (result *report.Races, err error) {
	service, err := target.OpenForRaces(ctx, a.Console, f.Selection)
	defer func() { // also while a panic passes
		crashes, stopErr := service.Stop(a.Console, cli.CodeOf(err) == cli.ExitFailure)
		err = errors.Join(err, stopErr)
		if result != nil {
			result.Crashes = crashes
		}
	}()
	if err != nil {
		return nil, err
	}
	if service.File != nil {
		f.allow = append(f.allow, service.File.AlsoAllows(f.allow)...)
	}
	progress := a.NewProgress("")
	defer progress.Clear()
	lastLine := time.Now()
	hasWaited := false
	f.Progress = func(text string) {
		progress.Draw(phrase.Printable(text))
		isFirstWait := !hasWaited && strings.HasPrefix(text, "waiting")
		hasWaited = hasWaited || isFirstWait
		if !progress.Live() && (isFirstWait || time.Since(lastLine) > 30*time.Second) {
			a.Say("%s", text)
			lastLine = time.Now()
		}
	}
	f.Warn = func(text string) {
		progress.Clear()
		a.Say("%s", phrase.Printable(text))
	}
	if f.verbosity > 1 {
		f.Request = f.Warn
	}
	result, err = harness.FindRaces(ctx, service.Attached, f.RaceOptions)
	if errors.Is(err, harness.ErrNoSuchPair) {
		return nil, cli.Usagef("--only: %v", err)
	}
	if err != nil {
		return nil, cli.Failure(ctx, err)
	}
	return result, nil
}

// writeRaces writes the result in each form that was asked for.
func (a *app) writeRaces(ctx context.Context, f *raceFlags, result *report.Races) (err error) {
	for _, line := range result.WarningLines() {
		fmt.Fprintln(a.Stderr, line)
	}
	if f.json {
		err = result.WriteJSON(a.Stdout)
	} else {
		options := cli.TextOptions(f.color, a.Stdout)
		options.Verbose = f.verbosity > 0
		err = result.WriteText(a.Stdout, options)
	}
	if f.junit != "" {
		err = errors.Join(err, a.WriteTo(ctx, f.junit, output.JUnit, result.WriteJUnit))
	}
	if f.html != "" {
		write := func(w io.Writer) error { return page.WriteRaces(w, result) }
		err = errors.Join(err, a.WriteTo(ctx, f.html, output.HTML, write))
	}
	return err
}
