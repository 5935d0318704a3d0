package history_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/history"
)

// Each file under testdata/malformed is named after its one mistake, and this
// is all that a user hears of it.
var malformed = map[string]string{
	"broken_json":                           "2:34: trailing comma before ']'",
	"complete_without_invoke":               "3:26: op 9 completes, but no line invokes it",
	"fail_with_out":                         "2:72: a fail operation cannot have \"out\"; only ok operations have a result",
	"field_of_an_event_on_an_operation":     "2:52: the field \"time\" is not allowed on an operation; valid fields: process, f, key, in, out, invoke, return, outcome, hints, id, node, error, client, request",
	"header_missing":                        "1:1: the header line is missing; the first line must be {\"pinyon\":\"history\",\"version\":1}, plus optional fields",
	"header_negative_clock_error":           "1:47: \"clock_error\" must be a non-negative integer (nanoseconds), or an object with one per node, got -40",
	"header_second":                         "3:2: duplicate header; a file holds one history, with its header on line 1",
	"header_unknown_field":                  "1:33: unknown field \"modell\" in the header; did you mean \"model\"?",
	"header_unknown_ties":                   "1:40: \"ties\" must be concurrent or precede, got \"before\"",
	"header_version_2":                      "1:31: the version must be 1, got 2 (unsupported)",
	"id_collides_with_a_position":           "3:1: the operation has no id, so it is op 1 by its position, and line 2 gives that id to another; give ids to all operations or to none",
	"id_of_a_whole_operation_completes":     "3:26: op 9 completes here, but line 2 already holds the whole operation",
	"info_with_return":                      "2:54: an info operation cannot have \"return\"; omit it, or use outcome ok or fail",
	"missing_outcome":                       "2:1: the field \"outcome\" is missing from an operation",
	"node_without_clock_error":              "2: op 0: no clock error is given for its node \"n2\", only for n1",
	"note_without_from":                     "2:1: the field \"from\" is missing from a note",
	"number_too_large":                      "2:42: \"invoke\" must be an int64, got 18446744073709551616, which is out of range",
	"ok_without_return":                     "2:1: the field \"return\" is missing; only info operations may omit it",
	"process_goes_on_after_info":            "3: op 1: process 3 continues at 20 ns while its op 0 (process_goes_on_after_info.jsonl:2) is pending; use a new process after a timeout, and give both the same client field; if the client is asynchronous, use --async",
	"process_with_two_operations_in_flight": "3: op 1: process c invokes this operation at 20 ns, while its op 0 (process_with_two_operations_in_flight.jsonl:2) is in flight until 30 ns; if the client is asynchronous, use --async; if the clock stepped back, set --clock-error to at least 10ns, which hides stale reads and other misorderings within that error",
	"repeated_field":                        "2:57: duplicate field \"in\"",
	"return_before_invoke":                  "2: op 0: the operation returns at 10 ns, before it is invoked at 20 ns; if the clock stepped back, set --clock-error to at least 10ns, which hides stale reads and other misorderings within that error",
	"tied_instants":                         "3: op 1: it has zero duration at 10 ns, as does op 0 (tied_instants.jsonl:2) on the same key; with ties precede neither comes first, so use ties concurrent",
	"time_beyond_the_range":                 "2:42: \"invoke\" is -2000000000000000000, more than 54 years from the start of the run; all times must be nanoseconds on one clock",
	"time_with_a_point":                     "2:42: \"invoke\" must be an int64, got a decimal",
	"truncated_last_line":                   "3:31: truncated last line: unexpected end of line, expected ':'",
	"two_clients_of_a_process":              "3:23: process 3 has two clients, 7 here and a elsewhere",
	"two_completions_of_one_id":             "4:26: op 9 completes twice, here and on line 3; it was invoked on line 2",
	"two_invokes_of_one_id":                 "3:24: duplicate id 9 (also on line 2); ids must be unique",
	"two_objects_on_a_line":                 "2:82: unexpected '{' after the object; each line holds one object",
	"unknown_event":                         "2:10: unknown event \"compelte\"; did you mean \"complete\"?",
	"unknown_field":                         "2:33: unknown field \"invok\" on an operation; did you mean \"invoke\"?",
	"unknown_outcome":                       "2:67: unknown outcome \"failed\"; did you mean \"fail\"?",
	"wrong_type":                            "2:42: \"invoke\" must be an int64, got a string",
}

// load reads a native file and validates it, as the command does.
func load(path, name string) (*history.Raw, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	h, err := history.ReadNative(name, f)
	if err != nil {
		return nil, err
	}
	return h, history.Validate(h)
}

func TestMalformedFilesSayWhatIsWrongAndWhere(t *testing.T) {
	paths, err := filepath.Glob("../../testdata/malformed/*.jsonl")
	if err != nil || len(paths) < 12 {
		t.Fatalf("%d malformed files, %v", len(paths), err)
	}
	if len(paths) != len(malformed) {
		t.Errorf("%d files but %d expected errors", len(paths), len(malformed))
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".jsonl")
		t.Run(name, func(t *testing.T) {
			_, err := load(path, filepath.Base(path))
			var e *history.Error
			if !errors.As(err, &e) {
				t.Fatalf("got %v (%T), want an *Error", err, err)
			}
			if got := strings.TrimPrefix(err.Error(), filepath.Base(path)+":"); got != malformed[name] {
				t.Errorf("got\n\t%q: %q,\nwant\n\t%q", name, got, malformed[name])
			}
		})
	}
}
