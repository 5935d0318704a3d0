# These mutants change no verdict, and so have no row:
# - Containers: not finding first an element that contradicts itself. A wrong order is not accepted, and the search
#   decides.
# - Containers: another order among the operations of one slot that do not affect each other.
# - Containers: keeping a pending add that nobody saw. It fits at the end of every order.
# - Locks: keeping a pending acquire that follows others of its owner. Its block would come last, and nobody waits for
#   it.
# - Sets: using another of several pending changes. None of them ever ends.
# - Registers: anything that only keeps more candidates or more configurations.
# - Stale registers: anything that only looks ahead, such as the hold of the write that is placed, or bounds that are
#   passed along chains.
# - Stale registers: allowing a cycle of compare-and-sets, or two that read one write. The search would never place
#   them.
# - container.go: placing a pending removal before its call. That order is not accepted, and the search decides.

- rule: Nothing comes before the initial value.
  file: arrange.go
  old: 'if a.start && a.wait[0] > 0 {'
  new: 'if false {'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: Explicit edges hold chains back.
  file: arrange.go
  old: "\t\t\t\t\ta.wait[into]++\n"
  new: ''
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: A write that nobody read makes room for a refused compare-and-set.
  file: aside.go
  old: 'if whole == nil && a.demand != nil {'
  new: 'if false {'
  test: TestRefusedCompareAndSets

- rule: What says which value was not there does not stand where it is.
  file: aside.go
  old: 'if held == a.avoid[i] {'
  new: 'if false {'
  test: TestManyKeysEqualSearch

- rule: On one clock what is put back stands before what follows it.
  file: aside.go
  old: 'if !ok || gap > w.to(c.Out[x]) {'
  new: 'if !ok {'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: On one clock what is put back does not stand where its value is.
  file: aside.go
  old: 'if runs[k].value != avoid {'
  new: 'if true {'
  test: TestManyKeysEqualSearch

- rule: What is put back stands after what precedes it.
  file: aside.go
  old: 'from > 0 && !h.precedes(line[from-1], x)'
  new: 'from > 0'
  test: TestManyKeysEqualSearch

- rule: An answered write that nobody read is moved to make room.
  file: aside_spread.go
  old: 'return nil, s.move(x, from, to, key, write, a.avoid[i])'
  new: 'return nil, nil'
  test: TestRefusedCompareAndSets

- rule: A second refused compare-and-set finds what was brought for the first.
  file: aside_spread.go
  old: 'brought && v != a.avoid[i] {'
  new: 'brought && v != a.avoid[i] && false {'
  test: TestRefusedCompareAndSets

- rule: Two cas of one write exclude each other.
  file: blocks.go
  old: "\t\tcase next[w+1] >= 0:\n\t\t\treturn nil, readers, []int32{next[w+1], x}\n"
  new: ''
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: No hard edge leads back within a chain of blocks.
  file: blocks.go
  old: 'if y := least.get(x); y >= 0 && c.Out[y] < c.In[x] {'
  new: 'if y := least.get(x); y >= 0 && false {'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: An explicit edge does not lead back either.
  file: blocks.go
  old: 'b.placeOf(int32(x)) > b.placeOf(y) {'
  new: 'false {'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: A take without an answer may explain what nobody took.
  file: container.go
  old: 'if len(suspects) == 0 || len(b.spares) == 0 {'
  new: 'if len(suspects) == 0 || len(b.spares) >= 0 {'
  test: TestPathsEqualSearch

- rule: More elements that must be gone than takes refute.
  file: container.go
  old: 'if forced.count > len(b.spares) {'
  new: 'if forced.count < 0 {'
  test: TestLostTakesInCores

- rule: An element counts as gone for sure only where it is alone in its conflict.
  file: container.go
  old: 'if len(suspects) == 1 {'
  new: 'if len(suspects) >= 1 {'
  test: TestPathsEqualSearch

- rule: A path leaves equal priorities to the search.
  file: container.go
  old: "\t\tif used[r] {"
  new: "\t\tif false {"
  test: TestEqualPriorities

- rule: Every matching of the copies is tried.
  file: copies.go
  old: 's.tried < len(s.matchings)'
  new: 's.tried < len(s.matchings)-1'
  test: TestCopiesEqualReference

- rule: A copy may be seen while it is taken.
  file: copies.go
  old: '(takes || p.out[before] < p.in[x])'
  new: 'true'
  test: TestCopiesEqualReference

- rule: A core has every add of a repeated element.
  file: copies.go
  old: 'slices.Concat(ops, r.adds, takes)'
  new: 'slices.Concat(ops, takes)'
  test: TestCopiesEqualReference

- rule: A core refutes all matchings.
  file: copies.go
  old: 'conflict = s.conflictOps'
  new: ''
  test: TestCopiesEqualReference

- rule: A counter is read between the adds that it tells of.
  file: count.go
  old: 'if v <= c.highest && c.from[v] > c.to[v] {'
  new: 'if false {'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An add is counted before its return.
  file: count.go
  old: 'if x = open.Pop(); c.out[x] < c.from[v] {'
  new: 'if x = open.Pop(); false {'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An add is counted after its call.
  file: count.go
  old: 'c.in[c.adds[next]] <= c.to[v]; next++'
  new: 'true; next++'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An add may be counted at the slot of a read.
  file: count.go
  old: 'c.in[c.adds[next]] <= c.to[v]; next++'
  new: 'c.in[c.adds[next]] < c.to[v]; next++'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An add that saw the sum saw one less, too.
  file: count.go
  old: "\t\t\tsaw(v-1, x)\n"
  new: ''
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: No two adds see one sum.
  file: count.go
  old: 'case changes && c.pinned[v] >= 0:'
  new: 'case false:'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Adds without an answer are counted where they must be.
  file: count.go
  old: "\t\tcase len(spare) > 0:\n"
  new: "\t\tcase false:\n"
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A sum that no number of adds gives is impossible.
  file: count.go
  old: ' || (seen-c.initial)%c.by != 0 {'
  new: ' {'
  test: TestSumBetweenAdds

- rule: Adds that differ are left to the search.
  file: count.go
  old: 'case adds && by != 0 && use.By != by:'
  new: 'case false:'
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: What was read earlier bounds later sums.
  file: count.go
  old: "\t\tif c.from[v-1] > c.from[v] {"
  new: "\t\tif false {"
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: What was read later bounds earlier sums.
  file: count.go
  old: "\t\tif c.to[v+1] < c.to[v] {"
  new: "\t\tif false {"
  test: TestCountPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A container is empty only where no element must be there.
  file: cover.go
  old: "\t\t\tat = his[j-1]\n"
  new: ''
  test: TestPathsEqualSearch

- rule: Emptiness may be seen at the last slot of its observation.
  file: cover.go
  old: 'if at > f.slots.out[e] {'
  new: 'if at >= f.slots.out[e] {'
  test: TestPathsEqualSearch

- rule: Elements that leave and come at one slot leave it free.
  file: cover.go
  old: 'n > 0 && s.lo < his[n-1] {'
  new: 'n > 0 && s.lo <= his[n-1] {'
  test: TestPathsEqualSearch

- rule: "Deadlines: an expired write fills no vacancy."
  file: deadlines.go
  old: 'v.ends[x] >= v.from[at]'
  new: 'x >= 0'
  test: TestDeadlinesEqualSearch

- rule: "Deadlines: a completed write may move to another vacancy."
  file: deadlines.go
  old: 'x = byAny[vacancyOf[x]]'
  new: 'x = -1'
  test: TestDeadlinesEqualSearch

- rule: "Deadlines: a write that was not chosen does not happen."
  file: deadlines.go
  old: 'fixed.in[x] = last + 1'
  new: '_ = last'
  test: TestDeadlinesEqualSearch

- rule: "Deadlines: an append that was seen has happened."
  file: deadlines.go
  old: 'seenAppends = append(seenAppends, x)'
  new: '_ = x'
  test: TestDeadlinesEqualSearch

- rule: An element waits for the listings that lack it.
  file: growing.go
  old: 'case enters && g.listingsPlaced < g.listingsWithout[k]:'
  new: 'case false:'
  test: TestGrowingSetEqualsReference

- rule: An element waits for whatever finds it absent.
  file: growing.go
  old: 'enters && g.absenceChecksLeft[k] > ownCheck,'
  new: 'false,'
  test: TestGrowingSetEqualsReference

- rule: An add does not wait for itself.
  file: growing.go
  old: 'g.absenceChecksLeft[k] > ownCheck,'
  new: 'g.absenceChecksLeft[k] > 0,'
  test: TestGrowingSetEqualsReference

- rule: A listing comes once the set has its size.
  file: growing.go
  old: 'g.wake(condition{of: ofSize, n: g.size})'
  new: ''
  test: TestGrowingSetEqualsReference

- rule: A pending add may make its element enter.
  file: growing.go
  old: '!g.pending[x] || g.adds(x) && g.isSeen[g.Member[x]] {'
  new: '!g.pending[x] {'
  test: TestGrowingSetEqualsReference

- rule: A set with removals is not one that grows.
  file: growing.go
  old: 'kind == spec.MemberLeave || kind == spec.MemberDrop'
  new: 'false'
  test: TestGrowingSetEqualsReference

- rule: Two appends of one text may both have made it, where what was before them was there twice.
  file: grown.go
  old: 'if len(all) > 1 && g.twice(text, all) || g.guess'
  new: 'if g.guess'
  test: TestGrownTextsEqualSearch

- rule: What was appended after a read may have made the same text once more.
  file: grown.go
  old: 'return g.demand[x] >= 0 || !also && g.hard'
  new: 'return g.demand[x] >= 0 || g.hard'
  test: TestGrownTexts

- rule: A text that was put need not have been appended.
  file: grown.go
  old: 'possible = append(possible, fromStart)'
  new: 'possible = append(possible[:0], fromStart)'
  test: TestGrownTextsEqualSearch

- rule: Every way in which texts may have come about is tried.
  file: grown.go
  old: 'if w.chosen[k]++; w.chosen[k] < w.of[k] {'
  new: 'if w.chosen[k] = w.of[k]; false {'
  test: TestGrownTextsEqualSearch

- rule: Where an append begins a text is not settled while others may have left the same.
  file: grown.go
  old: 'case ways > 1 || ways == 1 && len(all) > 0:'
  new: 'case ways > 1:'
  test: TestGrownTextsEqualSearch

- rule: A core holds every append that may have left a text of it.
  file: grown.go
  old: 'g.loose = g.loose || len(possible) < len(all) || len(all) > 1'
  new: '_ = 0'
  test: TestGrownTexts

- rule: Only what begins late cannot have begun from the initial value.
  file: grown.go
  old: 'return piece == text && g.late(x)'
  new: 'return piece == text'
  test: TestGrownTextsEqualSearch

- rule: What an unanswered compare-and-set would have found need not have been there.
  file: grown.go
  old: '|| g.guess(w.value, len(all)) {'
  new: '{'
  test: TestGrownTexts

- rule: At a tie, what must return is interleaved first.
  file: interleave.go
  old: 'hasSlack := times[i] < due'
  new: 'hasSlack := times[i] <= due'
  test: TestInterleaveAtATie

- rule: An entry of a log has one position.
  file: log.go
  old: 'case l.position[value] >= 0 && l.position[value] != at:'
  new: 'case false:'
  test: TestPathsEqualSearch

- rule: A position of a log has one entry.
  file: log.go
  old: "\t\tif l.owner[at] >= 0 {\n\t\t\tl.refute"
  new: "\t\tif false {\n\t\t\tl.refute"
  test: TestPathsEqualSearch

- rule: A log is long enough for what was seen of it.
  file: log.go
  old: "\t\t\tl.due[v.least-1] = l.sooner(l.due[v.least-1], v.op)\n"
  new: ''
  test: TestPathsEqualSearch

- rule: A log is no longer than what was seen of it.
  file: log.go
  old: 'if v.most < int64(l.adds) && ('
  new: 'if v.most < 0 && ('
  test: TestPathsEqualSearch

- rule: Appends whose positions were seen keep real time.
  file: log.go
  old: 'slices.Clone(l.owner)'
  new: 'filled(len(l.owner), -1)'
  test: TestPathsEqualSearch

- rule: Entries of a log at one slot come in any order.
  file: log.go
  old: 'if due >= 0 && l.slots.out[due] < l.slots.in[last] {'
  new: 'if due >= 0 && l.slots.out[due] <= l.slots.in[last] {'
  test: TestPathsEqualSearch

- rule: Appends that nobody saw go by their returns.
  file: log.go
  old: 'w.open.Push(int64('
  new: 'w.open.Push(-int64('
  test: TestPathsEqualSearch

- rule: An append waits for what must precede it.
  file: log.go
  old: 'w.logged.slots.in[w.byIn[0]] <= slot;'
  new: 'true;'
  test: TestPathsEqualSearch

- rule: An append without an answer fills a position that must be filled.
  file: log.go
  old: 'if len(w.lost) > 0 && w.logged.slots.in[w.lost[0]] <= slot {'
  new: 'if false {'
  test: TestPathsEqualSearch

- rule: The append with the earliest deadline goes first.
  file: logorder.go
  old: 'h.Push(l.Most[jobs[0]],'
  new: 'h.Push(0,'
  test: TestLogUnderAnyOrderEqualsSearch
  args: [-fuzz.n=20000]

- rule: Appends without an answer fill what must be filled.
  file: logorder.go
  old: 'case len(fillers) > 0 && l.Least[fillers[0]] <= k:'
  new: 'case false:'
  test: TestLogUnderAnyOrderEqualsSearch
  args: [-fuzz.n=20000]

- rule: An append that comes too late refutes.
  file: logorder.go
  old: 'if len(h) > 0 && l.Most[h[0].Value] < k {'
  new: 'if false {'
  test: TestLogUnderAnyOrderEqualsSearch
  args: [-fuzz.n=20000]

- rule: Hard order binds the transactions of several keys.
  file: many.go
  old: 'View: p.Rules.View, Hard: hard}'
  new: 'View: p.Rules.View, Hard: hard[:0]}'
  test: TestManyKeysEqualSearch

- rule: The transaction of a read has its source.
  file: many.go
  old: 'addStep(spec.CellRead, k.from[x])'
  new: 'addStep(spec.CellRead, fromStart)'
  test: TestManyKeysEqualSearch

- rule: A compare-and-set is a transaction that reads, too.
  file: many.go
  old: 'k.live[x] && k.from[x] != fromNobody'
  new: 'k.live[x] && k.from[x] != fromNobody && k.write[x] < 0'
  test: TestManyKeysEqualSearch

- rule: Of several writes of a value in a key, one that is meant must be the only one.
  file: many_writers.go
  old: 'return from, true'
  new: 'return from, false'
  test: TestManyKeysEqualSearch

- rule: A write is out for a read only where another comes between on one clock.
  file: many_writers.go
  old: 'c.GroupOf(y) == c.GroupOf(x) && c.Out[y] < c.In[over]'
  new: 'c.GroupOf(y) == c.GroupOf(x)'
  test: TestManyKeysEqualSearch

- rule: What sees a member comes only where it is so.
  file: members.go
  old: "\t\tif m.there {\n\t\t\tnow = &m.seen"
  new: "\t\tif !m.there {\n\t\t\tnow = &m.seen"
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: What must come after an operation that is left waits.
  file: members.go
  old: 'm.in[ops[next]] <= m.out[m.byOut[due]]; next++'
  new: 'true; next++'
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: What may come next may come at the same slot.
  file: members.go
  old: 'm.in[ops[next]] <= m.out[m.byOut[due]]; next++'
  new: 'm.in[ops[next]] < m.out[m.byOut[due]]; next++'
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An answered change comes before one without an answer.
  file: members.go
  old: "\tif len(*heap) > 0 {\n\t\treturn heap.Pop()\n\t}\n\tif len(*spare) == 0 {\n\t\treturn -1\n\t}"
  new: "\tif len(*spare) == 0 && len(*heap) > 0 {\n\t\treturn heap.Pop()\n\t}\n\tif len(*spare) == 0 {\n\t\treturn -1\n\t}"
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A change without an answer may come.
  file: members.go
  old: "\tif len(*spare) == 0 {\n\t\treturn -1\n\t}"
  new: "\tif len(*spare) >= 0 {\n\t\treturn -1\n\t}"
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Members are there at first where the model says so.
  file: members.go
  old: 'if stuck := m.solve(ops, m.start[k], plan); stuck {'
  new: 'if stuck := m.solve(ops, false, plan); stuck {'
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A put of unknown effect comes after the one that must enter.
  file: members.go
  old: 'case enters:'
  new: 'case enters && false:'
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A put of unknown effect is a choice where the member may leave.
  file: members.go
  old: "\tcase leaves:\n\t\treturn noPuts, false"
  new: "\tcase leaves && false:\n\t\treturn noPuts, false"
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Puts that wait see what the first did.
  file: members.go
  old: 'if m.there = !m.there; puts == putsEnter {'
  new: 'if m.there = !m.there; false {'
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Members are merged by slot.
  file: members.go
  old: 'order.SortBy(m.line, m.slot)'
  new: ''
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A core keeps the state that what was left out made.
  file: members_core.go
  old: "\tif before != start {"
  new: "\tif before != start && false {"
  test: TestEffectsNameTheCulprits

- rule: A core begins where nothing is under way.
  file: members_core.go
  old: "\t\tif last < m.in[x] {"
  new: "\t\tif false {"
  test: TestEffectsNameTheCulprits

- rule: A core ends only where nothing is under way.
  file: members_core.go
  old: "\t\tif last < m.in[x] {"
  new: "\t\tif last < m.in[x] || i > at {"
  test: TestMembersPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A lock is given back only by who holds it.
  file: mutex.go
  old: 'case give && depth == 0:'
  new: 'case false:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An owner cannot take again what it holds.
  file: mutex.go
  old: 'case depth > 0 && !m.locks.Reentrant:'
  new: 'case false:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A reentrant lock is free only once it was given back as often.
  file: mutex.go
  old: 'if depth--; depth == 0 {'
  new: 'if depth--; depth <= 1 {'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Two owners cannot both keep a lock.
  file: mutex.go
  old: 'case m.last != nil:'
  new: 'case false:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A give without an answer may come.
  file: mutex.go
  old: 'case lost && (!give || depth != 1):'
  new: 'case lost:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A take without an answer need not have come.
  file: mutex.go
  old: 'case lost && (!give || depth != 1):'
  new: 'case lost && give && depth != 1:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: What an owner keeps it takes after all others.
  file: mutex.go
  old: 'if bad := m.afterLast(); bad != nil {'
  new: 'if bad := m.afterLast(); bad != nil && false {'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Explicit edges put what is kept after all others.
  file: mutex.go
  old: "\t\t\t\tif m.chain[y] >= 0 {"
  new: "\t\t\t\tif m.chain[y] >= 0 && false {"
  test: TestWhatIsKeptComesLast

- rule: The operations of an owner must have an order.
  file: mutex.go
  old: 'if !m.register.hard.precedes(ops[i-1], ops[i]) {'
  new: 'if false {'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: Tokens order the blocks of a fenced lock.
  file: mutex.go
  old: 'm.register.hard.clocks = append(slices.Clip(m.register.hard.clocks), c)'
  new: '_ = c'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A fenced lock gives out no token twice.
  file: mutex.go
  old: 'if m.locks.Token[takes[i-1]] == m.locks.Token[takes[i]] {'
  new: 'if false {'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: A lock's core holds whole blocks.
  file: mutex.go
  old: 'core = append(core, m.members[m.from[c]:m.from[c+1]]...)'
  new: 'core = append(core, x)'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An attempt that failed is left to the search.
  file: mutex.go
  old: 'case kind == spec.LockFail && !lost:'
  new: 'case false:'
  test: TestMutexPathEqualsSearch
  args: [-fuzz.n=2000]

- rule: An initial element can be removed.
  file: obvious.go
  old: 'range a.Initial {'
  new: 'range a.Initial[:0] {'
  test: TestObviousEqualsReference

- rule: A peek uses up no copy of an element.
  file: obvious.go
  old: 'removes := a.Kind[x] == spec.AccessTake'
  new: 'removes := true'
  test: TestObviousEqualsReference

- rule: A path tells the copies of an element apart.
  file: paths.go
  old: 'if added[p.accesses.Value[i]] {'
  new: 'if false {'
  test: TestCopiesEqualReference

- rule: A path decides one key.
  file: paths.go
  old: "if p.several() {\n\t\treturn false, reasonKeys"
  new: "if false {\n\t\treturn false, reasonKeys"
  test: TestPathsStandBack

- rule: A take whose answer was not recorded may have taken anything.
  file: paths.go
  old: 'case kind == spec.AccessUnknown && !p.Rules.View.Info[i]:'
  new: 'case false && p.Rules.View.Info[i]:'
  test: TestPathsStandBack

- rule: No read comes before the write that it saw.
  file: plain.go
  old: 'c.Precedes(x, w) &&'
  new: 'false &&'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: Greater elements hide lesser ones.
  file: priority.go
  old: "\t\tp.cover(s.lo, s.hi)\n"
  new: "\t\t_ = p\n"
  test: TestPathsEqualSearch

- rule: A greater element hides nothing at the slots where it comes and goes.
  file: priority.go
  old: 'p.cover(s.lo, s.hi)'
  new: 'p.cover(s.lo, s.hi+1)'
  test: TestPathsEqualSearch

- rule: A peek at a priority queue is where nothing greater is.
  file: priority.go
  old: 'if at[x] = p.place(first, last, pivot); at[x] < 0 {'
  new: 'if at[x] = max(first, min(last, pivot)); at[x] < 0 {'
  test: TestPathsEqualSearch

- rule: An operation goes where its element must be anyway.
  file: priority.go
  old: 'if at[x] = p.place(first, last, pivot); at[x] < 0 {'
  new: 'if at[x] = p.place(first, last, first); at[x] < 0 {'
  test: TestPathsEqualSearch

- rule: An element is added before it is seen.
  file: priority.go
  old: "\t\t\tin = min(in, at[x])\n"
  new: ''
  test: TestPathsEqualSearch

- rule: At one slot greater elements leave first.
  file: priority.go
  old: "slices.Backward(byRank) {\n\t\titem(i, true)\n"
  new: "byRank {\n\t\titem(i, true)\n"
  test: TestPathsEqualSearch

- rule: At one slot greater elements come last.
  file: priority.go
  old: "\tfor _, i := range byRank {\n\t\titem(i, false)\n\t}"
  new: "\tfor k := range byRank {\n\t\titem(byRank[len(byRank)-1-k], false)\n\t}"
  test: TestPathsEqualSearch

- rule: A queue gives elements out in the order of their adds.
  file: queue.go
  old: 'q.span[q.byAddIn[add]].addIn <= q.span[q.byLo[lo]].lo; add++'
  new: 'true; add++'
  test: TestPathsEqualSearch

- rule: Adds at one slot of a queue come in any order.
  file: queue.go
  old: 'q.span[q.byAddIn[add]].addIn <= q.span[q.byLo[lo]].lo; add++'
  new: 'q.span[q.byAddIn[add]].addIn < q.span[q.byLo[lo]].lo; add++'
  test: TestPathsEqualSearch

- rule: The elements of a queue stand at its front one after the other.
  file: queue.go
  old: 'q.fronts[q.byMaxIn[see]].maxIn <= q.fronts[first].minOut; see++'
  new: 'true; see++'
  test: TestPathsEqualSearch

- rule: Elements at the front of a queue change at one slot.
  file: queue.go
  old: 'q.fronts[q.byMaxIn[see]].maxIn <= q.fronts[first].minOut; see++'
  new: 'q.fronts[q.byMaxIn[see]].maxIn < q.fronts[first].minOut; see++'
  test: TestPathsEqualSearch

- rule: An element of a queue does not wait for itself.
  file: queue.go
  old: 'if second == n || q.fronts[first].maxIn <= q.fronts[q.byOut[second]].minOut {'
  new: 'if second == n {'
  test: TestPathsEqualSearch

- rule: A peek sees the front of a queue.
  file: queue.go
  old: 'fr[i].minOut, fr[i].maxIn = min(fr[i].minOut, f.slots.out[p]), max(fr[i].maxIn, f.slots.in[p])'
  new: '_ = p'
  test: TestPathsEqualSearch

- rule: Where a queue is empty, what came before is gone.
  file: queue.go
  old: "\t\tpart[k] = int32(c)\n"
  new: "\t\tpart[k] = int32(c) * 0\n"
  test: TestPathsEqualSearch

- rule: In a session nobody waits for an operation without an answer.
  file: queues.go
  old: 'return q.clock.Out[x] != order.OutNever'
  new: 'return true'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: Only groups that are sequences are queues.
  file: queues.go
  old: 'case out < in, last[g] >= 0 && in <= latest[g]:'
  new: 'case out < in:'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: In a session an operation waits for the one ahead of it.
  file: arrange.go
  old: "\t\t\ta.addWaitsBehind(q, b.members, 1)\n"
  new: ''
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: A write without an answer happened where it was read.
  file: readsfrom.go
  old: 'r.live[from] = true'
  new: ''
  test: TestManyKeysEqualSearch

- rule: A write without an answer that was read reads, too.
  file: readsfrom.go
  old: 'x = from'
  new: ''
  test: TestManyKeysEqualSearch

- rule: A core of several keys holds what its operations read from.
  file: readsfrom.go
  old: 'append(todo, r.from[x])'
  new: 'append(todo, x)'
  test: TestManyKeysEqualSearch

- rule: An unanswered operation in a core has somebody who read from it.
  file: readsfrom.go
  old: 'if r.readerOf != nil {'
  new: 'if false {'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: A container's element is not taken before it is added.
  file: slots.go
  old: 'return s.takeOut >= s.addIn'
  new: 'return true'
  test: TestPathsEqualSearch

- rule: An element is not seen before it is added.
  file: slots.go
  old: 'if f.slots.out[p] < s.addIn || f.slots.in[p] > s.takeOut {'
  new: 'if f.slots.in[p] > s.takeOut {'
  test: TestPathsEqualSearch

- rule: An element is not seen after it is taken.
  file: slots.go
  old: 'if f.slots.out[p] < s.addIn || f.slots.in[p] > s.takeOut {'
  new: 'if f.slots.out[p] < s.addIn {'
  test: TestPathsEqualSearch

- rule: A peek tells by when its element was there.
  file: slots.go
  old: 's.lo, s.hi = min(s.lo, f.slots.out[p]), max(s.hi, f.slots.in[p])'
  new: 's.hi = max(s.hi, f.slots.in[p])'
  test: TestPathsEqualSearch

- rule: A peek tells until when its element was there.
  file: slots.go
  old: 's.lo, s.hi = min(s.lo, f.slots.out[p]), max(s.hi, f.slots.in[p])'
  new: 's.lo = min(s.lo, f.slots.out[p])'
  test: TestPathsEqualSearch

- rule: A peek comes after the add of its element.
  file: slots.go
  old: 'return max(f.slots.in[peek], f.span[item].addIn), f.slots.out[peek]'
  new: 'return f.slots.in[peek], f.slots.out[peek]'
  test: TestPathsEqualSearch

- rule: An element that was added for sure is there.
  file: slots.go
  old: 's.lo, s.hi = min(s.addOut, s.takeOut), max(s.addIn, s.takeIn)'
  new: 's.lo, s.hi = s.takeOut, max(s.addIn, s.takeIn)'
  test: TestPathsEqualSearch

- rule: A long write may be read although later writes of its value were overwritten.
  file: sources.go
  old: 'out = max(out, c.Out[x])'
  new: 'out = c.Out[x]'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: A write that returned at the slot at which the last one before the read was called may be read.
  file: sources.go
  old: 'w.hard.clocks[0].Out[y] >= w.hard.clocks[0].In[over]'
  new: 'w.hard.clocks[0].Out[y] > w.hard.clocks[0].In[over]'
  test: TestRegisterPathEqualsSearch
  args: [-fuzz.n=20000]

- rule: The bottom of a stack is pushed before what lies above.
  file: stack.go
  old: 'return s.items.find(first, beyond, lo, hi, func(i int) bool {'
  new: 'return s.items.find(first, beyond, noneLeft-1, hi, func(i int) bool {'
  test: TestPathsEqualSearch

- rule: The bottom of a stack is taken after what lies above.
  file: stack.go
  old: 'return s.items.find(first, beyond, lo, hi, func(i int) bool {'
  new: 'return s.items.find(first, beyond, lo, 0, func(i int) bool {'
  test: TestPathsEqualSearch

- rule: The bottom may be pushed at the slot where the stretch begins.
  file: stack.go
  old: 'return s.items.find(first, beyond, lo, hi, func(i int) bool {'
  new: 'return s.items.find(first, beyond, lo-1, hi, func(i int) bool {'
  test: TestPathsEqualSearch

- rule: A peek at the bottom of a stack is alone with it.
  file: stack.go
  old: 'return s.alone(item, p) })'
  new: 'return true || s.alone(item, p) })'
  test: TestPathsEqualSearch

- rule: A peek at the bottom may be where only the bottom must be.
  file: stack.go
  old: 'return s.counts.first(max(first, lo+1), 1) <= min(last, hi-1)'
  new: 'return s.counts.first(max(first, lo+1), 1) <= min(last, hi-1)*0-1'
  test: TestPathsEqualSearch

- rule: A bottom no longer counts among what lies above it.
  file: stack.go
  old: 'int(s.position[s.span[item].hi])-1, -1)'
  new: 'int(s.position[s.span[item].hi])-1, 0)'
  test: TestPathsEqualSearch

- rule: A write without an answer that nobody saw is left out.
  file: stale.go
  old: 'if update && !s.v.Info[x] {'
  new: 'if update {'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A value that was seen was written once.
  file: stale.go
  old: 'return nil, "a value that was seen was written twice"'
  new: 'return seen, ""'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A write comes before what reads it returns.
  file: stale.go
  old: 'w.due, w.hold = min(w.due, s.out[r]), '
  new: 'w.due, w.hold = w.due, '
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A write is among the last versions when what reads it is invoked.
  file: stale.go
  old: ', max(w.hold, s.in[r])'
  new: ', w.hold'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: The initial value is a version.
  file: stale.go
  old: 'initial.hold = max(initial.hold, s.in[r])'
  new: '_ = r'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A version falls out no earlier than the last read of it is invoked.
  file: stale_line.go
  old: "\t\tif i >= s.k {"
  new: "\t\tif false {"
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A read stands before the first write that comes after it was invoked.
  file: stale_line.go
  old: 'p+1 < len(line) && slot[p+1] < at[x]'
  new: 'false'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: What says which value was not there stands where another version is.
  file: stale_line.go
  old: '!s.lacks(line, p, s.aside.avoid[i]) {'
  new: '!s.lacks(line, p, s.aside.avoid[i]) && false {'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: What says which value was not there has returned when it stands.
  file: stale_line.go
  old: 'if p == len(line) || max(s.in[x], slot[p]) > s.out[x] {'
  new: 'if p == len(line) {'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: Of writes that may come now, a later due with an earlier hold may come first.
  file: stale_search.go
  old: "\t\t\tif hold >= least {"
  new: "\t\t\tif hold >= least || len(kept) > first {"
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A write that needs all of its window may stand behind one that is due later.
  file: stale_search.go
  old: '!f.tight[p] || f.due() < f.writes[f.line[p]].hold'
  new: '!f.tight[p]'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: The holds of the last writes tell configurations apart.
  file: stale_search.go
  old: "\t\tif f.writes[w].hold <= due {"
  new: "\t\tif f.writes[w].hold <= max(due, math.MaxInt64) {"
  test: TestStaleWindowEqualsTwin
  args: [-fuzz.n=20000]

- rule: A version that is still waited for stays among the last.
  file: stale_search.go
  old: 'if f.writes[f.line[n-i]].hold > d[f.k-1-i] {'
  new: 'if f.writes[f.line[n-i]].hold > d[f.k-1] {'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A compare-and-set comes only right after the write that it found.
  file: stale_search.go
  old: "\t\tif f.writes[x].source < 0 {"
  new: "\t\tif true {"
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: A compare-and-set comes right after the write that it found.
  file: stale_search.go
  old: '; next >= 0 {'
  new: '; false && next >= 0 {'
  test: TestStaleEqualsTwin
  args: [-fuzz.n=3000]

- rule: Chains that are sorted by zone must obey the clock.
  file: zones.go
  old: 'if out < latest {'
  new: 'if out < latest && false {'
  test: TestSortByZoneEqualsTopologicalSort

- rule: The sort by zone keeps the initial value first.
  file: zones.go
  old: 'if b.start {'
  new: 'if false {'
  test: TestSortByZoneEqualsTopologicalSort
