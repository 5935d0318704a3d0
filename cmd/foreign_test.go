package cmd

import (
	"os"
	"strings"
	"testing"
)

// foreignVerdicts are logs of other tools, each with the verdict that its tool
// would give, and the reason.
var foreignVerdicts = map[string]struct {
	exit      int
	says, why string
}{
	"stack-without-gaps.log":           {1, "", "6 lies above 5 when 5 is popped: a return at the instant of a call comes first"},
	"queue-without-gaps.log":           {1, "", "4 was enqueued first and dequeued last"},
	"semaphore.log":                    {0, "", "one permit was given and taken, and then there was none"},
	"semaphore-found-a-permit.log":     {1, "", "a permit was there, and DECR was refused"},
	"push-without-brackets.hist":       {0, "", "push 1 is push(1)"},
	"pop-names-its-value.hist":         {0, "", "pop(4) with a bare return removed 4"},
	"pop-returns-nothing.hist":         {0, "", "a bare return: the stack was empty"},
	"pop-missed-its-value.hist":        {1, "", "the stack was not empty"},
	"pop-without-an-answer.hist":       {65, "return empty", "nothing in the file says whether answers were recorded"},
	"two-words-for-nothing.hist":       {65, "line 9", "a bare return and one that says empty cannot mean the same"},
	"chaos-register.jsonl":             {0, "", "a boolean op: true writes"},
	"chaos-cas-register.jsonl":         {0, "", "a write's value is Arg1"},
	"chaos-absent-value.jsonl":         {0, "", "-1 is absent"},
	"chaos-bank.jsonl":                 {0, "", "five moved from one account to the other"},
	"chaos-bank-lost-a-transfer.jsonl": {1, "", "the transfer had been answered"},
	"chaos-rawkv.jsonl":                {0, "", "each key by itself; 0 is absent"},
	"turnpike-write-and-read.csv":      {0, "", "each read returns what is there"},
	"turnpike-read-after-delete.csv":   {1, "", "the key had been deleted"},
	"turnpike-log.csv":                 {0, "", "reads return the list of all that was written"},
	"turnpike-log-lost-an-entry.csv":   {1, "", "the first entry is missing"},
	"turnpike-queue.csv":               {0, "", "a table of one queue, without keys"},
	"etcd-range-of-keys":               {0, "", "a range of keys only has no values"},
	"etcd-first-of-three-keys":         {0, "", "the first key without its value, and the count of all"},
	"etcd-count-only.json":             {0, "", "no keys but their count; and a long value is its hash, wherever it stands"},
	"etcd-sorted-range.json":           {65, "SortOrder", "an option that is not known may change the answer"},
}

func TestForeignVerdicts(t *testing.T) {
	const dir = "../testdata/foreign/verdicts/"
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		want, known := foreignVerdicts[f.Name()]
		if !known {
			t.Errorf("%s has no verdict here", f.Name())
			continue
		}
		code, stdout, stderr := call("check", dir+f.Name())
		if code != want.exit || !strings.Contains(stderr, want.says) {
			t.Errorf("%s: exit status %d, want %d, as %s\n%s%s", f.Name(), code, want.exit, want.why, stdout, stderr)
		}
	}
	if len(files) != len(foreignVerdicts) {
		t.Errorf("%d files, %d verdicts", len(files), len(foreignVerdicts))
	}
}
