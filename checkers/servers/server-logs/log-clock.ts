import { serversOf, traitsOf } from "../../../model/fault.ts";
import { type Event, faultEvents } from "../../../model/history/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { nsPerMs } from "../../support/time-units.ts";

/** Converts a time in a server's log to ns of the history's time; undefined if that is not possible. */
export type LogClock = (server: ServerName, timeMs: number | undefined) => number | undefined;

/**
 * `zeroMs` is the history's time 0 on the clock of the logs. A server whose clock a fault has changed logs
 * useless times.
 */
export function logClock(events: readonly Event[], zeroMs: number): LogClock {
  const skewed = new Set(
    faultEvents(events).flatMap(({ fault }) =>
      fault !== undefined && traitsOf(fault.kind).setsWallClock === true ? serversOf(fault) : [],
    ),
  );
  return (server, timeMs) =>
    timeMs === undefined || skewed.has(server) ? undefined : (timeMs - zeroMs) * nsPerMs;
}
