import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { blamedServers } from "../../../model/index.ts";
import { worst } from "../../verdicts/verdict.ts";
import { checkTransactionLogs } from "./check.ts";
import { disk, zxidOf } from "./testing/server-disks.ts";
import { slowTwin } from "./testing/slow-twin.ts";
import { violatedChecks, outcomeOf, at, ensembles } from "./testing/checked-disks.ts";

describe("checkTransactionLogs", () => {
  test("finds nothing on the disks of ensembles that follow Zab", async () => {
    await fc.assert(
      fc.property(ensembles, (ensemble) => {
        const broken = checkTransactionLogs(ensemble.disks()).filter(({ verdict }) => verdict === "violated");
        expect(broken.map(({ detail }) => detail)).toEqual([]);
      }),
      { numRuns: sized(150, 1500) },
    );
  });

  test("agrees with its slow twin on disks that no ensemble would leave", async () => {
    const zxids = fc.tuple(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 0, max: 4 }));
    const server = fc.record({
      records: fc.array(fc.record({ zxid: zxids, data: fc.constantFrom("x", "x", "x", "y") }), {
        maxLength: 8,
      }),
      sorted: fc.boolean(),
      snapshots: fc.array(zxids, { maxLength: 2 }),
    });
    await fc.assert(
      fc.property(fc.array(server, { minLength: 1, maxLength: 5 }), (servers) => {
        const disks = servers.map(({ records, sorted, snapshots }, index) => {
          const log = records.map(({ zxid: [epoch, counter], data }) => at(epoch * 10 + counter, data));
          if (sorted) log.sort((a, b) => a.transaction.header.zxid - b.transaction.header.zxid);
          return disk(`s${index + 1}`, log, {
            snapshots: snapshots.map(([epoch, counter]) => zxidOf(epoch, counter)),
            currentEpoch: 3,
            acceptedEpoch: 3,
          });
        });
        const logged = disks.flatMap(({ logs }) =>
          logs.flatMap(({ records }) => records.map(({ transaction }) => transaction.header.zxid)),
        );
        const found = checkTransactionLogs(disks, { voters: disks.map(({ name }) => name) }).flatMap(
          ({ name, findings = [] }) =>
            name === "digests"
              ? []
              : findings
                  .filter(({ severity }) => severity === "violation")
                  .flatMap(({ blame, zxid, lastZxid = zxid }) =>
                    zxidsBetween(zxid!, lastZxid!, logged).map(
                      (each) => `${name} ${blamedServers(blame).join()} ${each}`,
                    ),
                  ),
        );
        expect([...new Set(found)].sort()).toEqual(slowTwin(disks));
      }),
      { numRuns: sized(300, 3000) },
    );
  });

  test("leaves a single server undecided", () => {
    const single = [disk("s1", [at(11), at(12)])];
    const alone = checkTransactionLogs(single);
    expect(outcomeOf(single)).toBe("unknown");
    expect(alone.find(({ name }) => name === "same-transaction")?.vacuous).toBe(true);
    const others = [disk("s1", [at(11)]), disk("s2", []), disk("s3", [])];
    expect(outcomeOf(others)).toBe("unknown");
    const empty = checkTransactionLogs([disk("s1", []), disk("s2", [])]);
    expect(empty[0]).toMatchObject({ name: "logs-readable", verdict: "unknown" });
  });

  test("finds violations in a single server that need no comparison", () => {
    expect(violatedChecks([disk("s1", [at(12), at(11)])])).toEqual(["zxid-order"]);
    expect(violatedChecks([disk("s1", [at(11), at(13)])])).toEqual(["nothing-missing"]);
    expect(violatedChecks([disk("s1", [at(21)], { currentEpoch: 1 })])).toEqual(["epochs"]);
  });

  test("takes a standalone server for a whole ensemble", () => {
    const standalone = [disk("s1", [at(1), at(2)])];
    expect(outcomeOf(standalone)).toBe("holds");
    expect(worst(checkTransactionLogs(standalone, { history: [] }).map(({ verdict }) => verdict))).toBe(
      "holds",
    );
  });
});

/**
 * The transactions that a finding is about: those that somebody logged, or a part of an epoch that nobody
 * did.
 */
function zxidsBetween(from: number, to: number, logged: readonly number[]): number[] {
  if (logged.includes(from)) return logged.filter((zxid) => from <= zxid && zxid <= to);
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}
