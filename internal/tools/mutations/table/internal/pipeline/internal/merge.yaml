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

- rule: Converted files whose units may differ are not merged.
  file: merge.go
  old: 'case l.mayHaveOtherUnit(first):'
  new: 'case false:'
  test: TestScripts/convert-doubts
  package: cmd

- rule: The unit of a table is in doubt beside a table that has one.
  file: merge.go
  old: 'all.BareTime.IsBesideUnits = true'
  new: ''
  test: TestScripts/convert-doubts
  package: cmd
