import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr } from "../testing/printed.ts";

const docker = await dockerForTests();
catchPrinted();

const skipping = (method: string): string => `RULE skip ${method}
CLASS org.apache.zookeeper.server.persistence.FileTxnLog
METHOD ${method}
IF true
DO return
ENDRULE`;

describe.skipIf(docker.reason !== undefined)(docker.title("a run with repairs"), () => {
  test("loads those that fit, and its crash states show a log that is not flushed", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-repairs-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const mutant = join(results, "mutant.btm");
    const unfit = join(results, "unfit.btm");
    writeFileSync(mutant, skipping("commit"));
    writeFileSync(unfit, skipping("renamed"));
    const words =
      "run register --cluster docker --faults failpoints --time 4s --rate 200 --seed 2 --set snapCount=20 --repairs all --fixed kept-ack";
    expect(
      await main([...words.split(" "), "--mutant", mutant, "--own-repair", unfit, "--results", results]),
      stderr,
    ).toBe(1);

    const { build, verdicts } = readRunManifest(join(results, "latest"));
    expect(build?.repairs).toMatchObject({
      loaded: expect.arrayContaining(["lost-child"]),
      unfit: [{ name: unfit }],
    });
    // The release has fixed the first, and the user the second.
    for (const id of ["stale-acl", "kept-ack"]) expect(build?.repairs?.loaded).not.toContain(id);
    const kinds = verdicts.find(({ name }) => name === "crash-states")?.findings?.map(({ kind }) => kind);
    expect(kinds).toContain("crash-loses-acknowledged");
  });
});
