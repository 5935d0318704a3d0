package usage

// This file measures one check, for the programs that print its cost as "pinyon bench --one" does.

import (
	"runtime"
	"runtime/debug"
	"slices"
	"time"
)

// Cost is the verdict of a check, and what it took to get there from operations in memory.
type Cost struct {
	Verdict string  `json:"verdict"` // consistent, violation, or unknown: the time was up
	CPU     float64 `json:"cpu_s"`
	Wall    float64 `json:"wall_s"`
	PeakMB  float64 `json:"peak_mb"` // most resident memory of the process while it checked
	BaseMB  float64 `json:"base_mb"` // resident memory before
}

// PorcupineVerdicts translates the results of Porcupine's API to the verdicts of a Cost.
var PorcupineVerdicts = map[string]string{"Ok": "consistent", "Illegal": "violation", "Unknown": "unknown"}

// Measure runs a check. It first collects garbage, so that the check does not pay for earlier work.
func Measure(check func() (verdict string)) Cost {
	runtime.GC()
	debug.FreeOSMemory()
	c := Cost{BaseMB: ResetPeak()}
	startCPU := CPU()
	start := time.Now()
	c.Verdict = check()
	c.CPU = (CPU() - startCPU).Seconds()
	c.Wall = time.Since(start).Seconds()
	c.PeakMB = Peak()
	return c
}

// Median returns the median of some measurements, or 0 if there are none. It sorts them in place.
func Median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}
