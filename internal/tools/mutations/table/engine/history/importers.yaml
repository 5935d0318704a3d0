- rule: Two formats that fit are a question.
  file: detect.go
  old: "\tcase 1:\n\t\treturn fit[0]"
  new: "\tcase 1, 2:\n\t\treturn fit[0]"
  test: TestTwoFormatsThatFitAreAQuestion

- rule: An etcd log with a mistake is no log of another store.
  file: detect.go
  old: 'case t.fitClients > 0 && t.alike == t.ops:'
  new: 'case false:'
  test: TestTwoFormatsThatFitAreAQuestion

- rule: An operation that etcd lacks makes a log of another store.
  file: detect.go
  old: 'if !client || l.f == ":read" || l.f == ":write" || l.f == ":cas" {'
  new: 'if client || !client {'
  test: TestTwoFormatsThatFitAreAQuestion

- rule: A key-value log has no other fields.
  file: detect.go
  old: "\t\tdefault:\n\t\t\tstrict = false"
  new: "\t\tdefault:"
  test: TestTwoFormatsThatFitAreAQuestion

- rule: JSON with other fields than Jepsen's does not get its defaults.
  file: detect.go
  old: 'return isTyped && (!hasOthers || hasProcess && hasOperation)'
  new: 'return isTyped || (!hasOthers || hasProcess && hasOperation)'
  test: TestUneditedDraftsGiveNoWrongVerdict
  package: internal/pipeline

- rule: "Tables: a range is no key in any format."
  file: importers.go
  old: 'if o.StrictKeys &&'
  new: 'if false &&'
  test: TestTextFormats
  package: internal/pipeline

- rule: An empty line is no empty file.
  file: importers.go
  old: 'case src.Parts == nil && blank(src.Text):'
  new: 'case false:'
  test: TestLoadRefuses

- rule: "Tables: Plume's load of zeros is the initial state."
  file: plume.go
  old: 'r.takeLoadsAsInitial(rep)'
  new: '_ = rep'
  test: TestTextFormats
  package: internal/pipeline

- rule: "Reading: transactions: Plume's 0 is the initial state."
  file: plume.go
  old: 's.operands[s.keyLength:] == ",0"'
  new: 'false'
  test: TestTransactionsInEveryFormat

- rule: "Reading: transactions: Plume's transaction -1 is aborted."
  file: plume.go
  old: 'op.Outcome = history.Fail'
  new: 'op.Outcome = history.OK'
  test: TestTransactionsInEveryFormat

- rule: What a gzip file unpacks to has a ceiling.
  file: unpack.go
  old: 'case size > most:'
  new: 'case false:'
  test: TestUnpackingHasACeiling

- rule: The directory above a run is not checked as a history.
  file: place.go
  old: 'dir != path && IsRun(dir)'
  new: 'false'
  test: TestRunIsReadOnlyFromItsOwnDirectory

- rule: A directory or an archive with a second history is refused.
  file: siblings.go
  old: 'case isCompanion(name, chosen), entry.IsDir():'
  new: 'case true:'
  test: TestSecondHistoryIsRefused

- rule: A line of history.txt that is no operation raises a doubt.
  file: logs.go
  old: 'skipped = append(skipped, line)'
  new: 'skipped = nil'
  test: TestDamagedLineOfATextLogIsNotPassedOver

- rule: A last line that may be cut inside its value raises a doubt.
  file: importers.go
  old: 'plainLines[name] && mayBeCutOff(src.Text)'
  new: 'false'
  test: TestDamagedLineOfATextLogIsNotPassedOver
