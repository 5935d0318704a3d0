package check

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestUncheckedFilesMeetNoExpectation(t *testing.T) {
	opts := &Options{Expect: "unknown", JUnit: filepath.Join(t.TempDir(), "out.xml")}
	if err := writeJUnit(opts, nil, []string{"left.jsonl"}); err != nil {
		t.Fatal(err)
	}
	if xml, _ := os.ReadFile(opts.JUnit); !bytes.Contains(xml, []byte(`errors="1"`)) {
		t.Errorf("the report passes:\n%s", xml)
	}
}
