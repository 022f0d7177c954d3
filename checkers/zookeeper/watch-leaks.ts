import type { ServerName } from "../../model/index.ts";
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
export function leakedSessions({ cons, wchc }: WatchLists): readonly string[] {
  const connected = new Set([...cons.matchAll(/\bsid=(0x[\da-f]+)/g)].map(([, session]) => session));
  return [...wchc.matchAll(/^(0x[\da-f]+)\r?\n\t/gm)]
    .map(([, session]) => session!)
    .filter((session) => !connected.has(session));
}

/**
 * Finds servers that keep the watches of closed connections. Such a server runs out of memory in the end.
 * `skipped` names the servers that gave no lists. The verdict is vacuous if none did.
 */
export function checkWatchLeaks(lists: readonly WatchLists[], skipped: readonly ServerName[] = []): Verdict {
  const leaks = lists.flatMap((list) => {
    const details = { server: list.server, sessions: leakedSessions(list) };
    if (details.sessions.length === 0) return [];
    return [toFinding({ kind: "leaked-watches", details, blame: { all: [list.server] } })];
  });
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
