import { expect, test } from "vitest";
import {
  type Fault,
  type Finding,
  type ServerName,
  faultEventDraft,
  serviceFactDraft,
} from "../../../model/index.ts";
import { type Scene, causeOfLast, found, logs } from "./testing/scene.ts";

const tls = "Using TLS encrypted quorum communication";
const closesAsync = (isAsync: boolean): string => `zookeeper.learner.closeSocketAsync = ${isAsync}`;
const sendsAsync = (isAsync: boolean): string => `zookeeper.learner.asyncSending = ${isAsync}`;
const losesLeader = (exception: string): string => `Exception when following the leader\n${exception}`;
const timesOut = losesLeader("java.net.SocketTimeoutException: Read timed out");
const hasClosed = "Disconnected from leader (with address: /10.0.0.1:2888).";
const [stopsLogThread, logThreadEnds] = [
  "[main:SyncRequestProcessor@1] - Shutting down",
  "SyncRequestProcessor exited!",
];

const inClose = { 1: tls, 2: closesAsync(false), 10: timesOut, 50: hasClosed, 51: logs.looks };
const untilClosed = { 1: tls, 2: closesAsync(true), 10: timesOut, 11: hasClosed };
const inFlush = { ...untilClosed, 13: stopsLogThread, 50: logThreadEnds, 51: logs.looks };

/** This server answered no write from 8 s on. */
function outage(server: ServerName, at: number = 52): Finding {
  const details = { server, waitedMs: (at - 8) * 1000, boundMs: 15_900, machineMs: 0 };
  return found("unavailable", "", { at, details });
}

function among(count: number): Pick<Scene, "history"> {
  const voters = Array.from({ length: count }, (_, i) => `s${i + 1}`);
  const times = {
    cnxTimeoutMs: 1000,
    flushDelayMs: 0,
    initLimitMs: 5000,
    syncLimitMs: 2000,
    maxNotificationIntervalMs: 1000,
    observerDelayMs: 0,
  };
  return { history: { 0: serviceFactDraft({ f: "timeouts", servers: voters, voters, ...times }) } };
}

const inPeerThread = (message: string): string => `[QuorumPeer[myid=3]:LearnerHandler@1] - ${message}`;
const closesLearner = "Synchronously closing socket to learner 1.";
const handlerEnds = (exception: string): string =>
  `[LearnerHandler-/10.0.0.1:7:LearnerHandler@1] - Unexpected exception\n${exception}`;
const inPing = {
  1: tls,
  2: "[LearnerHandler-/10.0.0.1:7:LearnerHandler@1] - Follower sid: 1 : info",
  10: inPeerThread(closesLearner),
  11: handlerEnds("java.net.SocketTimeoutException: Read timed out"),
  50: "[Sender-/10.0.0.1:7:LearnerHandler@1] - Exception while sending packets in LearnerHandler\njava.net.SocketException: Broken pipe",
};
const expiry = (at: number): Finding => found("early-expiry", "", { at });

const looks = { 10: logs.looks };

const brokenIn = (...frames: readonly string[]): string =>
  losesLeader(
    [
      "java.net.SocketException: Broken pipe",
      ...frames.map((frame) => `\tat org.apache.zookeeper.server.quorum.${frame}(X.java:1)`),
    ].join("\n"),
  );
const answerFails = brokenIn("Learner.writePacketNow", "Learner.writePacket", "Learner.ping");
const cutOff = (server: ServerName): Fault => ({ kind: "partition", cuts: [["s1", server]] });

/** s3 follows s1 until 50 s, and this fault lasts from 8 s on. */
function unanswered(fault: Fault, until: number, s3: Scene["s3"] = {}): Scene {
  const history = {
    ...among(3).history,
    8: faultEventDraft({ family: "step", id: 0, action: "apply", fault }),
    [until]: faultEventDraft({ family: "step", id: 0, action: "undone" }),
  };
  return {
    history,
    s1: { 1: logs.looks, 2: logs.leads },
    s3: { 1: logs.looks, 50: answerFails, 51: logs.looks, ...s3 },
  };
}

test.for<readonly [string, string, Scene, Finding]>([
  ["blocked-close", "a long close", { s3: inClose }, outage("s3")],
  [
    "blocked-close",
    "a close that never ends",
    { s3: { 1: tls, 2: closesAsync(false), 10: timesOut } },
    outage("s3"),
  ],
  [
    "blocked-close",
    "a release without the setting",
    { release: "3.6.4", s3: { ...inClose, 2: "" } },
    outage("s3"),
  ],
  ["blocked-close", "the only other voter", { ...among(3), s2: looks, s3: inClose }, outage("s2")],
  [
    "blocked-close",
    "a server that is still closing",
    { s3: inClose },
    found("not-serving", "s3", { at: 40 }),
  ],
  ["new", "a server that has closed", { s3: inClose }, found("not-serving", "s3", { at: 60 })],
  ["new", "a voter that has a quorum left", { ...among(5), s2: looks, s3: inClose }, outage("s2")],
  ["new", "a voter that has kept its leader", { ...among(3), s3: inClose }, outage("s2")],
  ["new", "a long close without TLS", { s3: { ...inClose, 1: "" } }, outage("s3")],
  [
    "new",
    "a long close that should be asynchronous",
    { s3: { ...inClose, 2: closesAsync(true) } },
    outage("s3"),
  ],
  ["new", "a build that does not log the setting", { s3: { ...inClose, 2: "" } }, outage("s3")],
  [
    "new",
    "a leader that has hung up",
    { s3: { ...inClose, 10: losesLeader("java.io.EOFException") } },
    outage("s3"),
  ],
  ["new", "a stall after the close", { s3: { ...inClose, 11: hasClosed } }, outage("s3")],
  ["new", "an outage that lasts much longer", { s3: inClose }, outage("s3", 70)],
  ["new", "a server that was killed early", { s3: { ...inClose, 40: logs.starts } }, outage("s3")],
  ["new", "servers with the patch", { s3: inClose, fixed: ["blocked-close"] }, outage("s3")],

  ["blocked-flush", "a long wait for the log thread", { s3: inFlush }, outage("s3")],
  [
    "new",
    "that wait beside a sender that has ended",
    { s3: { ...inFlush, 12: "LearnerSender exited" } },
    outage("s3"),
  ],
  ["new", "that wait without a timeout", { s3: { ...inFlush, 10: "" } }, outage("s3")],
  ["new", "a wait for another thread", { s3: { ...inFlush, 13: "Shutting down" } }, outage("s3")],
  ["new", "a stall after that wait", { s3: { ...inFlush, 14: logThreadEnds } }, outage("s3")],

  ["4074", "a follower that outlasts a partition", unanswered(cutOff("s3"), 49), outage("s3")],
  ["4074", "one that hears late of its end", unanswered(cutOff("s3"), 30), outage("s3")],
  [
    "4074",
    "one that outlasts its leader's pause",
    unanswered({ kind: "pause", servers: ["s1"] }, 49),
    outage("s3"),
  ],
  ["4074", "the voter that needs it", { ...unanswered(cutOff("s3"), 49), s2: looks }, outage("s2")],
  [
    "4074",
    "a partition just over syncLimit",
    unanswered(cutOff("s3"), 11, { 12: answerFails }),
    found("not-serving", "s3", { at: 11 }),
  ],
  [
    "new",
    "a partition within syncLimit",
    unanswered(cutOff("s3"), 10, { 12: answerFails }),
    found("not-serving", "s3", { at: 11 }),
  ],
  ["4074", "one that sends in line", unanswered(cutOff("s3"), 49, { 2: sendsAsync(false) }), outage("s3")],
  ["new", "one that should not wait", unanswered(cutOff("s3"), 49, { 2: sendsAsync(true) }), outage("s3")],
  ["new", "a stall long after the partition", unanswered(cutOff("s3"), 20), outage("s3")],
  ["new", "an outage long after that stall", unanswered(cutOff("s3"), 49), outage("s3", 80)],
  ["new", "a stall beside a partition of others", unanswered(cutOff("s2"), 49), outage("s3")],
  [
    "new",
    "a stall beside another follower's pause",
    unanswered({ kind: "pause", servers: ["s2"] }, 49),
    outage("s3"),
  ],
  ["new", "a stall without a fault", { ...unanswered(cutOff("s3"), 49), ...among(3) }, outage("s3")],
  ["new", "a stall in a later term", unanswered(cutOff("s3"), 49, { 12: logs.looks }), outage("s3")],
  [
    "new",
    "a read that never times out",
    unanswered(cutOff("s3"), 49, { 50: brokenIn("Learner.readPacket") }),
    outage("s3"),
  ],

  ["blocked-ping", "a leader that does not resign", { s3: inPing }, outage("s3")],
  ["blocked-ping", "a session that expires meanwhile", { s3: inPing }, expiry(20)],
  ["new", "a session that has expired before", { s3: inPing }, expiry(9)],
  ["new", "a session that expires later", { s3: inPing }, expiry(60)],
  [
    "new",
    "a close that has woken the handler",
    { s3: { ...inPing, 11: handlerEnds("java.net.SocketException: Socket closed") } },
    expiry(20),
  ],
  ["new", "a close in another thread", { s3: { ...inPing, 10: closesLearner } }, expiry(20)],
  [
    "new",
    "a main thread that has continued",
    { s3: { ...inPing, 12: inPeerThread("Shutting down") } },
    expiry(20),
  ],
  ["new", "a leader without TLS", { s3: { ...inPing, 1: "" } }, expiry(20)],
])("%s: %s", async ([cause, , scene, finding]) => {
  expect(await causeOfLast(scene, finding)).toBe(cause);
});
