import { vocabulary, type Action, type Model, type Server } from "../specification/index.ts";
import { isInSync } from "./clients.ts";
import type { Rules } from "./protocol/rules.ts";
import type { Zab } from "./protocol/state.ts";

/*
 * `leader[server]` is null while a server looks for a leader, and `delivered[server]` is null while it does
 * not serve clients (protocol/state.ts).
 */

const { leadsTo, weakFairness } = vocabulary<Zab>();

type Liveness = Pick<Model<Zab>, "fairness" | "temporalProperties" | "recoverable">;

/**
 * What must happen in the end. Servers may pick bad leaders forever, so a quorum need not form; it must only
 * stay possible.
 */
export function liveness({ servers, quorum }: Rules, actions: readonly Action<Zab>[]): Liveness {
  const eachServer = servers.map((server) => [server] as const);
  return {
    // Each list of parameters is fair on its own, so the steps of one server cannot starve those of another.
    fairness: actions
      .filter(isObligatory)
      .map((action) => weakFairness([action], (...parameters) => parameters)),
    temporalProperties: [
      leadsTo(
        { name: "FollowerServes", meaning: "A server that keeps its leader begins to serve clients." },
        eachServer,
        (zab, server) => zab.leader[server] !== null && zab.delivered[server] === null,
        (zab, server) => zab.leader[server] === null || zab.delivered[server] !== null,
      ),
      leadsTo(
        {
          name: "RequestCommits",
          meaning: "A server that keeps its leader delivers all proposals of that leader.",
        },
        eachServer,
        isBehind,
        (zab, server) => !isBehind(zab, server),
      ),
    ].map((property) => ({
      ...property,
      isGivenUp: (zab, server) => zab.delivered[server as Server] === null,
    })),
    recoverable: [
      {
        name: "QuorumRecovers",
        meaning: "Whatever has happened, a quorum can serve clients again.",
        to: (zab) => servers.some((leader) => servingFor(zab, servers, leader) >= quorum),
      },
    ],
  };
}

/**
 * True for a step that must be taken if it stays possible. Nothing forces a failure to happen, a server to
 * pick a leader, or a client to write.
 */
function isObligatory({ name, fault }: Action<Zab>): boolean {
  return fault !== true && name !== "Follow" && name !== "Propose";
}

/** True if a server serves clients, but has not caught up with its leader, or is cut off from it. */
function isBehind(zab: Zab, server: Server): boolean {
  return zab.delivered[server] !== null && !isInSync(zab, server);
}

/** How many servers serve clients under this leader, including the leader itself. */
function servingFor(zab: Zab, servers: readonly Server[], leader: Server): number {
  return servers.filter((each) => zab.leader[each] === leader && zab.delivered[each] !== null).length;
}
