// Turns a function of a service's keys into a model program for Pinyon. library.mjs is an example.
//
// The function stops at each key that Pinyon has not sent yet, and runs again from the start once that key has arrived.
// So it must change nothing but the keys.

import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { isDeepStrictEqual } from "node:util";

/**
 * Only a model without "applies" gets the result, and only one with "needs" gets the process or the times.
 * @typedef {{f: string, in: any, key?: any, out?: any, process?: any, invoke?: any, return?: any}} Call
 */
/** @typedef {Call & {call: string, state: Record<string, unknown>, all?: boolean}} Request */
/** @typedef {(db: Keys, call: Call) => unknown} Model */

// JSON.parse rounds long numbers, and JSON.stringify refuses a BigInt. So both get such a number as a marked string.
const mark = randomUUID();
const longNumber = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+e)/i;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gi;

// Floating point is off in about the 16th digit, as in 10.1 + 0.2 = 10.299999999999999. Some such results happen to
// print shorter, so a fraction that the model has computed is trusted only up to this many digits.
const maxComputedDigits = 12;

/** @param {string | number} number */
function significantDigits(number) {
  return String(number).replace(/e.*|[-.]/gi, "").replace(/^0+|0+$/g, "");
}

/** @param {string | number} number */
function roundingError(number) {
  return new RangeError(`${number} is not exact in JavaScript; compute with integers, such as cents, and with a ` +
    "BigInt from 2^53 on, or record the number as a string");
}

/**
 * Returns a number or a BigInt with all digits of the text. If there is none, it returns an error for stringify to
 * throw, so that only one step of a batch fails.
 * @param {string} text
 */
function parseNumber(text) {
  const number = Number(text);
  const integer = /^(-?\d+)(?:\.0+)?$/.exec(text)?.[1];
  if (integer) return Number.isSafeInteger(number) ? number : BigInt(integer);
  return significantDigits(number) === significantDigits(text) ? number : roundingError(text);
}

/** @param {string} text */
function parse(text) {
  if (!longNumber.test(text)) return JSON.parse(text);
  const marked = text.replace(stringOrNumber, (token) => (token.startsWith('"') ? token : `"${mark}${token}"`));
  return JSON.parse(marked, (_, part) =>
    typeof part === "string" && part.startsWith(mark) ? parseNumber(part.slice(mark.length)) : part);
}

/**
 * Writes a value as JSON. Throws if that would lose something, such as the items of a Set.
 * @param {unknown} value
 * @param {(fraction: number) => void} [visitFraction] gets each number that is not an integer
 */
function stringify(value, visitFraction) {
  const text = JSON.stringify(value ?? null, (_, part) => {
    if (typeof part === "bigint") return mark + part + mark;
    if (part instanceof RangeError) throw part;
    const isOpaque = typeof part === "object" && !/Object|Array|Null/.test(Object.prototype.toString.call(part));
    if (isOpaque || (typeof part === "number" && !Number.isFinite(part))) throw new TypeError(`${part} is not JSON`);
    if (typeof part === "number" && !Number.isSafeInteger(part)) {
      if (Number.isInteger(part)) throw roundingError(part);
      visitFraction?.(part);
    }
    return part;
  });
  return text.includes(mark) ? text.replaceAll(`"${mark}`, "").replaceAll(`${mark}"`, "") : text;
}

/** Copies the values of one step through JSON, and refuses the fractions that the model's arithmetic has rounded. */
class Copier {
  /** @type {Set<number>} */ #received = new Set();

  /** @param {unknown} value */
  toModel(value) {
    return parse(stringify(value, (fraction) => this.#received.add(fraction)));
  }

  /** @param {unknown} value */
  fromModel(value) {
    return parse(stringify(value, (fraction) => {
      const isComputed = !this.#received.has(fraction);
      if (isComputed && significantDigits(fraction).length > maxComputedDigits) throw roundingError(fraction);
    }));
  }
}

/** @param {unknown} key */
function name(key) {
  if (typeof key !== "string") throw new TypeError(`the key ${key} is not a string`);
  return key;
}

/** The keys as one call sees them. Changing an array or an object in place changes its key, and null deletes a key. */
export class Keys {
  /** @type {Map<string, any>} */ #values = new Map();
  /** @type {Set<string>} */ #written = new Set();
  /** @type {string[] | "all" | undefined} */ #need;
  /** @type {number[]} */ #chosen = [];
  /** @type {number[][]} */ #otherChoices = [];
  #hasAll;
  #choices;

  /**
   * @param {Request} request
   * @param {number[]} choices what choose must return at first
   */
  constructor(request, choices) {
    this.#hasAll = request.all;
    this.#choices = choices;
  }

  /** @param {string[] | "all"} need */
  #ask(need) {
    if (this.#hasAll) return;
    this.#need ??= need; // The reply is made from this, even if the model catches the exception.
    throw "a key has not arrived"; // An Error would take longer, for its stack trace.
  }

  /** Asks for several keys at once, which is faster than one at a time. @param {string[]} keys */
  prefetch(...keys) {
    const missing = [...new Set(keys)].filter((key) => !this.#values.has(name(key)));
    if (missing.length > 0) this.#ask(missing);
  }

  /** Returns undefined if the key does not exist. @param {string} key */
  get(key) {
    this.prefetch(key);
    return this.#values.get(key) ?? undefined;
  }

  /** @param {string} key */
  has(key) {
    return this.get(key) !== undefined;
  }

  /** @param {string} key @param {unknown} value */
  set(key, value) {
    this.#values.set(name(key), value);
    this.#written.add(key);
  }

  /** @param {string} key */
  delete(key) {
    this.set(key, null);
  }

  /** Lists all keys. The call then depends on every call that overlaps it, which makes the check slower. */
  keys() {
    this.#ask("all");
    return [...this.#values.keys()].filter((key) => this.has(key)).sort();
  }

  /** Returns a number below n. The model runs once for each. A model with "applies" cannot choose. @param {number} n */
  choose(n) {
    if (!(n >= 1)) throw new RangeError("choose needs at least one choice");
    const given = this.#choices[this.#chosen.length];
    for (let other = 1; given === undefined && other < n; other++) this.#otherChoices.push([...this.#chosen, other]);
    this.#chosen.push(given ?? 0);
    return given ?? 0;
  }

  /** Returns the reply to a request for one step. @param {Model} model @param {Request} request */
  static step(model, request) {
    const { state, ...call } = request;
    const copier = new Copier();
    const next = [];
    let why;
    /** @type {number[][]} */
    const untried = [[]];
    for (const choices of untried) { // This loop also visits what it appends.
      const db = new Keys(request, choices);
      let out, changes;
      try {
        db.#values = new Map(Object.entries(copier.toModel(state)));
        out = copier.fromModel(model(db, copier.toModel(call)));
        const values = [...db.#values].map(([key, value]) => [key, copier.fromModel(value)]);
        const changed = values.filter(([key, value]) => db.#written.has(key) || !isDeepStrictEqual(value, state[key]));
        changes = Object.fromEntries(changed);
      } catch (error) {
        if (!db.#need) return { error: String(Object(error).stack ?? error).split(/\n\s*/, 2).join(" ") };
      }
      if (db.#need) return { need: db.#need };
      const hasChosen = db.#chosen.length > 0;
      if (request.call === "apply") {
        return hasChosen ? { error: 'a model that chooses must leave out "applies"' } : { state: changes, out };
      }
      if (!("out" in call) || isDeepStrictEqual(out, copier.toModel(call.out))) next.push(changes);
      else if (!hasChosen) why = `the model returns ${stringify(out)}`;
      untried.push(...db.#otherChoices);
    }
    return { next, why };
  }
}

/**
 * Answers Pinyon's requests. The model reads and changes the keys, and returns the result of the call.
 * @param {Model} model
 * @param {object} description
 */
export async function serve(model, description) {
  for await (const line of createInterface({ input: process.stdin })) {
    const request = parse(line);
    let reply;
    if (request.call === "describe") {
      reply = { initial: {}, keys: "on-demand", batches: true, ...description };
    } else if (request.call === "batch") {
      reply = { replies: request.steps.map((/** @type {Request} */ step) => Keys.step(model, step)) };
    } else {
      reply = Keys.step(model, request);
    }
    console.log(stringify(reply));
  }
}
