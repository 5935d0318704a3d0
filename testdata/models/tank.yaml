model: tank
version: 1
doc: A tank that cannot be overdrawn.
initial: 0
operations:
  - {f: fill, input: amount, next: state + amount}
  - {f: drain, input: amount, when: amount <= state, next: state - amount, output: true, else: {output: false}}
  - {f: level, output: state}
