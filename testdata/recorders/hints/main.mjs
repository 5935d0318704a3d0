// Sets a hint after its call has timed out. TestHintsOfTheRecorders has the operations that must result.

import { rejects } from "node:assert/strict";
import { NoEffect, recorder } from "./recorder.mjs";

const client = recorder("history.jsonl", "kv").client("c");
/** @type {Record<string, unknown>} */
let earlier = {};
await rejects(client.hinted({ f: "timed-out" }, async (hints) => {
  earlier = hints;
  hints.index = 2;
  throw new Error("timeout");
}));
await rejects(client({ f: "refused" }, () => Promise.reject(new NoEffect("connection refused"))), NoEffect);
await client.hinted({ f: "next" }, async (hints) => {
  earlier.late = 3;
  hints.index = 2n ** 53n + 1n;
});
