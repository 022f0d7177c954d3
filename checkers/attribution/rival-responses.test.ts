import { expect, test } from "vitest";
import { parseZxid } from "../../model/index.ts";
import { checkZookeeper } from "../zookeeper/index.ts";
import { SmallHistory, client, statAt } from "../zookeeper/testing/small-history.ts";
import { attribute } from "./index.ts";
import { evidenceOf, found, logs, verdictOn } from "./testing/scene.ts";

/* s1 does not list /d/a. Then the log of s3 gets a hole, and some servers show /d/a. Is s1 excused? */

const known = ["ZOOKEEPER-4882"];

test.for<readonly [string, { deletes?: number; ownerLives: boolean; shownBy: string[] }, string[]]>([
  ["s3 has missed an unanswered delete", { deletes: -1, ownerLives: true, shownBy: ["s3", "s3"] }, known],
  ["s3 has missed an expiry", { ownerLives: false, shownBy: ["s3"] }, known],
  ["nothing can have deleted it", { ownerLives: true, shownBy: ["s3"] }, []],
  ["the delete expects another version", { deletes: 5, ownerLives: true, shownBy: ["s3"] }, []],
  ["a healthy server shows it", { deletes: -1, ownerLives: true, shownBy: ["s2"] }, []],
  ["a healthy server shows it too", { deletes: -1, ownerLives: true, shownBy: ["s3", "s2", "s3"] }, []],
])("%s", async ([, { deletes, ownerLives, shownBy }, causes]) => {
  const owner = client(0);
  const path = "/d/a";
  const history = new SmallHistory()
    .ok(owner, "create", { path: "/d", data: "", mode: "persistent" }, parseZxid("1:1"))
    .ok(owner, "create", { path, data: "", mode: "ephemeral" }, parseZxid("1:2"));
  if (deletes !== undefined) history.lost(client(1), "delete", { path, version: deletes });
  history.ok(client(2), "getChildren", { path: "/d" }, parseZxid("1:4"), { children: [] });
  const list = history.events.at(-1)!;
  const stat = statAt(parseZxid("1:2"), { ephemeralOwner: owner.session! });
  for (const [at, server] of shownBy.entries())
    history.ok(client(3 + at, server), "exists", { path }, parseZxid("1:5"), stat);
  if (ownerLives) history.ok(owner, "setData", { path: "/d", data: "", version: -1 }, parseZxid("1:6"));

  // The disk fails at 10 s, and everything after the list happens at 20 s.
  const events = history.events.map((event) => (event.index > list.index ? { ...event, time: 20e9 } : event));
  const evidence = { ...(await evidenceOf({ s3: { 10: logs.logFails } })), events };
  const hole = verdictOn(found("hole-in-log", "s3", { zxids: "1:3" }));
  const verdicts = attribute([hole, ...checkZookeeper(events)], evidence);
  const [finding] = verdicts.find(({ name }) => name === "reads-from-snapshot")!.findings!;
  expect(finding).toMatchObject({ kind: "missing-ephemeral", timeNs: list.time });
  expect(finding?.causes ?? []).toEqual(causes);
});
