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
import { javaSource, zabPaper } from "../zookeeper-sources.ts";
import { perform, type Setting } from "./actions.ts";
import { contains, serversOf } from "./properties.ts";
import { showZxid, type Transaction } from "./protocol/log.ts";
import { deliveredBy, type ToFollower, type ToLeader, type Zab } from "./protocol/state.ts";
import type { StepName } from "./protocol/steps.ts";
import { describeHarm, describeMessage, describeStep, distinction } from "./sentences.ts";

/** How pages and the terminal show a path. */
export function presentationOf(setting: Setting): Presentation<Zab> {
  return {
    explanation: describeStep,
    finding: describeHarm,
    picture: (now, earlier) => serversOf(now).map((server) => boxOf(now, earlier, server)),
    traffic: (before, _, taken) => trafficOf(setting, before, taken),
    sources,
  };
}

function boxOf(zab: Zab, earlier: readonly Zab[], server: Server): PicturePart {
  const leader = zab.leader[server];
  const term = zab.term[server];
  const facts: string[] = [];
  if (term !== null) {
    const followers = serversOf(zab).filter((each) => each !== server && zab.progress[server][each] !== null);
    facts.push(`followers: ${followers.map(nameOf).join(", ") || "none"}`, phases[term.awaits]);
  } else if (leader !== null) facts.push(`follows ${nameOf(leader)}`);
  if (zab.acceptedEpoch[server] !== zab.currentEpoch[server])
    facts.push(`accepted epoch ${zab.acceptedEpoch[server]}`);
  return {
    name: nameOf(server),
    ...roleOf(zab, server),
    epoch: zab.currentEpoch[server],
    facts,
    rows: [{ label: "log", items: itemsOf(zab, earlier, server) }],
  };
}

const phases = { CEPOCH: "discovery", "ACK-E": "discovery", "ACK-LD": "synchronization", ACK: "broadcast" };

function roleOf(zab: Zab, server: Server): Pick<PicturePart, "role" | "tone"> {
  if (zab.leader[server] === null) return { role: "looking", tone: "looks" };
  if (zab.leader[server] !== server) return { role: "follower", tone: "follows" };
  return zab.term[server]!.awaits === "ACK"
    ? { role: "leader", tone: "leads" }
    : { role: "elected", tone: "looks" };
}

/** A server's log, then what it has only proposed, then what it had earlier and has no more. */
function itemsOf(zab: Zab, earlier: readonly Zab[], server: Server): readonly PictureItem[] {
  const items = new Map<string, PictureItem>();
  const add = (transaction: Transaction, state: NonNullable<PictureItem["state"]>): void => {
    const text = showZxid(transaction.zxid);
    const value = distinction(zab, transaction);
    if (!items.has(text)) items.set(text, { text, state, notes: value === undefined ? [] : [value] });
  };
  const wasDelivered = (transaction: Transaction): boolean =>
    [...earlier, zab].some((state) => contains(deliveredBy(state, server), transaction));
  for (const each of zab.log[server]) add(each, wasDelivered(each) ? "committed" : "on disk");
  const term = zab.term[server];
  if (term?.awaits === "ACK") for (const { transaction } of term.open) add(transaction, "proposed");
  for (const state of earlier) for (const each of state.log[server]) add(each, "lost");
  return [...items.values()];
}

/** A merged step leaves no trace of the messages within it. So it is taken once more, part by part. */
function trafficOf(setting: Setting, start: Zab, taken: Taken): readonly Traffic[] {
  if (!(taken.action in setting.steps)) return [];
  const traffic: Traffic[] = [];
  if (taken.action === "DropFollower") {
    const [from, to] = (taken.parameters as readonly Server[]).map(nameOf);
    traffic.push({ kind: "cut", from: from!, to: to! });
  }
  const zab = draft(start);
  let before = start;
  perform(setting, zab, taken, ({ action }) => {
    for (const from of serversOf(zab)) {
      for (const to of serversOf(zab).filter((each) => each !== from)) {
        const ends = { from: nameOf(from), to: nameOf(to) };
        const old = underWay(before, from, to);
        const now = underWay(zab, from, to);
        const kind = closing.includes(action as StepName) ? "lose" : "receive";
        for (let gone = now.length; gone < old.length; gone++) traffic.push({ ...ends, kind });
        for (const sent of now.slice(old.length))
          traffic.push({ ...ends, kind: "send", text: describeMessage(sent) });
      }
    }
    before = draft(zab);
  });
  return traffic;
}

const closing: readonly StepName[] = [
  "Crash",
  "CrashInSync",
  "DropFollower",
  "LoseFollower",
  "LoseLeader",
  "StepDown",
];

function underWay(zab: Zab, from: Server, to: Server): readonly (ToFollower | ToLeader)[] {
  return zab.leader[to] === from ? zab.toFollower[to] : zab.toLeader[to][from];
}

const { discovery, synchronization, broadcast } = zabPaper;

/** Where each step is in the paper, and in ZooKeeper. */
const sources: { readonly [action: string]: readonly Source[] } = {
  ...Object.fromEntries(closing.map((name) => [name, [zabPaper.failures]])),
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
