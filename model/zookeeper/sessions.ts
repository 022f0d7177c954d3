import { disabled, type Action, type Server } from "../specification/index.ts";
import { nextPacket, send, takePacket } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { propose } from "./leader.ts";
import {
  zookeeper,
  type Following,
  type Leading,
  type Owner,
  type Read,
  type Session,
  type ZooKeeper,
} from "./state.ts";

/**
 * One client whose session moves between the servers, and the way of its writes to the leader. The client
 * numbers its connections and its writes from 1. It may leave a server at any time, as after a timeout.
 *
 * To keep the writes in order, the leader remembers the session's owner, which is the server that last asked
 * for it. It refuses writes that come through another server. That fails if the session returns (the defect
 * `session-returns`): write 1 waits in follower A, the client moves to B and makes write 2, and then moves
 * back. A is the owner again, so write 1 is accepted after write 2. The fix also compares the connections.
 *
 * Differs: a server accepts the client even if it has seen a newer zxid. A request of a closed connection
 * stays in its queue, as it does once it has passed the RequestThrottler. A refused request gets no zxid.
 */
export function sessions(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, eachServer, bounds } = constants;
  const tellsConnectionsApart = (now: Read, i: Server): boolean =>
    ownConstants(constants, now.isUpgraded, i).code.fixed("session-returns");

  /**
   * `ZooKeeperServer.processConnectRequest`: the client connects to server i. A follower has to ask its
   * leader.
   */
  const ProcessConnectRequest = zookeeper.action("ProcessConnectRequest", eachServer, (now, next, i) => {
    const peer = serving(now, i);
    if (peer === undefined || now.client.connection >= bounds.connections) return disabled;
    const connection = now.client.connection + 1;
    next.client = { ...now.client, connection };
    if (peer.state === "LEADING") {
      // The leader keeps the record of the owner, so it has nobody to ask.
      const owner: Owner = { server: i, connection };
      next.peer[i] = { ...peer, owner, session: { ...peer.session, connection, isValid: true } };
      return;
    }
    // `Learner.validateSession` writes to the leader at once. So REVALIDATE overtakes the writes that still
    // wait in this follower.
    next.peer[i] = { ...peer, session: { ...peer.session, connection, isValid: false } };
    send(next, i, peer.leader, [{ type: "REVALIDATE", zxid: 0, connection }]);
  });

  /**
   * `Leader.revalidateSession`: leader i makes its follower j the session's owner. This takes effect at once,
   * so the writes that already wait in the leader are checked against the new owner.
   */
  const RevalidateSession = zookeeper.action("RevalidateSession", eachPair, (now, next, i, j) => {
    const leader = now.peer[i];
    const packet = nextPacket(now, j, i);
    if (leader.state !== "LEADING" || packet?.type !== "REVALIDATE") return disabled;
    takePacket(next, j, i);
    next.peer[i] = { ...leader, owner: { server: j, connection: packet.connection } };
    send(next, i, j, [packet]);
  });

  /** `Learner.revalidate`: follower i accepts the connection that waits. It knows only the session's id. */
  const Revalidate = zookeeper.action("Revalidate", eachPair, (now, next, i, j) => {
    const peer = now.peer[i];
    const packet = nextPacket(now, j, i);
    if (peer.state !== "FOLLOWING" || packet?.type !== "REVALIDATE") return disabled;
    takePacket(next, j, i);
    // With the fix, a response for an earlier connection is dropped. Without it, it validates the current
    // one.
    if (tellsConnectionsApart(now, i) && packet.connection !== peer.session.connection) return;
    next.peer[i] = { ...peer, session: { ...peer.session, isValid: true } };
  });

  /** `ZooKeeperServer.submitRequest`: the client sends its next write to server i. */
  const SubmitRequest = zookeeper.action("SubmitRequest", eachServer, (now, next, i) => {
    const peer = serving(now, i);
    const { connection, writes } = now.client;
    // The client sends only on its newest connection, and only after the server has accepted that.
    if (peer?.session.isValid !== true || peer.session.connection !== connection) return disabled;
    if (writes >= bounds.transactions) return disabled;
    const requests: Session["requests"] = [
      ...peer.session.requests,
      { write: writes + 1, server: i, connection },
    ];
    next.client = { connection, writes: writes + 1 };
    next.peer[i] = { ...peer, session: { ...peer.session, requests } };
  });

  /** `FollowerRequestProcessor.run`: follower i forwards a write. */
  const FollowerRequestProcessor = zookeeper.action(
    "FollowerRequestProcessor",
    eachServer,
    (now, next, i) => {
      const peer = now.peer[i];
      if (peer.state !== "FOLLOWING") return disabled;
      const [request, ...requests] = peer.session.requests;
      if (request === undefined) return disabled;
      next.peer[i] = { ...peer, session: { ...peer.session, requests } };
      send(next, i, peer.leader, [
        { type: "REQUEST", zxid: 0, write: request.write, connection: request.connection },
      ]);
    },
  );

  /** `LearnerHandler.run`: leader i queues a write that its follower j has forwarded. */
  const SubmitLearnerRequest = zookeeper.action("SubmitLearnerRequest", eachPair, (now, next, i, j) => {
    const leader = now.peer[i];
    const packet = nextPacket(now, j, i);
    if (leader.state !== "LEADING" || packet?.type !== "REQUEST") return disabled;
    takePacket(next, j, i);
    const requests: Session["requests"] = [
      ...leader.session.requests,
      { write: packet.write, server: j, connection: packet.connection },
    ];
    next.peer[i] = { ...leader, session: { ...leader.session, requests } };
  });

  /**
   * `PrepRequestProcessor.run`: leader i proposes a write, unless `checkSession` finds that the session has
   * moved.
   */
  const PrepRequestProcessor = zookeeper.action("PrepRequestProcessor", eachServer, (now, next, i) => {
    const peer = now.peer[i];
    if (peer.state !== "LEADING") return disabled;
    const [request, ...requests] = peer.session.requests;
    if (request === undefined) return disabled;
    const leader = { ...peer, session: { ...peer.session, requests } };
    // Every connection is revalidated before it sends, and none outlives its leader. So the session has an
    // owner.
    const isOwner =
      peer.owner?.server === request.server &&
      (!tellsConnectionsApart(now, i) || peer.owner.connection === request.connection);
    if (!isOwner) {
      // The request is refused, and only leaves the queue.
      next.peer[i] = leader;
      return;
    }
    if (!propose(constants, now, next, i, leader)) return disabled;
    // `peer` is the state before the proposal, so this is the zxid that `propose` has just given out.
    next.sessionWrites = [...now.sessionWrites, { write: request.write, zxid: peer.lastProposed + 1 }];
  });

  return [
    ProcessConnectRequest,
    RevalidateSession,
    Revalidate,
    SubmitRequest,
    FollowerRequestProcessor,
    SubmitLearnerRequest,
    PrepRequestProcessor,
  ];
}

function serving(now: Read, i: Server): Following | Leading | undefined {
  const peer = now.peer[i];
  return "phase" in peer && peer.phase === "BROADCAST" ? peer : undefined;
}
