- rule: An output replaces no file of the user.
  file: kinds.go
  old: 'p.info.Size() > 0 && !k.recognizes('
  new: 'false && !k.recognizes('
  test: TestOnlyOwnFilesAreReplaced

- rule: An output replaces no input, under any of its names.
  file: output.go
  old: 'p.path == other.path || os.SameFile(p.info, other.info)'
  new: 'p.path == other.path'
  test: TestEverySpellingIsTheSameFile

- rule: Two outputs are not one file.
  file: output.go
  old: 'case isTaken:'
  new: 'case isTaken && false:'
  test: TestEverySpellingIsTheSameFile

- rule: A link in the directory of a run is not followed.
  file: output.go
  old: 'replace(place{path: path}, kind'
  new: 'replace(locate(path), kind'
  test: TestLinksAndModes

- rule: A run does not take over a directory of the user.
  file: rundir.go
  old: '!slices.ContainsFunc(entries, needsSign)'
  new: 'len(entries) >= 0'
  test: TestForeignDirIsNoRunDir

- rule: A run that is repeated keeps what the user added to its directory.
  file: rundir.go
  old: 'if len(added) == 0 {'
  new: 'if true {'
  test: TestRunDirKeepsWhatTheUserAdded
