package recorder

import (
	"io"
	"strings"
	"testing"
)

func TestASlowObjectIsWarnedOfHiddenResults(t *testing.T) {
	get := &methodResults{errors: scriptCount{n: 5}, firstError: io.EOF, reads: true, nonEmpty: 100}
	d := &stressTester{total: progress{scripts: 8, results: resultsByMethod{"Get": get}}}
	warning := d.suspectedResults()
	if !strings.HasPrefix(warning, "only 8 scenarios ran") || !strings.Contains(warning, "Get never had an empty result") {
		t.Errorf("the warning is %q", warning)
	}
	get.empty = 1
	if warning := d.suspectedResults(); warning != "" {
		t.Errorf("after an empty result, the warning is %q", warning)
	}
}
