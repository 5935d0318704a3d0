// The core of transactions as a graph: a box for each, one below the other, and an edge from the step
// to the step. Edges that go down run on the right and those that go up on the left, so a cycle is a loop.

const stepHeight = 24, headHeight = 32, captionHeight = 22;

/** @param {Element} figure @param {number} w */
function drawGraph(figure, w) {
  const { core: whole = [], links = [] } = scene();
  // Those after the last with an edge only supply values to a cycle, and are left to the table.
  const core = links.some(e => e.closes) ? whole.slice(0, 1 + Math.max(...links.flatMap(e => [e.from, e.to]))) : whole;
  const length = (/** @type {Edge} */ e) => Math.abs(e.to - e.from), goesDown = (/** @type {Edge} */ e) => e.to > e.from;
  const [down, up] = [true, false].map(side => links.filter(e => goesDown(e) === side).sort((e, f) => length(e) - length(f)));
  const tracks = [down, up].map(assignTracks), most = tracks.map(list => Math.max(0, ...list));
  const pitch = Math.min(16, w / 4 / (most[0] + most[1] + 1)), left = 26 + pitch * most[1];
  const right = Math.min(w - 26 - pitch * most[0], left + 640);
  // An edge is captioned in the gap beside the box that it leaves.
  const captioned = (/** @type {number} */ gap) => links.filter(e => e.from - (goesDown(e) ? 0 : 1) === gap);
  let y = 1;
  const boxes = core.map((o, i) => {
    const top = y, bottom = top + headHeight + stepHeight * (o.steps?.length ?? 0) + 6;
    y = bottom + 18 + captionHeight * captioned(i).length;
    return { top, bottom };
  });
  const s = drawing(figure, w, boxes[boxes.length - 1].bottom + 2);
  core.forEach((o, i) => drawTransaction(s, o, [left, right], boxes[i], links.flatMap(e => [e.from === i && e.fromStep, e.to === i && e.toStep])));
  [down, up].forEach((edges, side) => edges.forEach((e, n) => {
    const out = side ? -1 : 1, wall = side ? left : right, x = wall + out * (22 + pitch * tracks[side][n]);
    const height = (/** @type {number} */ i, step = 0) => boxes[i].top + (step ? headHeight + stepHeight * (step - .5) : headHeight / 2);
    const y0 = height(e.from, e.fromStep) + out * 4, y1 = height(e.to, e.toStep) - out * 4, r = out * 8;
    arrow(s, e, `M${wall} ${y0}H${x - r}q${r} 0 ${r} ${r}V${y1 - r}q0 ${r} ${-r} ${r}H${wall + out * 8}`, wall + out * 2, y1, side ? 0 : 180);
    const gap = e.from - side;
    drawCaption(s, e, [left, right], x, boxes[gap].bottom + 9 + captionHeight * (captioned(gap).indexOf(e) + .5));
  }));
}

/** Gives each edge the innermost track that no shorter one has beside the same boxes. @param {Edge[]} edges */
function assignTracks(edges) {
  const tracks = /** @type {number[]} */ ([]), ends = edges.map(e => [Math.min(e.from, e.to), Math.max(e.from, e.to)]);
  ends.forEach(([a, b], i) => {
    let track = 0;
    while (ends.some(([c, d], j) => j < i && tracks[j] === track && c <= b && a <= d)) track++;
    tracks.push(track);
  });
  return tracks;
}

/**
 * @param {Element} s @param {CoreOp} o @param {Span} sides @param {{top: number, bottom: number}} at
 * @param {unknown[]} linked the steps that edges join, counted from 1
 */
function drawTransaction(s, o, [left, right], { top, bottom }, linked) {
  const role = o.culprit ? "culprit" : "core";
  const name = fit(o.label ?? "", (right - left) / 2, coreFont); // a session's name may be long
  const indent = width(name, coreFont) + 24;
  const frame = box(s, left, top, right - left, bottom - top, `txn ${role} ${o.outcome}`, 8);
  linkShapes(o, [frame, label(s, left + 12, top + 21, name, "strong large " + role)]);
  const facts = [o.citation, o.outcome !== "ok" && o.outcome, processName(o.process), o.node && "node " + o.node,
    ...o.hints ?? []];
  label(s, left + indent, top + 21, fit(facts.filter(Boolean).join(" · "), right - left - indent - 12));
  o.steps?.forEach((step, i) => {
    const y = top + headHeight + stepHeight * i, joined = linked.includes(i + 1);
    if (joined) box(s, left + 1, y + 1, right - left - 2, stepHeight - 2, "joined");
    label(s, left + 12, y + 17, fit(step, right - left - 24, coreFont), joined ? "strong large" : linked.some(Boolean) ? "soft large" : "large");
  });
}

/** Names an edge, at the side of its track x. @param {Element} s @param {Edge} e @param {Span} sides @param {number} x @param {number} y */
function drawCaption(s, e, [left, right], x, y) {
  const name = fit(e.kind ? `${e.kind} ${e.key}` : e.source, right - left - 8, coreFont), room = right - left - 16 - width(name, coreFont);
  const [from, to] = [e.from, e.to].map(i => scene().core?.[i].label);
  const meanings = { wr: `${to} read ${from}'s write`, rw: `${from} missed ${to}'s write`, ww: `${to} wrote after ${from}` };
  const words = meanings[/** @type {keyof typeof meanings} */ (e.kind)] ?? e.why.replace(/^but /, "");
  const g = svg(s, "g", { class: "edge " + edgeStyle(e) });
  svg(g, "circle", { cx: x, cy: y, r: 3, class: "tip" });
  path(s, `M${x + (x > right ? -4 : 4)} ${y}H${x > right ? right : left}`, "grid");
  const text = label(s, x > right ? right - 4 : left + 4, y + 5, name, `strong large ${x > right ? "end" : ""} ${e.supports ? "soft" : edgeStyle(e)}`);
  svg(text, "tspan", { class: "soft" }, room > 60 ? "  " + fit(words, room, "14px") : "");
}
