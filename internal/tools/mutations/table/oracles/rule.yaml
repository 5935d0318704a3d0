- rule: A sum that overflows is an error.
  file: arithmetic.go
  old: '(x+y > x) == (y > 0)'
  new: 'true'
  test: TestArithmeticTwin

- rule: Arithmetic that mixes a and b is bounded by both ends of its operands.
  file: arithmetic.go
  old: 'range []int64{l.least, l.most} {'
  new: 'range []int64{l.least} {'
  test: TestArithmeticTwin

- rule: Only a false conjunct excuses arithmetic.
  file: arithmetic.go
  old: 'holds(op, op) != False'
  new: 'holds(op, op) == True'
  test: TestArithmeticTwin

- rule: A supermajority is f + ceil(f/2) + 1.
  file: quantifier.go
  old: 'return f + (f+1)/2 + 1'
  new: 'return f + f/2 + 1'
  test: TestQuantifierTwin

- rule: A quantifier over nothing is unknown.
  file: quantifier.go
  old: 'if size == 0 {'
  new: 'if size < 0 {'
  test: TestQuantifierTwin

- rule: At least n is false only once n can no longer be.
  file: quantifier.go
  old: "case Unknown:\n\t\t\t\tmay++"
  new: "case Unknown:\n\t\t\t\tmay += 0"
  test: TestQuantifierTwin

- rule: At most n is not at least n+1.
  file: quantifier.go
  old: 'want++ // at most n'
  new: 'want += 0 // at most n'
  test: TestQuantifierTwin

- rule: A vector clock is less only if no entry is greater.
  file: split.go
  old: 'c.entrywise(v)...)'
  new: 'c.entrywise(v)[:0]...)'
  test: TestArithmeticTwin

- rule: What an instance asks of one operation is asked.
  file: split.go
  old: 'if asks(op) != True {'
  new: 'if asks(op) == False {'
  test: TestQuantifierTwin

- rule: A threshold that differs by operation does not come apart.
  file: split.go
  old: 'ok && size != n {'
  new: 'ok && size > n {'
  test: TestQuantifierTwin

- rule: A rule holds only if it does with any error of the clocks.
  file: times.go
  old: 'both.op = token.LOR'
  new: 'both.op = token.LAND'
  test: TestRulesAllowForClockError
  package: internal/pipeline

- rule: Entries that only the second clock has are compared too.
  file: vector.go
  old: 'seen |= order(x[name], n)'
  new: 'seen |= order(x[name], n) & equal'
  test: TestArithmeticTwin
