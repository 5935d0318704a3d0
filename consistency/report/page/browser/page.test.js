// Tests the pages that the pinyon command writes, in Chromium. Run them with .ci/page.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import { after, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { header, histories, longValue, markup, note, replicas, staleRead, traffic } from "./histories.js";
import { command, launch, load, pinyon, pinyonTo } from "./tools.js";

const browser = await launch();
after(() => browser.close());

/** Checks a history, and returns the file of its page and the terminal's text. */
function check(name, [status, lines, ...flags] = histories[name]) {
  fs.writeFileSync(name, lines.map(l => (typeof l === "string" ? l : JSON.stringify(l)) + "\n").join(""));
  const run = pinyon("check", name, "--html", name + ".html", ...flags);
  assert.equal(run.status, status, run.stdout);
  return { file: name + ".html", terminal: run.stdout };
}

/** A new tab. Any console message, error or request but for a page itself fails the test. */
async function tab(t, options) {
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 }, offline: true, ...options }), problems = [];
  page.on("console", m => problems.push(m.text()));
  page.on("pageerror", e => problems.push(e.stack));
  page.on("request", r => r.isNavigationRequest() && r.url().startsWith("file:") || problems.push(r.url()));
  t.after(async () => {
    await page.close();
    assert.deepEqual(problems, []);
  });
  return page;
}

async function open(t, name, options) {
  const page = await tab(t, options);
  await load(page, check(name).file);
  return page;
}

const text = (page, selector) => page.locator(selector + ":visible").innerText();
const selected = page => text(page, "#pane h3");
const boxes = (page, selector) => page.$$eval(selector, list => list.map(e => e.getBoundingClientRect().toJSON()).filter(b => b.height));
const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top + 4 < b.bottom && b.top + 4 < a.bottom;

/** Opens all details, and returns the text of each table or cell that cannot be read without scrolling sideways. */
const cutOff = page => page.evaluate(() => {
  for (const e of document.querySelectorAll("details")) e.open = true;
  const isCut = e => e.scrollWidth > e.clientWidth + 1 || e.getBoundingClientRect().right > innerWidth;
  const isHidden = e => e.matches("tbody td:not(:empty, .unused)") && e.closest("table").checkVisibility() && !e.checkVisibility();
  return [...document.querySelectorAll(".scroll:has(table), td, th")].filter(e => isCut(e) || isHidden(e)).map(e => e.textContent.slice(0, 80));
});

async function press(page, keys) {
  for (const key of keys.split(" ")) await page.keyboard.press(key);
}

async function tabTo(page, selector) {
  for (let n = 0; !await page.locator(selector + ":focus").count(); n++) {
    assert.ok(n < 40, "Tab does not reach " + selector);
    await press(page, "Tab");
  }
}

test("nodes with long names get different labels", async t => {
  const host = (n, site) => `postgres-replica-${n}.postgres.svc.${site}.cluster.local`;
  const differInOnePlace = [host(0, "east"), host(1, "east")];
  const differInTwoPlaces = [...differInOnePlace, host(0, "west"), host(1, "west")];
  for (const nodes of [differInOnePlace, differInTwoPlaces]) {
    const page = await tab(t);
    await load(page, check("hosts", [0, [header("kv"), ...replicas(nodes)], "--max-staleness", "100ms", "--staleness"]).file);
    for (const selector of ["#lags text.strong.large", "#fresh g.curve + text"]) {
      const labels = await page.locator(selector).allTextContents();
      assert.equal(new Set(labels).size, nodes.length, labels.join());
    }
  }
});

test("the bars of a counterexample have the line numbers of the terminal's text", async t => {
  for (const name of ["stale", "queue"]) {
    const { file, terminal } = check(name);
    const cited = terminal.match(/(?<=^  )line \d+/gm);
    for (const width of [1400, 390]) {
      const page = await tab(t, { viewport: { width, height: 900 } });
      await load(page, file);
      const rows = (await boxes(page, "figure rect.op")).length, lines = cited.slice(0, rows);
      assert.ok(rows > 1);
      assert.deepEqual(await page.locator("figure .citation:visible").allTextContents(), lines);
      const onLanes = (await page.locator("#lanes text.strong").allTextContents()).map(text => text.split(":")[0]);
      assert.deepEqual(lines.filter(line => !onLanes.includes(line)), [], `${name} at ${width} px`);
    }
  }
});

test("every kind of page draws, fits its window and refers to nothing outside", async t => {
  const page = await tab(t);
  for (const [name, [status]] of Object.entries(histories)) {
    const { file } = check(name);
    for (const width of [1400, 390]) {
      await page.goto("about:blank");
      await page.setViewportSize({ width, height: 900 });
      await load(page, file);
      const what = `${name} at ${width} px`, labels = await boxes(page, "figure text");
      assert.equal(await page.locator("article:visible ." + ["consistent", "violation", "unknown", "vacuous"][status] + ".verdict").count(), 1, what);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, what);
      assert.equal(labels.length > 0, status === 1, what);
      assert.ok(!labels.some(a => labels.some(b => a !== b && overlap(a, b))), "labels overlap: " + what);
      assert.equal((await boxes(page, "#lanes .ring")).length, name === "empty" ? 0 : 1, what);
      assert.deepEqual(await cutOff(page), [], what);
    }
    await page.$$eval("button", list => list.forEach(b => b.click()));
    assert.doesNotMatch(await page.innerHTML("main"), /NaN|Infinity|undefined/, name);
    assert.equal(await page.locator("[src], [href], [title], svg title").count(), 0, name);
    assert.doesNotMatch(fs.readFileSync(file, "utf8").replace("http://www.w3.org/2000/svg", ""), /https?:|url\(|@import/, name);
  }
});

test("without scripts it has the terminal's sentence, the core and the fault", async t => {
  const page = await tab(t, { javaScriptEnabled: false }), { file, terminal } = check("stale");
  await page.goto(pathToFileURL(file).href);
  const lead = await page.locator(".lead").first().innerText();
  assert.ok(lead && terminal.includes(lead), lead);
  assert.match(await page.locator("article").first().innerText(), /Stale read[^]*n1 cut off from n2[^]*put -1[^]*put -2[^]*get = -1/);
});

test("an arrow names both operations, on a narrow screen too", async t => {
  for (const width of [1400, 390]) {
    const page = await open(t, "stale", { viewport: { width, height: 900 } });
    const reasons = (await page.locator("article:visible figure .reason").allTextContents()).join(" ");
    assert.match(reasons, /"put -2" started 1 ms after "put -1" returned/);
    assert.match(reasons, /get started 2 ms after put returned/);
    assert.match(reasons, /but get saw the older value/);
    assert.match(await text(page, "#pane"), /"get = -1" saw a value that only "put -1" wrote/);
    await page.focus("#run");
    await press(page, "Home");
    assert.match(await text(page, "#pane"), /p0 ran "put 8" after "put 0"/);
    // The pane omits this edge, because the edge by value joins the same two operations.
    const byTime = await page.evaluate(() => reasonOf(data.edges.find(e => e.source === "real time" && e.from === 0)));
    assert.equal(byTime, `"get = 0" started 3 ms after "put 0" returned`);
  }
});

test("a handful of operations get tables and a timeline, but no charts", async t => {
  const page = await open(t, "fewReads"), charts = () => page.locator(":is(#run, #lags, #fresh):visible").count();
  assert.equal(await charts(), 0);
  assert.match(await text(page, "#staleness tbody"), /n1\s+1\s+100/);
  assert.equal(await page.locator("#lanes rect.op").count(), 3);
  await load(page, check("tooStale").file);
  assert.equal(await charts(), 3);
});

test("the keyboard reaches the culprit, its reasons, the steps and other keys", async t => {
  const page = await open(t, "stale");
  await tabTo(page, "#run");
  await press(page, "Home");
  assert.equal(await selected(page), "put 0");
  await tabTo(page, "#lanes");
  await press(page, "ArrowRight");
  assert.equal(await selected(page), "put 8");
  await press(page, "c");
  assert.equal(await selected(page), "get = -1");
  assert.equal(await page.locator("#lanes .edge.closes").count(), 1);
  await press(page, "ArrowUp");
  assert.equal(await selected(page), "put -2");
  await press(page, "p");
  assert.match(await text(page, "#steps [aria-current]"), /put -1\s+state -1/);
  await press(page, "n n Tab Enter");
  assert.equal(await selected(page), "put -2");
  await tabTo(page, "[data-scene='1'] button");
  await press(page, "Enter");
  assert.equal(await selected(page), "get = -3");
  assert.match(await text(page, ".verdict"), /^key y /);
  assert.match(await text(page, ".repeat"), /--key y$/);
});

test("a cycle of transactions is a graph from step to step, with a tick for each anomaly", async t => {
  const page = await open(t, "skew"), texts = await page.locator("figure text").allTextContents();
  assert.match(await text(page, ".lead"), /^T1 and T2 each missed a write of the other/);
  assert.ok(["T1", "T2", "read x = null", "write x 2"].every(words => texts.includes(words)) && texts.some(words => words.startsWith("rw x ")), texts.join("|"));
  const steps = await boxes(page, "figure .joined"), tips = await boxes(page, "figure path.tip");
  assert.equal(steps.length, 4);
  assert.deepEqual(tips.map(tip => steps.findIndex(step => step.top < tip.y + tip.height / 2 && tip.y + tip.height / 2 < step.bottom)).sort(), [1, 2]);
  assert.match(await text(page, "#census tbody"), /2\s+write skew/);
  assert.equal((await page.getAttribute("#run .counted", "d")).split("M").length - 1, 2);
  assert.doesNotMatch(await page.innerText("main"), /no key/);
  assert.deepEqual(await page.evaluate(() => data.ops.filter(o => o.outcome === "failed").map(o => o.text)), ["txn write q 7"]);
});

test("staleness is plotted by node, with its bound, its faults and the chance of a fresh read", async t => {
  const page = await open(t, "tooStale"), [line] = await boxes(page, "figure .limit"), [band] = await boxes(page, "#lags .band");
  assert.equal(await text(page, "h1"), "Stale read: n3 was 54 ms and 14 versions behind; the bound is 20 ms");
  const [write, read] = (await boxes(page, "figure rect.op")).slice(-2);
  assert.ok(write.right < line.left && line.left < read.left, "the bound ends between the write and the read");
  const limits = await page.$$eval("#lags .limit", list => list.map(e => e.getBoundingClientRect().top)), beyond = await boxes(page, "#lags .culprit.lag");
  assert.equal(limits.length, 2);
  assert.equal(beyond.length, 1, "only n3 is beyond the bound");
  assert.ok(beyond[0].top < limits[1] && beyond[0].top > limits[0] && beyond[0].left > band.left && beyond[0].right < band.right + 25);
  assert.match(await text(page, "#staleness"), /n3\s+120\s+[\d.]+%[^]*54 ms[^]*Without hints, the table would show/);
  const curves = await page.evaluate(() => data.lags.fresh.map(points => points.map(([, chance]) => chance)));
  assert.deepEqual(curves.map(c => [c[0] < 1, c.at(-1)]), [[true, 1], [true, 1]]);
  assert.equal(await page.locator("#fresh .curve").count(), 2);
});

test("the key that fails comes first, also where keys are checked together", async t => {
  const hinted = (key, at, index, wait) => staleRead(key, at).map((o, i) => i < 2 ? { ...o, hints: { index: index + i } }
    : { ...o, invoke: o.invoke + wait * 1e6, return: o.return + wait * 1e6, hints: { applied: index } });
  const lines = [header("kv"), ...hinted("a", 0, 1, 0), ...hinted("z", 100, 3, 50)], page = await tab(t);
  const { file } = check("together", [1, lines, "--level", "prefix-linearizable", "--oracle", "applied-staleness:t=20ms"]);
  await load(page, file);
  assert.match(await text(page, "#list"), /^z\s+contains the impossible result/);
});

test("the fragment restores the view, and a bad one is ignored", async t => {
  const page = await open(t, "stale"), shown = p => Promise.all([p.innerHTML(".split"), text(p, "article")]);
  const first = await shown(page);
  for (const button of ["[data-scene='1'] button", "[value=node]", "[value=order]"]) await page.click(button);
  await press(page, "p - .");
  const other = await tab(t);
  await load(other, "stale.html", await page.evaluate(() => location.hash));
  assert.notDeepEqual(await shown(page), first);
  assert.deepEqual(await shown(other), await shown(page));
  await other.evaluate(() => new Promise(done => {
    addEventListener("hashchange", () => done());
    location.hash = "key=none&op=-1&by=constructor&at=NaN&span=1e999&step=99";
  }));
  assert.deepEqual(await shown(other), first);
});

test("it follows dark mode, but prints light and without controls", async t => {
  const page = await open(t, "stale", { colorScheme: "dark" });
  const dark = () => page.$eval("body", e => getComputedStyle(e).backgroundColor.match(/\d+/g).every(c => c < 64));
  assert.equal(await dark(), true);
  await page.emulateMedia({ media: "print" });
  assert.equal(await dark(), false);
  assert.equal(await page.isVisible("#by"), false);
});

test("markup and a 10,000-character value stay text", async t => {
  const page = await open(t, "hostile");
  assert.ok((await selected(page)).includes(longValue));
  assert.ok((await text(page, "#pane dl")).includes(markup));
  assert.deepEqual(await page.evaluate(() => [window.ran, document.scripts.length, document.images.length]), [undefined, 2, 0]);
  page.removeAllListeners("console"); // the policy reports what it blocks
  assert.equal(await page.evaluate(() => {
    document.body.append(Object.assign(document.createElement("script"), { text: "window.ran = 1" }));
    return window.ran;
  }), undefined);
});

test("a million operations: small, quick, the same bytes, and faults at their times", async t => {
  const faults = [note("kill", 100e3, undefined, "n2"), note("isolate", 200e3, undefined, "n3"), note("heal", 300e3), note("pause", 900_004, 900_010, "[n1]")];
  const lines = traffic(1e6);
  lines.splice(900e3, 0, ...staleRead("x", 900e3));
  const { file } = check("long", [1, [header("kv"), ...faults, ...lines]]);
  pinyon("check", "long", "--html", "again.html", "--workers", "1");
  const bytes = fs.readFileSync(file);
  assert.ok(bytes.length < 1e6 && bytes.equals(fs.readFileSync("again.html")));

  // The limit is on CPU time, which does not grow when the machine is busy.
  const page = await open(t, "empty"), devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const ready = await load(page, file);
  const cpu = (await devtools.send("Performance.getMetrics")).metrics.find(m => m.name === "TaskDuration").value;
  t.diagnostic(`${bytes.length} bytes, ready after ${Math.round(ready)} ms, ${Math.round(cpu * 1000)} ms of CPU`);
  assert.ok(cpu > 0 && cpu < 1);

  const near = (a, b) => assert.ok(Math.abs(a - b) < 2, `at ${a} px, want ${b}`);
  const middle = b => b.x + b.width / 2, axis = async s => middle(await page.locator("#run").getByText(s + " s", { exact: true }).boundingBox());
  const [kill, isolate, pause] = await boxes(page, "#run .band"), [tick] = await boxes(page, "#run .violations");
  for (const [x, s] of [[kill.left, 100], [isolate.left, 200], [kill.right, 300], [isolate.right, 300], [pause.left, 900], [middle(tick), 900]]) near(x, await axis(s));
  for (const drawing of ["figure", "#lanes"]) { // the pause runs from the second call of the core to the third
    const [band, ...others] = await boxes(page, drawing + " .band"), core = await boxes(page, drawing + " rect:is(.core, .culprit)");
    assert.deepEqual(others, []);
    near(band.left, core[1].left);
    near(band.right, core[2].left);
  }
});

test("the index leads to the worst history first", async t => {
  for (const name of ["consistent", "stale"]) check(name);
  pinyon("check", "consistent", "stale", "--html", "pages");
  const page = await tab(t, { viewport: { width: 390, height: 900 } });
  await page.goto(pathToFileURL("pages/index.html").href);
  assert.deepEqual(await cutOff(page), []);
  await press(page, "Tab Enter");
  assert.equal(await selected(page), "get = -1");
});

test("a pass has a point on each bar, in the order found, on both scales", async t => {
  const page = await open(t, "consistent");
  for (const scale of ["time", "order"]) {
    await page.click(`[value=${scale}]`);
    const bars = await boxes(page, "#lanes rect.op"), dots = await boxes(page, "#lanes .point circle");
    assert.ok(dots.length > 10 && dots.length > bars.length / 2, `${dots.length} points on ${bars.length} bars`);
    for (const d of dots) {
      const x = d.x + d.width / 2, y = d.y + d.height / 2;
      assert.ok(bars.some(b => b.left - .5 <= x && x <= b.right + .5 && Math.abs(b.top - y) < 1), `a point at ${x}, ${y} is on no bar`);
    }
    const thread = (await page.getAttribute("#lanes .thread", "d")).slice(1).split("L").map(parseFloat);
    assert.ok(thread.length > 2 && thread.every((x, i) => i === 0 || x > thread[i - 1] - 2), `${thread}`);
  }
  assert.match(await text(page, "#pane dl"), /step 1 for its key, at /);
});

test("an order that is no linearization is numbered, and a violation has neither", async t => {
  const page = await open(t, "allowed");
  assert.deepEqual(await page.locator("#lanes text.in").allTextContents().then(list => list.filter(s => s.includes("-1")).map(s => s.slice(0, 1))), ["#", "#"]);
  assert.equal(await page.locator("#lanes .point").count(), 0);
  await load(page, check("stale").file);
  assert.equal(await page.locator("#lanes .point, #point-legend:visible, #place-legend:visible").count(), 0);
});

test("a sweep's page fits its window, and leads to a run's page from wherever it is written", async t => {
  const results = ["a", markup].flatMap(store => ["none", "halves", "kill"].flatMap(faults => Array.from({ length: 12 }, (_, i) =>
    ({ store, faults, seed: i + 1, verdict: store === "a" && faults === "halves" && i === 6 ? "violation" : "consistent" }))));
  for (const folder of ["my sweep/a-halves-seed7", "elsewhere"]) fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync("my sweep/results.jsonl", results.map(r => JSON.stringify(r) + "\n").join(""));
  check("stale");
  fs.copyFileSync("stale", "my sweep/a-halves-seed7/history.jsonl");
  pinyonTo("elsewhere/sweep.html", "report", "my sweep", "--as", "html");
  fs.writeFileSync("elsewhere/piped.html", pinyon("report", "my sweep", "--as", "html").stdout);
  for (const [file, width, colorScheme] of [["sweep", 1400, "light"], ["sweep", 390, "dark"], ["piped", 1400, "dark"]]) {
    const page = await tab(t, { viewport: { width, height: 900 }, colorScheme });
    await page.goto(pathToFileURL(`elsewhere/${file}.html`).href);
    assert.equal(await text(page, "h1"), "1 of 72 runs found a violation");
    assert.ok((await text(page, "#grid")).includes(markup));
    assert.deepEqual(await page.evaluate(() => [document.documentElement.scrollWidth, document.scripts.length]), [width, 0]);
    assert.deepEqual(await cutOff(page), []);
    const marks = await boxes(page, "#grid td .run");
    assert.equal(marks.filter(m => m.right <= width).length, 72);
    assert.match(await text(page, ".finding"), /Stale read[^]*1 run of a under halves/);
    await page.click(width > 600 ? "#grid a" : ".finding a");
    assert.equal(await selected(page), "get = -1");
  }
});

test("a pass lists where its pending writes stand, and keeps their values as text", async t => {
  for (const width of [1400, 390]) {
    const page = await open(t, "timeouts", { viewport: { width, height: 900 } });
    assert.match(await text(page, "#pending-writes .why"), /places 3 pending writes, and leaves out 0/);
    const rows = await page.$$eval("#pending-writes tbody tr", list => list.map(row => [...row.cells].map(c => c.textContent)));
    assert.deepEqual(rows.map(row => row[1]), ["10 or earlier", "12", "14 to 16"]);
    assert.ok(rows[1][0].includes(markup.slice(0, 17)) && rows[1][2].includes(markup.slice(0, 17)));
    assert.equal(await page.locator("#pending-writes :is(script, img)").count(), 0);
    assert.deepEqual(await cutOff(page), []);
  }
});

test("the page of bench hints plots every check, and fits its window", async t => {
  fs.writeFileSync("rival", `#!/bin/sh\necho '{"verdict":"unknown","cpu_s":2}'\n`, { mode: 0o755 });
  const run = pinyon("bench", "hints", "--only", "register", "--budget", "100ms", "--rival", "./rival", "--html", "hints.html");
  for (const [width, colorScheme] of [[1400, "light"], [390, "dark"]]) {
    const page = await tab(t, { viewport: { width, height: 900 }, colorScheme });
    await page.goto(pathToFileURL("hints.html").href);
    assert.ok(run.stdout.replaceAll("\n", " ").trim().endsWith((await page.locator(".lead").allInnerTexts()).join(" ")));
    assert.deepEqual(await page.evaluate(() => [document.documentElement.scrollWidth, document.scripts.length]), [width, 0]);
    assert.deepEqual(await cutOff(page), []);
    for (const plot of ["#settings", ".clients"]) {
      const marks = await boxes(page, plot + " .mark > g"), labels = await boxes(page, plot + " text");
      assert.equal(marks.length, 4 * 5);
      assert.ok([...marks, ...labels].every(b => b.left >= 0 && b.right <= width));
      assert.ok(labels.every(a => labels.every(b => a === b || !overlap(a, b))));
      assert.equal(await page.locator(plot + " .porcupine path").count(), 4);
    }
  }
});

test("a probe's report lists the guarantees, fits its window, and leads to a violation's history", async t => {
  fs.symlinkSync(fileURLToPath(new URL("forgetful_store.js", import.meta.url)), "store.js");
  const run = pinyon("probe", "memory://localhost", "--target", "node store.js", "--duration", "0", "--rate", "5000",
    "--out", "probes", "--json");
  assert.equal(run.status, 1, run.stderr);
  const findings = JSON.parse(run.stdout).guarantees;
  const violated = findings.filter(finding => finding.state === "broken");
  for (const [width, colorScheme] of [[1400, "light"], [390, "dark"]]) {
    const page = await tab(t, { viewport: { width, height: 900 }, colorScheme });
    await load(page, "probes/latest/report.html");
    assert.match(await text(page, "h1"), /^forgetful: .*violated/);
    const rows = page.locator("table").first().locator("tbody tr");
    const names = await rows.evaluateAll(list => list.map(row => row.cells[0].firstChild.textContent));
    assert.deepEqual(names, findings.map(finding => finding.name));
    assert.equal(await rows.getByText("violated", { exact: true }).count(), violated.length);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    assert.deepEqual(await cutOff(page), []);
    assert.equal(await page.locator("script, [src], pre *").count(), 0, "the store's markup stays text");
    for (const link of await page.$$eval("a[href^='./']", list => list.map(a => a.href))) {
      assert.ok(fs.existsSync(new URL(link)), link);
    }

    await rows.locator("a").first().click();
    assert.ok((await text(page, "h2:target")).startsWith(violated[0].name));
    assert.ok((await text(page, "h2:target + pre")).includes(markup.slice(0, 8)));
    await page.locator("h2:target + pre + p a").first().click();
    await page.locator("article:visible .violation.verdict").first().waitFor();
  }
});

test("the matrix of a search for races leads to each finding", async t => {
  const service = spawn("node", [fileURLToPath(new URL("racy_service.js", import.meta.url))]);
  t.after(() => service.kill());
  const [port] = await once(service.stdout, "data");
  fs.writeFileSync("api.yaml", `http:
  cleanup: {request: 'DELETE /{prefix}'}
  like: {request: 'POST /{prefix}/like'}
  hide: {request: 'POST /{prefix}/hide'}
  posts: {request: 'GET /{prefix}'}
`);
  const run = pinyon("race", "api.yaml", "--disposable", "--url", `http://127.0.0.1:${Number(port)}`, "--settle", "0", "--html", "races.html");
  assert.equal(run.status, 1, run.stderr);
  for (const [width, colorScheme] of [[1400, "light"], [390, "dark"]]) {
    const page = await tab(t, { viewport: { width, height: 900 }, colorScheme });
    await load(page, "races.html");
    const cells = await page.locator("#matrix tbody td").allTextContents();
    assert.match(cells.join(), /^race \d+\/\d+,ok 0\/\d+,,ok 0\/\d+$/);
    await page.locator("#matrix a").last().click();
    assert.match(await text(page, ":target"), /^hide\+hide: consistent: .* rounds; compared with \d+ serial rounds?$/);
    await page.locator("#matrix a").first().click();
    assert.match(await text(page, ":target h3"), /^like\+like: violation/);
    const field = page.locator(":target tbody tr").last();
    assert.ok((await field.locator("th").innerText()).includes(markup.slice(0, 8)));
    assert.deepEqual(await field.locator("td").allTextContents(), ["1", "2"]);
    assert.deepEqual(await field.locator("mark").allTextContents(), ["1", "2"]);
    assert.equal(await page.locator(":target tbody tr").first().locator("mark").count(), 0, "equal statuses are not marked");
    assert.equal(await page.locator("script, [src], th *").count(), 0, "the service's markup stays text");
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    assert.deepEqual(await cutOff(page), []);
  }
});

test("a race that a pause has shown is drawn in two lanes", async t => {
  async function unusedPort() {
    const server = net.createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    await once(server.close(), "close");
    return String(port);
  }
  /** Starts a program, and returns its output once that matches. */
  async function start(isReady, program, ...args) {
    const child = spawn(program, args);
    t.after(() => child.kill());
    let output = "";
    child.stdout.on("data", data => (output += data));
    while (!isReady.test(output)) await once(child.stdout, "data", { signal: AbortSignal.timeout(60_000) });
    return output;
  }
  const redis = await unusedPort();
  await start(/Ready to accept/, "redis-server", "--bind", "127.0.0.1", "--port", redis, "--save", "");
  const proxy = await unusedPort();
  await start(/--proxy/, command, "proxy", `${proxy}=redis://127.0.0.1:${redis}`);
  const port = await start(/\n/, "node", fileURLToPath(new URL("redis_service.js", import.meta.url)), proxy);
  fs.writeFileSync("likes.yaml", `http:
  cleanup: {request: 'DELETE /{prefix}'}
  like: {request: 'POST /{prefix}'}
  likes: {request: 'GET /{prefix}'}
`);
  const url = `http://127.0.0.1:${Number(port)}`;
  const run = pinyon("race", "likes.yaml", "--disposable", "--url", url, "--proxy", proxy, "--settle", "0", "--html", "lanes.html");
  assert.equal(run.status, 1, run.stderr);
  assert.match(run.stdout, new RegExp(`rerun .*--proxy ${proxy}`));
  for (const [width, colorScheme] of [[1400, "light"], [390, "dark"]]) {
    const page = await tab(t, { viewport: { width, height: 900 }, colorScheme });
    await load(page, "lanes.html");
    assert.match(await text(page, ".window"), /B does harm.*\n +after +A's GET likes:\?.*\n +before A's SET likes:\?/);
    const rows = await page.$$eval(".lanes tbody tr", list => list.map(row => [...row.cells].map(cell => cell.innerText.trim().split(" likes")[0])));
    assert.deepEqual(rows, [
      ["2 other statements", ""], ["3. GET", ""], ["paused here", ""],
      ["", "2 other statements"], ["", "3. GET"], ["", "4. SET"], ["goes on", ""], ["4. SET", ""],
    ]);
    await page.locator(".lanes summary").first().click();
    assert.deepEqual(await page.locator(".lanes li:visible").allInnerTexts(), ["1. GET settings", "2. GET theme"]);
    assert.equal(await page.locator("script, main b").count(), 0, "a key brings no markup into the page");
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    assert.deepEqual(await cutOff(page), []);
  }
});

test("a pass says what it tested", async t => {
  const call = { key: "k", invoke: 0, return: 10, outcome: "ok" };
  const lines = [header("kv"), { ...call, process: 0, f: "put", in: 1 }, { ...call, process: 1, f: "get", out: 1 },
    { ...call, process: 2, f: "get", outcome: "fail", error: "<b>busy</b>" }];
  const page = await tab(t);
  await load(page, check("tested", [0, lines]).file);
  assert.deepEqual(await page.locator("#tested tbody tr > *").allTextContents(),
    ["get", "2", "1", "1", "<b>busy</b>", "put", "1", "0", "1", ""]);
});

test("a violation of a service marks the rest of the run as unchecked", async t => {
  const root = fileURLToPath(new URL("../../../../", import.meta.url));
  const run = pinyon("check", root + "testdata/programs/library-no-lock.jsonl", "--html", "service.html",
    "--model-command", `python3 -B '${root}docs/examples/python/library.py'`);
  assert.equal(run.status, 1, run.stdout);
  const page = await tab(t);
  await load(page, "service.html");
  assert.match(await page.locator("article").innerText(), /The check stopped after 89 of the 100 results/);
  const whole = await page.locator("#run").boundingBox(), rest = await page.locator("#run .unchecked").boundingBox();
  assert.ok(whole && rest && rest.width > 20 && rest.x > whole.x + whole.width / 2, JSON.stringify({ whole, rest }));
  assert.deepEqual(await cutOff(page), []);
});
