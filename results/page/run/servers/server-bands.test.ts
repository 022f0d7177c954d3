import { expect, it } from "vitest";
import type { Event } from "../../../../model/history.ts";
import { messagesIn } from "./messages.ts";
import { serverBand, withLeaders } from "./server-bands.ts";

const zeroMs = Date.UTC(2026, 0, 2, 3, 4, 5);

/** A line as ZooKeeper 3.9 logs it, `seconds` after the history's first event. */
function line(seconds: number, logger: string, message: string): string {
  const at = new Date(zeroMs + 1000 * seconds).toISOString().replace("T", " ").replace(".", ",").slice(0, 23);
  return `${at} [QuorumPeer[myid=1](plain=0.0.0.0:2181)(secure=disabled)] INFO ${logger} - ${message}\n`;
}

function fault(index: number, seconds: number, action: string): Event {
  const value = { id: 0, action, plan: {}, fault: { kind: "kill", servers: ["server-1"] } };
  return { index, time: seconds * 1e9, process: "faults", type: "info", f: "kill", value } as Event;
}

it("shows a server's roles, its death, and how it was synchronized", async () => {
  const peer = "org.apache.zookeeper.server.quorum.QuorumPeer";
  const learner = "org.apache.zookeeper.server.quorum.Learner";
  const leader = "org.apache.zookeeper.server.quorum.Leader";
  const election = "org.apache.zookeeper.server.quorum.FastLeaderElection";
  const text = [
    line(1, peer, "LOOKING"),
    line(
      2,
      leader,
      "Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x300000000",
    ),
    line(6, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "Starting quorum peer, myid=1"),
    line(6, election, "New election. My id = 1, proposed zxid=0x300000007"),
    line(7, peer, "FOLLOWING"),
    line(7, learner, "Getting a diff from the leader 0x300000009"),
  ].join("");
  const events = [
    { index: 0, time: 0, process: 0, type: "invoke", f: "get", value: null } as Event,
    fault(1, 4, "apply"),
    fault(2, 6, "undone"),
    { index: 3, time: 10e9, process: 0, type: "info", f: "get", value: null } as Event,
  ];
  const log = { server: "server-1", text, kind: "zookeeper", zeroMs } as const;
  const band = await serverBand(log, events, { originNs: 0, spanNs: 10e9 });
  expect(band!.spans.map(({ colour, from, to, label }) => [colour, from / 1e9, to / 1e9, label])).toEqual([
    ["--looks", 1, 2, "looks for a leader"],
    ["--leads", 2, 4, "leads, epoch 3"],
    ["--down", 4, 6, "is dead"],
    ["--looks", 6, 7, "looks for a leader"],
    ["--follows", 7, 10, "follows"],
  ]);
  expect(band!.moments).toEqual([
    { at: 7e9, label: "synchronized by DIFF, from 0x300000007 to 0x300000009" },
  ]);
});

it("shows no row for a log in another format", async () => {
  const log = { server: "server-1", text: "Dear all,\n", kind: "zookeeper", zeroMs } as const;
  expect(await serverBand(log, [], { originNs: 0, spanNs: 1 })).toBeUndefined();
});

it("shows the messages that arrived, without pings, and without a torn last line", () => {
  const text = [
    "1000.000 open 3>1 3888 1.1",
    "1001.000 pass 1>2 2888 1.2 2 PROPOSAL 100000007 session=0x1 op=setData",
    "1002.000 pass 1>2 2888 1.2 3 PING 0",
    "1003.000 hold 1>2 2888 1.2 4 COMMIT 100000007",
    "1004.000 pass 1>2 28",
  ].join("\n");
  expect(messagesIn(text, (timeMs) => timeMs - 1000)).toEqual([
    { at: 1, from: "server-1", to: "server-2", label: "PROPOSAL 0x100000007 session 0x1 op setData" },
  ]);
});

it("names the leader that a server follows", () => {
  const bands = ["leads, epoch 1", "leads, epoch 2", "follows, epoch 2"].map((label, i) => ({
    label: `server-${i + 1}`,
    spans: [{ from: 0, to: 1, label, colour: "" }],
    moments: [],
  }));
  expect(withLeaders(bands)[2]?.spans[0]?.label).toBe("follows server-2, epoch 2");
});
