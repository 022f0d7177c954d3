import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseMessageLine, type MessageEvent, readMessages } from "../../../model/index.ts";
import { checkConformance } from "./check.ts";
import { Hindsight } from "./hindsight.ts";
import { checkSyncedAcks } from "./synced-acks.ts";
import { oneIsOpen, recordOf } from "./testing/records.ts";
import { validateMessages } from "./validation.ts";

/**
 * What three servers of 3.9.5 sent each other while single ones were killed three times; pings and requests
 * left out.
 */
const recorded: readonly MessageEvent[] = readFileSync(
  new URL("testing/three-kills.log", import.meta.url),
  "utf8",
)
  .split("\n")
  .filter((line) => line !== "")
  .map(parseMessageLine)
  .toSorted((one, other) => one.timeMs - other.timeMs);

function indexOf(matches: (event: MessageEvent, at: number) => boolean): number {
  const at = recorded.findIndex(matches);
  expect(at).not.toBe(-1);
  return at;
}

/** Votes and the messages about sessions are not checked. */
function protocolMessagesIn(events: readonly MessageEvent[]): number {
  const others = [undefined, "GREETING", "NOTIFICATION", "REVALIDATE", "SYNC"];
  return events.filter(({ type }) => !others.includes(type)).length;
}

function kindAfter(edit: (event: MessageEvent) => MessageEvent["details"]): string | undefined {
  const edited = recorded.map((event) => ({ ...event, details: { ...event.details, ...edit(event) } }));
  return checkConformance(edited, { voters: 3 }).findings?.[0]?.kind;
}

it.each(["session", "cxid", "op", "checksum"])("rejects proposals to s1 with another %s", (field) => {
  const kind = kindAfter(({ type, to }) => (type === "PROPOSAL" && to === 1 ? { [field]: "77" } : {}));
  expect(kind).toBe("conflicting-proposals");
});

it("rejects followers that all name epoch 99 in ACKEPOCH", () => {
  expect(kindAfter(({ type }) => (type === "ACKEPOCH" ? { epoch: "99" } : {}))).toBe("wrong-current-epoch");
});

it("rejects a proposal with an absurd counter without proposing up to it", () => {
  const record = recordOf([...oneIsOpen, "2>3 2.1 PROPOSAL 1ffffffff"]);
  expect(validateMessages(record, 3).deviation?.wrong.kind).toBe("impossible-message");
});

it("explains a run on healthy servers to its end", () => {
  const verdict = checkConformance(recorded, { voters: 3 });
  expect(verdict).toMatchObject({ verdict: "holds", name: "follows-zab" });
  expect(verdict.counts?.["steps"]).toBeGreaterThan(500);
});

it("reports which transaction a synchronization leaves out", () => {
  const end = indexOf(
    ({ type, link }, at) =>
      type === "NEWLEADER" &&
      recorded.slice(0, at).some((before) => before.link === link && before.type === "PROPOSAL"),
  );
  const lost = indexOf(({ type, link }) => type === "PROPOSAL" && link === recorded[end]!.link);
  const { link, zxid } = recorded[lost]!;
  const hole = recorded.filter((event) => event.link !== link || event.zxid !== zxid || event.type === "ACK");
  const verdict = checkConformance(hole, { voters: 3 });
  expect(verdict.verdict).toBe("violated");
  expect(verdict.findings?.[0]?.kind).toBe("sync-omits-transactions");
  const shown = verdict.messages!;
  expect(shown.find(({ isUnexplained }) => isUnexplained)?.text).toMatch(/^NEWLEADER \d+:0$/);
  expect(shown.map(({ time }) => time)).toEqual(shown.map(({ time }) => time).toSorted((a, b) => a - b));
});

it("rejects a server that reports a history other than its own", () => {
  const at = indexOf(({ type, zxid }) => type === "ACKEPOCH" && zxid !== "0");
  const event = recorded[at]!;
  const zxid = (BigInt(`0x${event.zxid}`) - 1n).toString(16);
  const { deviation } = validateMessages(recorded.with(at, { ...event, zxid }), 3);
  expect(deviation?.server).toBe(event.from);
  expect(deviation?.wrong.kind).toBe("history-changed");
});

it("rejects a commit before a quorum has acknowledged", () => {
  const { zxid } = recorded.filter(({ type }) => type === "PROPOSAL")[20]!;
  const without = recorded.filter((event) => event.type !== "ACK" || event.zxid !== zxid);
  expect(validateMessages(without, 3).deviation?.wrong.kind).toBe("commit-without-quorum");
});

it("rejects nearly every record that lacks one message", () => {
  const messages = recorded.flatMap(({ type }, at) =>
    type === undefined || type === "NOTIFICATION" || at % 23 !== 0 ? [] : [at],
  );
  const rejected = messages.filter(
    (at) => validateMessages(recorded.toSpliced(at, 1), 3).deviation !== undefined,
  );
  expect(messages.length).toBeGreaterThan(15);
  expect(rejected.length / messages.length).toBeGreaterThan(0.9);
});

it("has nothing to report for a run whose servers sent nothing", () => {
  expect(checkConformance([], { voters: 3 })).toMatchObject({ verdict: "holds", vacuous: true });
});

it("follows the model up to the first message that was dropped on purpose", () => {
  const at = indexOf(({ type }, at) => type === "PROPOSAL" && at > recorded.length / 2);
  const verdict = checkConformance(recorded.with(at, { ...recorded[at]!, action: "drop" }), { voters: 3 });
  expect(verdict.verdict).toBe("holds");
  const examined = protocolMessagesIn(recorded.filter(({ timeMs }) => timeMs < recorded[at]!.timeMs));
  expect(verdict.counts?.["messages"]).toBe(examined);
  const late = recorded.findLastIndex(({ type, link }) => type === "COMMIT" && link !== recorded[at]!.link);
  const wrong = recorded.with(at, { ...recorded[at]!, action: "drop" }).toSpliced(late, 0, recorded[late]!);
  expect(checkConformance(wrong, { voters: 3 }).findings?.[0]?.kind).toBe("commit-out-of-order");
});

it("cannot check what it cannot decode", () => {
  const events = [...recorded.slice(0, -1), { ...recorded.at(-1)!, action: "undecoded" as const }];
  expect(checkConformance(events, { voters: 3 }).verdict).toBe("unknown");
});

it("checks up to the point where the ensemble changes", () => {
  const at = indexOf(({ type }) => type === "ACKEPOCH");
  const wrong = recorded.with(at, { ...recorded[at]!, zxid: "700000007" });
  const end = { timeMs: recorded[at]!.timeMs, reason: "server 4 joined" };
  expect(checkConformance(wrong, { voters: 3 }).verdict).toBe("violated");
  expect(checkConformance(wrong, { voters: 3, end })).toMatchObject({
    verdict: "holds",
    counts: { messages: protocolMessagesIn(recorded.slice(0, at)) },
  });
});

it("lets a learner lose what was still open when it was synchronized, and nothing that was committed", () => {
  const deviationWith = (end: string, ...acknowledgement: readonly string[]): string | undefined => {
    const record = recordOf([
      ...oneIsOpen,
      "1>2 2.2 FOLLOWERINFO 0 server=1",
      "2>1 2.2 LEADERINFO 100000000",
      "1>2 2.2 ACKEPOCH 0 epoch=0",
      "2>1 2.2 DIFF 100000001",
      "2>1 2.2 PROPOSAL 100000001",
      "2>1 2.2 COMMIT 100000001",
      "2>1 2.2 PROPOSAL 100000002",
      "2>1 2.2 NEWLEADER 100000000",
      ...acknowledgement,
      "1>2 2.2 close",
      "1>2 2.3 FOLLOWERINFO 100000000 server=1",
      "2>1 2.3 LEADERINFO 100000000",
      `1>2 2.3 ACKEPOCH ${end} epoch=-1`,
    ]);
    return validateMessages(record, 3).deviation?.wrong.kind;
  };
  const acknowledgement = "1>2 2.2 ACK 100000000";
  expect(deviationWith("100000002", acknowledgement)).toBeUndefined();
  expect(deviationWith("100000001", acknowledgement)).toBeUndefined();
  // A learner that has acknowledged nothing may have logged any part of it.
  for (const end of ["100000002", "100000001", "0"]) expect(deviationWith(end)).toBeUndefined();
  expect(deviationWith("0", acknowledgement)).toBe("history-changed");
});

it("lets a leader continue if its learner leaves and returns before it notices", () => {
  const deviationWith = (...acknowledged: readonly string[]): string | undefined => {
    const record = recordOf([
      ...oneIsOpen,
      "3>2 2.1 close",
      "3>2 2.2 FOLLOWERINFO 100000000 server=3",
      "2>3 2.2 LEADERINFO 100000000",
      "3>2 2.2 ACKEPOCH 100000001 epoch=-1",
      "2>3 2.2 DIFF 100000001",
      "2>3 2.2 PROPOSAL 100000002",
      "2>3 2.2 NEWLEADER 100000000",
      "3>2 2.2 ACK 100000000",
      "2>3 2.2 UPTODATE ffffffffffffffff",
      "3>2 2.2 ACK 100000000",
      ...acknowledged,
      "2>3 2.2 COMMIT 100000002",
      // Its term ends only later, with a longer history.
      "2>3 2.2 close",
      "2>1 1.1 FOLLOWERINFO 100000000 server=2",
      "1>2 1.1 LEADERINFO 200000000",
      "2>1 1.1 ACKEPOCH 100000005 epoch=1",
    ]);
    return validateMessages(record, 3).deviation?.wrong.kind;
  };
  expect(deviationWith("3>2 2.2 ACK 100000002")).toBeUndefined();
  expect(deviationWith()).toBe("commit-without-quorum");
});

it("lets a learner accept an epoch and lose its leader before it says so", () => {
  const deviationWith = (accepted: string): string | undefined => {
    const record = recordOf([
      ...oneIsOpen,
      "1>2 2.2 FOLLOWERINFO 0 server=1",
      "2>1 2.2 LEADERINFO 100000000",
      "1>2 2.2 close",
      `1>2 2.3 FOLLOWERINFO ${accepted} server=1`,
      "2>1 2.3 LEADERINFO 100000000",
      `1>2 2.3 ACKEPOCH 0 epoch=${accepted === "0" ? 0 : -1}`,
    ]);
    return validateMessages(record, 3).deviation?.wrong.kind;
  };
  expect(deviationWith("100000000")).toBeUndefined();
  expect(deviationWith("0")).toBeUndefined();
  expect(deviationWith("200000000")).toBe("accepted-epoch-invented");
});

it("lets a leader synchronize a learner that is ahead of it once it has a quorum", () => {
  const deviationWith = (...other: readonly string[]): string | undefined => {
    const record = recordOf([
      ...oneIsOpen,
      "3>2 2.1 close",
      "2>3 3.2 FOLLOWERINFO 100000000 server=2",
      "1>3 3.1 FOLLOWERINFO 0 server=1",
      "3>2 3.2 LEADERINFO 200000000",
      "3>1 3.1 LEADERINFO 200000000",
      "2>3 3.2 ACKEPOCH 100000002 epoch=1",
      ...other,
      "3>2 3.2 TRUNC 100000001",
      "3>2 3.2 NEWLEADER 200000000",
    ]);
    return validateMessages(record, 3).deviation?.wrong.kind;
  };
  expect(deviationWith("1>3 3.1 ACKEPOCH 0 epoch=0")).toBeUndefined();
  expect(deviationWith()).toBe("phase-without-quorum");
});

it("takes from its next vote whether a server wrote the epoch of a synchronization that broke off", () => {
  const deviationWith = (leaderEpoch: number, learnerEpoch: number): string | undefined => {
    const record = recordOf([
      ...oneIsOpen,
      "3>2 2.1 close",
      // Server 3 has a quorum for epoch 2, and dies.
      "1>3 3.1 FOLLOWERINFO 0 server=1",
      "3>1 3.1 LEADERINFO 200000000",
      "1>3 3.1 ACKEPOCH 0 epoch=0",
      "3>1 3.1 close",
      // Server 1 dies while it gets the longer history of server 2.
      "1>2 2.2 FOLLOWERINFO 200000000 server=1",
      "2>1 2.2 LEADERINFO 300000000",
      "1>2 2.2 ACKEPOCH 0 epoch=0",
      "2>1 2.2 SNAP 100000002",
      "2>1 2.2 NEWLEADER 300000000",
      "1>2 2.2 close",
      `3>1 3.2 NOTIFICATION 100000001 state=LOOKING leader=3 round=1 epoch=${leaderEpoch}`,
      "1>3 3.3 FOLLOWERINFO 300000000 server=1",
      "3>1 3.3 LEADERINFO 400000000",
      `1>3 3.3 ACKEPOCH 100000002 epoch=${learnerEpoch}`,
      "3>1 3.3 TRUNC 100000001",
      "3>1 3.3 NEWLEADER 400000000",
    ]);
    return validateMessages(record, 3).deviation?.wrong.kind;
  };
  expect(deviationWith(2, 0)).toBeUndefined();
  expect(deviationWith(2, 3)).toBe("phase-without-quorum");
  expect(deviationWith(1, 1)).toBe("wrong-current-epoch");
});

/** A learner joins server 5 in epoch 1, up to its acknowledgement of NEWLEADER. */
const joinsFive = (learner: number): readonly string[] => [
  `${learner}>5 5.${learner} FOLLOWERINFO 0 server=${learner}`,
  `5>${learner} 5.${learner} LEADERINFO 100000000`,
  `${learner}>5 5.${learner} ACKEPOCH 0 epoch=0`,
  `5>${learner} 5.${learner} DIFF 0`,
  `5>${learner} 5.${learner} NEWLEADER 100000000`,
  `${learner}>5 5.${learner} ACK 100000000`,
];

/** Several learners join at the same time. */
function joinFive(...learners: readonly number[]): readonly string[] {
  const each = learners.map(joinsFive);
  return each[0]!.flatMap((_, at) => each.map((lines) => lines[at]!));
}

it("lets a leader without a quorum propose to the learners that it still has", () => {
  const deviationWith = (acknowledged: string): string | undefined => {
    const record = recordOf([
      ...joinFive(1, 2),
      "5>1 5.1 UPTODATE ffffffffffffffff",
      "2>5 5.2 close",
      "5>1 5.1 PROPOSAL 100000001",
      `1>5 5.1 ACK ${acknowledged}`,
      "5>1 5.1 close",
      // Its vote names requests that it logged later.
      "5>2 2.5 NOTIFICATION 100000003 state=LOOKING leader=5 round=2 epoch=1",
    ]);
    return validateMessages(record, 5).deviation?.wrong.kind;
  };
  expect(deviationWith("100000001")).toBeUndefined();
  expect(deviationWith("100000002")).toBe("ack-out-of-order");
});

it("lets a leader send a proposal to a slow learner before it sends UPTODATE to any learner", () => {
  const proposal = "5>3 5.3 PROPOSAL 100000001";
  const joining = joinFive(1, 2, 3);
  const beforeAcknowledgements = joining.length - 3;
  expect(validateMessages(recordOf([...joining.slice(0, -1), proposal]), 5).deviation).toBeUndefined();
  const tooEarly = [...joining.slice(0, beforeAcknowledgements), proposal];
  expect(validateMessages(recordOf(tooEarly), 5).deviation?.wrong.kind).toBe("impossible-message");
});

it("accepts a vote that appears before the end of the connection that its server has abandoned", () => {
  /** Both learners of server 3 join, and log 1:1; 1:2 is proposed to them, and they do not log it. */
  const joining = (learner: number, leader: number, link: string, epoch: number, zxid: string): string[] => {
    const next = `${epoch + 1}00000000`;
    const [up, down] = [`${learner}>${leader} 2888 ${link}`, `${leader}>${learner} 2888 ${link}`];
    return [
      `${up} 1 FOLLOWERINFO ${epoch === 0 ? 0 : `${epoch}00000000`} server=${learner}`,
      `${down} 1 LEADERINFO ${next}`,
      `${up} 2 ACKEPOCH ${zxid} epoch=${epoch}`,
      `${down} 2 DIFF ${zxid}`,
      `${down} 3 NEWLEADER ${next}`,
      `${up} 3 ACK ${next}`,
      `${down} 4 UPTODATE ffffffffffffffff`,
      `${up} 4 ACK ${next}`,
    ];
  };
  const toBoth = (message: string): string[] => [`3>1 2888 3.1 ${message}`, `3>2 2888 3.2 ${message}`];
  const vote = "NOTIFICATION 100000001 state=LOOKING round=2 epoch=1";
  const lines = [
    ...joining(1, 3, "3.1", 0, "0"),
    ...joining(2, 3, "3.2", 0, "0"),
    ...toBoth("5 PROPOSAL 100000001"),
    ...["1>3 2888 3.1 5 ACK 100000001", "2>3 2888 3.2 5 ACK 100000001"],
    ...toBoth("6 COMMIT 100000001"),
    ...toBoth("7 PROPOSAL 100000002"),
    ...[`1>2 3888 2.9 1 ${vote} leader=1`, `2>1 3888 2.9 1 ${vote} leader=2`],
  ].map((line, at) => `${at}.000 pass ${line}`);
  const closed = ["50.000 close 3>1 2888 3.1", "51.000 close 3>2 2888 3.2"];
  const after = joining(2, 1, "1.1", 1, "100000001").map((line, at) => `${60 + at}.000 pass ${line}`);
  const later = "90.000 pass 1>2 3888 2.9 2 NOTIFICATION 200000005 state=LOOKING leader=1 round=3 epoch=2";
  const events = [...lines, ...closed, ...after, later].map(parseMessageLine);
  expect(checkConformance(events, { voters: 3 })).toMatchObject({ verdict: "holds" });
});

it("knows that a leader has the epoch that it proposed, even if nobody heard of it", () => {
  const events = [
    "1.0 open 2>1 2888 1.1",
    "2.0 pass 2>1 2888 1.1 1 FOLLOWERINFO 0 server=2",
    "3.0 hold 1>2 2888 1.1 1 LEADERINFO 100000000",
    "4.0 close 2>1 2888 1.1",
    "5.0 open 1>2 2888 2.1",
    "6.0 pass 1>2 2888 2.1 1 FOLLOWERINFO 100000000 server=1",
    "7.0 pass 2>1 2888 2.1 1 LEADERINFO 200000000",
  ].map(parseMessageLine);
  expect(validateMessages(events, 3).deviation).toBeUndefined();
});

it("lets a learner lead in an epoch whose announcement it never received", () => {
  const leads = (epoch: string): string | undefined => {
    const events = [
      "1.0 pass 2>3 2888 3.1 1 FOLLOWERINFO 0 server=2",
      "2.0 hold 3>2 2888 3.1 1 LEADERINFO 100000000",
      "3.0 close 3>2 2888 3.1",
      "4.0 pass 1>2 2888 2.1 1 FOLLOWERINFO 0 server=1",
      `5.0 pass 2>1 2888 2.1 1 LEADERINFO ${epoch}`,
      "6.0 close 1>2 2888 2.1",
      "7.0 pass 2>1 2888 1.1 1 FOLLOWERINFO 100000000 server=2",
    ].map(parseMessageLine);
    return validateMessages(events, 3).deviation?.wrong.kind;
  };
  expect(leads("100000000")).toBeUndefined();
  expect(leads("300000000")).toBe("wrong-new-epoch");
});

it("lets a leader accept an epoch and lose its learner before it can announce it", () => {
  const unanswered = ["2>1 1.1 FOLLOWERINFO 0 server=2", "2>1 1.1 close"];
  const leads = (epoch: string): readonly string[] => [
    "3>1 1.2 FOLLOWERINFO 0 server=3",
    `1>3 1.2 LEADERINFO ${epoch}`,
  ];
  const follows = (accepted: string): readonly string[] => [
    `1>3 3.1 FOLLOWERINFO ${accepted} server=1`,
    "3>1 3.1 LEADERINFO 400000000",
  ];
  const deviationWith = (...lines: readonly string[]): string | undefined =>
    validateMessages(recordOf(lines), 3).deviation?.wrong.kind;
  expect(deviationWith(...unanswered, ...leads("200000000"))).toBeUndefined();
  expect(deviationWith(...unanswered, ...leads("100000000"))).toBeUndefined();
  expect(deviationWith(...leads("200000000"))).toBe("wrong-new-epoch");
  expect(deviationWith(...unanswered, ...leads("300000000"))).toBe("wrong-new-epoch");
  expect(deviationWith(...follows("100000000"))).toBe("accepted-epoch-invented");
  expect(deviationWith(...unanswered, ...follows("200000000"))).toBe("accepted-epoch-invented");
  expect(deviationWith(...unanswered, ...follows("100000000"))).toBe("wrong-new-epoch");
});

it("tells a leader that has forgotten its accepted epoch from one that ignores its follower's", () => {
  const accepts = [
    "3>2 2.1 FOLLOWERINFO 0 server=3",
    "2>3 2.1 LEADERINFO 100000000",
    "3>2 2.1 ACKEPOCH 0 epoch=0",
    "3>2 2.1 close",
  ];
  const deviationWith = (follower: number, accepted: string) => {
    const leads = [
      `${follower}>3 3.1 FOLLOWERINFO ${accepted} server=${follower}`,
      `3>${follower} 3.1 LEADERINFO 100000000`,
    ];
    return validateMessages(recordOf([...accepts, ...leads]), 3).deviation;
  };
  expect(deviationWith(1, "0")).toMatchObject({ server: 3, wrong: { kind: "accepted-epoch-forgotten" } });
  expect(deviationWith(2, "100000000")?.wrong.kind).toBe("wrong-new-epoch");
});

it("identifies a history by its epoch alone if a server has led in it or got its leader's snapshot", () => {
  const joins = (learner: number, leader: number, link: string, ...messages: readonly string[]): string[] =>
    messages.map((message) => {
      const isResponse = /^(LEADERINFO|SNAP|DIFF|TRUNC|PROPOSAL|COMMIT|NEWLEADER)/.test(message);
      return `${isResponse ? `${leader}>${learner}` : `${learner}>${leader}`} ${link} ${message}`;
    });
  const ended = (...synchronization: readonly string[]): readonly string[] => [
    ...oneIsOpen,
    "3>2 2.1 ACK 100000002",
    "3>2 2.1 close",
    ...joins(2, 3, "3.1", "FOLLOWERINFO 100000000", "LEADERINFO 200000000", "ACKEPOCH 100000002 epoch=1"),
    ...joins(2, 3, "3.1", "DIFF 100000002", "NEWLEADER 200000000", "ACK 200000000"),
    ...joins(1, 3, "3.2", "FOLLOWERINFO 0", "LEADERINFO 200000000", "ACKEPOCH 0 epoch=0"),
    ...joins(1, 3, "3.2", ...synchronization, "NEWLEADER 200000000"),
    "3>1 3.2 close",
    "3>2 3.1 close",
  ];
  const deviationOf = (server: number, synchronization: readonly string[]): string | undefined => {
    const leader = server === 2 ? 1 : 2;
    const next = ["FOLLOWERINFO 200000000", "LEADERINFO 300000000", "ACKEPOCH 200000000 epoch=2"];
    const lines = [...ended(...synchronization), ...joins(server, leader, "9.9", ...next)];
    return validateMessages(recordOf(lines), 3).deviation?.wrong.kind;
  };
  const snapshot = ["SNAP 200000000"];
  expect(deviationOf(1, snapshot)).toBeUndefined();
  expect(deviationOf(3, snapshot)).toBeUndefined();
  expect(deviationOf(2, snapshot)).toBe("history-changed");
  expect(
    deviationOf(1, [
      "DIFF 100000002",
      "PROPOSAL 100000001",
      "COMMIT 100000001",
      "PROPOSAL 100000002",
      "COMMIT 100000002",
    ]),
  ).toBe("history-changed");
});

it("ignores the old vote that a server sends to an observer", () => {
  const events = recordOf([
    "1>2 1.2 NOTIFICATION 100000007 state=LOOKING leader=1 round=2 epoch=1",
    "1>4 1.4 NOTIFICATION 0 state=LOOKING leader=1 round=2 epoch=1",
  ]);
  expect(new Hindsight(events, new Map(), 3).diskAfter(1, -1)?.zxid).toEqual([1, 7]);
});

it("accepts a transaction that a leader of 3.4 sends twice in one synchronization", () => {
  const at = indexOf(
    ({ type, link, zxid }, at) =>
      type === "PROPOSAL" &&
      recorded[at + 1]?.type === "COMMIT" &&
      recorded[at + 1]?.zxid === zxid &&
      recorded.slice(at).some((each) => each.link === link && each.type === "NEWLEADER"),
  );
  const again = recorded.toSpliced(at, 0, ...recorded.slice(at, at + 2));
  expect(validateMessages(again, 3).deviation).toBeUndefined();
});

it("recognises the defect of a follower that acknowledges a proposal before its leader", () => {
  const joining = joinFive(1, 2, 3).slice(0, -1);
  const record = recordOf([...joining, "5>3 5.3 PROPOSAL 100000001", "3>5 5.3 ACK 100000001"]);
  expect(validateMessages(record, 5).deviation).toMatchObject({
    server: 3,
    wrong: { kind: "ack-before-newleader" },
  });
});

it("lets a server lead one that has a later zxid in an older epoch", () => {
  // Stock 3.9.6: server 2, with currentEpoch 3 and last zxid 1:203, leads server 3, with currentEpoch 2 and
  // last zxid 2:11.
  const record = readMessages(readFileSync(new URL("testing/legal-election.log", import.meta.url), "utf8"));
  expect(
    checkConformance(
      record.toSorted((one, other) => one.timeMs - other.timeMs),
      { voters: 3 },
    ).verdict,
  ).toBe("holds");
});

it("lets a leader serve on the acknowledgement of a learner that left before UPTODATE", () => {
  // Stock 3.9.6 on a busy machine.
  const verdictWith = (...acknowledgement: readonly string[]): string => {
    const record = recordOf([
      ...oneIsOpen.slice(0, 5),
      ...acknowledgement,
      "1>2 2.2 FOLLOWERINFO 0 server=1",
      "2>1 2.2 LEADERINFO 100000000",
      "1>2 2.2 ACKEPOCH 0 epoch=0",
      "3>2 2.1 close",
      "2>1 2.2 DIFF 0",
      "2>1 2.2 PROPOSAL 100000001",
      "2>1 2.2 NEWLEADER 100000000",
    ]);
    return checkConformance(record, { voters: 3 }).verdict;
  };
  expect(verdictWith("3>2 2.1 ACK 100000000")).toBe("holds");
  expect(verdictWith()).toBe("violated");
});

it("keeps checking the broadcast after the ensemble has changed, and says how much", () => {
  const end = {
    timeMs: recorded[indexOf(({ type }) => type === "COMMIT")]!.timeMs,
    reason: "server 4 joined",
  };
  const verdict = checkConformance(recorded, { voters: 3, end });
  expect(verdict.verdict).toBe("holds");
  expect(verdict.counts?.["by the rules of the broadcast"]).toBeGreaterThan(recorded.length / 2);
  const { zxid } = recorded.filter(({ type }) => type === "PROPOSAL")[20]!;
  const without = recorded.filter((event) => event.type !== "ACK" || event.zxid !== zxid);
  expect(checkConformance(without, { voters: 3, end }).verdict).toBe("violated");
});

it("wants a follower to sync a transaction before it acknowledges it", () => {
  const ack = {
    ...recorded[indexOf(({ type, zxid }) => type === "ACK" && zxid === "100000002")]!,
    timeMs: 100,
  };
  const verdictAfter = (what: string, timeMs: number): string => {
    const server = ack.from;
    const { verdict, vacuous, tolerated } = checkSyncedAcks(
      [ack],
      [
        { timeMs: 90, server, what: "logged log.1 100000002" },
        { timeMs, server, what },
      ],
      0,
    );
    if (tolerated !== undefined) return Object.keys(tolerated).join();
    return vacuous === true ? "vacuous" : verdict;
  };
  expect(verdictAfter("synced log.1", 99)).toBe("holds");
  expect(verdictAfter("synced log.1", 102)).toBe("ACKs just before their sync");
  expect(verdictAfter("synced log.1", 103)).toBe("violated");
  expect(verdictAfter("unwatched", 500)).toBe("violated");
  // A server that never syncs, in a record that is still open.
  expect(verdictAfter("logged log.1 100000003", 110)).toBe("violated");
  expect(verdictAfter("logged log.1 100000003", 95)).toBe("vacuous");
  expect(verdictAfter("unwatched", 95)).toBe("vacuous");
  expect(checkSyncedAcks([ack, { ...ack, zxid: "100000000" }], [], 0).counts).toMatchObject({
    "not checked": 1,
  });
});

/** From servers of 3.5.3. */
const observerFirst = [
  "712.226 pass 4>3 2888 3.5 1 OBSERVERINFO 0 server=4",
  "735.528 pass 3>4 2888 3.5 1 LEADERINFO 100000000",
  "1540.537 pass 2>3 2888 3.6 1 FOLLOWERINFO 0 server=2",
  "1588.617 pass 3>2 2888 3.6 1 LEADERINFO 100000000",
].map(parseMessageLine);

it("rejects a leader that chooses its epoch when only an observer has connected", () => {
  expect(checkConformance(observerFirst, { voters: 3 })).toMatchObject({
    verdict: "violated",
    findings: [{ kind: "observer-in-quorum" }],
  });
});

it("lets an observer hear the epoch first, even if the follower leaves before its response", () => {
  const inTime = observerFirst.with(2, { ...observerFirst[2]!, timeMs: 720 });
  for (const events of [inTime, inTime.slice(0, 3)])
    expect(checkConformance(events, { voters: 3 }).verdict).toBe("holds");
});

/** The recorded run, as if each leader had skipped this many counters. */
function countingFrom(firstCounter: number): readonly MessageEvent[] {
  return recorded.map((event) => {
    const zxid = Number.parseInt(event.zxid ?? "0", 16);
    const isTransaction = Number.isSafeInteger(zxid) && zxid % 2 ** 32 > 0;
    return isTransaction ? { ...event, zxid: (zxid + firstCounter - 1).toString(16) } : event;
  });
}

it.each([
  [2 ** 31 - 5, 2 ** 31 - 5, "holds"],
  [2 ** 32 - 5000, 2 ** 32 - 5000, "holds"],
  [2 ** 32 - 4999, 2 ** 32 - 5000, "violated"],
  [2 ** 32 - 5001, 2 ** 32 - 5000, "violated"],
  [2, 1, "violated"],
])("leaders that count from %i, and are set to %i: %s", (real, firstCounter, verdict) => {
  expect(checkConformance(countingFrom(real), { voters: 3, firstCounter }).verdict).toBe(verdict);
});
