- rule: A call that failed in a new way may have had no effect.
  file: judge.go
  old: 'j.orders = append(j.orders, []Call{r.Calls[1-client]})'
  new: ''
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: Two calls race if they succeed as they do in no serial order.
  file: judge.go
  old: 'return wrongOutcomes'
  new: 'return otherReplies'
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: A field that a second read lacks is no race.
  file: judge.go
  old: ' && !slices.ContainsFunc(j.laterStates, fits)'
  new: ''
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: A race must show again in further rounds.
  file: schedule.go
  old: 's.judgments[s.firstSuspicion:]'
  new: 's.judgments'
  test: TestVerdictsBetweenPassAndViolation

- rule: A pair whose calls never overlapped does not pass.
  file: results.go
  old: '!slices.ContainsFunc(s.concurrent, (*round).overlapped)'
  new: 'false'
  test: TestVerdictsBetweenPassAndViolation

- rule: The data of a round is removed after an interrupt.
  file: rounds.go
  old: 'Remove(context.WithoutCancel(ctx), round)'
  new: 'Remove(ctx, round)'
  test: TestAnInterruptKeepsTheRacesAndRemovesTheData
  package: harness/httpadapter
