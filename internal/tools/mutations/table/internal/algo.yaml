- rule: A count that is looked for near the last one is looked for below it, too.
  file: algo.go
  old: 'low > 0 && sorted[low-1] >= t'
  new: 'false'
  test: TestCountLess

- rule: The sum of a prefix leaves nothing out.
  file: fenwick.go
  old: 'for ; i < len(s); i |= i + 1 {'
  new: 'for ; i < len(s)-1; i |= i + 1 {'
  test: TestFenwick

- rule: Of several changes the one that is over first comes next.
  file: heap.go
  old: 'a.Key < b.Key'
  new: 'a.Key > b.Key'
  test: TestMembersPathEqualsSearch
  package: engine/solver/paths
  args: [-fuzz.n=2000]

- rule: Every item is put on its list.
  file: lists.go
  old: 'b.Add(k, int32(i))'
  new: 'b.Add(k, 0*int32(i))'
  test: TestLists

- rule: A path may end where it began.
  file: path.go
  old: 'if y == to && found == 0 {'
  new: 'if y == to && y != from && found == 0 {'
  test: TestShortestPath
