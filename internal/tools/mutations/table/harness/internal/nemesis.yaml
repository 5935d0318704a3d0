- rule: An action without an effect is not verified.
  file: actions.go
  old: 'e.Verified = e.Effect != ""'
  new: 'e.Verified = true'
  test: TestActionIsVerifiedByItsEffect

- rule: A node that was hardly used shows no effect.
  file: effect.go
  old: 'expected >= minExpectedOps &&'
  new: ''
  test: TestEffectOfAFault

- rule: A fault on links that nobody uses shows nothing.
  file: evidence.go
  old: 'e.Verified = e.Verified && busy'
  new: '_ = busy'
  test: TestFaultOnIdleLinkIsNotVerified

- rule: A probe that passes during a fault shows that there is none.
  file: evidence.go
  old: 'p.Before && p.During && p.After'
  new: 'p.Before && p.After'
  test: TestFaultThatLetsThroughIsNotVerified

- rule: A link must come back after a fault.
  file: evidence.go
  old: 'p.Before && p.During && p.After'
  new: 'p.Before && p.During'
  test: TestFaultThatStaysIsNotVerified

- rule: A link must have worked before a fault.
  file: evidence.go
  old: 'p.Before && p.During && p.After'
  new: 'p.During && p.After'
  test: TestEvidence

- rule: A fault that could not be taken back is not verified.
  file: evidence.go
  old: 'e.Applied && (e.Error == "" || e.crashed)'
  new: 'e.Applied'
  test: TestEvidence

- rule: A link fault that affected no packet is not verified.
  file: evidence.go
  old: 'e.Packets > 0'
  new: 'true'
  test: TestFaultWithoutPacketsIsNotVerified
  package: harness

- rule: "Disk: an I/O error excuses the node."
  file: faults_disk.go
  old: 'excuse() // before'
  new: '_ = excuse // before'
  test: TestSlowAndFailingCalls

- rule: "Run: an operation that was called before a fault is not inside it."
  file: inside.go
  old: 'called < since'
  new: 'since < 0'
  test: TestInsideCountsWhatAFaultEncloses

- rule: Every fault is taken back.
  file: nemesis.go
  old: 'err = errors.Join(err, n.undo(undo, in))'
  new: '_ = undo'
  test: TestFaultIsVerified

- rule: It is taken back also when the run has ended.
  file: nemesis.go
  old: "\t// Everything is taken back,"
  new: "\tif ctx.Err() != nil {\n\t\treturn nil\n\t}\n\t// Everything is taken back,"
  test: TestStepsEndWithTheRun

- rule: A link that does not heal keeps no other from healing.
  file: nemesis.go
  old: "\t\tthere, back := n.rule("
  new: "\t\tif err != nil {\n\t\t\treturn err\n\t\t}\n\t\tthere, back := n.rule("
  test: TestUndoGoesOnAfterAnError

- rule: A node that does not start keeps no other from starting.
  file: nodefaults.go
  old: 'errs[i] = do(ctx, in.hits[id]) })'
  new: "_ = id })\n\tfor i := 0; i < len(errs) && (i == 0 || errs[i-1] == nil); i++ {\n\t\terrs[i] = do(ctx, in.hits[in.Nodes[i]])\n\t}"
  test: TestEveryNodeIsReachedDespiteErrors

- rule: No other fault is in place during a replacement.
  file: nemesis.go
  old: 'gate = &n.gate'
  new: '_ = gate'
  test: TestReplaceIsAlone

- rule: A node that exits because it was removed has not crashed.
  file: replace.go
  old: 'c.AllowExit(h.node)'
  new: '_ = c'
  test: TestReplaceIsCompleted

- rule: No node is replaced if the others are no undamaged majority.
  file: replace.go
  old: '2*sound <= len(c.Topology.Nodes)'
  new: 'sound < 0'
  test: TestReplaceKeepsDataThatIsNeeded

- rule: An upgrade that the adapter ignored is not verified.
  file: upgrade.go
  old: 'os.SameFile(program, server)'
  new: 'program != server'
  test: TestUpgradeIsVerifiedByTheProgram

- rule: A fault that hits nothing is an error.
  file: nemesis.go
  old: 'if len(places) == 0 {'
  new: 'if len(places) < 0 {'
  test: TestFaultThatHitsNothingIsAnError
