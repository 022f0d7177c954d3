import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startProcess } from "../../../results/testing/index.ts";
import { run } from "../../run/library.ts";
import { installed } from "../../testing/index.ts";

test("--save keeps a violation whose evidence is gone", async () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-save-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const losing = { variant: "commit-without-quorum", faults: "partition", time: "40s", rate: 50, seed: 1 };
  const { checks, directory } = await run({ workload: "register", ...losing, results });
  expect(checks).toContainEqual(
    expect.objectContaining({ name: "acknowledged-on-disk", verdict: "violated" }),
  );
  const { zabcheck } = await installed();
  const save = () => startProcess(zabcheck, ["check", directory, "--save"], results).ended;
  expect(await save()).toMatchObject({ code: 1 });

  const manifest = readFileSync(join(directory, "manifest.json"), "utf8");
  rmSync(join(directory, "servers"), { recursive: true });
  expect(await save()).toMatchObject({ code: 64, stderr: expect.stringContaining("evidence is gone") });
  expect(readFileSync(join(directory, "manifest.json"), "utf8")).toBe(manifest);
});
