package porcupine

// This file is the first step of a check. It validates the user's history, turns a history of events into
// one of operations, and splits it into partitions by the model's Partition or PartitionEvent function. A
// malformed history causes a panic, because Porcupine's API has no errors.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// A partition is the history of one object, and the result of its check.
type partition struct {
	// ops are the operations. If they were made from events, their times are indexes into the
	// partition's events.
	ops []Operation
	// globalPosition maps such an index to the event's position in the whole history, so that a report
	// can draw all partitions on one time axis. It is nil if the times in ops are global already.
	globalPosition []int64

	// oracles has Model.Order, if that is set, and engine is the engine's option of that name.
	oracles []order.Oracle
	engine  string
	// isOrdered says that Model.Order puts some operation before another.
	isOrdered bool

	// needsCopies says that a step has modified its state, so that the partition was decided on copies of the states.
	needsCopies bool

	result spec.Part
	// remarks are those of the engine's verdict. They are kept only if the model asks more than Porcupine's can.
	remarks spec.Remarks
	// longest is the longest legal order that the call-order search found, as indexes into ops. The engine calls it
	// Deepest. It is only meaningful if there is no legal order of all operations.
	longest []int32
}

// interval returns when operation i of p was called and returned, on the axis that all partitions share.
func (p *partition) interval(i int) (call, ret int64) {
	op := &p.ops[i]
	if p.globalPosition != nil {
		return p.globalPosition[op.Call], p.globalPosition[op.Return]
	}
	return op.Call, op.Return
}

// panicf reports a mistake of the user's, or a check that cannot return a verdict.
func panicf(format string, args ...any) { panic("porcupine: " + fmt.Sprintf(format, args...)) }

// splitOperations returns the partitions of a history of operations. It validates the whole history
// first, so that a message gives the index that the caller knows. It then validates each partition,
// because the model's Partition function may have changed the operations.
func splitOperations(m Model, history []Operation) (parts []partition) {
	validate(history, "")
	if m.Partition == nil {
		return []partition{{ops: slices.Clone(history)}}
	}
	groups := m.Partition(history)
	parts = make([]partition, len(groups)) // a partition is large, so append would copy much
	for i, ops := range groups {
		if slices.ContainsFunc(ops, returnsBeforeCall) { // spares valid partitions the formatting of their names
			validate(ops, partitionName(i)+": ")
		}
		parts[i].ops = slices.Clone(ops)
	}
	return parts
}

func partitionName(i int) string { return fmt.Sprint("partition ", i) }

func returnsBeforeCall(op Operation) bool { return op.Return < op.Call }

// validate panics if an operation returns before its call. The message begins with prefix.
func validate(ops []Operation, prefix string) {
	for i, op := range ops {
		if returnsBeforeCall(op) {
			panicf("%soperation %d (client %d, %.200s) returns at %d, before its call at %d; "+
				"if it never returned, set Return to math.MaxInt64",
				prefix, i, op.ClientId, plainText(op.Input), op.Return, op.Call)
		}
	}
}

// splitEvents returns the partitions of a history of events, with the events paired into operations.
func splitEvents(m Model, history []Event) (parts []partition) {
	if m.PendingExpires != 0 {
		panicf("PendingExpires needs times, which events lack; use CheckOperations, or leave the field out")
	}
	allOps, indexByID := pairEvents(history, "")
	if m.PartitionEvent == nil {
		return []partition{{ops: allOps}}
	}
	for i, events := range m.PartitionEvent(history) {
		var p partition
		p.ops, _ = pairEvents(events, partitionName(i)+": ")
		// Find each event in the whole history by its Id. PartitionEvent may have reordered events or
		// invented Ids, and its order is the one that is checked, so the positions must keep increasing.
		position := int64(-1)
		for _, e := range events {
			position++
			if index, ok := indexByID[e.Id]; ok && e.Kind == CallEvent {
				position = max(position, allOps[index].Call)
			} else if ok {
				position = max(position, allOps[index].Return)
			}
			p.globalPosition = append(p.globalPosition, position)
		}
		parts = append(parts, p)
	}
	return parts
}

// pairEvents joins each call with the return that has the same Id. The times of the operations are
// indexes into events, and indexByID maps an Id to its index in ops. If the events do not pair up, it
// panics with a message that begins with prefix.
func pairEvents(events []Event, prefix string) (ops []Operation, indexByID map[int]int) {
	const notReturned = -1 // the Return of an operation whose return has not been seen yet
	reject := func(i int, problem string, args ...any) {
		e := events[i]
		panicf("%sevent %d (Id %d, client %d, %.200s) %s",
			prefix, i, e.Id, e.ClientId, plainText(e.Value), fmt.Sprintf(problem, args...))
	}
	ops = make([]Operation, 0, len(events)/2)
	indexByID = make(map[int]int, len(events)/2)
	for i, e := range events {
		index, called := indexByID[e.Id]
		switch {
		case e.Kind == CallEvent && called:
			reject(i, "reuses the Id of event %d; each operation needs its own", ops[index].Call)
		case e.Kind == CallEvent:
			indexByID[e.Id] = len(ops)
			ops = append(ops, Operation{
				ClientId: e.ClientId, Input: e.Value, Call: int64(i), Return: notReturned, Metadata: e.Metadata,
			})
		case !called:
			laterCall := slices.IndexFunc(events, func(c Event) bool { return c.Id == e.Id && c.Kind == CallEvent })
			if laterCall >= 0 {
				reject(i, "returns before its call, event %d", laterCall)
			}
			reject(i, "is a return without a call")
		case ops[index].Return != notReturned:
			reject(i, "is a second return, after event %d", ops[index].Return)
		default:
			ops[index].Output = e.Value
			ops[index].Return = int64(i)
			if e.Metadata != nil {
				ops[index].Metadata = e.Metadata
			}
		}
	}
	for _, op := range ops {
		if op.Return == notReturned {
			reject(int(op.Call), "is a call without a return; append one whose output the model accepts as unknown")
		}
	}
	return ops, indexByID
}
