package scope

// This file measures the stale reads of the whole history, once for each Case. The title of a stale read, the count
// in an Extent and the HTML report all use this measurement, so that their figures agree.

import (
	"context"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/internal/measure"
	"pinyon/engine/history"
)

// maxMeasured is the number of operations above which the reads are not measured. The measurement of one key cannot be
// interrupted, and at this size it takes about a second.
const maxMeasured = 2_000_000

// Measurement says how stale the reads of the whole history were.
type Measurement struct {
	Ages []consistency.Age // by position in the Subject's View; nil if the reads were not measured
	// Forbidden has the reads that are staler than the level allows. Without Ages, their hints may show that.
	Forbidden []int32
	// Complete says that no other read could be shown to be staler than that, if one knew which write it saw.
	Complete bool

	log *Log // if Forbidden comes from the hints
}

// SightOf says whether the read x was measured.
func (m *Measurement) SightOf(x int32) measure.Sight {
	switch {
	case m.Ages != nil:
		return m.Ages[x].Sight
	case m.log == nil || !m.log.isCompletedRead(x):
		return measure.NoRead
	case m.log.Places(x):
		return measure.Measured
	}
	return measure.Unsettled
}

// ForbidsStaleReads reports whether the level is at least linearizable.
func (c *Case) ForbidsStaleReads() bool {
	// A copy of a built-in level may have kept its name, and got a validity that allows old states.
	return consistency.Implies(c.Level.Name, "linearizable") && !c.Level.Validity.OldStates
}

// MeasureReads measures the reads if the level limits how stale they may be. Otherwise the result has no ages.
func (c *Case) MeasureReads() *Measurement {
	if c.reads != nil {
		return c.reads
	}
	c.reads = &Measurement{}
	v := c.Subject.View
	if c.Finds != nil || v.NoRealTime() || v.N > maxMeasured || !c.MayCopy() {
		return c.reads
	}
	ctx := context.Background()
	if v.N > BriefPass {
		ctx = c.Budget.Context()
	}
	// After an error there are no ages. The usual error says that the objects are not like registers.
	options := consistency.Options{Oracles: c.Oracles}
	allowed := history.Lag{Time: -1, Versions: 0}
	if bound, _ := c.Level.StalenessBound(); bound != nil {
		allowed = *bound
		c.reads.Ages, _ = consistency.ReadAges(ctx, c.Subject, options)
	} else if c.ForbidsStaleReads() {
		c.reads.Ages, c.reads.Complete, _ = consistency.LinearizableAges(ctx, c.Subject, options)
	}
	for x, age := range c.reads.Ages {
		lag := history.Lag{Time: time.Duration(age.Time), Versions: int64(age.Versions)}
		if age.Versions > 0 && lag.Exceeds(allowed) {
			c.reads.Forbidden = append(c.reads.Forbidden, int32(x))
		}
	}
	if c.reads.Ages == nil && c.Log() != nil {
		c.reads.log = c.Log()
		c.reads.Forbidden, c.reads.Complete = c.lateReads()
	}
	return c.reads
}
