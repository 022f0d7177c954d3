import { type Event, type Finding, type ServerName, pairOperations } from "../../model/index.ts";
import { toFinding } from "../guarantee-check.ts";
import { describeFinding } from "../sentences/index.ts";
import { type Verdict, violatedWith } from "../verdict.ts";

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

function leakedWatches({ cons, wchc }: WatchLists): readonly SessionWatch[] {
  const connected = new Set([...cons.matchAll(/\bsid=(0x[\da-f]+)/g)].map(([, session]) => session));
  const watches: SessionWatch[] = [];
  let session: string | undefined;
  for (const line of wchc.split(/\r?\n/)) {
    if (!line.startsWith("\t")) session = /^0x[\da-f]+$/.exec(line)?.[0];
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
 * `skipped` names the servers that gave no lists. The verdict is vacuous if none did.
 */
export function checkWatchLeaks(
  lists: readonly WatchLists[],
  skipped: readonly ServerName[] = [],
  events: readonly Event[] = [],
): Verdict {
  const leaks = lists.flatMap((list) => leaksOn(list, events));
  const common = {
    name: "watch-leaks",
    meaning: "A server drops the watches of a connection that has ended.",
    findings: leaks,
    coverage: { examined: lists.length, skipped: skipped.length },
  };
  if (leaks.length > 0) return { ...common, ...violatedWith(leaks.map(describeFinding).join("; ")) };
  const reason = "A server is skipped if it does not answer, or has TLS or the optimized watch manager.";
  if (lists.length === 0)
    return { ...common, verdict: "holds", vacuous: true, detail: `No server's watches were read. ${reason}` };
  const detail = `At the end, ${lists.map(({ server }) => server).join(", ")} had data watches only for open connections.`;
  return skipped.length === 0
    ? { ...common, verdict: "holds", detail }
    : {
        ...common,
        verdict: "holds",
        detail: `${detail} Not checked: ${skipped.join(", ")}. ${reason}`,
        counts: { "not checked": skipped.length },
      };
}
