import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, test } from "vitest";
import { BrokenEnsemble, type BrokenKind, brokenKinds } from "../../clusters/testing/broken/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";

/*
 * Servers that zabcheck has not started, each with one defect. The same traffic is judged three times: by
 * `run --connect`, by its history alone, and by a capture of all servers.
 */

const folder = mkdtempSync(join(tmpdir(), "zabcheck-broken-"));
afterAll(() => rmSync(folder, { recursive: true }));

const outcomes = ["holds", "unknown", "violated"] as const;
type Outcome = (typeof outcomes)[number];
const outcomeByCode: Readonly<Record<number, Outcome>> = { 0: "holds", 1: "violated", 2: "unknown" };

/** Clients meet these less often, so their runs are longer. */
const rareKinds: readonly BrokenKind[] = [
  "never-expires",
  "no-event-on-expiry",
  "acl-reads-on-one",
  "setwatches-no-replay",
];

async function judge(workload: string, kind?: BrokenKind) {
  const { zabcheck } = await installed();
  const outcomeOf = async (...words: readonly string[]) => {
    const { code, stdout, stderr } = await startProcess(zabcheck, words).ended;
    return { outcome: outcomeByCode[code!], text: stdout + stderr };
  };
  const results = join(folder, kind ?? workload);
  const ensemble = new BrokenEnsemble(kind);
  const connect = await ensemble.start();
  const time = kind !== undefined && rareKinds.includes(kind) ? "20s" : "8s";
  const options = ["--connect", connect, "--time", time, "--session-timeout", "2s", "--seed", "1"];
  const run = await outcomeOf("run", workload, ...options, "--results", results);
  writeFileSync(`${results}.pcap`, ensemble.stop());
  const history = await outcomeOf(
    "check",
    join(results, workload, "latest/history.jsonl"),
    "--as",
    "zookeeper",
  );
  const capture = await outcomeOf("check", `${results}.pcap`);
  return { run, history, capture, injections: ensemble.defect.timesActed };
}

const kinds = Object.keys(brokenKinds) as BrokenKind[];

/**
 * Unseen clients, logins, servers or proxies could explain these, so a capture need not show them. All
 * other kinds must not pass in a capture.
 */
const hiddenInCaptures: readonly BrokenKind[] = [
  "write-twice",
  "acl-writes",
  "acl-reads-on-one",
  "no-event-on-expiry",
  "never-expires",
  "ephemeral-on-disconnect",
  "zombie-worker",
  "session-id-twice",
];

test.concurrent.for(kinds)(
  "%s is found, and more evidence gives no milder verdict",
  async (kind, { expect }) => {
    const { run, history, capture, injections } = await judge(brokenKinds[kind][0], kind);
    console.log(`${kind}: run ${run.outcome}, history ${history.outcome}, capture ${capture.outcome}`);
    expect(injections).toBeGreaterThan(0);
    expect(run.outcome, run.text).toBe("violated");
    expect(history.outcome, history.text).toBe("violated");
    expect(capture.outcome, capture.text).toBeOneOf(outcomes.slice(hiddenInCaptures.includes(kind) ? 0 : 1));
  },
);

const workloads = [...new Set(kinds.map((kind) => brokenKinds[kind][0]))];

test.concurrent.for(workloads)("without a defect, %s holds", async (workload, { expect }) => {
  const { run, history, capture } = await judge(workload);
  for (const { outcome, text } of [run, history, capture]) expect(outcome, text).toBe("holds");
});
