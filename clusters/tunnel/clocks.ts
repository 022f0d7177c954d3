import { once } from "node:events";
import type { Duplex } from "node:stream";
import type { ClockReading } from "../cluster-parts.ts";

/** The far end of a tunnel answers each byte on this port with the time. */
export const clockPort = 0;

/** This machine's clocks; with `ahead`, those of another machine. */
export function readClocks(ahead: ClockReading = { wallMs: 0, monotonicMs: 0 }): ClockReading {
  return {
    wallMs: performance.timeOrigin + performance.now() + ahead.wallMs,
    monotonicMs: Number(process.hrtime.bigint()) / 1e6 + ahead.monotonicMs,
  };
}

const samples = 8;

/**
 * How far the far end's clocks are ahead of ours. The fastest round trip decides (Cristian, Distributed
 * Computing 3, 1989).
 */
export async function measureClocks(channel: Duplex, signal: AbortSignal): Promise<ClockReading> {
  let fastestTripMs = Infinity;
  let ahead: ClockReading = { wallMs: 0, monotonicMs: 0 };
  for (let sample = 0; sample < samples; sample++) {
    const sent = readClocks();
    channel.write("?");
    const far = JSON.parse(String(await once(channel, "data", { signal }))) as ClockReading;
    const back = readClocks();
    const tripMs = back.monotonicMs - sent.monotonicMs;
    if (tripMs >= fastestTripMs) continue;
    fastestTripMs = tripMs;
    ahead = {
      wallMs: estimateAheadMs(sent.wallMs, far.wallMs, back.wallMs),
      monotonicMs: estimateAheadMs(sent.monotonicMs, far.monotonicMs, back.monotonicMs),
    };
  }
  return ahead;
}

/** Assumes that the far end read `farMs` halfway between our two readings of the same kind of clock. */
function estimateAheadMs(sentMs: number, farMs: number, backMs: number): number {
  // A local Engine has our own clocks, so its reading lies between ours. An estimate would only add an error.
  if (sentMs <= farMs && farMs <= backMs) return 0;
  return farMs - (sentMs + backMs) / 2;
}
