# A row for each code of a warning or a notice, in alphabetical order. TestEachRemarkAppears reads this file.
#
# Where a small history gives the code, the row is a case that the test runs:
#
#   check:    the arguments of "pinyon check", without quotes. $INPUTS is testdata/inputs at the root of the repository.
#   files:    the files in the directory of that check
#
# Otherwise the row names another test, which must fail unless the code appears:
#
#   test:     the directory of a package, and a test function in it
#   script:   or else the name of a script in testdata/script
#   asserts:  text in that function, or in a line "stdout" or "stderr" of that script. The default is the code in double
#             quotes.
#
# The row of a warning also has the exit status that it gives, which TestEachWarningGivesItsStatus compares.
# If its check is a case in which the warning changes nothing, "unchanged" is the status of that check.

aborted-reads:
  check: h.csv --model rw-register --level serializable --map process=session,f=op,key=key,in=value,out=value
  files:
    h.csv: |
      session,op,key,value
      1,begin,,
      1,write,x,1
      1,commit,,
      2,begin,,
      2,read,x,1
      2,rollback,,
      3,begin,,
      3,read,x,1
      3,commit,,

ambiguous-reads:
  status: 3
  check: $INPUTS/guess-unused-hints-a.jsonl --max-staleness 200ms

analysis-incomplete:
  status: 3
  check: h.jsonl --model s=set-final --model k=kv --level per-key-sequential
  files:
    h.jsonl: |
      {"pinyon":"history","version":1}
      {"process":0,"f":"add","key":"s","in":1,"invoke":0,"return":0,"outcome":"ok"}
      {"process":1,"f":"read","key":"s","out":[1],"invoke":0,"return":0,"outcome":"ok"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":0,"outcome":"ok"}
      {"process":0,"f":"get","key":"k","out":1,"invoke":0,"return":0,"outcome":"ok"}

answer-unused:
  status: 65
  unchanged: 0
  check: counted.jsonl --answer pop:1=ok
  files:
    counted.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":0,"f":"add","in":5,"request":1,"invoke":1,"return":4,"outcome":"ok"}
      {"process":1,"f":"add","in":5,"request":1,"invoke":2,"return":5,"outcome":"ok"}
      {"process":0,"f":"read","out":5,"invoke":8,"return":9,"outcome":"ok"}

bound-too-long:
  status: 3
  check: h.jsonl --max-staleness 1s
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":null,"invoke":20,"return":25,"outcome":"ok"}

bound-without-reads:
  status: 3
  check: h.jsonl --max-staleness 5ns
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"cas","key":"k","in":[1,2],"out":true,"invoke":20,"return":25,"outcome":"ok"}

caveat:
  status: 3
  test: harness TestAnAdaptersCaveatIsShownWithAnyVerdict
  asserts: "[caveat]"

class-unused:
  status: 65
  unchanged: 1
  check: back.jsonl --level misnamed.yaml
  files:
    back.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":0,"node":"primary","f":"add","in":1,"invoke":0,"return":1000000,"outcome":"ok"}
      {"process":0,"node":"primary","f":"add","in":2,"invoke":10000000,"return":11000000,"outcome":"ok"}
      {"process":1,"node":"near","f":"read","out":3,"invoke":30000000,"return":31000000,"outcome":"ok"}
      {"process":1,"node":"far","f":"read","out":1,"invoke":40000000,"return":41000000,"outcome":"ok"}
      {"process":1,"node":"far","f":"read","out":3,"invoke":90000000,"return":91000000,"outcome":"ok"}
    misnamed.yaml: |
      level: misnamed
      version: 1
      operations:
        - {when: a.node == "replica", level: max-staleness:200ms}

clause-unchecked:
  status: 3
  check: h.jsonl --oracle seq.yaml --level snapshot-isolation
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"cache:stale","initial_unknown":true}
      {"process":5,"f":"write","invoke":0,"outcome":"info","in":1}
      {"process":6,"f":"write","invoke":10,"outcome":"info","in":2}
      {"process":1,"f":"read","invoke":20,"outcome":"ok","return":25,"out":null,"hints":{"seq":5}}
      {"process":0,"f":"read","invoke":30,"outcome":"ok","return":35,"out":2,"hints":{"seq":5}}
      {"process":1,"f":"read","invoke":40,"outcome":"ok","return":45,"out":1,"hints":{"seq":5}}
    seq.yaml: |
      oracle: seq
      version: 1
      fields: {seq: int}
      order_by: seq
      ties: write_before_read
      reads: exact

client-sessions-fail:
  check: timeout.jsonl --level max-staleness:200ms+monotonic-reads
  files:
    timeout.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":0,"node":"primary","f":"add","in":1,"invoke":0,"return":1000000,"outcome":"ok"}
      {"process":0,"node":"primary","f":"add","in":2,"invoke":10000000,"return":11000000,"outcome":"ok"}
      {"process":1,"node":"near","f":"read","out":3,"invoke":30000000,"return":31000000,"outcome":"ok","client":"a"}
      {"process":1,"node":"primary","f":"add","in":10,"invoke":35000000,"outcome":"info","client":"a"}
      {"process":2,"node":"far","f":"read","out":1,"invoke":40000000,"return":41000000,"outcome":"ok","client":"a"}

clock-error-too-long:
  status: 3
  check: late.jsonl --clock-error 5ms
  files:
    late.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":1000000,"return":2000000,"outcome":"ok"}
      {"process":1,"f":"read","invoke":4000000,"return":5000000,"outcome":"ok","out":null}

coarse-times:
  status: 3
  check: h.csv --model kv --map process=client,f=op,key=key,in.put=value,out.get=value,invoke=start,return=end,unit=s
  files:
    h.csv: |
      client,op,key,value,start,end
      1,put,k,1,1,1
      2,get,k,null,1,1
      2,get,k,1,1,2

column-guessed:
  status: 65
  check: $INPUTS/misread-decimal-text-a.csv --model kv --map process=client,f=op,key=key,in=value,out=value,invoke=start,return=end

convergence-unchecked:
  status: 3
  test: harness/internal/checks TestADemandThatTheWorkloadCannotTestIsNoPass
  asserts: --allow convergence-unchecked

counts-approximate:
  status: 3
  check: h.jsonl --level eventual
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":0,"f":"add","in":6,"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"add","in":18,"invoke":20,"return":25,"outcome":"ok"}
      {"process":0,"f":"add","in":54,"invoke":30,"return":35,"outcome":"ok"}
      {"process":0,"f":"add","in":162,"invoke":40,"return":45,"outcome":"ok"}
      {"process":0,"f":"add","in":486,"invoke":50,"return":55,"outcome":"ok"}
      {"process":0,"f":"add","in":1458,"invoke":60,"return":65,"outcome":"ok"}
      {"process":0,"f":"add","in":4374,"invoke":70,"return":75,"outcome":"ok"}
      {"process":0,"f":"add","in":13122,"invoke":80,"return":85,"outcome":"ok"}
      {"process":0,"f":"add","in":39366,"invoke":90,"return":95,"outcome":"ok"}
      {"process":0,"f":"add","in":118098,"invoke":100,"return":105,"outcome":"ok"}
      {"process":0,"f":"add","in":354294,"invoke":110,"return":115,"outcome":"ok"}
      {"process":0,"f":"add","in":1062882,"invoke":120,"return":125,"outcome":"ok"}
      {"process":0,"f":"add","in":3188646,"invoke":130,"return":135,"outcome":"ok"}
      {"process":0,"f":"add","in":9565938,"invoke":140,"return":145,"outcome":"ok"}
      {"process":0,"f":"add","in":28697814,"invoke":150,"return":155,"outcome":"ok"}
      {"process":0,"f":"add","in":86093442,"invoke":160,"return":165,"outcome":"ok"}
      {"process":0,"f":"add","in":258280326,"invoke":170,"return":175,"outcome":"ok"}
      {"process":0,"f":"add","in":774840978,"invoke":180,"return":185,"outcome":"ok"}
      {"process":0,"f":"add","in":2324522934,"invoke":190,"return":195,"outcome":"ok"}
      {"process":0,"f":"add","in":6973568802,"invoke":200,"return":205,"outcome":"ok"}
      {"process":1,"f":"read","out":10460353200,"invoke":1,"return":300,"outcome":"ok"}
      {"process":1,"f":"read","out":10460353200,"invoke":400,"return":410,"outcome":"ok","hints":{"final":1}}

custom:
  status: 3
  test: internal/pipeline TestRemarksOfOwnCodeAreCustom

data-left:
  status: 0
  test: harness/httpadapter TestEachRemarkOfARaceAppears

default-level:
  check: $INPUTS/no-model-a.edn

default-reading:
  status: 65
  unchanged: 1
  check: $INPUTS/row-read-for-a-value.edn --model cas-register

default-unit:
  status: 65
  check: h.csv --model kv --max-staleness 100ms --map process=client,f=op,key=key,in.put=value,out.get=value,invoke=start,return=end
  files:
    h.csv: |
      client,op,key,value,start,end
      1,put,k,1,10,20
      1,put,k,2,30,40
      2,get,k,1,500,510

deleted-row-found:
  status: 0
  check: h.jsonl --level read-committed
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"rw-register"}
      {"process":0,"f":"txn","in":[["delete","x",true],["r","y",null]],"out":[["delete","x",true],["r","y",null]],"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"txn","in":[["delete","x",true],["r","y",null]],"out":[["delete","x",true],["r","y",null]],"invoke":20,"return":25,"outcome":"ok"}

effect-unseen:
  status: 3
  test: harness/httpadapter TestEachRemarkOfARaceAppears

expiry-unchecked:
  status: 3
  check: lease.jsonl --pending-expires 1s
  files:
    lease.jsonl: |
      {"pinyon":"history","version":1,"model":"lease:ttl=5s"}
      {"process":0,"f":"acquire","invoke":0,"return":1000,"outcome":"ok","out":true}
      {"process":1,"f":"acquire","in":{"owner":"b"},"invoke":1000000000,"outcome":"info"}
      {"process":2,"f":"write","in":{"owner":"b"},"invoke":5500000000,"return":5501000000,"outcome":"ok","out":true}

failover-untested:
  status: 0
  script: run-warnings
  asserts: failover-untested

fault-omitted:
  status: 3
  script: run-warnings
  asserts: too short to include the fault

faults-without-writes:
  status: 0
  test: harness TestStoredCaveatsCountWhateverTheirWords

fields-ignored:
  status: 3
  test: harness/httpadapter TestEachRemarkOfARaceAppears

file-reading:
  check: $INPUTS/unix-nanoseconds.jsonl

follow-assumption:
  test: internal/pipeline/follow TestDiscardingUnderAnExpiryGetsANotice
  asserts: remark.FollowAssumption.Is

fractured-read-allowed:
  status: 0
  check: h.jsonl --level read-atomic
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"list-append"}
      {"process":0,"f":"txn","in":[["append","x",1],["append","y",1]],"out":[["append","x",1],["append","y",1]],"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"txn","in":[["append","x",2]],"out":[["append","x",2]],"invoke":20,"return":25,"outcome":"ok"}
      {"process":2,"f":"txn","in":[["r","y",[]],["r","x",[1,2]]],"out":[["r","y",[]],["r","x",[1,2]]],"invoke":30,"return":35,"outcome":"ok"}

gaps-unchecked:
  status: 3
  script: causal-gaps-unchecked
  asserts: gaps-unchecked

gaps-unusable:
  status: 3
  unchanged: 0
  check: h.jsonl --oracle applied-index
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"index":1}}
      {"process":0,"f":"put","key":"l","in":1,"invoke":20,"return":25,"outcome":"ok","hints":{"index":1}}
      {"process":2,"f":"put","key":"k","in":2,"invoke":30,"outcome":"info"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":40,"return":45,"outcome":"ok","hints":{"applied":1}}

hint-missing:
  status: 65
  check: tally.jsonl --oracle typo.yaml
  files:
    tally.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":"a","invoke":0,"return":50,"outcome":"ok","hints":{"gen":1,"lsn":4}}
      {"process":1,"f":"put","key":"k","in":"b","invoke":5,"return":45,"outcome":"ok","hints":{"gen":2,"lsn":1}}
      {"process":2,"f":"get","key":"k","out":"a","invoke":10,"return":40,"outcome":"ok","hints":{"gen":2,"seen":1}}
    typo.yaml: |
      oracle: mine
      version: 1
      fields: {gen: int, lsn: int, sene: int}
      order_by: {write: [gen, lsn], read: [gen, sene]}
      ties: write_before_read

hint-misspelled:
  check: h.jsonl --oracle applied-index
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"index":1}}
      {"process":0,"f":"put","key":"k","in":2,"invoke":20,"return":25,"outcome":"ok","hints":{"index":2}}
      {"process":1,"f":"get","key":"k","out":1,"invoke":30,"return":35,"outcome":"ok","hints":{"aplied":1}}

hint-renamed:
  check: $INPUTS/hint-spelling-a.edn --model list-append --level serializable --oracle commit-order

hint-unreadable:
  status: 65
  unchanged: 3
  check: $INPUTS/oracle-undefined-a.jsonl --oracle $INPUTS/oracle-undefined-a.yaml

hints-sparse:
  status: 3
  check: h.jsonl --oracle key-version
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"version":1}}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok","hints":{"version":1}}
      {"process":1,"f":"get","key":"k","out":1,"invoke":30,"return":35,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":40,"return":45,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":50,"return":55,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":60,"return":65,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":70,"return":75,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":80,"return":85,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":90,"return":95,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":100,"return":105,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":110,"return":115,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":120,"return":125,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":130,"return":135,"outcome":"ok"}

hints-start-late:
  status: 3
  test: internal/pipeline/follow TestHintsThatStartLateGetAWarning
  asserts: remark.HintsStartLate.Is

hints-used:
  check: $INPUTS/gap-filled-by-another-key.jsonl --oracle applied-index --max-staleness 1s

ids-reused:
  status: 0
  test: harness/httpadapter TestEachRemarkOfARaceAppears

inferred-oracle:
  check: $INPUTS/guess-oracle-a.jsonl --max-staleness 200ms

inferred-oracle-contradicted:
  status: 65
  unchanged: 1
  check: $INPUTS/guess-dropped-a.jsonl --max-staleness 200ms

inferred-oracle-untested:
  status: 0
  test: internal/pipeline TestAGuessedOracleDoesNotCostTheVerdict
  asserts: remark.InferredOracleUntested.Is

inferred-setting:
  check: $INPUTS/counter-final-a/g-counter/20250101T120000.000Z

keyless-operations:
  status: 65
  check: h.jsonl
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok"}
      {"process":0,"f":"put","in":2,"invoke":30,"return":35,"outcome":"ok"}

lagging-replica:
  check: elsewhere.jsonl --max-staleness 20ms
  files:
    elsewhere.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"node":"n1","f":"put","key":"a","in":1,"invoke":0,"return":2000000,"outcome":"ok","hints":{"index":1}}
      {"process":0,"node":"n1","f":"put","key":"b","in":2,"invoke":3000000,"return":5000000,"outcome":"ok","hints":{"index":2}}
      {"process":1,"node":"n2","f":"get","key":"a","out":1,"invoke":40000000,"return":44000000,"outcome":"ok","hints":{"applied":1}}

late-job:
  status: 3
  test: harness/internal/race TestTheOtherCallMayComeBeforeAJob
  asserts: '[late-job]'

late-write:
  check: late.jsonl
  files:
    late.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":0,"outcome":"info"}
      {"process":1,"f":"write","in":2,"invoke":2000000000,"return":2001000000,"outcome":"ok"}
      {"process":1,"f":"read","invoke":2002000000,"return":2003000000,"outcome":"ok","out":1}

lenient-model-passes:
  check: h.jsonl
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"versioned-kv"}
      {"process":0,"f":"put","key":"k","in":["v",0],"out":17,"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"put","key":"k","in":["v",17],"out":30,"invoke":20,"return":25,"outcome":"ok"}

level-incomplete:
  check: header.jsonl --level all
  files:
    header.jsonl: |
      {"pinyon":"history","version":1,"model":"kv","level":"linearizable"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":0,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":null,"invoke":0,"return":0,"outcome":"ok"}

level-meaning:
  check: h.jsonl --level repeatable-read
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"rw-register"}
      {"process":0,"f":"txn","in":[["w","x",1]],"out":[["w","x",1]],"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"txn","in":[["r","x",1]],"out":[["r","x",1]],"invoke":20,"return":25,"outcome":"ok"}

lines-skipped:
  status: 65
  check: h.log --map process=client,f=op,key=key,in=value,out=value,invoke=start,return=end,unit=ms,skip=
  files:
    h.log: |
      {"client":"a","op":"put","key":"x","value":1,"start":0,"end":5}
      a overwrote x with 2
      {"client":"b","op":"get","key":"x","value":1,"start":20,"end":25}

losses-uncounted:
  status: 3
  test: harness/internal/checks TestADemandThatTheWorkloadCannotTestIsNoPass
  asserts: --allow losses-uncounted

lost-update-allowed:
  status: 0
  check: h.jsonl --level read-committed
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"mutex"}
      {"process":0,"f":"acquire","invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"acquire","invoke":20,"return":25,"outcome":"ok"}

misses-unchecked:
  status: 3
  check: lagging.jsonl --level session
  files:
    lagging.jsonl: |
      {"pinyon":"history","version":1,"model":"cache"}
      {"process":0,"f":"put","key":"user","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"put","key":"feed","in":5,"invoke":20,"return":25,"outcome":"ok"}
      {"process":1,"f":"get","key":"feed","out":5,"invoke":30,"return":35,"outcome":"ok"}
      {"process":1,"f":"get","key":"user","out":null,"invoke":40,"return":45,"outcome":"ok"}
      {"process":1,"f":"get","key":"user","out":1,"invoke":50,"return":55,"outcome":"ok"}

model-accepts-anything:
  status: 3
  test: internal/pipeline/internal/coverage TestEachOperationWithUncheckedResultsIsNamed
  asserts: model-accepts-anything

model-not-probed:
  status: 0
  test: internal/pipeline/internal/coverage TestTheProbeForUncheckedResultsSaysThatItWasCut
  asserts: model-not-probed cancelled

model-reading:
  check: $INPUTS/value-chosen-by-client.edn --model register

mostly-errors:
  check: $INPUTS/nine-lost-puts-two-took-effect.jsonl

moves-untested:
  status: 3
  test: harness TestARunWithoutAMoveHasACaveat
  asserts: --allow moves-untested

needs-discarded:
  status: 3
  test: internal/pipeline/follow TestConflictWithADiscardedOperationIsNoPass
  asserts: remark.NeedsDiscarded.In

new-errors:
  test: harness/httpadapter TestEachRemarkOfARaceAppears

no-hints-used:
  check: h.jsonl --max-staleness 5ns
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok"}

no-oracle:
  check: $INPUTS/etcd-range-of-keys

no-overlap:
  check: $INPUTS/guess-model-a.jsonl.gz

no-usable-hints:
  check: h.jsonl --oracle key-version
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok"}
      {"process":0,"f":"put","key":"l","in":1,"invoke":30,"return":35,"outcome":"ok"}
      {"process":1,"f":"get","key":"l","out":1,"invoke":40,"return":45,"outcome":"ok"}

node-untested:
  status: 3
  test: harness TestOnlyAClusterMayHaveANodeThatServesNothing

not-in-final-reads:
  check: h.jsonl --level timeline
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":0,"return":5,"outcome":"ok"}
      {"process":0,"f":"write","in":2,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"read","out":1,"invoke":200,"return":205,"outcome":"ok"}

nothing-changed:
  status: 3
  unchanged: 0
  check: $INPUTS/delete-of-an-absent-key.jsonl

null-results:
  status: 3
  test: internal/modelprogram TestDroppedNullIsPointedOut
  asserts: calls of take that returned null

numbering-unchecked:
  status: 3
  check: h.jsonl --oracle key-version:idle-writes=same
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv","initial_unknown":true}
      {"process":0,"f":"cas","key":"k","in":["ab","c"],"out":false,"invoke":10,"return":15,"outcome":"ok","hints":{"version":7}}
      {"process":0,"f":"append","key":"k","in":"b","invoke":20,"return":25,"outcome":"ok","hints":{"version":8}}
      {"process":0,"f":"put","key":"k","in":"ab","invoke":30,"return":35,"outcome":"ok","hints":{"version":8}}

odd-replies:
  test: harness/httpadapter TestEachRemarkOfARaceAppears

operations-unordered:
  status: 3
  check: two.jsonl --oracle seq.yaml --oracle applied-index
  files:
    two.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":1,"return":2,"outcome":"ok","hints":{"seq":1,"index":1}}
      {"process":0,"f":"write","in":2,"invoke":3,"return":4,"outcome":"ok","hints":{"seq":2,"index":2}}
      {"process":0,"f":"read","out":2,"invoke":5,"return":6,"outcome":"ok","hints":{"aplied":2}}
    seq.yaml: |
      oracle: by-seq
      version: 1
      fields: {seq: int}
      order_by: seq

oracle-incomplete:
  status: 3
  check: overlap.jsonl --level safe --oracle applied-index
  files:
    overlap.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"a","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"index":1}}
      {"process":0,"f":"put","key":"a","in":2,"invoke":15,"return":40,"outcome":"ok","hints":{"index":2}}
      {"process":1,"f":"get","key":"a","out":null,"invoke":20,"return":30,"outcome":"ok","hints":{"applied":0}}

oracle-scope-unclear:
  script: model-program-on-demand
  asserts: found without oracle version

oracle-unused:
  status: 65
  check: h.jsonl --oracle key-version --level eventual:t=1ns
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"version":1}}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok","hints":{"version":1}}

ordering:
  check: $INPUTS/hints-of-another-name.jsonl

other-check:
  check: $INPUTS/other-verdict-a/broadcast/20250101T120000.000Z --model set-full

other-design:
  status: 65
  check: h.jsonl --oracle applied-index --model a=register --model b=kv --init 2
  files:
    h.jsonl: |
      {"pinyon": "history", "version": 1, "model": "kv"}
      {"process": 0, "f": "put", "key": "b", "invoke": 1, "outcome": "ok", "in": 1, "return": 2, "hints": {"index": 4}}
      {"process": 1, "f": "put", "key": "b", "invoke": 3, "outcome": "info", "in": 3}
      {"process": 0, "f": "put", "key": "a", "invoke": 5, "outcome": "ok", "in": 2, "return": 6, "hints": {"index": 5}}
      {"process": 0, "f": "get", "key": "b", "invoke": 7, "outcome": "ok", "out": 3, "return": 8, "hints": {"applied": 5}}

pair-untested:
  status: 3
  test: harness/httpadapter TestEachRemarkOfARaceAppears

past-unchecked:
  status: 3
  check: h.jsonl --init 10
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"etcd"}
      {"process":0,"f":"put","in":{"key":"k","value":"v"},"out":{"revision":11},"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"range","in":{"key":"k","revision":5},"out":{"count":1,"revision":11},"invoke":20,"return":25,"outcome":"ok"}

pauses-missed:
  status: 3
  test: harness/internal/race TestAProxyThatTestsNothingGivesAWarning

positions-unchecked:
  status: 3
  check: h.jsonl --level session --oracle key-version:idle-writes=new,deletes=continue
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"version":1}}
      {"process":0,"f":"delete","key":"k","invoke":20,"return":25,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":30,"return":35,"outcome":"ok","hints":{"version":1}}
      {"process":2,"f":"get","key":"k","out":null,"invoke":40,"return":45,"outcome":"ok","hints":{"version":1}}

proxy-unused:
  status: 3
  test: harness/internal/race TestAProxyThatTestsNothingGivesAWarning

races-untested:
  status: 3
  test: internal/recorder TestOneProcessorIsNoPass
  asserts: races-untested

read-hints-unchecked:
  status: 3
  check: h.jsonl --level session --oracle seq.yaml
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok","hints":{"seq":1}}
      {"process":0,"f":"put","key":"k","in":2,"invoke":20,"return":25,"outcome":"ok","hints":{"seq":2}}
      {"process":1,"f":"get","key":"k","out":1,"invoke":30,"return":35,"outcome":"ok","hints":{"seq":2}}
    seq.yaml: |
      oracle: seq
      version: 1
      fields: {seq: int}
      order_by: seq
      ties: write_before_read
      scope: all
      reads: ordered

read-unchecked:
  status: 3
  test: harness/httpadapter TestEachRemarkOfARaceAppears

reading-untried:
  status: 3
  unchanged: 1
  check: many.jsonl
  files:
    many.jsonl: |
      {"pinyon":"history","version":1,"model":"set"}
      {"process":0,"f":"add","in":0,"out":true,"invoke":0,"return":5,"outcome":"ok"}
      {"process":0,"f":"insert","in":1,"out":true,"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"put","in":2,"out":true,"invoke":20,"return":25,"outcome":"ok"}
      {"process":0,"f":"sadd","in":3,"out":true,"invoke":30,"return":35,"outcome":"ok"}
      {"process":0,"f":"remove","in":0,"out":true,"invoke":40,"return":45,"outcome":"ok"}
      {"process":0,"f":"delete","in":1,"out":true,"invoke":50,"return":55,"outcome":"ok"}
      {"process":0,"f":"del","in":2,"out":true,"invoke":60,"return":65,"outcome":"ok"}
      {"process":0,"f":"erase","in":3,"out":true,"invoke":70,"return":75,"outcome":"ok"}
      {"process":0,"f":"contains","in":9,"out":true,"invoke":80,"return":85,"outcome":"ok"}

refusals-dropped:
  check: answered-cas.jsonl --level regular-weak --fail-cas drop
  files:
    answered-cas.jsonl: |
      {"pinyon":"history","version":1,"model":"cas-register","initial":1}
      {"process":0,"f":"cas","in":[2,3],"invoke":10,"return":20,"outcome":"ok","out":false}
      {"process":1,"f":"read","invoke":30,"return":40,"outcome":"ok","out":1}

refusals-unchecked:
  status: 3
  check: answered-cas.jsonl --level regular-weak
  files:
    answered-cas.jsonl: |
      {"pinyon":"history","version":1,"model":"cas-register","initial":1}
      {"process":0,"f":"cas","in":[2,3],"invoke":10,"return":20,"outcome":"ok","out":false}
      {"process":1,"f":"read","invoke":30,"return":40,"outcome":"ok","out":1}

repeated-values:
  check: repeats.jsonl --max-staleness 1
  files:
    repeats.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":1,"return":2,"outcome":"ok"}
      {"process":0,"f":"write","in":2,"invoke":3,"return":4,"outcome":"ok"}
      {"process":0,"f":"write","in":1,"invoke":5,"return":6,"outcome":"ok"}
      {"process":1,"f":"read","out":1,"invoke":7,"return":8,"outcome":"ok"}

replicas-uncompared:
  status: 3
  test: harness/internal/checks TestVerdictsOnReplicas
  asserts: --allow replicas-uncompared

replies-differ:
  status: 3
  test: harness/httpadapter TestEachRemarkOfARaceAppears

requirement-unmet:
  check: h.jsonl --require ok(put)>100
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":2,"invoke":20,"return":25,"outcome":"ok"}

rests-on-assumption:
  status: 1
  check: $INPUTS/gap-filled-by-another-key.jsonl --oracle applied-index --max-staleness 1s

rests-on-expiry:
  status: 1
  check: late.jsonl --pending-expires 10ms
  files:
    late.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":0,"f":"write","in":1,"invoke":0,"outcome":"info"}
      {"process":1,"f":"write","in":2,"invoke":2000000000,"return":2001000000,"outcome":"ok"}
      {"process":1,"f":"read","invoke":2002000000,"return":2003000000,"outcome":"ok","out":1}

rests-on-ignored:
  status: 1
  check: h.jsonl --model kv --ignore delete,incr,ping
  files:
    h.jsonl: |
      {"pinyon":"history","version":1}
      {"process":0,"f":"put","key":"a","in":1,"invoke":0,"return":1,"outcome":"ok"}
      {"process":0,"f":"delete","key":"a","invoke":2,"return":3,"outcome":"ok"}
      {"process":0,"f":"get","key":"a","out":null,"invoke":4,"return":5,"outcome":"ok"}
      {"process":1,"f":"put","key":"b","in":1,"invoke":0,"return":1,"outcome":"ok"}
      {"process":1,"f":"ping","invoke":2,"return":3,"outcome":"ok"}
      {"process":1,"f":"get","key":"b","out":null,"invoke":4,"return":5,"outcome":"ok"}
      {"process":2,"f":"put","key":"c","in":1,"invoke":0,"return":1,"outcome":"ok"}
      {"process":2,"f":"incr","key":"c","invoke":2,"return":3,"outcome":"ok"}
      {"process":2,"f":"get","key":"c","out":2,"invoke":4,"return":5,"outcome":"ok"}

result-misread:
  status: 1
  check: h.jsonl
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"queue"}
      {"process":0,"f":"enqueue","in":5,"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"dequeue","out":5,"invoke":20,"return":25,"outcome":"ok"}
      {"process":0,"f":"dequeue","out":-1,"invoke":30,"return":35,"outcome":"ok"}
      {"process":0,"f":"dequeue","out":5,"invoke":40,"return":45,"outcome":"ok"}

results-discarded:
  status: 3
  check: $INPUTS/count-equals-element-zero.jsonl

results-missing:
  status: 65
  check: h.jsonl --model-command registerprogram
  files:
    h.jsonl: |
      {"pinyon":"history","version":1}
      {"process":0,"f":"put","key":"k","in":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok"}
      {"process":1,"f":"get","key":"k","invoke":30,"return":35,"outcome":"ok"}

retries-explain:
  check: own-numbers.jsonl --map request=client+id
  files:
    own-numbers.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":1,"f":"add","in":10,"request":1,"invoke":0,"return":5,"outcome":"ok"}
      {"process":2,"f":"add","in":10,"request":1,"invoke":10,"return":15,"outcome":"ok"}
      {"process":3,"f":"read","out":20,"invoke":20,"return":25,"outcome":"ok"}

retry-hints-differ:
  status: 3
  check: nodes.jsonl --clock-error 0 --oracle key-version
  files:
    nodes.jsonl: |
      {"pinyon":"history","version":1,"model":"register","clock_error":{"n1":1,"n2":1}}
      {"process":0,"request":7,"f":"write","in":1,"invoke":1,"return":2,"outcome":"ok","node":"n1","hints":{"version":1}}
      {"process":0,"request":7,"f":"write","in":1,"invoke":3,"return":4,"outcome":"ok","node":"n2","hints":{"version":2}}
      {"process":0,"f":"read","out":1,"invoke":5,"return":6,"outcome":"ok","node":"n2","hints":{"version":2}}
      {"process":0,"f":"write","in":2,"invoke":7,"return":8,"outcome":"ok","node":"n2","hints":{"version":3}}

retry-never-expires:
  status: 3
  check: h.csv --pending-expires 5ms --model kv --map process=client,request=id,f=op,in.put=value,out.get=value,invoke=start,return=end,outcome=status,unit=ms
  files:
    h.csv: |
      client,id,op,value,start,end,status
      a,r,put,1,1,,info
      b,,put,2,20,21,ok
      a,r,put,1,30,,info
      b,,get,1,32,33,ok

retry-outside-session:
  status: 3
  check: h.csv --level sequential --model kv --map process=client,request=id,f=op,in.put=value,out.get=value,invoke=start,return=end,outcome=status,unit=ms
  files:
    h.csv: |
      client,id,op,value,start,end,status
      a,r,put,2,3,,info
      a,,get,null,4,5,ok
      a,r,put,2,6,7,ok
      a,,get,null,8,9,ok

retry-results-differ:
  check: two-keys.jsonl
  files:
    two-keys.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":"a","f":"get-and-add","key":"x","in":1,"out":0,"request":"r","invoke":0,"return":1,"outcome":"ok"}
      {"process":"a","f":"get-and-add","key":"x","in":1,"out":1,"request":"r","invoke":2,"return":3,"outcome":"ok"}
      {"process":"a","f":"add-and-get","key":"y","in":1,"out":1,"request":"s","invoke":4,"return":5,"outcome":"ok"}
      {"process":"a","f":"add-and-get","key":"y","in":1,"out":2,"request":"s","invoke":6,"return":7,"outcome":"ok"}

row-counts-contradict:
  status: 65
  check: h.jsonl --level read-committed
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"rw-register"}
      {"process":0,"f":"txn","in":[["r","x",null],["update-existing","x",1]],"out":[["r","x",null],["update-existing","x",1]],"invoke":10,"return":15,"outcome":"ok"}

row-counts-missing:
  status: 65
  check: h.jsonl --level read-committed
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"rw-register"}
      {"process":0,"f":"txn","in":[["w","x",1]],"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"txn","in":[["delete","x",null],["r","x",null]],"out":[["delete","x",null],["r","x",1]],"invoke":5,"return":20,"outcome":"ok"}

row-counts-unchecked:
  status: 3
  test: internal/pipeline TestRowCountsThatCannotBeDecidedAreUnchecked
  asserts: remark.RowCountsUnchecked.Is

row-order-unchecked:
  status: 65
  check: h.csv --model rw-register --level serializable --map process=session,f=op,key=key,in=value,out=value
  files:
    h.csv: |
      session,op,key,value
      1,insert,x,1
      2,insert,x,2
      3,delete,x,
      3,select,y,null

rule-never-applies:
  status: 3
  check: h.jsonl --oracle never.yaml
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"x","in":1,"invoke":0,"return":90,"outcome":"ok","hints":{"lsn":"0/FFF8","shard":"a","n":0,"ts":1700000000123456789.0000000002,"seq":99999999999999999999}}
      {"process":1,"f":"put","key":"x","in":2,"invoke":10,"return":80,"outcome":"ok","hints":{"lsn":"0/16B3748","shard":"a","n":0,"ts":1700000000123456789.0000000011,"seq":100000000000000000000}}
      {"process":2,"f":"get","key":"x","out":1,"invoke":95,"return":99,"outcome":"ok","hints":{"lsn":"0/16B3748","shard":"a","n":1,"ts":1700000000123456789.0000000011,"seq":100000000000000000000}}
    never.yaml: |
      oracle: x
      version: 1
      fields: {lsn: hex/hex}
      hard:
        - a.f == "write" && a.lsn < b.lsn

run:
  script: run-advice
  asserts: notice +a run does not take --numeric

run-failed:
  status: 65
  script: whole-runs
  asserts: run-failed

sessions-split:
  status: 65
  check: h.csv --model kv --level session --map process=client,f=op,key=key,in.put=value,out.get=value,invoke=start,return=end,outcome=status
  files:
    h.csv: |
      client,op,key,value,status,start,end
      ann,put,k,1,ok,10,20
      ann,put,k,2,ok,30,40
      bob,get,k,2,ok,50,60
      bob,get,k,,timeout,70,80
      bob,get,k,1,ok,90,100

sessions-untested:
  status: 3
  check: plume.txt
  files:
    plume.txt: |
      w(1,1,0,0)
      r(1,1,1,1)
      w(1,2,1,1)
      r(1,1,2,2)

setback-inexact:
  status: 65
  check: scans.jsonl --level max-staleness:1s+monotonic-reads --oracle seq.yaml
  files:
    scans.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"a","in":1,"invoke":0,"return":1,"outcome":"ok","hints":{"seq":1}}
      {"process":0,"f":"put","key":"b","in":2,"invoke":2,"return":3,"outcome":"ok","hints":{"seq":2}}
      {"process":1,"f":"scan","in":{},"out":[["a",1],["b",2]],"invoke":4,"return":5,"outcome":"ok","hints":{"seq":6}}
      {"process":1,"f":"scan","in":{},"out":[["a",1],["b",2]],"invoke":6,"return":7,"outcome":"ok","hints":{"seq":5}}
    seq.yaml: |
      oracle: seq
      version: 1
      fields: {seq: int}
      order_by: seq
      ties: write_before_read
      reads: exact
      scope: all

setting-unused:
  status: 65
  check: no-clients.jsonl --level sequential --sessions client
  files:
    no-clients.jsonl: |
      {"pinyon":"history","version":1,"model":"register"}
      {"process":1,"f":"write","in":1,"invoke":10,"return":20,"outcome":"ok"}
      {"process":1,"f":"read","invoke":30,"outcome":"info"}
      {"process":2,"f":"read","out":1,"invoke":50,"return":60,"outcome":"ok"}

shared-keys-slow:
  test: internal/modelprogram TestSlowSharedKeysRecommendKeysOnDemand
  asserts: remark.SharedKeysSlow.Is

shared-request-id:
  status: 65
  check: counted.jsonl
  files:
    counted.jsonl: |
      {"pinyon":"history","version":1,"model":"counter"}
      {"process":0,"f":"add","in":5,"request":1,"invoke":1,"return":4,"outcome":"ok"}
      {"process":1,"f":"add","in":5,"request":1,"invoke":2,"return":5,"outcome":"ok"}
      {"process":0,"f":"read","out":5,"invoke":8,"return":9,"outcome":"ok"}

smaller-batches:
  test: harness/httpadapter TestLimitsOfAServiceCauseNoAlarm

staleness-unmeasured:
  status: 3
  check: h.jsonl --level sequential --staleness
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"kv"}
      {"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":0,"outcome":"ok"}
      {"process":0,"f":"get","key":"k","out":1,"invoke":0,"return":0,"outcome":"ok"}

states-multiply:
  test: internal/pipeline TestEachMistakeInAModelIsNamedAndNoOther
  asserts: differ only in the order of a list

stronger-level-fails:
  check: $INPUTS/own-writes-a.jsonl --level read-your-writes

title-skipped:
  status: 65
  check: h.csv --map process=client,f=op,key=key,in=value,out=value,invoke=start,return=end,unit=ms
  files:
    h.csv: |
      a,put,x,2,10,15
      client,op,key,value,start,end
      a,put,x,1,0,5
      b,get,x,1,20,25

total-from-reads:
  status: 0
  check: $INPUTS/transfer-went-elsewhere.edn --model bank

undecided-advice:
  check: h.jsonl --max-states 3
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"cas-register"}
      {"process":0,"f":"read","out":0,"invoke":10,"return":15,"outcome":"ok"}
      {"process":1,"f":"write","in":1,"invoke":20,"return":90,"outcome":"ok"}
      {"process":2,"f":"cas","in":[1,2],"out":true,"invoke":20,"return":90,"outcome":"ok"}
      {"process":3,"f":"write","in":2,"invoke":20,"return":90,"outcome":"ok"}
      {"process":4,"f":"cas","in":[2,3],"out":true,"invoke":20,"return":90,"outcome":"ok"}
      {"process":5,"f":"write","in":3,"invoke":20,"return":90,"outcome":"ok"}
      {"process":6,"f":"cas","in":[3,1],"out":true,"invoke":20,"return":90,"outcome":"ok"}
      {"process":7,"f":"write","in":1,"invoke":20,"return":90,"outcome":"ok"}
      {"process":8,"f":"cas","in":[1,2],"out":true,"invoke":20,"return":90,"outcome":"ok"}

unfinished-reads:
  status: 3
  check: unfinished.csv --model rw-register --level snapshot-isolation --map process=session,f=op,key=key,in=value,out=value
  files:
    unfinished.csv: |
      session,op,key,value
      1,insert,x,1
      2,begin,,
      2,select,x,1
      1,begin,,
      1,select,x,1
      1,update,x,2
      1,commit,,
      2,select,x,2

unit-untried:
  status: 65
  unchanged: 2
  check: h.csv --model kv --max-staleness 100ms --max-states 1 --engine wing-gong --map process=client,f=op,key=key,in.put=value,out.get=value,invoke=start,return=end
  files:
    h.csv: |
      client,op,key,value,start,end
      1,put,k,1,10,20
      2,put,k,2,10,20
      3,put,k,1,10,20
      4,get,k,2,10,20
      4,get,k,1,30,40

waits-outside:
  test: harness/internal/race TestAPassSaysWhatWasForced

watches-unchecked:
  status: 3
  unchanged: 1
  check: report
  files:
    report/client-1/operations.json: |
      {"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"x"}}}]}},"Call":10,"Output":{"Txn":{"Results":[{}]},"Revision":2},"Return":20}
      {"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"delete-operation","Delete":{"Key":"a"}}]}},"Call":30,"Output":{"Txn":{"Results":[{"Deleted":1}]},"Revision":2},"Return":40}
    report/client-3/watch.json: |
      {"Request":{"Key":"a","Revision":3},"Responses":[{"IsProgressNotify":true,"Revision":3,"Time":50}]}

write-ignored:
  status: 65
  script: convert-warnings
  asserts: write-ignored

write-untested:
  status: 3
  test: harness/internal/observer TestAWriteThatKeepsFailingIsNoPass

writes-missing:
  status: 3
  test: harness/internal/checks TestSilentNodeMayHaveTheMissingWrites

zero-revisions:
  status: 65
  check: h.jsonl
  files:
    h.jsonl: |
      {"pinyon":"history","version":1,"model":"etcd"}
      {"process":0,"f":"put","in":{"key":"k","value":"v"},"out":{"revision":2},"invoke":10,"return":15,"outcome":"ok"}
      {"process":0,"f":"range","in":{"start":"k"},"out":{"kvs":[{"key":"k","value":"v","mod_revision":0,"version":0}],"count":1,"revision":2},"invoke":20,"return":25,"outcome":"ok"}
