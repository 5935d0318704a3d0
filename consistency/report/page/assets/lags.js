// Staleness: the lag of each node over time, and the chance of a fresh read.

function drawLags() {
  if (!data.lags) return;
  const { nodes, plots, fresh } = data.lags;
  $("lags").replaceChildren();
  for (const plot of plots) {
    html($("lags"), "h3", plot.inTime ? "Lag in time" : "Lag in versions");
    drawLagPlot(html($("lags"), "div"), widthOf($("lags")), nodes, plot);
  }
  if (fresh) drawFreshness($("fresh"), nodes, fresh, plots.find(p => p.inTime && !p.ofReplica)?.bound);
}

/** The least of 1, 2, 3, 5, 10, ... that is at least n. @param {number} n */
function roundUp(n) {
  const ten = 10 ** Math.floor(Math.log10(n));
  return ten * ([1, 2, 3, 5].find(k => k * ten >= n) ?? 10);
}

/**
 * One strip for each node, all to one scale.
 * @param {Element} parent @param {number} w @param {string[]} nodes @param {LagPlot} plot
 */
function drawLagPlot(parent, w, nodes, { inTime, key, replica, bound, label: words = "", ofReplica }) {
  const x = runScale(w), bands = layFaults(data.faults ?? [], x, [runLeft, w]), height = nodes.length > 1 ? 64 : 130, pitch = height + 22;
  const most = Math.max(1, ...key.flat(), ...replica?.flat() ?? []), near = bound !== undefined && bound <= 20 * most;
  const top = roundUp(Math.max(most, near ? bound : 0)), bottom = bands.height + nodes.length * pitch, s = drawing(parent, w, bottom + 26);
  const cw = (w - runLeft) / key[0].length, amount = inTime ? duration(top) : count(top);
  bands.draw(s, bottom);
  fitApart(nodes, runLeft - 8, coreFont).forEach((name, n) => {
    const base = bands.height + (n + 1) * pitch, y = (/** @type {number} */ lag) => base - lag / top * height;
    /** A column with reads has at least a sliver. @param {number[]} lags @param {string} style @param {boolean} bounded */
    function bars(lags, style, bounded) {
      const shapes = ["", ""];
      lags.forEach((lag, c) => {
        if (lag >= 0) shapes[+(bounded && lag > (bound ?? Infinity))] += `M${runLeft + c * cw} ${base}V${Math.min(y(lag), base - 1)}h${cw}V${base}z`;
      });
      path(s, shapes[0], "lag " + style);
      path(s, shapes[1], "lag culprit");
    }
    path(s, `M${runLeft} ${y(top)}H${w}M${runLeft} ${base}H${w}`, "grid");
    label(s, runLeft - 10, y(top) + 4.5, amount, "soft end");
    label(s, 0, base - height / 2 + 12, name, "strong large");
    if (replica) bars(replica[n], "near", !!ofReplica);
    bars(key[n], "core", true);
    if (near) path(s, `M${runLeft} ${y(bound)}H${w}`, "limit");
    if (bound !== undefined && n === 0) label(s, w, y(near ? bound : top) - 5, near ? words : words + " (above this chart)", "end rim");
  });
  drawAxis(s, ticks(...data.run.time, w / 90), x, [runLeft, w], bottom);
}

/**
 * A curve for each node, over a logarithmic axis.
 * @param {Element} parent @param {string[]} nodes @param {number[][][]} curves @param {number | undefined} bound
 */
function drawFreshness(parent, nodes, curves, bound) {
  const w = widthOf(parent), left = 44, top = 14, bottom = 170, logs = curves.flat().map(([t]) => Math.log10(t));
  if (!logs.length) return;
  const low = Math.floor(Math.min(...logs) - .05), high = Math.max(Math.max(...logs) + .15, low + 1);
  const x = (/** @type {number} */ t) => left + (Math.log10(t) - low) / (high - low) * (w - left), y = (/** @type {number} */ p) => bottom - p * (bottom - top);
  const perRow = Math.max(1, Math.floor((w - left) / 96)), s = drawing(parent, w, bottom + 34 + 20 * Math.ceil(nodes.length / perRow));
  for (const p of [0, .5, 1]) {
    path(s, `M${left} ${y(p)}H${w}`, "grid");
    label(s, left - 8, y(p) + 4.5, 100 * p + "%", "soft end");
  }
  const decades = Array.from({ length: Math.floor(high) - low + 1 }, (_, i) => 10 ** (low + i));
  drawAxis(s, decades.map(t => ({ t, text: duration(t) })), x, [left, w], bottom);
  if (bound && x(bound) >= left && x(bound) <= w) path(s, `M${x(bound)} ${top}V${bottom}`, "limit");
  const legend = fitApart(nodes, 60);
  curves.forEach((points, n) => {
    const g = svg(s, "g", { class: "curve c" + n }), at = left + n % perRow * 96, row = bottom + 42 + Math.floor(n / perRow) * 20;
    path(g, `M${at} ${row}h24` + points.map(([t, p], i) => `${i ? "L" : "M"}${x(t)} ${y(p)}`).join(""));
    for (const [t, p] of points) svg(g, "circle", { cx: x(t), cy: y(p), r: 2.2 });
    label(s, at + 30, row + 4.5, legend[n]);
  });
}

/**
 * Shades, in the drawing of a core, how long a read could miss a write, and marks the end of that.
 * @param {Element} s @param {Fault} bound @param {Scale} x @param {number} top @param {number} bottom @param {Space} space
 */
function drawBound(s, { time, text: words }, x, top, bottom, space) {
  const [a, b] = time.map(x), y = top + 14;
  box(s, a, top, b - a, bottom - top, "allowance");
  path(s, `M${b} ${top}V${bottom}`, "limit");
  const at = space.claim(b - width(words) - 6 > a ? b - width(words) - 6 : b + 6, y, width(words));
  if (at !== undefined) label(s, at, y, words, "culprit rim");
}
