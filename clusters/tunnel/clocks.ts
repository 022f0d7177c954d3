import { once } from "node:events";
import type { Duplex } from "node:stream";
import type { ClockReading } from "../cluster.ts";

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
  let best = { tripMs: Infinity, wallMs: 0, monotonicMs: 0 };
  for (let sample = 0; sample < samples; sample++) {
    const sent = readClocks();
    channel.write("?");
    const far = JSON.parse(String(await once(channel, "data", { signal }))) as ClockReading;
    const back = readClocks();
    // A local Engine has our own clocks. An estimate would only add an error.
    const ahead = (clock: keyof ClockReading): number =>
      sent[clock] <= far[clock] && far[clock] <= back[clock]
        ? 0
        : far[clock] - (sent[clock] + back[clock]) / 2;
    const tripMs = back.monotonicMs - sent.monotonicMs;
    if (tripMs < best.tripMs) best = { tripMs, wallMs: ahead("wallMs"), monotonicMs: ahead("monotonicMs") };
  }
  return { wallMs: best.wallMs, monotonicMs: best.monotonicMs };
}
