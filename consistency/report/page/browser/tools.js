// What the tests and the screenshots share: the pinyon command, and Chromium.
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

export const root = fileURLToPath(new URL("../../../..", import.meta.url));

// Everything happens in a scratch folder.
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "pinyon-page-"));
process.chdir(scratch);
process.on("exit", () => fs.rmSync(scratch, { recursive: true, force: true }));

export const command = process.env.PINYON ?? path.join(scratch, "pinyon");
if (!process.env.PINYON) execFileSync("go", ["build", "-o", command, "./cmd/pinyon"], { cwd: root, stdio: "inherit" });

/** Runs pinyon, which must reach a verdict. */
export function pinyon(...args) {
  const run = spawnSync(command, args, { encoding: "utf8" });
  if (![0, 1, 2, 3].includes(run.status)) throw new Error(`pinyon ${args.join(" ")}: ${run.error ?? run.stderr}`);
  return run;
}

/** Runs pinyon with its standard output in a file. */
export function pinyonTo(file, ...args) {
  const out = fs.openSync(file, "w");
  spawnSync(command, args, { stdio: ["ignore", out, "inherit"] });
  fs.closeSync(out);
}

export function launch() {
  const executablePath = process.env.CHROMIUM ?? process.env.PATH.split(path.delimiter).map(d => path.join(d, "chromium")).find(fs.existsSync);
  if (!executablePath) throw new Error("chromium is not on PATH; install it or set CHROMIUM");
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", "--disable-lcd-text"] });
}

/** Loads a file, waits until it is drawn, and returns how many milliseconds that took. */
export async function load(page, file, fragment = "") {
  await page.goto(pathToFileURL(file) + fragment);
  return page.evaluate(() => new Promise((resolve, reject) => {
    if (!document.scripts.length) resolve(0);
    new PerformanceObserver(list => resolve(list.getEntries()[0].startTime)).observe({ type: "mark", buffered: true });
    setTimeout(() => reject(new Error("the page was never ready")), 20000);
  }));
}
