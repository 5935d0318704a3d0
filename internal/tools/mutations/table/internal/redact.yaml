- rule: A URL in a message ends before its first parameter.
  file: urls.go
  old: 'end = min(end, at[0])'
  new: 'end = max(end, at[0])'
  test: TestMisplacedSecretsAreRefusedAndHidden
  package: harness

- rule: A command hides the values that it names as secrets.
  file: known.go
  old: 'return maskNamed(Own(text))'
  new: 'return Own(text)'
  test: TestSecretsAreFoundByTheirNames

- rule: The free text of a history ends after the name of a secret.
  file: known.go
  old: 'return maskFreeText(Own('
  new: 'return strings.Clone(Own('
  test: TestFreeTextEndsAfterTheNameOfASecret

- rule: A quotation ends after the name of a secret.
  file: known.go
  old: 'return maskFreeText(maskCredentials('
  new: 'return strings.Clone(maskCredentials('
  test: TestFreeTextEndsAfterTheNameOfASecret

- rule: The password of a URL is hidden however the URL is escaped.
  file: urls.go
  old: 'findUnescaped(text, findCredentials)'
  new: 'findCredentials(text)'
  test: TestFreeTextLosesItsSecretsHoweverItIsEscaped

- rule: A password inside any variable is a secret.
  file: find.go
  old: 'inValue(value)...'
  new: 'inValue("")...'
  test: TestSecretsOfVariables

- rule: The password of an address without a scheme is hidden.
  file: users.go
  old: 'FindAllStringSubmatchIndex(withoutSchemes, -1)'
  new: 'FindAllStringSubmatchIndex(withoutSchemes, 0)'
  test: TestEveryFilterHidesThePasswordBeforeAnAt

- rule: The name of a node keeps a user that is no token, since it may tell two nodes apart.
  file: users.go
  old: 'if looksLikeKey(user) {'
  new: 'if user != "" {'
  test: TestNodesKeepWhatTellsThemApart
