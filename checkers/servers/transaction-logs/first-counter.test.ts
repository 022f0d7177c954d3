import { describe, expect, test } from "vitest";
import { type ServerDisk, initialTree, makeZxid, parseZxid } from "../../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { committedLog } from "./committed.ts";
import { disk, record } from "./testing/server-disks.ts";

function disksWith(log: string, fields: Partial<ServerDisk>): ServerDisk[] {
  const records = log.split(" ").map((zxid) => record(parseZxid(zxid)));
  return ["s1", "s2", "s3"].map((name) => ({ ...disk(name, records), ...fields }));
}

describe("an epoch begins with the servers' first counter", () => {
  test.each<[firstCounter: number, log: string, hole: string | undefined]>([
    [1, "1:1 1:2 2:1", undefined],
    [1, "1:1 1:2 2:2", "2:1 2:1"],
    [1, "1:1 1:2 2:4294967001", "2:1 2:4294967000"],
    [4_294_967_001, "1:4294967001 1:4294967002 2:4294967001", undefined],
    [4_294_967_001, "1:4294967002 2:4294967001", "1:4294967001 1:4294967001"],
    [4_294_967_001, "1:4294967001 2:4294967003", "2:4294967001 2:4294967002"],
    [2 ** 31 - 1, "1:2147483647 1:2147483648 2:2147483647", undefined],
    [2 ** 31 - 1, "1:2147483647 1:2147483649", "1:2147483648 1:2147483648"],
    // A standalone server ignores the setting.
    [4_294_967_001, "0:1 0:2", undefined],
    [4_294_967_001, "0:1 0:3", "0:2 0:2"],
  ])("from %i, the log %s has the hole %s", (firstCounter, log, hole) => {
    const verdicts = checkTransactionLogs(disksWith(log, { firstCounter }));
    const [finding] = verdicts.find(({ name }) => name === "nothing-missing")!.findings ?? [];
    expect(finding && [finding.zxid, finding.lastZxid ?? finding.zxid]).toEqual(
      hole?.split(" ").map(parseZxid),
    );
  });

  test("so the committed log reaches back across epochs, to the initial znodes", () => {
    const initialZnodes = [{ path: "/a", version: -2, aversion: 0, creates: 0 }];
    const log = committedLog(disksWith("1:501 1:502 2:501", { firstCounter: 501, initialZnodes }));
    expect(log.transactions[0]?.header.zxid).toBe(makeZxid(1, 501));
    expect(log.tree?.key()).toBe(initialTree(initialZnodes).key());
  });
});
