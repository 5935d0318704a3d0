- rule: A failed read tests no rename.
  file: files_contents.go
  old: 'a.ok() && b.ok()'
  new: 'b.ok()'
  test: TestFailedReadDoesNotTestARename

- rule: "Probe: a pass without chances to break is not held."
  file: judge.go
  old: 't.chances >= minChances:'
  new: 't.chances >= 0:'
  test: TestWhatWasNotExercisedIsNotHeld

- rule: "Probe: a replica that shows no write holds nothing."
  file: judge.go
  old: 't.whyUntested != ""'
  new: 'false'
  test: TestAReplicaThatShowsNoWriteIsUntested

- rule: "Probe: a replica claims only what is promised of replicas."
  file: kv.go
  old: 'cmp.Or(p.DeclaredLevel, e.Replica, claimed)'
  new: 'cmp.Or(p.DeclaredLevel, claimed)'
  test: TestOnlyAReplicaMayLag

- rule: "Probe: compare-and-set is held to a weaker promise too."
  file: kv.go
  old: "f = promised\n\t\t\t\tf.Claimed = true"
  new: "f = promised\n\t\t\t\tf.Claimed = false"
  test: TestTwoWinnersBreakAWeakerPromiseToo

- rule: "Probe: writes that do not overlap are no race."
  file: operations.go
  old: 'a.overlaps(writes[i]) && '
  new: ''
  test: TestARaceNeedsWritesThatMet

- rule: "Probe: an overloaded store's 429 decides no race."
  file: pacing.go
  old: 't.overloaded() || '
  new: ''
  test: TestARacerThatWasDroppedAtRandomTestsNothing

- rule: "Probe: a required guarantee must be held."
  file: report.go
  old: 'f.Required && f.State != Held'
  new: 'f.Required && f.State == Broken'
  test: TestWhatWasNotExercisedIsNotHeld

- rule: "Probe: only a claimed guarantee fails by being broken."
  file: report.go
  old: 'return f.Claimed && f.State == Broken ||'
  new: 'return f.State == Broken ||'
  test: TestOnlyAReplicaMayLag

- rule: "Probe: S3 does not claim linearizability."
  file: s3.go
  old: 'f.Claimed = q.name != s3Unclaimed'
  new: 'f.Claimed = true'
  test: TestS3MayInvertReadsDuringAPut

- rule: "Probe: S3's other guarantees allow a new-old inversion."
  file: s3.go
  old: 'const s3Level = "regular"'
  new: 'const s3Level = "linearizable"'
  test: TestS3MayInvertReadsDuringAPut

- rule: "Probe: a read during a put must not be stale."
  file: s3_reads.go
  old: 'a.judgeReads(s3Level)'
  new: 'a.judgeReads(anyLag)'
  test: TestS3MustNotReadStaleDuringAPut

- rule: "Probe: what is claimed of read-only transactions is checked."
  file: sql.go
  old: 'readers.State == Broken'
  new: 'false && readers.State == Broken'
  test: TestSQLClaimsThatAreBroken

- rule: "Probe: a blocked statement counts only if another attempt agrees."
  file: sql_anomalies.go
  old: 'agreed := played.blocked == nil ||'
  new: 'agreed := true ||'
  test: TestASlowStatementIsNotBlocked

- rule: "Probe: an anomaly that the claim forbids is not allowed."
  file: sql_anomalies.go
  old: 'consistency.Implies(claimed, c.level)'
  new: 'false && consistency.Implies(claimed, c.level)'
  test: TestSQLClaimsThatAreBroken

- rule: "Probe: Galera does not claim serializability across nodes."
  file: sql_cluster.go
  old: 'everywhere.unclaimed = true'
  new: 'everywhere.unclaimed = false'
  test: TestGaleraIsSerializableOnlyOnOneNode

- rule: "Probe: serializability on one node is tested on one node."
  file: sql_cluster.go
  old: 'endpoints[:1]'
  new: 'endpoints'
  test: TestGaleraIsSerializableOnlyOnOneNode

- rule: "Probe: only a conflict prevents an anomaly by an error."
  file: sql_interleave.go
  old: 'conflictError().MatchString(a.err)'
  new: 'conflictError().MatchString(a.err) || a.err != ""'
  test: TestAnErrorIsNotAPrevention
