// The operations in the window, in one lane for each process, node or key.

const barHeight = 20, maxRows = 36, maxBars = 900;
const byName = new Intl.Collator("en", { numeric: true }).compare;
/** How many pixels the window took when it was last drawn. */
let laneWidth = 1;

/** @param {number} i */
const spanOf = i => data.ops[i][view.scale];
/** @param {number} i */
const laneOf = i => data.ops[i][view.by];

/** @param {number} i */
function roleOf(i) {
  const { core, focus } = scene(), c = core?.find(o => o.at === i), key = data.ops[i].key;
  return c ? (c.culprit ? "culprit" : "core") : key === data.ops[focus]?.key || core?.some(o => o.key === key) ? "near" : "quiet";
}

/** How the sentences of a violation refer to an operation, such as "line 7", or "". @param {number} i */
function citationOf(i) {
  const { core } = scene(), { line } = data.ops[i];
  return core?.find(o => o.at === i)?.citation ?? (line && core?.[0].citation.startsWith("line ") ? "line " + line : "");
}

/** The text of an operation after its citation, in at most w pixels. @param {number} i */
function citedText(i, w = Infinity, font = "650 12px") {
  const o = data.ops[i], start = citationOf(i) ? fit(citationOf(i), w * .7, font) + ": " : numberOf(o);
  const text = fit(o.text, w - width(start, font), font);
  return text ? start + text : start.replace(/: $/, "");
}

/** Where a bar ends. A pending operation fades out, past its point. @param {number} i */
const barEnd = i => spanOf(i)[1] < Infinity ? Math.max(...spanOf(i)) : Math.max(spanOf(i)[0] + view.span / 4, (pointOf(i) ?? -Infinity) + view.span / 8);

const inWindow = () => [...data.ops.keys()].filter(i => spanOf(i)[0] <= view.at + view.span / 2 && barEnd(i) >= view.at - view.span / 2);

/** Packs operations into the rows of their lanes. If there are too many, the least relevant are left out. @param {number[]} ops */
function packLanes(ops) {
  const linked = edgesOf(view.op).flatMap(e => [e.from, e.to]);
  const weight = new Map(ops.map(i => [i, (i === view.op || linked.includes(i) ? 1 : { culprit: 0, core: 0, near: 2, quiet: 3 }[roleOf(i)])
    + Math.min(.9, Math.abs(spanOf(i)[0] - view.at) / view.span)]));
  /** @param {number[]} list @param {number} most rows */
  function pack(list, most) {
    /** @type {Map<string, number[][]>} */
    const lanes = new Map();
    for (const i of list) {
      const rows = lanes.get(laneOf(i)) ?? [], from = spanOf(i)[0], to = barEnd(i);
      const row = rows.find(r => r.every(j => spanOf(j)[0] !== from && (barEnd(j) <= from || to <= spanOf(j)[0])));
      if (row) row.push(i);
      else if (most-- > 0) lanes.set(laneOf(i), [...rows, [i]]);
    }
    return lanes;
  }
  const chosen = pack([...ops].sort((i, j) => Number(weight.get(i)) - Number(weight.get(j))).slice(0, maxBars), maxRows);
  // Once more in the order of the calls, so that rows do not change with the selection.
  return [...pack([...chosen.values()].flat(2).sort((i, j) => i - j), Infinity)].sort((a, b) => byName(a[0], b[0]));
}

function drawLanes() {
  const w = widthOf($("lanes")), ops = inWindow(), lanes = packLanes(ops), from = view.at - view.span / 2;
  const names = lanes.map(([name]) => view.by === "process" ? processName(name) : name || "(none)");
  const left = clamp(Math.max(...names.map(n => width(n, "650 13px"))) + 12, w < 600 ? 50 : 84, w / 4);
  laneWidth = w - left;
  const x = (/** @type {number} */ t) => left + (t - from) / view.span * laneWidth;
  const bands = layFaults(data.faults ?? [], t => x(onScale(t)), [left, w]), apart = view.by === "process" ? 0 : 12;
  const rowPitch = clamp(Math.floor(400 / lanes.flatMap(([, rows]) => rows).length), 24, 40), outside = layOutside(ops, left, w, bands.height);
  const top = outside.bottom + 6, bottom = top + Math.max(rowPitch, lanes.reduce((h, [, rows]) => h + rows.length * rowPitch + apart, 0));
  const s = drawing($("lanes"), w, bottom + 26), marks = view.scale === "time" ? ticks(from, from + view.span, w / 100) : [];
  bands.draw(s, bottom);
  path(s, marks.map(m => `M${x(m.t)} ${top}V${bottom}`).join(""), "grid");
  if (outside.bars.length) box(s, left - 1, bands.height, w - left + 2, top - bands.height - 3, "blank");
  drawAxis(s, marks, x, [left, w], bottom);
  if (view.scale === "order") label(s, left, bottom + 20, "events in order, not to scale");

  const bars = new Map(outside.bars);
  for (const [text, y] of outside.names) label(s, 0, y + 4.5, text);
  let y = top + rowPitch / 2;
  const labels = fitApart(names, left - 6, "650 13px");
  lanes.forEach(([name, rows], lane) => {
    label(s, 0, y + 4.5, labels[lane], scene().core?.some(o => o[view.by] === name) ? "strong" : "soft");
    for (const row of rows) {
      for (const i of row) {
        const a = clamp(x(spanOf(i)[0]), left, w - 3);
        bars.set(i, { a, b: clamp(x(barEnd(i)) - 1.5, a + 2, w), y });
      }
      y += rowPitch;
    }
    y += apart;
  });
  for (const [i, bar] of bars) drawBar(s, i, bar);
  edgesOf(view.op).forEach((e, n) => drawEdge(s, e, bars.get(e.from), bars.get(e.to), n));
  drawPoints(s, bars, x, [left, w]);
  labelBars(s, bars, left, w);
  $("violates-legend").hidden = !s.querySelector(".mark:not(.tolerated)");
  $("behind-legend").hidden = !s.querySelector(".mark.tolerated");
  $("undrawn").textContent = pointless([...bars.keys()]) + undrawn(ops.filter(i => !bars.has(i)).length);
}

/**
 * Lays out the operations of the core that lie outside the window, in rows above the lanes.
 * @param {number[]} inside @param {number} left @param {number} right @param {number} top
 */
function layOutside(inside, left, right, top) {
  const /** @type {[number, Bar][]} */ bars = [], /** @type {[string, number][]} */ names = [];
  const ops = (scene().core ?? []).map(o => o.at).filter(i => i >= 0 && !inside.includes(i)).sort((i, j) => i - j);
  for (const side of ["earlier", "later"]) {
    let a = Infinity;
    for (const i of ops.filter(i => (spanOf(i)[0] < view.at) === (side === "earlier"))) {
      const w = Math.min(width(citedText(i), "650 12px") + 16, 210);
      if (a + w > right) {
        a = left;
        names.push([side, (top += 30) - 14]);
      }
      bars.push([i, { a, b: a + w, y: top - 14 }]);
      a += w + 12;
    }
  }
  return { bars, names, bottom: top };
}

/** Says what the window lacks. @param {number} crowded operations that found no room */
function undrawn(crowded) {
  const [from, to] = windowInTime(), [first, last] = data.run.time;
  const whole = heldSpans().some(([a, b]) => a <= Math.max(from, first) && Math.min(to, last) <= b);
  return (crowded ? `There is no room to draw ${count(crowded)} of the operations. To see them, zoom in or use the arrow keys. ` : "")
    + (whole ? "" : "This report includes only some of the operations in this time range.");
}

/** @param {Element} s @param {number} i @param {Bar} bar */
function drawBar(s, i, { a, b, y }) {
  const o = data.ops[i], role = roleOf(i), top = y - barHeight / 2;
  box(s, a, top, b - a, barHeight, `op ${role} ${o.outcome}`, 3).onclick = () => change(() => select(i));
  if ((o.violates || o.behind) && role !== "culprit") {
    box(s, a, top + barHeight - 3, b - a, 3, o.violates ? "mark" : "mark tolerated", 1.5);
  }
  if (i === view.op) box(s, a - 2.5, top - 2.5, b - a + 5, barHeight + 5, "ring", 5);
}

/**
 * The fullest text that fits on a bar, or "". Only a bar outside the core gives up its citation to make room.
 * @param {number} i @param {number} room @param {string} font @param {boolean} isCore
 */
function textOnBar(i, room, font, isCore) {
  const o = data.ops[i], cited = citedText(i), plain = numberOf(o) + o.text;
  const texts = (isCore ? [cited] : [cited, plain]).flatMap(t => [[t, ...o.hints ?? []].join(" · "), t]);
  const whole = texts.find(t => width(t, font) <= room);
  if (whole) return whole;
  if (room > 90) return isCore ? citedText(i, room) : fit(plain, room, font);
  const mark = o.label ?? numberOf(o);
  return width(mark, font) <= room + 8 ? mark : "";
}

/** Writes on the bars that have room. The core always has its text, if need be beside the bar. @param {Element} s @param {Map<number, Bar>} bars @param {number} left @param {number} right */
function labelBars(s, bars, left, right) {
  const space = freeSpace(left, right), strong = (/** @type {number} */ i) => scene().core?.some(o => o.at === i) ?? false;
  /** @type {Bar[]} */
  const covered = [];
  for (const [i, { a, b, y }] of bars) if (strong(i)) space.take(a, y - 6, b, y + 6);
  for (const [i, { a, b, y }] of [...bars].sort(([i], [j]) => +strong(j) - +strong(i))) {
    const o = data.ops[i], font = strong(i) ? "650 12px" : "12px", room = b - a - 10;
    if (!strong(i) && (room < 16 || covered.some(c => c.y === y && c.a < b && a < c.b))) continue;
    const text = textOnBar(i, room, font, strong(i));
    if (text && (!strong(i) || o.outcome === "ok")) {
      label(s, a + 5, y + 4, text, `in ${roleOf(i)} ${o.outcome}${strong(i) ? " strong" : ""}`);
    } else if (strong(i)) {
      const short = text || [citedText(i, 220), citationOf(i)]
        .find(t => space.find(b, y + 4, width(t, font), b - a + 20) !== undefined) || citationOf(i);
      const w = width(short, font), x = text ? a + 8 : space.claim(b, y + 4, w, b - a + 20);
      if (x === undefined) continue;
      box(s, x - 4, y - 8, w + 8, 16, "blank", 3);
      label(s, x, y + 4, short, "beside strong " + roleOf(i));
      covered.push({ a: x, b: x + w, y });
    }
  }
}

/**
 * Draws the nth edge of the selection, if both ends are in the window.
 * @param {Element} s @param {Edge} e @param {Bar | undefined} p @param {Bar | undefined} q @param {number} n
 */
function drawEdge(s, e, p, q, n) {
  if (!p || !q) return;
  const inset = 4 + n % 4 * 9; // keeps edges between the same bars apart
  const x0 = Math.max(p.b - inset, p.a + 1), x1 = Math.min(q.a + inset, q.b - 1);
  const into = q.y >= p.y ? 1 : -1, out = q.y > p.y ? 1 : -1, pull = clamp(Math.abs(q.y - p.y) / 2, 12, 70);
  const y0 = p.y + out * barHeight / 2, y1 = q.y - into * (barHeight / 2 - 3);
  arrow(s, e, `M${x0} ${y0}C${x0} ${y0 + out * pull} ${x1} ${y1 - into * (pull + 6)} ${x1} ${y1 - into * 6}`, x1, y1, into * 90);
}
