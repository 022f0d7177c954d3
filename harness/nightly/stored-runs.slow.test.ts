import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import {
  type Verdict,
  attribute,
  checkZookeeper,
  readHistory,
  storedVerdict,
  worst,
  checkEvidence,
  present,
} from "../../checkers/index.ts";
import { type Event, type Finding, type JsonObject, fieldsOf, shortId } from "../../model/index.ts";
import { readRunManifest, runFiles } from "../../results/index.ts";
import { findReproduction } from "../defects/reproductions.ts";
import { symptomIn } from "../defects/symptom.ts";
import { scheduleOfRun } from "../schedules/schedule.ts";
import { causeEvidenceIn, evidenceInRun, readLogsOfRun } from "../run/analysis/evidence.ts";
import { analyzeRun } from "../run/analysis/analyze-run.ts";
import { main } from "../main.ts";
import { catchPrinted, stdout } from "../testing/printed.ts";
import { collapseKnownDefects, exitOutcome } from "../io/terminal/known-defects.ts";
import { loadWorkload } from "../workloads/index.ts";
import * as fc from "fast-check";
import { runOwnChecks } from "../workloads/checks.ts";

/*
 * Runs that `zabcheck reproduce` has recorded on stock servers, with the defect that they have met.
 */
const explained = {
  "torn-record": "torn-record",
  "sync-disk-error": "sync-disk-error",
  "4882-disk-full": "4882",
  "4712": "4712",
  "2846": "2846",
  "1549": "1549",
  "kept-ack": "kept-ack",
  "truncated-commit": "truncated-commit",
};

const scratch = mkdtempSync(join(tmpdir(), "zabcheck-stored-runs-"));
afterAll(() => rmSync(scratch, { recursive: true }));

function unpack(name: string): string {
  const directory = mkdtempSync(join(scratch, "run-"));
  execFileSync("tar", [
    "-xzf",
    join(import.meta.dirname, "../run/analysis/testing/runs", `${name}.tar.gz`),
    "-C",
    directory,
  ]);
  return directory;
}

async function eventsIn(directory: string): Promise<readonly Event[]> {
  return (await readHistory(join(directory, runFiles.history), "zabcheck")).events;
}

const nightlyOutcome = (verdicts: readonly Verdict[]): string =>
  worst(collapseKnownDefects(verdicts).map(({ verdict }) => verdict));

const sentences: ReadonlySet<string> = new Set([
  "summary",
  "detail",
  "meaning",
  "because",
  "text",
  "reason",
  "quote",
]);

function withoutSentences<Value>(value: Value): Value {
  const text = JSON.stringify(value, function (this: { type?: string }, key, field: unknown) {
    // The error of a request without a response is our sentence. Other errors are ZooKeeper's codes.
    const isSentence = sentences.has(key) || (key === "error" && this.type === "info");
    return isSentence && typeof field === "string" ? "x" : field;
  });
  return JSON.parse(text) as Value;
}

/**
 * The steps of `analyzeRun`, with `change` applied to what each of them hands to the next. Returns all that
 * gets decided.
 */
async function decisions(name: string, directory: string, change: typeof withoutSentences): Promise<object> {
  const [manifest, events] = change([readRunManifest(directory), await eventsIn(directory)] as const);
  const run = {
    directory,
    manifest,
    events,
    schedule: scheduleOfRun(manifest, directory),
    stoppedNs: manifest.stoppedNs!,
  };
  const logs = (await readLogsOfRun(run))!.map((log) => ({ ...log, complaints: change(log.complaints) }));
  const workload = await loadWorkload(manifest.spec.workload);
  const evidence = evidenceInRun(run, workload, logs);
  const { own } = await runOwnChecks(workload, evidence.history);
  const causes = {
    ...causeEvidenceIn(manifest),
    isRun: true,
    events,
    logs,
    disks: present(evidence.disks)?.disks,
  };
  const checked = (await checkEvidence({ ...evidence, own })).verdicts;
  // The verdict on the recovery comes from the manifest.
  const fresh = checked.filter((verdict) => verdict.name !== "recovery");
  expect(fresh.flatMap(({ findings = [] }) => findings).filter((each) => "summary" in each)).toEqual([]);
  // Findings get their sentences when they are stored, and nightly runs and reproductions read them in that
  // form.
  const verdicts = change(attribute(change(checked), causes).map(storedVerdict));
  // In one recording, the steps of torn-record-disk-full happened to show ZOOKEEPER-4882.
  const [shown, steps] = name === "4882-disk-full" ? ["4882", "torn-record-disk-full"] : [name, name];
  const { defect } = findReproduction(shown);
  const { reproduction } = findReproduction(steps);
  return {
    verdicts: withoutSentences(verdicts),
    nightly: withoutSentences(collapseKnownDefects(verdicts)),
    isReproduced: symptomIn({ directory, verdicts }, defect.id, reproduction) !== undefined,
  };
}

test.each([...Object.keys(explained), "1653"].filter((_, at) => sized(at === 0, true)))(
  'in %s, replacing every sentence by "x" changes no outcome, cause or reproduction',
  async (name) => {
    const directory = unpack(name);
    const plain = await decisions(name, directory, (value) => value);
    expect(plain).toMatchObject({ isReproduced: true });
    expect(await decisions(name, directory, withoutSentences)).toEqual(plain);
  },
);

interface Plant {
  readonly fits: (event: Event) => boolean;
  readonly change: (value: JsonObject, stat: JsonObject) => Partial<Event>;
}

const isRead = ({ f }: Event): boolean => f.endsWith("getData");

const plants: { readonly [what: string]: Plant } = {
  "data that nobody wrote": {
    fits: isRead,
    change: (value) => ({ value: { ...value, data: "?".repeat(String(value["data"]).length) } }),
  },
  "a Stat that contradicts itself": {
    fits: isRead,
    change: (value, stat) => ({ value: { ...value, stat: { ...stat, numChildren: 1 } } }),
  },
  "a read of another version": {
    fits: isRead,
    change: (value, stat) => ({
      value: { ...value, stat: { ...stat, version: Number(stat["version"]) + 1 } },
    }),
  },
  "an acknowledged write that no server has": {
    fits: ({ f }) => f === "setData" || f === "closeSession",
    change: () => ({ zxid: 0x9_0000_0002 }),
  },
  "a write against real time": {
    fits: ({ f }) => f === "setData" || f === "closeSession",
    change: () => ({ zxid: 0x1_0000_0002 }),
  },
};

/** A warning is about legal behaviour. */
function blamedIn(verdicts: readonly Verdict[]): readonly Finding[] {
  return verdicts
    .flatMap(({ findings = [] }) => findings)
    .filter(({ causes, severity }) => causes !== undefined && severity !== "warning");
}

describe.each(
  Object.entries(explained).filter(([name]) => sized(name === "kept-ack" || name === "torn-record", true)),
)("a run of %s", (name, defect) => {
  const directory = unpack(name);

  test("is blamed on that defect alone, and each of its checks counts what it examined", async () => {
    const { verdicts } = await analyzeRun(directory);
    const failed = collapseKnownDefects(verdicts).filter(
      ({ verdict }) => verdict !== "holds" && verdict !== "unknown",
    );
    expect(failed.map((each) => `${shortId(each.name)} ${each.verdict}`)).toEqual([`${defect} known-defect`]);
    expect(verdicts).toContainEqual(expect.objectContaining({ name: "checked-to-end", verdict: "unknown" }));
    expect(
      verdicts.filter(
        ({ coverage, name }) => coverage === undefined && !["recovery", "checked-to-end"].includes(name),
      ),
    ).toEqual([]);
  });

  test.each(Object.entries(plants))(
    "never passes with %s, and gives it no known cause",
    async (_, { fits, change }) => {
      const events = await eventsIn(directory);
      const statOf = ({ value }: Event): JsonObject => fieldsOf(fieldsOf(value)["stat"]);
      const places = events.filter((event) => event.type === "ok" && fits(event));
      const before = blamedIn((await analyzeRun(directory)).verdicts);
      const property = fc.property(fc.constantFrom(...places), async (event) => {
        const planted = events.with(event.index, {
          ...event,
          ...change(fieldsOf(event.value), statOf(event)),
        });
        const result = await analyzeRun(directory, { events: planted });
        expect(exitOutcome(result, "report")).toMatch(/violated|unknown/);
        const aboutPlant = blamedIn(result.verdicts).filter((each) => each.events.includes(event.index));
        for (const { kind, events } of aboutPlant)
          expect(before).toContainEqual(expect.objectContaining({ kind, events }));
      });
      await fc.assert(property, { numRuns: Number(process.env["ZABCHECK_PLANTS"] ?? sized(1, 3)) });
    },
  );

  test.each(["s1", "s2", "s3"])(
    "gives no cause if %s refuses to start for another reason",
    async (server) => {
      const own = unpack(name);
      const line =
        "2030-01-01 00:00:00,000 [main] ERROR X - The accepted epoch, 1 is less than the current epoch";
      appendFileSync(join(own, runFiles.servers, server, "server.log"), `${line}\n`);
      const findings = (await analyzeRun(own)).verdicts.flatMap((verdict) => verdict.findings ?? []);
      const refusal = findings.find(({ kind }) => kind === "refuses-accepted-epoch");
      expect([refusal?.isUnchecked, refusal?.causes]).toEqual([true, undefined]);
    },
  );
});

test("a defect that the build has fixed fails a nightly run", async () => {
  const directory = unpack("4882-disk-full");
  const manifest = readRunManifest(directory);
  writeFileSync(
    join(directory, runFiles.manifest),
    JSON.stringify({ ...manifest, spec: { ...manifest.spec, fixed: "4882" } }),
  );
  expect(nightlyOutcome((await analyzeRun(directory)).verdicts)).toBe("violated");
});

test("a hole on one server does not explain a lost write on another one", async () => {
  const directory = unpack("4882-disk-full");
  const events = await eventsIn(directory);
  const reads = events.filter((event) => event.type === "ok" && isRead(event));
  for (const server of ["s2", "s3"]) {
    const last = reads.findLast((event) => event.server === server)!;
    const first = reads.find(({ value }) => fieldsOf(value)["path"] === fieldsOf(last.value)["path"])!;
    const { verdicts } = await analyzeRun(directory, {
      events: events.with(last.index, { ...last, value: first.value }),
    });
    const findings = verdicts
      .flatMap((verdict) => verdict.findings ?? [])
      .filter((each) => each.events.includes(last.index));
    expect(new Set(findings.map(({ causes }) => causes))).toEqual(new Set([undefined]));
  }
});

test("without the trigger in the server's log, the same symptoms are a new violation", async () => {
  const directory = unpack("torn-record");
  const log = join(directory, runFiles.servers, "s1", "server.log");
  writeFileSync(log, readFileSync(log, "utf8").replaceAll("No space left on device", "Broken pipe"));
  const { verdicts } = await analyzeRun(directory);
  expect(nightlyOutcome(verdicts)).toBe("violated");
  expect(verdicts.flatMap(({ issues = [] }) => issues)).toEqual([]);
  const readable = verdicts.find(({ name }) => name === "logs-readable");
  expect(readable?.verdict).toBe("violated");
  expect(readable?.resembles ?? []).toEqual([]);
});

test.each([
  [runFiles.messages, ["follows-zab"]],
  [runFiles.servers, ["disks", "server-logs"]],
])(
  "without %s, the checks that need it are unknown, and the history still shows the loss",
  async (file, names) => {
    const directory = unpack("kept-ack");
    rmSync(join(directory, file), { recursive: true });
    const { verdicts, outcome } = await analyzeRun(directory);
    expect(verdicts.filter(({ verdict }) => verdict === "unknown").map(({ name }) => name)).toEqual(
      expect.arrayContaining(names),
    );
    expect(outcome).toBe("violated");
  },
);

test("a nightly run on 3.10.0 found a write that overtakes another through an observer's master", async () => {
  const { events } = await readHistory(
    join(import.meta.dirname, "../run/analysis/testing/runs/observer-master.jsonl.gz"),
  );
  const violations = checkZookeeper(events)
    .flatMap(({ findings = [] }) => findings)
    .filter(({ severity }) => severity === "violation");
  expect(violations).toMatchObject([{ kind: "late-write", events: [2053, 2101, 2164, 2224] }]);
});

describe("a crash state that a nightly run on 3.9.6 took within FileTxnLog.truncate", () => {
  catchPrinted();
  test("has a hole, from which its server will not start", async () => {
    expect(await main(["diagnose", unpack("crash-in-truncate"), "--results", join(scratch, "results")])).toBe(
      1,
    );
    expect(stdout).toContain("s1 will not start");
  });
});
