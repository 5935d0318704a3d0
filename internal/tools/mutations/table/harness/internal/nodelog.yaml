- rule: A long line is not broken inside a secret.
  file: nodelog.go
  old: 'redact.SafeBreak(string(l.unfinished))'
  new: 'len(l.unfinished)'
  test: TestSecretsInPiecesAreHidden

- rule: A node's log file has no secrets.
  file: nodelog_file.go
  old: 'redact.Log(string(data[:n]))'
  new: 'redact.Log("") + string(data[:n])'
  test: TestSecretsInPiecesAreHidden
