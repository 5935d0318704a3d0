- rule: The description of a statement has none of its literals.
  file: lexer.go
  old: 'token{kind: literal, text: "?", followsSpace: followsSpace}'
  new: 'token{kind: literal, text: text, followsSpace: followsSpace}'
  test: TestTextHasNoValues

- rule: An escaped quote does not end a string in a statement.
  file: lexer.go
  old: '&& backslashEscapes, c == quote'
  new: '&& false, c == quote'
  test: TestTextHasNoValues

- rule: In MySQL, text in double quotes is a value.
  file: lexer.go
  old: '&& l.QuotesStrings:'
  new: '&& false:'
  test: TestTables

- rule: Nothing after the first quote of a statement is shown if its quotes do not pair up.
  file: lexer.go
  old: 'l.isUnclosed && firstQuote >= 0'
  new: 'false'
  test: TestTextHasNoValues

- rule: The value in SET is hidden even without quotes.
  file: sql.go
  old: 'isValue && t.isName()'
  new: 'false'
  test: TestTextHasNoValues

- rule: Of a Redis command, only the name and the keys are shown.
  file: redis.go
  old: 'command.keys(words[1:])'
  new: 'words[1:]'
  test: TestRedisShowsOnlyKeys

- rule: A long word in a Redis key is hidden, since it may be a token.
  file: redis.go
  old: 'len(word) >= longWord'
  new: 'false'
  test: TestRedisShowsOnlyKeys

- rule: In MySQL, text in double quotes is hidden whatever mode the server announces.
  file: lexer.go
  old: 't.text = "?" //'
  new: '//'
  test: TestTextHasNoValues

- rule: In MySQL, nothing is shown after a string whose end depends on the mode.
  file: sql.go
  old: 'return t.hasUncertainEnd'
  new: 'return false'
  test: TestTextHasNoValues

- rule: A part of a Redis key is hidden unless it is one plain word.
  file: redis.go
  old: 'parts[i] = "?"'
  new: 'parts[i] = part'
  test: TestRedisShowsOnlyKeys
