package probe

// This file measures how many times longer it takes to check a long history of a file system than to read it:
//
//	go test ./cmd/internal/probe -run '^$' -bench FileHistories -benchtime 3x

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/bench/usage"
	"pinyon/internal/algo"
)

const longHistory = 100_000 // operations

// BenchmarkFileHistories probes a local directory, and repeats the history of each guarantee on new keys. It also
// measures directories that are larger than any which a probe makes.
func BenchmarkFileHistories(b *testing.B) {
	saved := b.TempDir()
	_, err := probeMounts(b, []string{b.TempDir()}, "", func(c *Config) {
		c.Dir = saved
		c.Duration = 5 * time.Second // at this rate, for about as many operations as in a default probe
		c.Rate = 1000
	})
	if err != nil {
		b.Fatal(err)
	}
	for _, g := range fileGuarantees() {
		text, err := os.ReadFile(filepath.Join(saved, g.name+".jsonl"))
		if err != nil {
			b.Fatal(err)
		}
		b.Run(g.name, func(b *testing.B) { measureCheck(b, repeatHistory(string(text), "key")) })
		if g.name == "exclusive-create" || g.name == "stat-after-change" {
			b.Run(g.name+"-in-one-directory", func(b *testing.B) { measureCheck(b, repeatHistory(string(text), "in")) })
		}
	}
	b.Run("listings-of-50", func(b *testing.B) { measureCheck(b, repeatHistory(growingListings(50), "key")) })
}

// growingListings returns a history like that of list-after-create, with the given number of files.
func growingListings(files int) string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"namespace","initial":null}` + "\n")
	id := 0
	record := func(process int, f, in, out string) {
		fmt.Fprintf(&text, `{"event":"invoke","id":%d,"process":%d,"client":%[2]d,"f":%q,"key":"list-after-create-n1",`+
			`%s"node":"n1","time":%d}`+"\n", id, process, f, in, 2*id)
		fmt.Fprintf(&text, `{"event":"complete","id":%d,"time":%d,"outcome":"ok"%s}`+"\n", id, 2*id+1, out)
		id++
	}
	var names []string
	list := func() { record(1, "readdir", "", `,"out":[`+strings.Join(algo.Sorted(slices.Clone(names)), ",")+"]") }
	for file := range files {
		list()
		names = append(names, strconv.Quote(nameOfFile(file)))
		record(0, "create", `"in":`+names[file]+",", "")
		list()
	}
	return text.String()
}

// repeatHistory repeats a history until it is long. In each copy, the strings in the given field get another suffix,
// so that new names are scattered among the old.
func repeatHistory(text, field string) []byte {
	header, events, _ := strings.Cut(text, "\n")
	operations := strings.Count(events, `"event":"invoke"`)
	numbers := regexp.MustCompile(`"(id|time)":(\d+)`).FindAllStringSubmatchIndex(events, -1)
	steps := map[string]int64{"id": int64(operations), "time": int64(time.Hour)}
	renamed := regexp.MustCompile(`"` + field + `":"[^"]*`)
	long := bytes.NewBufferString(header + "\n")
	for round := 0; round*operations < longHistory; round++ {
		var shifted []byte
		copied := 0
		for _, match := range numbers {
			number, _ := strconv.ParseInt(events[match[4]:match[5]], 10, 64)
			shifted = append(shifted, events[copied:match[4]]...)
			shifted = strconv.AppendInt(shifted, number+int64(round)*steps[events[match[2]:match[3]]], 10)
			copied = match[5]
		}
		shifted = append(shifted, events[copied:]...)
		long.Write(renamed.ReplaceAll(shifted, fmt.Append(nil, "${0}-", round)))
	}
	return long.Bytes()
}

// measureCheck reports the CPU time of reading a history and of checking it, which includes decoding it for the model.
func measureCheck(b *testing.B, text []byte) {
	path := filepath.Join(b.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, text, 0o644); err != nil {
		b.Fatal(err)
	}
	var reading, checking time.Duration
	for b.Loop() {
		forgetStates()
		start := usage.CPU()
		recorded, _, err := pinyon.ReadFile(b.Context(), path, pinyon.Options{})
		if err != nil {
			b.Fatal(err)
		}
		read := usage.CPU()
		result, err := pinyon.CheckRaw(b.Context(), recorded, pinyon.Options{})
		if err != nil || result.Kind != pinyon.Consistent {
			b.Fatal(result, err)
		}
		reading += read - start
		checking += usage.CPU() - read
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(reading.Milliseconds())/float64(b.N), "read-ms")
	b.ReportMetric(float64(checking.Milliseconds())/float64(b.N), "check-ms")
	b.ReportMetric(float64(checking)/float64(reading), "check/read")
}

// forgetStates frees the interned states of the last check. Otherwise the next check would find them ready, and their
// cleanup, which runs in the background, would count as reading.
func forgetStates() {
	runtime.GC()
	for busy := true; busy; {
		before := usage.CPU()
		time.Sleep(100 * time.Millisecond)
		busy = usage.CPU()-before > 2*time.Millisecond
	}
	runtime.GC()
}
