import { describe, expect, test } from "vitest";
import { parseZxid } from "../../model/index.ts";
import { checkZookeeper } from "../zookeeper/index.ts";
import { SmallHistory, client, statAt } from "../zookeeper/testing/small-history.ts";
import { attribute } from "./index.ts";
import { evidenceOf, found, logs, verdictOn } from "./testing/scene.ts";

/* s1 does not find /d/a. Then the log of s3 gets a hole, and some servers show /d/a. Is s1 excused? */

const known = ["ZOOKEEPER-4882"];
const path = "/d/a";

interface Scene {
  /** The version in an unanswered delete. */
  readonly deletes?: number;
  readonly ownerLives: boolean;
  readonly shownBy: readonly string[];
}

/** The causes of each finding about the responses that `respond` adds. */
async function causesOf(
  { deletes, ownerLives, shownBy }: Scene,
  respond: (history: SmallHistory) => void,
  kind: string = "missing-ephemeral",
): Promise<readonly (readonly string[])[]> {
  const owner = client(0);
  const history = new SmallHistory()
    .ok(owner, "create", { path: "/d", data: "", mode: "persistent" }, parseZxid("1:1"))
    .ok(owner, "create", { path, data: "", mode: "ephemeral" }, parseZxid("1:2"));
  if (deletes !== undefined) history.lost(client(1), "delete", { path, version: deletes });
  respond(history);
  const last = history.events.at(-1)!;
  const stat = statAt(parseZxid("1:2"), { ephemeralOwner: owner.session! });
  for (const [at, server] of shownBy.entries())
    history.ok(client(3 + at, server), "exists", { path }, parseZxid("1:5"), stat);
  if (ownerLives) history.ok(owner, "setData", { path: "/d", data: "", version: -1 }, parseZxid("1:6"));

  // The disk fails at 10 s, and everything after the responses of s1 happens at 20 s.
  const events = history.events.map((event) => (event.index > last.index ? { ...event, time: 20e9 } : event));
  const evidence = { ...(await evidenceOf({ s3: { 10: logs.logFails } })), events };
  const hole = verdictOn(found("hole-in-log", "s3", { zxids: "1:3" }));
  const early = attribute([hole, ...checkZookeeper(events)], evidence)
    .filter(({ name }) => name === "writes-linearizable" || name === "reads-from-snapshot")
    .flatMap(({ findings = [] }) => findings)
    .filter(({ timeNs }) => timeNs! <= last.time);
  expect(early.at(-1)).toMatchObject({ kind, timeNs: last.time });
  return early.map(({ causes = [] }) => causes);
}

function listNothing(history: SmallHistory): void {
  history.ok(client(2), "getChildren", { path: "/d" }, parseZxid("1:4"), { children: [] });
}

function refuseDelete(history: SmallHistory, error: string): void {
  history.fail(client(2), "delete", { path, version: -1 }, parseZxid("1:4"), error);
}

describe.for<readonly [string, Scene, string[]]>([
  ["s3 has missed an unanswered delete", { deletes: -1, ownerLives: true, shownBy: ["s3", "s3"] }, known],
  ["s3 has missed an expiry", { ownerLives: false, shownBy: ["s3"] }, known],
  ["nothing can have deleted it", { ownerLives: true, shownBy: ["s3"] }, []],
  ["the delete expects another version", { deletes: 5, ownerLives: true, shownBy: ["s3"] }, []],
  ["a healthy server shows it", { deletes: -1, ownerLives: true, shownBy: ["s2"] }, []],
  ["a healthy server shows it too", { deletes: -1, ownerLives: true, shownBy: ["s3", "s2", "s3"] }, []],
])("%s", ([, scene, causes]) => {
  test("a read misses the znode", async () => {
    expect(await causesOf(scene, listNothing)).toEqual([causes]);
  });

  test("a write misses the znode, and then a read", async () => {
    const respond = (history: SmallHistory): void => {
      refuseDelete(history, "NoNode");
      listNothing(history);
    };
    expect(await causesOf(scene, respond)).toEqual([causes, causes]);
  });

  test("an error that no deletion explains is never excused", async () => {
    const respond = (history: SmallHistory): void => refuseDelete(history, "BadVersion");
    expect(await causesOf(scene, respond, "wrong-write-result")).toEqual([[]]);
  });
});
