import { expect, test } from "vitest";
import {
  HistoryBuilder,
  InputError,
  missingPackets,
  serverTraits,
  sessionEventDraft,
} from "../../../model/index.ts";
import { checkZookeeper, checksRequest, readEvents } from "./index.ts";
import { ScriptedHistory } from "./testing/scripts/scripted-history.ts";

const invoking = (process: number | string, f: string) => new HistoryBuilder().invoke(process, f, {}).events;

test("an unknown request is bad input, because it may have written something", () => {
  expect(() => checkZookeeper(invoking(0, "rename"))).toThrow(InputError);
  expect(() => checkZookeeper(invoking(0, "rename"), { partial: { hasOneClock: true } })).toThrow(
    /^event 0: .*"rename".*getData/,
  );
});

test.each(["getConfig"])("%s is counted, but not checked", (f) => {
  expect(readEvents(invoking(0, f))).toMatchObject({
    calls: [],
    otherOperationCounts: new Map([[f, 1]]),
    unknown: undefined,
  });
  expect([checksRequest(f), checksRequest("getData")]).toEqual([false, true]);
});

test("so is whatever a named process does", () => {
  expect(readEvents(invoking("client-1", "acquire"))).toMatchObject({
    otherOperationCounts: new Map([["acquire", 1]]),
    unknown: undefined,
  });
});

test.each([
  "BadArguments",
  "BadVersion",
  "InvalidACL",
  "NoAuth",
  "NoChildrenForEphemerals",
  "NoNode",
  "NodeExists",
  "NotEmpty",
  "QuotaExceeded",
  "RuntimeInconsistency",
])("a write that is refused with %s has its own transaction", (error) => {
  const { events } = new HistoryBuilder()
    .invoke(0, "delete", { path: "/a", version: -1 })
    .fail(0, undefined, { error, zxid: 1 });
  expect(readEvents(events).writesWithZxid).toHaveLength(1);
});

test("an operation without a completion is open", () => {
  const [step] = readEvents(invoking(0, "closeSession")).open;
  expect([step?.zxid, step?.completion, step?.path, step?.createdPath]).toEqual([-1, undefined, "", ""]);
});

test("gaps in a capture are counted", () => {
  const history = new HistoryBuilder();
  for (const reason of [missingPackets, "closed", missingPackets])
    history.add(sessionEventDraft({ f: "disconnect", session: "0x1", server: "s1", process: 0, reason }));
  expect(checkZookeeper(history.events, { partial: { hasOneClock: true } })[0]?.counts).toMatchObject({
    gaps: 2,
  });
});

test.each([
  [1001, "3.9.7", 0],
  [2, "3.9.7", 0],
  [1001, "3.9.6", 1],
])("a refused multiRead of %i reads on %s: %i violations", (reads, release, count) => {
  const { events } = new ScriptedHistory([
    "c1 create /a",
    `c1 multiRead ${Array(reads).fill("getData /a").join(", ")} -> BadArguments`,
  ]);
  const verdicts = checkZookeeper(events, { traits: [serverTraits(release)] });
  expect(verdicts.filter(({ verdict }) => verdict === "violated")).toHaveLength(count);
});
