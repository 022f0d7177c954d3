import { describe, expect, test } from "vitest";
import type { Finding, MessageFindingKind } from "../../../model/index.ts";
import { expectDetails, type RowFindings } from "../../testing/details.ts";
import { type ConformanceOptions, checkConformance } from "./check.ts";
import { oneIsOpen, recordOf } from "./testing/records.ts";

interface Rule {
  readonly after: readonly string[];
  readonly breaks: readonly string[];
  readonly passes: readonly string[];
  readonly blame: Finding["blame"];
}

const ensemble = { voters: 3, releases: ["3.9.6"] };

const leader = { all: ["s2"] };
const follower = { all: ["s3"] };
const either = { oneOf: ["s2", "s3"] };

/** The messages on the first connection of s3 to its leader s2, up to the first one of this type. */
function before(type: string): readonly string[] {
  const end = oneIsOpen.findIndex((line) => line.split(" ")[2] === type);
  return oneIsOpen.slice(0, end);
}

/** s3 has logged 1:1, and connects again. */
const left = [...oneIsOpen, "3>2 2.1 close"];
const returned = [...left, "3>2 2.2 FOLLOWERINFO 100000000", "2>3 2.2 LEADERINFO 100000000"];
const waitsForSync = [...returned, "3>2 2.2 ACKEPOCH 100000001 epoch=-1"];

/**
 * `unsynced-ack` needs a record of the disk, too. Its cases are in check.test.ts. The right model cannot
 * break an invariant: see seeded-defects.test.ts.
 */
const rules: Record<Exclude<MessageFindingKind, "unsynced-ack" | "invariant-broken">, Rule> = {
  "conflicting-proposals": {
    after: [...waitsForSync, "2>3 2.2 DIFF 100000001"],
    breaks: ["2>3 2.2 PROPOSAL 100000002 cxid=7"],
    passes: ["2>3 2.2 PROPOSAL 100000002"],
    blame: leader,
  },
  "counted-ack-truncated": {
    after: [
      ...oneIsOpen,
      "3>2 2.1 ACK 100000002",
      ...returned.slice(oneIsOpen.length),
      "3>2 2.2 ACKEPOCH 100000002 epoch=-1",
      "2>3 2.2 TRUNC 100000001",
      "2>3 2.2 PROPOSAL 100000002",
      "2>3 2.2 NEWLEADER 100000000",
      "2>3 2.2 COMMIT 100000002",
      "3>1 1.1 FOLLOWERINFO 100000000",
      "1>3 1.1 LEADERINFO 200000000",
    ],
    breaks: ["3>1 1.1 ACKEPOCH 100000001 epoch=1"],
    passes: ["3>1 1.1 ACKEPOCH 100000002 epoch=1"],
    blame: leader,
  },
  "commit-truncated": {
    after: [
      ...oneIsOpen,
      "3>2 2.1 ACK 100000002",
      "2>3 2.1 COMMIT 100000002",
      ...returned.slice(oneIsOpen.length),
      "3>2 2.2 ACKEPOCH 100000002 epoch=-1",
      "2>3 2.2 TRUNC 100000001",
      "3>1 1.1 FOLLOWERINFO 100000000",
      "1>3 1.1 LEADERINFO 200000000",
    ],
    breaks: ["3>1 1.1 ACKEPOCH 100000001 epoch=1"],
    passes: ["3>1 1.1 ACKEPOCH 100000002 epoch=1"],
    blame: leader,
  },
  "handshake-out-of-order": {
    after: oneIsOpen,
    breaks: ["2>3 2.1 TRUNC 100000001"],
    passes: [],
    blame: leader,
  },
  "wrong-sync-mode": {
    after: waitsForSync,
    breaks: ["2>3 2.2 SNAP 100000001", "2>3 2.2 PROPOSAL 100000002", "2>3 2.2 NEWLEADER 100000000"],
    passes: ["2>3 2.2 DIFF 100000001", "2>3 2.2 PROPOSAL 100000002", "2>3 2.2 NEWLEADER 100000000"],
    blame: leader,
  },
  "wrong-current-epoch": {
    after: returned,
    breaks: ["3>2 2.2 ACKEPOCH 100000001 epoch=1"],
    passes: ["3>2 2.2 ACKEPOCH 100000001 epoch=-1"],
    blame: follower,
  },
  "accepted-epoch-forgotten": {
    after: left,
    breaks: ["3>2 2.2 FOLLOWERINFO 0", "2>3 2.2 LEADERINFO 100000000"],
    passes: ["3>2 2.2 FOLLOWERINFO 100000000", "2>3 2.2 LEADERINFO 100000000"],
    blame: follower,
  },
  "accepted-epoch-invented": {
    after: [],
    breaks: ["3>2 2.1 FOLLOWERINFO 100000000", "2>3 2.1 LEADERINFO 200000000"],
    passes: ["3>2 2.1 FOLLOWERINFO 0", "2>3 2.1 LEADERINFO 100000000"],
    blame: follower,
  },
  "observer-in-quorum": {
    after: ["4>2 2.4 OBSERVERINFO 0"],
    breaks: ["2>4 2.4 LEADERINFO 100000000"],
    passes: ["3>2 2.1 FOLLOWERINFO 0", "2>4 2.4 LEADERINFO 100000000"],
    blame: leader,
  },
  "malformed-epoch": {
    after: before("NEWLEADER"),
    breaks: ["2>3 2.1 NEWLEADER 100000001"],
    passes: ["2>3 2.1 NEWLEADER 100000000"],
    blame: leader,
  },
  "wrong-new-epoch": {
    after: before("LEADERINFO"),
    breaks: ["2>3 2.1 LEADERINFO 200000000"],
    passes: ["2>3 2.1 LEADERINFO 100000000"],
    blame: leader,
  },
  "history-changed": {
    after: returned,
    breaks: ["3>2 2.2 ACKEPOCH 0 epoch=-1"],
    passes: ["3>2 2.2 ACKEPOCH 100000001 epoch=-1"],
    blame: follower,
  },
  "sync-omits-transactions": {
    after: [...waitsForSync, "2>3 2.2 DIFF 100000001"],
    breaks: ["2>3 2.2 NEWLEADER 100000000"],
    passes: ["2>3 2.2 PROPOSAL 100000002", "2>3 2.2 NEWLEADER 100000000"],
    blame: either,
  },
  "sync-keeps-transactions": {
    after: before("NEWLEADER"),
    breaks: ["2>3 2.1 PROPOSAL 1", "2>3 2.1 NEWLEADER 100000000"],
    passes: ["2>3 2.1 NEWLEADER 100000000"],
    blame: either,
  },
  "wrong-leader-epoch": {
    after: before("NEWLEADER"),
    breaks: ["2>3 2.1 NEWLEADER 200000000"],
    passes: ["2>3 2.1 NEWLEADER 100000000"],
    blame: leader,
  },
  "newleader-before-sync": {
    after: before("DIFF"),
    breaks: ["2>3 2.1 NEWLEADER 100000000"],
    passes: ["2>3 2.1 DIFF 0", "2>3 2.1 NEWLEADER 100000000"],
    blame: leader,
  },
  "phase-without-quorum": {
    after: before("ACK"),
    breaks: ["2>3 2.1 UPTODATE ffffffffffffffff"],
    passes: ["3>2 2.1 ACK 100000000", "2>3 2.1 UPTODATE ffffffffffffffff"],
    blame: leader,
  },
  "ack-before-newleader": {
    after: [
      ...waitsForSync,
      "2>3 2.2 DIFF 100000001",
      "2>3 2.2 PROPOSAL 100000002",
      "2>3 2.2 NEWLEADER 100000000",
    ],
    breaks: ["3>2 2.2 ACK 100000002"],
    passes: ["3>2 2.2 ACK 100000000", "3>2 2.2 ACK 100000002"],
    blame: follower,
  },
  "ack-before-uptodate": {
    after: before("UPTODATE"),
    breaks: ["3>2 2.1 ACK 100000000"],
    passes: ["2>3 2.1 UPTODATE ffffffffffffffff", "3>2 2.1 ACK 100000000"],
    blame: follower,
  },
  "ack-out-of-order": {
    after: [...oneIsOpen, "2>3 2.1 PROPOSAL 100000003"],
    breaks: ["3>2 2.1 ACK 100000003"],
    passes: ["3>2 2.1 ACK 100000002"],
    blame: follower,
  },
  "commit-out-of-order": {
    after: [...oneIsOpen, "2>3 2.1 PROPOSAL 100000003", "3>2 2.1 ACK 100000002", "3>2 2.1 ACK 100000003"],
    breaks: ["2>3 2.1 COMMIT 100000003"],
    passes: ["2>3 2.1 COMMIT 100000002"],
    blame: leader,
  },
  "commit-without-quorum": {
    after: oneIsOpen,
    breaks: ["2>3 2.1 COMMIT 100000002"],
    passes: ["3>2 2.1 ACK 100000002", "2>3 2.1 COMMIT 100000002"],
    blame: leader,
  },
  "impossible-message": {
    after: before("ACK"),
    breaks: ["2>3 2.1 PROPOSAL 100000001"],
    passes: ["3>2 2.1 ACK 100000000", "2>3 2.1 PROPOSAL 100000001"],
    blame: leader,
  },
};

function testRule(kind: string, { after, breaks, passes, blame }: Rule, options: ConformanceOptions): void {
  test("is the only finding of its record", () => {
    const verdict = checkConformance(recordOf([...after, ...breaks]), options);
    expect(verdict).toMatchObject({ verdict: "violated", findings: [{ kind, blame }] });
  });

  test("has a neighbour that passes", () => {
    expect(checkConformance(recordOf([...after, ...passes]), options).verdict).toBe("holds");
  });
}

describe.each(Object.entries(rules))("%s", (kind, rule) => testRule(kind, rule, ensemble));

describe.each(["ack-out-of-order", "commit-out-of-order", "commit-without-quorum"] as const)(
  "%s, by the rules of the broadcast alone",
  (kind) => testRule(kind, rules[kind], { voters: 3, end: { timeMs: 0, reason: "s4 joined" } }),
);

test("a finding has the time and the zxid of its message", () => {
  const { findings } = checkConformance(recordOf([...oneIsOpen, "2>3 2.1 COMMIT 100000002"]), { voters: 3 });
  expect(findings).toMatchObject([{ timeNs: oneIsOpen.length * 1e6, zxid: 0x1_0000_0002 }]);
});

test("the findings of all rows have their details", async () => {
  const rows = Object.entries(rules).map(([kind, { after, breaks }]): RowFindings => [
    kind,
    checkConformance(recordOf([...after, ...breaks]), ensemble).findings!,
  ]);
  await expectDetails("rules", rows);
});

const newcomer = [
  ...oneIsOpen,
  "1>2 2.2 FOLLOWERINFO 0 server=1",
  "2>1 2.2 LEADERINFO 100000000",
  "1>2 2.2 ACKEPOCH 0 epoch=0",
  "2>1 2.2 DIFF 100000001",
  "2>1 2.2 PROPOSAL 100000001",
];
const newLeader = "2>1 2.2 NEWLEADER 100000000";
const committed = [...oneIsOpen.slice(0, -1), "3>2 2.1 close"];
const nextEpoch = [
  "3>2 2.3 FOLLOWERINFO 100000000",
  "2>3 2.3 LEADERINFO 200000000",
  "3>2 2.3 ACKEPOCH 100000001 epoch=1",
];
const [observer, oldEpoch] = ["4>2 2.2 OBSERVERINFO 0", "2>4 2.2 LEADERINFO 100000000"] as const;

test.for<readonly [string, MessageFindingKind, breaks: readonly string[], passes: readonly string[]]>([
  [
    "a proposal without a greeting",
    "handshake-out-of-order",
    [...oneIsOpen, "2>1 2.2 PROPOSAL 100000002"],
    oneIsOpen,
  ],
  [
    "a synchronization without its COMMIT",
    "sync-omits-transactions",
    [...newcomer, "2>1 2.2 PROPOSAL 100000002", newLeader],
    [...newcomer, "2>1 2.2 COMMIT 100000001", "2>1 2.2 PROPOSAL 100000002", newLeader],
  ],
  [
    "an old epoch for an observer",
    "wrong-leader-epoch",
    [...committed, ...nextEpoch, observer, oldEpoch],
    [...committed, observer, ...nextEpoch, oldEpoch],
  ],
  [
    "an unfinished TRUNC of a whole epoch",
    "sync-omits-transactions",
    [...committed, ...nextEpoch, "2>3 2.3 TRUNC 0"],
    [...committed, ...nextEpoch, "2>3 2.3 DIFF 100000001"],
  ],
])("%s is %s", ([, kind, breaks, passes]) => {
  expect(checkConformance(recordOf(breaks), { voters: 3 }).findings?.[0]?.kind).toBe(kind);
  expect(checkConformance(recordOf(passes), { voters: 3 }).findings?.[0]?.kind).toBeUndefined();
});
