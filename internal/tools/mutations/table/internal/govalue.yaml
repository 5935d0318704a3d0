- rule: The copy of a slice keeps its capacity.
  file: clone.go
  old: 'if keepsCapacity {'
  new: 'if false {'
  test: TestCloneKeepsCapacity

- rule: States that differ in a capacity are different.
  file: key.go
  old: 'v.Kind() == reflect.Slice && !k.byContent'
  new: 'false'
  test: TestKeysTellValuesApart

- rule: Results that are NaN are equal.
  file: key.go
  old: 'k.byContent && math.IsNaN(f)'
  new: 'false'
  test: TestEqual

- rule: An append to spare capacity modifies a state.
  file: fingerprint.go
  old: 'count = s.capacity'
  new: '_ = s'
  test: TestFingerprintNoticesChanges

- rule: Two appends to one slice give two next states.
  file: branches.go
  old: 'return apart'
  new: 'return results'
  test: TestBranches

- rule: A step that depends on a capacity keeps its own results.
  file: branches.go
  old: ' && slices.ContainsFunc(sharers, isInBoth)'
  new: ' && (slices.ContainsFunc(sharers, isInBoth) || true)'
  test: TestBranches
