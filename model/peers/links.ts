import { makeZxid } from "../zookeeper/zxid.ts";
import { unexpected } from "./deviation.ts";
import { type Ensemble, type Link, at, isQuorum, termOf } from "./ensemble.ts";
import { confirm } from "./files.ts";
import { type Id, contains } from "./history.ts";
import { type Packet, isAckOfProposal } from "./messages.ts";

/*
 * A peer reacts to a packet when a move delivers it. The tested server reacts at once. So its packets are
 * expected as soon as the model sends them, and then wait in the link like any other.
 */

export async function send(ensemble: Ensemble, link: Link, from: Id, packet: Packet): Promise<void> {
  enqueue(link, from, from === ensemble.setup.tested ? await expectPacket(ensemble, link, packet) : packet);
}

export function enqueue(link: Link, from: Id, ...packets: readonly Packet[]): void {
  if (from === link.leader) link.toLearner = [...link.toLearner, ...packets];
  else link.toLeader = [...link.toLeader, ...packets];
}

/** The tested server's next packet must be this one. Throws Deviation. */
export async function expectPacket(ensemble: Ensemble, link: Link, expected: Packet): Promise<Packet> {
  const { server, histories } = ensemble;
  while (!isAckOfProposal(expected) || expected.zxid > link.lastAck) {
    const packet = await server.receive(link, expected);
    if (mayAcknowledge(ensemble, link, packet, expected)) {
      link.lastAck = packet.zxid;
      const history = histories.get(packet.zxid)!;
      const isMore = contains(history, ensemble.tested.confirmed.least);
      if (isMore) await confirm(ensemble, { history: link.received, least: history });
      continue;
    }
    if (expected.type === "CLOSED" && mayCommitAtEnd(ensemble, link, packet)) continue;
    // A server may go by the start of an epoch, or by the last transaction before it.
    const isSameLog =
      packet.type === "ACKEPOCH" && histories.get(packet.zxid) === histories.get(expected.zxid);
    if (packet.type === expected.type && (packet.zxid === expected.zxid || isSameLog)) return packet;
    throw unexpected(packet, { kind: "packet", packet: expected });
  }
  return expected;
}

/**
 * After NEWLEADER, a follower may acknowledge all that it has got, in order. Releases differ in when they do,
 * and in whether they acknowledge what is already committed.
 */
function mayAcknowledge(
  { setup, histories }: Ensemble,
  link: Link,
  packet: Packet,
  expected: Packet,
): boolean {
  const hasAdopted = link.phase === "NEWLEADER" || link.phase === "broadcast";
  if (link.learner !== setup.tested || link.isObserver || !hasAdopted || !isAckOfProposal(packet))
    return false;
  const history = histories.get(packet.zxid);
  const skips = isAckOfProposal(expected) && packet.zxid > expected.zxid;
  return history !== undefined && contains(link.received, history) && packet.zxid > link.lastAck && !skips;
}

/** A leader that shuts down lets its log thread finish. Its own acknowledgement may then complete a quorum. */
function mayCommitAtEnd(ensemble: Ensemble, { leader }: Link, { type, zxid }: Packet): boolean {
  const term = termOf(ensemble, leader);
  if (leader !== ensemble.setup.tested || ensemble.tested.gate === null || term?.awaits !== "ACK")
    return false;
  const acks = term.open.find(({ transaction }) => makeZxid(...transaction.zxid) === zxid)?.acks;
  const hasQuorum = isQuorum(
    ensemble.configuration.voters,
    (id) => id === leader || acks?.has(at(id)) === true,
  );
  return type === "SYNC" || (hasQuorum && (type === "COMMIT" || type === "INFORM"));
}

/** A question that the server answers at once. Whatever it sends before the answer is too much. */
async function ask(ensemble: Ensemble, link: Link, question: Packet, answer: Packet): Promise<void> {
  ensemble.server.pass(link, link.leader === ensemble.setup.tested ? link.learner : link.leader, question);
  await expectPacket(ensemble, link, answer);
}

/** Waits until the tested learner has handled all that it has got. It must report a session that was active. */
export function ping(ensemble: Ensemble, link: Link, session?: number): Promise<void> {
  const question: Packet = { type: "PING", zxid: link.received.zxid };
  return ask(ensemble, link, question, { ...question, ...(session !== undefined && { session }) });
}

/** Waits until the tested leader has handled all that this learner has sent. No session has the number 0. */
export function awaitHandler(ensemble: Ensemble, link: Link): Promise<void> {
  const question: Packet = { type: "REVALIDATE", zxid: -1, session: 0 };
  return ask(ensemble, link, question, { ...question, isValid: false });
}
