import { expect, test } from "vitest";
import type { Tolerance } from "../../verdicts/tolerances/index.ts";
import { type ConformanceOptions, checkConformance } from "./check.ts";
import { recordOf } from "./testing/records.ts";

/** Messages between a learner and the leader that `link` names, such as "PROPOSAL 1:1, ACK 1:1, close". */
function on(learner: number, link: string, messages: string): readonly string[] {
  const [leader] = link.split(".");
  return messages.split(", ").map((message) => {
    const who = /^(?:ACK|FOLLOWERINFO|OBSERVERINFO|close)/.test(message)
      ? `${learner}>${leader}`
      : `${leader}>${learner}`;
    const inHex = message.replace(/:(\d+)/, (_, counter: string) => counter.padStart(8, "0"));
    return `${who} ${link} ${inHex}`;
  });
}

const serves = (epoch: number): string =>
  `NEWLEADER ${epoch}:0, ACK ${epoch}:0, UPTODATE ffffffffffffffff, ACK ${epoch}:0`;
const writes = (zxid: string): string => `PROPOSAL ${zxid}, ACK ${zxid}, COMMIT ${zxid}`;
const joinsEmpty = (epoch: number): string =>
  `FOLLOWERINFO 0, LEADERINFO ${epoch}:0, ACKEPOCH 0 epoch=0, DIFF 0, ${serves(epoch)}`;
const joinsSecond = (diff = "1:1"): string =>
  `FOLLOWERINFO 1:0, LEADERINFO 2:0, ACKEPOCH 1:1 epoch=1, DIFF ${diff}, ${serves(2)}`;

/** s2 leads epoch 1, and has committed 1:1. */
const firstEpoch = `${joinsEmpty(1)}, ${writes("1:1")}`;
const oneFollows = on(3, "2.3", firstEpoch);
const bothFollow = firstEpoch.split(", ").flatMap((each) => [...on(1, "2.2", each), ...on(3, "2.3", each)]);

const right = {
  "only an observer tells the next leader of an epoch": [
    on(3, "2.1", "FOLLOWERINFO 0, close"),
    on(4, "2.2", "OBSERVERINFO 0, LEADERINFO 1:0, ACKEPOCH 0 epoch=0, close"),
    on(4, "3.1", "OBSERVERINFO 1:0"),
    on(1, "3.2", joinsEmpty(2)),
  ],
  "a greeting arrives when its sender follows somebody else": [
    on(1, "3.1", joinsEmpty(1)),
    on(1, "2.1", "FOLLOWERINFO 0, LEADERINFO 1:0, close"),
    on(1, "3.1", writes("1:1")),
  ],
  "a greeting arrives on an older connection to the same leader": [
    bothFollow,
    on(1, "2.1", "FOLLOWERINFO 0, LEADERINFO 1:0, close"),
    on(1, "2.2", writes("1:2")),
  ],
  "nobody answers a late greeting": [
    oneFollows,
    on(3, "1.1", "FOLLOWERINFO 0, close"),
    on(3, "2.3", writes("1:2")),
    on(1, "2.4", "FOLLOWERINFO 1:0"),
  ],
  "two leaders choose the same epoch": [
    on(3, "2.1", "FOLLOWERINFO 0, close"),
    on(3, "1.1", "FOLLOWERINFO 0, LEADERINFO 1:0, ACKEPOCH 0 epoch=0, close"),
    on(3, "2.2", "FOLLOWERINFO 1:0, LEADERINFO 1:0"),
  ],
  "an ACK arrives after its sender has connected again": [
    oneFollows,
    on(3, "2.3", "PROPOSAL 1:2"),
    on(3, "2.4", "FOLLOWERINFO 1:0, LEADERINFO 1:0"),
    on(3, "2.3", "ACK 1:2, COMMIT 1:2"),
    on(3, "2.4", `ACKEPOCH 1:2 epoch=-1, DIFF 1:2, ${serves(1)}`),
  ],
  "the leader commits while no follower is connected": [
    oneFollows,
    on(3, "2.3", "PROPOSAL 1:2, ACK 1:2, close"),
    on(3, "2.4", `FOLLOWERINFO 1:0, LEADERINFO 1:0, ACKEPOCH 1:2 epoch=-1, DIFF 1:2, ${serves(1)}`),
  ],
};

const wrong = {
  "a former leader commits while it follows": [
    bothFollow,
    on(3, "2.3", "close"),
    on(2, "3.1", joinsSecond()),
    on(1, "2.2", "PROPOSAL 1:2, COMMIT 1:2"),
  ],
  "a follower acknowledges in an epoch that it has left": [
    bothFollow,
    on(1, "3.1", joinsSecond()),
    on(1, "2.2", "PROPOSAL 1:2, ACK 1:2"),
  ],
  "a leader proposes a committed transaction again": [
    oneFollows,
    on(3, "2.3", `${writes("1:2")}, ${writes("1:1")}`),
  ],
  "a leader proposes in an earlier epoch": [
    oneFollows,
    on(3, "2.3", "close"),
    on(3, "2.4", `${joinsSecond()}, ${writes("2:1")}, ${writes("1:77")}`),
  ],
  "DIFF names a transaction that nobody has": [
    oneFollows,
    on(3, "2.3", "close"),
    on(3, "2.4", joinsSecond("1:99")),
  ],
};

const ensemble = { voters: 3, releases: ["3.9.6"] };

test.each(Object.entries(right))("no false alarm if %s", (_, parts) => {
  expect(checkConformance(recordOf(parts.flat()), ensemble).findings ?? []).toEqual([]);
});

test.each(Object.entries(wrong))("it is a violation if %s", (_, parts) => {
  expect(checkConformance(recordOf(parts.flat()), ensemble).verdict).toBe("violated");
});

const greets = "FOLLOWERINFO 0, LEADERINFO 1:0, ACKEPOCH 0 epoch=0";
const returnsWith = (zxid: string): string => `FOLLOWERINFO 1:0, LEADERINFO 1:0, ACKEPOCH ${zxid} epoch=-1`;
const catchesUp = `${greets}, DIFF 1:1, PROPOSAL 1:1, COMMIT 1:1`;

/** s1 has 1:1, misses this many transactions, and gets a snapshot. */
function snapAfter(missed: string): readonly (readonly string[])[] {
  const zxids = Array.from({ length: Number(missed) }, (_, at) => (2 ** 32 + 2 + at).toString(16));
  return [
    bothFollow,
    on(1, "2.2", "close"),
    on(3, "2.3", zxids.map(writes).join(", ")),
    on(1, "2.4", `${returnsWith("1:1")}, SNAP ${zxids.at(-1)}, NEWLEADER 1:0`),
  ];
}

type Bound = readonly [
  Tolerance,
  inside: string,
  outside: string,
  record: (side: string) => readonly (readonly string[])[],
  options?: ConformanceOptions,
];

test.for<Bound>([
  ["SNAPs in place of a DIFF", "490", "489", snapAfter],
  [
    "late greetings",
    "close",
    "ACKEPOCH 0 epoch=0",
    (next) => [
      on(1, "3.1", joinsEmpty(1)),
      on(1, "2.1", `FOLLOWERINFO 0, LEADERINFO 1:0, ${next}`),
      on(1, "3.1", writes("1:1")),
    ],
  ],
  [
    "rewritten proposals",
    "op=14",
    "op=5",
    (op) => [
      oneFollows,
      on(3, "2.3", `PROPOSAL 1:2 ${op} checksum=1`),
      on(1, "2.4", `${catchesUp}, PROPOSAL 1:2 ${op} checksum=2`),
    ],
  ],
  [
    "repeated proposals",
    "PROPOSAL 1:2",
    "PROPOSAL 1:1",
    (again) => [oneFollows, on(1, "2.4", `${catchesUp}, PROPOSAL 1:2, ${again}`)],
  ],
  [
    "repeated proposals",
    "PROPOSAL 1:1",
    "PROPOSAL 1:2",
    (again) => [oneFollows, on(1, "2.4", `${greets}, SNAP 1:1, ${serves(1)}, PROPOSAL 1:2, ${again}`)],
  ],
  [
    "first ACKs that skip proposals",
    "ACK 1:2",
    "ACK 1:3",
    (ack) => [oneFollows, on(1, "2.4", `${catchesUp}, ${serves(1)}, PROPOSAL 1:2, PROPOSAL 1:3, ${ack}`)],
    { voters: 3 },
  ],
  [
    "truncations within a term",
    "1:2",
    "1:1",
    (kept) => [
      oneFollows,
      on(3, "2.3", `${writes("1:2")}, close`),
      on(3, "2.4", `${returnsWith("1:2")}, TRUNC 1:1, close`),
      on(3, "2.5", returnsWith(kept)),
    ],
  ],
  [
    "commits by a smaller quorum",
    "op=16",
    "op=5",
    (op) => [on(3, "2.3", `${joinsEmpty(1)}, PROPOSAL 1:1 ${op}, ACK 1:1, COMMIT 1:1`)],
    { voters: 4, end: { timeMs: 0, reason: "s4 left" } },
  ],
])("%s are tolerated with %s, but not with %s", ([name, inside, outside, record, options = ensemble]) => {
  const verdictWith = (side: string) => checkConformance(recordOf(record(side).flat()), options);
  expect(verdictWith(inside)).toMatchObject({ verdict: "holds", tolerated: { [name]: 1 } });
  expect(verdictWith(outside).verdict).toBe("violated");
});
