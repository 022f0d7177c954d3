import type { Incarnation, ReadServerLog } from "../../../../checkers/servers/server-logs/index.ts";
import type { Period } from "../timeline/time-window.ts";

/* When a server's process ended, whatever the reason. All times are ns since the run's start. */

/** The server is down from this time on, until its log says that it starts. */
export interface Death {
  readonly at: number;
  /** Undefined if a fault killed it, because the row of faults shows that. */
  readonly reason?: string;
}

/** What is known about a server besides its log. */
export interface Signs {
  /** The faults that killed it. */
  readonly kills: readonly Period[];
  /** When the run found that its process had ended. */
  readonly foundDownNs: readonly number[];
  /** The time of its last response to a client before this time; -Infinity if there is none. */
  lastResponseBefore(timeNs: number): number;
}

/** One process of a server. */
interface Life {
  readonly startNs: number;
  /** The time of its last line in the log. */
  readonly lastNs: number;
  readonly loggedEnd?: Death | undefined;
}

/**
 * The end of each process of a server. A fault kills it, or its log says that it exits. It has also ended if
 * it starts again, or if the run finds it down. It then counts as down from its last sign of life on.
 */
export function findDeaths(
  log: ReadServerLog,
  toRunTime: (timeMs: number) => number,
  { kills, foundDownNs, lastResponseBefore }: Signs,
): readonly Death[] {
  const eventTimes = log.events.flatMap(({ timeMs }) => (timeMs === undefined ? [] : [toRunTime(timeMs)]));
  const lives = livesOf(log, toRunTime);
  return lives.flatMap(({ startNs, lastNs, loggedEnd }, position): readonly Death[] => {
    const nextNs = lives[position + 1]?.startNs ?? Infinity;
    const isInLife = (timeNs: number): boolean => timeNs >= startNs && timeNs < nextNs;
    // A kill takes a moment, in which the server can still log a new role.
    const deaths: Death[] = kills
      .filter(({ from }) => isInLife(from))
      .map(({ from, to }) => ({
        at: Math.max(from, eventTimes.findLast((at) => isInLife(at) && at <= to) ?? from),
      }));
    if (loggedEnd !== undefined) deaths.push(loggedEnd);
    if (deaths.length > 0) return deaths;
    const knownDownNs = Math.min(nextNs, ...foundDownNs.filter(isInLife));
    if (knownDownNs === Infinity) return [];
    return [
      { at: Math.max(lastNs, lastResponseBefore(knownDownNs)), reason: "no sign of life from here on" },
    ];
  });
}

function livesOf(
  { incarnations, events }: ReadServerLog,
  toRunTime: (timeMs: number) => number,
): readonly Life[] {
  const timeOf = (timeMs: number | undefined): number =>
    timeMs === undefined ? -Infinity : toRunTime(timeMs);
  if (incarnations !== undefined)
    return incarnations
      .filter(({ lastMs }) => lastMs !== undefined)
      .map((each) => ({
        startNs: timeOf(each.start?.timeMs),
        lastNs: timeOf(each.lastMs),
        loggedEnd: each.end && { at: timeOf(each.end.timeMs ?? each.lastMs), reason: reasonOfEnd(each) },
      }));

  // The log of an embedded server has only events.
  const lives: { readonly startNs: number; lastNs: number }[] = [];
  for (const { kind, timeMs } of events) {
    const timeNs = timeOf(timeMs);
    if (kind === "starts" || lives.length === 0) lives.push({ startNs: timeNs, lastNs: timeNs });
    else lives.at(-1)!.lastNs = timeNs;
  }
  return lives;
}

function reasonOfEnd({ start, terms, end }: Incarnation): string {
  if (start !== undefined && terms.length === 0) return "it could not start";
  return end?.state === "has failed" ? "it exited with an error" : "it exited";
}
