// Records values that JSON lacks, for TestValuesAndTimesOfTheRecorders.

import { rejects } from "node:assert/strict";
import { recorder } from "./recorder.mjs";

const client = recorder("history.jsonl", "kv").client("c");
const bytes = new Uint8Array([97, 255]);
const part = Buffer.from([0, 97, 255, 0]).subarray(1, 3);
const instant = new Temporal.Instant(1700000000123456789n);
const instants = [instant, instant.toZonedDateTimeISO("Asia/Tokyo")];
await client({ f: "get", request: "r" }, () => [0.1, new Date(1700000000123), { k: bytes.buffer }, bytes, part, {}, ...instants]);

class Handle {}
const times = [new Date(NaN), new Temporal.PlainDateTime(2026, 1, 31), Temporal.Duration.from("PT1M")];
for (const [i, value] of [new Set([1]), [NaN], new Blob(["a"]), new Handle(), () => 1, ...times].entries()) {
  await rejects(recorder(`bad${i}.jsonl`, "kv").client("c")({ f: "get" }, () => value));
}
