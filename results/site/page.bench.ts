/**
 * Measures how long the page takes to open a history of a million operations, and how many frames per second
 * it draws while the timeline moves. Run: npm run build && npm run bench page
 */
import { execFileSync } from "node:child_process";
import { existsSync, createWriteStream, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { once } from "node:events";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { encodeEvent, encodeHeader, type Event, serverName } from "../../model/index.ts";
import { manifestFor } from "../page/testing/store.ts";
import { readPageFiles } from "./page-files.ts";
import { servePage } from "./server.ts";
import { StoreReader } from "./store-reader.ts";

const operations = 1_000_000;
const clients = 20;
const rounds = 3;

/** Writes operations as a run records them: each client reads and writes a few znodes. */
async function writeHistory(path: string): Promise<void> {
  const out = createWriteStream(path);
  out.write(encodeHeader());
  const stat = {
    ...{
      czxid: 4294967299,
      mzxid: 4294967840,
      pzxid: 4294967299,
      ctime: 1767225600593,
      mtime: 1767225602426,
    },
    version: 80,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: "0x0",
    dataLength: 4,
    numChildren: 0,
  };
  for (let first = 0; first < operations; first += clients) {
    const events = Array.from({ length: 2 * clients }, (_, at): Event => {
      const process = at % clients;
      const isWrite = (first / clients + process) % 3 === 0;
      const value = {
        path: `/zabcheck/register-${process % 5}`,
        ...(isWrite ? { data: `${process}.${first}`, version: -1 } : {}),
      };
      // The recorder writes fields in this order, too, and the page reads such lines faster.
      const f = isWrite ? "setData" : "getData";
      const head = { index: 2 * first + at, time: (2 * first + at) * 10_000, process };
      const where = { server: serverName((process % 3) + 1), session: "0x29b76daaa630000" };
      if (at < clients) return { ...head, type: "invoke", f, value, ...where };
      const response = { ...value, data: `${process}.${first}`, stat };
      return {
        ...head,
        type: "ok",
        f,
        value: response,
        zxid: 4294967296 + first,
        ...where,
        xid: first / clients,
      };
    });
    if (!out.write(events.map(encodeEvent).join(""))) await once(out, "drain");
  }
  out.end();
  await once(out, "finish");
}

/** Runs in the browser: moves the timeline for some seconds, and counts the frames. */
const pan = `new Promise((resolve) => {
  const canvas = document.querySelector("#timeline .rows canvas");
  const begun = performance.now();
  let pictures = 0;
  const step = () => {
    const direction = Math.floor(pictures / 40) % 2 === 0 ? 12 : -12;
    canvas.dispatchEvent(new WheelEvent("wheel", { deltaX: direction, cancelable: true }));
    pictures++;
    const seconds = (performance.now() - begun) / 1000;
    if (seconds < 4) requestAnimationFrame(step);
    else resolve(pictures / seconds);
  };
  requestAnimationFrame(step);
})`;

async function measure(title: string, url: string): Promise<void> {
  console.log(title);
  for (let round = 0; round < rounds; round++) {
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    page.setDefaultTimeout(300_000);
    const begun = performance.now();
    await page.goto(url);
    await page.getByLabel(/^1.000.000 operations in/).waitFor();
    const opened = (performance.now() - begun) / 1000;
    // Half of the run is visible, which is the most that can be moved.
    await page.getByRole("button", { name: "Zoom in" }).click();
    await page.waitForTimeout(1000);
    const rate = Number(await page.evaluate(pan));
    const load = `load ${loadavg()[0]!.toFixed(1)} on ${availableParallelism()} processors`;
    console.log(
      `  opened in ${opened.toFixed(2)} s, moves at ${rate.toFixed(0)} pictures a second (${load})`,
    );
    await page.close();
  }
}

const folder = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
const headlessShell = "/usr/bin/chromium-headless-shell";
const browser = await chromium.launch({
  executablePath:
    process.env["CHROMIUM"] ?? (existsSync(headlessShell) ? headlessShell : "/usr/bin/chromium"),
  args: ["--headless", "--no-sandbox", "--disable-gpu"],
});
try {
  const run = join(folder, "register", "million");
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifestFor({ operations })));
  await writeHistory(join(run, "history.jsonl"));
  const server = await servePage(new StoreReader(folder, "0.0.0"), { page: readPageFiles("dist/page") });
  const served = `${server.url}#/run/register/million`;
  await measure("served, before the run has its report", served);
  const report = execFileSync(process.execPath, ["dist/harness/cli.js", "serve", "--report", run], {
    encoding: "utf8",
  });
  await measure("served", served);
  await measure("report.html from the disk", pathToFileURL(report.trim()).href);
  await server.close();
} finally {
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
}
