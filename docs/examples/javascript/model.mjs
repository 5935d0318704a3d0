// A model program for a stock of items. The state is the number of items.

import { createInterface } from "node:readline";

/** @typedef {{call: "describe"} | {call: "apply", state: number, f: string, in: number}} Request */

/** @param {Request} request */
function answer(request) {
  if (request.call === "describe") {
    const reads = ["count", { f: "take", out: false }];
    return { name: "stock", initial: 0, keys: "separate", reads, applies: true, accepts_edited_states: true };
  }
  if (["add", "take"].includes(request.f) && !Number.isSafeInteger(request.in)) {
    return { error: '"in" must be an integer' };
  }
  const items = request.state;
  let after = items;
  let result = null;
  if (request.f === "add") {
    after += request.in;
  } else if (request.f === "take") {
    result = request.in <= items;
    if (result) after -= request.in;
  } else if (request.f === "count") {
    result = items;
  } else {
    return { error: "unknown operation" };
  }
  return { state: after, out: result };
}

/**
 * Refuses the numbers that JavaScript may round: decimals, and integers from 2^53 on.
 * @param {string} field
 * @param {unknown} value
 */
function exact(field, value) {
  if (typeof value === "number" && !Number.isSafeInteger(value)) throw new RangeError(`"${field}" may be rounded`);
  return value;
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(answer(JSON.parse(line, exact)), exact));
}
