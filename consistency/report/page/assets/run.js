// The whole run: latency and rate by outcome, faults, and ticks where something went wrong.

const runLeft = 84, rowsPerDecade = 8;

/** @param {number} w @returns {Scale} */
function runScale(w) {
  const [from, to] = data.run.time;
  return t => runLeft + (t - from) / (to - from) * (w - runLeft);
}

/** The stretches of time whose calls are all in the page. */
function heldSpans() {
  /** @type {Span[]} */
  const spans = [];
  let calls = 0;
  for (const o of data.ops) {
    if (o.skipped || !calls) spans.push([o.skipped ? o.time[0] : data.run.time[0], 0]);
    calls += 1 + (o.skipped ?? 0);
    spans[spans.length - 1][1] = calls === data.total ? data.run.time[1] : o.time[0];
  }
  return spans;
}

function drawRun() {
  $("whole-run").hidden = hasFewOps(); // the timeline already shows all of them
  if (hasFewOps()) return;
  const w = widthOf($("run")), x = runScale(w), { time, cells, violations, stale, kinds = [] } = data.run;
  const bands = layFaults(data.faults ?? [], x, [runLeft, w]), staleName = violations ? "other stale" : "stale reads";
  $("violation-legend").hidden = !violations;
  $("stale-legend").hidden = !stale;
  /** @type {[unknown, number, (s: Element, top: number, height: number, w: number) => void][]} whether, how high, what */
  const strips = [
    [cells, data.total < 100 ? 84 : 140, drawLatency],
    [data.run.calls[2].some(n => n), 22, drawPending],
    [violations && !kinds.length, 22, (s, top) => drawTicks(s, top, "violations", violations?.map(x), "violations")],
    [data.run.unchecked_from !== undefined, 22, drawUnchecked],
    [stale, 22, (s, top) => drawTicks(s, top, staleName, stale?.map(x), "tolerated")],
    [true, 50, drawRate],
  ];
  for (const k of kinds) strips.splice(-1, 0, [true, 40, (s, top) => {
    label(s, 0, top + 15, fit(`${count(k.count)} × ${k.title}`, w), "culprit");
    drawTicks(s, top + 16, "", k.ticks.map(x), "counted");
  }]);
  const shown = strips.filter(([wanted]) => wanted), top = bands.height + 4, bottom = shown.reduce((y, [, h]) => y + h, top);
  const s = drawing($("run"), w, bottom + 26);
  bands.draw(s, bottom);
  let y = top;
  for (const [, height, draw] of shown) {
    draw(s, y, height, w);
    y += height;
  }
  drawAxis(s, ticks(...time, w / 90), x, [runLeft, w], bottom);
  if (!data.timed) label(s, 0, bottom + 20, "event");
  if (data.ops.length < data.total) {
    path(s, heldSpans().filter(([a, b]) => a < b).map(([a, b]) => `M${x(a)} ${bottom}H${x(b) + .5}v3H${x(a)}z`).join(""), "held");
    $("held").textContent = `This report includes ${count(data.ops.length)} of the ${count(data.total)} operations. The blue parts of the axis show which.`;
  }
  box(s, 0, top, 0, bottom - top, "ring", 2).id = "window";
}

/** @param {number} w */
const columnWidth = w => (w - runLeft) / data.run.calls[0].length;

/** @param {Element} s @param {number} top @param {number} height @param {number} w */
function drawPending(s, top, height, w) {
  label(s, 0, top + 15, "pending");
  data.run.calls[2].forEach((n, c) => n && svg(s, "circle", { cx: runLeft + (c + .5) * columnWidth(w), cy: top + height / 2, r: 3.2, class: "sign" }));
}

/** @param {Element} s @param {number} top @param {number} height @param {number} w */
function drawUnchecked(s, top, height, w) {
  const from = runScale(w)(data.run.unchecked_from ?? 0);
  label(s, 0, top + 15, "unchecked");
  box(s, from, top + 4, Math.max(w - from, 1), height - 8, "unchecked");
}

/** @param {Element} s @param {number} top @param {number} height @param {number} w */
function drawLatency(s, top, height, w) {
  const cells = data.run.cells ?? [], rows = [...new Set(cells.map(c => c[2]))];
  const low = Math.floor(Math.min(...rows) / rowsPerDecade), high = Math.floor(Math.max(...rows) / rowsPerDecade) + 1;
  const decade = (height - 42) / (high - low), y = (/** @type {number} */ d) => top + 28 + (high - d) * decade;
  label(s, 0, top + 15, "latency");
  for (let d = low; d <= high; d += Math.ceil(16 / decade)) {
    path(s, `M${runLeft} ${y(d)}H${w}`, "grid");
    label(s, runLeft - 10, y(d) + 4.5, duration(10 ** d), "soft end");
  }
  const cw = columnWidth(w), ch = decade / rowsPerDecade, most = cells.reduce((m, c) => Math.max(m, c[3]), 1), shades = ["", "", "", ""];
  let crosses = "";
  for (const [failed, column, row, n] of cells) {
    const cx = runLeft + column * cw, cy = y((row + 1) / rowsPerDecade);
    if (failed) crosses += `M${cx + cw / 2 - 2.5} ${cy + ch / 2 - 2.5}l5 5m0 -5l-5 5`;
    else shades[Math.ceil(4 * Math.sqrt(n / most)) - 1] += `M${cx} ${cy}h${cw}v${ch}h${-cw}z`;
  }
  shades.forEach((d, i) => path(s, d, "cells").setAttribute("opacity", String((i + 1) / 4)));
  path(s, crosses, "sign failed");
}

/** @param {Element} s @param {number} top @param {string} name @param {number[] | undefined} places @param {string} style */
function drawTicks(s, top, name, places = [], style) {
  label(s, 0, top + 15, name, style === "tolerated" ? "soft" : "culprit");
  path(s, places.map(x => `M${x} ${top + 4}v14`).join(""), "ticks " + style);
}

/** The calls of each column, stacked by outcome. @param {Element} s @param {number} top @param {number} height @param {number} w */
function drawRate(s, top, height, w) {
  const { calls, time } = data.run, bottom = top + height;
  const stack = (/** @type {number} */ k) => calls[0].map((_, c) => calls.slice(0, k + 1).reduce((n, of) => n + of[c], 0));
  const most = Math.max(...stack(2)), peak = data.timed ? most * calls[0].length / (time[1] - time[0]) * 1e9 : most;
  label(s, 0, bottom - 24, data.timed ? "calls/s" : "calls");
  label(s, 0, bottom - 6, "max " + peak.toLocaleString("en", { notation: "compact" }));
  ["ok", "failed", "pending"].forEach((outcome, k) => {
    const unit = (height - 10) / most, cw = columnWidth(w);
    path(s, stack(k).map((n, c) => `M${runLeft + c * cw} ${bottom - n * unit}h${cw}v${calls[k][c] * unit}h${-cw}z`).join(""), "rate " + outcome);
  });
}

/** Marks the window of the lanes. */
function drawWindow() {
  if (hasFewOps()) return;
  const run = $("run"), w = widthOf(run), [from, to] = windowInTime();
  const [a, b] = [from, to].map(t => clamp(runScale(w)(t), runLeft, w)), wide = Math.max(b - a, 8);
  $("window").setAttribute("x", String((a + b - wide) / 2));
  $("window").setAttribute("width", String(wide));
  $("window").toggleAttribute("hidden", wide > (w - runLeft) * .98);
  run.ariaValueNow = String(Math.round(((a + b) / 2 - runLeft) / (w - runLeft) * 100));
  run.ariaValueText = moment(Math.round((from + to) / 2));
}
