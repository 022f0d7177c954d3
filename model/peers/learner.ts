import { epochOf, isStartOfEpoch, makeZxid } from "../zookeeper/zxid.ts";
import { apply, respond, resume, resumed, roleOf } from "./clients.ts";
import { type Ensemble, type Link, at, committedAt, diskOf, lastZxidOf, meet, take } from "./ensemble.ts";
import { confirm } from "./files.ts";
import { type History, commonPrefix, contains, since } from "./history.ts";
import { activate } from "./leader.ts";
import { expectPacket, ping, send } from "./links.ts";
import { type Packet, closed } from "./messages.ts";
import { endTerm, follow, leave } from "./terms.ts";

/*
 * What a learner does with each packet: the steps of model/zab that it completes, and its answer. That model has
 * no observers. They take its handshake, and then their log is what is committed.
 */

type Handler = (ensemble: Ensemble, link: Link, packet: Packet) => Promise<void>;

export const learnerHandlers: Readonly<Partial<Record<Packet["type"], Handler>>> = {
  LEADERINFO: acceptEpoch,
  DIFF: beginSync,
  TRUNC: beginSync,
  SNAP: beginSync,
  NEWLEADER: acceptHistory,
  UPTODATE: startServing,
  PROPOSAL: acceptProposal,
  COMMIT: commit,
  INFORM: inform,
  COMMITANDACTIVATE: reconfigure(commit),
  INFORMANDACTIVATE: reconfigure(inform),
  SYNC: (ensemble, { learner }) => respond(ensemble, learner),
  REVALIDATE: (ensemble, { learner }, { isValid }) => resumed(ensemble, learner, isValid!),
};

async function acceptEpoch(ensemble: Ensemble, link: Link, { zxid }: Packet): Promise<void> {
  const { learner } = link;
  const isTested = learner === ensemble.setup.tested;
  const epoch = epochOf(zxid);
  const { acceptedEpoch, currentEpoch } = diskOf(ensemble, learner);
  const age = epoch < acceptedEpoch ? "older" : epoch > acceptedEpoch ? "newer" : "same";
  if (isTested) meet(ensemble, roleOf(ensemble), { kind: "leaderinfo", epoch: age });
  if (epoch < acceptedEpoch) {
    if (isTested) await expectPacket(ensemble, link, closed);
    return leave(ensemble, learner, "link breaks");
  }
  take(ensemble, "AcceptEpoch", [learner]);
  if (isTested && epoch > acceptedEpoch) ensemble.server.writes(ensemble.tested.armed);
  const promise = epoch > acceptedEpoch ? currentEpoch : -1;
  await send(ensemble, link, learner, {
    type: "ACKEPOCH",
    zxid: lastZxidOf(ensemble, learner),
    epoch: promise,
  });
  if (isTested) await confirm(ensemble, { acceptedEpoch: epoch });
}

async function beginSync(ensemble: Ensemble, link: Link, { type, zxid }: Packet): Promise<void> {
  const base = ensemble.histories.get(type === "DIFF" ? link.peerLastZxid! : zxid)!;
  const committed = commonPrefix(base, committedAt(ensemble, link.leader));
  Object.assign(link, { phase: "sync", base, received: base, committed });
  link.epochStart = type === "DIFF" ? link.peerLastZxid! : zxid;
  if (link.learner !== ensemble.setup.tested) return;
  if (type === "SNAP") noteSync(ensemble, link, "SNAP", base);
  if (type === "TRUNC" && ensemble.members[link.learner]!.snapshot > base.length)
    meet(
      ensemble,
      roleOf(ensemble),
      { kind: "sync", mode: type },
      { kind: "truncates-snapshot", isEpochStart: isStartOfEpoch(zxid) },
    );
}

function noteSync({ tested, histories }: Ensemble, link: Link, mode: Packet["type"], to: History): void {
  const from = histories.get(link.peerLastZxid!)!;
  if (!contains(from, to)) tested.syncs = [...tested.syncs, { mode, from, to }];
}

async function acceptHistory(ensemble: Ensemble, link: Link, { zxid }: Packet): Promise<void> {
  const { learner, isObserver, committed, received, base } = link;
  const { server, tested, setup, members } = ensemble;
  const member = members[learner]!;
  take(ensemble, "AcceptHistory", [learner]);
  if (isObserver) ensemble.zab.log[at(learner)] = committed.log;
  else
    while (diskOf(ensemble, learner).history.length < committed.length)
      take(ensemble, "AcceptProposal", [learner]);
  if (learner === setup.tested) server.writes(ensemble.tested.armed);
  await send(ensemble, link, learner, { type: "ACK", zxid });

  const { mode } = link.sync!;
  if (learner === setup.tested && mode !== "SNAP") noteSync(ensemble, link, mode, committed);
  // An observer acknowledges nothing, so it may put off logging a DIFF.
  const isPutOff = isObserver && mode === "DIFF";
  Object.assign(link, { phase: "NEWLEADER", acknowledged: isPutOff ? base : committed });
  member.epochStart = isStartOfEpoch(link.epochStart!) ? link.epochStart! : 0;
  // SNAP and TRUNC replace the database, and end with a snapshot.
  if (mode !== "DIFF")
    member.uncached = mode === "SNAP" ? base.length : Math.min(member.snapshot, base.length);
  if (mode !== "DIFF") member.snapshot = committed.length;
  const least = isPutOff ? tested.confirmed.least : committed;
  if (learner === setup.tested)
    await confirm(ensemble, { currentEpoch: epochOf(zxid), history: received, least });
}

async function startServing(ensemble: Ensemble, link: Link): Promise<void> {
  const { learner } = link;
  const member = ensemble.members[learner]!;
  const { currentEpoch } = diskOf(ensemble, learner);
  if (link.isObserver) ensemble.zab.log[at(learner)] = link.received.log;
  else {
    while (take(ensemble, "AcceptProposal", [learner]));
    take(ensemble, "StartServing", [learner]);
  }
  member.applied = link.acknowledged;
  await send(ensemble, link, learner, { type: "ACK", zxid: makeZxid(currentEpoch, 0) });
  link.phase = "broadcast";
  member.ballot = { ...member.ballot!, epoch: currentEpoch };
  await acknowledge(ensemble, link);
  if (learner === ensemble.setup.tested) {
    ensemble.tested.lastBallot = member.ballot;
    await ping(ensemble, link);
  }
  await apply(ensemble, learner, link.committed);
  await resume(ensemble, learner);
}

/** The learner logs what it has received. A follower acknowledges each record. */
export async function acknowledge(ensemble: Ensemble, link: Link): Promise<void> {
  const { server, tested, setup } = ensemble;
  const { learner, received } = link;
  const news = since(link.acknowledged, received);
  if (learner === setup.tested && news.length > 0) {
    if (tested.gate === "append" || tested.gate === "sync") {
      // A follower may have logged the open proposals at NEWLEADER. Its log thread then gets none of them.
      const { synced } = await server.files({ written: tested.confirmed, synced: tested.confirmed });
      if (!contains(synced.history, received)) await server.reach({ at: "gate", gate: tested.gate });
      return;
    }
    server.writes(ensemble.tested.armed);
    if (link.isObserver) await server.reach({ at: "logged", history: received });
    if (link.isObserver) await confirm(ensemble, { history: received, least: received });
  }
  for (const { zxid } of link.isObserver ? [] : news)
    await send(ensemble, link, learner, { type: "ACK", zxid });
  link.acknowledged = received;
}

/** The leader's own writes continue while it synchronizes a learner. */
function noteTraffic(link: Link, { type, zxid }: Packet): void {
  if (link.phase === "NEWLEADER") link.sync = { ...link.sync!, open: "traffic" };
  else if (link.phase === "sync" && type !== "PROPOSAL" && zxid > link.sync!.committed)
    link.sync = { ...link.sync!, open: "commit" };
}

async function acceptProposal(ensemble: Ensemble, link: Link, packet: Packet): Promise<void> {
  link.received = ensemble.histories.get(packet.zxid)!;
  if (link.phase !== "broadcast") return noteTraffic(link, packet);
  take(ensemble, "AcceptProposal", [link.learner]);
  await acknowledge(ensemble, link);
}

async function commit(ensemble: Ensemble, link: Link, packet: Packet): Promise<void> {
  link.committed = ensemble.histories.get(packet.zxid)!;
  if (link.phase !== "broadcast") return noteTraffic(link, packet);
  take(ensemble, "Deliver", [link.learner]);
  await apply(ensemble, link.learner, link.committed);
}

async function inform(ensemble: Ensemble, link: Link, packet: Packet): Promise<void> {
  link.received = link.committed = ensemble.histories.get(packet.zxid)!;
  if (link.phase !== "broadcast") return noteTraffic(link, packet);
  ensemble.zab.log[at(link.learner)] = link.received.log;
  await acknowledge(ensemble, link);
  await apply(ensemble, link.learner, link.committed);
}

/** A learner whose own role changes connects again, without an election. */
function reconfigure(handle: Handler): Handler {
  return async (ensemble, link, packet) => {
    const { learner } = link;
    const { tested, setup, members, configuration } = ensemble;
    if (learner === setup.tested) await activate(ensemble, roleOf(ensemble));
    if (configuration.voters.includes(learner) !== link.isObserver) return handle(ensemble, link, packet);
    const { ballot } = members[learner]!;
    if (link.isObserver) ensemble.zab.log[at(learner)] = ensemble.histories.get(packet.zxid)!.log;
    if (learner === setup.tested)
      tested.confirmed = { ...tested.confirmed, history: diskOf(ensemble, learner).history };
    await endTerm(ensemble, learner, "reconfig");
    await follow(ensemble, learner, ballot!);
  };
}
