// Records two clients of a stock of items in history.jsonl. With --faulty, the store hands out too many.

import { setImmediate } from "node:timers/promises";
import { recorder } from "./recorder.mjs";

const faulty = process.argv.includes("--faulty");
let items = 0;
let version = 0;

/**
 * Stands in for the system under test. Returns the result of an operation, and the number of changes so far.
 * @param {string} f
 * @param {number} amount
 */
async function send(f, amount) {
  await setImmediate(); // Let the other client run.
  if (f === "count") return { out: items, version };
  if (f === "take" && items < (faulty ? 1 : amount)) return { out: false, version };
  items += f === "add" ? amount : -amount;
  version++;
  return { out: f === "add" ? null : true, version };
}

class Timeout extends Error {}

const history = recorder("history.jsonl", "program:stock");

/** @param {string} name */
async function work(name) {
  const client = history.client(name);

  /** @param {string} f */
  async function request(f, amount = 0, timesOut = false) {
    try {
      await client.hinted({ f, in: amount }, async (hints) => {
        const reply = await send(f, amount);
        hints.version = reply.version;
        if (timesOut) throw new Timeout("the store named a version, but never confirmed it");
        return reply.out;
      });
    } catch (error) { // Catch errors outside the operation, so that the recorder sees them.
      if (!(error instanceof Timeout)) throw error;
    }
  }

  for (let turn = 0; turn < 10; turn++) {
    await request("add", 2, turn === 7);
    await request("take", 5);
    await request("count");
  }
}

await Promise.all([work("ann"), work("bob")]);
