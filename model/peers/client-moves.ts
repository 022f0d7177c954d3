import { counterMax, counterOf, epochOf } from "../zookeeper/zxid.ts";
import { request } from "./clients.ts";
import { type Ensemble, committedAt, diskOf, isQuorum, linksOf } from "./ensemble.ts";
import { type Id, type Request, type Write, emptyHistory, isOpen, since, znodeWrites } from "./history.ts";
import { propose } from "./leader.ts";
import { isBusy } from "./link-moves.ts";
import { hasEnoughVotes } from "./election.ts";
import { type Enabled, enabled } from "./enabled.ts";

/** What clients request, and which sessions expire. */
export function* clientMoves(ensemble: Ensemble): Generator<Enabled> {
  const { ids, members, reconfig, configuration, setup } = ensemble;
  for (const id of ids) {
    const { applied, ballot } = members[id]!;
    const leader = ballot?.leader ?? 0;
    if (applied === null || !hasZxidsLeft(ensemble, leader)) continue;
    // Only the leader's own writes can be known to come before the commit of a reconfig.
    if (
      reconfig !== null &&
      (id !== leader || reconfig.zxid === undefined || reconfig.zxid === configuration.version)
    )
      continue;
    const isSeen = members[setup.tested]!.ballot?.leader === leader;
    yield* requestsAt(
      ensemble,
      id,
      (id === leader ? 2.5 : 1.2) * (isSeen || members[setup.tested]!.ballot === null ? 1 : 0.2),
    );
    if (reconfig !== null) continue;
    if (id === leader) yield* expiries(ensemble, leader);
    if (setup.reconfigEnabled === true && id !== setup.tested) yield* reconfigs(ensemble, id, leader);
  }
}

/** The zxids of the model zookeeper have one digit for their counter. */
function hasZxidsLeft(ensemble: Ensemble, leader: Id): boolean {
  const { history, currentEpoch } = diskOf(ensemble, leader);
  const forwarded = linksOf(ensemble, leader).flatMap(({ toLeader }) =>
    toLeader.filter(({ type }) => type === "REQUEST"),
  );
  return (
    (epochOf(history.zxid) === currentEpoch ? counterOf(history.zxid) : 0) + forwarded.length < counterMax
  );
}

function requesting(id: Id, kind: Request["kind"], voters?: readonly Id[]): Enabled["take"] {
  return async (ensemble) => {
    const sent = await request(ensemble, id, kind, voters);
    if (ensemble.members[id]!.link === null) await propose(ensemble, id, sent as Write);
  };
}

function* requestsAt({ members, setup, tested }: Ensemble, id: Id, weight: number): Generator<Enabled> {
  const { client, link } = members[id]!;
  const asking = (kind: Request["kind"], share: number, isExplored: boolean): Enabled =>
    enabled(
      { kind: "requests", server: id, request: kind },
      weight * share,
      requesting(id, kind),
      isExplored,
    );
  // Several new clients of a peer may connect at once.
  if (client.state === "away" && (id !== setup.tested || client.pending.length === 0))
    yield asking("createSession", id === setup.tested ? 3 : 1, true);
  if (client.state !== "connected" || client.session === null) return;
  for (const kind of znodeWrites) yield asking(kind, 0.14, kind === "setData");
  yield asking("ephemeral", 0.16, true);
  yield asking("closeSession", 0.06, true);
  // Only a learner forwards a sync. The tested one cannot answer it while it applies nothing.
  if (link !== null && (id !== setup.tested || tested.gate !== "apply")) yield asking("sync", 0.2, true);
}

/** The leader ends a session that no client uses at the moment. */
function* expiries(ensemble: Ensemble, leader: Id): Generator<Enabled> {
  const { ids, members, setup } = ensemble;
  const { history } = diskOf(ensemble, leader);
  const isUsed = ({ at, session }: Write): boolean => {
    const { client } = members[at]!;
    return (
      (client.session === session && client.state !== "away") ||
      client.pending.some((each) => each.session === session)
    );
  };
  const idle = since(emptyHistory, members[leader]!.applied!)
    .map(({ write }) => write!)
    .filter((write) => write.kind === "createSession" && !isUsed(write) && isOpen(history, write.session));
  for (const id of ids) {
    const { session } = idle.findLast(({ at }) => at === id) ?? {};
    if (session === undefined) continue;
    yield enabled({ kind: "session-expires", server: id }, 0.2, async (next) => {
      if (leader === setup.tested) await next.server.expire(session);
      await propose(next, leader, { number: ++next.requests, kind: "expiry", at: id, session });
    });
  }
}

/** A voter becomes an observer, or the reverse. All peers are there, and the tested server is too, or looks on. */
function* reconfigs(ensemble: Ensemble, at: Id, leader: Id): Generator<Enabled> {
  const { ids, members, setup, tested, configuration } = ensemble;
  const isIdle = (id: Id): boolean => {
    const { link, client } = members[id]!;
    const isThere = id === leader || (link?.leader === leader && link.phase === "broadcast" && !isBusy(link));
    return isThere && client.pending.length === 0;
  };
  // It must need a further vote, which tells it of the reconfig.
  const isAway = members[setup.tested]!.ballot === null && !hasEnoughVotes(ensemble);
  const isQuiet =
    committedAt(ensemble, leader) === diskOf(ensemble, leader).history &&
    tested.gate === null &&
    tested.armed === null;
  if (members[at]!.client.state !== "connected" || !isQuiet) return;
  if (!ids.every((id) => isIdle(id) || (id === setup.tested && isAway))) return;

  const from = configuration.voters;
  for (const id of ids.filter((each) => each !== leader)) {
    const to = ids.filter((each) => from.includes(each) !== (each === id));
    const votes = (voter: Id): boolean => voter !== id && isIdle(voter) && from.includes(voter);
    // Whether a server starts its election again for a new version of the same voters depends on its zoo.cfg.
    if (String(to) === String(tested.configuration.voters)) continue;
    if (to.length < 3 || !isQuorum(from, votes) || !isQuorum(to, votes)) continue;
    const kind = to.includes(id) ? "makes-voter" : "makes-observer";
    yield enabled({ kind, server: at, other: id }, 3, (next) => {
      next.reconfig = { from, to };
      return requesting(at, "reconfig", to)(next);
    });
  }
}
