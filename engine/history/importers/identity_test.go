package importers

import (
	"strings"
	"testing"
)

func TestIdentitiesAreNoValues(t *testing.T) {
	for _, c := range []struct {
		value string
		is    bool
	}{
		{`#object["[B" 0x7ff1c9b "[B@7ff1c9b"]`, true}, {`"[B@7ff1c9b"`, true}, {`"[[I@1f"`, true}, {`"[Ljava.lang.String;@1f"`, true},
		{`#object[com.app.Row 0x1f "com.app.Row@1f"]`, true}, {`"com.app.Row@1f"`, true}, {"#<Object@1f2a>", true},
		{`"<__main__.Row object at 0x7f3a5c>"`, true}, {`"[object Object]"`, true}, {`[1 {:a #{"[B@1f"}}]`, true}, {`#row {:a "[B@1f"}`, true},
		{`"ann@cafe"`, false}, {`"ann.lee@cafe"`, false}, {`"[B@"`, false}, {`"a.B@node"`, false}, {"5", false}, {`#object[com.app.Row 0x1f "Row{a=1}"]`, false},
	} {
		_, _, err := load("{:type :invoke :process 0 :f :read}\n{:type :ok :process 0 :f :read :value "+c.value+"}", Options{})
		if refused := err != nil && strings.HasPrefix(err.Error(), "-:2: process 0: in read, ") && strings.Contains(err.Error(), "identity"); refused != c.is || err != nil && !refused {
			t.Errorf("%s: got %v, want a refusal: %v", c.value, err, c.is)
		}
	}
	// What a lock answers does not matter, nor do answers that say nothing.
	_, r, err := load(lines(`{:type :invoke :process 0 :f :acquire}`, `{:type :ok :process 0 :f :acquire :value "a.Lock@1f"}`,
		`{:type :invoke :process 0 :f :read}`, `{:type :fail :process 0 :f :read :value "a.Lock@1f"}`), Options{})
	if err != nil || len(r.Remarks) != 1 || !strings.Contains(r.Remarks[0].Text, "line 2: in acquire") {
		t.Errorf("%v %v", err, r)
	}
}
