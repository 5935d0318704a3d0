// The details of the selected operation, and the steps of the order found.

/**
 * Says why an edge of data.edges holds, naming both operations. Its own `why` has only a detail, such as a gap in time.
 * @param {OpEdge} e
 */
function reasonOf(e) {
  const [from, to] = [e.from, e.to].map(i => data.ops[i].label ?? `"${fit(data.ops[i].text, 160)}"`);
  switch (e.source) {
    case "real time": return `${to} started ${e.why ? e.why + " " : ""}after ${from} returned`;
    case "value": return `${to} saw a value that only ${from} wrote`;
    case "session": return `${processName(data.ops[e.to].process)} ran ${to} after ${from}`;
    case "hint": return `the hints order ${from} before ${to} (${e.why})`;
    default: return `the level orders ${from} before ${to} (${e.why})`;
  }
}

/** The edges of an operation: those of the core, then the nearest by each other source. @param {number} i */
function edgesOf(i) {
  const { core = [], links = [] } = scene();
  const touches = (/** @type {OpEdge} */ e) => e.from >= 0 && e.to >= 0 && (e.from === i || e.to === i);
  const list = links.map(e => ({ ...e, from: core[e.from].at, to: core[e.to].at })).filter(touches);
  for (const e of (data.edges ?? []).filter(touches).sort((e, f) => Math.abs(e.to - e.from) - Math.abs(f.to - f.from))) {
    const implied = e.source === "real time" && list.some(f => f.from === e.from && f.to === e.to);
    if (!implied && !list.some(f => f.source === e.source && (f.to === i) === (e.to === i))) list.push({ ...e, why: reasonOf(e) });
  }
  return list;
}

/** The line of an operation, or those of its call and its result. @param {Op} o */
const linesOf = o => (o.doneLine ? `lines ${o.line} and ${o.doneLine}` : "line " + o.line)
  + (o.file ? " of " + o.file : "");

/** @param {Op} o @returns {[string, string | number | false | undefined][]} */
function detailsOf(o) {
  const [call, back] = o.time, step = scene().order?.steps[view.step];
  const faults = (data.faults ?? []).filter(f => f.time[0] <= end(o.time) && call <= f.time[1]);
  return [
    ["key", o.key], ["process", o.process], ["node", o.node], ["called", moment(call)],
    ["returned", back < Infinity && moment(back)], ["took", back < Infinity && data.timed && duration(back - call)],
    ["outcome", { ok: "ok", failed: "failed, and had no effect", pending: "pending: it may have taken effect at any time after its call, or never" }[o.outcome]],
    ["error", o.error], ["hints", o.hints?.join(", ")],
    ["stale by", o.behind && `${count(o.behind)} version${o.behind > 1 ? "s" : ""}${o.late ? ", " + duration(o.late) : ""}`],
    ["verdict", o.violates && "a known violation"],
    ["in the valid order", placeOf(o)],
    ["active faults", [...new Set(faults.map(f => f.text))].join("; ")],
    [step?.refused ? "state before" : "state after", step?.at === view.op && step.state],
    ["in the history", "op " + o.id + (o.index ? ", index " + o.index : "") + (o.line ? ", " + linesOf(o) : "")],
  ];
}

function drawPane() {
  const o = data.ops[view.op], pane = $("pane");
  if (pane.contains(document.activeElement)) $("lanes").focus({ preventScroll: true });
  pane.replaceChildren();
  html(pane, "h3", o.text, o.text.length > 80 ? "long" : "");
  const facts = html(pane, "dl");
  for (const [name, value] of detailsOf(o)) {
    if (!value) continue;
    html(facts, "dt", name);
    html(facts, "dd", String(value));
  }
  for (const after of [true, false]) {
    const edges = edgesOf(view.op).filter(e => (e.to === view.op) === after);
    if (!edges.length) continue;
    html(pane, "h4", after ? "Must come after" : "Must come before");
    const list = html(pane, "ul");
    for (const e of edges) {
      const i = after ? e.from : e.to, other = data.ops[i], item = html(list, "li");
      const name = `${fit(other.text, 400)}${other.key === o.key ? "" : " on " + other.key}, ${processName(other.process)}`;
      html(item, "button", name, "link").onclick = () => change(() => select(i));
      const why = html(item, "p", "", e.closes ? "violation" : "soft");
      arrow(drawing(why, 26, 9), e, "M0 4.5H20", 26, 4.5, 0);
      why.append(`${e.source}: ${e.why.replace(/^but /, "")}`); // here it continues no other reason
    }
  }
}

function drawSteps() {
  const order = scene().order;
  $("order").hidden = !order;
  if (!order) return;
  const { steps, skipped, total } = order, held = steps.filter(s => !s.refused).length;
  $("order-title").textContent = order.title + (scene().key && " for key " + fit(scene().key, 200));
  html($("order-title"), "span", held < total ? ` (steps ${count(skipped + 1)} to ${count(skipped + held)} of ${count(total)})` : "", "soft");
  const stepWidth = steps.some(s => (s.text ?? data.ops[s.at].text).length > 30) ? 250 : 155;
  const room = Math.max(2, Math.floor(widthOf($("order")) / stepWidth)), first = clamp(view.step - (room >> 1), 0, steps.length - room);
  const keyed = steps.some(s => data.ops[s.at].key !== data.ops[steps[0].at].key);
  $("steps").replaceChildren();
  steps.slice(first, first + room).forEach((s, k) => {
    const item = html($("steps"), "li", "", s.refused ? "violation" : ""), o = data.ops[s.at];
    html(item, "p", `${s.refused ? "next" : count(skipped + first + k + 1)} · ${processName(o.process)}${s.pending ? " · pending" : ""}`, "soft");
    html(item, "p", (keyed ? o.key + ": " : "") + (s.text ?? o.text), "strong");
    html(item, "p", s.refused ? "cannot come next" : "state " + s.state);
    if (first + k === view.step) item.setAttribute("aria-current", "step");
    item.onclick = () => change(() => select(s.at));
  });
}
