// The view, the ways to change it, and its form in the URL's fragment.

/** @type {Data} */
let data;
/** Conversions between the two scales. @type {{toOrder: Scale, toTime: Scale}} */
let clock;
/** @type {View} */
const view = { scene: 0, by: "process", scale: "time", at: 0, span: 1, op: 0, step: 0 };

const scene = () => data.scenes[view.scene];
/** Whether the history is so short that the timeline opens on all of it. */
const hasFewOps = () => data.total <= 16;
/** @param {number} t a recorded time */
const onScale = t => view.scale === "time" ? t : clock.toOrder(t);
const windowInTime = () => [view.at - view.span / 2, view.at + view.span / 2].map(t => view.scale === "time" ? t : clock.toTime(t));

/** Selects an operation and brings it into the window. @param {number | undefined} i */
function select(i) {
  if (i === undefined || i < 0) return;
  const [from] = spanOf(i), step = scene().order?.steps.findIndex(s => s.at === i) ?? -1;
  view.op = i;
  if (step >= 0) view.step = step;
  if (from > view.at + view.span * .48 || end(spanOf(i)) < view.at - view.span * .48) view.at = from;
}

/** Selects an operation, and puts it in the middle of the window. @param {number} i */
function centerOn(i) {
  select(i);
  const [from] = spanOf(i);
  view.at = Math.min((from + end(spanOf(i))) / 2, from + view.span * .4); // the call of a long one stays in sight
}

/**
 * Multiplies the length of the window. The selected operation keeps its place, if it is in sight.
 * @param {number} factor
 */
function zoom(factor) {
  const from = Math.max(spanOf(view.op)[0], view.at - view.span / 2);
  const to = Math.min(end(spanOf(view.op)), view.at + view.span / 2);
  const fixed = from <= to ? (from + to) / 2 : view.at;
  const span = confinedSpan(view.span * factor);
  view.at = fixed + (view.at - fixed) * span / view.span;
  view.span = span;
}

/** Opens the window on the core, or on its culprit if the core is too long to read. */
function goHome() {
  const { core = [], order } = scene(), focus = Math.max(scene().focus, 0), w = widthOf($("lanes"));
  /** @param {number[]} ops */
  const extent = ops => [Math.min(...ops.map(i => spanOf(i)[0])), Math.max(...ops.map(i => end(spanOf(i))))];
  const near = [...data.ops.keys()].slice(Math.max(0, focus - 40), focus + 40);
  const lengths = near.map(i => end(spanOf(i)) - spanOf(i)[0]).sort((a, b) => a - b), usual = lengths[lengths.length >> 1];
  const pauses = near.map((i, k) => k && spanOf(i)[0] - spanOf(i - 1)[0]).sort((a, b) => a - b);
  const readable = Math.max(usual, pauses[pauses.length >> 1], 1) * w / 85, few = hasFewOps();
  let [from, to] = extent(few ? near : [focus, ...core.map(o => o.at).filter(i => i >= 0)]);
  const widest = core.length > 1 && to > from ? (to - from) * 6 : Infinity;
  if (!few && to - from > 3 * readable) [from, to] = extent([focus]);
  view.span = Math.max((to - from) * 1.15, few ? 2 : Math.min(readable, widest));
  view.at = Math.max((from + to) / 2, spanOf(0)[0] + view.span * .48);
  view.step = order && core.length ? order.steps.length - 1 : 0;
  select(focus);
}

/** @param {number} index */
function chooseScene(index) {
  view.scene = index;
  view.scale = scene().timed ? "time" : "order";
  goHome();
}

/** Changes the scale, and keeps the window on the same events. @param {string | null} scale */
function chooseScale(scale) {
  if (scale !== "order" && scale !== "time" || scale === view.scale || !scene().timed) return;
  const times = windowInTime();
  view.scale = scale;
  const [from, to] = times.map(onScale);
  view.at = (from + to) / 2;
  view.span = to - from;
}

/** @param {string | null} by */
function chooseLanes(by) {
  view.by = by === "node" || by === "key" ? by : "process";
}

/** Selects the next operation of the lane. @param {number} direction */
function moveInLane(direction) {
  const lane = [...data.ops.keys()].filter(i => laneOf(i) === laneOf(view.op));
  select(lane[lane.indexOf(view.op) + direction]);
}

/** Selects the nearest operation of the next lane. @param {number} direction */
function moveToLane(direction) {
  const ops = inWindow(), names = [...new Set([view.op, ...ops].map(laneOf))].sort(byName);
  const name = names[names.indexOf(laneOf(view.op)) + direction];
  select(least(ops.filter(i => laneOf(i) === name), i => Math.abs(spanOf(i)[0] - spanOf(view.op)[0])));
}

/** Centres the window on the call nearest to t; with a direction, on one further that way. @param {number} t */
function lookAt(t, direction = 0) {
  select(least([...data.ops.keys()].filter(i => !direction || (i - view.op) * direction > 0), i => Math.abs(data.ops[i].time[0] - t)));
  view.at = spanOf(view.op)[0];
}

/** The nearest length that the window may have. @param {number} span */
function confinedSpan(span) {
  const [from, to] = data.run.time.map(onScale);
  return +clamp(span, 2, (to - from) * 1.5).toFixed(1);
}

/** Keeps the window within the run. */
function confine() {
  const [from, to] = data.run.time.map(onScale);
  view.span = confinedSpan(view.span);
  view.at = +clamp(view.at, from, to).toFixed(1);
}

function toFragment() {
  const { by, scale, at, span, op, step } = view;
  return "#" + new URLSearchParams({ key: scene().key, op: data.ops[op].id, by, scale, at: `${at}`, span: `${span}`, step: `${step}` });
}

/** Whatever is missing or invalid keeps its default. @param {string} fragment */
function fromFragment(fragment) {
  const h = new URLSearchParams(fragment.slice(1));
  /** @param {string} name @param {number} otherwise */
  const number = (name, otherwise) => isFinite(parseFloat(h.get(name) ?? "")) ? parseFloat(h.get(name) ?? "") : otherwise;
  chooseScene(Math.max(0, data.scenes.findIndex(s => s.key === h.get("key"))));
  chooseLanes(h.get("by"));
  chooseScale(h.get("scale"));
  select(data.ops.findIndex(o => o.id === h.get("op")));
  view.at = number("at", view.at);
  view.span = number("span", view.span);
  view.step = clamp(Math.round(number("step", view.step)), 0, (scene().order?.steps.length ?? 0) - 1);
}
