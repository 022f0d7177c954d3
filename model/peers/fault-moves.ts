import { makeZxid } from "../zookeeper/zxid.ts";
import {
  type Ensemble,
  type Link,
  diskOf,
  isQuorum,
  leads,
  linksOf,
  meet,
  progressOf,
  termOf,
} from "./ensemble.ts";
import { allowedDisks, requireFiles } from "./files.ts";
import type { Id } from "./history.ts";
import { countOwnAcks } from "./leader.ts";
import { acknowledge } from "./learner.ts";
import { isOfTested } from "./link-moves.ts";
import { awaitHandler, expectPacket } from "./links.ts";
import { closed } from "./messages.ts";
import { type Enabled, enabled } from "./enabled.ts";
import { leave, prepareEnd, resumeApplying } from "./terms.ts";
import type { DiskStepFault } from "./tested-server.ts";

/** Links break, time passes, servers crash, and the tested server's threads are slow. */
export function* faultMoves(ensemble: Ensemble): Generator<Enabled> {
  const { ids, members, setup } = ensemble;
  for (const id of ids) {
    const { link, ballot } = members[id]!;
    if (link !== null) yield* faultsOfLink(ensemble, link);
    if (id === setup.tested) continue;
    if (ballot === null) yield* restartsOf(ensemble, id);
    else if (link === null) {
      const weight = hasQuorum(ensemble, id) ? 0.6 : 1.5;
      yield enabled({ kind: "stops-leading", server: id }, weight, (next) => leave(next, id, "link breaks"));
    }
  }
  if (leads(ensemble, setup.tested)) yield* timeoutsOfLeader(ensemble);
  yield* faultsOfTested(ensemble);
  if (members[setup.tested]!.ballot !== null) yield* gates(ensemble);
}

function hasQuorum(ensemble: Ensemble, leader: Id): boolean {
  const isKnown = (learner: Id): boolean =>
    (progressOf(ensemble, { leader, learner }) ?? "connected") !== "connected";
  return isQuorum(ensemble.configuration.voters, (id) => id === leader || isKnown(id));
}

function* faultsOfLink(ensemble: Ensemble, link: Link): Generator<Enabled> {
  const { learner, leader, phase } = link;
  const isOnStage = isOfTested(ensemble, link);
  const weight = isOnStage && phase !== "handshake" ? 0.7 : 0.2;
  yield enabled({ kind: "link-breaks", server: learner }, weight, (next) =>
    leave(next, learner, "link breaks"),
  );

  // A leader reads nothing from a learner while it waits for a quorum of its answer.
  const progress = progressOf(ensemble, link);
  const awaits = termOf(ensemble, leader)!.awaits;
  const reads = learner === ensemble.setup.tested || (progress !== "connected" && progress !== awaits);
  if (!isOnStage || !reads) return;
  const limit = (learner === ensemble.setup.tested ? phase === "broadcast" : progress === "ACK-LD")
    ? "syncLimit"
    : "initLimit";
  yield enabled({ kind: "link-silent", server: learner }, 0.1, async (next) => {
    if (learner === next.setup.tested) await prepareEnd(next, "timeout");
    await next.server.silence(link, limit);
    await expectPacket(next, next.members[learner]!.link!, closed);
    await leave(next, learner, "timeout");
  });
}

/** What a peer can send as DIFF depends on its last start. */
function* restartsOf({ members }: Ensemble, id: Id): Generator<Enabled> {
  yield enabled({ kind: "restarts-from-snapshot", server: id }, 0.4, async (next) => {
    const { length } = diskOf(next, id).history;
    Object.assign(next.members[id]!, { snapshot: length, uncached: length });
  });
  if (members[id]!.epochStart + members[id]!.uncached === 0) return;
  const fromLog = async (next: Ensemble): Promise<void> =>
    void Object.assign(next.members[id]!, { epochStart: 0, snapshot: 0, uncached: 0 });
  yield enabled({ kind: "restarts-from-log", server: id }, 0.4, fromLog, false);
}

function* timeoutsOfLeader(ensemble: Ensemble): Generator<Enabled> {
  const { tested: id } = ensemble.setup;
  const isEstablished = termOf(ensemble, id)?.awaits === "ACK";
  const isWanted = hasQuorum(ensemble, id);
  const weight = isEstablished || isWanted ? 0.3 : 0.8;
  yield enabled({ kind: "leader-timeout", server: id }, weight, async (next) => {
    await prepareEnd(next, "timeout");
    await next.server.timeOut("leader");
    await leave(next, id, "timeout");
  });
  if (!isEstablished) return;
  yield enabled({ kind: "checks-quorum", server: id }, isWanted ? 0.4 : 2, async (next) => {
    const voters = next.configuration.voters.length;
    meet(next, { kind: "leads-among", voters }, { kind: "tick", hasQuorum: isWanted });
    if (isWanted) return tick(next, id);
    await prepareEnd(next, "timeout");
    await next.server.tickOut();
    await leave(next, id, "timeout");
  });
}

/** A leader pings twice in a tick, and checks its quorum once. Its learners answer just in time. */
async function tick(ensemble: Ensemble, leader: Id): Promise<void> {
  const { server, members } = ensemble;
  const links = linksOf(ensemble, leader).filter(({ sync }) => sync !== undefined);
  const { history, currentEpoch } = diskOf(ensemble, leader);
  const zxid = Math.max(history.zxid, makeZxid(currentEpoch, 0));
  for (const isLate of [true, false]) {
    for (const link of links.filter(({ phase }) => phase === "broadcast")) {
      const { client } = members[link.learner]!;
      const session = !isLate && client.state === "connected" ? client.session : null;
      if (!isLate)
        server.pass(link, link.learner, { type: "PING", zxid, ...(session !== null && { session }) });
      if (session !== null) {
        await server.reach({ at: "touched", session });
        meet(ensemble, { kind: "leads-learner", isVoter: !link.isObserver }, { kind: "session-in-ping" });
      }
      await awaitHandler(ensemble, link);
    }
    await server.tick(isLate);
    for (const link of links) await expectPacket(ensemble, link, { type: "PING", zxid });
  }
}

/** Enough for the longest sequence of writes: a snapshot, a log and an epoch. */
const diskSteps = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12];

function* faultsOfTested(ensemble: Ensemble): Generator<Enabled> {
  const { setup, tested, members } = ensemble;
  const id = setup.tested;
  const { ballot, link } = members[id]!;
  if (tested.armed !== null) return;
  const weight = ballot === null ? 0.1 : 0.15;
  yield enabled({ kind: "crashes", server: id }, weight, (next) => leave(next, id, "crash"));
  yield enabled({ kind: "loses-power", server: id }, weight, (next) => leave(next, id, "power cut"));
  yield enabled({ kind: "purges", server: id }, 0.05, purge, false);
  if (ballot === null && !tested.election.hasQuorum) return;

  const isSyncing = link?.toLearner.some(({ type }) => type === "NEWLEADER") === true;
  const weightOfStep = isSyncing ? 0.08 : 0.008;
  const faults: readonly DiskStepFault[] =
    tested.gate === "apply" ? ["crash", "power cut"] : ["crash", "power cut", "disk error"];
  for (const fault of faults)
    for (const step of diskSteps) {
      const arm = async (next: Ensemble): Promise<void> => {
        next.tested.armed = fault;
        await next.server.arm(fault, step);
      };
      yield enabled({ kind: "disk-fault", server: id, fault, step }, weightOfStep, arm, step === 2);
    }
}

async function purge(ensemble: Ensemble): Promise<void> {
  await ensemble.server.purge();
  await requireFiles(ensemble, allowedDisks(ensemble), "files-lose-too-much");
}

function* gates({ setup: { tested: id }, tested, members }: Ensemble): Generator<Enabled> {
  if (tested.gate !== null)
    return yield enabled({ kind: "releases", server: id, gate: tested.gate }, 0.6, release);
  const mayStopApplying =
    tested.armed !== "disk error" && !members[id]!.client.pending.some(({ kind }) => kind === "sync");
  for (const gate of ["append", "sync", ...(mayStopApplying ? (["apply"] as const) : [])] as const) {
    const hold = async (next: Ensemble): Promise<void> => {
      next.tested.gate = gate;
      await next.server.hold(gate);
    };
    yield enabled({ kind: "holds", server: id, gate }, gate === "sync" ? 0.1 : 0.25, hold, gate !== "sync");
  }
}

async function release(ensemble: Ensemble): Promise<void> {
  const { server, setup, tested, members } = ensemble;
  const { link, applied } = members[setup.tested]!;
  if (tested.gate === "apply") return resumeApplying(ensemble);
  await server.release();
  tested.gate = null;
  if (applied === null) return;
  if (link === null) await countOwnAcks(ensemble, setup.tested);
  else await acknowledge(ensemble, link);
}
