- rule: "Endless: metrics are served on loopback."
  file: follow.go
  old: 'cmp.Or(host, "127.0.0.1")'
  new: 'cmp.Or(host)'
  test: TestMetricsStayOnLoopback
