// The core: one row for each operation, in the order of the reasons. A link to the next row goes
// down; any other, above all the one that closes the cycle, goes round by the right margin.

const coreFont = "650 14px";

/** @param {Element} figure @param {number} w */
function drawCore(figure, w) {
  const { core, faults = [], timed, bound, overlap } = scene(), links = drawnLinks(scene().links ?? []);
  if (!core) return;
  const narrow = w < 600, keyed = core.some(o => o.key !== core[0].key);
  const names = core.map(o => [processName(o.process), o.node && (narrow ? "at " : "at node ") + o.node]);
  const left = clamp(Math.max(...names.flat().map(n => width(n, coreFont))) + 12, narrow ? 40 : 84, w / 5);
  const round = links.filter(e => e.closes || e.to !== e.from + 1).sort((e, f) => Math.abs(e.to - e.from) - Math.abs(f.to - f.from));
  const track = Math.min(10, 50 / round.length), margin = w - (narrow ? 8 : 16) - track * Math.max(0, round.length - 1), right = margin - 22;
  const axis = coreAxis(core, timed, [left + 12, right - (core.some(o => o.order[1] === Infinity) ? w / 10 : 0)]);
  const bands = layFaults(faults, axis.atTime, [left, w]), pitch = !links.length ? 52 : narrow ? 112 : 80;
  const firstRow = bands.height + (narrow && links.length ? 68 : 50); // on a narrow screen, labels take two lines
  const bars = core.map((o, i) => {
    const [a, b] = (timed ? o.time : o.order).map(axis.x);
    return { a, b: Math.max(Math.min(b, right), a + 4), y: firstRow + i * pitch };
  });
  const bottom = bars[bars.length - 1].y + 34, s = drawing(figure, w, bottom + 26), space = freeSpace(left + 4, margin - 6);
  bands.draw(s, bottom);
  axis.draw(s, [left, w], bands.height, bottom);

  if (bound) drawBound(s, bound, axis.x, bands.height, bottom, space);
  if (overlap) drawOverlap(s, overlap.map(i => bars[i]), bands.height, space);
  for (const { a, b, y } of bars) space.take(a, y - 6, b, y + 6);
  const routes = [...round.map((e, i) => routeRound(s, e, bars, margin + i * track, round)),
    ...links.filter(e => !round.includes(e)).map(e => routeDown(s, e, bars, space))];
  const processLabels = fitApart(names.map(([process]) => process), left - 6, coreFont);
  const nodeLabels = fitApart(names.map(([, node]) => node), left - 6);
  core.forEach((o, i) => {
    const { a, b, y } = bars[i], role = o.culprit ? "culprit" : "core";
    label(s, 0, y + (o.node ? -2 : 5), processLabels[i], "strong large");
    label(s, 0, y + 16, nodeLabels[i]);
    const bar = box(s, a, y - 6, b - a, 12, `op ${role} ${o.outcome}`, 3);
    const words = (keyed && o.key ? o.key + ": " : "") + o.text + (o.outcome === "ok" ? "" : ` (${o.outcome})`);
    const widest = Math.min(space.widest(y - 14), 700) - 2;
    const citation = fit(o.citation, widest * .6), indent = width(citation) + 8;
    const room = widest - indent, text = fit(words, o.hints ? room * .65 : room, coreFont);
    const hints = o.hints ? fit("  " + o.hints.join(", "), room - width(text, coreFont), "14px") : "";
    const x = space.claim(a, y - 14, indent + width(text, coreFont) + width(hints, "14px")) ?? left;
    const cited = label(s, x, y - 14, citation, "soft citation");
    const named = label(s, x + indent, y - 14, text, "strong large " + role);
    svg(named, "tspan", { class: "hint" }, hints);
    linkShapes(o, [bar, cited, named]);
  });
  for (const r of routes) labelLink(s, r, space);
}

/**
 * Shades the time in which both calls of a race were running, down to the lower of their bars.
 * @param {Element} s @param {{a: number, b: number, y: number}[]} bars @param {number} top @param {Space} space
 */
function drawOverlap(s, [first, second], top, space) {
  const from = Math.max(first.a, second.a);
  const to = Math.min(first.b, second.b);
  box(s, from, top, Math.max(to - from, 2), Math.max(first.y, second.y) + 12 - top, "overlap");
  const x = space.claim(from + 4, top + 14, width("overlap"));
  if (x !== undefined) label(s, x, top + 14, "overlap", "culprit");
}

/** Several real-time links across rows would only hide what the bars show already. @param {Edge[]} links */
function drawnLinks(links) {
  const plain = links.filter(e => e.source === "real time" && !e.closes && e.to !== e.from + 1);
  return plain.length > 1 ? links.filter(e => !plain.includes(e)) : links;
}

/**
 * The axis of a core: to scale, but for a few waits so long that nothing else could be seen.
 * @param {Op[]} core @param {boolean} timed @param {Span} range
 */
function coreAxis(core, timed, [left, right]) {
  const events = [...new Set(core.flatMap(o => timed ? o.time : o.order))].filter(isFinite).sort((a, b) => a - b);
  const gaps = events.map((t, i) => i && t - events[i - 1]), longest = [...gaps].sort((a, b) => b - a);
  const rest = (/** @type {number} */ k) => longest.slice(k).reduce((a, b) => a + b, 0);
  const breaks = [1, 2, 3].find(k => rest(k) > 0 && longest[k - 1] > 8 * rest(k)) ?? 0;
  const drawn = gaps.map(g => breaks && g >= longest[breaks - 1] ? rest(breaks) / 2 : g);
  const total = drawn.reduce((a, b) => a + b) || 1;
  let sum = 0;
  const x = through(events.map((t, i) => [t, left + (sum += drawn[i]) / total * (right - left)]), Infinity);
  const toOrder = through(eventsOf(core), Infinity);
  /** @param {Element} s @param {Span} range @param {number} top @param {number} y */
  function draw(s, range, top, y) {
    const marks = breaks ? events.map(t => ({ t: t - events[0], text: duration(t - events[0]) })) : ticks(0, total, (right - left) / 70);
    drawAxis(s, timed ? marks.map(m => m.t ? m : { t: 0, text: "0" }).filter(m => isFinite(x(events[0] + m.t))) : [], t => x(events[0] + t), range, y);
    if (!timed) label(s, left, y + 20, "events in order, not to scale");
    gaps.forEach((g, i) => {
      if (g === drawn[i]) return;
      const a = x(events[i - 1]), b = x(events[i]), text = duration(g) + ", not to scale";
      path(s, `M${(a + b) / 2 - 3} ${top}V${y - 22}m6 0V${top}`, "break");
      label(s, (a + b) / 2, y - 6, width(text) < b - a ? text : duration(g), "soft middle");
    });
  }
  return { x, draw, atTime: timed ? x : (/** @type {number} */ t) => x(toOrder(t)) };
}

/** Keeps labels clear of each other and of lines. @param {number} left @param {number} right */
function freeSpace(left, right) {
  /** @type {number[][]} */
  const taken = [];
  /** The free stretches for text on a baseline. @param {number} y */
  function stretches(y) {
    let from = left;
    return [...taken.filter(t => t[1] < y + 3 && t[3] > y - 12).sort((t, u) => t[0] - u[0]), [right + 8, 0, right]].map(t => {
      const free = [from, t[0] - 8];
      from = Math.max(from, t[2] + 8);
      return free;
    });
  }
  /** The free place nearest to x, if it is within reach. @param {number} x @param {number} y @param {number} w */
  function find(x, y, w, reach = Infinity) {
    const at = least(stretches(y).filter(([a, b]) => b - a >= w).map(([a, b]) => clamp(x, a, b - w)), at => Math.abs(at - x));
    return at === undefined || at > x + reach || at + w < x - reach ? undefined : at;
  }
  return {
    find,
    /** @param {number[]} corners left, top, right, bottom */
    take: (...corners) => taken.push(corners),
    /** @param {number} y */
    widest: y => Math.max(...stretches(y).map(([a, b]) => b - a)),
    /** Takes the free place nearest to x, if it is within reach. @param {number} x @param {number} y @param {number} w */
    claim(x, y, w, reach = Infinity) {
      const at = find(x, y, w, reach);
      if (at !== undefined) taken.push([at, y - 12, at + w, y + 3]);
      return at;
    },
  };
}

/** @typedef {ReturnType<typeof freeSpace>} Space */
/**
 * Where a link's label may go: near x, on one of the baselines ys. A label of two lines starts on one of twoLineYs.
 * @typedef {{edge: Edge, x: number, ys: number[], twoLineYs: number[]}} Route
 */

/** @param {Element} s @param {Edge} e @param {Bar[]} bars @param {Space} space @returns {Route} */
function routeDown(s, e, bars, space) {
  const p = bars[e.from], q = bars[e.to], overlap = Math.min(p.b, q.b) - Math.max(p.a, q.a);
  const x = overlap > 4 ? Math.max(p.a, q.a) + overlap * .7 : q.b <= p.a + 4 ? p.a + 2 : p.b - 1;
  if (q.a - x > 21) { // round a corner, into the call
    arrow(s, e, `M${x} ${p.y + 6}V${q.y - 8}q0 8 8 8H${q.a - 9}`, q.a - 3, q.y, 0);
    space.take(x, p.y, x, q.y);
  } else { // from above
    const to = clamp(x, q.a + 2, q.b - 2), bend = p.y + 40;
    arrow(s, e, `M${x} ${p.y + 6}V${bend - 6}C${x} ${bend + 8} ${to} ${bend - 2} ${to} ${bend + 12}V${q.y - 14}`, to, q.y - 8, 90);
    space.take(x, p.y, x, bend);
    space.take(Math.min(x, to), bend, Math.max(x, to), bend + 8);
    space.take(to, bend, to, q.y);
  }
  return { edge: e, x: x + 9, ys: [p.y + 27, p.y + 44], twoLineYs: [p.y + 27, p.y + 44, q.y - 48] };
}

/** @param {Element} s @param {Edge} e @param {Bar[]} bars @param {number} x @param {Edge[]} others @returns {Route} */
function routeRound(s, e, bars, x, others) {
  const p = bars[e.from], q = bars[e.to];
  const y0 = p.y + (others.some(f => f.to === e.from) ? 4 : 0), y1 = q.y - (others.some(f => f.from === e.to) ? 4 : 0);
  const r = clamp((y1 - y0) / 2, -8, 8);
  arrow(s, e, `M${p.b + 2} ${y0}H${x - 8}q8 0 8 ${r}V${y1 - r}q0 ${r} -8 ${r}H${q.b + 9}`, q.b + 3, y1, 180);
  return { edge: e, x, ys: [y1 - 10, q.y - 33, p.y + 22, y0 - 10], twoLineYs: [y1 - 26, q.y - 48, y1 + 20] };
}

/** Breaks a text at the space that makes its two lines most equal. @param {string} text */
function twoLines(text) {
  const words = text.split(" ");
  const splits = words.slice(1).map((_, i) => [words.slice(0, i + 1).join(" "), words.slice(i + 1).join(" ")]);
  return least(splits, lines => Math.max(...lines.map(line => width(line)))) ?? [text];
}

/**
 * Writes the full label, which names both operations, on one line or two. Only if that has no room does it write
 * the short label. The table below the drawing has every label in full.
 * @param {Element} s @param {Route} r @param {Space} space
 */
function labelLink(s, { edge, x, ys, twoLineYs }, space) {
  const lineHeight = 16, reach = 60;
  /** Writes lines from the first baseline that has room for all. @param {string[]} lines @param {number[]} baselines */
  function write(lines, baselines) {
    const hasRoom = (/** @type {number} */ y) =>
      lines.every((line, i) => line && space.find(x, y + i * lineHeight, width(line), reach) !== undefined);
    const top = baselines.find(hasRoom);
    if (top === undefined) return false;
    lines.forEach((line, i) => {
      const y = top + i * lineHeight;
      label(s, space.claim(x, y, width(line), reach) ?? x, y, line, "reason soft " + edgeStyle(edge));
    });
    return true;
  }
  if (write([edge.why], ys) || write(twoLines(edge.why), twoLineYs)) return;
  const short = edge.short || edge.why;
  [short, ...ys.map(y => fit(short, space.widest(y)))].some(text => write([text], ys));
}
