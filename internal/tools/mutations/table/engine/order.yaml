- rule: The reads of a listing come in any order.
  file: clocks.go
  old: 'k > 0 && v.Siblings(line[k-1], i)'
  new: 'false && v.Siblings(line[k-1], i)'
  test: TestScansAndListingsOfKV
  package: internal/pipeline/proof

- rule: Real time is exact on one node.
  file: clocks.go
  old: 'times.Exact()'
  new: 'times'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Exact order on one node is limited to that node.
  file: clocks.go
  old: 'product(s.Within, v.Node)'
  new: 's.Within'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Clock errors by node forbid splitting by key.
  file: clocks.go
  old: 'CrossKey: !s.PerKey}'
  new: 'CrossKey: false}'
  test: TestClockErrorsByNodeJoinKeys
  package: consistency

- rule: An operation without an answer precedes nothing in its session.
  file: clocks.go
  old: "\t\t\tcase v.Info[i]:"
  new: "\t\t\tcase false:"
  test: TestSessionOfUnanswered

- rule: The call of a read is moved back by the bound.
  file: clocks.go
  old: 'back, _ = s.Early(i)'
  new: 'back = 0'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The call of a read is moved back along the lines.
  file: clocks.go
  old: 'c.In[i] = min(c.In[i], early[i])'
  new: 'c.In[i] = min(c.In[i], c.In[i])'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Of the returns before a moved call the last line counts.
  file: clocks.go
  old: 'last[k] = max(last[k], last[k-1])'
  new: 'last[k] = max(last[k], last[k])'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Times do not overflow.
  file: clocks.go
  old: 'if (c > a) != (b > 0) && b != 0 {'
  new: 'if false {'
  test: TestTimesSaturate

- rule: A function that is not stated to be transitive is asked about all pairs.
  file: comparison_pairs.go
  old: 'return c.isRepeated || c.agreesOnAllPairs()'
  new: 'return c.agreesWithSample()'
  test: TestComparisonKeepsASingleException

- rule: The answers for a pair must be opposite.
  file: comparison.go
  old: ' && reverse == o.reversed()'
  new: ''
  test: TestComparisonRefusesAFaultyFunction

- rule: The order of a key needs no other key.
  file: comparison.go
  old: '!d.addEdgesWithinKeys()'
  new: 'false'
  test: TestComparisonOrdersEachKeyByItself

- rule: A pending operation is in no chain.
  file: comparison_chains.go
  old: '!d.view.Info[op] && !c.insertIntoChain(op)'
  new: '!c.insertIntoChain(op)'
  test: TestComparisonLeadsThroughNoPendingOperation

- rule: An operation joins only a chain that has a place for it.
  file: comparison_chains.go
  old: 'fits = answer.isHard()'
  new: 'fits = true'
  test: TestComparisonEqualsAllPairs

- rule: A clock must have no pair beyond the function's.
  file: comparison_clock.go
  old: 'return outsBelow[in[op]] != in[op]'
  new: 'return false'
  test: TestComparisonEqualsAllPairs

- rule: A chain only takes an operation that its last one precedes.
  file: cover.go
  old: 'g.Precedes(chain[len(chain)-1], x)'
  new: 'g.Precedes(chain[0], x)'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: A batch runs in the order of pos.
  file: dependencies.go
  old: 'd.h.Pos[a] < d.h.Pos[b]'
  new: 'd.h.Pos[a] > d.h.Pos[b]'
  test: TestEPaxosOrdersEqualTheReference
  package: oracles

- rule: EPaxos Revisited does not order two reads.
  file: dependencies.go
  old: 'd.h.Reads[a] && d.h.Reads[b]'
  new: 'false'
  test: TestRevisitedOrdersNoTwoReads

- rule: Inside a component of dependencies a lower seq comes first.
  file: dependencies.go
  old: "\t\treturn d.h.Seq[a] < d.h.Seq[b]\n\t}\n"
  new: "\t\treturn d.h.Seq[a] <= d.h.Seq[b]\n\t}\n"
  test: TestDependencies

- rule: Where an operation without hints may lie between, only a greater seq follows.
  file: dependencies.go
  old: '(!d.open[d.comp[a]] || d.h.Seq[a] < d.h.Seq[b])'
  new: '(!d.open[d.comp[a]] || true)'
  test: TestDependencies

- rule: What may depend on an operation without hints passes that on.
  file: dependencies.go
  old: 'out[c] = out[c] || out[comp[s]]'
  new: '_ = s'
  test: TestDependencies

- rule: An instance that no recorded operation has may be one without hints.
  file: dependencies.go
  old: 'return uint64(to-from) < uint64(known)+1'
  new: 'return uint64(to-from) < uint64(known)'
  test: TestDependencies

- rule: An operation that was invoked later is no dependency.
  file: dependencies.go
  old: '!times.ByNode() && call > add('
  new: 'times.ByNode() && call > add('
  test: TestDependencies

- rule: An operation depends on what its dependencies reach, not beyond.
  file: dependencies.go
  old: 'awaited[q].first+int32(k)-1'
  new: 'awaited[q].first+int32(min(k, len(awaited[q].insts)-1))'
  test: TestDependencies

- rule: Groups of operations do not depend on each other.
  file: dependencies.go
  old: '!d.h.Has[b] || d.group(a) != d.group(b) {'
  new: '!d.h.Has[b] {'
  test: TestDependencies

- rule: An operation depends on the last instance that it names, too.
  file: dependencies.go
  old: 'beyond := add(known[q], 1);'
  new: 'beyond := add(known[q], 0);'
  test: TestIndexes

- rule: A missing first instance is a gap.
  file: dependencies.go
  old: 'inst > lastBeforeGap[q]+1'
  new: 'inst > insts[0] && inst > lastBeforeGap[q]+1'
  test: TestEPaxosMayDependOnAnUnrecordedFirstInstance
  package: internal/pipeline

- rule: The hints of a pending operation do not order two completed ones.
  file: dependencies.go
  old: 'h.Has[op] = false'
  new: 'h.Has[op] = true'
  test: TestDependenciesWithPendingHints

- rule: A batch is one node of the graph.
  file: dependencies_batches.go
  old: 'batch[(k+1)%len(batch)]'
  new: 'batch[k]'
  test: TestEPaxosOrdersEqualTheReference
  package: oracles

- rule: An instance that a dependency names holds a write.
  file: dependencies_batches.go
  old: 'b.reads[op] = !named'
  new: 'b.reads[op] = true'
  test: TestEPaxosOrdersEqualTheReference
  package: oracles

- rule: The hints of one pending operation do not order another.
  file: dependencies_pending.go
  old: 'if !thirdIsPending ||'
  new: 'if true || !thirdIsPending ||'
  test: TestDependenciesWithPendingHints

- rule: An order must follow the stages of a dependency graph.
  file: dependencies_stages.go
  old: 's.out[op] < latest {'
  new: 's.out[op] < latest-2 {'
  test: TestStagesCoverTheGraph

- rule: It must keep each batch in order.
  file: dependencies_stages.go
  old: 'd.h.Pos[b] < d.h.Pos[a] {'
  new: 'd.h.Pos[b] < d.h.Pos[a]-1 {'
  test: TestStagesCoverTheGraph

- rule: A read follows the whole cell of a write that it waits for.
  file: dependencies_stages.go
  old: 'ofCell[d.cell[next]].last)'
  new: 'ofCell[d.cell[next]].first)'
  test: TestStagesCoverTheGraph

- rule: A read precedes the whole cell of a write that waits for it.
  file: dependencies_stages.go
  old: 'ofCell[cell].first)'
  new: 'ofCell[cell].last)'
  test: TestStagesCoverTheGraph

- rule: Clocks that may disagree bound nothing.
  file: forms.go
  old: 'newSuffixes(len(list), must, out)'
  new: 'newSuffixes(len(list), len(clocks), out)'
  test: TestIndexes

- rule: A dominance of some clocks may fail on the others.
  file: forms.go
  old: 'must, spare := len(d.Must), len(d.Clocks)-d.AtLeast'
  new: 'must, spare := len(d.Must), 0*d.AtLeast'
  test: TestIndexes

- rule: At least n of fewer than n never holds.
  file: forms.go
  old: 'lacking >= 0 && '
  new: ''
  test: TestDominanceWithTooFewClocksOrdersNothing

- rule: A vector clock knows an operation when it has its sequence number.
  file: forms.go
  old: 'c.In[i] = known[i][q] + 1'
  new: 'c.In[i] = known[i][q]'
  test: TestVectorClocks

- rule: Dominance wants every clock.
  file: forms.go
  old: 'lacking = 0'
  new: 'lacking = 1'
  test: TestDominance

- rule: Within a component of dependencies the rank decides.
  file: forms.go
  old: 'return c.rank[a] < c.rank[b]'
  new: 'return c.rank[a] <= c.rank[b]'
  test: TestForms

- rule: Between components of dependencies the graph decides.
  file: forms.go
  old: 'pairs = append(pairs, [2]int32{comp[a], comp[b]})'
  new: 'pairs = append(pairs, [2]int32{comp[b], comp[a]})'
  test: TestForms

- rule: An operation waits for those ahead of it in its chain.
  file: frontier.go
  old: 'ch >= 0 && f.Pos[ch] != f.g.pos[x]'
  new: 'ch >= 0 && f.Pos[ch] > f.g.pos[x]'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: An optional operation is dropped for good by one that comes after it.
  file: frontier.go
  old: 'if f.Placed[x] || f.Dropped(x) {'
  new: 'if f.Placed[x] {'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: Going back takes drops back.
  file: frontier.go
  old: 'f.dropped[y]--'
  new: 'f.dropped[y] -= 0'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: What is dropped already is not dropped again.
  file: frontier.go
  old: 'if !f.Placed[y] && !f.Dropped(y) {'
  new: 'if !f.Placed[y] {'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: An operation does not wait for its own end on a clock.
  file: frontier.go
  old: 'range ops[first+1:]'
  new: 'range ops[first:]'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: Going back moves the clocks back.
  file: frontier.go
  old: 'f.first[i][g] = min(f.first[i][g], c.rank[x])'
  new: 'f.first[i][g] = f.first[i][g] + 0*c.rank[x]'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: A cycle has no optional operation.
  file: frontier.go
  old: 'a != x && !f.Placed[a] && !f.g.Optional[a]'
  new: 'a != x && !f.Placed[a]'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: Operations without an answer may come before others.
  file: graph.go
  old: "\tgeneral := b.optionalPrecede()"
  new: "\tgeneral := false"
  test: TestFrontierEqualsClosure

- rule: What must be placed before the operation ahead in the chain is no floor for other chains.
  file: graph.go
  old: "\t\tclear(floor)\n\t\tfor _, x := range chain {"
  new: "\t\tfor _, x := range chain {"
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: No order leads through an optional operation.
  file: graph.go
  old: 'b.isBridge[y] = true'
  new: 'b.isBridge[y], b.starts[x] = true, append(b.starts[x], b.starts[y]...)'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: A clock waits for required operations only.
  file: graph.go
  old: 'if !optional[op] && c.Out[op] != OutNever {'
  new: 'if c.Out[op] != OutNever {'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: The last predecessor is looked for from the end.
  file: index.go
  old: "\tif m := t.search(2*node+1, stretch{mid, here.to}, wanted, may, exact); m >= 0 {\n\t\treturn m\n\t}\n\treturn t.search(2*node, stretch{here.from, mid}, wanted, may, exact)"
  new: "\tif m := t.search(2*node, stretch{here.from, mid}, wanted, may, exact); m >= 0 {\n\t\treturn m\n\t}\n\treturn t.search(2*node+1, stretch{mid, here.to}, wanted, may, exact)"
  test: TestIndexes

- rule: Nothing is looked for only where all that follows is too late on a clock that must agree.
  file: index.go
  old: 'if floor >= end || least[floor] >= in[k] {'
  new: 'if floor >= end || least[floor]+1 >= in[k] {'
  test: TestIndexes

- rule: The bound on a clock is behind the last Out that is low enough.
  file: index.go
  old: 'int(floor)+1, in[k]))'
  new: 'int(floor)+1, in[k])) - 1'
  test: TestIndexes

- rule: What stands before the floor is not found.
  file: index.go
  old: 'if m, ok := at[a]; ok && m >= floor {'
  new: 'if m, ok := at[a]; ok {'
  test: TestIndexes

- rule: Starts are searched from the end of a chain, not by galloping from its front.
  file: index.go
  old: "\t\treturn lastOf(floor, int32(len(list)), func(m int32) bool { return list[m] != x && rel.Precedes(list[m], x) })\n"
  new: "\t\tm := floor\n\t\tfor int(m) < len(list) && list[m] != x && rel.Precedes(list[m], x) {\n\t\t\tm++\n\t\t}\n\t\treturn m - 1\n"
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: A path needs one interval order.
  file: intervals.go
  old: "\t\tif c.interval(r.View.Info) && !slices.ContainsFunc(clocks, func(d *Clock) bool { return d != c && !c.covers(d) }) {"
  new: "\t\tif c.interval(r.View.Info) {"
  test: TestPathsStandBack
  package: engine/solver/paths

- rule: An interval does not end before it begins.
  file: intervals.go
  old: 'if c.In[i] > c.Out[i] || info'
  new: 'if info'
  test: TestIntervals

- rule: A clock of groups is no order of all.
  file: intervals.go
  old: 'c.Within != nil && (c.Within[i] < 0 || c.Within[i] != c.Within[0])'
  new: 'c.Within != nil && c.Within[i] < 0'
  test: TestIntervals

- rule: Every edge of every clock is one of the clock that stands for all.
  file: intervals.go
  old: 'if last >= 0 && c.Out[last] >= c.In[b] {'
  new: 'if last >= 0 && c.Out[last] > c.In[b] {'
  test: TestIntervals

- rule: An operation does not precede itself.
  file: intervals.go
  old: 'if last == b {'
  new: 'if false {'
  test: TestIntervals

- rule: Groups are looked at in one pass only where they are sequences.
  file: intervals.go
  old: 'if in <= last[g] || out < in || c'
  new: 'if out < in || c'
  test: TestIntervals

- rule: Only an order that obeys hard order shows that this has no circle.
  file: line.go
  old: "\tif obeyed(r.Hard, calls) {"
  new: "\tif true {"
  test: TestLine

- rule: An order obeys explicit edges, too.
  file: line.go
  old: 'place[b] < place[a] {'
  new: 'false {'
  test: TestLine

- rule: In a group every call so far counts.
  file: line.go
  old: 'latest[g] = max(latest[g], c.In[x])'
  new: 'latest[g] = c.In[x]'
  test: TestLine

- rule: Operations of a process follow each other by call.
  file: line.go
  old: "\t\tSortBy(ops, v.Call)\n"
  new: ''
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Operations of a process with one call follow each other by return.
  file: line.go
  old: "\t\tSortBy(ops, v.Ret)\n"
  new: ''
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Pending deletes need a free position.
  file: log.go
  old: 'l.needs[op] = NeedsShared'
  new: 'l.needs[op] = NeedsNothing'
  test: TestKeysOfALeaseExpireInOneRevision
  package: internal/pipeline

- rule: Two writes with one position turn the gaps off.
  file: log.go
  old: 'l.OwnPositions = false'
  new: '_ = op'
  test: TestABatchShowsThatPositionsAreShared
  package: oracles

- rule: To an oracle, a pending read is a read.
  file: order.go
  old: 'w.Read[x] || idle'
  new: 'w.Read[x] && idle'
  test: TestPendingReadsAreReads

- rule: An operation without a group stands alone on a clock.
  file: order.go
  old: ' || c.Within[a] < 0) {'
  new: ') {'
  test: TestFrontierEqualsClosure
  args: [-frontier.runs=20000]

- rule: An oracle orders operations of one key only, unless it says otherwise.
  file: order.go
  old: "\t\tif !o.AllKeys {\n\t\t\ts.Relation"
  new: "\t\tif false {\n\t\t\ts.Relation"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: An oracle's edges are limited to one key.
  file: order.go
  old: 'return o.key[a] == o.key[b] && o.Relation'
  new: 'return o.Relation'
  test: TestOraclesAreLimitedToOneKey

- rule: An oracle's clock with groups of its own is limited to one key.
  file: order.go
  old: 'd.Within = product(c.Within, v.Key)'
  new: 'if d.Within == nil { d.Within = v.Key }'
  test: TestOraclesAreLimitedToOneKey

- rule: An oracle that orders operations of different keys forbids splitting.
  file: order.go
  old: '= !o.AllKeys, o.AllKeys'
  new: '= !o.AllKeys, false'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The scope key orders no transactions on different keys.
  file: recorded_keys.go
  old: 'joined = withCellsAsKeys(v)'
  new: ''
  test: TestTheScopeOfTransactionsIsTheirKeys
  package: internal/pipeline

- rule: An oracle goes by the recorded keys.
  file: recorded_keys.go
  old: 'if !isJoined {'
  new: 'if !isJoined || true {'
  test: TestScanDoesNotJoinTheKeysOfAnOracle
  package: internal/pipeline

- rule: With reads=at-least, a read saw the earlier writes.
  file: seen.go
  old: 's.seenBy != nil && (*s.seenBy)(op) ||'
  new: ''
  test: TestAMissedWriteIsAViolationOnlyIfThatIsStated
  package: internal/pipeline

- rule: A chain's own edges are kept where a relation is replaced.
  file: sparse.go
  old: 'pairs[g.general[k]] = append(pairs[g.general[k]], [2]int32{a, x})'
  new: '_, _ = a, x'
  test: TestSparse

- rule: The last of a chain that comes before an operation is kept.
  file: sparse.go
  old: 'pairs[n.by] = append(pairs[n.by], [2]int32{g.Chains[n.chain][n.count-1], x})'
  new: '_ = n'
  test: TestSparse

- rule: Relations with edges of operations without an answer are not replaced.
  file: sparse.go
  old: "\tif g.bridges != nil {"
  new: "\tif false {"
  test: TestSparse

- rule: A deadline is passed on through the order of hints.
  file: spread.go
  old: "\t\tfor _, n := range g.needs(x) {\n\t\t\tif l.Most[x]"
  new: "\t\tfor _, n := range g.needs(x) {\n\t\t\tif false && l.Most[x]"
  test: TestLogUnderAnyOrderEqualsSearch
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: A release is passed on through clocks.
  file: spread.go
  old: 'raise(x, clocks[i][k].Below(c.before(k, c.In[x])))'
  new: 'raise(x, clocks[i][k].Below(0))'
  test: TestLogUnderAnyOrderEqualsSearch
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: An entry that was seen bounds what precedes it although it has no answer.
  file: spread.go
  old: 'if g.Optional[x] && must(x) {'
  new: 'if false {'
  test: TestSeenWithoutAnswerBoundsWhatPrecedes
  package: engine/solver/paths

- rule: No read is stale for missing a write that kept the value.
  file: statements.go
  old: 'seen.Rewrite[op] = true'
  new: ''
  test: TestNoReadIsStaleForMissingARewrite
  package: internal/pipeline

- rule: "Times, and not lines, say whether a deadline precedes a call that was moved back."
  file: expiry.go
  old: 'if s.span != nil {'
  new: 'if false {'
  test: TestDeadlinesEqualDefinitionByLines
  package: consistency

- rule: A test of all pairs is repeated for other inputs.
  file: comparison_pairs.go
  old: ' && reflect.DeepEqual(earlier.inputs, d.Inputs)'
  new: ''
  test: TestComparisonRepeatsOnlyTheTestOfOtherInputs

- rule: A test of all pairs that was cut short is an omission.
  file: comparison_pairs.go
  old: 'c.testsAll = false'
  new: ''
  test: TestComparisonThatRunsOutOfTimeSaysSo
