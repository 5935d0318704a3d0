package runstats

// This file charges outages to faults, and measures how long the recovery from each fault took. No moment of an outage
// is charged to two faults, so a harmless fault does not look harmful because it happened during another's outage.

import (
	"cmp"
	"slices"
	"time"

	"pinyon/consistency/report"
)

const (
	// lead is how long before a fault its outage may seem to begin, since the first operations that it hits were
	// called before it.
	lead = int64(100 * time.Millisecond)
	// simultaneous is how long after the beginning of an outage a fault may begin, and still count as in place by then.
	// That beginning is rounded down to a slot, and may be the call of an operation that was under way.
	simultaneous = 2 * slotTime
	// aftermath is how long after its end a fault is still blamed for a new outage, as when a node that rejoins forces
	// an election.
	aftermath = int64(time.Second)
)

// measureFaults fills in what each fault did. The faults are sorted by From, and the run has lasted until now.
func measureFaults(faults []report.FaultImpact, all outages, now int64) {
	for _, o := range all.writes {
		charge(faults, o, func(f *report.FaultImpact, length int64) { f.WritesUnavailable += length })
	}
	for _, o := range all.reads {
		charge(faults, o, func(f *report.FaultImpact, length int64) { f.ReadsUnavailable += length })
	}
	ofStore := slices.Concat(all.writes, all.reads)
	ofStoreAndNodes := slices.Concat(ofStore, all.nodes)
	for i := range faults {
		f := &faults[i]
		beganEarlier := func(o outage) bool { return o.from < f.From-lead && f.From < o.to }
		f.Overlapped = slices.ContainsFunc(ofStore, beganEarlier)
		quietUntil := now // from the end of f until then, no fault is in place
		for j, other := range faults {
			if j == i {
				continue
			}
			if other.From < f.To && f.From < other.To {
				f.Overlapped = true
			}
			if other.To > f.To {
				quietUntil = min(quietUntil, other.From)
			}
		}
		if quietUntil > f.To {
			f.Recovery, f.Recovered = recovery(*f, quietUntil, ofStoreAndNodes)
		}
	}
}

// charge divides an outage among faults, and calls add for each share. The outage belongs to the fault with which it
// began. It passes to a later fault only if that begins after the end of the one to which it belongs.
func charge(faults []report.FaultImpact, o outage, add func(f *report.FaultImpact, length int64)) {
	owner := causeAt(faults, o.from)
	// If the store never served again, the later faults only hit a store that was broken already.
	if owner != nil && o.servedAgain == never {
		add(owner, o.to-o.from)
		return
	}
	since := o.from
	for i := range faults {
		f := &faults[i]
		if f == owner || f.From <= since || f.From >= o.to || owner != nil && f.From < owner.To {
			continue
		}
		if owner != nil {
			add(owner, f.From-since)
		}
		owner = f
		since = f.From
	}
	if owner != nil {
		add(owner, o.to-since)
	}
}

// causeAt returns the fault to blame for an outage that begins at a given time. That is the latest to begin of those
// in place. If none is in place, it is the next to begin within the lead, or else the latest to end, if its aftermath
// is not over. It returns nil if there is none.
func causeAt(faults []report.FaultImpact, at int64) *report.FaultImpact {
	var upcoming, ended *report.FaultImpact
	for i := len(faults) - 1; i >= 0; i-- {
		f := &faults[i]
		switch {
		case at < f.From-lead || at > f.To+aftermath:
		case at+simultaneous <= f.From:
			upcoming = f // the loop goes back in time, so the earliest remains
		case at <= f.To:
			return f
		case ended == nil || f.To > ended.To:
			ended = f
		}
	}
	return cmp.Or(upcoming, ended)
}

// recovery returns the time from the end of a fault to the end of the last outage that began by the end of its
// aftermath. Unless that outage never ended, it considers only the time before quietUntil. complete says that
// service had resumed by then.
func recovery(f report.FaultImpact, quietUntil int64, all []outage) (length int64, complete bool) {
	complete = true
	for _, o := range all {
		if o.servedAgain <= f.To || o.from > min(f.To+aftermath, quietUntil-lead) && o.from > f.To {
			continue
		}
		end := min(o.to, quietUntil)
		if o.servedAgain == never {
			end = o.to
		}
		length = max(length, end-f.To)
		complete = complete && o.servedAgain <= quietUntil
	}
	return length - length%slotTime, complete // the timeline is no more precise
}
