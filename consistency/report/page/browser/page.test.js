// Tests the pages that the pinyon command writes, in Chromium. Run them with .ci/page.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import { after, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { header, histories, longValue, markup, note, op, replicas, staleRead, traffic } from "./histories.js";
import { command, launch, load, pinyon, pinyonTo, root } from "./tools.js";

const browser = await launch();
after(() => browser.close());
/** For tests that need no options, since a new tab takes longer than most of them. */
const sharedTab = await tab({ after });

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

/** Checks a history of testdata/examples, and returns the file of its page and the terminal's text. */
function example(name, ...flags) {
  const run = pinyon("check", `${root}testdata/examples/${name}.jsonl`, "--html", name + ".html", ...flags);
  return { file: name + ".html", terminal: run.stdout };
}

const tickCount = async (page, kind) =>
  (await page.$$eval("#run .ticks." + kind, list => list.map(e => e.getAttribute("d")).join())).split("M").length - 1;
const cells = (page, table) =>
  page.$$eval(table + " tbody tr", rows => rows.map(r => [...r.cells].map(c => c.innerText)));
const isInSight = (page, selector) => page.$eval(selector, e => {
  const { top, bottom } = e.getBoundingClientRect();
  return top < innerHeight && bottom > 0;
});

async function search(page, query) {
  await page.fill("#search", query);
  return page.locator("#matches button").allInnerTexts();
}

test("the file's verdict stays when a key that passes is opened", async () => {
  const page = sharedTab, easyKey = op("e", "get", 0, 1, { key: "easy", out: null });
  const [, hardKeys, ...flags] = histories.unknown;
  const unknown = check("undecided", [2, [...hardKeys, easyKey], ...flags]).file;
  const files = { violation: check("stale").file, unknown };
  for (const [verdict, file] of Object.entries(files)) {
    await load(page, file);
    await page.locator("#list button").last().click();
    assert.match(await text(page, "h1"), /^Key \w+: linearizable/);
    assert.equal(await text(page, ".verdict." + verdict), verdict);
  }
});

test("every known violation is marked and counted by fault, and no other stale read looks like one", async () => {
  const page = sharedTab, { file, terminal } = example("replicas", "--max-staleness", "200ms");
  await load(page, file);
  assert.match(terminal, /at least 3 reads beyond the bound/);
  assert.equal(await tickCount(page, "violations"), 3);
  assert.equal(await tickCount(page, "tolerated"), 11);
  assert.deepEqual((await cells(page, "#by-fault")).map(row => row.slice(2)), [
    ["1 stale read, first at line 114", "none known"],
    ["1 stale read, first at line 207", "none known"],
    ["none known", "1 stale read, first at line 302"],
  ]);
  await page.locator("#run").scrollIntoViewIfNeeded();
  const [ticks] = await boxes(page, "#run .violations");
  await page.mouse.click(ticks.left + 1, ticks.top + 5);
  assert.match(await text(page, "#pane dl"), /a known violation[^]*lines 114 and/);
  assert.equal(await page.locator("#lanes .mark:not(.tolerated), #violates-legend:visible").count(), 2);

  const lines = [header("kv", { level: "sequential" }), ...replicas()];
  const undecided = check("weak", [2, lines, "--engine", "search", "--max-states", "1"]).file;
  const passed = check("freshEnough").file;
  for (const [other, words] of [[passed, "which the level allows"], [undecided, "not known to be a violation"]]) {
    await load(page, other);
    await page.evaluate(() => jumpTo(data.ops.findIndex(o => o.behind)));
    assert.equal(await page.locator("#run .violations, #lanes .mark:not(.tolerated)").count(), 0);
    const colors = await page.evaluate(() =>
      [["#run .tolerated", "stroke"], ["#lanes .mark", "fill"], [".soft", "color"]]
        .map(([selector, property]) => getComputedStyle(document.querySelector(selector))[property]));
    assert.equal(new Set(colors).size, 1, colors.join());
    for (const legend of ["#stale-legend", "#behind-legend"]) assert.ok((await text(page, legend)).includes(words));
  }
});

test("a stale read that only unchecked hints show is not called allowed", async () => {
  const put = (value, revision) => op(0, "put", 2 * revision, 2 * revision + 1, { key: "x", in: value, hints: { revision } });
  const get = op(1, "get", 8, 9, { key: "x", out: 1, hints: { revision: 1, mod_revision: 1 } });
  await load(sharedTab, check("unhinted", [0, [header("kv"), put(1, 1), put(2, 2), put(1, 3), get]]).file);
  assert.match(await text(sharedTab, "#behind-legend"), /not known to be a violation/);
});

test("a link leads to the operation on the key that the text names", async () => {
  const staleRead = (process, key, at) => [op(process, "put", 0, 1, { key, in: 1 }),
    op(process, "put", at, at + 1, { key, in: 2 }), op(process + 1, "get", at + 2, at + 3, { key, out: 1 })];
  const lines = [header("kv"), ...staleRead(0, "user 1", 200), ...staleRead(2, "user 2", 2)];
  await load(sharedTab, check("spaces", [1, lines]).file);
  await sharedTab.locator("article :has-text('The first one is') > button.link").first().click();
  assert.match(await text(sharedTab, "#pane"), /user 2/);

  // Where keys are checked together, sentences name an operation by its key, and cite no line.
  const [a, b] = ["user 1", "a,b"];
  const crossed = [header("kv"), op(0, "put", 0, 1, { key: a, in: 1 }), op(0, "get", 2, 3, { key: b, out: null }),
    op(1, "put", 0, 1, { key: b, in: 1 }), op(1, "get", 2, 3, { key: a, out: null })];
  await load(sharedTab, check("crossed", [1, crossed, "--level", "sequential"]).file);
  const sentences = await sharedTab.locator("article :is(p, li)").evaluateAll(all => all.map(e => e.innerHTML).join());
  assert.match(sentences, /"put 1"<\/button> on "user 1"/);
  assert.match(sentences, /"put 1"<\/button> on "?a,b/);
  assert.doesNotMatch(sentences, /"put 1" on/);
});

test("the clearest violation leads, on the terminal too, and no page begins with But", async () => {
  const page = sharedTab, { file, terminal } = example("split-brain");
  await load(page, file);
  assert.match(terminal, /key k1 is not linearizable: stale read[^]*recheck .* --key k1\n/);
  assert.match(await text(page, "article"), /^key k1 [^]*Stale read/);
  await page.click("#list button:text-is('k0')");
  assert.match(await text(page, ".lead"), /^Node n1 [^]*only if the value is 45\. But "put 47"/);
});

test("a sweep that passes says beside its verdict that the leader never changed", async () => {
  const page = sharedTab, events = [{ kind: "leader-change", count: 0 }];
  const result = seed =>
    JSON.stringify({ store: "kvsplit", faults: "halves", seed, verdict: "consistent", events }) + "\n";
  fs.mkdirSync("short");
  fs.writeFileSync("short/results.jsonl", [1, 2, 3].map(result).join(""));
  pinyonTo("short.html", "report", "short", "--as", "html");
  await load(page, "short.html");
  assert.equal(await text(page, "h1"), "3 of 3 runs passed, but no failover of kvsplit was tested");
  assert.match(await text(page, "h1 + .advice"), /leader was never seen to change.* longer with --duration/);
});

test("a vacuous page says what to do, and --level all has its table", async t => {
  const page = sharedTab, put = op(0, "put", 0, 1, { key: "x", in: 1 });
  const get = op(1, "get", 2, 3, { key: "x", out: 1 });
  for (const [advice, ops, ...flags] of [
    [/the right file/, []],
    [/^Add reads/, [put]],
    [/^No read returned a result/, [put, op(1, "get", 2, 3, { key: "x", outcome: "fail" })]],
    [/^Every call failed/, [{ ...put, outcome: "fail" }]],
    [/hints that oracle etcd reads \(revision.*--oracle none/, [put, get], "--oracle", "etcd"],
  ]) {
    await load(page, check("untested", [3, [header("kv"), ...ops], ...flags]).file);
    assert.match(await text(page, ".lead + .advice"), advice);
  }
  await load(page, check("reads", [3, [header("kv"), { ...get, out: null }]]).file);
  assert.equal(await text(page, "h1"), "A condition for a pass was not met");
  assert.match(await text(page, ".lead"), /do as the warning says.* nothing-changed/);
  assert.match(await text(page, ".notice"), /^Warning: .*Check that the history has the writes.*\[nothing-changed\]$/);

  const { file, terminal } = check("levels", [1, histories.fewReads[1], "--level", "all"]);
  await page.setViewportSize({ width: 390, height: 900 });
  t.after(() => page.setViewportSize({ width: 1400, height: 900 }));
  await load(page, file);
  const printed = [...terminal.matchAll(/^  (\S+) +(consistent|VIOLATION|unknown|vacuous)/gm)];
  assert.ok(printed.length > 20);
  assert.deepEqual((await cells(page, "#levels")).map(row => row.slice(0, 2)),
    printed.map(m => [m[1], m[2].toLowerCase()]));
  assert.match(await text(page, "#levels"), /strongest levels that hold: /);
  assert.deepEqual(await cutOff(page), []);
});

test("the search finds a line, a value and an operation, and its query stays text", async () => {
  const page = sharedTab, get30 = "lines 130 and 132: get = 30 on k3 at n1 by p4";
  await load(page, example("split-brain").file);
  await page.click(".find:visible");
  await page.keyboard.type("line 132"); // it has a key of the page, n
  await press(page, "Enter");
  assert.equal(await selected(page), "get = 30");
  assert.ok(await isInSight(page, "#lanes .ring"));
  assert.deepEqual(await search(page, "line 130"), [get30]);
  assert.deepEqual(await search(page, "get = 30 p4"), [get30, get30.replace("130 and 132", "176 and 179")]);
  const [line, ...values] = await search(page, "30");
  assert.match(line, /^lines (30 and|\d+ and 30:)/);
  assert.ok(values.includes(get30) && values.every(match => /: .*\b30\b/.test(match)), values.join());
  await page.click("#matches button:has-text('put 30')");
  assert.equal(await selected(page), "put 30");
  assert.deepEqual(await search(page, "line 99999"), []);
  assert.equal(await text(page, "#found"), "No operation matches.");

  await load(page, check("hostile").file, "#key=" + encodeURIComponent(markup));
  assert.equal((await search(page, markup)).length, 3);
  assert.deepEqual(await page.evaluate(() => [window.ran, document.scripts.length, document.images.length]),
    [undefined, 2, 0]);
  await load(page, check("crowded").file);
  await search(page, "line 99999");
  assert.match(await text(page, "#found"), /includes only [\d,]+ of the 9,003 operations/);
});

test("the operations in the text and in the first drawing are links into the timeline", async () => {
  const page = sharedTab;
  await load(page, example("split-brain").file);
  const sentences = page.locator("article:visible > :is(.lead, .why, .onset)");
  const quoted = (await sentences.allInnerTexts()).join().match(/"[^"]+"/g), links = sentences.locator("button");
  assert.deepEqual(await links.allInnerTexts(), quoted);
  for (const [i, name] of quoted.entries()) {
    await links.nth(i).dispatchEvent("click");
    assert.equal(`"${await selected(page)}"`, name);
  }
  await page.locator("figure:visible .citation").first().click();
  assert.match(await text(page, "#pane"), /^put 22[^]*lines 69 and/);
  assert.ok(await isInSight(page, "#lanes .ring"));
  await page.goBack();
  assert.ok(await isInSight(page, "article:not([hidden]) figure"));

  // Two reads have the same text here, and the sentences tell them apart by their lines.
  const again = op("d", "get", 9, 10, { key: "x", out: -1 });
  const lines = [header("kv"), ...staleRead("x", 0), again, note("pause", 20, 30, "[n1]")];
  await load(page, check("twice", [1, lines]).file);
  await page.click(".onset button");
  assert.match(await text(page, "#pane dl"), /line 5$/);
  assert.match(await text(page, "#by-fault"), /Before the first fault: 2 stale reads, first at line 5\./);

  await load(page, check("skew").file);
  await page.click(".lead button:text-is('T2')");
  assert.match(await selected(page), /^T2: /);
  await page.locator("figure .txn").first().click({ position: { x: 200, y: 5 } });
  assert.match(await selected(page), /^T1: /);
});

/** Zooms, drags, turns the wheel, opens another key, reloads and goes back. */
async function explore(page) {
  const ring = async () => {
    const [box] = await boxes(page, "#lanes .ring");
    return box.x + box.width / 2;
  };
  await page.focus("#lanes");
  await press(page, "c");
  const name = await selected(page), start = await ring();
  await press(page, "+ + + - - - -");
  assert.ok(Math.abs(await ring() - start) < 3, "the selected operation keeps its place");

  const at = () => page.evaluate(() => view.at * laneWidth / view.span), [lanes] = await boxes(page, "#lanes");
  const before = await at(), y = Math.max(lanes.top, 0) + 40;
  await page.mouse.move(lanes.left + 300, y);
  await page.mouse.down();
  await page.mouse.move(lanes.left + 330, y, { steps: 3 });
  await page.mouse.up();
  assert.equal(Math.round(before - await at()), 30);
  assert.equal(await selected(page), name);
  for (const turn of [[10, 0], [0, 20]]) {
    const from = await page.evaluate(() => view.at);
    await page.mouse.wheel(...turn);
    await page.waitForFunction(from => view.at > from, from);
  }

  const place = () => page.evaluate(() => [toFragment(), Math.round(scrollY)]);
  const other = page.locator("[data-scene='1'] button");
  await other.scrollIntoViewIfNeeded();
  const first = await place();
  await other.click();
  await page.evaluate(() => scrollTo(0, 500));
  await page.waitForFunction(() => history.state.scrollY === 500);
  const second = await place();
  assert.notEqual(second[0], first[0]);
  await page.reload();
  await page.waitForFunction(() => performance.getEntriesByName("ready").length);
  assert.deepEqual(await place(), second);
  await page.goBack();
  await page.waitForFunction(() => view.scene === 0);
  assert.deepEqual(await place(), first);
}

test("zoom keeps the selection, dragging and the wheel pan, and Back and a reload keep the place", async () => {
  await load(sharedTab, check("stale").file);
  await explore(sharedTab);
});

test("the worst keys can be opened, and a command opens the others", async () => {
  // The read of key k<n> is 11 + n ms late. The first keys also have many stale reads that the bound allows.
  const lines = Array.from({ length: 12 }, (_, n) => {
    const [older, newer, read] = staleRead("k" + n, 100 * n), late = (9 + n) * 1e6;
    const allowed = Array.from({ length: 12 - n }, (_, i) => ({ ...read, process: `r${n}-${i}` }));
    return [older, newer, ...allowed, { ...read, invoke: read.invoke + late, return: read.return + late }];
  }).flat();
  const page = sharedTab;
  await load(page, check("keys", [1, [header("kv"), ...lines], "--max-staleness", "10ms"]).file);
  assert.deepEqual(await page.locator("#list button").allInnerTexts(), [11, 10, 9, 8, 7, 6, 5, 0].map(n => "k" + n));
  assert.deepEqual(await page.locator("#list [data-label='too stale']").allInnerTexts(), Array(12).fill("1"));
  assert.match(await text(page, "#unopened p"), /no room to explain 4 more keys/);
  pinyon(...(await text(page, "#unopened code")).split(" ").slice(1));
  await load(page, "k4.html");
  assert.match(await text(page, ".verdict"), /^key k4 /);
});

// This test is last, because by then another step of CI has usually compiled the adapter for Redis.
test("the report of a real Redis shows which faults had stale reads, and what a line returned", async () => {
  const record = duration => pinyon("run", "--store", "redis", "--option", "reads=replica", "--faults", "isolate-one",
    "--keys", "4", "--rate", "300", "--duration", duration, "--out", "redis").status === 1;
  assert.ok(["2s", "5s", "15s"].some(record), "a busy machine may miss the stale reads, but not three times");
  const page = sharedTab;
  await load(page, "redis/latest/report.html");
  assert.match(await text(page, "h1"), /^Stale read/);

  const sum = (texts, form) => texts.reduce((n, words) => n + Number(form.exec(words)?.[1] ?? 0), 0);
  const counted = await page.locator("#by-fault strong").allInnerTexts();
  const inText = sum([await text(page, ".onset")], /(\d+) stale read/);
  assert.ok(inText > 0 && sum(counted, /(\d+) stale read/) >= inText, `${counted} lacks some of ${inText}`);
  await page.locator("#by-fault button").first().click();
  assert.match(await text(page, "#pane dl"), /a known violation/);

  const events = fs.readFileSync("redis/latest/history.jsonl", "utf8").trim().split("\n").map(line => JSON.parse(line));
  const gets = new Set(events.filter(e => e.f === "get").map(e => e.id));
  const index = events.findIndex(e => e.outcome === "ok" && gets.has(e.id) && e.out);
  await search(page, "line " + (index + 1));
  await press(page, "Enter");
  assert.equal(await selected(page), "get = " + events[index].out);

  await explore(page);
  for (const key of await page.locator("#list button").all()) {
    await key.click();
    assert.equal(await page.locator(".verdict.violation:visible").count(), 1);
  }
});
