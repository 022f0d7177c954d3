import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr } from "../testing/printed.ts";
import { expectRunExit } from "../testing/run-exit.ts";

const docker = await dockerForTests();
catchPrinted();

const skipping = (method: string): string => `RULE skip ${method}
CLASS org.apache.zookeeper.server.persistence.FileTxnLog
METHOD ${method}
IF true
DO return
ENDRULE`;

describe.skipIf(docker.reason !== undefined)(docker.title("a run with patches"), () => {
  test(
    "loads those that fit, and its crash states show a log that is not flushed",
    { tags: "release" },
    async () => {
      const results = mkdtempSync(join(tmpdir(), "zabcheck-patches-"));
      onTestFinished(() => rmSync(results, { recursive: true }));
      const mutant = join(results, "mutant.btm");
      const unfit = join(results, "unfit.btm");
      writeFileSync(mutant, skipping("commit"));
      writeFileSync(unfit, skipping("renamed"));
      const words =
        "run register --cluster docker --faults failpoints --time 4s --rate 200 --seed 2 --set snapCount=20 --patches all --fixed kept-ack --coverage";
      const code = await main([
        ...words.split(" "),
        "--mutant",
        mutant,
        "--own-patch",
        unfit,
        "--results",
        results,
      ]);
      expectRunExit({ code, stderr }, results, [1]);

      const { build, verdicts } = readRunManifest(join(results, "latest"));
      expect(build?.patches).toMatchObject({
        loaded: expect.arrayContaining(["lost-child"]),
        unfit: [{ name: unfit }],
      });
      // The release has fixed the first, and the user the second.
      for (const id of ["stale-acl", "kept-ack"]) expect(build?.patches?.loaded).not.toContain(id);
      const kinds = verdicts.find(({ name }) => name === "crash-states")?.findings?.map(({ kind }) => kind);
      expect(kinds).toContain("crash-loses-acknowledged");

      // JaCoCo works beside Byteman, in the servers and in the JVM that loads the crash states.
      for (const file of ["servers/s1/logs/jacoco.exec", "restores/jacoco.exec"])
        expect(readFileSync(join(results, "latest", file), "latin1")).toContain("server/ZKDatabase");
    },
  );

  test("lets a leader resign whose followers all wait for the patch of kept-ack", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-patches-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const schedule = [
      // Both followers log a write that is not committed.
      "wait until quiet, hold ACK from A to L, hold ACK from B to L, write at L, wait for ACK from A to L",
      // A returns, and waits for that commit. Then the leader loses B.
      "reset A, wait until A is down, undo reset A, wait for ACKEPOCH from A to L, reset B",
      "wait until B is down, heal, wait until A serves, end",
    ].flatMap((steps) => steps.split(", "));
    const words = "run register --cluster docker --patches kept-ack --time 3m --set syncLimit=50".split(" ");
    await main([...words, "--schedule", JSON.stringify(schedule), "--results", results]);
    const { stoppedAt, recovery, build, outcome } = readRunManifest(join(results, "latest"));
    expect(build?.patches?.loaded).toContain("kept-ack");
    expect(outcome).not.toBe("violated");
    expect([stoppedAt, recovery?.verdict]).toEqual([undefined, "holds"]);
  });
});
