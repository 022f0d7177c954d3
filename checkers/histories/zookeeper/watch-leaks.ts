import { type Event, type Finding, type ServerName, pairOperations } from "../../../model/index.ts";
import { toFinding } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude } from "../../verdicts/conclude.ts";

/** What a server answers to two four-letter words when no client is connecting. */
export interface WatchLists {
  readonly server: ServerName;
  /** A line for each connection. */
  readonly cons: string;
  /** A line for each session with data watches, and an indented line for each of its paths. */
  readonly wchc: string;
}

/** The sessions that have watches on the server, and no connection to it. */
export function leakedSessions(lists: WatchLists): readonly string[] {
  return [...new Set(leakedWatches(lists).map(({ session }) => session))];
}

interface SessionWatch {
  readonly session: string;
  readonly path: string;
}

/**
 * The watches in `wchc` whose session is missing from `cons`. Here, session 0x2 has a leaked watch on /b:
 *
 *     cons                                           wchc
 *      /10.0.0.1:42560[1](queued=0,...,sid=0x1,...)  0x1
 *                                                    <tab>/a
 *                                                    0x2
 *                                                    <tab>/b
 */
function leakedWatches({ cons, wchc }: WatchLists): readonly SessionWatch[] {
  const connected = new Set([...cons.matchAll(/\bsid=(0x[\da-f]+)/g)].map(([, session]) => session));
  const watches: SessionWatch[] = [];
  let session: string | undefined;
  for (const line of wchc.split(/\r?\n/)) {
    const isPathLine = line.startsWith("\t");
    if (!isPathLine) session = /^0x[\da-f]+$/.exec(line)?.[0];
    else if (session !== undefined && !connected.has(session)) watches.push({ session, path: line.slice(1) });
  }
  return watches;
}

/**
 * A server drops a connection's watches when it closes it. A read that is still in its queue can then set
 * one more. That is a leak of its own kind, if the history has such a read for every leaked watch.
 */
function leaksOn(lists: WatchLists, events: readonly Event[]): readonly Finding[] {
  const { server } = lists;
  const watches = leakedWatches(lists);
  if (watches.length === 0) return [];

  const unanswered = pairOperations(events)
    .filter(({ invocation, completion }) => invocation.server === server && completion?.type === "info")
    .map(({ invocation }) => invocation);
  const areAllLate = watches.every((watch) => unanswered.some((request) => setsWatch(request, watch)));
  const kind = areAllLate ? "watch-after-close" : "leaked-watches";
  return [
    toFinding({ kind, details: { server, sessions: leakedSessions(lists) }, blame: { all: [server] } }),
  ];
}

function setsWatch(request: Event, { session, path }: SessionWatch): boolean {
  if (request.session !== session || (request.f !== "exists" && request.f !== "getData")) return false;
  const read = request.value as { readonly path?: string; readonly watch?: boolean } | null;
  return read?.path === path && read.watch === true;
}

/**
 * Finds servers that keep the watches of closed connections. Such a server runs out of memory in the end.
 * `skipped` names the servers that gave no lists.
 */
export function checkWatchLeaks(
  lists: readonly WatchLists[],
  skipped: readonly ServerName[] = [],
  events: readonly Event[] = [],
): Verdict {
  const servers = lists.map(({ server }) => server).join(", ");
  const rest =
    skipped.length === 0
      ? ""
      : ` Not checked: ${skipped.join(", ")}. A server is skipped if it does not answer, or has the optimized watch manager.`;
  return conclude({
    ...declared("watch-leaks"),
    detail: `At the end, ${servers} had data watches only for open connections.${rest}`,
    covered: lists.length,
    findings: lists.flatMap((list) => leaksOn(list, events)),
    coverage: { examined: lists.length, skipped: skipped.length },
    ...(lists.length > 0 && skipped.length > 0 && { counts: { "not checked": skipped.length } }),
  });
}
