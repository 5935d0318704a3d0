// Package faultsupport decides, before any node starts, which faults a run can have. From one description of the store
// and the machine (Abilities), it refuses a schedule that cannot be carried out or would test nothing, says what the
// profile chaos must leave out, and lists the kinds of fault that the profile swarm may draw.
//
// What each kind of fault needs is part of its definition, in package faultkind. Start with Abilities.Check.
package faultsupport
