// The search for an operation, by its place in the history or by words of its text.

const maxMatches = 8;

/** What a search looks through, and what it shows of a match. @param {Op} o */
const summaryOf = o => o.text + (o.outcome === "ok" ? "" : ` (${o.outcome})`) + (o.key && " on " + o.key)
  + (o.node && " at " + o.node) + " by " + processName(o.process);

/** @param {string} text */
const wordsOf = text => text.toLowerCase().match(/-?[\p{L}\p{N}_]+(?:\.\d+)?/gu) ?? [];

/**
 * Returns the operations at the place that a query names, and then those that have all its words, so that 30 does not
 * find 130. Only if there are none does it look for the query inside words. A bare number may be a line or a value.
 * @param {string} query
 */
function findOps(query) {
  const ops = [...data.ops.keys()], place = /^\d+$/.test(query) ? "line " + query : query.toLowerCase();
  const atPlace = ops.filter(i => placesOf(data.ops[i]).some(p => p.toLowerCase() === place));
  if (/^(line|op) \d+$/i.test(query)) return atPlace;
  const wanted = wordsOf(query);
  const withWords = ops.filter(i => {
    const words = new Set(wordsOf(summaryOf(data.ops[i])));
    return wanted.length && wanted.every(word => words.has(word));
  });
  const found = [...new Set([...atPlace, ...withWords])];
  return found.length ? found : ops.filter(i => summaryOf(data.ops[i]).toLowerCase().includes(query.toLowerCase()));
}

/** Lists the matches, from the page of them that has the selected operation. */
function drawMatches() {
  const query = searchText(), found = query ? findOps(query) : [];
  const first = Math.max(0, Math.floor(found.indexOf(view.op) / maxMatches) * maxMatches);
  $("matches").replaceChildren();
  for (const i of found.slice(first, first + maxMatches)) {
    const o = data.ops[i], item = html($("matches"), "li");
    const place = o.line ? linesOf(o) : "op " + o.id;
    html(item, "button", `${place}: ${fit(summaryOf(o), 700)}`, "link").onclick = () => jumpTo(i);
    if (o.violates) html(item, "span", " violation", "violation");
  }
  let status = found.length === 1 ? "1 operation matches." : `${count(found.length)} operations match.`;
  if (!found.length) status = "No operation matches.";
  if (found.length) status += " Enter selects the next match.";
  if (data.ops.length < data.total) {
    status += ` This report includes only ${count(data.ops.length)} of the ${count(data.total)} operations.`
      + " For the others, search the history's file.";
  }
  $("found").textContent = query && status;
}

const searchText = () => /** @type {HTMLInputElement} */ ($("search")).value.trim().replace(/\s+/g, " ");

function connectSearch() {
  let isNewQuery = true;
  $("search").oninput = () => {
    isNewQuery = true;
    drawMatches();
  };
  $("search").onkeydown = e => {
    e.stopPropagation(); // the keys of the page are letters here
    const found = e.key === "Enter" && searchText() ? findOps(searchText()) : [];
    if (!found.length) return;
    const next = isNewQuery ? 0 : (found.indexOf(view.op) + 1) % found.length;
    isNewQuery = false;
    change(() => centerOn(found[next]));
    drawMatches();
  };
}
