package oracles

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// etcdLine writes "F KEY IN OUT REVISION [MOD_REVISION]" as a native operation.
// A dash omits a field; an operation without a revision is pending.
func etcdLine(process, invoke, ret int, op string) string {
	w := strings.Fields(op)
	line := fmt.Sprintf(`{"process":%d,"f":%q,"invoke":%d`, process, w[0], invoke)
	for k, format := range []string{`,"key":%q`, `,"in":%s`, `,"out":%s`} {
		if w[k+1] != "-" {
			line += fmt.Sprintf(format, w[k+1])
		}
	}
	if w[4] == "-" {
		return line + `,"outcome":"info"}` + "\n"
	}
	return line + fmt.Sprintf(`,"return":%d,"outcome":"ok","hints":{"revision":%s}}`, ret, strings.Join(w[4:], `,"mod_revision":`)) + "\n"
}

func violates(t *testing.T, o order.Oracle, model, lines string) bool {
	t.Helper()
	h, err := history.ReadNative("h", strings.NewReader(`{"pinyon":"history","version":1}`+"\n"+lines))
	if err != nil {
		t.Fatal(err)
	}
	entry, _ := models.Lookup(model)
	subject, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	level, _ := consistency.LookupLevel("linearizable")
	v, err := consistency.CheckSubject(t.Context(), subject, level, consistency.Options{Oracles: []order.Oracle{o}})
	if err != nil || v.Kind == spec.Unknown {
		t.Fatalf("%v, %v", v, err)
	}
	return v.Kind == spec.Violation
}

func TestEtcdNoOpsKeepTheRevision(t *testing.T) {
	const put = `put - {"key":"k","value":"v"} {} 2; get - {"key":"k"} {"count":1} 2 2; `
	const lease = `lease-grant - {"lease":7} {"revision":1} 1; put - {"key":"k","value":"v","lease":7} {} 2; `
	for _, test := range []struct {
		model, ops string
		violation  bool
	}{
		{"kv", "get x - null 1; delete x - - 1", false},
		{"kv", "put x 1 - 2; delete y - - 2; put y null - 2; get x - 1 2 2", false},
		{"kv", "put x 1 - 2; delete x - - 3; get x - null 3; delete x - - 3", false},
		{"kv", "put x 1 - 2; cas x [1,null] true 3; delete x - - 3", false},
		{"kv", "put x 1 - 2; cas x [1,1] true 3; get x - 1 3 3", false},
		{"kv", "put x 1 - 2; delete x - - -; put y 1 - 4; delete x - - 4", false},
		{"kv", "put x 1 - 2; delete x - - -; put y 1 - 3; delete x - - 3", true},
		{"kv", "put x 1 - 2; get x - 1 4 3; cas x [1,2] true 5", true},
		{"kv", "put x 1 - 2; cas x [1,2] true 3; get x - 2 5 4", true},
		{"kv", "put x 1 - 2; put x 2 - 3; cas x [2,1] - -; get x - 1 4 4", false},
		{"kv", "put x 1 - 2; delete x - - 2", true},
		{"kv", "put x 1 - 2; delete x - - 2; delete x - - 2", true},
		{"kv", "put x 1 - 2; put y 1 - 3; delete x - - 4; delete y - - 4", true},
		{"kv", "put x 1 - 2; get x - 1 3; delete x - - 3", true},
		{"kv", "put x 1 - 2; delete y - - 1", true},
		{"kv", "delete y - - 2; put x 1 - 2", true},
		{"etcd", put + `lease-grant - {"lease":7} {} 2; lease-revoke - {"lease":7} {"revision":2} 2`, false},
		{"etcd", put + `delete - {"key":"other"} {"revision":2} 2`, false},
		{"etcd", put + `txn - {"then":[{"op":"delete","key":"other"}]} {"succeeded":true} 2`, false},
		{"etcd", put + `txn - {"compare":[{"key":"k","version":9}],"then":[{"op":"put","key":"k","value":"w"}]} {"revision":2} 2`, false},
		{"etcd", put + `txn - {"then":[{"op":"put","key":"k","value":"w"}]} {"succeeded":true} 2`, true},
		{"etcd", put + `delete - {"key":"k"} {"deleted":1} 2`, true},
		{"etcd", lease + `lease-revoke - {"lease":7} {"revision":3} 3`, false},
		{"etcd", lease + `lease-revoke - {"lease":7} {"revision":2} 2`, true},
	} {
		lines := ""
		for i, op := range strings.Split(test.ops, ";") {
			lines += etcdLine(i, 10*i, 10*i+5, op)
		}
		for _, o := range []order.Oracle{etcd().oracle, fileOf(t, "etcd")} {
			if got := violates(t, o, test.model, lines); got != test.violation {
				t.Errorf("%s: violation %v, want %v", test.ops, got, test.violation)
			}
		}
	}
}

// Random histories of a correct store, with overlaps and timeouts, all pass.
func TestEtcdAcceptsACorrectStore(t *testing.T) {
	effort.Slow(t)
	r := twinRand(12)
	for range 1500 {
		revision, value, mod := 1, [2]string{"null", "null"}, [2]int{}
		lines := make([]string, 10)
		for i, place := range r.Perm(len(lines)) {
			k, from, to := r.IntN(2), fmt.Sprint(r.IntN(2)), []string{"0", "1", "null"}[r.IntN(3)]
			f, in, out, named := []string{"get", "put", "delete", "cas"}[r.IntN(4)], "-", "-", ""
			writes := true
			switch f {
			case "get":
				out, named, writes = value[k], fmt.Sprint(mod[k]), false
			case "put":
				in = to
			case "delete":
				to = "null"
			case "cas":
				writes = value[k] == from
				in, out = "["+from+","+to+"]", fmt.Sprint(writes)
			}
			if writes && (to != "null" || value[k] != "null") {
				revision++
				if value[k], mod[k] = to, revision; to == "null" {
					mod[k] = 0
				}
			}
			result := fmt.Sprintln(out, revision, named)
			if r.IntN(8) == 0 {
				result = "- -"
			}
			lines[place] = etcdLine(i, 100+10*i-r.IntN(15), 101+10*i+r.IntN(15), fmt.Sprintln(f, k, in, result))
		}
		if text := strings.Join(lines, ""); violates(t, etcd().oracle, "kv", text) {
			t.Fatalf("false violation:\n%s", text)
		}
	}
}

func TestCheckBounds(t *testing.T) {
	for name, ok := range map[string]bool{"applied-staleness": false, "applied-staleness:": false, "applied-staleness:k=0": true, "etcd": true} {
		if err := CheckBounds(name); (err == nil) != ok {
			t.Errorf("%s: %v", name, err)
		}
	}
}
