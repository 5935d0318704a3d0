model: my-counter
version: 1
initial: 0
operations:
  - f: add
    next: state + input
  - f: read
    output: state
