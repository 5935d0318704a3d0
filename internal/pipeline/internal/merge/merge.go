package merge

// This file merges several files into one history. Files reads them from disk, and Pieces takes parts of them that
// package follow has parsed. Both call mergeLogs, which checks that the files fit together, merges their headers
// and reports, and appends their events.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/reading"
	"pinyon/internal/remark"
	"pinyon/models"
)

// nodeLog is one of the files, after it has been read.
type nodeLog struct {
	raw    *history.Raw
	report *importers.Report
	name   string // a short name that tells it from the other files; see logNames
}

// Files reads the files of one run as one history. Their order does not matter. Their headers may disagree only on
// a field that an option overrides. overridden says which those are, by the name of the flag.
func Files(paths []string, how importers.Options, overridden map[string]bool) (*history.Raw, *importers.Report, error) {
	// --order file takes the order of events from the order of the lines.
	if how.Order == "file" {
		return nil, nil, errs.Usagef("--together merges files by their times; it cannot be used with --order file")
	}
	how.Order = "time"
	paths, err := DistinctFiles(paths)
	if err != nil {
		return nil, nil, err
	}
	var logs []nodeLog
	for i, name := range logNames(paths) {
		h, rep, err := importers.Load(paths[i], how)
		if err != nil {
			return nil, nil, errs.Located(paths[i], errs.Unreadable(err))
		}
		logs = append(logs, nodeLog{raw: h, report: rep, name: name})
	}
	if err := table.CheckVersions(algo.Map(logs, func(l nodeLog) *importers.Report { return l.report })); err != nil {
		return nil, nil, err
	}
	return mergeLogs(logs, overridden, sharedName(logs))
}

// Pieces is Files for a piece of each native file, in the order of DistinctFiles. With namesByFile,
// processes are named after their files even if no two files share a name so far, so that they are
// called the same in the next pieces.
func Pieces(pieces []*history.Raw, overridden map[string]bool, namesByFile bool) (*history.Raw, error) {
	var logs []nodeLog
	for i, name := range logNames(phrase.Each(pieces, func(h *history.Raw) string { return h.Path })) {
		logs = append(logs, nodeLog{raw: pieces[i], report: &importers.Report{Timed: true}, name: name})
	}
	// Any value but Absent makes mergeLogs qualify the names.
	shared := history.Null
	if !namesByFile {
		shared = sharedName(logs)
	}
	all, _, err := mergeLogs(logs, overridden, shared)
	return all, err
}

// mergeLogs joins the logs. shared is a name of a process or client that several use, or Absent if there is none.
func mergeLogs(
	logs []nodeLog, overridden map[string]bool, shared history.Value,
) (*history.Raw, *importers.Report, error) {
	// The first file with operations sets the format, with which the others must agree.
	first := logs[max(0, slices.IndexFunc(logs, func(l nodeLog) bool { return l.raw.Len() > 0 }))]
	all := &history.Raw{About: history.About{Path: first.raw.Path, Format: first.raw.Format}}
	rep := &importers.Report{
		Path:     first.raw.Path,
		Format:   first.raw.Format,
		Why:      first.report.Why,
		Defaults: first.report.Defaults,
		Timed:    true,
		Keyed:    first.report.Keyed,
		Dropped:  map[string]int{},

		FieldsOfCompletions: map[string]bool{},
	}
	all.Header.TimeOrigin = first.raw.Header.TimeOrigin
	all.Header.Started = first.raw.Header.Started
	dropMatchedElsewhere(logs)
	for _, l := range logs {
		if err := cmp.Or(l.checkCompatible(first), l.addHeader(&all.About, overridden)); err != nil {
			return nil, nil, &history.Error{Path: l.raw.Path, Msg: err.Error()}
		}
		l.addReport(rep, first)
	}
	for _, l := range logs {
		l.addEvents(all, shared != history.Absent)
	}
	if shared != history.Absent {
		remark.FileReading.Note(&rep.Remarks, fmt.Sprintf("process %s appears in several files; "+
			"each file's processes count as separate clients", shared.Label()))
		qualifyNotes(all, logs)
	}
	rep.Keys = len(history.NewView(all).KeyName)
	return all, rep, nil
}

// dropMatchedElsewhere removes the warnings about parts of the mapping that match nothing in one file, but something in
// another. One client may well only read.
func dropMatchedElsewhere(logs []nodeLog) {
	for _, l := range logs {
		l.report.Remarks.DropRemarks(func(r spec.Remark) bool {
			return importers.IsUnmatched(r) && slices.ContainsFunc(logs, func(other nodeLog) bool {
				return other.raw.Len() > 0 && !slices.Contains(other.report.Remarks, r)
			})
		})
	}
}

// DistinctFiles sorts the paths, and rejects a file that appears twice.
func DistinctFiles(paths []string) ([]string, error) {
	paths = algo.SortedFunc(paths, func(a, b string) int { return cmp.Compare(absolute(a), absolute(b)) })
	var seen []os.FileInfo
	for i, path := range paths {
		info, _ := os.Stat(path) // reading reports an error
		isSame := func(other os.FileInfo) bool { return os.SameFile(info, other) }
		if slices.Contains(paths[:i], path) || slices.ContainsFunc(seen, isSame) {
			return nil, errs.Usagef("--together: %s appears twice", path)
		}
		seen = append(seen, info)
	}
	return paths, nil
}

func absolute(path string) string {
	abs, _ := filepath.Abs(path)
	return cmp.Or(abs, path)
}

// logNames names each file by the last element in which all paths differ, without
// its extension: n1 for run/n1.jsonl, or for run/n1/history.jsonl.
func logNames(paths []string) []string {
	for rest := phrase.Each(paths, func(p string) string {
		p = strings.TrimSuffix(absolute(p), ".gz")
		return strings.TrimSuffix(p, filepath.Ext(p))
	}); rest[0] != filepath.Dir(rest[0]); rest = phrase.Each(rest, filepath.Dir) {
		if last := phrase.Each(rest, filepath.Base); len(slices.Compact(algo.Sorted(last))) == len(paths) {
			return last
		}
	}
	numbered := make([]string, len(paths))
	for i := range numbered {
		numbered[i] = fmt.Sprint("file", i+1)
	}
	return numbered
}

// checkCompatible says why the events of l cannot be merged with those of first, or returns nil.
func (l nodeLog) checkCompatible(first nodeLog) error {
	switch {
	case l.raw.Len()+len(l.raw.Notes) == 0:
	case l.raw.Header.LacksVersions && l.raw.Format != "table": // tables still have them, for CheckVersions
		return errors.New("it no longer has the versions that its conditions named, and another file may repeat their " +
			"values; convert the original logs at once, with pinyon convert --together")
	case l.raw.Len() > 0 && !l.report.Timed:
		return errors.New("some events have no time, so they cannot be merged with other files")
	case l.hasWallClock() != first.hasWallClock():
		return fmt.Errorf("either this file or %s has wall-clock times, but not both; "+
			"set time_origin in the header of the file without them", first.raw.Path)
	case l.raw.Len() == 0:
	case l.raw.Format == first.raw.Format && l.raw.Header.Completions != first.raw.Header.Completions:
		return fmt.Errorf("it records the results of operations differently from %s; all files of a run must be "+
			"written alike", first.raw.Path)
	case l.raw.Format != first.raw.Format:
		return fmt.Errorf("its format (%s) differs from that of %s (%s); all files of a run must be written alike",
			l.raw.Format, first.raw.Path, first.raw.Format)
	case l.report.BareTime.UnixUnit != first.report.BareTime.UnixUnit:
		return fmt.Errorf("its times, such as %s on line %d, seem to have another unit than those of %s, such as %s; "+
			"all files of a run must use one. If they do, state it with unit= in the mapping", l.report.BareTime.Text,
			l.report.BareTime.Line, first.raw.Path, first.report.BareTime.Text)
	case l.mayHaveOtherUnit(first):
		return fmt.Errorf("this file or %s was converted from times without a unit, and the two may have different "+
			"ones; convert again with unit= in the mapping", first.raw.Path)
	case l.report.Keyed != first.report.Keyed:
		return fmt.Errorf("either this file or %s seems to have [key value] pairs, but not both; "+
			"use --keyed yes or --keyed no", first.raw.Path)
	}
	return nil
}

// hasWallClock reports whether the times of l look like Unix time: at least 1e18 nanoseconds, which was in 2001.
func (l nodeLog) hasWallClock() bool {
	t := l.raw.Header.TimeOrigin
	if l.raw.Len() > 0 {
		t += l.raw.Invoke(0)
	} else if len(l.raw.Notes) > 0 {
		t += l.raw.Notes[0].From
	}
	return t >= 1e18
}

// mayHaveOtherUnit reports whether the unit of one of two converted files was assumed, and that of the other was either
// known, or seems to be another one.
func (l nodeLog) mayHaveOtherUnit(other nodeLog) bool {
	isAssumed := l.raw.Header.UnitAssumed
	return isAssumed != other.raw.Header.UnitAssumed || isAssumed && !table.HaveOneUnixUnit(l.raw, other.raw)
}

// mergeField sets *all to own, unless it is set already. It returns false if both are set and differ.
func mergeField[T comparable](all *T, own T) bool {
	*all = cmp.Or(*all, own)
	return *all == cmp.Or(own, *all)
}

// addHeader merges the header of l into that of the merged history.
func (l nodeLog) addHeader(to *history.About, overridden map[string]bool) error {
	all := &to.Header
	own := &l.raw.Header
	if all.Model == "" && own.Model != "" {
		to.Path = l.raw.Path // the model may be a YAML file, which is looked for beside this path
	}
	if all.Oracles == nil {
		all.Oracles = own.Oracles
	}
	if !all.HasTies {
		all.Ties = own.Ties
		all.HasTies = own.HasTies
	}
	if l.raw.Len() > 0 && own.TimeOrigin < all.TimeOrigin {
		all.TimeOrigin = own.TimeOrigin
		all.Started = own.Started
	}
	all.InitialUnknown = all.InitialUnknown || own.InitialUnknown
	all.Completions = cmp.Or(all.Completions, own.Completions)
	all.LiteralKeys = all.LiteralKeys || own.LiteralKeys
	all.LacksVersions = all.LacksVersions || own.LacksVersions
	all.SplitAtTimeouts = all.SplitAtTimeouts || own.SplitAtTimeouts
	if !mergeField(&all.ConvertedFrom, own.ConvertedFrom) {
		all.ConvertedFrom = l.raw.Format // the conventions of one original do not fit the other
	}
	all.AppliedAnswers = reading.Join(all.AppliedAnswers, own.AppliedAnswers)
	all.UnitAssumed = all.UnitAssumed || own.UnitAssumed
	all.NilReadAssumed = all.NilReadAssumed || own.NilReadAssumed
	all.Nodes = slices.Compact(algo.Sorted(slices.Concat(all.Nodes, own.Nodes)))
	for _, field := range []struct {
		flag   string
		agrees bool
	}{
		{"model", mergeField(&all.Model, own.Model)},
		{"level", mergeField(&all.Level, own.Level)},
		{"oracle", own.Oracles == nil || slices.Equal(all.Oracles, own.Oracles)},
		{"init", mergeField(&all.Initial, own.Initial)},
		{"nil-read", mergeField(&all.NilRead, own.NilRead)},
		{"fail-cas", mergeField(&all.FailCas, own.FailCas)},
		{"ties", !own.HasTies || own.Ties == all.Ties},
		{"clock-error", widenClockError(&all.ClockError, own.ClockError)},
		{"pending-expires", mergeField(&all.PendingExpires, own.PendingExpires)},
		{"sessions", mergeField(&all.Sessions, own.Sessions)},
	} {
		if !field.agrees && !overridden[field.flag] {
			return fmt.Errorf("its header contradicts that of another file; decide with --%s", field.flag)
		}
	}
	// --answer cannot settle this, because it adds to the statements of the header.
	if !mergeField(&all.Answers, own.Answers) {
		return errors.New(`its header has other "answers" than that of another file; state the same in all, ` +
			`or apply them first with pinyon convert, which keeps the statements about "duplicate"`)
	}
	return nil
}

// widenClockError raises the clock errors in all to those of own. It returns false if that mixes the two forms:
// one error for all nodes, and one for each.
func widenClockError(all *history.ClockError, own history.ClockError) bool {
	all.All = max(all.All, own.All)
	if all.ByNode == nil {
		all.ByNode = maps.Clone(own.ByNode)
	}
	for node, ns := range own.ByNode {
		all.ByNode[node] = max(all.ByNode[node], ns)
	}
	return all.All == 0 || all.ByNode == nil
}

// addReport adds the counts and warnings of l to the report of the merged history. Each warning gets the path of
// l.
func (l nodeLog) addReport(all *importers.Report, first nodeLog) {
	own := l.report
	named := func(text string) string { return l.raw.Path + ": " + text }
	all.OK += own.OK
	all.Fail += own.Fail
	all.Info += own.Info
	all.Processes += own.Processes
	all.Notes += own.Notes
	all.Skipped += own.Skipped
	all.BareTime = cmp.Or(all.BareTime, own.BareTime)
	if l.raw.Len() > 0 && (own.BareTime.Text == "") != (first.report.BareTime.Text == "") {
		all.BareTime.IsBesideUnits = true
	}
	maps.Copy(all.FieldsOfCompletions, own.FieldsOfCompletions)
	// A file's own time origin does not apply once the files are merged.
	for _, r := range own.Remarks.Without(importers.TimeOrigin.Is) {
		r.Text = named(r.Text)
		all.Remarks = append(all.Remarks, r)
	}
	all.SkippedFirst = append(all.SkippedFirst, phrase.Each(own.SkippedFirst, named)...)
	all.Resolution = max(all.Resolution, own.Resolution)
	all.AbortedReads += own.AbortedReads
	all.UnfinishedReads = append(all.UnfinishedReads, own.UnfinishedReads...)
	for field, n := range own.Dropped {
		all.Dropped[field] += n
	}
	if l.raw.Len()+len(l.raw.Notes) == 0 {
		remark.FileReading.Note(&all.Remarks, named("it has no operations"))
	} else if l.raw.Header.TimeOrigin == 0 && !agreeOnStart(l, first) {
		remark.FileReading.Note(&all.Remarks, named("it started at a different time from "+first.raw.Path+
			"; if each counts from its own start, set time_origin"))
	}
}

// processAndClient returns the name and client of a process of l.
func (l nodeLog) processAndClient(p int) [2]history.Value {
	return [2]history.Value{l.raw.ProcessValue(p), l.raw.ClientOf(p)}
}

// sharedName returns the name of a process or client that two files use, or Absent.
func sharedName(logs []nodeLog) history.Value {
	firstUser := map[history.Value]int{}
	for n, l := range logs {
		for i := range l.raw.Len() {
			for _, name := range l.processAndClient(l.raw.Process(i)) {
				if other, ok := firstUser[name]; !ok {
					firstUser[name] = n
				} else if other != n {
					return name
				}
			}
		}
	}
	return history.Absent
}

// addEvents appends the operations and notes of l to all. An operation that names no node gets the node of its
// file. If qualify is set, processes and clients get the name of the file as a prefix.
func (l nodeLog) addEvents(all *history.Raw, qualify bool) {
	shifted := func(t int64) int64 {
		if t == history.Never {
			return t
		}
		return t + l.raw.Header.TimeOrigin - all.Header.TimeOrigin
	}
	node := l.name
	// nodes has the nodes of this file's operations. numbers maps its processes to their numbers in all.
	nodes := map[string]bool{}
	numbers := map[int]int{}
	if len(l.raw.Header.Nodes) == 1 {
		node = l.raw.Header.Nodes[0]
	}
	all.Files = append(all.Files, history.File{Path: l.raw.Path, FirstID: int64(all.Len())})
	for i := range l.raw.Len() {
		op := l.raw.Op(i)
		if _, ok := numbers[op.Process]; !ok {
			who := l.processAndClient(op.Process)
			for k := 0; qualify && k < len(who); k++ {
				who[k] = l.qualified(who[k])
			}
			numbers[op.Process] = len(all.Processes)
			all.Processes = append(all.Processes, who[0])
			if l.raw.Clients != nil {
				_ = all.SetClient(numbers[op.Process], who[1]) // this cannot fail for a new process
			}
		}
		op.Process = numbers[op.Process]
		op.Node = cmp.Or(op.Node, node)
		op.Invoke = shifted(op.Invoke)
		op.Return = shifted(op.Return)
		all.Add(&op)
		// Keep the number and the lines (Origins) that the operation has in its own file, for explanations.
		index, hasOrigin := l.raw.Index(i)
		all.Origins = append(all.Origins, history.Origin{})
		all.Indexes = append(all.Indexes, index)
		nodes[op.Node] = true
		if hasOrigin {
			all.Origins[all.Len()-1] = l.raw.Origins[i]
		}
	}
	for _, note := range l.raw.Notes {
		note.From = shifted(note.From)
		note.To = shifted(note.To)
		// A crash or restart (NamesNodes) that names no node is about the file's own node, if it has just one.
		if note.Detail == history.Absent && len(nodes) == 1 && models.NamesNodes(note.Name) {
			note.Detail = history.String(all.Node(all.Len() - 1))
		}
		all.Notes = append(all.Notes, note)
	}
}

// qualified returns the name of a process or client of l, with the name of l as a prefix.
func (l nodeLog) qualified(name history.Value) history.Value {
	return history.String(l.name + "/" + name.Label())
}

// qualifyNotes makes crash and restart notes follow their clients' new names. A name
// means a node, or else the client of the note's file, or else the only one so named.
func qualifyNotes(all *history.Raw, logs []nodeLog) {
	clients := map[string]map[string]history.Value{} // by old name and file
	for _, l := range logs {
		seen := map[history.Value]bool{}
		for i := range l.raw.Len() {
			seen[l.raw.ClientOf(l.raw.Process(i))] = true
		}
		for client := range seen {
			// NamesIn lists the names in a value, as they would be read from a note.
			for _, name := range models.NamesIn(client) {
				if clients[name] == nil {
					clients[name] = map[string]history.Value{}
				}
				clients[name][l.name] = l.qualified(client)
			}
		}
	}
	for i := range all.Len() {
		delete(clients, all.Node(i))
	}
	notes := all.Notes
	for _, l := range logs {
		for i, note := range l.raw.Notes {
			if models.NamesNodes(note.Name) {
				notes[i].Detail = l.renameClients(notes[i].Detail, clients)
			}
		}
		notes = notes[len(l.raw.Notes):]
	}
}

// renameClients returns the detail of a note of l, with the new names of the clients in it. clients has the new
// names by old name and file.
func (l nodeLog) renameClients(detail history.Value, clients map[string]map[string]history.Value) history.Value {
	var list []history.Value
	changed := false
	for _, name := range models.NamesIn(detail) {
		who := history.String(name)
		for file, client := range clients[name] {
			if file == l.name || len(clients[name]) == 1 {
				who = client
				changed = true
			}
		}
		list = append(list, who)
	}
	if !changed {
		return detail
	}
	return history.Array(list...)
}

// agreeOnStart reports whether the headers of two files give the same date for the start, as far as they give one.
func agreeOnStart(a, b nodeLog) bool {
	return a.raw.Header.Started == b.raw.Header.Started || a.raw.Header.Started == "" || b.raw.Header.Started == ""
}
