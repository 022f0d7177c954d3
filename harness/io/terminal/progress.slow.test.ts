import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-bars-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Node itself must load the library that draws bars: vitest would find exports that Node does not. */
const asTerminal = "data:text/javascript,process.stderr.isTTY=true;process.env.TERM='xterm'";

test.each(
  ["run register --time 5s --rate 200", "nightly plan.json"].filter((_, at) => sized(at === 0, true)),
)("%s draws a bar on a terminal", async (line) => {
  const plan = { runs: [{ workloads: ["register"], time: "1s", rate: 50 }] };
  writeFileSync(join(folder, "plan.json"), JSON.stringify(plan));
  const words = ["--import", asTerminal, (await installed()).zabcheck, ...line.split(" ")];
  const { code, stderr } = await startProcess(process.execPath, words, folder).ended;
  expect(code, stderr).toBe(0);
  expect(stderr).toMatch(/[█░]{20}/);
});
