import { makeZxid } from "../zookeeper/zxid.ts";
import { apply, roleOf, stopServing } from "./clients.ts";
import { Deviation } from "./deviation.ts";
import {
  type Ensemble,
  type Link,
  committedAt,
  diskOf,
  leads,
  linksOf,
  meet,
  ownVote,
  take,
} from "./ensemble.ts";
import { allowedDisks } from "./files.ts";
import { type History, type Id, contains, emptyHistory } from "./history.ts";
import { expectPacket, send } from "./links.ts";
import { look } from "./look.ts";
import { type Ballot, closed } from "./messages.ts";
import type { Ending, Fact, Role, Stage } from "./situation.ts";
import type { Disk, DiskStepFault } from "./tested-server.ts";

/* A term is a server's time as the leader, or with one leader. */

export async function lead(ensemble: Ensemble, id: Id, ballot: Ballot): Promise<void> {
  const member = ensemble.members[id]!;
  member.ballot = ballot;
  member.snapshot = diskOf(ensemble, id).history.length;
  if (id !== ensemble.setup.tested) return;
  ensemble.terms++;
  ensemble.server.writes(ensemble.tested.armed);
  await ensemble.server.reach({ at: "epochs", of: id });
}

/** A server connects to the one that it takes for the leader. One that does not lead hangs up. */
export async function follow(ensemble: Ensemble, learner: Id, ballot: Ballot): Promise<void> {
  const { members, setup, server } = ensemble;
  const { leader } = ballot;
  const configuration = learner === setup.tested ? ensemble.tested.configuration : ensemble.configuration;
  const isObserver = !configuration.voters.includes(learner);
  const { history, acceptedEpoch } = diskOf(ensemble, learner);
  const logs = { base: history, received: history, committed: emptyHistory, acknowledged: emptyHistory };
  const queues = { toLearner: [], toLeader: [], syncs: [] };
  const link: Link = { learner, leader, isObserver, phase: "handshake", lastAck: 0, ...logs, ...queues };
  Object.assign(members[learner]!, { ballot, link });
  if (learner === setup.tested) ensemble.terms++;
  await server.open(link);
  const type = isObserver ? "OBSERVERINFO" : "FOLLOWERINFO";
  await send(ensemble, link, learner, { type, zxid: makeZxid(acceptedEpoch, 0), configuration });
  if (leads(ensemble, leader)) take(ensemble, "Follow", [learner, leader]);
  else await leave(ensemble, learner, "link breaks");
}

/** The tested server's held thread applies what is committed. */
export async function resumeApplying(ensemble: Ensemble): Promise<void> {
  const { tested, server, setup, members } = ensemble;
  const { link, applied } = members[setup.tested]!;
  await server.release();
  tested.gate = null;
  if (applied !== null)
    await apply(ensemble, setup.tested, link?.committed ?? committedAt(ensemble, setup.tested));
}

/** A fault that has not happened by the end of a term does not happen at all. */
export async function prepareEnd(ensemble: Ensemble, ending: Ending): Promise<void> {
  const { tested, server } = ensemble;
  if (tested.armed !== null) await server.disarm();
  tested.armed = null;
  if (tested.gate === "apply" && ending !== "crash" && ending !== "power cut") await resumeApplying(ensemble);
}

/** A server's term ends, and with it those of its learners. The tested server then looks for a leader. */
export async function leave(ensemble: Ensemble, id: Id, ending: Ending): Promise<void> {
  if (id !== ensemble.setup.tested) return endTerm(ensemble, id, ending);
  await prepareEnd(ensemble, ending);
  const { server, tested, members } = ensemble;
  const member = members[id]!;
  const allowed = allowedDisks(ensemble);
  const likely = likelyDisk(ensemble, ending);
  const restart = async (fault: Exclude<DiskStepFault, "disk error">): Promise<void> => {
    await server.restart(fault);
    member.uncached = member.snapshot;
    tested.gate = null;
    await look(ensemble, 1, allowed, likely);
    tested.lastBallot = { ...ownVote(ensemble, id), round: 0 };
  };
  if (member.ballot === null) meet(ensemble, { kind: "looks" }, { kind: "end", ending });
  else if (member.link === null && linksOf(ensemble, id).length === 0)
    meet(ensemble, { kind: "leads-nobody" }, { kind: "end", ending });
  const isLeader = leads(ensemble, id);
  await endTerm(ensemble, id, ending);
  if (ending === "crash" || ending === "power cut") return restart(ending);
  if (ending !== "disk error") return look(ensemble, tested.election.round + 1, allowed, likely);
  try {
    if (isLeader) await server.timeOut("leader");
    await look(ensemble, tested.election.round + 1, allowed, likely);
  } catch (error) {
    // A server that cannot write may end its process.
    if (!(error instanceof Deviation) || error.kind !== "exits") throw error;
    await restart("crash");
  }
}

export async function endTerm(ensemble: Ensemble, id: Id, ending: Ending | "reconfig"): Promise<void> {
  const { server, setup, members } = ensemble;
  const member = members[id]!;
  const { link } = member;
  const isOrderly = ending === "link breaks" || ending === "timeout" || ending === "reconfig";
  for (const each of linksOf(ensemble, id)) {
    if (id === setup.tested && isOrderly) await expectPacket(ensemble, each, closed);
    const how = id === setup.tested && ending !== "reconfig" ? ending : "link breaks";
    await leave(ensemble, each.learner, how);
  }
  if (link !== null) {
    if (ending !== "reconfig" && (id === setup.tested || link.leader === setup.tested))
      meetEnd(ensemble, link, ending);
    server.close(link);
    if (id === setup.tested && isOrderly) await expectPacket(ensemble, link, closed);
  }
  Object.assign(member, { ballot: null, link: null });
  take(ensemble, "Crash", [id]);
  if (link !== null) take(ensemble, "LoseFollower", [link.leader, id]);
  await stopServing(ensemble, id, isOrderly);
  if (id !== setup.tested) await announce(ensemble, id);
}

/** A peer's election begins with a vote for itself. Only that tells a reader of the messages what it has kept. */
async function announce(ensemble: Ensemble, id: Id): Promise<void> {
  const { server, setup, configuration, round } = ensemble;
  const other = configuration.voters.find((voter) => voter !== id && voter !== setup.tested)!;
  if (configuration.voters.includes(id))
    await server.notify(id, other, { ...ownVote(ensemble, id), round, state: "LOOKING", configuration });
}

/** Which of the allowed files a stock server usually has. Only the exploration needs it. */
function likelyDisk(ensemble: Ensemble, ending: Ending): Disk {
  const { tested, setup, members } = ensemble;
  const { confirmed } = tested;
  const { link } = members[setup.tested]!;
  if (link?.phase === "sync")
    return link.sync!.mode === "TRUNC" ? { ...confirmed, history: link.base } : confirmed;
  const history = diskOf(ensemble, setup.tested).history;
  const losesQueue = ending !== "link breaks" && ending !== "timeout" && link?.isObserver !== true;
  return { ...confirmed, history: losesQueue ? confirmed.least : history };
}

/** The two situations of a connection that ends: its course, and the way in which it ends. */
function meetEnd(ensemble: Ensemble, link: Link, ending: Ending): void {
  const isLeader = link.leader === ensemble.setup.tested;
  const role: Role = isLeader ? { kind: "leads-learner", isVoter: !link.isObserver } : roleOf(ensemble);
  const stage = stageOf(ensemble, link);
  if (link.sync === undefined) return meet(ensemble, role, { kind: "end", ending, stage });
  const { mode, leader, logs, open } = link.sync;
  const sync: Fact = { kind: "sync", mode };
  meet(ensemble, role, sync, { kind: "end", ending, stage });
  // A learner that has read a part of its sync, and lives on, has more in its memory than in its files.
  const isHalfDone = link.phase === "sync" && link.toLearner.some(({ type }) => type === "NEWLEADER");
  if (isHalfDone && link.learner === ensemble.setup.tested && ending === "link breaks")
    meet(ensemble, role, sync, partOfSync(ensemble, link));
  const course: readonly Fact[] = [
    { kind: "leader", leader },
    { kind: "logs", logs },
    { kind: "open", open },
  ];
  meet(ensemble, role, sync, ...course, { kind: "end", stage });
}

/** What the tested learner has read that it did not have, and where it keeps what comes before. */
function partOfSync({ members, histories }: Ensemble, link: Link): Fact {
  const { base, received, committed, sync } = link;
  const isNew = (history: History): boolean =>
    history.length > base.length && !contains(histories.get(link.peerLastZxid!)!, history);
  const news = isNew(committed) ? "commit" : isNew(received) ? "proposal" : "nothing";
  const isInSnapshot = sync!.mode === "SNAP" || members[link.learner]!.snapshot >= base.length;
  const place = isInSnapshot ? "snapshot" : "records";
  return { kind: "half-sync", news, base: base === emptyHistory ? "nothing" : place };
}

function stageOf(ensemble: Ensemble, link: Link): Stage {
  const { setup, tested, members } = ensemble;
  if (link.sync === undefined) {
    const hasEpoch = link.toLeader[0]?.type === "ACKEPOCH" || link.toLearner[0]?.type === "LEADERINFO";
    return hasEpoch ? "sync" : "LEADERINFO";
  }
  if (link.phase === "handshake" || link.phase === "sync") return "ACK";
  if (link.phase === "NEWLEADER") return "UPTODATE";
  const known = link.leader === setup.tested ? diskOf(ensemble, link.leader).history : link.received;
  const isLogged =
    link.learner === setup.tested && link.isObserver
      ? tested.gate === null
      : tested.confirmed.least === known;
  if (!isLogged) return "unlogged";
  return members[setup.tested]!.applied === known ? "applied" : "unapplied";
}
