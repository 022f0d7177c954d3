import { describe, expect, test } from "vitest";
import type { ServerDisk } from "../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { disk, record, snapshot, zxidOf } from "./testing/server-disks.ts";
import { violatedChecks, outcomeOf, detailOf, three, at } from "./testing/judged-disks.ts";

describe("what is legal", () => {
  test.each<[string, ServerDisk[]]>([
    ["a server that is behind", three([at(11), at(12)], [at(11), at(12)], [at(11)])],
    [
      "a tail that only a server of an older epoch has",
      three([at(11), at(21)], [at(11), at(21)], [at(11), at(12), at(13)]),
    ],
    [
      "a gap that a snapshot covers",
      [
        disk("a", [at(11), at(12), at(13)]),
        disk("b", [at(11), at(12), at(13)]),
        disk("c", [at(11), at(13)], { snapshots: [0, zxidOf(1, 2)] }),
      ],
    ],
    [
      "a divergent record that a snapshot took the place of",
      [
        disk("a", [at(11), at(21)]),
        disk("b", [at(11), at(21)]),
        disk("c", [at(11), at(12), at(21)], { snapshots: [0, zxidOf(2, 0)] }),
      ],
    ],
    [
      "other content that a snapshot took the place of",
      [
        disk("a", [at(11), at(12), at(13)]),
        disk("b", [at(11), at(12), at(13)]),
        disk("c", [at(11, "other"), at(13)], { snapshots: [0, zxidOf(1, 2)] }),
      ],
    ],
    ["a record written twice alike", three([at(11), at(12)], [at(11), at(12), at(12)], [at(11), at(12)])],
    [
      "logs that begin late, as their names say, without a snapshot",
      ["a", "b", "c"].map((name) => disk(name, [at(15), at(16)], { snapshots: [] })),
    ],
    [
      "a torn tail",
      [
        disk("a", [at(11)], { end: { kind: "torn", offset: 60, reason: "cut" } }),
        disk("b", [at(11), at(12)]),
        disk("c", [at(11), at(12)]),
      ],
    ],
  ])("%s", (_, disks) => {
    expect(violatedChecks(disks)).toEqual([]);
  });

  test("is reported as a warning if users should know about it", () => {
    expect(detailOf("zxid-order", three([at(11), at(11)], [at(11)]))).toMatch(
      /warning: s1 logged 1:1 twice, with the same content/,
    );
    const torn = disk("s1", [at(11)], { end: { kind: "torn", offset: 60, reason: "cut" } });
    expect(detailOf("logs-readable", [torn])).toMatch(
      /warning: s1: log.100000001 ends in a torn record at byte 60/,
    );
  });
});

describe("a gap in a log", () => {
  const whole = [at(11), at(12), at(13), at(14), at(21)];
  const holed = [at(11), at(14), at(21)];
  const ensemble = (third: ServerDisk): ServerDisk[] => [disk("a", whole), disk("b", whole), third];

  test("is legal only if it contains a snapshot at or after the missing transactions", () => {
    const missing = (...snapshots: number[]): string[] =>
      violatedChecks(ensemble(disk("c", holed, { snapshots: snapshots.map((each) => zxidOf(1, each)) })));
    expect(missing(3)).toEqual([]);
    expect(missing(2)).toContain("nothing-missing");
    expect(missing(1)).toContain("nothing-missing");
    expect(missing(4)).toContain("nothing-missing");
  });

  test("is one finding, however many transactions are missing", () => {
    const later = disk("c", holed, { snapshots: [0, zxidOf(2, 1)] });
    expect(detailOf("nothing-missing", ensemble(later))).toMatch(
      /^c lacks 1:2 to 1:3, which a and b logged, a quorum; the first of these 2 is setData/,
    );
  });

  test("proves nothing if older snapshots may have been deleted", () => {
    const snapshots = [zxidOf(1, 4), zxidOf(1, 5), zxidOf(2, 0)];
    expect(violatedChecks(ensemble(disk("c", holed, { snapshots })))).toEqual([]);
    expect(violatedChecks(ensemble(disk("c", holed, { snapshots: [0, ...snapshots] })))).toEqual([
      "nothing-missing",
    ]);
  });

  test("leaves old records doubtful if the snapshot that replaced them may have been deleted", () => {
    const snapshots = [zxidOf(3, 3), zxidOf(4, 2), zxidOf(5, 1)];
    const log = [at(31), at(32), at(33), at(41), at(42), at(51)];
    const third = disk("c", [at(21), ...log.slice(2)], { snapshots });
    expect(violatedChecks([disk("a", [at(11), ...log]), disk("b", [at(11), ...log]), third])).toEqual([]);
  });

  test("is undecided if a file could not be read, or the snapshots were not given", () => {
    const [first, second] = [disk("c", [at(11)]), disk("c", [at(14), at(21)])].map(({ logs }) => logs[0]!);
    const end = { kind: "unread", offset: 0, reason: "EACCES" } as const;
    const unread = { ...first!, firstZxid: zxidOf(1, 2), records: [], end };
    const third = { ...disk("c", []), logs: [first!, unread, second!] };
    expect(outcomeOf(ensemble(third))).toBe("unknown");
    expect(detailOf("nothing-missing", ensemble(third))).toMatch(
      /^c lacks 1:2 to 1:3, .*may be in a log file that could not be read/,
    );
    const logOnly = disk("c", [at(11), at(21)], { snapshots: [] });
    expect(detailOf("nothing-missing", ensemble(logOnly))).toMatch(/may be in a snapshot that was not given/);
  });
});

describe("the set of voters", () => {
  const text = (...servers: string[]): string =>
    servers.map((role, index) => `server.${index + 1}=host:2888:3888:${role};2181`).join("\n");
  const detail = (disks: readonly ServerDisk[], voters?: readonly string[]): string =>
    checkTransactionLogs(disks, voters === undefined ? {} : { voters }).find(
      ({ name }) => name === "nothing-missing",
    )?.detail ?? "";
  const logs = [at(11), at(12)];
  const numbered = (count: number, configuration?: string): ServerDisk[] =>
    Array.from({ length: count }, (_, index) => ({
      ...disk(`s${index + 1}`, logs),
      id: index + 1,
      ...(configuration === undefined ? {} : { configurations: [configuration] }),
    }));

  test("comes from the configuration, wherever that is stored", () => {
    expect(detail(numbered(5))).toMatch(/a quorum \(3 of 5\)/);
    const configuration = text("participant", "participant", "participant", "observer", "observer");
    expect(detail(numbered(5, configuration))).toMatch(/a quorum \(2 of 3\)/);
    expect(detail(numbered(5, `${configuration}\nweight.3=0`))).toMatch(/a quorum \(2 of 2\)/);
    const [first, ...others] = numbered(5);
    const inSnapshot = { ...snapshot(0), configuration };
    expect(detail([{ ...first!, snapshots: [inSnapshot] }, ...others])).toMatch(/a quorum \(2 of 3\)/);
    const body = {
      type: "reconfig",
      path: "/zookeeper/config",
      data: `${configuration}\nversion=100000003`,
      version: -1,
    } as const;
    const changed = numbered(5, text(...Array.from({ length: 5 }, () => "participant")));
    const log = disk("s5", [...logs, record(zxidOf(1, 3), { body })]);
    expect(detail([...changed.slice(0, 4), { ...log, id: 5 }])).toMatch(/a quorum \(2 of 3\)/);
  });

  test("excludes a spare server that never joined, which has neither epochs nor transactions", () => {
    const spare = disk("s4", []);
    expect(detail([...numbered(3), spare])).toMatch(/a quorum \(2 of 3\)/);
    const own = {
      ...spare,
      id: 4,
      configurations: [text("participant", "participant", "participant", "participant")],
    };
    expect(detail([...numbered(3, text("participant", "participant", "participant")), own])).toMatch(
      /a quorum \(2 of 3\)/,
    );
  });

  test("can be given by the caller", () => {
    expect(detail(numbered(5), ["s1", "s2", "s3"])).toMatch(/a quorum \(2 of 3\)/);
  });

  test("counts servers whose disks were not given", () => {
    const five = text(...Array.from({ length: 5 }, () => "participant"));
    const [one, two, three] = numbered(3, five);
    const disks = [
      one!,
      { ...two!, logs: disk("s2", [at(11)]).logs },
      { ...three!, logs: disk("s3", [at(11), at(21)]).logs },
    ];
    // It is unknown whether 1:2 was committed: two more servers may have had it.
    expect(violatedChecks(disks)).toEqual([]);
  });
});
