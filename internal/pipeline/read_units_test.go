package pipeline_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pinyon"
)

// staleAt returns a put at the time start, and a get that misses it 5000 units later.
func staleAt(start int64) string {
	return fmt.Sprintf("1,%d,%d,put,k,1; 2,%d,%d,get,k,,null", start, start+1, start+5000, start+5001)
}

const unixMillis = 1_700_000_000_000

func TestTheUnitOfTimeNeverDecidesSilently(t *testing.T) {
	within := func(bound string) pinyon.Options { return pinyon.Options{MaxStaleness: bound} }
	skewed := pinyon.Options{ClockError: new(time.Millisecond)}
	const lease = "1,1700000000000,1700000000001,lock,m; 2,1700000005000,1700000005001,lock,m"
	callLog.check(t, []tableCase{
		{name: "the line", rows: staleAt(unixMillis), options: within("1s"), want: "refused", says: "as on line 2"},
		{name: "one reading", rows: staleAt(unixMillis), options: within("1s"), want: "refused",
			says: "If 1700000000000 counts nanoseconds, there is no violation: --map " + callLog.mapping + ",unit=ns"},
		{name: "the other", rows: staleAt(unixMillis), options: within("1s"), want: "refused",
			says: "counts milliseconds, there is a violation: --map " + callLog.mapping + ",unit=ms"},
		{name: "clock error", rows: staleAt(unixMillis), options: skewed, want: "refused", says: "unit=ms"},
		{name: "lease", rows: lease, options: withModel("lease:ttl=1s"), want: "refused", says: "unit=ms"},
		{name: "both agree", rows: staleAt(unixMillis), options: within("1m"), want: "consistent"},
		{name: "only order matters", rows: staleAt(unixMillis), want: "violation"},
		{name: "stated", rows: staleAt(unixMillis), mapping: "unit=ns", options: within("1s"), want: "consistent"},
		{name: "default", rows: staleAt(10), options: within("1s"), want: "consistent", says: "but not with --map"},
	})
	latencies := tableKind{
		"session,start,took,op,key,value",
		"process=session,invoke=start,took=took,f=op,key=key,in=value,out=value", "kv",
	}
	latencies.check(t, []tableCase{
		{name: "latency with a unit", rows: "1,1700000000000,1ms,put,k,1; 2,1700000005000,1ms,get,k,null",
			want: "refused", says: "unit=ms"},
		{name: "latency without one", rows: "1,10:00:00,2000,put,k,1; 2,10:00:01.001,5,get,k,null",
			want: "violation", says: "unit=ms"},
	})
}

func TestFilesWithDifferentUnitsAreNotMerged(t *testing.T) {
	for start, want := range map[int64]string{unixMillis + 9000: "", unixMillis * 1000: "seem to have another unit"} {
		path, o := callLog.write(t, tableCase{rows: staleAt(unixMillis)})
		other, _ := callLog.write(t, tableCase{rows: staleAt(start)})
		o.Together = []string{other}
		_, err := pinyon.CheckFile(t.Context(), path, o)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("with a second file from %d: got %v; want %q", start, err, want)
		}
	}
}

// A pipe cannot be read again with another unit.
func TestUnixTimesFromAPipeNeedTheirUnit(t *testing.T) {
	o := pinyon.Options{Model: "register", MaxStaleness: "1s", Map: "f=f,in=v,invoke=s,return=e"}
	o.Stdin = strings.NewReader("f,v,s,e\nwrite,1,1700000000000,1700000000001\n")
	if _, err := pinyon.CheckFile(t.Context(), "-", o); !strings.Contains(fmt.Sprint(err), "add unit=ms") {
		t.Errorf("got %v", err)
	}
}
