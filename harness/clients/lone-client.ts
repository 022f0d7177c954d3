import { nsPerMs } from "../../checkers/support/time-units.ts";
import { type ServerName, serviceFactDraft } from "../../model/index.ts";
import type { RunContext } from "./run-context.ts";
import { Session } from "./session.ts";
import { writerAt } from "./steady-writes.ts";

/** The lone client gets this share of the run's time, because every short run pays for it. */
const timeShare = 0.1;
const timeMsMax = 4000;
/** Through each server. More would fill the disks of a fast machine with snapshots. */
const writesMax = 1000;

/** It waits far beyond the bound of the check, so that a busy machine cannot explain a real stall. */
const patience = { sessionTimeoutMs: 20_000, requestTimeoutMs: 8000, pings: false };
const connectMsMax = 5000;

/**
 * Hangs up on all other clients, and then writes through one server after the other, one request at a time.
 * If a thread of a server misses its wake-up, nothing else comes to wake it.
 */
export async function writeAlone(context: RunContext, runMs: number): Promise<void> {
  const { servers } = context.cluster;
  context.hangUp();
  context.record(serviceFactDraft({ f: "alone" }));
  const eachMs = Math.min(timeShare * runMs, timeMsMax) / servers.length;
  for (const server of servers) {
    // One stall is enough, and another would cost as much time again.
    if (!(await writeThrough(context, server, eachMs))) return;
  }
}

/** False if a request got no response. */
async function writeThrough(context: RunContext, server: ServerName, forMs: number): Promise<boolean> {
  const { clock } = context.cluster;
  const { options, path } = writerAt(context, server, "lone");
  const session = new Session(context, {
    ...options,
    patience,
    untilNs: clock.now() + connectMsMax * nsPerMs,
  });
  let isAnswered = await session.connect();
  const untilNs = clock.now() + forMs * nsPerMs;
  for (let writes = 0; isAnswered && writes < writesMax && clock.now() < untilNs; writes++) {
    const { type } = await session.perform({ op: "setData", path, data: `lone-${writes}`, version: -1 });
    isAnswered = type === "ok" || type === "fail";
  }
  await session.close();
  return isAnswered;
}
