import { expect, test } from "vitest";
import type { BrokenLink } from "../../verdicts/sentences/index.ts";
import { type Given, diagnosed } from "./testing/diagnosed.ts";

const serves = "Peer state changed: following - broadcast";
const timesOut = "Notification time out: 3200 ms";
const voteOf = (id: number): string => `Notification: my state:LOOKING; n.sid:${id}, n.state:LOOKING`;
const fails = (id: number): string =>
  `WARN Cannot open channel to ${id} at election address h${id}:3888\njava.net.ConnectException: refused`;
const reaches = (id: number): string =>
  `Have smaller server identifier, so dropping the connection: (myId:1 --> sid:${id})`;
const triesLeader =
  "WARN Unexpected exception, tries=0, connecting to h2:2888\njava.net.ConnectException: refused";
const givesUp = (frame: string): string =>
  `WARN Exception when following the leader\njava.io.IOException\nat org.apache.zookeeper.Learner.${frame}(L:1)`;

/** The log of a server, from the second `first` on. */
const server = (id: number, lines: readonly string[], first = 10): Given => ({
  log: Object.fromEntries([`myid=${id}`, ...lines].map((line, at) => [first + at, line])),
});
const looking = (id: number, ...lines: readonly string[]): Given => server(id, ["LOOKING", ...lines]);

test.for<readonly [string, string, ...Given[]]>([
  ["its calls fail", "cannot-call server 2, server 3", looking(1, fails(2), fails(3))],
  ["a vote has come since", "", looking(1, fails(2), voteOf(2), timesOut)],
  [
    "the same in the form of 3.4",
    "",
    looking(1, fails(2), "Notification: 3 (n.leader), 2 (n.sid), LOOKING (my state)", timesOut),
  ],
  ["a call fails after a vote", "cannot-call server 2", looking(1, voteOf(2), fails(2))],
  ["a call failed two timeouts ago", "cannot-call server 2", looking(1, fails(2), timesOut, timesOut)],
  ["a call failed three timeouts ago", "", looking(1, fails(2), timesOut, timesOut, timesOut)],
  ["a call failed in an earlier term", "", looking(1, fails(2), serves, "LOOKING")],
  [
    "a peer's calls fail",
    "cannot-be-called s2",
    looking(1, reaches(2), timesOut),
    server(2, [serves, fails(1)]),
  ],
  [
    "they failed before this election",
    "no-call-back s2",
    looking(1, reaches(2), timesOut),
    server(2, [serves, fails(1)], 0),
  ],
  ["they failed before its vote came", "", looking(1, timesOut, timesOut, voteOf(2)), looking(2, fails(1))],
  [
    "by a clock that is ahead, before a vote",
    "no-call-back s2",
    looking(1, reaches(2), timesOut),
    server(2, [fails(1), voteOf(1), serves], 99),
  ],
  ["the call back is not late yet", "", looking(1, reaches(2), "Notification time out: 400 ms")],
  ["the call back has come", "", looking(1, reaches(2), voteOf(2), timesOut)],
  ["no vote passes", "no-votes-either-way s2", looking(1, timesOut), looking(2, timesOut)],
  ["the peer has only begun", "", looking(1, timesOut), looking(2)],
  ["votes pass, and are too few", "", looking(1, voteOf(2), timesOut), looking(2, voteOf(1), timesOut)],
  ["votes pass one way", "no-vote s2", looking(1, timesOut), server(2, [serves, "LOOKING", voteOf(1)])],
  ["a peer that serves is silent", "no-vote s2", looking(1, timesOut), server(2, [serves])],
  ["an observer has no vote", "", looking(1, timesOut), server(2, ["OBSERVING", "LOOKING", timesOut])],
  [
    "a peer that has stopped comes last",
    "no-votes-either-way s3; cannot-call s2",
    looking(1, fails(2), timesOut),
    server(2, ["Exiting normally"]),
    looking(3, timesOut),
  ],
  [
    "it cannot reach its leader",
    "quorum-port",
    looking(1, "FOLLOWING", triesLeader, givesUp("connectToLeader"), "LOOKING"),
  ],
  [
    "only a first try has failed",
    "",
    looking(1, "FOLLOWING", triesLeader, givesUp("registerWithLeader"), "LOOKING"),
  ],
  [
    "it has served since",
    "",
    looking(1, triesLeader, givesUp("connectToLeader"), "LOOKING", serves, "LOOKING"),
  ],
  [
    "it finds no leader any more",
    "",
    looking(1, triesLeader, givesUp("connectToLeader"), "LOOKING", timesOut),
  ],
])("%s: %j", async ([, expected, ...servers]) => {
  const { checks } = await diagnosed(servers);
  const { findings = [] } = checks.find(({ name }) => name === "serves")!;
  const { details } = findings.find((finding) => finding.details?.["server"] === "s1")!;
  const links = (details?.["links"] ?? []) as readonly BrokenLink[];
  const described = links.map((link) =>
    "peers" in link ? `${link.kind} ${link.peers.join(", ")}` : link.kind,
  );
  expect(described.join("; ")).toBe(expected);
});

test("a link comes first, and an unusual warning about the quorum after it", async () => {
  const { summary } = await diagnosed([
    looking(1, reaches(2), timesOut),
    server(2, [serves, "WARN Quorum: Odd"]),
  ]);
  expect(summary).toMatch(/not call back; s2 logs: Quorum: Odd/);
});
