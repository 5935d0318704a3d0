- rule: A draft leaves no column out unasked.
  file: draft.go
  old: 'd.askAboutColumns(d.assignColumns())'
  new: 'd.assignColumns()'
  test: TestUneditedDraftsGiveNoWrongVerdict
  package: internal/pipeline

- rule: A column gets no role while another has a name for it.
  file: columns.go
  old: 'if len(named) == 1 {'
  new: 'if len(named) >= 1 {'
  test: TestScripts/draft
  package: cmd
