- rule: Merged files share one time origin.
  file: merge.go
  old: 't + l.raw.Header.TimeOrigin - all.Header.TimeOrigin'
  new: 't'
  test: TestTogetherCrashNotes

- rule: Coarse times count in any of the merged files.
  file: merge.go
  old: 'max(all.Resolution, own.Resolution)'
  new: '0'
  test: TestCoarseTimesOfMergedFiles
  package: internal/pipeline
