# These mutants change no verdict, and so have no row:
# - Not waiting for the required operations that precede an operation. The wrong order is refused later.

- rule: The twin keeps order through operations that never happen.
  file: brute.go
  old: 'case s.after[x]&(placed|bit) != 0:'
  new: 'case false:'
  test: TestDecideIsTheDefinition

- rule: A search that gives up has found no violation.
  file: brute.go
  old: 'case s.spent():'
  new: 'case false:'
  test: TestGivingUpIsNoVerdict

- rule: Under a limit, an early pending removal cannot stand for a later one.
  file: core.go
  old: ' && !isLimited'
  new: ''
  test: TestCounterexampleNeedsTheRemovalThatExpiresLater
  package: internal/pipeline/proof

- rule: A core holds all that is done to its elements.
  file: core.go
  old: 'case !isOfOps || in[op] || kind == spec.AccessPeek:'
  new: 'case !isOfOps || true:'
  test: TestCoreIsLeast
  package: engine/solver/paths

- rule: A core is impossible by itself.
  file: core.go
  old: "\tcase ok:\n"
  new: "\tcase ok && false:\n"
  test: TestCoreIsLeast
  package: engine/solver/paths

- rule: A core holds takes without an answer for what nobody took.
  file: core.go
  old: 'if len(inside) < elements {'
  new: 'if len(inside) < 0*elements {'
  test: TestLostTakesInCores
  package: engine/solver/paths

- rule: A core holds the takes without an answer that can come first.
  file: core.go
  old: "\t\tif v.Call[x] < last {"
  new: "\t\tif false {"
  test: TestLostTakesInCores
  package: engine/solver/paths

- rule: A core may be of several registers.
  file: core.go
  old: 'if !ok && registerLike(s) {'
  new: 'if false {'
  test: TestManyKeysEqualSearch
  package: engine/solver/paths

- rule: A core of a number holds all adds.
  file: core_effects.go
  old: 'return fmt.Errorf("operation %d adds to the number and is left out", x)'
  new: 'continue'
  test: TestCoresOfEffects
  package: engine/solver/paths

- rule: What a core leaves out leaves its member as it was.
  file: core_effects.go
  old: "\tif sum != 0 {"
  new: "\tif false {"
  test: TestCoresOfEffects
  package: engine/solver/paths

- rule: At most one of a core stands among what it leaves out, and it changes the member.
  file: core_effects.go
  old: 'if kind := m.Kind[among]; c.v.Info[among] || kind != spec.MemberEnter && kind != spec.MemberLeave {'
  new: 'if false {'
  test: TestCoresOfEffects
  package: engine/solver/paths

- rule: A core holds whole blocks of a lock.
  file: core_effects.go
  old: 'if c.in[x] != c.in[ops[begin]] {'
  new: 'if false {'
  test: TestCoresOfEffects
  package: engine/solver/paths

- rule: A core of texts holds every append that may end one of them.
  file: core_register.go
  old: 'add(held{todo[0].key, s.ap.Token(rest)})'
  new: '_ = rest'
  test: TestCoreOfTexts
  package: engine/solver/paths

- rule: A search of views that gives up has found no violation.
  file: views.go
  old: 'decide(r); r.work > maxWork {'
  new: 'decide(r); false {'
  test: TestGivingUpIsNoVerdict
