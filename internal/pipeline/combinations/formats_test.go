package combinations

// This file writes a history in each format.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A record is an operation as a client logs it. Its input and output are JSON, or "" if there is none.
type record struct {
	operation
	f, keyName, in, out, outcome string
	hints                        []field
}

type field struct{ name, value string }

// joinFields formats the name and the value of each field that has a value.
func joinFields(layout, separator string, fields []field) string {
	var parts []string
	for _, f := range fields {
		if f.value != "" {
			parts = append(parts, fmt.Sprintf(layout, f.name, f.value))
		}
	}
	return strings.Join(parts, separator)
}

func jsonObject(fields ...field) string { return "{" + joinFields("%q:%s", ",", fields) + "}" }

func quoted(text string) string {
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%q", text)
}

func nanoseconds(t time.Duration) string { return fmt.Sprint(int64(t)) }

func (r *record) returnText() string {
	if r.pending {
		return ""
	}
	return nanoseconds(r.ret)
}

func (d *draw) records(ops []operation) (records []record) {
	if d[dialect] == "other operations" {
		other := operation{process: 20, call: ms, ret: 2 * ms}
		records = append(records, record{operation: other, f: "status", keyName: "a", outcome: "ok"})
	}
	for _, o := range ops {
		records = append(records, d.record(o))
	}
	return records
}

func (d *draw) record(o operation) record {
	a := o.actions[0]
	r := record{operation: o, f: a.f, in: a.input(), out: a.output(), outcome: "ok"}
	if o.hasKey() {
		r.keyName = keyNames[a.key]
	}
	if o.isTransaction {
		var in, out []string
		for _, a := range o.actions {
			in = append(in, a.step("null"))
			out = append(out, a.step(a.output()))
		}
		r.f = "txn"
		r.in = listText(in)
		r.out = listText(out)
	}
	switch {
	case o.pending:
		r.outcome = "info"
		r.out = ""
	case d[dialect] == "own answers" && r.out == "null":
		r.out = "77"
	case d[dialect] == "guessed answers" && r.out == "null":
		r.out = "-1"
	case d[dialect] == "decimals" && r.f == "get" && r.out != "null":
		r.out += ".0"
	case d[dialect] == "failed cas" && r.out == "false":
		r.outcome = "fail"
		r.out = ""
	}
	s := d.scheme()
	hint := s.writeHint
	if o.isRead() && !o.stores() {
		hint = s.readHint
	}
	if hint != "" && o.number != 0 {
		r.hints = append(r.hints, field{hint, fmt.Sprint(o.number)})
	}
	if s.sawHint != "" && o.sawNumber != 0 {
		r.hints = append(r.hints, field{s.sawHint, fmt.Sprint(o.sawNumber)})
	}
	return r
}

// lifeOfProcess returns a number for the process of r that changes after each of its timeouts.
func (r *record) lifeOfProcess() int { return r.process + 100*r.earlierTimeouts }

// nativeCallFields is callFields for the native format, in which a process must not go on after a timeout.
func (r *record) nativeCallFields() []field {
	fields := r.callFields()
	if r.earlierTimeouts > 0 {
		fields[0].name = "client"
		fields = append(fields, field{"process", fmt.Sprint(r.lifeOfProcess())})
	}
	return fields
}

func (r *record) callFields() []field {
	return []field{{"process", fmt.Sprint(r.process)}, {"node", quoted(r.node())},
		{"f", quoted(r.f)}, {"key", quoted(r.keyName)}, {"in", r.in}}
}

func (r *record) resultFields() []field {
	fields := []field{{"out", r.out}, {"outcome", quoted(r.outcome)}}
	if r.hints != nil {
		fields = append(fields, field{"hints", jsonObject(r.hints...)})
	}
	return fields
}

func nativeLines(records []record) (text string) {
	for _, r := range records {
		times := []field{{"invoke", nanoseconds(r.call)}, {"return", r.returnText()}}
		text += jsonObject(slices.Concat(r.nativeCallFields(), r.resultFields(), times)...) + "\n"
	}
	return text
}

// An event is the call or the return of the record with the index id.
type event struct {
	id     int
	time   time.Duration
	isCall bool
}

// eventsOf returns the events by time. Of those at one instant, the calls come first, so that the operations overlap.
func eventsOf(records []record) []event {
	var calls, returns []event
	for id, r := range records {
		calls = append(calls, event{id, r.call, true})
		returns = append(returns, event{id, r.ret, false})
	}
	events := append(calls, returns...)
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.time, b.time) })
	return events
}

func eventLines(records []record) (text string) {
	for _, e := range eventsOf(records) {
		r := records[e.id]
		fields := append(r.resultFields(), field{"event", `"complete"`})
		if e.isCall {
			fields = append(r.nativeCallFields(), field{"event", `"invoke"`})
		}
		if e.isCall || !r.pending || r.hints != nil {
			fields = append(fields, field{"id", fmt.Sprint(e.id)}, field{"time", nanoseconds(e.time)})
			text += jsonObject(fields...) + "\n"
		}
	}
	return text
}

func jepsenLines(records []record) (text string) {
	for _, e := range eventsOf(records) {
		r := records[e.id]
		fields := append([]field{{"type", ":" + r.outcome}, {"value", cmp.Or(r.out, r.in, "null")}}, r.hints...)
		if e.isCall {
			fields = []field{{"type", ":invoke"}, {"value", cmp.Or(r.in, "null")}}
		}
		fields = append(fields, field{"process", fmt.Sprint(r.process)}, field{"f", ":" + r.f},
			field{"key", quoted(r.keyName)}, field{"time", nanoseconds(e.time)})
		text += "{" + joinFields(":%s %s", " ", fields) + "}\n"
	}
	return strings.ReplaceAll(text, "null", "nil")
}

// tableLines returns a table as JSON Lines, and its mapping.
func tableLines(records []record, withTimes bool) (text, mapping string) {
	assignments := []string{"ok=ok", "fail=fail", "info=info"}
	if withTimes {
		assignments = append(assignments, "unit=ns")
	}
	for _, r := range records {
		fields := append(r.callFields(), field{"out", r.out}, field{"outcome", quoted(r.outcome)})
		if withTimes {
			fields = append(fields, field{"invoke", nanoseconds(r.call)})
			fields = append(fields, field{"return", cmp.Or(r.returnText(), "null")})
		}
		for _, f := range fields {
			if f.value != "" {
				assignments = append(assignments, f.name+"="+f.name)
			}
		}
		for _, hint := range r.hints {
			assignments = append(assignments, "hint."+hint.name+"="+hint.name)
		}
		text += jsonObject(append(fields, r.hints...)...) + "\n"
	}
	slices.Sort(assignments)
	return text, strings.Join(slices.Compact(assignments), ",")
}
