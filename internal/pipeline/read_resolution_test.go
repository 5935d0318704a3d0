package pipeline_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/proof"
	"pinyon/internal/testkit/effort"
)

// accessLog has the time at which each call returned, and its latency in milliseconds.
var accessLog = tableKind{
	"client,time,took,op,key,value",
	"process=client,return=time,took=took,unit=s,unit.took=ms,f=op,key=key,in.put=value,out.get=value", "kv",
}

const coarseWarning = "too coarse to order nearby calls"

// putAcrossTick returns a get that sees a put, although the put seems to begin after the get has returned.
func putAcrossTick(before, after string) string {
	return fmt.Sprintf("1,%s,0.2,get,k,a; 2,%s,0.4,put,k,a", before, after)
}

func TestCoarseTimesAreAllowedFor(t *testing.T) {
	var cases []tableCase
	for _, c := range []struct{ before, after, resolution string }{
		{"1798797601", "1798797602", "1s"},
		{"0", "1", "1s"},
		{"10:00:01.000", "10:00:02.000", "1s"},
		{"01/Jan/2027:10:00:01 +0000", "01/Jan/2027:10:00:02 +0000", "1s"},
		{"2027-01-01T10:01+01:00", "2027-01-01T10:02+01:00", "1m0s"},
		{"2027-01-01T10:00:01.1Z", "2027-01-01T10:00:01.2Z", "100ms"},
		{"1.01", "1.02", "10ms"},
		{"11ms", "12ms", "1ms"},
	} {
		cases = append(cases, tableCase{
			name: c.before, rows: putAcrossTick(c.before, c.after), want: "consistent", says: "of only " + c.resolution,
		})
	}
	skew := func(d time.Duration) pinyon.Options { return pinyon.Options{ClockError: &d} }
	const missesOwnPut = "1,5,2,put,k,a; 1,5,9,get,k,null"
	accessLog.check(t, append(cases, []tableCase{
		{name: "two ticks apart", rows: putAcrossTick("1", "3"), want: "violation"},
		{name: "a clock error adds", rows: putAcrossTick("1", "3"), options: skew(time.Second), want: "consistent"},
		{name: "stated to be exact", rows: putAcrossTick("1", "2"), options: skew(0), want: "violation"},
		{name: "round by chance", rows: putAcrossTick("10:00:00.010", "10:00:00.020"), want: "violation"},
		{name: "quarters of a second", want: "consistent", says: "of only 250ms", rows: putAcrossTick("1.5", "1.75") +
			"; 1,2,1,get,k,a; 1,2.25,1,get,k,a; 1,2.5,1,get,k,a; 1,2.75,1,get,k,a; 1,3,1,get,k,a"},
		{name: "whole latencies too", rows: "1,1,0,get,k,a; 2,2,0,put,k,a; 3,9,1000,get,k,a", want: "consistent"},
		{name: "one client", rows: missesOwnPut, want: "violation", says: "in the order of their rows"},
		{name: "asynchronous", rows: missesOwnPut, options: pinyon.Options{Async: true}, want: "consistent"},
		{name: "latest first", rows: "1,5,2,get,k,a; 1,5,9,put,k,a; 2,1,1,get,k,null", want: "consistent",
			says: "no session order"},
		{name: "too long for one client", rows: "1,5,900,put,k,a; 1,5,901,put,k,b; 1,5,900,get,k,b", want: "refused",
			says: "--async"},
		{name: "statements", rows: "1,5,1,begin; 1,5,3,put,k,1; 1,5,9,commit; 2,8,1,get,k,1",
			options: withModel("rw-register"), want: "consistent"},
	}...))
	callLog.check(t, []tableCase{{
		name: "calls and returns", rows: "1,1,1,put,k,1; 2,1,1,get,k,,null; 2,1,2,get,k,,1", mapping: "unit=s",
		want: "consistent", says: coarseWarning,
	}})
}

func TestCoarseTimesThatHideLittleNeedNoWarning(t *testing.T) {
	for _, c := range []tableCase{
		{name: "longer calls", rows: "1,1.011,4.5,put,k,a; 1,1.015,4.7,get,k,a"},
		{name: "no real time", rows: "1,1,4,put,k,a; 1,2,4,get,k,a", options: atLevel("sequential")},
	} {
		path, o := accessLog.write(t, c)
		r, err := checkFileAllowing(t.Context(), path, o)
		if err != nil || r.Kind != spec.Consistent || len(r.Report.Verdict.Warnings()) > 0 {
			t.Errorf("%s: got %v, %v", c.name, r, err)
		}
	}
}

func TestCoarseTimesOfMergedFiles(t *testing.T) {
	path, o := accessLog.write(t, tableCase{rows: "1,1.971,40,put,k,a"})
	other, _ := accessLog.write(t, tableCase{rows: "2,1,2,get,k,a"})
	o.Together = []string{other}
	o.ClockError = new(time.Millisecond)
	r, err := checkFileAllowing(t.Context(), path, o)
	if err != nil || r.Kind != spec.Consistent || !strings.Contains(r.String(), coarseWarning) {
		t.Errorf("got %v, %v", r, err)
	}
}

func TestProofsAboutCoarseTimes(t *testing.T) {
	path, _ := accessLog.write(t, tableCase{rows: "1,5,3,put,k,a; 1,5,2,get,k,a; 2,9,2,get,k,a"})
	for _, c := range []struct {
		skew      *time.Duration
		isEarlier bool // the proof is as from a release that took all times as exact
	}{
		{}, {skew: new(5 * time.Millisecond)},
		{skew: new(5 * time.Millisecond), isEarlier: true}, {skew: new(time.Second), isEarlier: true},
	} {
		o := pipeline.Options{Model: "kv", ClockError: c.skew, Allow: []string{"coarse-times", "clock-error-too-long"}}
		o.Parse.Map = accessLog.mapping
		o.Parse.ExactTimes = c.isEarlier
		r, err := pipeline.File(t.Context(), path, o)
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		file, err := proof.Of(r)
		if err = cmp.Or(err, verify.WriteFile(&text, file)); err != nil {
			t.Fatal(err)
		}
		for _, skew := range []*time.Duration{nil, c.skew} {
			given := pinyon.Options{Map: accessLog.mapping, ClockError: skew}
			got, _, err := pinyon.VerifyFile(t.Context(), path, tableFile(t, text.String()), given)
			if err != nil || got.Answer != verify.Accepted {
				t.Errorf("%+v, verified with the clock error %v: got %+v, %v", c, skew, got, err)
			}
		}
	}
}

// timedCall is a call of a simulated register, with its true times.
type timedCall struct {
	client, value     int
	isPut, timedOut   bool
	call, effect, ret time.Duration
}

// registerCalls simulates three clients of a register for ten ticks of a clock. Its gets are behind by lag.
func registerCalls(rng *rand.Rand, tick, lag time.Duration) (calls []timedCall) {
	upTo := func(d time.Duration) time.Duration { return time.Duration(1 + rng.Int64N(int64(d))) }
	for client := range 3 {
		pause := []time.Duration{1, tick}[rng.IntN(2)]
		for now := upTo(tick); now < 10*tick; {
			c := timedCall{client: client, value: len(calls) + 1, isPut: rng.IntN(3) == 0, call: now}
			c.timedOut = rng.IntN(40) == 0
			c.effect = c.call + upTo(tick/3)
			c.ret = c.effect + upTo(tick/3)
			if !c.isPut {
				c.effect -= lag
			}
			calls = append(calls, c)
			now = c.ret + upTo(pause)
		}
	}
	slices.SortFunc(calls, func(a, b timedCall) int { return cmp.Compare(a.effect, b.effect) })
	value := 0
	for i, c := range calls {
		if c.isPut {
			value = c.value
		}
		calls[i].value = value
	}
	slices.SortFunc(calls, func(a, b timedCall) int { return cmp.Compare(a.ret, b.ret) })
	return calls
}

// coarseLog writes the calls in a random style, with timestamps in whole ticks.
func coarseLog(rng *rand.Rand, calls []timedCall, tick time.Duration) (text, mapping string) {
	stamped := []string{"invoke", "return"}[rng.IntN(2)]
	roundings := []func(d, unit time.Duration) time.Duration{time.Duration.Truncate, time.Duration.Round}
	roundTime := roundings[rng.IntN(2)]
	roundLatency := roundings[rng.IntN(2)]
	hasDates := rng.IntN(2) == 0
	mapping = stamped + "=time,took=took,unit=us,f=op,in.write=value,out.read=value,outcome=status"
	if rng.IntN(3) > 0 {
		mapping += ",process=client"
	}
	switch rng.IntN(6) {
	case 0:
		slices.Reverse(calls)
	case 1:
		rng.Shuffle(len(calls), func(i, j int) { calls[i], calls[j] = calls[j], calls[i] })
	}
	text = "client,time,took,op,value,status\n"
	for _, c := range calls {
		since := map[string]time.Duration{"invoke": c.call, "return": c.ret}[stamped]
		at := time.Unix(1_798_797_600, 0).UTC().Add(roundTime(since, tick))
		stamp := fmt.Sprint(at.UnixMicro())
		if hasDates {
			stamp = at.Format(time.RFC3339Nano)
		}
		took := roundLatency(c.ret-c.call, min(tick/10, time.Millisecond)).Microseconds()
		op := map[bool]string{true: "write", false: "read"}[c.isPut]
		status := map[bool]string{true: "timeout", false: "ok"}[c.timedOut]
		text += fmt.Sprintf("%d,%s,%d,%s,%d,%s\n", c.client, stamp, took, op, c.value, status)
	}
	return text, mapping
}

func TestSimulatedLogsWithCoarseTimes(t *testing.T) {
	effort.Slow(t)
	ticks := []time.Duration{time.Millisecond, 10 * time.Millisecond, 250 * time.Millisecond, time.Second, time.Minute}
	logs := effort.Cases(100, 2000)
	for _, c := range []struct {
		lag        float64 // in ticks
		minPercent int     // of the logs that must be violations
	}{{0, 0}, {0.5, 40}, {2, 95}} {
		caught := 0
		for seed := range logs {
			rng := rand.New(rand.NewPCG(uint64(seed), 0))
			tick := ticks[seed%len(ticks)]
			text, mapping := coarseLog(rng, registerCalls(rng, tick, time.Duration(c.lag*float64(tick))), tick)
			o := initially("0")
			o.Model = "register"
			o.Map = mapping
			r, err := checkFileAllowing(t.Context(), tableFile(t, text), o)
			switch {
			case err == nil && r.Kind == spec.Violation && c.lag > 0:
				caught++
			case err != nil, r.Kind != spec.Consistent, !strings.Contains(fmt.Sprint(r.Report.Verdict.Warnings()), coarseWarning):
				t.Fatalf("lag %v, seed %d: got %v, %v with %s for\n%s", c.lag, seed, r, err, mapping, text)
			}
		}
		t.Logf("reads that lag by %v ticks: %d of %d logs are violations", c.lag, caught, logs)
		if 100*caught < c.minPercent*logs {
			t.Errorf("want at least %d%%", c.minPercent)
		}
	}
}
