package observer

// This file counts the moments of a store's claim: the lines of its log that mark a delicate event, such as the receipt
// of a snapshot. A sweep reports those that none of its runs has reached.

import (
	"io"
	"maps"
	"regexp"

	"pinyon/harness/internal/nodelog"
)

// momentCounter counts matching lines in the logs of all nodes.
type momentCounter struct {
	patterns []*regexp.Regexp
	logs     []*nodelog.Follower
	counts   map[string]int // by the text of a pattern
}

// newMomentCounter counts from now on, since no fault can hit what the nodes did before the load.
func newMomentCounter(logs map[string]*nodelog.Log, patterns []*regexp.Regexp) *momentCounter {
	c := &momentCounter{counts: map[string]int{}}
	for _, pattern := range patterns {
		if _, listedTwice := c.counts[pattern.String()]; !listedTwice {
			c.counts[pattern.String()] = 0
			c.patterns = append(c.patterns, pattern)
		}
	}
	if len(patterns) > 0 {
		for _, log := range logs {
			c.logs = append(c.logs, log.Follow(io.SeekEnd))
		}
	}
	return c
}

// scan reads the lines that are new.
func (c *momentCounter) scan() {
	for _, log := range c.logs {
		log.Poll(func(line []byte) {
			for _, pattern := range c.patterns {
				if pattern.Match(line) {
					c.counts[pattern.String()]++
				}
			}
		})
	}
}

// Moments returns, for the text of each of Settings.Moments, how many lines have matched so far.
func (o *Observer) Moments() map[string]int {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.moments.scan()
	return maps.Clone(o.moments.counts)
}
