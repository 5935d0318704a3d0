# Figure 3: two streams, each numbered on its own. Nothing orders one against
# the other, which no choice of invoke and return times can express.
oracle: streams
version: 1
fields: {stream: string, seq: int}
hard:
  - a.stream == b.stream && a.seq < b.seq
