package faultnet

// This file names the kinds of fault and answers questions about them, so that whoever plans or applies a fault need
// not list them. The answers come from the definitions in package faultkind.

import (
	"slices"
	"strings"

	"pinyon/internal/faultkind"
)

// Kind names a fault. Kinds lists them all, including any that have no constant here.
type Kind string

// The faults of a link are rules of its proxy (see Rule). Those of a node are
// done to its process by whoever runs it, and stand here because schedules name
// them: Kill ends it at once and starts it again on the same data when the step
// ends, Pause stops it (SIGSTOP) for as long, Clock shifts its clock. Power is Kill
// that also discards what the node has written but not synced. Command is a fault that
// the user's own commands start and stop; its step has a name, and no links or nodes.
const (
	Pass     Kind = "pass"
	Delay    Kind = "delay"
	Drop     Kind = "drop"
	Stall    Kind = "stall"
	Reset    Kind = "reset"
	Refuse   Kind = "refuse"
	Throttle Kind = "throttle"

	Kill  Kind = "kill"
	Pause Kind = "pause"
	Clock Kind = "clock"
	Power Kind = "power"

	Command Kind = "command"
)

// These faults hit single packets of a link, each with the rule's Probability. A TCP proxy does not see packets, so
// they need the private network of package harness.
const (
	Loss      Kind = "loss"      // the packet is dropped
	Duplicate Kind = "duplicate" // the packet arrives twice
	Reorder   Kind = "reorder"   // the packet waits for the rule's Delay, so that later ones overtake it
)

// SlowConnection is like Delay, but hits only one of the TCP connections that each of its links has in use. It needs
// the private network too.
const SlowConnection Kind = "slow-connection"

// These faults do to a node what an operator would do.
const (
	Action  Kind = "action"  // the store performs the maintenance action that the step names, such as a compaction
	Replace Kind = "replace" // the node is removed from the cluster, loses its data, and joins again when the step ends
	Upgrade Kind = "upgrade" // like Kill, but the node starts again with the run's next server program
)

// These faults are Kill, with damage to one of the node's files while it is down.
const (
	FlipBit    Kind = "flip-bit"
	Truncate   Kind = "truncate"
	DeleteFile Kind = "delete-file"
	RollBack   Kind = "roll-back" // the file gets the contents that it had earlier in the run
)

// These faults are Power, except that a part of the unsynced writes survives.
const (
	TornPower      Kind = "torn-power"      // writes are torn at the boundaries of sectors
	ReorderedPower Kind = "reordered-power" // later writes survive although earlier ones are lost
)

// These faults hit the system calls of a running node on its data directory. A slow call takes the step's Delay longer.
// A failed call returns EIO; a node that has seen one is started again when the step ends, if it has exited.
const (
	SlowWrite  Kind = "slow-write"
	SlowFsync  Kind = "slow-fsync"
	WriteError Kind = "write-error"
	FsyncError Kind = "fsync-error"
)

// definition returns the zero value for Pass and for an unknown kind.
func (k Kind) definition() faultkind.Definition { return faultkind.Lookup(string(k)) }

// in reports whether k belongs to one of the classes.
func (k Kind) in(classes ...faultkind.Class) bool {
	return slices.Contains(classes, k.definition().Class)
}

// takes reports whether an optional field applies to the steps of this kind.
func (k Kind) takes(field faultkind.Fields) bool { return k.definition().Takes.Has(field) }

// kindsWhere lists the kinds that match, in the order of their definitions.
func kindsWhere(matches func(Kind) bool) (kinds []Kind) {
	for _, d := range faultkind.Table {
		if matches(Kind(d.Name)) {
			kinds = append(kinds, Kind(d.Name))
		}
	}
	return kinds
}

// linkKinds are the kinds that a Rule may have.
var linkKinds = append([]Kind{Pass}, kindsWhere(Kind.OnLinks)...)

// Kinds lists every kind of fault, except Command.
func Kinds() []Kind { return slices.Concat(kindsWhere(Kind.OnLinks), kindsWhere(Kind.OnNodes)) }

// OnLinks tells whether k is a fault of links (and no healthy state).
func (k Kind) OnLinks() bool { return k.in(faultkind.Link, faultkind.Packets) }

// OnPackets reports whether k is a fault of single packets, which the proxies cannot apply.
func (k Kind) OnPackets() bool { return k.in(faultkind.Packets) }

// OnNodes tells whether k is a fault of nodes.
func (k Kind) OnNodes() bool { return k.definition().Name != "" && !k.OnLinks() && k != Command }

// StopsNode reports whether a fault of this kind kills its nodes, and starts them again when its step ends.
func (k Kind) StopsNode() bool { return k.definition().Class.Restarts() }

// CutsPower reports whether k is a power failure, in which writes that were not synced may be lost.
func (k Kind) CutsPower() bool { return k.in(faultkind.Power) }

// DamagesFile reports whether a fault of this kind changes a file of a stopped node.
func (k Kind) DamagesFile() bool { return k.in(faultkind.Damage) }

// failsDisk reports whether a fault of this kind makes system calls of a running node fail.
func (k Kind) failsDisk() bool { return k.in(faultkind.FailedCalls) }

// MayDisable reports whether a correct node may stop, or refuse to start, after a fault of this kind. Planned
// schedules confine all such faults to one minority of the nodes.
func (k Kind) MayDisable() bool { return k.DamagesFile() || k.failsDisk() }

// NeedsDisk reports whether a fault of this kind needs the node's data directory to be a simulated disk.
func (k Kind) NeedsDisk() bool { return k.definition().Needs == faultkind.SimulatedDisk }

func joinKinds(kinds []Kind) string {
	return strings.Join(mapped(kinds, func(k Kind) string { return string(k) }), ", ")
}
