- rule: An append that depends on the state is not that of a log.
  file: collections.go
  old: 'return c.when == nil && c.next != nil && c.next.op == opAppend && c.next.l.op == opState &&'
  new: 'return c.when == nil && c.next != nil && c.next.op == opAppend &&'
  test: TestLogsFromFiles

- rule: An operation on two members is not about one.
  file: collections.go
  old: 'err == nil && v == member'
  new: 'err == nil'
  test: TestSetsFromFiles

- rule: An operation with a condition does not count.
  file: counter.go
  old: 'c.when == nil && (c.next == nil || c.next.isStatePlusOffset())'
  new: 'c.next == nil || c.next.isStatePlusOffset()'
  test: TestCountersFromFiles

- rule: An output tells the state less its own amount.
  file: counter.go
  old: 'decode.Difference(out.v, offset)'
  new: 'decode.Difference(out.v, decode.Difference(offset, offset))'
  test: TestCountersFromFiles

- rule: A case does not apply where one before it does.
  file: derive.go
  old: 'facts = append(facts, fact{when, false})'
  new: '_ = facts'
  test: TestDerivedFromText

- rule: A case that gives another answer is left out.
  file: derive.go
  old: "\t\tok := value.lit == out.v\n\t\treturn nil, ok, ok"
  new: "\t\treturn nil, true, true"
  test: TestDerivedFromText

- rule: An answer may leave a state without a case.
  file: derive.go
  old: 'total = total && free'
  new: '_ = free'
  test: TestDerivedKnowledgeHolds

- rule: An inequality names no state.
  file: derive.go
  old: 'case x.op == opEqual && f.holds, x.op == opUnequal && !f.holds:'
  new: 'case x.op == opEqual, x.op == opUnequal:'
  test: TestDerivedKnowledgeHolds

- rule: One half of an alternative names no state.
  file: derive.go
  old: 'case x.op == opAnd && f.holds, x.op == opOr && !f.holds:'
  new: 'case x.op == opAnd, x.op == opOr:'
  test: TestDerivedKnowledgeHolds

- rule: A negation turns what a condition says.
  file: derive.go
  old: 'fact{x.l, !f.holds}.pins(add)'
  new: 'fact{x.l, f.holds}.pins(add)'
  test: TestDerivedKnowledgeHolds

- rule: A state that a condition excludes is not the one needed.
  file: derive.go
  old: 'err != nil || b != f.holds {'
  new: 'err != nil || b != f.holds && false {'
  test: TestDerivedFromText

- rule: What changes the one state that it needs is no read.
  file: derive.go
  old: 'e.next.is(e.pin))'
  new: 'e.next.op == opLiteral)'
  test: TestDerivedKnowledgeHolds

- rule: A cas from a value to itself is a read, in a file too.
  file: derive.go
  old: 'return e.next != nil && !(e.pinned && e.next.is(e.pin))'
  new: 'return e.next != nil'
  test: TestDerivedFromText

- rule: Cases that need different states demand none.
  file: derive.go
  old: 'if !e.pinned || i > 0 && e.pin != v {'
  new: 'if !e.pinned || i < 0 {'
  test: TestDerivedKnowledgeHolds

- rule: A case that needs no state spoils the demand.
  file: derive.go
  old: 'if !e.pinned || i > 0 && e.pin != v {'
  new: 'if e.pinned && i > 0 && e.pin != v {'
  test: TestDerivedKnowledgeHolds

- rule: Without an answer, what an effect needs is wanted.
  file: derive.go
  old: '; len(some) > 0 {'
  new: '; false {'
  test: TestDerivedFromText

- rule: Cases that leave different states write none.
  file: derive.go
  old: 'if !e.next.is(some[0].next.lit) {'
  new: 'if e.next.op != opLiteral {'
  test: TestDerivedKnowledgeHolds

- rule: An update that some states refuse writes nothing by name.
  file: derive.go
  old: '!named && (!total || len(some) < len(list))'
  new: '!named && (!total && false || len(some) < len(list))'
  test: TestDerivedKnowledgeHolds

- rule: An update that may change nothing writes nothing by name.
  file: derive.go
  old: '!named && (!total || len(some) < len(list))'
  new: '!named && !total'
  test: TestDerivedKnowledgeHolds

- rule: Adding 0 is a read, in a file too.
  file: derive.go
  old: 'case opAdd, opSubtract:'
  new: 'case opLiteral:'
  test: TestDerivedFromText

- rule: A sum of what is no number stops the check.
  file: eval.go
  old: 'if side.e != nil && !decode.IsNumber(side.v) {'
  new: 'if false {'
  test: TestModelFileKinds
  package: models

- rule: A condition that is not true or false stops the check.
  file: eval.go
  old: "\tif !ok {\n\t\treturn false, fmt.Errorf"
  new: "\tif !ok && false {\n\t\treturn false, fmt.Errorf"
  test: TestModelFileKinds
  package: models

- rule: Decimals are added digit under digit.
  file: eval.go
  old: 'total.Add(total, shift(y, ey-low))'
  new: 'total.Add(total, y)'
  test: TestSumsOfNumbers

- rule: A part of an input has one kind.
  file: expr.go
  old: 'was != anyKind && was != kind {'
  new: 'false {'
  test: TestModelFileErrors

- rule: No operation has two meanings.
  file: load.go
  old: 'if line := l.names[name]; line > 0 {'
  new: 'if line := l.names[name]; line < 0 {'
  test: TestModelFileErrors

- rule: Without else an operation is impossible where its condition fails.
  file: model.go
  old: "\treturn s, history.Absent, false\n}\n\n// result"
  new: "\treturn s, history.Absent, true\n}\n\n// result"
  test: TestModelFileStories
  package: models

- rule: An answer must be the model's, in a file too.
  file: model.go
  old: 'return v, v == out.v, err'
  new: 'return v, v == out.v || true, err'
  test: TestModelFileStories
  package: models

- rule: An ok without an answer is true where answers are true and false.
  file: model.go
  old: "\tcase o.boolean():\n\t\tv, ok := decode.SwapAnswer.ReadOutput(r)"
  new: "\tcase o.boolean() && false:\n\t\tv, ok := decode.SwapAnswer.ReadOutput(r)"
  test: TestModelFileStories
  package: models

- rule: An operation without an output has no answer.
  file: model.go
  old: 'decode.Unless(r.Acknowledges(),'
  new: 'decode.Unless(true,'
  test: TestModelFileRefusesOperations
  package: models

- rule: What is added must be a number.
  file: model.go
  old: '(kind != numberKind || decode.IsNumber(in.part(i)))'
  new: 'true'
  test: TestModelFileRefusesOperations
  package: models

- rule: A list has as many parts as it has names.
  file: model.go
  old: '&& len(elems) == len(o.parts)-1; ok'
  new: '; ok'
  test: TestModelFileRefusesOperations
  package: models

- rule: A set may be listed in any order.
  file: model.go
  old: 'sortedList(r.Out)'
  new: 'r.Out'
  test: TestSetsHaveNoOrder
