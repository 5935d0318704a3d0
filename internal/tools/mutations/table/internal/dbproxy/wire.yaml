- rule: The values of MySQL's query attributes are not taken for SQL.
  file: mysql.go
  old: 'm.describe(p, m.has(myQueryAttributes))'
  new: 'm.describe(p, false)'
  test: TestMySQL

- rule: The data of LOAD DATA LOCAL is not taken for a statement.
  file: mysql_replies.go
  old: 'm.isSendingFile.Store(true)'
  new: 'm.isSendingFile.Store(false)'
  test: TestMySQL

- rule: Strings are read with the escapes that PostgreSQL has announced.
  file: postgres.go
  old: 'string(value) == "off"'
  new: 'string(value) == ""'
  test: TestPostgres

- rule: What came before a held statement reaches the server.
  file: relay.go
  old: "\t\tc.requests.flush()\n"
  new: ''
  test: TestPostgres

- rule: The replies before a held reply reach the client.
  file: relay.go
  old: "\t\tc.replies.flush()\n"
  new: ''
  test: TestRedis
