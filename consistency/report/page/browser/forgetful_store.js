// An adapter for the test of the probe's report. Its store acknowledges every write and keeps none, so a probe finds
// violations whatever the timing. It uses no network.
import readline from "node:readline";
import { markup } from "./histories.js";

/** @type {Record<string, object>} The reply to each call, where it is not empty. */
const replies = {
  claim: { name: "forgetful", model: "kv", ops: ["get", "put"], read: "get", level: "linearizable", attaches: true },
  attach: { touches: "nothing", removal: "do nothing" },
  do: { outcome: "ok" },
};

for await (const line of readline.createInterface({ input: process.stdin })) {
  /** @type {{id: number, call: string, f?: string}} */
  const { id, call, f } = JSON.parse(line);
  console.log(JSON.stringify({ id, ...replies[call], out: f === "get" ? markup : undefined }));
}
