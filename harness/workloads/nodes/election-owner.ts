import type { Cluster, ClusterClient } from "../../../clusters/cluster.ts";
import { type ZnodeResult, noOwner, sequenceNumber } from "../../../model/sequential/znodes/index.ts";
import { minBy } from "../../../checkers/support/collections.ts";

const sessionTimeoutMs = 4000;

/**
 * The session that owns an election: its ephemeral znode, or the lowest of its sequential children. Undefined
 * if none does, or no server says.
 */
export async function electionOwner(cluster: Cluster, path: string): Promise<string | undefined> {
  for (const server of cluster.servers) {
    const result = await cluster.connect({ server, sessionTimeoutMs });
    if (!result.connected) continue;
    const { client } = result;
    try {
      return (await ownerOf(client, path)) ?? (await ownerOfLowestChild(client, path));
    } finally {
      await client.request({ op: "closeSession" });
      client.disconnect();
    }
  }
  return undefined;
}

async function ownerOf(client: ClusterClient, path: string): Promise<string | undefined> {
  const owner = (await read(client, "exists", path))?.stat?.ephemeralOwner;
  return owner === noOwner ? undefined : owner;
}

async function ownerOfLowestChild(client: ClusterClient, path: string): Promise<string | undefined> {
  const children = (await read(client, "getChildren", path))?.children ?? [];
  const lowest = minBy(children, (name) => sequenceNumber(name) ?? Infinity);
  return lowest === undefined ? undefined : ownerOf(client, `${path}/${lowest}`);
}

async function read(
  client: ClusterClient,
  op: "exists" | "getChildren",
  path: string,
): Promise<ZnodeResult | undefined> {
  const reply = await client.request({ op, path });
  return reply.outcome === "answered" && "result" in reply.response ? reply.response.result : undefined;
}
