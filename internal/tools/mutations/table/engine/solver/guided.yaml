- rule: A dropped state is computed again by the steps that led to it.
  file: states.go
  old: 'number = next'
  new: '_ = next'
  test: TestDroppedStatesComeBack
