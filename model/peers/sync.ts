import { codeOf } from "../zookeeper/code.ts";
import { defaultRelease } from "../releases.ts";
import { startForwarding, syncFollower } from "../zookeeper/learner-handler.ts";
import { type Zxid, isStartOfEpoch, makeZxid } from "../zookeeper/zxid.ts";
import { type Conduct, Deviation, unexpected } from "./deviation.ts";
import { type Ensemble, type Link, at, committedAt, diskOf, meet, termOf } from "./ensemble.ts";
import {
  type History,
  commonPrefix,
  contains,
  emptyHistory,
  longestPrefix,
  since,
  zxidsOf,
} from "./history.ts";
import { enqueue, send } from "./links.ts";
import type { Packet } from "./messages.ts";
import type { Relation } from "./situation.ts";

/*
 * In model/zab, NEWLEADER carries the leader's history. ZooKeeper sends it as DIFF, TRUNC or SNAP, with
 * proposals and commits. A peer chooses among them as the model zookeeper does. The tested server may choose
 * any that leaves the learner with its history.
 */

const code = codeOf(defaultRelease);
const commitLogCountDefault = 500;

/** The leader synchronizes a learner. False if it does not, and the learner must leave. */
export async function synchronize(ensemble: Ensemble, link: Link): Promise<boolean> {
  const { setup, server, members } = ensemble;
  const { leader, peerLastZxid = 0 } = link;
  const own = ensemble.histories.get(peerLastZxid)!;
  const proposed = diskOf(ensemble, leader).history;
  const committed = committedAt(ensemble, leader);
  // A leader need not truncate what it has not applied. It may wait until it has.
  const mayWait =
    leader === setup.tested &&
    contains(proposed, own) &&
    !contains(members[leader]!.applied ?? proposed, own);
  const planned = plan(ensemble, link, peerLastZxid);
  if (mayWait) {
    const mode = planned[0]!.type;
    const of = contains(committed, own) ? "applied" : "committed";
    meet(ensemble, { kind: "leads" }, { kind: "learner-ahead", of }, { kind: "planned-sync", mode });
    ensemble.tested.ahead = { learner: link.learner, history: own, mode };
    if (!(await server.synchronizes(link))) return false;
  }
  if (truncatesSnapshot(ensemble, link, own, planned[0]!)) return false;
  const packets = leader === setup.tested ? await receiveSync(ensemble, link, own, planned) : planned;
  const [first] = packets as readonly [Packet];
  enqueue(link, leader, ...packets);
  const isOpen = committed !== proposed && !link.isObserver;
  link.sync = {
    mode: first.type,
    committed: committed.zxid,
    leader: termOf(ensemble, leader)!.awaits === "ACK" ? "established" : "new",
    logs: peerLastZxid > 0 && isStartOfEpoch(peerLastZxid) ? "epoch start" : relationOf(own, committed),
    open: isOpen ? "proposals" : "nothing",
  };
  if (leader === setup.tested) meetOrigin(ensemble, first.type, own, committed);
  if (first.type === "TRUNC") truncate(ensemble, link, ensemble.histories.get(first.zxid)!);
  // Open proposals may also follow NEWLEADER.
  const sent =
    packets.findLast(({ type }) => type === "PROPOSAL")?.zxid ?? (first.type === "DIFF" ? own.zxid : 0);
  for (const { zxid } of isOpen ? since(committed, proposed) : [])
    if (zxid > sent) await send(ensemble, link, leader, { type: "PROPOSAL", zxid });
  return true;
}

/** No learner can undo a part of a snapshot (the defect truncated-snapshot), so a peer hangs up instead. */
function truncatesSnapshot(
  { setup, tested, histories }: Ensemble,
  link: Link,
  own: History,
  first: Packet,
): boolean {
  const isCut = (snapshot: History): boolean =>
    contains(own, snapshot) && !contains(histories.get(first.zxid)!, snapshot);
  const isTruncated = first.type === "TRUNC" && link.learner === setup.tested;
  return isTruncated && tested.syncs.some(({ mode, to }) => mode === "SNAP" && isCut(to));
}

/** A server keeps a transaction in other places if it has got that in a synchronization. */
function meetOrigin(ensemble: Ensemble, mode: Packet["type"], own: History, committed: History): void {
  const [missing] = since(commonPrefix(own, committed), committed);
  const sync = ensemble.tested.syncs.findLast(
    ({ from, to }) => missing && contains(to, missing) && !contains(from, missing),
  );
  if (sync === undefined) return;
  const before = commonPrefix(own, sync.from) === emptyHistory ? "nothing" : "records";
  const after = contains(sync.to, committed) ? "nothing" : "records";
  const origin = { kind: "passes-on", mode, gotBy: sync.mode } as const;
  meet(ensemble, { kind: "leads" }, origin, { kind: "around", before, after });
}

export function relationOf(own: History, history: History): Relation {
  if (own === history) return "same";
  if (own === emptyHistory) return "empty";
  if (contains(history, own)) return "behind";
  return contains(own, history) ? "ahead" : "diverged";
}

/** `LearnerHandler.run`, from `syncFollower` to NEWLEADER. */
function plan(ensemble: Ensemble, { leader, isObserver }: Link, peerLastZxid: Zxid): readonly Packet[] {
  const { setup, members, configuration } = ensemble;
  const member = members[leader]!;
  const { history: proposed, acceptedEpoch } = diskOf(ensemble, leader);
  const committed = committedAt(ensemble, leader);
  const applied = member.applied ?? committed;
  const database = {
    lastProcessedZxid: Math.max(applied.zxid, member.epochStart),
    committedLog: zxidsOf(applied)
      .slice(member.uncached)
      .slice(-(setup.commitLogCount ?? commitLogCountDefault)),
    dataTree: [],
  };
  const constants = { code: code, bounds: { logSync: 0 } };
  const { packets, currentZxid } = syncFollower(constants, database, { log: [] }, peerLastZxid);
  const toBeApplied = since(applied, committed).map(({ zxid }) => zxid);
  const rest = startForwarding(
    { toBeApplied, outstandingProposals: since(committed, proposed) },
    currentZxid,
    isObserver,
  );
  const newLeader: Packet = { type: "NEWLEADER", zxid: makeZxid(acceptedEpoch, 0), configuration };
  return [...[...packets, ...rest].map(({ type, zxid }) => ({ type, zxid })), newLeader];
}

/** The tested leader's packets up to NEWLEADER, for a learner that has `own`. Throws Deviation. */
async function receiveSync(
  ensemble: Ensemble,
  link: Link,
  own: History,
  planned: readonly Packet[],
): Promise<readonly Packet[]> {
  const { server, histories, configuration } = ensemble;
  const committed = committedAt(ensemble, link.leader);
  const proposed = link.isObserver ? committed : diskOf(ensemble, link.leader).history;
  const newLeader = planned.at(-1)!;
  const packets: Packet[] = [];
  const next = async (): Promise<Packet> => {
    packets.push(await server.receive(link, { ...(planned[packets.length] ?? newLeader), configuration }));
    return packets.at(-1)!;
  };

  const first = await next();
  let received = baseAfter(ensemble, first, own, committed, proposed);
  const kept = commonPrefix(own, committed);
  // Nobody counts on what an observer has.
  if (first.type === "TRUNC" && !link.isObserver && !contains(received, kept)) {
    const seen: Conduct = { kind: "sync-start", packet: first, learnerZxid: own.zxid };
    throw new Deviation("truncates-committed", seen, { kind: "keeps", zxid: kept.zxid });
  }
  let told = commonPrefix(received, committed);
  for (;;) {
    const allowed = [
      ...since(received, proposed)
        .slice(0, 1)
        .map(({ zxid }): Packet => ({ type: "PROPOSAL", zxid })),
      ...since(told, commonPrefix(received, committed))
        .slice(0, 1)
        .map(({ zxid }): Packet => ({ type: "COMMIT", zxid })),
      ...(told === committed ? [newLeader] : []),
    ];
    const packet = await next();
    if (!allowed.some(({ type, zxid }) => type === packet.type && zxid === packet.zxid)) {
      const expected = allowed.map(sending);
      throw packet.type === "CLOSED"
        ? unexpected(packet, ...expected)
        : new Deviation("wrong-sync", sending(packet), ...expected);
    }
    if (packet.type === "NEWLEADER") return packets;
    if (packet.type === "PROPOSAL") received = histories.get(packet.zxid)!;
    else told = histories.get(packet.zxid)!;
  }
}

function sending(packet: Packet): Conduct {
  return { kind: "packet", packet };
}

/** What a learner with `own` has after the tested leader's first packet. Throws Deviation. */
function baseAfter(
  { histories }: Ensemble,
  first: Packet,
  own: History,
  committed: History,
  proposed: History,
): History {
  if (!["DIFF", "TRUNC", "SNAP"].includes(first.type)) throw unexpected(first, { kind: "sync" });
  const seen: Conduct = { kind: "sync-start", packet: first, learnerZxid: own.zxid };
  const named = histories.get(first.zxid);
  if (named === undefined || !contains(committed, named))
    throw new Deviation("wrong-sync", seen, { kind: "committed", zxid: committed.zxid });
  if (first.type === "SNAP") return named;

  const shared = commonPrefix(own, proposed);
  const base = first.type === "DIFF" ? own : longestPrefix(own, ({ zxid }) => zxid <= first.zxid);
  const shorter: Packet = shared === own ? { type: "DIFF", zxid: -1 } : { type: "TRUNC", zxid: shared.zxid };
  if (!contains(shared, base) || (first.type === "TRUNC" && base !== named))
    throw new Deviation("wrong-sync", seen, sending({ type: "SNAP", zxid: -1 }), sending(shorter));
  return base;
}

/**
 * The learner's acknowledgements of truncated proposals do not count any more. A peer obeys the tested server
 * at once. Differs: model/zab never truncates what a leader still counts.
 */
function truncate(ensemble: Ensemble, { leader, learner }: Link, base: History): void {
  const { zab, setup } = ensemble;
  const term = termOf(ensemble, leader)!;
  if (leader === setup.tested) zab.log[at(learner)] = base.log;
  if (term.awaits !== "ACK") return;
  const open = term.open.map((proposal) => ({ ...proposal, acks: proposal.acks.without(at(learner)) }));
  zab.term[at(leader)] = { ...term, open };
}
