// The controls, and the start. Every change of the view draws everything anew.

/** @typedef {Record<string, (() => unknown) | undefined>} Keys */

/** Keys that work anywhere. Each has a button too. @type {Keys} */
const pageKeys = {
  "+": () => view.span /= 1.5, "=": () => view.span /= 1.5, "-": () => view.span *= 1.5,
  ",": () => view.at -= view.span / 2, ".": () => view.at += view.span / 2,
  p: () => select(scene().order?.steps[view.step - 1]?.at), n: () => select(scene().order?.steps[view.step + 1]?.at),
  c: () => { goHome(); $("lanes").focus(); },
};
/** @type {Keys} */
const laneKeys = { ArrowLeft: () => moveInLane(-1), ArrowRight: () => moveInLane(1), ArrowUp: () => moveToLane(-1), ArrowDown: () => moveToLane(1) };
/** @param {number} share of the run */
const skip = share => () => lookAt(data.ops[view.op].time[0] + share * (data.run.time[1] - data.run.time[0]), share);
/** @type {Keys} */
const runKeys = { ArrowLeft: skip(-.01), ArrowRight: skip(.01), PageDown: skip(-.1), PageUp: skip(.1), Home: skip(-1), End: skip(1) };

/** @param {Keys} keys @returns {(e: KeyboardEvent) => void} */
const onKeys = keys => e => {
  const action = keys[e.key];
  if (!action || e.ctrlKey || e.metaKey || e.altKey) return;
  e.preventDefault();
  change(action);
};

/** Changes the view, shows it, and keeps it in the URL. @param {() => unknown} action */
function change(action) {
  action();
  drawView();
  try {
    history.replaceState(null, "", toFragment());
  } catch {
    // Browsers refuse this in a sandboxed frame, or when it comes too often.
  }
}

function drawView() {
  const { core, timed } = scene();
  confine();
  for (const selector of ["article", ".repeat"]) all(selector).forEach((e, i) => e.hidden = i !== view.scene);
  for (const e of all("[data-scene]")) e.ariaCurrent = String(Number(e.dataset.scene) === view.scene);
  for (const b of all("button[value]")) b.ariaPressed = String([view.by, view.scale].some(v => v === b.getAttribute("value")));
  $("h-around").textContent = core ? "Operations around the conflict" : "Operations";
  $("home").textContent = core ? "Go to the conflict" : "Reset";
  $("scale").hidden = !timed;
  $("core-legend").hidden = !core;
  (core?.some(o => o.steps) ? drawGraph : drawCore)(all("figure")[view.scene], widthOf(all("article")[view.scene]));
  drawSteps();
  drawLanes();
  drawPane();
  drawWindow();
}

/** A click on a violation's tick opens its key; any other moves the window. @param {MouseEvent} e */
function clickRun(e) {
  const { left, width } = $("run").getBoundingClientRect(), x = e.clientX - left, [from, to] = data.run.time;
  const distance = (/** @type {Scene} */ s) => s.core && s.focus >= 0 ? Math.abs(runScale(width)(data.ops[s.focus].time[0]) - x) : Infinity;
  const nearest = least(data.scenes, distance);
  if (nearest && distance(nearest) < 4) chooseScene(data.scenes.indexOf(nearest));
  else lookAt(from + (x - runLeft) / (width - runLeft) * (to - from));
}

function connectControls() {
  document.onkeydown = onKeys(pageKeys);
  $("lanes").onkeydown = onKeys(laneKeys);
  $("run").onkeydown = onKeys(runKeys);
  $("run").onclick = e => change(() => clickRun(e));
  for (const b of all("[data-key]")) b.onclick = () => change(() => pageKeys[b.dataset.key ?? ""]?.());
  for (const b of all("#by button")) b.onclick = () => change(() => chooseLanes(b.getAttribute("value")));
  for (const b of all("#scale button")) b.onclick = () => change(() => chooseScale(b.getAttribute("value")));
  all("#by [value=node]")[0].hidden = !data.ops.some(o => o.node);
  all("#by [value=key]")[0].hidden = !data.ops.some(o => o.key);
  for (const cell of all("[data-scene]")) {
    const key = cell.textContent;
    cell.replaceChildren();
    html(cell, "button", key, "link").onclick = () => {
      change(() => chooseScene(Number(cell.dataset.scene)));
      all("h1")[view.scene].focus();
    };
  }
  onhashchange = () => change(() => fromFragment(location.hash));
  onresize = () => { drawLags(); drawRun(); drawView(); };
}

async function start() {
  const packed = Uint8Array.from(atob(JSON.parse($("data").textContent)), c => c.charCodeAt(0));
  data = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"))).json();
  if (data.ops.length) {
    for (const { label, at } of data.scenes[0].core ?? []) {
      if (label && at >= 0) Object.assign(data.ops[at], { label, text: data.ops[at].text.replace(/^(txn )?/, label + ": ") });
    }
    const events = eventsOf(data.ops);
    clock = { toOrder: through(events, .5), toTime: through(events.map(([time, order]) => [order, time])) };
    document.body.classList.add("ready");
    for (const e of all("details")) e.removeAttribute("open");
    connectControls();
    fromFragment(location.hash);
    drawLags();
    drawRun();
    drawView();
  }
  performance.mark("ready");
}
