package importers

import (
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"
)

// A pattern, a general parser or a map for each row shows in the number of allocations, which needs no clock. This test
// must not be parallel, because it counts those of the whole process.
func TestRowsTakeFewAllocations(t *testing.T) {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("the race detector adds allocations")
	}
	const (
		columns    = "process=client,f=op,key=key,in=value,invoke=start,return=end"
		statements = "process=client,statement=statement,out=result,invoke=start,return=end"
	)
	date := func(i int) string { return time.Unix(1_800_000_000, int64(i)).UTC().Format(time.RFC3339Nano) }
	cases := []struct {
		name       string
		options    Options
		head, tail string
		separator  string
		row        func(i int) string
		most       float64 // for each row
	}{
		{name: "dates", options: Options{Map: columns}, head: "client,op,key,value,start,end\n", most: 2,
			row: func(i int) string { return fmt.Sprintf("1,put,k,%d,%s,%s", i, date(2*i), date(2*i+1)) }},
		{name: "logfmt", options: Options{Map: columns}, most: 5,
			row: func(i int) string {
				return fmt.Sprintf("client=1 op=put key=k value=%d start=%d end=%d", i, 2*i, 2*i+1)
			}},
		{name: "wide JSON", options: Options{Map: columns}, most: 5, row: func(i int) string {
			return fmt.Sprintf(`{"client":1,"op":"put","key":"k","value":%d,"start":%d,"end":%d,"a":1,"b":2,"c":3}`, i, 2*i, 2*i+1)
		}},
		{name: "Porcupine's JSON", head: "[", separator: ",", tail: "]", most: 15, row: func(i int) string {
			return fmt.Sprintf(`{"ClientId":1,"Input":{"Op":"put","Key":"k","Value":%d},"Call":%d,"Output":{"Value":null},"Return":%d}`,
				i, 2*i, 2*i+1)
		}},
		{name: "jepsen-txt", options: Options{Keyed: "yes"}, most: 12,
			row: func(i int) string { return fmt.Sprintf("1\t:invoke\t:write\t[7 %d]\n1\t:ok\t:write\t[7 %[1]d]", i) }},
		{name: "dbcop", head: "[[", separator: ",", tail: "]]", most: 25, row: func(i int) string {
			return fmt.Sprintf(`{"events":[{"Write":{"variable":7,"version":%d}},{"Read":{"variable":7,"version":%[1]d}}],"committed":true}`, i)
		}},
		{name: "commands", options: Options{Map: statements}, head: "client,statement,result,start,end\n", most: 10,
			row: func(i int) string { return fmt.Sprintf("1,SET k %d,OK,%d,%d", i, 2*i, 2*i+1) }},
		{name: "SQL", options: Options{Map: statements, Statements: true, Transactional: true},
			head: "client,statement,result,start,end\n", most: 25, row: func(i int) string {
				texts := [...]string{"BEGIN,", "SELECT v FROM t WHERE id = 7,1", fmt.Sprintf("UPDATE t SET v = %d WHERE id = 7,1", i), "COMMIT,"}
				return fmt.Sprintf("1,%s,%d,%d", texts[i%4], 2*i, 2*i+1)
			}},
	}
	const small, large = 2000, 20_000
	next := 0 // no value is used twice, since only a new one costs anything to intern
	for _, c := range cases {
		var allocations [2]float64
		for i, size := range [2]int{small, large} {
			var rows []string
			for range size {
				rows = append(rows, c.row(next))
				next++
			}
			text := c.head + strings.Join(rows, c.separator+"\n") + c.tail + "\n"
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, _, err := load(text, c.options); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			runtime.ReadMemStats(&after)
			allocations[i] = float64(after.Mallocs - before.Mallocs)
		}
		// The difference leaves out what is needed once, as for detecting the format.
		if got := (allocations[1] - allocations[0]) / (large - small); got > c.most {
			t.Errorf("%s: %.1f allocations for each row, want at most %v", c.name, got, c.most)
		}
	}
}

func TestAFileIsUnpackedOnceIfItHasRoom(t *testing.T) {
	text := strings.Repeat("x", 100_000)
	for room, want := range map[int64]int{100_000: 1, 99_999: 2} {
		opened := 0
		got, err := unpack("-", "bzip2", 0, room, &Options{}, func() (io.Reader, error) {
			opened++
			return strings.NewReader(text), nil
		})
		if got != text || err != nil || opened != want {
			t.Errorf("with room for %d bytes: got %d bytes and %v in %d passes, want %d", room, len(got), err, opened, want)
		}
	}
}
