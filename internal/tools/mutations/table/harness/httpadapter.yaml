- rule: The trial leaves the keys of the load unwritten.
  file: adapter.go
  old: 's.written = append(s.written, s.load)'
  new: 's.load = s.written[0]'
  test: TestExample

- rule: A status that the file does not cover is pending.
  file: client.go
  old: 'x.rule != nil && x.rule.outcome == "fail"'
  new: 'x.reply != nil'
  test: TestReplies

- rule: A request that has been sent has not failed.
  file: client.go
  old: 'i == 0 && !sent'
  new: 'i == 0 && (!sent || x.reply == nil)'
  test: TestNothingIsSentTwice

- rule: An operation is pending once its first request has been sent.
  file: client.go
  old: 'c.unsuccessful(x, i == 0, err)'
  new: 'c.unsuccessful(x, true, err)'
  test: TestSeveralRequests

- rule: A default fails only a first request.
  file: client.go
  old: 'refused && (i == 0 || !x.rule.inherited)'
  new: 'refused'
  test: TestADefaultFailureDoesNotUndoAnEarlierRequest

- rule: A default spares a status that is listed.
  file: client.go
  old: 'isListed && r.inherited && r.when == nil'
  new: 'isListed && false'
  test: TestADefaultForAClassSparesAListedStatus

- rule: A redirect never leads to where the request has been.
  file: client.go
  old: 'slices.Contains(visited, at) ||'
  new: ''
  test: TestRedirects

- rule: A client reaches every node by its own route.
  file: client.go
  old: 'dial(ctx, c.routes[n], n.tls)'
  new: 'dial(ctx, addressOf(n.url), n.tls)'
  test: TestRedirects

- rule: An empty body is no absent value.
  file: client.go
  old: 'if !isJSON {'
  new: 'if !isJSON && body != "" {'
  test: TestReplies

- rule: A body that cannot be decoded is no result.
  file: coding.go
  old: 'case utf8.Valid(body):'
  new: 'case utf8.Valid(nil):'
  test: TestContentCodings

- rule: The defaults' conditions come before a request's own rules.
  file: description.go
  old: 'rules = append(rules, p.defaults.rules[status[:1]+"xx"]...)'
  new: '_ = rules'
  test: TestDefaultRules

- rule: A token that begins like a key is no key.
  file: namespace.go
  old: 'wholeKeys: s.isCustom'
  new: 'wholeKeys: false'
  test: TestTheStoresOwnStringsGoBackUnchanged

- rule: A write follows only redirects that promise it had no effect.
  file: redirect.go
  old: 'return s.onlyReads'
  new: 'return true'
  test: TestRedirects

- rule: No rule makes a write follow 303.
  file: redirect.go
  old: 'status == http.StatusSeeOther && !s.onlyReads'
  new: 'false'
  test: TestAWriteIsNotSentAgain

- rule: A GET is a write if no other request does the writing.
  file: redirect.go
  old: 'hasUnsafeMethod && isSafe(s.method)'
  new: 'hasUnsafeMethod != isSafe(s.method)'
  test: TestAWriteIsNotSentAgain

- rule: An empty digest is no digest.
  file: state.go
  old: 'case word == "":'
  new: 'case false:'
  test: TestDigests

- rule: The bytes of a binary digest count.
  file: state.go
  old: 'mapLeaves(pair[1], quoteText)'
  new: 'pair[1]'
  test: TestDigests

- rule: The trial refuses a result that the model does not allow.
  file: trial.go
  old: 'if checked.Kind != pinyon.Violation {'
  new: 'if checked != nil {'
  test: TestTrialFindsMistakes

- rule: The trial's cas must replace a value.
  file: trial.go
  old: 'if t.mustReplace(ctx, op) {'
  new: 'if false {'
  test: TestTrialRefusesACasThatCannotReplace

- rule: The trial tests a rule redirect.
  file: trial.go
  old: 't.beforeRepeat = t.checkNotPerformed'
  new: '_ = t.checkNotPerformed'
  test: TestTrialChecksThatARedirectedWriteWasNotPerformed

- rule: The trial waits for a store that lags.
  file: trial.go
  old: 'return !writes, found'
  new: 'return false, found'
  test: TestTrialLetsStoresThrough

- rule: An id that a read of the setup has found is not test data.
  file: race_file.go
  old: ' && !s.onlyReads'
  new: ''
  test: TestMistakesInAFileOfRacesHarmNothing

- rule: An id that two rounds share is not test data.
  file: kept.go
  old: 'if common != nil {'
  new: 'if false {'
  test: TestMistakesInAFileOfRacesHarmNothing

- rule: A cleanup that finds nothing of a fresh round has failed.
  file: race_cleanup.go
  old: 'return notFound'
  new: '_ = notFound'
  test: TestACleanupThatRemovesNothingEndsTheSearch

- rule: A reply that refuses the credentials does not mean that the data is gone.
  file: race_cleanup.go
  old: ' && !refusesCredentials(reply.Status)'
  new: ''
  test: TestARefusedCleanupIsReported

- rule: A second try of a cleanup does not repeat a removal.
  file: race_cleanup.go
  old: ' || slices.Contains(space.cleanedUp, op)'
  new: ' || slices.Contains(space.cleanedUp, nil)'
  test: TestOnlyTheTwinRepeatsItsRemovals

- rule: Each removal of a cleanup gets a second try.
  file: race_cleanup.go
  old: 'try.number = 1'
  new: ''
  test: TestEachRemovalGetsASecondTry

- rule: No removal is tried again after a later one, which may have emptied the trash.
  file: race_cleanup.go
  old: 'if failure == nil {'
  new: 'if true {'
  test: TestNoRemovalIsTriedAgainAfterALaterOne

- rule: A chain that finds nothing before the request at which it has failed is not done.
  file: race_cleanup.go
  old: 'len(c.exchanges) >= chain.requests'
  new: 'true'
  test: TestAChainThatFailsHalfwayIsNotTakenForDone

- rule: A repeated removal of the last rounds does not hide their failure.
  file: race_cleanup.go
  old: 'return r.failureOfRest'
  new: 'defer func() { r.failureOfRest = nil }(); return r.failureOfRest'
  test: TestTheFailureOfTheLastCleanupStays

- rule: The trial reads the first round before its logout.
  file: race_cleanup.go
  old: ' || space == r.first)'
  new: ')'
  test: TestALogoutHidesNoMistakeInTheCleanup

- rule: The reply to a user who has removed themselves does not mean that the data is gone.
  file: race_cleanup.go
  old: 'if r.race.mayRemoveItsOwnUser(op) {'
  new: 'if false {'
  test: TestARefusedCleanupIsReported

- rule: A token in a reply is hidden.
  file: race_secrets.go
  old: 'secrets = append(secrets, rest)'
  new: ''
  test: TestRacesBehindALogin

- rule: A round is not read once a later one has got its id.
  file: race.go
  old: 'earlier.hasLostID = true'
  new: ''
  test: TestAServiceThatReusesIDs
