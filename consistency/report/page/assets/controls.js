// The controls, and the start. Every change of the view draws everything anew.

/** @typedef {Record<string, (() => unknown) | undefined>} Keys */

/** Keys that work anywhere. Each has a button too. @type {Keys} */
const pageKeys = {
  "+": () => zoom(1 / 1.5), "=": () => zoom(1 / 1.5), "-": () => zoom(1.5),
  ",": () => view.at -= view.span / 2, ".": () => view.at += view.span / 2,
  p: () => select(scene().order?.steps[view.step - 1]?.at), n: () => select(scene().order?.steps[view.step + 1]?.at),
  c: () => { goHome(); $("lanes").focus(); },
  "/": () => {
    $("operations").scrollIntoView();
    $("search").focus();
  },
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

/**
 * A click on the tick of a violation selects it, and opens its key if that explains it. Any other moves the window.
 * @param {MouseEvent} e
 */
function clickRun(e) {
  const { left, width } = $("run").getBoundingClientRect(), x = e.clientX - left, [from, to] = data.run.time;
  const distance = (/** @type {number} */ i) => Math.abs(runScale(width)(data.ops[i].time[0]) - x);
  const near = [...data.ops.keys()].filter(i => data.ops[i].violates && distance(i) < 4);
  const explaining = data.scenes.findIndex(s => s.core && near.includes(s.focus));
  if (explaining >= 0 && explaining !== view.scene) visit(() => chooseScene(explaining));
  else if (near.length) change(() => centerOn(least(near, distance) ?? view.op));
  else change(() => lookAt(from + (x - runLeft) / (width - runLeft) * (to - from)));
}

/** Moves the window, and draws only what that changes. @param {number} pixels */
function pan(pixels) {
  view.at += pixels / laneWidth * view.span;
  confine();
  drawLanes();
  drawWindow();
  saveViewSoon();
}

function connectPanning() {
  const lanes = $("lanes");
  /** Where the pointer was when it was pressed, or when it last moved the window. @type {number | undefined} */
  let lastX;
  lanes.onpointerdown = e => {
    lastX = e.button === 0 ? e.clientX : undefined;
  };
  lanes.onpointermove = e => {
    if (!e.buttons) lastX = undefined;
    // A click may move the pointer a little.
    if (lastX === undefined || !lanes.hasPointerCapture(e.pointerId) && Math.abs(e.clientX - lastX) < 4) return;
    lanes.setPointerCapture(e.pointerId); // this also keeps the end of a drag from selecting a bar
    pan(lastX - e.clientX);
    lastX = e.clientX;
  };
  lanes.addEventListener("wheel", e => {
    const isSideways = Math.abs(e.deltaX) > Math.abs(e.deltaY);
    // A reader who scrolls down the page must not get caught in the timeline. With Ctrl, the wheel zooms the page.
    if (e.ctrlKey || !isSideways && !e.shiftKey && document.activeElement !== lanes) return;
    e.preventDefault();
    pan((isSideways ? e.deltaX : e.deltaY) * (e.deltaMode === e.DOM_DELTA_PIXEL ? 1 : 30));
  }, { passive: false });
}

function connectControls() {
  document.onkeydown = onKeys(pageKeys);
  $("lanes").onkeydown = onKeys(laneKeys);
  $("run").onkeydown = onKeys(runKeys);
  $("run").onclick = clickRun;
  for (const b of all("[data-key]")) b.onclick = () => change(() => pageKeys[b.dataset.key ?? ""]?.());
  for (const b of all("#by button")) b.onclick = () => change(() => chooseLanes(b.getAttribute("value")));
  for (const b of all("#scale button")) b.onclick = () => change(() => chooseScale(b.getAttribute("value")));
  all("#by [value=node]")[0].hidden = !data.ops.some(o => o.node);
  all("#by [value=key]")[0].hidden = !data.ops.some(o => o.key);
  for (const cell of all("[data-scene]")) {
    const key = cell.textContent;
    cell.replaceChildren();
    html(cell, "button", key, "link").onclick = () => {
      visit(() => chooseScene(Number(cell.dataset.scene)));
      all("h1")[view.scene].focus();
    };
  }
  connectPanning();
  connectSearch();
  connectHistory();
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
    linkText();
    drawLags();
    drawRun();
    restoreView();
  }
  performance.mark("ready");
}
