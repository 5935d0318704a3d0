// Histories for the tests. Times are given in milliseconds.

export const header = (model, more) => ({ pinyon: "history", version: 1, model, ...more });
export const op = (process, f, from, to, more) => ({ process, f, invoke: from * 1e6, return: to * 1e6, outcome: "ok", ...more });
export const note = (note, from, to, detail) => ({ note, from: from * 1e6, to: to && to * 1e6, detail });

/** Three operations from a time on, of which the last reads a stale value. */
export const staleRead = (key, at, old = -1, node = "n1") => [
  op("a" + key, "put", at, at + 3, { key, in: old, node: "n1" }),
  op("b" + key, "put", at + 4, at + 8, { key, in: -2, node: "n2" }),
  op("c" + key, "get", at + 10, at + 14, { key, out: old, node }),
];

/** n linearizable operations, one every millisecond. */
export const traffic = (n, keys = 4, processes = 8) => Array.from({ length: n }, (_, i) => {
  const more = { key: "k" + i % keys, node: "n" + (1 + i % 3), ...Math.floor(i / keys) % 2 ? { out: i - keys } : { in: i } };
  return op(i % processes, "in" in more ? "put" : "get", i, i + 1 + i * 7 % (processes - 2), more);
});

/** A write every 2 ms and a read at each replica; n3 applies nothing from 100 ms to 160 ms. */
export const replicas = (names = ["n2", "n3"]) => Array.from({ length: 120 }, (_, i) => [
  op("w", "put", 2 * i, 2 * i + 1, { key: "k" + i % 2, in: i % 7, node: "n1", hints: { index: i } }),
  ...names.map((node, n) => {
    const applied = n && i >= 50 && i < 80 ? 50 : Math.max(0, i - i % 3), seen = applied - applied % 2;
    return op("r" + n, "get", 2 * i + 1.5, 2 * i + 1.75, { key: "k0", out: seen % 7, node, hints: { applied } });
  })]).flat();

export const markup = `</script><script>window.ran=1</script><img src=x onerror="window.ran=1"><!--`;
export const longValue = "0123456789".repeat(1000);

const edn = (process, type, f, value, time) => `{:process ${process}, :type :${type}, :f :${f}, :value ${value}${time ? ", :time " + time : ""}}`;
const jepsen = times => [[0, "invoke", "write", 1], [0, "ok", "write", 1], [":nemesis", "info", "kill", '["n1"]'], [1, "invoke", "write", 2], [1, "ok", "write", 2],
  [1, "invoke", "write", 3], [1, "fail", "write", 3], [2, "invoke", "read", "nil"], [2, "ok", "read", 1]].map((e, i) => edn(...e, times[i]));

const txn = (process, from, steps, more) => op(process, "txn", from, from + 3, { in: steps.map(([f, k, v]) => [f, k, f === "w" ? v : null]), out: steps, ...more });
const writeSkew = (at, x, y) => [txn(0, at, [["r", "z", null], ["r", x, null], ["w", y, 1]]), txn(1, at + 1, [["w", x, 2], ["r", y, null]])];

/** By name: the exit status, the lines, and flags. */
export const histories = {
  stale: [1, [header("kv"), ...traffic(400), ...staleRead("x", 200), ...staleRead("y", 300, -3), note("drop", 150, 260, "n1>n2 n2>n1")]],
  hostile: [1, [header("kv", { source: markup }), ...staleRead(markup, 0, markup + longValue, markup).map(o => ({ ...o, hints: { [markup]: markup } })), note(markup, 0, 20, markup)]],
  hints: [1, [header("kv", { oracle: "etcd" }), op(0, "put", 1, 2, { key: "x", in: 1, hints: { revision: 3 } }), op(1, "put", 3, 5, { key: "x", in: 2, hints: { revision: 2 } })]],
  tooStale: [1, [header("kv"), ...replicas(), note("drop", 100, 160, "n1>n3 n3>n1")], "--max-staleness", "20ms"],
  tooManyBehind: [1, [header("kv"), ...replicas([markup, "n3"])], "--max-staleness", "3,1s"],
  laggingReplica: [1, [header("kv"), ...replicas()], "--level", "prefix-linearizable", "--oracle", "applied-staleness:t=20ms"],
  freshEnough: [0, [header("kv"), ...replicas()], "--max-staleness", "100ms", "--staleness"],
  fewReads: [1, [header("kv"), ...staleRead("x", 0)], "--staleness"],
  queue: [1, [header("queue"), op(0, "enqueue", 0, 1, { in: 1 }), op(1, "enqueue", 2, 3, { in: 2 }), op(2, "dequeue", 9004, 9005, { out: 2 }), op(3, "dequeue", 9006, 9007, { out: 1 })]],
  lock: [1, [header("mutex"), op(0, "acquire", 0, 1), op(1, "acquire", 2, 3), op(0, "release", 4, 5)]],
  failed: [1, [header("register"), op(0, "write", 0, 1, { in: 1, outcome: "fail" }), op(1, "read", 2, 3, { out: 1 })]],
  instant: [1, [header("register"), op(0, "read", 5, 5, { out: 1 })]],
  analysis: [1, [header("unique-ids"), op(0, "generate", 0, 1, { out: 7 }), op(1, "generate", 2, 3, { out: 7 })]],
  sequential: [1, [header("kv", { level: "sequential" }), ...[["x", "y"], ["y", "x"]].flatMap(([a, b], p) => [op(p, "put", 0, 1, { key: a, in: 1 }), op(p, "get", 2, 3, { key: b, out: null })])]],
  skew: [1, [header("rw-register"), ...writeSkew(0, "x", markup), txn(2, 2, [["w", "q", 7]], { outcome: "fail", out: undefined }), ...writeSkew(50, "u", "v"),
    ...Array.from({ length: 12 }, (_, i) => txn(3, 60 + 4 * i, [["w", "p", i]]))], // enough for a chart of the whole run
    "--level", "serializable", "--anomalies"],
  fork: [1, [header("rw-register"), txn(0, 0, [["w", "x", 1]]), txn(1, 0, [["w", "y", 1]]),
    txn(2, 1, [["r", "x", 1], ["r", "y", null]]), txn(3, 1, [["r", "y", 1], ...Array(20).fill(["r", "z", null]), ["r", "x", null]])], "--level", "snapshot-isolation"],
  aborted: [1, [header("rw-register"), txn(0, 0, [["w", "x", 1]], { outcome: "fail", out: undefined }), txn(1, 1, [["r", "x", 1]])]],
  untimed: [1, jepsen([]), "--model", "register"],
  backwards: [1, jepsen([10, 20, 25, 30, 60, 61, 62, 50, 70]), "--model", "register", "--order", "file"],
  crowded: [1, [header("kv"), ...traffic(9000, 3000, 2000), ...staleRead("x", 5000)]],
  consistent: [0, [header("kv"), ...traffic(300)]],
  timeouts: [0, [header("kv", { oracle: "applied-index" }), ...[[1, 10], [markup, 12], [3, 16]].flatMap(([value, index], i) => [
    op(i + 1, "put", 10 * i, 0, { key: "x", in: value, outcome: "info", return: undefined }),
    op(0, "get", 10 * i + 2, 10 * i + 3, { key: "x", out: value, hints: { applied: index } }),
    op(0, "put", 10 * i + 4, 10 * i + 5, { key: "x", in: 0, hints: { index: index + 1 } })])]],
  allowed: [0, [header("kv", { level: "sequential" }), ...staleRead("x", 0)], "--allow", "sessions-untested"],
  unknown: [2, [header("kv"), ...traffic(300)], "--engine", "search", "--max-states", "1"],
  vacuous: [3, [header("register"), op(0, "write", 0, 1, { in: 1, outcome: "info", return: undefined })]],
  empty: [3, [header("register")]],
};
