model: members
version: 1
initial: []
operations:
  - {f: join, input: id, next: 'insert(state, id)'}
  - {f: leave, input: id, next: 'remove(state, id)'}
  - {f: is-member, input: id, output: 'has(state, id)'}
