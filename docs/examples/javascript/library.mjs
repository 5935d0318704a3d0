// A model program for a library, whose server chooses the id of each loan.

import { serve } from "./service.mjs";

/** @type {Record<string, import("./service.mjs").Model>} */
const operations = {
  borrow(db, { in: { member, book }, out: id = null }) {
    if (db.has(`loan/${book}`)) return "taken";
    const account = db.get(`member/${member}`);
    if (account.books.length >= account.limit) return "over limit";
    if (id !== null) { // After a timeout, nobody has seen the id.
      if (!Number.isSafeInteger(id) || db.has(`id/${id}`)) return "a new id";
      db.set(`id/${id}`, true);
    }
    db.set(`loan/${book}`, { member, id });
    account.books = [...account.books, book].sort();
    return id;
  },

  return(db, { in: { book, id } }) {
    const loan = db.get(`loan/${book}`);
    // A loan whose id nobody has seen may have any id that is not in use.
    if (!loan || (loan.id === null ? db.has(`id/${id}`) : loan.id !== id)) return false;
    db.set(`id/${id}`, true);
    db.delete(`loan/${book}`);
    const { books } = db.get(`member/${loan.member}`);
    books.splice(books.indexOf(book), 1);
    return true;
  },

  loans(db, { in: { member }, out: recorded = {} }) {
    /** @type {string[]} */
    const books = db.get(`member/${member}`).books;
    db.prefetch(...books.map((book) => `loan/${book}`));
    return Object.fromEntries(books.map((book) => [book, db.get(`loan/${book}`).id ?? recorded[book] ?? null]));
  },

  count: (db) => db.keys().filter((key) => key.startsWith("loan/")).length,
};

const refusals = [{ f: "borrow", out: "taken" }, { f: "borrow", out: "over limit" }, { f: "return", out: false }];

await serve((db, call) => {
  if (!Object.hasOwn(operations, call.f)) throw new Error("unknown operation");
  return operations[call.f](db, call);
}, { name: "library", accepts_edited_states: true, reads: ["loans", "count", ...refusals] });
