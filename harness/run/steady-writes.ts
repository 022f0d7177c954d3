import type { ServerName } from "../../clusters/index.ts";
import { firstFinalProcess } from "../../model/history/index.ts";
import { Session } from "./session.ts";
import type { World } from "./world.ts";

/** How long a session rests after a write. A leader takes longer than that to notice that it has lost its quorum. */
const restMs: readonly [min: number, max: number] = [20, 40];

/**
 * One session on each server writes its own znode until the run stops, whatever the workload does. Some defects lose
 * only what is being written at one moment, for example when a follower dies. A workload with few writes may have
 * none at that moment. Lost writes are visible on the servers' disks.
 */
export async function writeSteadily(world: World): Promise<void> {
  await Promise.all(world.cluster.servers.map((server, i) => writeAt(world, server, i)));
}

async function writeAt(world: World, server: ServerName, number: number): Promise<void> {
  const random = world.random(`steady/${server}`);
  // The final reads use the first range of such numbers.
  const process = firstFinalProcess(world.options.workers) * (number + 2);
  const session = new Session(world, { process, random, only: server });
  const path = `/zabcheck-steady-${server}`;
  let isThere = false;
  for (let writes = 0; !world.stopping; writes++) {
    const data = String(writes);
    const performed = await session.perform(
      isThere ? { op: "setData", path, data, version: -1 } : { op: "create", path, data, mode: "persistent" },
    );
    isThere ||= performed.type === "ok" || (performed.type === "fail" && performed.error === "NodeExists");
    await world.sleep(random.between(...restMs));
  }
  await session.close();
}
