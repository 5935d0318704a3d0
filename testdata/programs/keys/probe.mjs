// Uses each feature of a kit's keys, for TestKeysOfTheKits.

import { serve } from "./service.mjs";

/** @type {Record<string, (db: import("./service.mjs").Keys, key: string) => unknown>} */
const operations = {
  get: (db, key) => db.get(key),
  has: (db, key) => db.has(key),
  set: (db, key) => db.set(key, 1),
  delete: (db, key) => db.delete(key),
  append: (db, key) => void db.get(key).items.push(1),
  list(db) {
    db.set("new", 1);
    db.delete("old");
    return db.keys();
  },
  prefetch: (db) => db.prefetch("a", "b", "b", "c"),
  swallow(db, key) {
    try {
      return db.get(key);
    } catch {
      return db.get("fallback");
    } finally {
      return "swallowed";
    }
  },
  choose(db, key) {
    db.get(key).items.push(db.choose(2));
    return db.choose(2);
  },
};

await serve((db, call) => {
  if (!operations[call.f]) throw new Error("unknown operation");
  return operations[call.f](db, call.in);
}, { name: "probe", initial: { a: 1 } });
