import { nsPerMs } from "../../checkers/support/time-units.ts";
import { type ClientRequest, type ServerName, serviceFactDraft } from "../../model/index.ts";
import { ownSession } from "./own-session.ts";
import type { RunContext } from "./run-context.ts";
import { steadyPathOf } from "./steady-writes.ts";

/** The lone client gets this share of the run's time, because every short run pays for it. */
const timeShare = 0.05;
const timeMsMax = 3000;
/**
 * A lost wake-up shows about once in 3,000 requests, and a night has few jobs. So a varied run counts bursts,
 * of which a busy machine would otherwise get too few. They have about two requests each.
 */
const varied = { bursts: 1000, timeMsMax: 9000 };
/** At each server. More would only fill the history of a fast machine. */
const burstsMax = 1000;

/** It waits far beyond the bound of the check, so that a busy machine cannot explain a real stall. */
const patience = { sessionTimeoutMs: 20_000, requestTimeoutMs: 8000, pings: false };
const connectMsMax = 5000;

/**
 * Hangs up on all other clients, and then uses one server after the other. If a thread of a server misses its
 * wake-up, nothing else comes to wake it.
 */
export async function runLoneClient(
  context: RunContext,
  run: { readonly time: number; readonly vary: boolean },
): Promise<void> {
  const { servers } = context.cluster;
  context.hangUp();
  context.record(serviceFactDraft({ f: "alone" }));
  const eachMs = (run.vary ? varied.timeMsMax : Math.min(timeShare * run.time, timeMsMax)) / servers.length;
  const bursts = run.vary ? varied.bursts / servers.length : burstsMax;
  for (const server of servers) {
    // One stall is enough, and another would cost as much time again.
    if (!(await sendBursts(context, server, bursts, eachMs))) return;
  }
}

/**
 * The requests that are sent together. A wake-up is lost when work arrives just as a thread goes to sleep.
 * The last of a few quick requests meets that moment far more often than a single one, or the last of many.
 */
function burstOf(number: number, path: string): readonly ClientRequest[] {
  const read = { op: "exists", path } as const;
  const sync = { op: "sync", path } as const;
  const write = { op: "setData", path, data: `lone-${number}`, version: -1 } as const;
  const bursts = [[write], [read, read, sync], [read, read, read], [sync, sync]];
  return bursts[number % bursts.length]!;
}

/**
 * Sends each burst when the one before it is answered. False if one has stalled. An election only
 * closes the connection, and the next burst connects again.
 */
async function sendBursts(
  context: RunContext,
  server: ServerName,
  bursts: number,
  forMs: number,
): Promise<boolean> {
  const { clock } = context.cluster;
  const session = ownSession(context, `lone/${server}`, {
    only: server,
    recordsRefusals: true,
    patience,
    untilNs: clock.now() + connectMsMax * nsPerMs,
  });
  let isConnected = await session.connect();
  let hasStalled = false;
  const untilNs = clock.now() + forMs * nsPerMs;
  for (let number = 0; isConnected && !hasStalled && number < bursts && clock.now() < untilNs; number++) {
    const sentNs = clock.now();
    const performed = await session.pipeline(burstOf(number, steadyPathOf(server)));
    isConnected = performed.every(({ type }) => type !== "none");
    hasStalled = clock.now() - sentNs > connectMsMax * nsPerMs;
  }
  await session.close();
  return !hasStalled;
}
