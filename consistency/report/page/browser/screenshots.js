// Makes the pictures in docs/images: `.ci/page screenshots`. With a folder as an argument it also
// puts the whole pages there, light and dark, wide and narrow.
import fs from "node:fs";
import path from "node:path";

const review = process.argv[2] && path.resolve(process.argv[2]);
const { launch, load, pinyon, root } = await import("./tools.js");

/** Records kvsplit until a run opens on a stale read during a partition. */
function splitBrain() {
  for (let seed = 1; seed <= 10; seed++) {
    const run = pinyon("run", "--store", "kvsplit", "--faults", "isolate-leader", "--clients", "12", "--mix", "get=60,put=40", "--seed", `${seed}`);
    if (/: stale read[^]*cut off/.test(run.stdout)) return "runs/latest/report.html";
  }
  throw new Error("ten runs of kvsplit showed no stale read");
}

fs.copyFileSync(path.join(root, "testdata/examples/replicas.jsonl"), "replicas.jsonl");
pinyon("check", "replicas.jsonl", "--max-staleness", "200ms", "--staleness", "--html", "staleness.html");
pinyon("run", "--store", "kvabd", "--faults", "halves", "--duration", "2s", "--keys", "2", "--out", "passes");
pinyon("sweep", "--store", "kvabd,kvquorum,kvsplit", "--faults", "none,halves,isolate-one", "--seeds", "1-4", "--duration", "2s", "--rate", "50");
pinyon("run", "--store", "kvraft", "--faults", "chaos", "--duration", "10s", "--rate", "300", "--seed", "3", "--out", "chaos");
// The name, the page, the element at which the picture ends, and that at which it starts if not the top.
const pictures = [["split-brain", splitBrain(), "#statistics"],
  ["points", "passes/latest/report.html", ".split", "#h-around"], ["sweep", "sweep/report.html", "#grid"],
  ["staleness", "staleness.html", "#staleness"], ["availability", "chaos/latest/report.html", "#statistics", "#statistics"]];

const browser = await launch();
for (const [name, file, downTo, from] of pictures) {
  const page = await browser.newPage({ viewport: { width: 1100, height: 900 } });
  await load(page, file);
  const { y, height } = await page.locator(downTo).first().boundingBox(), top = from ? (await page.locator(from).boundingBox()).y - 20 : 0;
  await page.screenshot({ path: path.join(root, "docs/images", name + ".png"), fullPage: true, clip: { x: 0, y: top, width: 1100, height: y + height + 12 - top } });
  for (const width of review ? [1400, 390] : []) {
    for (const colorScheme of ["light", "dark"]) {
      const whole = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
      await load(whole, file);
      await whole.screenshot({ path: path.join(review, `${name}-${width}-${colorScheme}.png`), fullPage: true });
      await whole.close();
    }
  }
}
await browser.close();
