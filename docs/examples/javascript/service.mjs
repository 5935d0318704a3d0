// Turns a function of a service's keys into a model program for Pinyon. library.mjs is an example.
//
// The function stops at each key that Pinyon has not sent yet, and runs again from the start once that key has arrived.
// So it must change nothing but the keys.

import { createInterface } from "node:readline";
import { isDeepStrictEqual } from "node:util";

/** @typedef {{f: string, in: any, key?: any, out?: any}} Call Only a model without "applies" gets the result. */
/** @typedef {Call & {call: string, state: Record<string, unknown>, all?: boolean}} Request */
/** @typedef {(db: Keys, call: Call) => unknown} Model */

/**
 * Copies a value through JSON. Throws if that would lose something, such as the items of a Set.
 * @param {unknown} value
 */
function copy(value) {
  return JSON.parse(JSON.stringify(value ?? null, (_, part) => {
    const isOpaque = typeof part === "object" && !/Object|Array|Null/.test(Object.prototype.toString.call(part));
    if (isOpaque || (typeof part === "number" && !Number.isFinite(part))) throw new TypeError(`${part} is not JSON`);
    if (Number.isInteger(part) && !Number.isSafeInteger(part)) {
      throw new RangeError(`${part} may have been rounded; record such a large number as a string`);
    }
    return part;
  }));
}

/** @param {unknown} key */
function name(key) {
  if (typeof key !== "string") throw new TypeError(`the key ${key} is not a string`);
  return key;
}

/** The keys as one call sees them. Changing an array or an object in place changes its key, and null deletes a key. */
export class Keys {
  /** @type {Map<string, any>} */ #values;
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
    this.#values = new Map(Object.entries(copy(request.state)));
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
    const next = [];
    let why;
    /** @type {number[][]} */
    const untried = [[]];
    for (const choices of untried) { // This loop also visits what it appends.
      const db = new Keys(request, choices);
      let out, changes;
      try {
        out = copy(model(db, copy(call)));
        const values = [...db.#values].map(([key, value]) => [key, copy(value)]);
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
      if (!("out" in call) || isDeepStrictEqual(out, copy(call.out))) next.push(changes);
      else if (!hasChosen) why = `the model returns ${JSON.stringify(out)}`;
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
    const request = JSON.parse(line);
    let reply;
    if (request.call === "describe") {
      reply = { initial: {}, keys: "on-demand", batches: true, ...description };
    } else if (request.call === "batch") {
      reply = { replies: request.steps.map((/** @type {Request} */ step) => Keys.step(model, step)) };
    } else {
      reply = Keys.step(model, request);
    }
    console.log(JSON.stringify(reply));
  }
}
