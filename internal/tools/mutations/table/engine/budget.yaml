- rule: A heap that was full stops no later work.
  file: budget.go
  old: 'b.alarmsAtStart = b.shared.heap.clearAlarm()'
  new: '_ = b.shared.heap.clearAlarm()'
  test: TestFullHeapStopsOnlyCurrentWork

- rule: A full heap stops the work that runs.
  file: heap.go
  old: 'h.alarms.Add(1)'
  new: 'h.alarms.Add(0)'
  test: TestFullHeapStopsOnlyCurrentWork

- rule: Garbage is collected before the heap counts as full.
  file: heap.go
  old: 'if wasCrowded && inUse > h.fullAbove || allocatedBytes()'
  new: 'if !wasCrowded && allocatedBytes()'
  test: TestGarbageStopsNothing
