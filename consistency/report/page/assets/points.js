// The order found for a history that passes, on the bars: linearization points, or else numbers.

/** Whether an operation is in the same order as the scene's. @param {Op} o */
const inOrder = o => !!o.place && (!data.split || o.key === scene().key);
/** Where an operation takes effect, on the scale of the view. @param {number} i */
const pointOf = i => scene().core ? undefined : data.ops[i].point?.[view.scale];
/** What precedes the text of a bar that has a place in the order, but no point. @param {Op} o */
const numberOf = o => !scene().core && inOrder(o) && !o.point ? `#${count(o.place ?? 0)} ` : "";

/**
 * Marks the points that lie in the window, and joins those of the scene in their order.
 * @param {Element} s @param {Map<number, Bar>} bars @param {Scale} x @param {Span} range
 */
function drawPoints(s, bars, x, [left, right]) {
  const marks = [...bars].flatMap(([i, { a, b, y }]) => {
    const at = x(pointOf(i) ?? NaN);
    return left <= at && at <= right ? [{ o: data.ops[i], x: clamp(at, a, b), y }] : [];
  }).sort((p, q) => Number(p.o.place) - Number(q.o.place));
  const thread = marks.filter(m => inOrder(m.o)), top = barHeight / 2;
  if (thread.length > 1) path(s, "M" + thread.map(m => `${m.x} ${m.y - top}`).join("L"), "thread");
  for (const m of marks) {
    const g = svg(s, "g", { class: inOrder(m.o) ? "point" : "point other", "data-op": m.o.id });
    path(g, `M${m.x} ${m.y - top}v6`);
    svg(g, "circle", { cx: m.x, cy: m.y - top, r: inOrder(m.o) ? 3.5 : 2.5 });
  }
  $("point-legend").hidden = !marks.length;
  $("place-legend").hidden = ![...bars.keys()].some(i => numberOf(data.ops[i]));
}

/** Says why some bars lack their point, or is "". @param {number[]} ops */
const pointless = ops => !scene().core && ops.some(i => data.ops[i].point && pointOf(i) === undefined)
  ? "If a completed operation has no linearization point, it fits the order only after allowing for clock error. " : "";

/** The place of an operation in the order found, for the details pane. @param {Op} o */
function placeOf(o) {
  if (scene().core) return "";
  if (!o.place) return o.outcome === "pending" && data.ops.some(p => p.place && (!data.split || p.key === o.key)) ? "never takes effect" : "";
  const at = o.point?.time;
  return `step ${count(o.place)}${data.split && o.key ? " for its key" : ""}${at !== undefined && data.timed ? ", at " + moment(Math.round(at)) : ""}`;
}
