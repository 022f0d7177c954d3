import { firstFinalProcess } from "../../model/history/index.ts";
import type { ServerName } from "../../model/index.ts";
import type { RunContext } from "./run-context.ts";
import { Session, type SessionOptions } from "./session.ts";

/**
 * How long a session rests after a write. A leader takes longer than that to notice that it has lost its
 * quorum.
 */
const restMs: readonly [min: number, max: number] = [20, 40];

const firstSteadyRange = 2;

/**
 * One session on each server writes its own znode until the run stops, whatever the workload does. Some
 * defects lose only what is being written at one moment, for example when a follower dies. A workload with
 * few writes may have none at that moment. Lost writes are visible on the servers' disks.
 */
export async function writeSteadily(context: RunContext): Promise<void> {
  await Promise.all(context.cluster.servers.map((server) => writeAt(context, server)));
}

/** The sessions that write a server's znode, one after the other. */
const writers = ["steady", "last", "lone"] as const;

/** The options of such a session, and that znode. */
export function writerAt(
  context: RunContext,
  server: ServerName,
  writer: (typeof writers)[number],
): { readonly options: SessionOptions; readonly path: string } {
  // Process numbers are divided into ranges of equal size. The workers use range 0 and the final reads
  // range 1. The writers of each server share a range of their own after those.
  const rangeSize = firstFinalProcess(context.options.workers);
  const range = firstSteadyRange + context.cluster.servers.indexOf(server);
  const process = rangeSize * range + Math.floor(rangeSize / writers.length) * writers.indexOf(writer);
  const random = context.random(`${writer}/${server}`);
  return {
    options: { process, random, only: server, recordsRefusals: true },
    path: `/zabcheck-steady-${server}`,
  };
}

/**
 * Writes once more through each server, after the faults are undone. Otherwise nobody would see how long the
 * run's last outage takes.
 */
export async function writeOnceMore(context: RunContext, givesUp: () => boolean): Promise<void> {
  const writing = context.cluster.servers.map(async (server) => {
    const { options, path } = writerAt(context, server, "last");
    const session = new Session(context, { ...options, givesUp });
    for (let writes = 0; !givesUp(); writes++) {
      const performed = await session.perform({ op: "setData", path, data: `last-${writes}`, version: -1 });
      if (performed.type === "ok" || (performed.type === "fail" && performed.error === "NoNode")) break;
      await context.sleep(options.random.between(...restMs));
    }
    await session.close();
  });
  await Promise.all(writing);
}

async function writeAt(context: RunContext, server: ServerName): Promise<void> {
  const { options, path } = writerAt(context, server, "steady");
  const { random } = options;
  const session = new Session(context, options);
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
