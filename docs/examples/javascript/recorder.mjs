// Records the calls of a test as a history for Pinyon.

import { randomUUID } from "node:crypto";
import { appendFileSync, openSync } from "node:fs";
import { types } from "node:util";

/** @typedef {{f: string, key?: unknown, in?: unknown, [field: string]: unknown}} Operation */
/** @typedef {Record<string, unknown>} Hints */

// JSON.stringify refuses a BigInt. So it first becomes a marked string, which then loses its marks and quotes.
const mark = randomUUID();

/**
 * Reports whether JSON.stringify would silently drop a value, or turn it into null or {}.
 * @param {unknown} value
 */
function isOpaque(value) {
  if (typeof value === "number") return !Number.isFinite(value);
  if (typeof value !== "object") return typeof value === "function" || typeof value === "symbol";
  if (value === null || Array.isArray(value)) return false;
  const hasOnlyPrivateFields = Object.keys(value).length === 0 && (value.constructor?.name ?? "Object") !== "Object";
  return hasOnlyPrivateFields || Object.prototype.toString.call(value) !== "[object Object]";
}

/**
 * Writes a BigInt exactly, an instant as Unix nanoseconds, and bytes as a string with one character for each.
 * @this {Record<string, unknown>}
 * @param {string} field
 * @param {unknown} value
 */
function replacer(field, value) {
  const raw = this[field]; // The argument has been through the method toJSON already.
  // Spanner's PreciseDate is a Date whose method getFullTime has the nanoseconds.
  if (types.isDate(raw)) return mark + (Object(raw).getFullTime?.() ?? BigInt(raw.getTime()) * 1_000_000n) + mark;
  // Of the types of Temporal, only Instant and ZonedDateTime are instants. The others are refused.
  const isTemporal = Object.prototype.toString.call(raw).startsWith("[object Temporal.");
  if (isTemporal && "epochNanoseconds" in Object(raw)) return mark + Object(raw).epochNanoseconds + mark;
  if (types.isAnyArrayBuffer(raw)) return Buffer.from(raw).toString("latin1");
  if (ArrayBuffer.isView(raw)) return Buffer.from(raw.buffer, raw.byteOffset, raw.byteLength).toString("latin1");
  if (isTemporal || isOpaque(value)) {
    throw new TypeError(`cannot record ${String(value)} in the field "${field}"; convert it to a value that JSON has`);
  }
  const isLong = Object(value).__isLong__ === true; // MongoDB's driver and gRPC have such a class for 64 bits.
  return typeof value === "bigint" || isLong ? mark + String(value) + mark : value;
}

/**
 * Returns the Unix time of a reading of hrtime, which lets Pinyon merge this history with those of other programs.
 * Each sample is too small, as Date.now() rounds down to milliseconds, so the largest is the best.
 * @param {bigint} start
 */
function unixTime(start) {
  const sample = () => BigInt(Date.now()) * 1_000_000n - process.hrtime.bigint();
  return start + Array.from({ length: 100_000 }, sample).reduce((a, b) => (a > b ? a : b));
}

/** @param {object} line */
function json(line) {
  return JSON.stringify(line, replacer).replaceAll(`"${mark}`, "").replaceAll(`${mark}"`, "");
}

/** Throw this in a call that certainly had no effect. Its outcome is then "fail". */
export class NoEffect extends Error {}

/**
 * Starts a history, which all clients share.
 * @param {string} path
 * @param {string} model
 * @param {unknown} [initial] takes the place of the model's initial state
 */
export function recorder(path, model, initial) {
  const file = openSync(path, "w");
  const start = process.hrtime.bigint();
  let last = 0;
  appendFileSync(file, json({ pinyon: "history", version: 1, model, time_origin: unixTime(start), initial }) + "\n");

  /**
   * Writes an event, and returns its time. Times are unique, so a call's time is also its id.
   * @param {object} fields
   */
  function event(fields) {
    last = Math.max(last + 1, Number(process.hrtime.bigint() - start));
    try {
      appendFileSync(file, json({ id: last, time: last, ...fields }) + "\n");
    } catch (error) {
      // The test may take the error for a timeout. Pinyon refuses this line, so that it cannot pass by mistake.
      appendFileSync(file, json({ [`cannot record a value: ${error}`]: true }) + "\n");
      throw error;
    }
    return last;
  }

  /**
   * Returns a function that records one call at a time. Its method `hinted` also records hints.
   * @param {string} name
   */
  function client(name) {
    let errors = 0; // After a pending operation, the client continues as a new process.

    /**
     * If the action throws anything but NoEffect, the operation is pending, and keeps its hints so far.
     * @template T
     * @param {Operation} op
     * @param {(hints: Hints) => T | Promise<T>} action
     */
    async function hinted(op, action) {
      const id = event({ event: "invoke", client: name, process: `${name}.${errors}`, ...op });
      /** @type {Hints} */
      const hints = {};
      try {
        const out = await action(hints);
        event({ event: "complete", id, outcome: "ok", out: out ?? null, hints });
        return out;
      } catch (error) {
        const outcome = error instanceof NoEffect ? "fail" : "info";
        if (outcome === "info") errors++;
        event({ event: "complete", id, outcome, error: String(error), hints });
        throw error;
      }
    }

    /** @type {<T>(op: Operation, action: () => T | Promise<T>) => Promise<T>} */
    const call = (op, action) => hinted(op, () => action());
    return Object.assign(call, { hinted });
  }
  return { client };
}
