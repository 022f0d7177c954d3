import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkConformance } from "../../checkers/servers/conformance/index.ts";
import {
  createDockerCluster,
  readMessageRecord,
  type ClusterClient,
  type DockerCluster,
} from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { SeenMessages } from "../schedules/seen-messages.ts";

const docker = await dockerForTests();

async function clientOf(cluster: DockerCluster, server: string): Promise<ClusterClient> {
  const result = await cluster.connect({ server, sessionTimeoutMs: 20_000, requestTimeoutMs: 10_000 });
  if (!result.connected) throw new Error(result.reason);
  return result.client;
}

async function dataAt(client: ClusterClient): Promise<unknown> {
  const outcome = await client.request({ op: "getData", path: "/x" });
  return outcome.outcome === "answered" && outcome.response.error === null
    ? (outcome.response.result as { readonly data?: unknown }).data
    : outcome;
}

describe.skipIf(docker.reason !== undefined)(docker.title("the messages between real servers"), () => {
  test("can be held one by one, and follow the model of Zab", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-messages-"));
    const record = join(folder, "messages.log");
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 3 });
    cluster.recordMessages(record);
    cluster.recordDisks(join(folder, "disks.log"));
    const seen = new SeenMessages(cluster).begin(() => true);
    await cluster.prepare(["hold"]);
    try {
      await cluster.start();
      const roles = [...(await cluster.roles())];
      const leader = roles.find(([, role]) => role === "leader")![0];
      const [behind, other] = roles.filter(([, role]) => role === "follower").map(([name]) => name);

      const writer = await clientOf(cluster, leader);
      const reader = await clientOf(cluster, behind!);
      await writer.request({ op: "create", path: "/x", data: "old", mode: "persistent" });
      await reader.request({ op: "sync", path: "/x" });
      expect(await dataAt(reader)).toBe("old");
      const held = await cluster.apply({ kind: "hold", links: [[leader, behind!]], types: ["PROPOSAL"] });
      // The leader and the other follower are a quorum.
      const written = await writer.request({ op: "setData", path: "/x", data: "new", version: -1 });
      expect(written.outcome).toBe("answered");
      expect(seen.events.some(({ action, type }) => action === "hold" && type === "PROPOSAL")).toBe(true);
      expect(await dataAt(reader)).toBe("old");
      await held.undo();
      await reader.request({ op: "sync", path: "/x" });
      expect(await dataAt(reader)).toBe("new");

      const zxid = (writer.credentials.lastZxidSeen + 2).toString(16);
      const cut = { types: ["PROPOSAL"], zxid, instead: "cut" } as const;
      const cutting = await cluster.apply({ kind: "hold", links: [[leader, behind!]], ...cut });
      for (const data of ["passes", "cuts"])
        await writer.request({ op: "setData", path: "/x", data, version: -1 });
      await expect.poll(() => seen.events.find(({ action }) => action === "cut")?.zxid).toBe(zxid);
      await cutting.undo();
      await expect.poll(() => reader.connected, { timeout: 10_000 }).toBe(false);
      await cluster.awaitQuorum(60_000);

      const fault = await cluster.apply({ kind: "kill", servers: [other!] });
      await writer.request({ op: "setData", path: "/x", data: "newer", version: -1 });
      await fault.undo();
      await cluster.awaitQuorum(60_000);
      await writer.request({ op: "setData", path: "/x", data: "newest", version: -1 });
    } finally {
      await cluster.stop();
    }
    const verdict = checkConformance(readMessageRecord(record), { voters: 3 });
    expect(verdict).toMatchObject({ verdict: "holds" });
    expect(verdict.counts?.["steps"]).toBeGreaterThan(30);
    const disks = readFileSync(join(folder, "disks.log"), "utf8");
    expect(disks).toMatch(/ (s\d) logged (log\.\w+) \d00000004\n[^]* \1 synced \2\n/);
    expect(disks).toMatch(/ (s\d) unwatched\n[^]* \1 watched\n/);
    rmSync(folder, { recursive: true });
  });
});
