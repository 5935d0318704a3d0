package etcdapi_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

// watchResult writes the value of a watch that received the values in log. Only the last withEvents of them have
// events. The value v was written at revision v-8.
func watchResult(withEvents int, log ...int) string {
	var responses []string
	for _, v := range log[len(log)-withEvents:] {
		const format = `{:header {:revision 4}, :events [{:type :put, :kv ["w" {:value %d, :mod-revision %d}]}]}`
		responses = append(responses, fmt.Sprintf(format, v, v-8))
	}
	return fmt.Sprintf(":type :ok, :value {:revision 4, :events %v, :log %v}", responses, log)
}

func TestJepsenWorkloadWatch(t *testing.T) {
	for _, c := range []struct {
		name, watch, finalWatch string // the completions of one process
		want, says              string
	}{
		{"all events", watchResult(1, 10), watchResult(2, 11, 12), "consistent", ""},
		{"a lag", watchResult(1, 10), watchResult(0), "consistent", ""},
		{"a failed watch", ":type :fail, :error :timeout", watchResult(3, 10, 11, 12), "consistent", ""},
		{"no convergence", watchResult(1, 10), ":type :ok, :value :jepsen.etcd.watch/evolving", "consistent", ""},
		{"a gap", watchResult(1, 10), watchResult(1, 12), "violation", "missing event"},
		{"a late start", watchResult(0), watchResult(2, 11, 12), "violation", "missing event"},
		{"a repeat", watchResult(2, 10, 11), watchResult(2, 11, 12), "violation", "duplicated event"},
		{"some events", watchResult(1, 10), watchResult(1, 11, 12), "consistent", ""},
		{"a gap in a log", watchResult(0, 10), watchResult(0, 12), "violation", "position 2"},
		{"a repeat in a log", watchResult(0, 10, 11), watchResult(0, 11, 12), "violation", ""},
		{"a swap in a log", watchResult(0, 10), watchResult(0, 12, 11), "violation", ""},
		{"a value that nobody wrote", watchResult(0, 10), watchResult(0, 11, 12, 13), "violation", ""},
		{"a dropped watch", `:type :fail, :error [:nonmonotonic-watch "x"]`, watchResult(1, 10),
			"unknown", "nonmonotonic"},
		{"events that contradict the log", watchResult(1, 10),
			strings.Replace(watchResult(1, 11), "[11]", "[12]", 1), "the last values of the log", ""},
	} {
		var lines []string
		add := func(process int, f, call, completion string) {
			const format = "{:time %d, :process %d, :f :%s, %s}"
			lines = append(lines, fmt.Sprintf(format, 1001*len(lines)+1, process, f, ":type :invoke, :value "+call))
			lines = append(lines, fmt.Sprintf(format, 1001*len(lines)+1, process, f, completion))
		}
		for _, v := range []string{"10", "11", "12"} {
			add(0, "write", v, ":type :ok, :value "+v)
		}
		add(1, "watch", "nil", c.watch)
		add(1, "final-watch", "nil", c.finalWatch)
		verdict, report := check(t, strings.Join(lines, "\n")+"\n", pinyon.Options{})
		if !isExpected(verdict, c.want) || !strings.Contains(report, c.says) {
			t.Errorf("%s: got %s, want %s with %q\n%s", c.name, verdict, c.want, c.says, report)
		}
	}
}
