import { type Zxid, makeZxid } from "../zookeeper/zxid.ts";
import { apply, classOf, resume } from "./clients.ts";
import {
  type Ensemble,
  type Link,
  at,
  committedAt,
  diskOf,
  isQuorum,
  lastZxidOf,
  linksOf,
  meet,
  name,
  progressOf,
  queueOf,
  take,
  termOf,
} from "./ensemble.ts";
import { confirm } from "./files.ts";
import { type History, type Id, type Write, contains, isOpen } from "./history.ts";
import { awaitHandler, expectPacket, send } from "./links.ts";
import { type Packet, closed } from "./messages.ts";
import type { Role } from "./situation.ts";
import { synchronize } from "./sync.ts";
import { leave } from "./terms.ts";

/* What a leader does with each packet: a step of model/zab, and the packets that stand for its messages. */

type Handler = (ensemble: Ensemble, link: Link, packet: Packet) => Promise<void>;

export const leaderHandlers: Readonly<Partial<Record<Packet["type"], Handler>>> = {
  FOLLOWERINFO: countEpoch,
  OBSERVERINFO: countEpoch,
  ACKEPOCH: countPromise,
  ACK: (ensemble, link, { zxid }) =>
    progressOf(ensemble, link) === "ACK-E" ? countSynced(ensemble, link) : countAck(ensemble, link, zxid),
  REQUEST: takeRequest,
  async REVALIDATE(ensemble, link, packet) {
    const isValid = isOpen(diskOf(ensemble, link.leader).history, packet.session!);
    await send(ensemble, link, link.leader, { ...packet, isValid });
    if (link.leader === ensemble.setup.tested)
      meet(ensemble, { kind: "leads" }, { kind: "revalidates", isOpen: isValid });
  },
};

/** Counts a learner's answer in one of the three waits for a quorum. Returns the links that get a reply. */
function count(
  ensemble: Ensemble,
  { leader, learner }: Link,
  step: "CountEpoch" | "CountPromise" | "CountSynced",
): readonly Link[] {
  const term = termOf(ensemble, leader)!;
  const hasAnswered = (id: Id): boolean =>
    id === learner || (term.awaits !== "ACK" && term.answered.has(at(id)));
  const links = linksOf(ensemble, leader);
  const before = links.map((link) => queueOf(ensemble, link.learner).length);
  take(ensemble, step, [leader, learner], isQuorum(ensemble.configuration.voters, hasAnswered));
  return links.filter((link, position) => queueOf(ensemble, link.learner).length > before[position]!);
}

/** The tested leader must not answer yet. */
async function awaitsMore(
  ensemble: Ensemble,
  link: Link,
  what: "epochs" | "promises" | "acks",
): Promise<void> {
  if (link.leader !== ensemble.setup.tested) return;
  await ensemble.server.reach({ at: what, of: link.learner });
  meet(ensemble, { kind: "leads-learner", isVoter: !link.isObserver }, { kind: "waits", of: what });
}

async function countEpoch(ensemble: Ensemble, link: Link): Promise<void> {
  const { leader } = link;
  const isFirst = termOf(ensemble, leader)!.awaits === "CEPOCH" && leader === ensemble.setup.tested;
  const answered = count(ensemble, link, "CountEpoch");
  if (answered.length === 0) return awaitsMore(ensemble, link, "epochs");
  const { acceptedEpoch } = diskOf(ensemble, leader);
  if (isFirst) ensemble.server.writes(ensemble.tested.armed);
  for (const each of answered)
    await send(ensemble, each, leader, { type: "LEADERINFO", zxid: makeZxid(acceptedEpoch, 0) });
  if (!isFirst) return;
  await ensemble.server.reach({ at: "promises", of: leader });
  await confirm(ensemble, { acceptedEpoch });
}

async function countPromise(ensemble: Ensemble, link: Link, { zxid, epoch }: Packet): Promise<void> {
  const { leader, learner } = link;
  const { server, setup } = ensemble;
  const { awaits } = termOf(ensemble, leader)!;
  link.peerLastZxid = zxid;
  if (awaits !== "ACK-E") {
    if (await synchronize(ensemble, link)) count(ensemble, link, "CountPromise");
    else await leave(ensemble, learner, leader === setup.tested ? "timeout" : "link breaks");
    return;
  }
  // `Leader.waitForEpochAck` refuses a learner that is ahead. With -1, it is behind any epoch.
  if ((epoch! - diskOf(ensemble, leader).currentEpoch || zxid - lastZxidOf(ensemble, leader)) > 0) {
    if (leader === setup.tested) await expectPacket(ensemble, link, closed);
    if (leader === setup.tested) meet(ensemble, { kind: "leads" }, { kind: "refuses-learner" });
    return leave(ensemble, learner, "link breaks");
  }
  const answered = count(ensemble, link, "CountPromise");
  if (answered.length === 0) return awaitsMore(ensemble, link, "promises");
  take(ensemble, "AcceptHistory", [leader]);
  take(ensemble, "CountSynced", [leader, leader]);
  if (leader === setup.tested) {
    // Its handlers send while it writes the epoch. We read afterward, so that a fault there has one course.
    server.writes(ensemble.tested.armed);
    await server.reach({ at: "acks", of: leader });
    await confirm(ensemble, { currentEpoch: diskOf(ensemble, leader).currentEpoch });
  }
  const refused: Link[] = [];
  for (const each of answered) if (!(await synchronize(ensemble, each))) refused.push(each);
  for (const each of refused) await leave(ensemble, each.learner, "link breaks");
}

async function countSynced(ensemble: Ensemble, link: Link): Promise<void> {
  const { leader } = link;
  const isFirst = termOf(ensemble, leader)!.awaits === "ACK-LD";
  const answered = count(ensemble, link, "CountSynced");
  if (answered.length === 0) return awaitsMore(ensemble, link, "acks");
  const { history, currentEpoch } = diskOf(ensemble, leader);
  const member = ensemble.members[leader]!;
  if (isFirst) {
    take(ensemble, "StartServing", [leader]);
    member.epochStart = makeZxid(currentEpoch, 0);
    member.ballot = { ...member.ballot!, epoch: currentEpoch };
    name(ensemble, member.epochStart, history);
  }
  for (const each of answered) await send(ensemble, each, leader, { type: "UPTODATE", zxid: -1 });
  if (!isFirst) return;
  if (leader === ensemble.setup.tested) {
    ensemble.tested.lastBallot = member.ballot!;
    await ensemble.server.reach({ at: "tick" });
    await confirm(ensemble, { least: history });
  }
  member.applied = history;
  await resume(ensemble, leader);
}

async function takeRequest(ensemble: Ensemble, link: Link, { request }: Packet): Promise<void> {
  const { leader } = link;
  const isSync = request!.kind === "sync";
  const { history } = diskOf(ensemble, leader);
  const mustWait = isSync && committedAt(ensemble, leader) !== history;
  if (mustWait) link.syncs = [...link.syncs, history];
  else if (isSync) await send(ensemble, link, leader, { type: "SYNC", zxid: 0 });
  else await propose(ensemble, leader, request as Write);
  if (leader !== ensemble.setup.tested) return;
  // It passes the leader's queues first, where the next request could overtake it.
  if (mustWait) await ensemble.server.reach({ at: "acks", of: 0 });
  meet(ensemble, { kind: "leads" }, { kind: "forwarded", request: classOf(request!), mustWait });
}

export async function propose(ensemble: Ensemble, leader: Id, write: Write): Promise<void> {
  const previous = diskOf(ensemble, leader).history;
  take(ensemble, "Propose", [leader]);
  take(ensemble, "AcceptProposal", [leader]);
  const log = ensemble.zab.log[at(leader)];
  const zxid = makeZxid(...log.at(-1)!.zxid);
  name(ensemble, zxid, { zxid, length: log.length, previous, write, log });
  if (write.kind === "reconfig") ensemble.reconfig = { ...ensemble.reconfig!, zxid };
  for (const link of linksOf(ensemble, leader))
    if (link.sync !== undefined && !link.isObserver)
      await send(ensemble, link, leader, { type: "PROPOSAL", zxid });
  // Without a follower, nothing else would keep the next request from overtaking this one.
  if (leader === ensemble.setup.tested && ensemble.tested.gate !== null)
    await ensemble.server.reach({ at: "proposed", history: diskOf(ensemble, leader).history });
  await countOwnAcks(ensemble, leader);
}

/** The leader counts itself for what it has logged. */
export async function countOwnAcks(ensemble: Ensemble, leader: Id): Promise<void> {
  const { server, tested, setup } = ensemble;
  const { history } = diskOf(ensemble, leader);
  if (leader === setup.tested && tested.confirmed.least !== history) {
    tested.confirmed = { ...tested.confirmed, history };
    if (tested.gate === "append" || tested.gate === "sync")
      return server.reach({ at: "gate", gate: tested.gate });
    server.writes(ensemble.tested.armed);
    await server.reach({ at: "logged", history });
    await confirm(ensemble, { least: history });
  }
  await countAcks(ensemble, leader, leader, history.zxid);
}

async function countAck(ensemble: Ensemble, link: Link, zxid: Zxid): Promise<void> {
  const { leader, learner } = link;
  const before = committedAt(ensemble, leader);
  await countAcks(ensemble, leader, learner, zxid);
  if (leader !== ensemble.setup.tested) return;
  await awaitHandler(ensemble, link);
  if (ensemble.histories.get(zxid)!.length <= before.length) return;
  const hasOwn = contains(ensemble.tested.confirmed.least, ensemble.histories.get(zxid)!);
  const voters = ensemble.configuration.voters.length;
  const role: Role =
    ensemble.reconfig === null ? { kind: "leads-among", voters } : { kind: "leads-in-reconfig" };
  meet(ensemble, role, { kind: "ack", hasQuorum: committedAt(ensemble, leader) !== before, hasOwn });
}

/** Counts a server's acknowledgements up to this zxid. */
async function countAcks(ensemble: Ensemble, leader: Id, from: Id, upTo: Zxid): Promise<void> {
  for (;;) {
    const [ack] = ensemble.zab.toLeader[at(leader)][at(from)];
    const term = termOf(ensemble, leader)!;
    if (ack?.type !== "ACK" || makeZxid(...ack.zxid) > upTo || term.awaits !== "ACK") return;
    const zxid = makeZxid(...ack.zxid);
    const acks = term.open.find(({ transaction }) => makeZxid(...transaction.zxid) === zxid)?.acks;
    const hasQuorum = quorumsFor(ensemble, zxid).every((voters) =>
      isQuorum(voters, (id) => id === from || acks?.has(at(id)) === true),
    );
    take(ensemble, "CountAck", [leader, from], hasQuorum);
    if (acks === undefined || !hasQuorum) continue;
    const { ahead } = ensemble.tested;
    if (leader === ensemble.setup.tested && ahead?.history.zxid === zxid)
      meet(
        ensemble,
        { kind: "leads" },
        { kind: "commits-ahead", isOwn: from === leader, mode: ahead.mode },
        { kind: "earlier-ack", isCounted: acks.has(at(ahead.learner)) },
      );
    await commit(ensemble, leader, ensemble.histories.get(zxid)!);
  }
}

/** From its proposal on, a reconfig needs a quorum of the old voters and one of the new. */
function quorumsFor({ reconfig, configuration }: Ensemble, zxid: Zxid): readonly (readonly Id[])[] {
  return reconfig?.zxid !== undefined && zxid >= reconfig.zxid
    ? [reconfig.from, reconfig.to]
    : [configuration.voters];
}

async function commit(ensemble: Ensemble, leader: Id, history: History): Promise<void> {
  const { zxid, write } = history;
  const activates = write!.kind === "reconfig";
  take(ensemble, "Deliver", [leader]);
  if (activates) ensemble.configuration = { version: zxid, voters: write!.voters! };
  for (const link of linksOf(ensemble, leader).filter(({ sync }) => sync !== undefined)) {
    const type = link.isObserver ? "INFORM" : "COMMIT";
    await send(ensemble, link, leader, { type: activates ? `${type}ANDACTIVATE` : type, zxid });
    for (; link.syncs[0] === history; link.syncs = link.syncs.slice(1))
      await send(ensemble, link, leader, { type: "SYNC", zxid: 0 });
  }
  if (activates && leader === ensemble.setup.tested) await activate(ensemble, { kind: "leads" });
  await apply(ensemble, leader, history);
}

/** The tested server takes the new configuration, and starts its election again without looking for a leader. */
export async function activate(ensemble: Ensemble, role: Role): Promise<void> {
  const { server, tested, configuration, setup } = ensemble;
  const changed = ensemble.ids.find(
    (id) => configuration.voters.includes(id) !== tested.configuration.voters.includes(id),
  )!;
  const isVoter = configuration.voters.includes(changed);
  meet(ensemble, role, { kind: "reconfig", isItself: changed === setup.tested, isVoter });
  await server.restartsElection();
  Object.assign(tested, { configuration, hearsVotes: false, election: { ...tested.election, round: 0 } });
}
