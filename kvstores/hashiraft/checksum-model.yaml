model: checksum
version: 1
initial: 0
operations:
  - {f: add, input: x, next: (state + state + state + x) % 1000003, output: state}
  - {f: get, output: state}
