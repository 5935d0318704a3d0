model: lease
version: 1
doc: A lease that one client holds at a time.
initial: null               # nobody holds it
operations:
  - f: acquire
    input: client
    when: state == null
    next: client
    output: true
    else: {output: false}
  - f: hand-over
    input: [from, to]
    when: state == from
    next: to
    output: true
    else: {output: false}
  - f: release
    input: client
    when: state == client   # without else: impossible for anybody else
    next: null
  - f: [holder, read]
    output: state
