import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { InputError } from "../errors.ts";
import type { Json } from "../json.ts";
import { type StoredFormatName, readStored } from "./index.ts";
import { storedFormats } from "./table.ts";

function read(format: StoredFormatName, content: unknown, notes: string[] = []): unknown {
  return readStored(format, content, { where: "file", note: (sentence) => void notes.push(sentence) });
}

const formats = Object.keys(storedFormats) as StoredFormatName[];

describe.each(formats.filter((name) => storedFormats[name].version))("the version of a %s", (name) => {
  const { field, oldest, current } = storedFormats[name].version!;

  test("is today's after reading", () => {
    expect(read(name, { [field]: oldest })).toEqual({ [field]: current });
  });

  test("is refused in one line if a newer zabcheck wrote it", () => {
    expect(() => read(name, { [field]: current + 1, zabcheck: "7.0.0" })).toThrow(
      `file: a newer zabcheck (7.0.0) wrote this ${name}`,
    );
  });

  test.each([oldest - 1, String(current), undefined])("is refused if it is %j", (version) => {
    expect(() => read(name, { [field]: version })).toThrow(InputError);
  });
});

test("migrations take any JSON, and leave their input as it is", async () => {
  const keys = [
    "runs",
    "jobs",
    "failures",
    "failed",
    "result",
    "spec",
    "build",
    "verdicts",
    "findings",
    "plan",
  ];
  const more = ["name", "property", "kind", "vary", "repairs", "faults", "words", "command", "triage"];
  const ofEpisodes = ["episodes", "episode", "moves"];
  const { json } = fc.letrec<{ json: Json }>((tie) => ({
    json: fc.oneof(
      { maxDepth: 5 },
      fc.constantFrom(null, true, 1, "run", "--path"),
      fc.array(tie("json"), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom(...keys, ...more, ...ofEpisodes), tie("json"), {
        maxKeys: 6,
        noNullPrototype: true,
      }),
    ),
  }));
  const migrations = formats.flatMap((name) => storedFormats[name].migrations);
  await fc.assert(
    fc.property(json, (content) => {
      const before = structuredClone(content);
      for (const { migrate } of migrations)
        migrate(content, { note: () => undefined, withIncidents: (same) => same });
      expect(content).toEqual(before);
    }),
    { numRuns: 1000 },
  );
});

test.each([
  [{ repairs: "all", ownRepair: ["a.btm"] }, { patches: "all", ownPatch: ["a.btm"] }, 0],
  [{ repairs: "all", patches: "none" }, { repairs: "all", patches: "none" }, 0],
  [{ firstId: 1 }, {}, 0],
  [{ firstId: 201 }, { dimensions: "high-ids" }, 0],
  [{ firstId: 130 }, { dimensions: "high-ids" }, 1],
  [
    { repairs: "all", faults: ["kill,upgrade"] },
    { patches: "all", faults: ["kill,upgrade"], upgradeTo: "3.10.0" },
    0,
  ],
  [{ patches: "all", faults: ["upgrade"] }, { patches: "all", faults: ["upgrade"] }, 0],
  [{ options: { repairs: 1 } }, { options: { repairs: 1 } }, 0],
])("a plan's run %j is read as %j", (run, migrated, noteCount) => {
  const notes: string[] = [];
  expect(read("plan", { runs: [run] }, notes)).toEqual({ runs: [migrated] });
  expect(notes).toHaveLength(noteCount);
});

test("a plan's record is dropped with a note", () => {
  const notes: string[] = [];
  expect(read("plan", { reproductions: ["4925"], record: true }, notes)).toEqual({ reproductions: ["4925"] });
  expect(notes).toHaveLength(1);
});

test.each([
  [["lost-write", "herd"], ["lost write", "herd"], 0],
  [["Agreement", "my-check"], ["Agreement", "my-check"], 0],
  [["hole-in-log", "epoch-end-missing"], ["transactions missing from a log"], 0],
  [["lost-write", "wrong-read"], ["lost write"], 1],
  [["unknown-error"], [], 1],
])("a triage entry with the findings %j accepts %j", (findings, titles, noteCount) => {
  const scope = { on: "zookeeper 3.9.5", in: "api", issue: "OPS-7", until: "2027-01-31" };
  const notes: string[] = [];
  expect(read("triage file", [{ findings, ...scope }], notes)).toEqual(
    titles.map((incident) => ({ incident, ...scope })),
  );
  expect(notes).toHaveLength(noteCount);
});

test("a triage entry's repair is a patch", () => {
  expect(read("triage file", [{ repair: "a.btm", issue: "OPS-9" }])).toEqual([
    { patch: "a.btm", issue: "OPS-9" },
  ]);
});

test.each([
  ["zabcheck run api --repairs all --first-id 201", "zabcheck run api --patches all --dimensions high-ids"],
  ["zabcheck run register --path truncation", "zabcheck run register --schedule model:truncation"],
  ["zabcheck nightly docker --no-repairs --record", "zabcheck nightly docker --no-patches"],
  ["zabcheck run lock --program './lock --path /a'", "zabcheck run lock --program './lock --path /a'"],
  ["zabcheck explore ./model.ts --path 3", "zabcheck explore ./model.ts --path 3"],
])("the stored command %s is read as %s", (command, migrated) => {
  expect(read("manifest", { formatVersion: 2, command })).toMatchObject({ command: migrated });
});

test("a varied run gets the dimensions of the settings that it drew", () => {
  const settings = { snapCount: "100", flushDelay: "2", commitLogCount: "5000", observerMasterPort: "2191" };
  const build = { settings, jvmFlags: ["-Dreadonlymode.enabled=true"] };
  const spec = { vary: true, observers: 0, set: { flushDelay: "2" } };
  expect(read("manifest", { formatVersion: 2, spec, build })).toMatchObject({
    spec: { dimensions: "frequent-snapshots,read-only-mode" },
  });
  const named = { formatVersion: 2, spec: { ...spec, dimensions: "netty" }, build };
  expect(read("manifest", named)).toEqual({ ...named, formatVersion: 3 });
});

test("the stored jobs of a night get today's options, and its plan today's defaults", () => {
  const jobs = [{ words: ["run", "api", "--own-repair", '["a.btm"]'] }];
  expect(read("nightly run", { formatVersion: 2, plan: { runs: [{ repairs: "all" }, {}] }, jobs })).toEqual({
    formatVersion: 3,
    plan: { runs: [{ patches: "all", coverage: true }, {}] },
    jobs: [{ words: ["run", "api", "--own-patch", '["a.btm"]'] }],
  });
});

test("a journal's result keeps its patches and failpoints, and a second reading changes nothing", () => {
  const counts = { struck: 1, seen: 2 };
  const failed = [{ name: "acknowledged-writes", verdict: "violated", findings: ["lost-write"] }];
  const result = {
    repairs: { loaded: [] },
    evidence: { failpoints: { run: counts, build: counts } },
    failed,
  };
  const line = read("journal line", { result });
  expect(line).toMatchObject({
    result: {
      patches: { loaded: [] },
      evidence: { failpoints: { run: { tested: 1 }, build: { tested: 1 } } },
      failed: [{ title: "lost write", checks: ["acknowledged-writes"] }],
    },
  });
  expect(read("journal line", line)).toEqual(line);
});

test("a summary's failures of one title in two workloads become one", () => {
  const names = ["register", "set"];
  const failed = [{ name: "acknowledged-writes", verdict: "violated", findings: ["lost-write"] }];
  const jobs = names.map((name) => ({ id: name, topic: { kind: "run", name, where: "embedded" }, failed }));
  const failures = names.map((name, at) => ({
    property: "acknowledged-writes",
    verdict: "violated",
    where: `${name} on embedded`,
    since: `2027-01-0${2 - at}`,
    isNew: at === 0,
    jobs: [{ id: name }],
  }));
  expect(read("nightly summary", { formatVersion: 2, jobs, failures })).toMatchObject({
    failures: [
      {
        key: "lost write",
        where: "register on embedded; set on embedded",
        places: names.map((name) => ({ name, where: "embedded" })),
        since: "2027-01-01",
        isNew: true,
        jobs: names.map((id) => ({ id })),
      },
    ],
  });
});

test("a run's findings get times before they are grouped, unless they have incidents", () => {
  const violation = { events: [{ index: 7, time: 50, zxid: 9 }] };
  const findings = [
    { events: [7] },
    { events: [], zxid: 8 },
    { events: [], zxid: 10 },
    { events: [7], timeNs: 60 },
  ];
  const run = { formatVersion: 2, kind: "run", stoppedNs: 90, verdicts: [{ violation, findings }] };
  const reading = { where: "file", withIncidents: (grouped: Json): Json => ({ grouped }) };
  expect(readStored("manifest", run, reading)).toMatchObject({
    verdicts: { grouped: [{ findings: [50, 50, 90, 60].map((timeNs) => ({ timeNs })) }] },
  });
  const titled = { ...run, verdicts: [{ findings: [{ events: [], incident: "lost write" }] }] };
  expect(readStored("manifest", titled, reading)).toEqual({ ...titled, formatVersion: 3 });
});

test("a step that no release has written keeps its place in an episode, and gets a note", () => {
  const episode = { moves: ["s2 crashes", "s2 falls asleep", "s1 follows s2"] };
  const moves = [
    { kind: "crashes", server: 2 },
    { kind: "unknown", text: "s2 falls asleep" },
    { kind: "follows", server: 1, other: 2 },
  ];
  const episodes = { episode, failures: [{ episode }], differences: [{ episode }] };
  expect(read("manifest", { formatVersion: 2, episodes })).toMatchObject({
    episodes: {
      episode: { moves },
      failures: [{ episode: { moves } }],
      differences: [{ episode: { moves } }],
    },
  });
  const notes: string[] = [];
  const kept = read("kept episodes", { "hangs up": episode, "follows; SNAP": { moves: [] } }, notes);
  expect(kept).toEqual([
    { incident: "hangs up", episode: { moves } },
    { situation: [{ kind: "follows" }, { kind: "sync", mode: "SNAP" }], episode: { moves: [] } },
  ]);
  expect(notes).toEqual([expect.stringContaining("s2 falls asleep")]);
  expect(read("kept episodes", kept)).toEqual(kept);
});
