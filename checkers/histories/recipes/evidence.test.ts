import { expect, test } from "vitest";
import type { Json } from "../../../model/index.ts";
import { settlingDraft } from "../../../model/recipes/index.ts";
import {
  checkAccounts,
  checkAppendLists,
  checkConfiguration,
  checkCasBySearch,
  checkOwnEphemerals,
  checkProgress,
  checkSetBySearch,
  checkWritesBySearch,
  namedChecks,
} from "./index.ts";
import { finalData, finalList } from "./testing/data-rules.ts";
import { checkAs } from "./testing/recorded.ts";
import { type RecipeScript, type RecipeCheck, call, ending, numbered } from "./testing/rows.ts";

/* What the verdicts on recipes hold besides the kinds of their findings. */

const on = (server: string, lines: RecipeScript): RecipeScript => lines.map((line) => ({ ...line, server }));
const made = call("create", { path: "/s/a", data: "x" }, { path: "/s/a" });
const swapped = call("cas", { path: "/s/a", old: "x", new: "y" }, true);

test.each<readonly [string, RecipeCheck, RecipeScript, RecipeScript]>([
  ["a set", (events) => checkSetBySearch(events, "/s"), made, finalList("/s", [])],
  [
    "writes",
    (events) => checkWritesBySearch(events, () => true),
    made,
    ending("fail", finalData("/s/a", ""), { zxid: 1, error: "NoNode" }),
  ],
  ["compare-and-set", (events) => checkCasBySearch(events, "x"), swapped, finalData("/s/a", "x")],
])(
  "the search over %s shows the history's own events, and blames servers only for a read",
  (_, check, write, read) => {
    const events = numbered([call("other"), on("s1", write), on("s1", read)]);
    expect(check(events)).toMatchObject({
      findings: [{ path: "/s/a", blame: { all: ["s1"] } }],
      violation: { events: events.slice(2), earliest: { f: read[0]!.f } },
    });
    expect(check(numbered([on("s1", write), on("s1", write)]))).toMatchObject({
      findings: [{ blame: { oneOf: [] } }],
    });
  },
);

const note = (process: string, f: string, value: Json): RecipeScript => [{ process, type: "info", f, value }];
const program = note("program-8", "program", { command: "MINE", sessionMs: 1 });
const owned = (path: string, ephemeralOwner: string): RecipeScript =>
  call("exists", null, { path, stat: { ephemeralOwner } }, { process: 1 });
const waiting = (f: string, value: Json = null): RecipeScript => [
  ...ending("open", call(f, value)),
  settlingDraft("settling"),
  { ...settlingDraft("settled"), time: 1e9 },
];

test.for<readonly [object, ...RecipeScript[]]>([
  [{}, waiting("lead")],
  [{ f: "dequeue", awaited: "ITEM" }, waiting("dequeue", { waitsFor: "ITEM" })],
  [{ awaited: { command: "MINE" } }, program, waiting("lead")],
  [{ f: "acquire" }, program, note("program-1", "unanswered", "ASK"), waiting("acquire")],
  [
    { f: "acquire", awaited: { command: "MINE", request: "ASK" } },
    program,
    note("program-8", "unanswered", "ASK"),
    waiting("acquire"),
  ],
  [
    {
      znodes: [
        { name: "BB", session: "0x2" },
        { name: "AA", session: "0x1", client: "c1" },
      ],
    },
    note("program-1", "session", "0x1"),
    owned("/OLD", "0x1"),
    waiting("lead"),
    owned("/BB", "0x2"),
    owned("/AA", "0x1"),
    owned("/CC", "0x0"),
    call("exists", { path: "/DD" }, undefined, { process: 1 }),
  ],
  [
    { znodes: [{ name: "AA", session: "0x1" }] },
    waiting("lead"),
    owned("/AA", "0x1"),
    ending("info", owned("/BB", "0x1")),
    note("program-1", "other", "0x1"),
  ],
])("a client that waits forever is reported with %j", ([details, ...history]) => {
  const usual = { process: "client-8", f: "lead", waitedNs: expect.any(Number), znodes: [] };
  expect(checkProgress(numbered(history)).findings?.[0]?.details).toEqual({ ...usual, ...details });
});

test.each([
  ["lock", "acquire release", "mutual-exclusion"],
  ["recipe-queue", "enqueue dequeue drain", "queue-order"],
  ["barrier", "enter leave", "double-barrier"],
  ["membership", "join leave members", "membership"],
  ["ids", "generate", "unique-ids"],
  ["increasing-ids", "generate", "increasing-ids"],
])("--as %s checks %s, and gives the verdict %s", (name, functions, verdict) => {
  const named = namedChecks.find((each) => each.name === name)!;
  expect(functions.split(" ").filter((f) => !named.covers(f))).toEqual([]);
  const found = named
    .check(numbered([call("kill", null, null, { process: "nemesis" })]))
    .find((each) => each.name === verdict);
  expect(found?.verdict).toBe("holds");
  expect(found?.counts ?? {}).not.toHaveProperty("calls of ZooKeeper not checked");
});

test("a key without operations to check does not make the others vacuous", () => {
  const [verdict] = checkAs(
    "ids",
    numbered([
      call("generate", ["a", null]),
      call("generate", ["b", null], ["b", 1]),
      call("generate", ["c", null], ["c", 1]),
      call("generate", ["c", null], ["c", 2], { process: 7 }),
    ]),
  );
  expect([verdict?.verdict, verdict?.vacuous, verdict?.coverage?.examined]).toEqual(["holds", undefined, 3]);
});

test.each([
  [["a"], ["b", "a"]],
  [["b", "a"], ["a"]],
])("the lists %j and %j diverge at the later one, and either server may be wrong", (first, second) => {
  const appends = ["a", "b"].map((element) => ending("info", call("append", { list: "/l", element })));
  const read = (elements: readonly string[]): RecipeScript => call("read", { list: "/l" }, { elements });
  const events = numbered([...appends, on("s1", read(first)), on("s2", read(second))]);
  expect(checkAppendLists(events)[0]!.findings).toMatchObject([
    { kind: "lists-diverge", timeNs: 7, blame: { oneOf: ["s1", "s2"] } },
  ]);
});

test("the search over compare-and-set quotes the values, and keeps overlapping events in order", () => {
  const [invocation, completion] = call("cas", { path: "/a", old: "OLD", new: "NEW" }, true);
  const other = [invocation!, completion!].map((event) => ({ ...event, process: "client-1" }));
  const { findings } = checkCasBySearch(numbered([[invocation!], other, [completion!]]), "OLD");
  expect(findings).toMatchObject([{ events: [0, 1, 2, 3] }]);
  expect(findings?.[0]?.details).toMatchObject({
    earliest: { call: expect.stringMatching(/OLD.*NEW/) },
    states: ['"OLD"'],
  });
});

test("a key may have an operation without a response", () => {
  const calls = [
    ending("open", call("generate", ["a", null])),
    ...["a", "a"].map((key) => call("generate", [key, null], [key, 1])),
  ];
  expect(checkAs("ids", numbered(calls))[0]!.findings).toMatchObject([{ kind: "repeated-id" }]);
});

test("a wrong balance comes with what is due", () => {
  const transfer = call("transfer", { from: "/a", to: "/b", amount: 3 });
  const numbersAfter = (lines: RecipeScript): unknown =>
    checkAccounts(numbered([lines, finalData("/a", "1")]), { prefix: "/", initial: 10 }).flatMap(
      ({ findings = [] }) => findings,
    )[0]?.details;
  expect([numbersAfter(transfer), numbersAfter(ending("info", transfer))]).toEqual([
    { path: "/a", balance: 1, least: 7, most: 7 },
    { path: "/a", balance: 1, least: 7, most: 10 },
  ]);
});

test("a surviving ephemeral has its path, and two configurations blame either server", () => {
  const own = { session: "0x1" };
  const owned = call("create", { path: "/s/a", data: "x" }, { path: "/s/a" }, own);
  const [, gone] = checkOwnEphemerals(
    numbered([owned, call("closeSession", {}, {}, own), finalList("/s", ["a"])]),
    "/s",
  );
  expect(gone?.findings).toMatchObject([{ path: "/s/a" }]);
  const reads = [2, 1].map((number) => on(`s${number}`, call("read", null, { version: 0, number })));
  const [order] = checkConfiguration(numbered([call("write", 1), call("write", 2), ...reads]));
  expect(order?.findings).toMatchObject([{ timeNs: 5, blame: { oneOf: ["s1", "s2"] } }]);
});
