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

fs.copyFileSync(path.join(root, "testdata/examples/hidden-by-time.jsonl"), "hidden-by-time.jsonl");
pinyon("check", "hidden-by-time.jsonl", "--html", "hint.html");
const pictures = [["split-brain", splitBrain(), ".split"], ["hint", "hint.html", "article"]];

const browser = await launch();
for (const [name, file, downTo] of pictures) {
  const page = await browser.newPage({ viewport: { width: 1100, height: 900 } });
  await load(page, file);
  const { y, height } = await page.locator(downTo).first().boundingBox();
  await page.screenshot({ path: path.join(root, "docs/images", name + ".png"), fullPage: true, clip: { x: 0, y: 0, width: 1100, height: y + height + 20 } });
  for (const width of review ? [1400, 400] : []) {
    for (const colorScheme of ["light", "dark"]) {
      const whole = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
      await load(whole, file);
      await whole.screenshot({ path: path.join(review, `${name}-${width}-${colorScheme}.png`), fullPage: true });
      await whole.close();
    }
  }
}
await browser.close();
