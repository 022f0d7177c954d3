import {
  draft,
  nameOf,
  type PictureItem,
  type PicturePart,
  type Presentation,
  type Server,
  type Source,
  type Taken,
  type Traffic,
} from "../specification/index.ts";
import { inWords } from "../plural.ts";
import { javaSource, zabPaper } from "../zookeeper-sources.ts";
import { perform, type Setting } from "./actions.ts";
import type { Clients } from "./client-history.ts";
import { describeOperations } from "./client-sentences.ts";
import { contains, serversOf } from "./properties.ts";
import { showZxid, type Transaction } from "./protocol/log.ts";
import { deliveredBy, type ToFollower, type ToLeader, type Zab } from "./protocol/state.ts";
import type { StepName, StepParameters } from "./protocol/steps.ts";
import { describeHarm, describeMessage, describeStep, distinguishingValue } from "./sentences.ts";
import { isDown } from "./stay-down.ts";

/** How pages and the terminal show a path. */
export function presentationOf(setting: Setting): Presentation<Zab> {
  return {
    explanation: describeStep,
    finding: describeHarm,
    picture: (now, earlier) => serversOf(now).map((server) => serverPicture(now, earlier, server)),
    traffic: (before, after, taken) =>
      taken.action in setting.steps
        ? trafficOf(setting, before, taken)
        : trafficBetween(before, after, taken.action),
    added: {
      variables: [
        "toLeader",
        "toFollower",
        "everDelivered",
        "reads",
        "seen",
        "waiting",
        "history",
        "addedReads",
        "addedReadsMax",
      ],
      clauses: (before, after) => [...describeQueues(before, after), ...describeOperations(before, after)],
    },
    sources,
  };
}

/** The messages that a variant's own step takes and sends, also those from a leader to itself. */
function describeQueues(before: Zab, after: Zab): readonly string[] {
  const servers = serversOf(after);
  const queues = servers.flatMap((to) => [
    { from: before.leader[to] ?? to, to, old: before.toFollower[to], queue: after.toFollower[to] },
    ...servers.map((from) => ({ from, to, old: before.toLeader[to][from], queue: after.toLeader[to][from] })),
  ]) as readonly { from: Server; to: Server; old: readonly Message[]; queue: readonly Message[] }[];
  const taken = queues.flatMap(({ from, to, old, queue }) =>
    old
      .slice(0, Math.max(0, old.length - queue.length))
      .map(
        (message) =>
          `${nameOf(to)} gets ${describeMessage(message)} from ${from === to ? "itself" : nameOf(from)}`,
      ),
  );
  const sent = queues.flatMap(({ from, to, old, queue }) =>
    queue.slice(old.length).map((message) => ({
      what: `${nameOf(from)} sends ${describeMessage(message)}`,
      to: from === to ? "itself" : nameOf(to),
    })),
  );
  const byMessage = Map.groupBy(sent, ({ what }) => what);
  return [...taken, ...[...byMessage].map(([what, all]) => `${what} to ${inWords(all.map(({ to }) => to))}`)];
}

type Message = ToFollower | ToLeader;

function serverPicture(zab: Zab, earlier: readonly Zab[], server: Server): PicturePart {
  const leader = zab.leader[server];
  const term = zab.term[server];
  const facts: string[] = [];
  // Only a leader has a term. Its `progress` is null for the servers that are not connected to it.
  if (term !== null) {
    const followers = serversOf(zab).filter((each) => each !== server && zab.progress[server][each] !== null);
    facts.push(`followers: ${followers.map(nameOf).join(", ") || "none"}`, phases[term.awaits]);
  } else if (leader !== null) facts.push(`follows ${nameOf(leader)}`);
  if (zab.acceptedEpoch[server] !== zab.currentEpoch[server])
    facts.push(`accepted epoch ${zab.acceptedEpoch[server]}`);
  if ((zab as Partial<Clients>).addedReads?.[server]) facts.push("a read waits");
  return {
    name: nameOf(server),
    ...roleOf(zab, server),
    epoch: zab.currentEpoch[server],
    facts,
    rows: [{ label: "log", items: itemsOf(zab, earlier, server) }],
  };
}

/** A leader's phase, by the message that it awaits. */
const phases = { CEPOCH: "discovery", "ACK-E": "discovery", "ACK-LD": "synchronization", ACK: "broadcast" };

function roleOf(zab: Zab, server: Server): Pick<PicturePart, "role" | "tone"> {
  if (isDown(zab, server)) return { role: "down", tone: "down" };
  if (zab.leader[server] === null) return { role: "looking", tone: "looks" };
  if (zab.leader[server] !== server) return { role: "follower", tone: "follows" };
  // A leader is shown as "elected" until it is established, and awaits only the ACKs of its proposals.
  return zab.term[server]!.awaits === "ACK"
    ? { role: "leader", tone: "leads" }
    : { role: "elected", tone: "looks" };
}

/** A server's log, then what it has only proposed, then what it had earlier and has no more. */
function itemsOf(zab: Zab, earlier: readonly Zab[], server: Server): readonly PictureItem[] {
  const items = new Map<string, PictureItem>();
  const add = (transaction: Transaction, state: NonNullable<PictureItem["state"]>): void => {
    const text = showZxid(transaction.zxid);
    const value = distinguishingValue(zab, transaction);
    // The first state of a zxid wins. So the last loop below marks as lost only what the others have not
    // added.
    if (!items.has(text)) items.set(text, { text, state, notes: value === undefined ? [] : [value] });
  };
  // A server that stops serving forgets what it has delivered, so earlier states count too.
  const wasDelivered = (transaction: Transaction): boolean =>
    [...earlier, zab].some((state) => contains(deliveredBy(state, server), transaction));
  for (const each of zab.log[server]) add(each, wasDelivered(each) ? "committed" : "on disk");
  const term = zab.term[server];
  if (term?.awaits === "ACK") for (const { transaction } of term.open) add(transaction, "proposed");
  for (const state of earlier) for (const each of state.log[server]) add(each, "lost");
  return [...items.values()];
}

/**
 * The messages that a step sends, receives and loses. The model may reduce several steps of the protocol to
 * one. A message that is both sent and received within it is in neither the state before nor the one after.
 * So the step is taken once more, and the queues are compared after each part.
 */
function trafficOf(setting: Setting, start: Zab, taken: Taken): readonly Traffic[] {
  const traffic: Traffic[] = [];
  if (taken.action === "DropFollower") {
    const [leader, follower] = taken.parameters as StepParameters["DropFollower"];
    traffic.push({ kind: "cut", from: nameOf(leader), to: nameOf(follower) });
  }
  const zab = draft(start);
  let before = start;
  perform(setting, zab, taken, ({ action }) => {
    traffic.push(...trafficBetween(before, zab, action));
    // `perform` changes `zab` in place, so the next part is compared with a copy.
    before = draft(zab);
  });
  return traffic;
}

/**
 * The traffic of one step of the protocol, found by comparing the lengths of each queue before and after it.
 */
function trafficBetween(before: Zab, after: Zab, step: string): readonly Traffic[] {
  const traffic: Traffic[] = [];
  const removal = closingSteps.some((name) => name === step) ? "lose" : "receive";
  for (const from of serversOf(after)) {
    for (const to of serversOf(after).filter((each) => each !== from)) {
      const ends = { from: nameOf(from), to: nameOf(to) };
      const oldLength = underWay(before, from, to).length;
      const queue = underWay(after, from, to);
      const removedCount = oldLength - queue.length;
      for (let i = 0; i < removedCount; i++) traffic.push({ ...ends, kind: removal });
      for (const sent of queue.slice(oldLength))
        traffic.push({ ...ends, kind: "send", text: describeMessage(sent) });
    }
  }
  return traffic;
}

/** The steps that close connections. A message that disappears in one of them is lost. */
const closingSteps: readonly StepName[] = [
  "Crash",
  "CrashInSync",
  "DropFollower",
  "LoseFollower",
  "LoseLeader",
  "StepDown",
];

/**
 * The messages from one server to another. If `to` follows `from`, they are in its one queue as a follower.
 * Otherwise they can only be in the queue that `to` has as a leader for `from`, which is empty if there is no
 * such connection.
 */
function underWay(zab: Zab, from: Server, to: Server): readonly (ToFollower | ToLeader)[] {
  return zab.leader[to] === from ? zab.toFollower[to] : zab.toLeader[to][from];
}

const { discovery, synchronization, broadcast } = zabPaper;

/** Where each step is in the paper, and in ZooKeeper. The number is the line at which the method begins. */
const sources: { readonly [action: string]: readonly Source[] } = {
  ...Object.fromEntries(closingSteps.map((name) => [name, [zabPaper.failures]])),
  Follow: [discovery, javaSource("quorum/Learner.registerWithLeader", 486)],
  CountEpoch: [discovery, javaSource("quorum/Leader.getEpochToPropose", 1462)],
  AcceptEpoch: [discovery, javaSource("quorum/Learner.registerWithLeader", 486)],
  CountPromise: [discovery, javaSource("quorum/Leader.waitForEpochAck", 1508)],
  AcceptHistory: [synchronization, javaSource("quorum/Learner.syncWithLeader", 570)],
  CountSynced: [synchronization, javaSource("quorum/Leader.waitForNewLeaderAck", 1613)],
  StartServing: [synchronization, javaSource("quorum/Learner.syncWithLeader", 570)],
  Propose: [broadcast, javaSource("quorum/Leader.propose", 1288)],
  AcceptProposal: [broadcast, javaSource("quorum/Follower.processPacket", 156)],
  CountAck: [broadcast, javaSource("quorum/Leader.processAck", 1047)],
  Deliver: [broadcast, javaSource("quorum/Follower.processPacket", 156)],
};
