package probe

// This file measures how late one mount sees another's changes. For each kind of change, a reader looks first, so that
// its cache is fresh, and then keeps looking until it sees the change. The history has that as a register, which is 0
// before the change and 1 after it. The staleness check then says how far behind the reads were.

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
	"pinyon/internal/phrase"
)

// fileChange is a change to the first file of a directory, with one way to notice it.
type fileChange struct {
	name         string
	title        string
	fixture      fixture
	change, look string        // operations of the adapter
	changed      history.Value // what look returns after the change
}

func fileChanges() []fileChange {
	oneFile := fixture{files: 1, withBodies: true}
	listed := history.Array(history.String(nameOfFile(0)))
	return []fileChange{
		{"delay-of-contents", "new contents", oneFile, fsadapter.Save, fsadapter.Get, history.Int(1)},
		{"delay-of-create-in-list", "a new file in a listing", fixture{}, fsadapter.Create, fsadapter.Readdir, listed},
		{"delay-of-create-in-stat", "a new file in stat", fixture{}, fsadapter.Create, fsadapter.Lookup, history.True},
		{"delay-of-remove-in-list", "a removal in a listing", oneFile, fsadapter.Unlink, fsadapter.Readdir,
			history.Array()},
		{"delay-of-remove-in-stat", "a removal in stat", oneFile, fsadapter.Unlink, fsadapter.Lookup, history.False},
	}
}

// Delay says how late a mount saw one kind of change that another mount had made.
type Delay struct {
	Change string `json:"change"`
	Node   string `json:"node"`
	// Time is how long after the change the last call began that did not show it.
	Time time.Duration `json:"time_ns"`
	// Appeared is false if the probe gave up waiting.
	Appeared bool   `json:"appeared"`
	History  string `json:"history"`
}

func (d Delay) cell() Cell {
	rounded := fmt.Sprintf("%.1f s", d.Time.Seconds())
	if d.Time < time.Second {
		rounded = fmt.Sprintf("%d ms", max(1, d.Time.Milliseconds()))
	}
	switch {
	case !d.Appeared:
		return Cell{Text: "over " + rounded}
	case d.Time == 0:
		return Cell{Text: "at once"}
	}
	return Cell{Text: rounded}
}

// delayTest measures the delay of one kind of change.
type delayTest struct {
	fileChange
	test     *fileTest
	appeared sync.Map // whether it did, for each node whose reader waited for the change
	done     atomic.Bool
}

// measureDelays measures all changes at once, so that it waits for the caches only once. The report gets a table of the
// delays if there are any.
func (s *fileSuite) measureDelays(ctx context.Context, changes []fileChange) {
	var all []*delayTest
	var tests []*fileTest
	var running sync.WaitGroup
	for _, change := range changes {
		d := &delayTest{fileChange: change, test: &fileTest{ctx: ctx, suite: s, name: change.name}}
		d.test.begin(history.Header{Model: "kv", Initial: history.Int(0)})
		all = append(all, d)
		tests = append(tests, d.test)
		running.Go(func() {
			d.test.inPairs(d.changeAndWait)
			d.test.end()
			d.done.Store(true)
		})
	}
	stopProgress := s.showProgress(s.wait, func() string {
		waiting := slices.DeleteFunc(slices.Clone(all), func(d *delayTest) bool { return d.done.Load() })
		return "caches to show " + phrase.Join(waiting, ", ", func(d *delayTest) string { return d.title })
	})
	running.Wait()
	stopProgress()

	report := s.probe.report
	nodes := phrase.Each(report.Endpoints, func(e Endpoint) string { return e.Node })
	table := Table{Title: "How late each mount saw a change", Columns: append([]string{"change"}, nodes...)}
	for _, d := range all {
		row := append([]Cell{{Text: d.title}}, slices.Repeat([]Cell{{Text: "not measured"}}, len(nodes))...)
		delays := d.delays()
		for _, delay := range delays {
			row[1+slices.Index(nodes, delay.Node)] = delay.cell()
		}
		if d.look == fsadapter.Get {
			s.noteContentsDelay(delays)
		}
		table.Rows = append(table.Rows, row)
		report.Delays = append(report.Delays, delays...)
	}
	if slices.ContainsFunc(report.Delays, func(d Delay) bool { return d.Time > 0 }) {
		report.Tables = append(report.Tables, table)
	}
	s.checkMounts(tests...)
}

func (s *fileSuite) noteContentsDelay(delays []Delay) {
	s.contentsAppeared = len(delays) == len(s.probe.Endpoints)
	for _, delay := range delays {
		s.contentsDelay = max(s.contentsDelay, delay.Time)
		s.contentsAppeared = s.contentsAppeared && delay.Appeared
	}
}

// changeAndWait lets the writer make the change, and the reader wait for it.
func (d *delayTest) changeAndWait(p pair) bool {
	t := d.test
	key := history.String(p.file())
	look := call(d.look, p.file(), arguments{})
	if d.look == fsadapter.Readdir {
		look = call(d.look, p.directory, arguments{})
	}
	observe := func() harness.Result {
		r := t.do(p.reader, look)
		if r.ok() {
			r.Out = history.Int(int64(countTrue(r.Out == d.changed)))
		}
		return r.Result
	}
	// New contents are longer than the old, since a mount may cache a file's size for longer than its data.
	change := call(d.change, p.file(), arguments{Value: "1", Size: 5000})
	if observe().Out != history.Int(0) || !t.record(p.writer, change, put(key, history.Int(1))).ok() {
		return false
	}
	var last timedResult
	t.poll(t.suite.wait, func() bool {
		last = t.recordWith(p.reader, get(key), observe)
		return last.Out == history.Int(1) || fsadapter.HasErrno(last.Error, "ENOTCONN") // the mount's process is gone
	})
	d.appeared.Store(p.reader.node, last.Out == history.Int(1))
	return true
}

// delays checks the history, and returns the delay at each mount that has a measurement.
func (d *delayTest) delays() (delays []Delay) {
	trial := d.test.trial
	if trial.completed == 0 {
		return nil
	}
	r := trial.measure(trial.path, pinyon.Options{Level: anyLag, Staleness: true, Budget: checkTimeLimit})
	if r == nil || r.Report.Staleness.Lags == nil {
		return nil
	}
	for _, lag := range r.Report.Staleness.Lags.Key.Nodes {
		if appeared, waited := d.appeared.Load(lag.Node); waited {
			delays = append(delays, Delay{Change: d.title, Node: lag.Node, Time: time.Duration(lag.Time.Max),
				Appeared: appeared.(bool), History: fileName(d.name, ".jsonl")})
		}
	}
	return delays
}
