- rule: A violation counts only if its strategy can prove one.
  file: plan.go
  old: '&& s.Proves&Violation != 0'
  new: ''
  test: TestLoop

- rule: A pass counts only if its strategy can prove one.
  file: plan.go
  old: ' || s.Proves&Pass == 0'
  new: ''
  test: TestLoop

- rule: A pass counts only if its witness holds.
  file: plan.go
  old: 'err = p.Confirm(o)'
  new: 'err = nil'
  test: TestLoop

- rule: No strategy is asked after a final one.
  file: plan.go
  old: 'if strategy.Final {'
  new: 'if false {'
  test: TestLoop

- rule: The order step runs before any strategy that relies on it.
  file: plan.go
  old: 'if l.applies(orderStep) {'
  new: 'if false {'
  test: TestLoop

- rule: A panic in a guessed order only ends the guess.
  file: strategy.go
  old: 'return s.Guesses || s.Proves == Violation'
  new: 'return s.Proves == Violation'
  test: TestPanicOutsideHardOrderEndsOnlyItsStrategy
  package: consistency
