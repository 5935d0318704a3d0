package combinations

// This file turns a draw into the files and the flags that a user would write.

import (
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"strings"
)

// A request is a phrasing of a question about one history. Its files are in the working directory.
type request struct {
	draw
	ops    []operation
	header []field
	flags  []field // of pinyon check; the other ways in take the corresponding options
	logs   []field // the names and the texts of the history's files
	yaml   []field // the same for its definitions
}

var dialectFlags = map[string]field{
	"other operations": {"ignore", "status"},
	"own answers":      {"answer", "get:77=null"},
	"decimals":         {"numeric", "equal"},
	"failed cas":       {"fail-cas", "observe"},
}

func newRequest(d draw, ops []operation) *request {
	q := &request{draw: d, ops: ops, header: []field{{"pinyon", `"history"`}, {"version", "1"}}}
	if !d.meets(typedWay) {
		q.stateModel()
		q.stateInitial()
	}
	switch {
	case d[object] == "none": // an analysis takes no level
	case d[level] == maxStaleness && d.isPlain(statedIn):
		q.addFlag("max-staleness", stalenessBound.String())
	default:
		q.state("level", d[level], field{"level", quoted(d[level])})
	}
	if !d.isPlain(oracle) {
		name := q.oracleName()
		q.state("oracle", name, field{"oracle", quoted(name)})
	}
	switch d[clockError] {
	case "all":
		q.state("clock-error", errorOfAll.String(), field{"clock_error", nanoseconds(errorOfAll)})
	case "by node":
		byNode := jsonObject(field{"n1", nanoseconds(errorOfNode["n1"])}, field{"n2", nanoseconds(errorOfNode["n2"])})
		q.header = append(q.header, field{"clock_error", byNode})
	}
	if !d.isPlain(expiry) {
		q.state("pending-expires", d[expiry], field{"pending_expires", nanoseconds(d.limit())})
	}
	if !d.isPlain(sessions) {
		q.state("sessions", d[sessions], field{"sessions", quoted(d[sessions])})
	}
	if !d.isPlain(ties) {
		q.state("ties", d[ties], field{"ties", quoted(d[ties])})
	}
	if !d.isPlain(nilRead) || strings.HasPrefix(d[format], "Jepsen") {
		q.state("nil-read", d[nilRead], field{"nil_read", quoted(d[nilRead])})
	}
	if flag, isStated := dialectFlags[d[dialect]]; isStated {
		q.flags = append(q.flags, flag)
	}
	for dim, flag := range (draw{onlyKey: "key", requirement: "require", engine: "engine", split: "split"}) {
		if flag != "" && !d.isPlain(dimension(dim)) {
			q.addFlag(flag, d[dim])
		}
	}
	for _, dim := range []dimension{extra, foreign} {
		if name, value, isFlag := strings.Cut(d[dim], "="); isFlag {
			q.addFlag(name, value)
		}
	}
	q.formatHistory()
	return q
}

func (q *request) addFlag(name, value string) { q.flags = append(q.flags, field{name, value}) }

// state gives a setting either as a flag or in the header.
func (q *request) state(flag, value string, inHeader field) {
	if q.isPlain(statedIn) {
		q.addFlag(flag, value)
	} else {
		q.header = append(q.header, inHeader)
	}
}

// yamlFile returns the name of a file with the given text.
func (q *request) yamlFile(text string) string {
	name := fmt.Sprintf("%08x.yaml", crc32.ChecksumIEEE([]byte(text)))
	if _, err := os.Stat(name); err != nil {
		writeFile(name, text)
	}
	q.yaml = append(q.yaml, field{name, text})
	return name
}

func (q *request) oracleName() string {
	switch q.draw[oracleForm] {
	case "built in":
		return strings.TrimSuffix(q.draw[oracle]+":"+strings.Join(q.designSettings(), ","), ":")
	case "Go":
		return "go-" + q.draw[oracle]
	}
	return q.yamlFile(q.oracleYAML())
}

func (q *request) stateModel() {
	d := &q.draw
	name := builtInNames[d[object]]
	switch {
	case d[object] == "none":
		name = d[analysis]
	case d[modelForm] == "YAML":
		name = q.yamlFile(modelYAML[d[object]])
	case !d.meets(builtInModel):
		name = d.customName()
	}
	patterns := []field{{"*", name}}
	if !d.isPlain(analysis) && d[object] != "none" {
		patterns = append(patterns, field{keyNames[analyzedKey], d[analysis]})
	}
	if d[modelForm] == "several" {
		if text := modelYAML[d[object]]; text != "" && d.isPlain(initial) {
			patterns = append(patterns, field{"b", q.yamlFile(text)})
		} else {
			patterns = append(patterns, field{"unused", "register"})
		}
	}
	if len(patterns) == 1 {
		q.state("model", name, field{"model", quoted(name)})
		return
	}
	inHeader := field{"model", "{" + joinFields("%q:%q", ",", patterns) + "}"}
	q.state("model", joinFields("%s=%s", ", ", patterns), inHeader)
}

func (q *request) stateInitial() {
	switch q.draw[initial] {
	case "unknown":
		q.state("init", "unknown", field{"initial_unknown", "true"})
	case "given":
		value := fmt.Sprint(givenInitial)
		if q.isPlain(modelForm) && q.draw[object] != "counter" {
			var byKey []field
			for _, key := range keyNames[:q.keyCount()] {
				byKey = append(byKey, field{key, value})
			}
			value = jsonObject(byKey...)
		}
		q.state("init", value, field{"initial", value})
	}
}

// formatHistory sets logs, and adds the flags that say how to read them.
func (q *request) formatHistory() {
	records := q.records(q.ops)
	header := jsonObject(q.header...) + "\n"
	switch name := q.draw[format]; name {
	case "native":
		q.logs = []field{{"history.jsonl", header + nativeLines(records)}}
	case "events":
		q.logs = []field{{"history.jsonl", header + eventLines(records)}}
	case "two files":
		for _, node := range []string{"n1", "n2"} {
			own := slices.DeleteFunc(slices.Clone(records), func(r record) bool { return r.node() != node })
			if len(own) > 0 {
				q.logs = append(q.logs, field{node + ".jsonl", header + nativeLines(own)})
			}
		}
	case "table", "table without times":
		text, mapping := tableLines(records, name == "table")
		q.logs = []field{{"table.jsonl", text}}
		q.addFlag("format", "table")
		q.addFlag("map", mapping)
	default:
		q.logs = []field{{"history.edn", jepsenLines(records)}}
		q.addFlag("format", "jepsen-edn")
		if q.draw[object] != "transactions" {
			q.addFlag("keyed", "field")
		}
		if name == "Jepsen by time" {
			q.addFlag("order", "time")
		}
	}
}

// writeFile overwrites a file in place. If it were emptied first, ext4 would wait for the disk.
func writeFile(name, text string) {
	file := must(os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o600))
	must(file.WriteString(text))
	mustSucceed(file.Truncate(int64(len(text))))
	mustSucceed(file.Close())
}

func (q *request) writeLogs() {
	for _, log := range q.logs {
		writeFile(log.name, log.value)
	}
}

// arguments returns the command line of the check.
func (q *request) arguments() []string {
	arguments := []string{"check"}
	for _, log := range q.logs {
		arguments = append(arguments, log.name)
	}
	if len(q.logs) > 1 {
		arguments = append(arguments, "--together")
	}
	for _, flag := range q.flags {
		arguments = append(arguments, "--"+flag.name+"="+flag.value)
	}
	return arguments
}

// String returns all that is needed to repeat the check.
func (q *request) String() string {
	files := joinFields("-- %s --\n%s", "", slices.Concat(q.logs, q.yaml))
	return fmt.Sprintf("%v\npinyon '%s'\n%s", q.draw, strings.Join(q.arguments(), "' '"), files)
}
