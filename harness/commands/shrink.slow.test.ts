import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { incidentsOf } from "../../checkers/index.ts";
import { findRun, readManifest, readRunManifest } from "../../results/index.ts";
import { shrinkOutput } from "../../results/schemas/testing/index.ts";
import { main } from "../main.ts";
import { reasonToDistrust } from "../run/signature.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../testing/printed.ts";

catchPrinted();

let results = "";
let original = "";

beforeAll(async () => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-shrink-"));
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  // Long enough, and at a high enough rate, to fail with any seed (12 of 12 did).
  const defect = ["--variant", "commit-without-quorum", "--faults", "partition"];
  await main([
    ...["run", "register", "--time", "30s", "--seed", "3", "--rate", "100", "--clients", "4"],
    ...[...defect, "--results", results],
  ]);
  original = findRun("latest", results);
  expect(readManifest(original).outcome).toBe("violated");
  vi.restoreAllMocks();
});
afterAll(() => rmSync(results, { recursive: true, force: true }));
afterEach(() => {
  vi.useRealTimers();
});

const zabcheck = (...words: readonly string[]): Promise<number> => main([...words, "--results", results]);

interface Output {
  readonly shrink: {
    readonly incident: string;
    readonly ending: string;
    readonly runs: number;
    readonly directory: string;
    readonly before: { readonly faults: number; readonly durationMs: number; readonly clients: number };
    readonly after: { readonly faults: number; readonly durationMs: number; readonly clients: number };
  };
}

function runsKept(): readonly string[] {
  return readdirSync(join(results, "register")).filter((name) => name !== "latest");
}

test("finds a smaller run, keeps only the smallest, and replaying it fails in the same way", async () => {
  const before = runsKept();
  expect(await zabcheck("shrink", original, "--incident", "lost write", "--time", "120s", "--json")).toBe(1);
  const output = JSON.parse(stdout) as Output;
  expect(shrinkOutput.safeParse(output).error).toBeUndefined();
  const { shrink } = output;
  expect(shrink.ending).toBe("nothing smaller fails");
  expect(shrink.after.faults).toBeLessThan(shrink.before.faults);
  expect(shrink.after.durationMs).toBeLessThan(shrink.before.durationMs / 2);
  expect(shrink.after.clients).toBeLessThan(shrink.before.clients);
  expect(runsKept().filter((name) => !before.includes(name))).toHaveLength(1);
  expect(readdirSync(results).filter((name) => name.startsWith("."))).toEqual([]);
  const kept = readRunManifest(shrink.directory);
  expect(kept.schedule).toHaveLength(shrink.after.faults);
  expect(kept).toMatchObject({
    origin: { kind: "shrink", of: original },
    command: `zabcheck replay ${shrink.directory}`,
  });
  expect(reasonToDistrust(kept, shrink.directory)).toBeUndefined();
  expect(existsSync(join(shrink.directory, "report.html"))).toBe(true);
  expect(findRun("latest", results)).toBe(shrink.directory);
  forgetPrinted();
  expect(await zabcheck("replay", shrink.directory, "--verbose")).toBe(1);
  expect(stdout).toMatch(/^the same history, byte for byte/m);
  expect(stdout).toContain(`the same incident: ${shrink.incident}`);
});

/** Presses Ctrl-C when this many smaller runs have failed. */
function endAfterTrials(count: number): void {
  let trials = 0;
  const write = vi.mocked(process.stderr.write);
  const caught = write.getMockImplementation();
  write.mockImplementation((text) => {
    if (/it fails with/.test(String(text)) && ++trials === count) process.emit("SIGINT");
    return caught?.(text) ?? true;
  });
}

test("accepts a later incident, and refuses one that the run does not have", async () => {
  const incidents = incidentsOf(readManifest(original).verdicts);
  const last = incidents.at(-1)?.title ?? "";
  expect(incidents.length).toBeGreaterThan(1);
  endAfterTrials(1);
  expect(await zabcheck("shrink", original, "--incident", last)).toBe(1);
  expect(stdout).toContain(`it still has the incident '${last}'`);
  expect(await zabcheck("shrink", original, "--incident", "recovery")).toBe(64);
  expect(stderr).toMatch(/has no incident 'recovery' \(.*there are: /);
});

test("Ctrl-C keeps the smallest run so far", async () => {
  endAfterTrials(2);
  expect(await zabcheck("shrink", original)).toBe(1);
  expect(stdout).toMatch(/^\d+ runs; ended early$/m);
  expect(stdout).toMatch(/^again: {2}zabcheck replay /m);
  expect(readRunManifest(findRun("latest", results)).origin?.of).toBe(original);
});

test("says that the time is up, and keeps its result", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    if (/it fails with/.test(String(text))) vi.advanceTimersByTime(2000);
    return true;
  });
  expect(await zabcheck("shrink", original, "--time", "2s")).toBe(1);
  expect(stdout).toMatch(/^\d+ runs; the time is up$/m);
});

test.each(["shrink", "replay"])("%s does not take another incident for the original one", async (command) => {
  const other = join(results, `another-${command}`);
  cpSync(original, other, { recursive: true });
  const verdicts = [{ name: "Exclusion", verdict: "violated", detail: "two holders" }];
  writeFileSync(join(other, "manifest.json"), JSON.stringify({ ...readManifest(other), verdicts }));
  expect(await zabcheck(command, other)).toBe(2);
  expect(stdout).toContain("the incident 'Exclusion' did not return");
});

test("is unknown if the run does not fail again, and refuses a run that never failed", async () => {
  const other = join(results, "other");
  cpSync(original, other, { recursive: true });
  const path = join(other, "manifest.json");
  const manifest = JSON.parse(readFileSync(path, "utf8")) as { spec: { variant?: string } };
  delete manifest.spec.variant;
  writeFileSync(path, JSON.stringify(manifest));
  expect(await zabcheck("shrink", other, "--repeat", "2")).toBe(2);
  expect(stdout).toMatch(/^unknown: the incident '.+' did not return in 2 runs$/m);
  const defect = { name: "ZOOKEEPER-4394", verdict: "known-defect", detail: "" };
  writeFileSync(path, JSON.stringify({ ...manifest, verdicts: [defect] }));
  expect(await zabcheck("shrink", other)).toBe(2);
  expect(stdout).toContain("unknown: the incident 'ZOOKEEPER-4394' did not return in 1 run");
  writeFileSync(path, JSON.stringify({ ...manifest, verdicts: [] }));
  expect(await zabcheck("shrink", other)).toBe(64);
  expect(stderr).toContain("the run has no violation and no known defect (choose a run that failed)");
});
