import { expect, test } from "vitest";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { checkZookeeper } from "../check.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { client, SmallHistory, statAt } from "../testing/small-history.ts";

const nextEpoch = 2 ** 32 + 1;

/** The verdict if these servers answer a sync and a read without the write at this zxid. */
function staleOn(servers: readonly string[], zxid: number): Verdict | undefined {
  const history = new SmallHistory()
    .ok(client(0), "create", { path: "/a", data: "old", mode: "persistent" }, 1, { path: "/a" })
    .ok(
      client(0),
      "setData",
      { path: "/a", data: "new", version: -1 },
      zxid,
      statAt(1, { mzxid: zxid, version: 1, dataLength: 3 }),
    )
    .ok(client(0), "sync+getData", { path: "/a" }, zxid, {
      data: "new",
      ...statAt(1, { mzxid: zxid, version: 1, dataLength: 3 }),
    });
  for (const [i, server] of servers.entries())
    history.ok(client(i + 1, server), "sync+getData", { path: "/a" }, 1, {
      data: "old",
      ...statAt(1, { dataLength: 3 }),
    });
  return checkZookeeper(history.events).find(({ name }) => name === "synced-reads");
}

test("servers of a deposed leader may answer a sync with old data", () => {
  expect(staleOn(["s2", "s3"], nextEpoch)).toMatchObject({
    verdict: "holds",
    findings: ["s2", "s3"].map((server) => ({
      kind: "stale-sync",
      severity: "warning",
      blame: { all: [server] },
    })),
  });
});

test("without a deposed leader,  only the leader itself is excused", () => {
  expect(staleOn([], 2)).toMatchObject({ verdict: "holds", counts: { synced: 1, "stale-sync": 0 } });
  expect(staleOn(["s2", "s2"], 2)).toMatchObject({
    verdict: "holds",
    counts: { "stale-sync": 2 },
  });
  expect(staleOn(["s2"], 2)).toMatchObject({ findings: [] });
  expect(staleOn(["s2", "s3"], 2)).toMatchObject({ verdict: "violated" });
});

function verdictsOn(script: string): Record<string, Verdict> {
  const verdicts = checkZookeeper(new ScriptedHistory(script.split("; ")).events, { timelinessMs: 100 });
  return Object.fromEntries(verdicts.map((verdict) => [verdict.name, verdict]));
}

test.each([
  [98, "holds"],
  [99, "violated"],
])("a deposed leader answers syncs only for a while: %i ms", (ms, verdict) => {
  expect(
    verdictsOn(`c1 create /a; elect; c1 create /b; wait ${ms}; c2 sync+exists /a -> at=1`),
  ).toMatchObject({
    "synced-reads": { tolerated: { "stale syncs of deposed leaders": 1 } },
    staleness: { verdict },
  });
});

test.each([
  [2, "holds"],
  [1, "violated"],
])("a later epoch does not excuse followers that miss a write of their own: at %i", (at, verdict) => {
  const read = `sync+exists /a -> at=${at}`;
  expect(verdictsOn(`c1 create /a; c1 create /b; elect; c1 create /c; c2 ${read}; c3 ${read}`)).toMatchObject(
    { "synced-reads": { verdict } },
  );
});
