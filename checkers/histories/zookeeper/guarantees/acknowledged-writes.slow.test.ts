import { describe, expect, test } from "vitest";
import { attribute } from "../../../servers/attribution/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { checkZookeeper } from "../check.ts";
import { simulatedHistory } from "../testing/simulated-history.ts";
import { client, SmallHistory, statAt } from "../testing/small-history.ts";

const epoch = 2 ** 32;
const servers = ["s1", "s2", "s3"];

function verdictOf(history: SmallHistory, name = "acknowledged-writes"): Verdict | undefined {
  return attribute(checkZookeeper(history.events)).find((verdict) => verdict.name === name);
}

/** Creates /a with `x`, then writes `y`. At the end, each server answers with one of these values. */
function written(...responses: readonly ("x" | "y")[]): SmallHistory {
  const history = new SmallHistory();
  const created = { path: "/a", data: "x", mode: "persistent" };
  history.ok(client(0), "create", created, epoch + 1, statAt(epoch + 1, { dataLength: 1 }));
  const after = statAt(epoch + 1, { mzxid: epoch + 2, version: 1, dataLength: 1 });
  history.ok(client(0), "setData", { path: "/a", data: "y", version: -1 }, epoch + 2, after);
  responses.forEach((data, i) => {
    const shown = data === "y" ? after : statAt(epoch + 1, { dataLength: 1 });
    const response = { data, ...shown };
    history.ok(client(i + 1, servers[i]), "getData", { path: "/a" }, epoch + 3 + i, response);
  });
  return history;
}

describe("acknowledged-writes", () => {
  test("names a write that no server has any more, who acknowledged it, and since when it is missing", () => {
    const verdict = verdictOf(written("x", "x", "x"));
    expect(verdict).toMatchObject({
      findings: [{ kind: "lost-write", path: "/a", zxid: epoch + 2, timeNs: 6e6 }],
      evidence: [{ zxid: "0x100000002", events: [2, 3], missingFrom: 5, missingOn: servers, shownBy: [] }],
    });
    // The write, its acknowledgement, and one response of each server.
    expect(verdict?.violation?.events.map(({ index }) => index)).toEqual([2, 3, 4, 5, 6, 7, 8, 9]);
  });

  test("distinguishes a write that some servers lack from one that all have lost", () => {
    expect(verdictOf(written("y", "x", "y"))?.findings).toMatchObject([
      { kind: "missing-write", blame: { all: ["s2"] }, zxid: epoch + 2 },
    ]);
    expect(verdictOf(written("y", "y", "y"))?.verdict).toBe("holds");
  });

  test("counts and names every child that a list lacks or has again", () => {
    const history = new SmallHistory();
    const create = (path: string, zxid: number): unknown =>
      history.ok(client(0), "create", { path, data: "", mode: "persistent" }, zxid, { path });
    ["/s", "/s/1", "/s/2", "/s/3"].forEach((path, i) => create(path, epoch + 1 + i));
    history.ok(client(0), "delete", { path: "/s/3", version: -1 }, epoch + 5);
    history.ok(client(1), "getChildren", { path: "/s" }, epoch + 6, { children: ["3"] });
    expect(verdictOf(history)?.findings).toMatchObject(
      ["/s/1", "/s/2", "/s/3"].map((path) => ({ kind: "lost-write", path })),
    );
  });

  test("does not count writes that an unanswered one may have undone", () => {
    const history = new SmallHistory();
    const node = { path: "/a", data: "", mode: "persistent" };
    history.ok(client(0), "create", node, epoch + 1, { path: "/a" });
    history.lost(client(1), "delete", { path: "/a", version: -1 });
    history.fail(client(2), "getData", { path: "/a" }, epoch + 4, "NoNode");
    expect(verdictOf(history)?.verdict).toBe("holds");
  });

  test("finds a write whose version a later write has made again", () => {
    const history = written();
    const again = statAt(epoch + 1, { mzxid: epoch + 9, version: 1, dataLength: 1 });
    history.ok(client(4), "setData", { path: "/a", data: "z", version: 0 }, epoch + 9, again);
    expect(verdictOf(history)?.findings).toMatchObject([{ kind: "lost-write", zxid: epoch + 2 }]);
  });

  test("notices that a replaced write is still missing several writes later", () => {
    const history = written();
    for (const [i, version] of [2, 1, 2].entries()) {
      const zxid = epoch + 3 + i;
      const after = statAt(epoch + 1, { mzxid: zxid, version, dataLength: 1 });
      history.ok(
        client(i + 1, servers[i]),
        "setData",
        { path: "/a", data: `${i}`, version: -1 },
        zxid,
        after,
      );
    }
    expect(verdictOf(history)?.evidence).toContainEqual(
      expect.objectContaining({ zxid: "0x100000003", missingOn: ["s2", "s3"] }),
    );
  });

  test("is the cause of other violations that only the lost write explains", () => {
    const history = written("x", "x", "y");
    const titles = (name: string): ReadonlySet<string | undefined> =>
      new Set(verdictOf(history, name)?.findings?.map(({ incident }) => incident));
    expect(titles("reads-from-snapshot")).toEqual(titles("acknowledged-writes"));
    // There is a second, unrelated fault.
    const wrong = { data: "w", ...statAt(epoch + 1, { mzxid: epoch + 2, version: 1, dataLength: 1 }) };
    history.ok(client(5, "s3"), "getData", { path: "/a" }, epoch + 8, wrong);
    expect(titles("reads-from-snapshot")).not.toEqual(titles("acknowledged-writes"));
  });

  test("is found in most ensembles that lose a write, and not in those with another defect", () => {
    const found = (defect: "lost-write" | "wrong-data"): number =>
      [1, 2, 3, 4, 5, 6, 7, 8].filter((seed) => {
        const events = simulatedHistory({ seed: seed * 7919, steps: 1500, losses: 20, defect });
        return checkZookeeper(events)[0]?.verdict === "violated";
      }).length;
    expect(found("lost-write")).toBeGreaterThanOrEqual(6);
    expect(found("wrong-data")).toBe(0);
  });
});
