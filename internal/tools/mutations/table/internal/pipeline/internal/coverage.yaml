- rule: "Vacuous: a pending write that was seen took effect."
  file: effects.go
  old: '!legal || changes && v.Read == nil'
  new: 'legal && changes && v.Read == nil'
  test: TestCheckSaysThatNoWriteTookEffect

- rule: A pass under a bound or a clock error that tests nothing is incomplete.
  file: remarks.go
  old: 'slices.Concat(p.warnOfBounds(), p.warnOfClockError())...'
  new: ''
  test: TestRemarksOnAPassThatTestedLittle

- rule: A pass in which no call changed anything is incomplete.
  file: remarks.go
  old: 'if c.mayShow {'
  new: 'if c.mayShow || !remark.NoWrites.In(v.Remarks) {'
  test: TestRemarksOnAPassThatTestedLittle

- rule: A pass is incomplete if the search for a change was cut short.
  file: remarks.go
  old: 'if isCut && !slices'
  new: 'if false && isCut && !slices'
  test: TestAnInterruptedProbeStopsAndMakesNoPassComplete
