import { vocabulary, type Action, type Model, type Server } from "../specification/index.ts";
import { isInSync } from "./clients.ts";
import { afterFork } from "./properties.ts";
import { offeredLog } from "./protocol/failures.ts";
import type { Rules } from "./protocol/rules.ts";
import type { Zab } from "./protocol/state.ts";

const { leadsTo, weakFairness, witness } = vocabulary<Zab>();

type Liveness = Pick<Model<Zab>, "fairness" | "temporalProperties" | "recoverable">;

/**
 * What must happen in the end. Servers may pick bad leaders forever, so a quorum need not form; it must only
 * stay possible.
 */
export function liveness({ servers, quorum }: Rules, actions: readonly Action<Zab>[]): Liveness {
  const eachServer = servers.map((server) => [server] as const);
  return {
    fairness: actions
      .filter(({ name, fault }) => fault !== true && name !== "Follow" && name !== "Propose")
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
    ],
    recoverable: [
      {
        name: "QuorumRecovers",
        meaning: "Whatever has happened, a quorum can serve clients again.",
        to: (zab) => servers.some((leader) => servingFor(zab, servers, leader) >= quorum),
      },
    ],
  };
}

/** States that must occur, so that the properties do not hold only because nothing happens. */
export function witnesses({ servers }: Rules): NonNullable<Model<Zab>["witnesses"]> {
  return [
    witness(
      { name: "TwoEpochsCommit", meaning: "A server delivers transactions of two epochs." },
      ({ everDelivered }) => everDelivered.at(0)?.zxid[0] !== everDelivered.at(-1)?.zxid[0],
    ),
    witness(
      { name: "LogIsTruncated", meaning: "A server must drop a transaction that was never committed." },
      (zab) => servers.some((each) => afterFork(zab.log[each], offeredLog(zab, each)).length > 0),
    ),
    witness(
      { name: "TwoLeaders", meaning: "A deposed leader still serves beside the new one." },
      (zab) => servers.filter((each) => zab.leader[each] === each && zab.delivered[each] !== null).length > 1,
    ),
  ];
}

function isBehind(zab: Zab, server: Server): boolean {
  return zab.delivered[server] !== null && !isInSync(zab, server);
}

function servingFor(zab: Zab, servers: readonly Server[], leader: Server): number {
  return servers.filter((each) => zab.leader[each] === leader && zab.delivered[each] !== null).length;
}
