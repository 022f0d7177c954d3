import {
  type Event,
  type ProcessorSample,
  type ServerName,
  parseServiceFact,
} from "../../../../model/index.ts";
import { appendTo, sumBy } from "../../../support/collections.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import type { Doubt } from "../../../verdicts/sentences/index.ts";
import { type Span, lengthMs, partsWithin } from "./spans.ts";

/** For how much of some time the machine has held up the servers. */
export interface MachineDelay {
  readonly measuredMs: number;
  /** This adds the time that no sample covers. */
  readonly possibleMs: number;
}

/** What the samples of a history say about the machine. */
export class MachineDelays {
  readonly #samples = new Map<ServerName, (Span & { readonly lostMs: number })[]>();

  constructor(events: readonly Event[]) {
    for (const event of events) {
      const fact = parseServiceFact(event);
      if (fact?.f !== "processor") continue;
      const previousNs = this.#samples.get(fact.server)?.at(-1)?.untilNs ?? 0;
      const fromNs = Math.max(previousNs, event.time - fact.forMs * nsPerMs);
      appendTo(this.#samples, fact.server, { fromNs, untilNs: event.time, lostMs: lostMsIn(fact) });
    }
  }

  /**
   * The delay of the server that was held up longest. The others may have waited for it, but only while it was
   * in their `group`. A paused server loses all its time, and excuses nobody.
   */
  during(all: readonly (Span & { readonly group: readonly ServerName[] })[]): MachineDelay {
    let measuredMs = 0;
    let possibleMs = 0;
    for (const server of new Set(all.flatMap(({ group }) => group))) {
      const spans = all.filter(({ group }) => group.includes(server));
      const parts = spans.flatMap((span) => partsWithin(this.#samples.get(server) ?? [], span));
      // A sample does not say when its loss happened, so as much of it counts as fits.
      const lostMs = sumBy(parts, (part) => Math.min(part.lostMs, lengthMs([part])));
      measuredMs = Math.max(measuredMs, lostMs);
      possibleMs = Math.max(possibleMs, lostMs + lengthMs(spans) - lengthMs(parts));
    }
    return { measuredMs, possibleMs };
  }
}

/** Undefined if the machine cannot explain that a wait has exceeded its bound by this much. */
export function doubtAbout(excessMs: number, { measuredMs, possibleMs }: MachineDelay): Doubt | undefined {
  if (excessMs > possibleMs) return undefined;
  return excessMs > measuredMs ? "unmeasured-machine" : "busy-machine";
}

/** The times in a finding's details. */
export function longWait(
  ms: number,
  boundMs: number,
  { measuredMs }: MachineDelay,
): { waitedMs: number; boundMs: number; machineMs: number } {
  return { waitedMs: Math.round(ms), boundMs: Math.round(boundMs), machineMs: Math.round(measuredMs) };
}

/**
 * A server that sleeps loses nothing, however busy the machine is. Nor does one lose the time in which it
 * ran: threads that spin keep each other waiting, and that is not the machine's fault.
 */
function lostMsIn({ forMs, ranMs, queuedMs, lateMs, awaitsDisk }: ProcessorSample): number {
  const blockedMs = Math.min(awaitsDisk ? forMs : queuedMs, forMs - ranMs);
  return Math.max(blockedMs, lateMs);
}
