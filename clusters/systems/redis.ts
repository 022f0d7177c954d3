import { askServer } from "../protocol/index.ts";
import type { System, SystemPeer } from "./system.ts";

const sentinelPort = 26379;

/** A name of 40 hexadecimal digits, like those that Sentinels use. */
const idOf = (peer: SystemPeer): string => Buffer.from(peer.address.padEnd(20)).toString("hex");

function sentinelConfiguration(position: number, peers: readonly SystemPeer[]): readonly string[] {
  const self = peers[position]!;
  const initialMaster = peers[0]!;
  const otherPeers = peers.filter((peer) => peer !== self);
  return [
    `port ${sentinelPort}`,
    "protected-mode no",
    "dir /tmp",
    `sentinel myid ${idOf(self)}`,
    `sentinel monitor main ${initialMaster.address} ${redis.port} ${Math.floor(peers.length / 2) + 1}`,
    "sentinel down-after-milliseconds main 1000",
    "sentinel failover-timeout main 5000",
    // They would find each other within a few seconds.
    ...peers.slice(1).map(({ address }) => `sentinel known-replica main ${address} ${redis.port}`),
    ...otherPeers.map((peer) => `sentinel known-sentinel main ${peer.address} ${sentinelPort} ${idOf(peer)}`),
  ];
}

/** One master, its replicas, and a Sentinel beside each of them. */
export const redis: System = {
  name: "redis",
  version: "7.0.15",
  port: 6379,
  otherPorts: [sentinelPort],
  installation: { packages: ["redis-server=5:7.0.15*", "redis-sentinel=5:7.0.15*"] },
  clientPackages: ["ioredis"],
  workloads: ["lock", "leader-election", "register"],
  settings: { wait: ["none", "all"] },

  server(position, peers) {
    const configuration = [
      `port ${redis.port}`,
      "protected-mode no",
      "dir /data",
      // A master that is killed and restarted keeps the writes that it confirmed.
      "appendonly yes",
      "repl-diskless-sync-delay 0",
      "repl-timeout 5",
      ...(position === 0 ? [] : [`replicaof ${peers[0]!.address} ${redis.port}`]),
    ];
    return {
      command: ["sh", "-c", "redis-sentinel /data/sentinel.conf & exec redis-server /data/redis.conf"],
      files: {
        "data/redis.conf": `${configuration.join("\n")}\n`,
        "data/sentinel.conf": `${sentinelConfiguration(position, peers).join("\n")}\n`,
      },
    };
  },

  async role(endpoint) {
    const reply = await askServer("ROLE\r\nQUIT\r\n", endpoint);
    if (!reply.answered) return "none";
    if (reply.text.includes("master")) return "leader";
    // A replica reports the state of its link to the master, which is "connected" once it is synchronized.
    return reply.text.includes("connected") ? "follower" : "none";
  },
};
