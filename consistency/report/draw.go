package report

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Widths of a drawing, in characters.
const (
	defaultWidth = 78 // 80 with its indent
	maxWidth     = 118
	minAxis      = 16
)

// draw draws a core to scale: a row for each operation, with its hints below, and
// one for a bound on staleness, for the overlap of a race and for each fault.
func draw(a *anomaly.Anomaly, width int, color bool) (lines []string) {
	if len(a.Ops) == 0 {
		return nil
	}
	width = min(width, maxWidth)
	if !slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return op.Timed || op.From != 0 || op.Return != nil && op.To != 0 }) {
		return list(a, width, color)
	}
	labels := labelsOf(a, width*2/3)
	left := max(length(labels[0]), len("fault  "))
	x := newAxis(a, max(minAxis, width-left))
	lines = append(lines, pad("", left)+x.heading(a.Ops[0].Timed))
	for i, op := range a.Ops {
		first, steps := breakSteps(a, &op, labels[i], width)
		lines = append(lines, paint(pad(first, left)+x.bar(&op), spec.Violation, color && op.Culprit))
		lines = append(lines, steps...)
		if hints := hintLine(op.Hints, width); hints != "" {
			lines = append(lines, pad("", min(left+x.of(op.From), left+x.width-length(hints)))+hints)
		}
	}
	if b := a.Bound; b != nil && b.After >= 0 {
		lines = append(lines, pad("bound", left)+x.bound(a.Ops[b.After].To, b))
	}
	if from, to, ok := a.OverlapSpan(); ok {
		lines = append(lines, pad("overlap", left+x.of(from))+strings.Repeat("^", x.of(to)-x.of(from)+1))
	}
	for _, f := range a.Faults {
		lines = append(lines, paint(pad("fault", left)+x.band(a, f), spec.Unknown, color))
	}
	return lines
}

// hintLine lists hints within a width. If they do not fit, it first names those with the same value together.
func hintLine(hints []anomaly.Hint, width int) string {
	line := phrase.Join(hints, ", ", func(h anomaly.Hint) string { return h.Name + " " + h.Value })
	if length(line) > width {
		groups := algo.GroupBy(hints, func(h anomaly.Hint) string { return h.Value })
		line = phrase.Join(groups, ", ", func(same []anomaly.Hint) string {
			return phrase.Join(same, " and ", func(h anomaly.Hint) string { return h.Name }) + " " + same[0].Value
		})
	}
	return anomaly.Clip(printable(line), width)
}

// breakSteps gives each step of a transaction a line, if its label had to clip them.
func breakSteps(a *anomaly.Anomaly, op *anomaly.Op, label string, width int) (first string, rest []string) {
	const most = 8 // lines
	clipped, text := strings.TrimRight(label, " "), printable(op.Text)
	if a.Code == "" && op.Label == "" || strings.HasSuffix(clipped, text) {
		return label, nil
	}
	head := clipped[:strings.LastIndex(clipped, "  ")+2]
	steps, room := splitSteps(text, width-length(head)), length(clipped)-length(head)
	if verb, step, ok := strings.Cut(steps[0], " "); ok && length(steps[0]) > room {
		steps = append([]string{verb}, splitSteps(step+text[len(steps[0]):], width-length(head))...)
	}
	if len(steps) > most {
		steps = append(steps[:most-1], strings.Join(steps[most-1:], " "))
	}
	for _, step := range steps[1:] {
		rest = append(rest, pad("", length(head))+anomaly.Clip(step, width-length(head)))
	}
	return head + anomaly.Clip(steps[0], room), rest
}

// splitSteps splits a text at the commas outside brackets, and a step that is too wide before its condition and result.
func splitSteps(text string, width int) (lines []string) {
	depth, start := 0, 0
	for i, r := range text + " " {
		switch {
		case r == '{' || r == '[':
			depth++
		case r == '}' || r == ']':
			depth--
		case i == len(text) || r == ' ' && depth <= 0 && strings.HasSuffix(text[:i], ","):
			step := text[start:i]
			for _, joint := range []string{" where ", " = "} {
				if at := strings.Index(step, joint); at > 1 && length(step) > width {
					lines, step = append(lines, step[:at]), " "+step[at:]
				}
			}
			lines, start = append(lines, step), i+1
		}
	}
	return lines
}

// list is draw for a history without any clock.
func list(a *anomaly.Anomaly, width int, color bool) (lines []string) {
	for i, label := range labelsOf(a, width) {
		op := &a.Ops[i]
		first, steps := breakSteps(a, op, label, width)
		if op.Outcome != "ok" {
			first = pad(first, length(label)) + op.Outcome
		}
		lines = append(append(lines, paint(strings.TrimSpace(first), spec.Violation, color && op.Culprit)), steps...)
	}
	return lines
}

func length(s string) int { return utf8.RuneCountInString(s) }

func pad(s string, width int) string { return s + strings.Repeat(" ", max(0, width-length(s))) }

// labelsOf writes place, process, node, key and text of each operation in columns,
// without the columns that are empty. The widest give way to the axis.
func labelsOf(a *anomaly.Anomaly, width int) []string {
	var widths [5]int
	cells := make([][5]string, len(a.Ops))
	places := anomaly.Places(a.Ops)
	for i, op := range a.Ops {
		cells[i] = [5]string{places[i], anomaly.Client(op.Process), op.Node, "", op.Brief(width)}
		if hasOwnLabel(&op) {
			cells[i][0] = op.Label + "  " + places[i]
		}
		if op.Key != a.Key {
			cells[i][3] = op.Key
		}
		for c := range widths {
			cells[i][c] = printable(cells[i][c])
			widths[c] = min(max(widths[c], length(cells[i][c])), width)
		}
	}
	for rest := widths[1:]; widths[0]+rest[0]+rest[1]+rest[2]+rest[3]+8 > width && slices.Max(rest) > 12; {
		rest[slices.Index(rest, slices.Max(rest))]--
	}
	for c := 1; c <= 3; c++ { // process, node and key
		names := algo.Map(cells, func(row [5]string) string { return row[c] })
		short := phrase.ClipApart(names, widths[c], anomaly.Clip, "...")
		for i, name := range names {
			cells[i][c] = short[name]
			widths[c] = max(widths[c], length(short[name]))
		}
	}
	labels := make([]string, len(cells))
	for i := range cells {
		cells[i][4] = printable(a.Ops[i].Brief(widths[4]))
		for c, w := range widths {
			if w > 0 {
				labels[i] += pad(anomaly.Clip(cells[i][c], w), w+2)
			}
		}
	}
	return labels
}

// hasOwnLabel reports whether op is a transaction that is not named after its session, which
// its row shows anyway. Only sessions that are numbers have such transactions.
func hasOwnLabel(op *anomaly.Op) bool {
	_, err := strconv.Atoi(op.Process)
	return err == nil && strings.HasPrefix(op.Label, "T")
}

// axis maps the instants of a core to columns. It is to scale, except that distinct
// instants get distinct columns: the order of two events is never drawn wrong.
type axis struct {
	at     []int64
	column []int
	width  int
}

func newAxis(a *anomaly.Anomaly, width int) *axis {
	x, tail := &axis{}, 0
	for _, op := range a.Ops {
		if x.at = append(x.at, op.From); op.To == history.Never {
			tail = 3
		} else {
			x.at = append(x.at, op.To)
		}
	}
	algo.Sort64(x.at)
	x.at = slices.Compact(x.at)
	n := len(x.at)
	x.width = max(width, n+tail)
	end, span := x.width-1-tail, max(1, float64(x.at[n-1]-x.at[0]))
	for i, t := range x.at {
		c := int(math.Round(float64(t-x.at[0]) / span * float64(end)))
		if i > 0 {
			c = max(c, x.column[i-1]+1)
		}
		x.column = append(x.column, min(c, end-(n-1-i)))
	}
	return x
}

// of is the column of any instant.
func (x *axis) of(t int64) int {
	i, exact := slices.BinarySearch(x.at, t)
	switch {
	case exact || i == 0:
		return x.column[i]
	case i == len(x.at):
		return x.width - 1
	}
	share := float64(t-x.at[i-1]) / float64(x.at[i]-x.at[i-1])
	return x.column[i-1] + int(math.Round(share*float64(x.column[i]-x.column[i-1])))
}

// heading says when the drawing begins, and how long it is.
func (x *axis) heading(timed bool) string {
	from, to := x.at[0], x.at[len(x.at)-1]
	start, end := fmt.Sprintf("event %d", from), fmt.Sprintf("event %d", to)
	if timed {
		start, end = anomaly.Duration(from), "+"+anomaly.Duration(to-from)
		if from >= 1e9 {
			start = fmt.Sprintf("%.3f s", float64(from)/1e9)
		}
	}
	if from == to {
		return start
	}
	return pad(start+" ", x.of(to)+1-length(end)) + end
}

// centered fills a width, with the word in the middle if it fits.
func centered(word, fill string, width int) string {
	if length(word) > width {
		word = ""
	}
	spare := width - length(word)
	return strings.Repeat(fill, spare/2) + word + strings.Repeat(fill, spare-spare/2)
}

// bar draws one operation. Any outcome but ok is spelled out, if need be beside it.
func (x *axis) bar(op *anomaly.Op) string {
	from, to, end := x.of(op.From), x.of(op.To), "|"
	if op.To == history.Never {
		end = ">"
	}
	bar, word := "|", op.Outcome
	if op.InFlight {
		word = "in flight"
	}
	if to > from {
		bar += centered(word, "-", to-from-1) + end
	}
	if op.Outcome == "ok" || strings.Contains(bar, word) {
		return pad("", from) + bar
	}
	return beside(from, bar, word)
}

// beside puts a label before a bar if there is room, else after it.
func beside(from int, bar, label string) string {
	if from > length(label) {
		return pad("", from-length(label)-1) + label + " " + bar
	}
	return pad("", from) + bar + " " + label
}

// bound draws how long after an instant a read could still be stale, or where it no longer could.
func (x *axis) bound(at int64, b *anomaly.Bound) string {
	from, to := x.of(at), x.of(at+b.Wait)
	if to == from {
		return beside(from, "^", b.Label)
	}
	if bar := "[" + centered(" "+b.Label+" ", "~", to-from-1) + "]"; strings.Contains(bar, b.Label) {
		return pad("", from) + bar
	}
	return beside(from, "["+strings.Repeat("~", to-from-1)+"]", b.Label)
}

// band draws a fault. On an axis of events it covers those that fell into it.
func (x *axis) band(a *anomaly.Anomaly, f anomaly.Fault) string {
	from, to := x.of(f.From), x.of(f.To)
	if !a.Ops[0].Timed {
		from, to = x.width-1, 0
		event := func(time, at int64) {
			if time >= f.From {
				from = min(from, x.of(at))
			}
			if time <= f.To {
				to = max(to, x.of(at))
			}
		}
		for _, op := range a.Ops {
			if event(op.Invoke, op.From); op.Return != nil {
				event(*op.Return, op.To)
			}
		}
		if to < from {
			from, to = (from+to)/2, (from+to)/2
		}
	}
	text, n := anomaly.Clip(printable(f.Text), 80), max(1, to-from+1)
	if length(text)+4 <= n {
		return pad("", from) + centered(" "+text+" ", "=", n)
	}
	return beside(from, strings.Repeat("=", n), text)
}
