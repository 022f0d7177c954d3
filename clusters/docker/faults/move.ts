import { addAddresses, publishNames, removeAddresses } from "../server/addressing.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { type FaultEntry, type Mechanism, hits, releaseOlderThan } from "./effect.ts";
import { lifeMechanisms, lifecycle } from "./lifecycle.ts";

/** Servers that have lost their addresses, and have no new ones yet. */
const absentServers = new WeakSet<DockerServer>();

/** Takes a server's addresses away while a move is in force, and gives it new ones afterwards. */
export const whereabouts: Mechanism = {
  // The addresses belong to the side container, and vanish with it.
  undo: () => [],
  async reconcile(member, inForce, ensemble) {
    const { addresses } = ensemble;
    const moves = hits(member.name, inForce, "move");
    if (moves.length > 0 && !absentServers.has(member)) {
      // The process ends before its network does, as in a pod.
      await lifecycle.reconcile(member, inForce, ensemble);
      await removeAddresses(member, addresses);
      absentServers.add(member);
    } else if (moves.length === 0 && absentServers.has(member)) {
      addresses.move(member.name);
      await addAddresses(member, addresses);
      absentServers.delete(member);
    }
    if (moves.some(({ lookup }) => lookup === "fails")) addresses.unlist(member.name);
    await publishNames(addresses.servers.map(ensemble.member), addresses);
  },
};

export const move: FaultEntry = {
  how: "a sidecar replaces the address of a killed server, and each JVM's hosts file follows",
  mechanisms: [whereabouts, ...lifeMechanisms],
  needs: "host-names",
  whyUnsupported(environment) {
    const old = releaseOlderThan("3.5.7", environment);
    return old === undefined
      ? undefined
      : `an image of ZooKeeper ${old} may have Java 8, which ignores our hosts file`;
  },
};
