// Links into the timeline, from the operations that the text names. The sentences arrive as plain text, so this file
// finds the names in them. A name that could mean several operations stays plain text.

/** The forms in which the text says where an operation is in the history. @param {Op} o */
function placesOf(o) {
  const lines = [o.line, o.doneLine].filter(Boolean), file = o.file?.split(/[/\\]/) ?? [];
  const prefixes = o.file ? [file.slice(-1) + ":", file.slice(-2).join("/") + ":"] : [];
  return ["op " + o.id, ...["line ", ...prefixes].flatMap(prefix => lines.map(line => prefix + line))];
}

/**
 * Whether a quotation is the text of an operation, in which dots may stand for what is left out.
 * @param {string} quotation @param {string} text
 */
function isQuotationOf(quotation, text) {
  const pieces = quotation.split(/\.\.\.|…/);
  if (pieces.length === 1) return quotation === text;
  let from = 0;
  return text.startsWith(pieces[0]) && text.endsWith(pieces[pieces.length - 1]) && pieces.every(piece => {
    const at = text.indexOf(piece, from);
    from = at + piece.length;
    return at >= 0;
  });
}

/**
 * Returns the operation that a quotation means, or undefined.
 * @param {string} quotation @param {string} qualifiers what follows it, such as " on k1 by p2 (line 7)"
 * @param {CoreOp[]} core
 */
function quotedOp(quotation, qualifiers, core) {
  /** Whether the qualifiers have this name after a preposition, as it is or in quotes.
   * @param {string} preposition @param {string} name */
  const names = (preposition, name) => {
    const [, written = ""] = new RegExp(` ${preposition} ("[^"]*"|\\S+)`).exec(qualifiers) ?? [];
    return [written, written.replace(/[.,;:]$/, "")].some(text => [name, `"${name}"`].some(n => isQuotationOf(text, n)));
  };
  const fits = (/** @type {number} */ i) => i >= 0 && isQuotationOf(quotation, data.ops[i].text);
  // A core has texts of its own. For example, a call that was still running has no result there.
  let ops = core.filter(o => o.at >= 0 && (fits(o.at) || isQuotationOf(quotation, o.text))).map(o => o.at);
  if (!ops.length && data.ops.length === data.total) ops = [...data.ops.keys()].filter(fits);
  if (qualifiers.includes(" on ")) ops = ops.filter(i => !data.ops[i].key || names("on", data.ops[i].key));
  if (ops.length > 1 && qualifiers.includes(" by ")) ops = ops.filter(i => names("by", processName(data.ops[i].process)));
  return ops.length === 1 ? ops[0] : undefined;
}

/** Matches a place in the history, such as "line 7", "op 3" or "n1.log:7". */
const placeForm = String.raw`\b(?:line|op) \d+\b|[^\s(]+:\d+\b`;
/** Matches a quotation with the words that qualify it, or a place, or a word that may be a transaction's label. */
const nameForm = new RegExp(
  String.raw`(?<quoted>"[^"]+"|(?<!\w)'[^"']*"[^']*')(?<qualifiers>(?: (?:on|at|by) (?:"[^"]*"|[^\s"']+))*)` +
  String.raw`(?: \((?<cited>${placeForm})\))?|(?<place>${placeForm})|(?<word>[\p{L}\p{N}_-]+)`, "gu");

/**
 * Turns the names in the sentences and tables of an element into links.
 * @param {Element} element @param {CoreOp[]} core @param {Map<string, number | undefined>} byPlace
 */
function linkNames(element, core, byPlace) {
  const labeled = new Map(core.map(o => [o.label, o.at]));
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT), /** @type {Text[]} */ nodes = [];
  while (walker.nextNode()) nodes.push(/** @type {Text} */ (walker.currentNode));
  for (const node of nodes.filter(n => !n.parentElement?.closest("h1, h2, th, summary, .verdict, .verdict ~ *"))) {
    // Going backwards keeps the offsets of the earlier names valid.
    for (const match of [...node.data.matchAll(nameForm)].reverse()) {
      const { quoted, qualifiers, cited, place, word } = match.groups ?? {};
      const i = word ? labeled.get(word) : cited || place ? byPlace.get(cited ?? place)
        : quotedOp(quoted.slice(1, -1), qualifiers, core);
      if (i === undefined || i < 0) continue;
      const name = node.splitText(match.index);
      name.splitText((quoted ?? match[0]).length);
      const link = html(element, "button", name.data, "link");
      link.onclick = () => jumpTo(i);
      name.replaceWith(link);
    }
  }
}

function linkText() {
  /** @type {Map<string, number | undefined>} */
  const byPlace = new Map();
  data.ops.forEach((o, i) => {
    for (const place of placesOf(o)) byPlace.set(place, byPlace.has(place) ? undefined : i);
  });
  all("article").forEach((article, n) => linkNames(article, data.scenes[n].core ?? [], byPlace));
  for (const table of all("#by-fault, #census")) linkNames(table, [], byPlace);
}

/** Makes parts of the first drawing links to an operation. @param {CoreOp} o @param {SVGElement[]} shapes */
function linkShapes(o, shapes) {
  for (const shape of o.at < 0 ? [] : shapes) {
    shape.classList.add("linked");
    shape.onclick = () => jumpTo(o.at);
  }
}

/** Scrolls to the timeline, with an operation selected in its middle. Back returns. @param {number} i */
function jumpTo(i) {
  visit(() => {
    centerOn(i);
    $("operations").scrollIntoView();
    $("lanes").focus({ preventScroll: true });
  });
}
