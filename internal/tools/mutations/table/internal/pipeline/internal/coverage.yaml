- rule: A pass is incomplete if the search for a change was cut short.
  file: remarks.go
  old: 'if isCut && !slices'
  new: 'if false && isCut && !slices'
  test: TestAnInterruptedProbeStopsAndMakesNoPassComplete
