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
  file: race_reply.go
  old: '; !r.isJSON {'
  new: '; !r.isJSON && len(r.body) > 0 {'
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
  old: 'if common != nil || '
  new: 'if '
  test: TestMistakesInAFileOfRacesHarmNothing

- rule: A cleanup that finds nothing of a fresh round has failed.
  file: race_cleanup.go
  old: 'cmp.Or(removal.Failure, space.notFound)'
  new: 'removal.Failure'
  test: TestACleanupThatRemovesNothingEndsTheSearch

- rule: A second try of a cleanup does not repeat a removal.
  file: race_cleanup.go
  old: 'c.resume = resumption{step: first, previous: x.previous(), earlier: x.earlier}'
  new: ''
  test: TestAChainThatFailsHalfwayIsNotTakenForDone

- rule: Each removal of a cleanup gets a second try.
  file: race_cleanup.go
  old: 'triesWhileBusy = 2, 4'
  new: 'triesWhileBusy = 1, 4'
  test: TestEachRemovalGetsASecondTry

- rule: The rest of a chain is sent if a write has done its first step.
  file: race_cleanup.go
  old: 'if next == len(op.steps) || x.step.onlyReads {'
  new: 'if true {'
  test: TestAChainGoesOnIfAWriteHasDoneItsFirstStep

- rule: A redirect to another place does not count as a removal.
  file: race_cleanup.go
  old: 'return place != "" && '
  new: 'return false && '
  test: TestDataThatStaysIsReported

- rule: The lost reply to a setup is reported.
  file: race_cleanup.go
  old: 'if space.lostVariable == "" || '
  new: 'if true || '
  test: TestDataThatStaysIsReported

- rule: A request is held back if its target is other data.
  file: race_guard.go
  old: 'if verdict == foreign {'
  new: 'if false {'
  test: TestNoRequestIsSentToOtherData

- rule: If a service reuses ids, the target of every removal is read.
  file: race_guard.go
  old: ' || r.reusesIDs && '
  new: ' || false && '
  test: TestNoCleanupHitsAReusedID

- rule: A token does not name test data.
  file: kept.go
  old: 'if !renamesTokens && '
  new: 'if false && '
  test: TestNoRequestIsSentToOtherData

- rule: Each concurrent round has new connections.
  file: race.go
  old: "\tr.closeConnections()\n\tvar ready"
  new: 'var ready'
  test: TestEachConcurrentRoundHasNewConnections

- rule: The job of a serial call ends before the next call.
  file: race.go
  old: 'time.Sleep(p.Settle)'
  new: ''
  test: TestRacesThatNoiseOrAnErrorMightHide

- rule: A long random word in the reply to a write is hidden.
  file: race_secrets.go
  old: 'if isGibberish(word) && '
  new: 'if false && '
  test: TestNoSecretInAReplyIsShown

- rule: A repeated removal of the last rounds does not hide their failure.
  file: race_cleanup.go
  old: 'return r.failureOfRest'
  new: 'defer func() { r.failureOfRest = nil }(); return r.failureOfRest'
  test: TestTheFailureOfTheLastCleanupStays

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

- rule: A message about the previous request does not make a page the round's.
  file: race_guard.go
  old: 'if read != nil && !read.reply.hasJSON() && '
  new: 'if false && '
  test: TestMistakesBehindFormsAreExplainedWithoutSecrets

- rule: The guard reads only a collection that the file reads.
  file: race_guard.go
  old: '(read == collection || strings.HasPrefix(read, collection+"/"+anyID))'
  new: 'read+collection != ""'
  test: TestTheGuardPerformsNoAction

- rule: A request whose path ends in a fixed id is held back.
  file: race_guard.go
  old: 'if looksLikeID(i.segments[last]) &&'
  new: 'if false &&'
  test: TestTheGuardPerformsNoAction

- rule: A pause ends when Pinyon is killed, although its adapter lives on.
  file: race.go
  old: 'op.F == "Play" && r.proxy != nil'
  new: 'false'
  test: TestAKilledSearchEndsItsPause
