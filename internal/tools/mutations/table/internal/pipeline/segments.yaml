- rule: "Endless: a pending write outlasts its segment."
  file: write.go
  old: 'h.Outcome(i) != history.Info || w.IsRead(h.F(i))'
  new: 'true'
  test: TestEveryCut
