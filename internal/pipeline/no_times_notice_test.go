package pipeline_test

import (
	"strings"
	"testing"

	"pinyon/engine/history/importers"
	"pinyon/internal/pipeline"
)

// The notices of a table without times must name one level, and not first the default.
func TestNoticesNameOneLevel(t *testing.T) {
	const columns = "process=client,f=op,key=key,in=value,out=reply"
	table := strings.NewReader("client,op,key,value,reply\na,put,x,1,\nb,get,x,,1\n")
	r, err := pipeline.File(t.Context(), "-", pipeline.Options{Parse: importers.Options{Stdin: table, Map: columns}})
	if err != nil {
		t.Fatal(err)
	}
	notices := strings.Join(r.Report.Notices().Texts(), "\n")
	if !strings.Contains(notices, "the level is sequential") || strings.Contains(notices, "was assumed") {
		t.Error(notices)
	}
}
