- rule: Causal memory implies PRAM only without compare-and-sets.
  file: chart.go
  old: '{"causal-memory", "pram", BlindOnly},'
  new: '{"causal-memory", "pram", Stronger},'
  test: TestHierarchyOnLitmus
  package: consistency

- rule: Prefix-linearizable is prefix-sequential only without compare-and-sets.
  file: chart.go
  old: '{"prefix-sequential", "prefix-linearizable", BlindSame},'
  new: '{"prefix-sequential", "prefix-linearizable", Same},'
  test: TestHierarchy
  package: consistency
  args: [-hierarchy.n=3000, -hierarchy.engine=0]

- rule: A greater bound in time allows more, not less.
  file: chart.go
  old: '{"bounded-staleness:t=T", "bounded-staleness:t=T+", Stronger},'
  new: '{"bounded-staleness:t=T+", "bounded-staleness:t=T", Stronger},'
  test: TestHierarchy
  package: consistency
  args: [-hierarchy.n=3000, -hierarchy.engine=0]

- rule: Sequential is all four guarantees under one order, not three.
  file: chart.go
  old: '{"sequential", allGuaranteesName, Same},'
  new: '{"sequential", guaranteesName + "read-your-writes+monotonic-reads+monotonic-writes", Same},'
  test: TestHierarchy
  package: consistency
  args: [-hierarchy.n=3000, -hierarchy.engine=0]

- rule: Monotonic writes cross keys.
  file: chart.go
  old: 'neverCrosses = []string{'
  new: 'neverCrosses = []string{"monotonic-writes", '
  test: TestLocalityFiles
  package: consistency
  args: [-locality.n=1000, -locality.engine=0]
