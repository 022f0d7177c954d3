import { describe, expect, test } from "vitest";
import { initialZnodeDraft } from "../../../../model/index.ts";
import { checkZookeeper } from "../check.ts";
import { brokenIn, client, SmallHistory, statAt } from "../testing/small-history.ts";

const one = client(0);
const epoch = 2 ** 32;

/** Sequential nodes below a parent that is older than the history. */
function sequentialNodes(requested: string, ...names: readonly string[]): SmallHistory {
  const history = new SmallHistory();
  names.forEach((path, i) => {
    const zxid = epoch + i + 1;
    const request = { path: requested, data: "", mode: "persistent-sequential" };
    history.ok(one, "create", request, zxid, { path, ...statAt(zxid) });
  });
  return history;
}

describe("the numbers of sequential nodes", () => {
  test("may be greater than 2^30", () => {
    const { events } = sequentialNodes("/el/c-", "/el/c-1073741825", "/el/c-1073741826");
    expect(brokenIn(checkZookeeper(events))).toEqual({});
  });

  test.each(["/el/c-", "/el/c"])(
    "wrap from 2147483647 to -2147483648 and from -1 to 0, below %s",
    (asked) => {
      const atTheTop = sequentialNodes(
        asked,
        `${asked}2147483647`,
        `${asked}-2147483648`,
        `${asked}-2147483647`,
      );
      expect(brokenIn(checkZookeeper(atTheTop.events))).toEqual({});
      const atZero = sequentialNodes(asked, `${asked}-000000002`, `${asked}-000000001`, `${asked}0000000000`);
      expect(brokenIn(checkZookeeper(atZero.events))).toEqual({});
    },
  );

  test("never decrease or repeat", () => {
    for (const [first, second] of [
      ["-2147483648", "2147483647"],
      ["0000000007", "0000000006"],
      ["-2147483647", "-2147483647"],
    ] as const) {
      const { events } = sequentialNodes("/el/c-", `/el/c-${first}`, `/el/c-${second}`);
      expect(Object.keys(brokenIn(checkZookeeper(events)))).toContain("sequential-nodes");
    }
  });

  test("are also compared for the nodes that a multi creates", () => {
    const operations = [{ op: "create", path: "/el/c-", data: "", mode: "persistent-sequential" }];
    const history = sequentialNodes("/el/c-", "/el/c-0000000008");
    const zxid = epoch + 9;
    const results = [{ op: "create", path: "/el/c-0000000008", ...statAt(zxid) }];
    history.ok(one, "multi", { operations }, zxid, { results });
    expect(brokenIn(checkZookeeper(history.events))["sequential-nodes"]).toMatchObject([
      { kind: "repeated-sequence-number", path: "/el/c-0000000008" },
    ]);
  });

  test("stay at 2147483647 from release 3.6.0 on, so that an existing name is refused and a repeated number is reported", () => {
    const history = sequentialNodes("/el/c-", "/el/c-2147483646", "/el/c-2147483647");
    const request = { path: "/el/c-", data: "", mode: "persistent-sequential" };
    history.fail(one, "create", request, epoch + 7, "NodeExists");
    expect(brokenIn(checkZookeeper(history.events))).toEqual({});
    history.ok(one, "create", { ...request, path: "/el/d-" }, epoch + 8, { path: "/el/d-2147483647" });
    expect(brokenIn(checkZookeeper(history.events))).toEqual({
      "sequential-nodes": [
        expect.objectContaining({ kind: "repeated-sequence-number", path: "/el/d-2147483647" }),
      ],
    });
  });
});

describe("versions", () => {
  /** Writes to one node, beginning at the given version. */
  function versions(before: number, ...after: readonly number[]): SmallHistory {
    const history = new SmallHistory();
    const node = { czxid: epoch + 1, mzxid: epoch + 1, version: before };
    history.ok(one, "exists", { path: "/v" }, epoch + 1, statAt(epoch + 1, node));
    after.forEach((version, i) => {
      const mzxid = epoch + 2 + i;
      const expected = i === 0 ? before : after[i - 1]!;
      const request = { path: "/v", data: "x", version: expected };
      history.ok(one, "setData", request, mzxid, statAt(epoch + 1, { mzxid, version, dataLength: 1 }));
    });
    return history;
  }

  test("wrap from 2147483647 to -2147483648", () => {
    const atTheTop = versions(2 ** 31 - 2, 2 ** 31 - 1, -(2 ** 31), -(2 ** 31) + 1);
    expect(brokenIn(checkZookeeper(atTheTop.events))).toEqual({});
  });

  const minusOne = { "writes-linearizable": [expect.objectContaining({ kind: "version-minus-one" })] };

  test("skip -1, and nothing else", () => {
    expect(brokenIn(checkZookeeper(versions(-3, -2, 0, 1).events))).toEqual({});
    expect(brokenIn(checkZookeeper(versions(-3, -2, -1, 0, 1).events))).toEqual(minusOne);
    expect(brokenIn(checkZookeeper(versions(-3, -2, 1).events))).not.toEqual({});
    expect(brokenIn(checkZookeeper(versions(-4, -3, -1).events))).not.toEqual({});
  });

  test("of -1 match any other, even if the node has reached -1 by counting", () => {
    const history = versions(-2, -1);
    const request = { path: "/v", data: "y", version: -1 };
    history.ok(
      client(1),
      "setData",
      request,
      epoch + 5,
      statAt(epoch + 1, { mzxid: epoch + 5, dataLength: 1 }),
    );
    const again = statAt(epoch + 1, { mzxid: epoch + 6, version: 1, dataLength: 1 });
    history.ok(one, "setData", request, epoch + 6, again);
    expect(brokenIn(checkZookeeper(history.events))).toEqual(minusOne);
  });

  test("may come from unanswered writes", () => {
    const history = versions(2 ** 31 - 2, 2 ** 31 - 1);
    for (const process of [1, 2])
      history.lost(client(process), "setData", { path: "/v", data: "x", version: -1 });
    const read = statAt(epoch + 1, { mzxid: epoch + 9, version: -(2 ** 31) + 1, dataLength: 1 });
    history.ok(client(3), "getData", { path: "/v" }, epoch + 10, { data: "x", ...read });
    expect(brokenIn(checkZookeeper(history.events))).toEqual({});
  });
});

describe("an initial znode", () => {
  const path = "/v";
  const statWith = (fields: object) => statAt(0, { version: 7, aversion: -2, cversion: 10, ...fields });
  const setAcl = { path, acl: [{ scheme: "world", id: "anyone", permissions: 31 }], version: -1 };

  /** What is broken in a history that states the znode, and begins with a write elsewhere. */
  function brokenAfter(act: (history: SmallHistory) => void): ReturnType<typeof brokenIn> {
    const history = new SmallHistory();
    history.ok(one, "create", { path: "/w", data: "", mode: "persistent" }, epoch + 1, { path: "/w" });
    act(history);
    const fact = { ...initialZnodeDraft({ path, version: 7, aversion: -2, creates: 5 }), time: 0 };
    return brokenIn(checkZookeeper([fact, ...history.events].map((event, index) => ({ ...event, index }))));
  }

  test.each([
    [{}, true],
    [{ version: 0 }, false],
    [{ cversion: 0 }, false],
  ])("has the counters that the history states: %j, %s", (fields, isRight) => {
    const broken = brokenAfter((history) => history.ok(one, "exists", { path }, epoch + 1, statWith(fields)));
    expect(Object.keys(broken)).toEqual(isRight ? [] : ["reads-from-snapshot"]);
  });

  test("may reach the aversion 0 by an unanswered setACL", () => {
    const broken = brokenAfter((history) => {
      history.ok(one, "exists", { path }, epoch + 1, statWith({}));
      history.lost(client(1), "setACL", setAcl);
      history.ok(one, "exists", { path }, epoch + 2, statWith({ aversion: 0 }));
    });
    expect(broken).toEqual({});
  });

  test("may count known writes across -1 between two gaps", () => {
    const broken = brokenAfter((history) => {
      history.ok(one, "exists", { path }, epoch + 3, statWith({}));
      history.ok(one, "setACL", setAcl, epoch + 4, statWith({ aversion: 0 }));
      history.ok(one, "exists", { path }, epoch + 9, statWith({ aversion: 0 }));
    });
    expect(broken).toEqual({});
  });

  test("must not get the aversion -1", () => {
    const broken = brokenAfter((history) =>
      history.ok(one, "setACL", setAcl, epoch + 2, statWith({ aversion: -1 })),
    );
    expect(broken["writes-linearizable"]).toMatchObject([{ kind: "version-minus-one", path }]);
  });
});
