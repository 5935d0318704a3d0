model: tank
version: 1
initial: 1
operations:
  - {f: set, input: level, next: level}
  - {f: triple, next: state + state + state}
  - {f: raise, input: level, when: state < level, next: level, output: true, else: {output: false}}
  - {f: is-high, output: state > 5}
  - {f: read, output: state}
