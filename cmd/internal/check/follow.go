package check

// This file has what "pinyon check --follow" and a continuous run share. Both check a history while it grows,
// perhaps for days, so they report on the way: they print violations as they are found, and can serve their
// running totals to Prometheus.

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
)

// FollowFlags are the flags of a check that may never end.
type FollowFlags struct {
	KeepGoing bool   // carry on after a violation
	Metrics   string // where to serve metrics, as PORT or HOST:PORT; "": nowhere
}

// FollowFlagNames are the names of the flags in FollowFlags.
var FollowFlagNames = []string{"keep-going", "metrics"}

// Add defines the flags in fs. needs is the flag without which they do not apply, for their help.
func (f *FollowFlags) Add(fs *pflag.FlagSet, needs string) {
	fs.BoolVar(&f.KeepGoing, "keep-going", false,
		"with "+needs+": continue after a violation, and count the violations by anomaly")
	fs.StringVar(&f.Metrics, "metrics", "",
		"with "+needs+": serve Prometheus metrics at this address, either HOST:PORT or a port on localhost")
}

// metricsAddress turns the value of --metrics into HOST:PORT. The host defaults to the loopback address, so
// that other machines can reach the metrics only if the user names a host.
func metricsAddress(text string) (string, error) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		host = ""
		port = text
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", cli.Usagef("--metrics %s: expected a port such as 9464, or HOST:PORT", text)
	}
	return net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port), nil
}

// ServeMetrics starts an HTTP server for Prometheus at address. The server shows the totals that were last
// passed to update, until stop is called. If address is "", there is no server, and update is nil.
func ServeMetrics(console *cli.Console, address string) (update func(*report.Stream), stop func(), err error) {
	if address == "" {
		return nil, func() {}, nil
	}
	if address, err = metricsAddress(address); err != nil {
		return nil, nil, err
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, nil, &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("--metrics: %w", err)}
	}
	var latest atomic.Pointer[report.Stream]
	latest.Store(&report.Stream{})
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
		_, _ = io.WriteString(w, latest.Load().Metrics())
	})
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }() // returns when stop closes the server
	console.Say("metrics at http://%s/metrics", listener.Addr())
	return latest.Store, func() { _ = server.Close() }, nil
}

// A broken store can cause thousands of violations, so the output is limited.
const (
	explainedPerAnomaly = 3           // the number of violations of each anomaly that are explained in full
	minLineInterval     = time.Second // each further one gets a single line, at most this often
)

// ViolationPrinter prints violations while the check goes on. A violation is either certain, or only possible
// because records that have not arrived yet may still explain it. Possible violations go to standard error.
type ViolationPrinter struct {
	*cli.Console
	out   io.Writer // for certain violations
	style report.Options

	certain, possible printedViolations
}

// printedViolations is the state that limits the output, for either certain or possible violations.
type printedViolations struct {
	countByAnomaly map[string]int // the violations found so far; nil before the first
	lastLine       time.Time      // when the latest single line was printed
	skipped        int            // the violations that were not printed since lastLine
}

// Print prints the first violation of found: in full, as one line, or not at all, depending on how many came
// before it.
func (p *ViolationPrinter) Print(found *report.Input, certain bool) {
	result := *found
	result.Remarks = nil // the final report has them
	style := p.style
	printed := &p.certain
	out := p.out
	prefix := "" // of each line
	if !certain {
		printed = &p.possible
		out = p.Stderr
		prefix = "possible: "
		style.Color = false
		style.Width = max(0, style.Width-len(prefix)) // in columns; 0 stays 0, which means no terminal
	}
	if printed.countByAnomaly == nil {
		printed.countByAnomaly = map[string]int{}
	}
	anomaly := string(result.Anomaly(result.FirstViolation()).Name)
	printed.countByAnomaly[anomaly]++
	var text strings.Builder
	switch {
	case printed.countByAnomaly[anomaly] <= explainedPerAnomaly:
		if !certain {
			p.Say("this violation is not certain, since later lines may explain it:")
		}
		_ = report.Text(&text, &result, style) // writing to a strings.Builder cannot fail
		text.WriteString("\n")
	case time.Since(printed.lastLine) < minLineInterval:
		printed.skipped++
	default:
		text.WriteString(report.Line(&result, style))
		if printed.skipped > 0 {
			fmt.Fprintf(&text, " (and %d other violations since the last line)", printed.skipped)
		}
		text.WriteString("\n")
		printed.lastLine = time.Now()
		printed.skipped = 0
	}
	for line := range strings.Lines(text.String()) {
		if line != "\n" {
			line = prefix + line
		}
		_, _ = io.WriteString(out, line) // if this fails, so will the final report, which returns the error
	}
}

// AlreadyExplained reports whether p has printed the first violation of the final result, so that the final
// report need only name it. That is the case if the check went on after a certain violation. p may be nil.
func (p *ViolationPrinter) AlreadyExplained(final *report.Input) bool {
	return p != nil && p.certain.countByAnomaly != nil && final.Stream != nil && final.Stream.KeptGoing
}

// NewViolationPrinter returns a printer that writes certain violations to standard output.
func NewViolationPrinter(console *cli.Console) *ViolationPrinter {
	return &ViolationPrinter{Console: console, out: console.Stdout, style: cli.TextOptions("auto", console.Stdout)}
}
