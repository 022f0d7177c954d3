import type { Cluster } from "../cluster.ts";
import { connectToServer } from "../protocol/index.ts";
import type { ServedCluster } from "../serving/index.ts";

/** A served ensemble as a cluster whose clients use the wire protocol, like the clients of real servers. */
export function overTheWire(cluster: ServedCluster): Cluster {
  const { kind, version, servers, voters, spares, clock, repairs } = cluster;
  return {
    kind,
    version,
    servers,
    voters,
    spares,
    clock,
    repairs,
    has(part): this is never {
      return part !== "ports" && cluster.has(part);
    },
    supports: (fault) => cluster.supports(fault),
    prepare: (kinds) => cluster.prepare(kinds),
    watchMessages: (see) => cluster.watchMessages(see),
    start: () => cluster.start(),
    roles: () => cluster.roles(),
    awaitQuorum: (timeoutMs) => cluster.awaitQuorum(timeoutMs),
    hindrance: () => cluster.hindrance(),
    apply: (fault) => cluster.apply(fault),
    diskFaultHits: (server) => cluster.diskFaultHits(server),
    heal: () => cluster.heal(),
    collect: (directory) => cluster.collect(directory),
    stop: () => cluster.stop(),
    connect: (options) =>
      connectToServer({
        ...options,
        host: "127.0.0.1",
        port: cluster.ports[servers.indexOf(options.server)] ?? 0,
      }),
  };
}
