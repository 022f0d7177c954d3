import { type ServerEvent, describeDetails } from "../server-logs/index.ts";
import type { ExaminedServer } from "./server.ts";

/** Something that a server has logged. */
export interface TimelineEntry {
  /** In ms since 1970. */
  readonly timeMs: number;
  readonly server: string;
  readonly text: string;
}

/** The events, complaints and exits in all logs, by time. Those without a time are left out. */
export function timelineOf(servers: readonly ExaminedServer[]): readonly TimelineEntry[] {
  const entries: TimelineEntry[] = [];
  for (const { name: server, log } of servers) {
    if (log === undefined) continue;
    const add = (timeMs: number | undefined, text: string): void => {
      if (timeMs !== undefined) entries.push({ timeMs, server, text });
    };

    for (const event of log.events) add(event.timeMs, describeEvent(event));
    for (const { timeMs, text, count } of log.complaints) {
      add(timeMs, count === 1 ? `logs ${text}` : `logs ${count} times: ${text}`);
    }
    const last = log.facts?.last;
    if (last?.state === "has failed") add(last.sinceMs, "exits with an error");
    if (last?.state === "has stopped") add(last.sinceMs, "stops");
  }
  return entries.toSorted((a, b) => a.timeMs - b.timeMs);
}

function describeEvent(event: ServerEvent): string {
  const { kind } = event;
  const what = ["DIFF", "TRUNC", "SNAP"].includes(kind) ? `is synchronized by ${kind}` : kind;
  const details = describeDetails(event);
  return details === undefined ? what : `${what} (${details})`;
}
