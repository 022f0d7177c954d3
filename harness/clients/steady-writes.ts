import type { ServerName } from "../../model/index.ts";
import { ownSession } from "./own-session.ts";
import type { RunContext } from "./run-context.ts";

/**
 * How long a session rests after a write. A leader takes longer than that to notice that it has lost its
 * quorum.
 */
const restMs: readonly [min: number, max: number] = [20, 40];

/**
 * One session on each server writes its own znode until the run stops, whatever the workload does. Some
 * defects lose only what is being written at one moment, for example when a follower dies. A workload with
 * few writes may have none at that moment. Lost writes are visible on the servers' disks.
 */
export async function writeSteadily(context: RunContext): Promise<void> {
  await Promise.all(context.cluster.servers.map((server) => writeAt(context, server)));
}

async function writeAt(context: RunContext, server: ServerName): Promise<void> {
  const random = context.random(`steady/${server}`);
  const session = ownSession(context, `steady/${server}`, { only: server });
  const path = `/zabcheck-steady-${server}`;
  let isCreated = false;
  for (let writes = 0; !context.stopping; writes++) {
    const data = String(writes);
    const performed = await session.perform(
      isCreated
        ? { op: "setData", path, data, version: -1 }
        : { op: "create", path, data, mode: "persistent" },
    );
    // An earlier create may have taken effect without a response. Then this one fails with NodeExists.
    isCreated ||= performed.type === "ok" || (performed.type === "fail" && performed.error === "NodeExists");
    await context.sleep(random.between(...restMs));
  }
  await session.close();
}
