// Records positions in the types of drivers, for TestPositionsOfTheRecorders.

import { recorder } from "./recorder.mjs";

/** Stands for the class of MongoDB's driver, as does Timestamp. */
class Long {
  /**
   * @param {number} high
   * @param {number} low
   */
  constructor(high, low) {
    this.high = high;
    this.low = low;
  }
  get __isLong__() {
    return true;
  }
  toString() {
    return String((BigInt(this.high) << 32n) + BigInt(this.low));
  }
}

class Timestamp extends Long {
  toJSON() {
    return { $timestamp: this.toString() };
  }
}

/** Stands for the class of Spanner's driver. */
class PreciseDate extends Date {
  /** @param {bigint} nanoseconds */
  constructor(nanoseconds) {
    super(Number(nanoseconds / 1_000_000n));
    this.nanoseconds = nanoseconds;
  }
  getFullTime() {
    return this.nanoseconds;
  }
}

/**
 * @param {string} name
 * @param {string} hint
 * @param {unknown[]} positions
 */
async function record(name, hint, ...positions) {
  const client = recorder(`${name}.jsonl`, "kv").client("c");
  for (const [value, position] of positions.entries()) {
    await client.hinted({ f: "put", key: "x", in: value }, (hints) => {
      hints[hint] = position;
    });
  }
}

await record("history", "cluster_time", new Timestamp(1700000001, 1), new Timestamp(1700000000, 2), undefined);
await record("long", "commit_ts", new Long(1700000000, 2), new Long(1700000000, 1));
await record("integer", "commit_ts", 2n ** 64n + 2n, 2n ** 64n + 1n, null);
await record("instant", "commit_ts", new Date(1700000000002), new Date(1700000000001));
await record("precise", "commit_ts", new PreciseDate(1700000000000000002n), new PreciseDate(1700000000000000001n));
await record("temporal", "commit_ts", new Temporal.Instant(1700000000000000002n), new Temporal.Instant(1700000000000000001n));
