import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { leakedSessions } from "../../checkers/index.ts";
import { type Cluster, type Endpoint, askServer } from "../../clusters/index.ts";
import type { ServerName } from "../../model/index.ts";
import { writeAtomically } from "../../results/index.ts";
import type { RunContext } from "./run-context.ts";

/**
 * What monitoring tools and operators ask. Most of these walk through sessions, watches or connections while
 * they change.
 */
const fourLetterWords = [
  "mntr",
  "cons",
  "dump",
  "wchs",
  "wchc",
  "wchp",
  "stat",
  "conf",
  "dirs",
  "envi",
  "isro",
  "hash",
  "crst",
  "srst",
] as const;

const restMs = 200;

/**
 * Asks the servers four-letter words until the run stops, as the monitoring of a real ensemble does. Nothing
 * checks the responses. A command that throws shows in its server's log, and one that blocks the server shows
 * in the history.
 */
export async function monitor(context: RunContext): Promise<void> {
  const random = context.random("monitor");
  const endpoints = [...(context.cluster.endpoints?.().values() ?? [])];
  while (!context.stopping) {
    if (!context.isIdle)
      await askServer(random.pick(fourLetterWords), { ...random.pick(endpoints), timeoutMs: 500 });
    await context.sleep(restMs);
  }
}

/** A server closes a connection first, and then drops its watches. So a leak counts only if it stays. */
const attemptsMax = 15;

/**
 * Saves what each server says about its connections and watches at the end of a run, in its own sub-folder.
 */
export async function saveWatchLists({ cluster, traits, tally }: RunContext, folder: string): Promise<void> {
  // The optimized manager drops watches lazily.
  if (traits.optimizedWatches || !tally.hasWatchEvents) return;
  const endpoints = [...(cluster.endpoints?.() ?? [])];
  await Promise.all(
    endpoints.map(async ([server, endpoint]) => {
      const lists = await askForWatchLists(cluster, server, endpoint);
      if (lists === undefined) return;
      mkdirSync(join(folder, server), { recursive: true });
      writeAtomically(join(folder, server, "cons.txt"), lists.cons);
      writeAtomically(join(folder, server, "wchc.txt"), lists.wchc);
    }),
  );
}

/**
 * Asks until the lists show no leak, or the attempts are used up. Undefined if the last one gave no lists.
 */
async function askForWatchLists(
  { clock }: Cluster,
  server: ServerName,
  endpoint: Endpoint,
): Promise<{ readonly cons: string; readonly wchc: string } | undefined> {
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    const cons = await askForConnections(endpoint);
    const wchc = await askServer("wchc", endpoint);
    if (cons !== undefined && wchc.answered) {
      const lists = { cons, wchc: wchc.text };
      if (attempt === attemptsMax || leakedSessions({ server, ...lists }).length === 0) return lists;
    }
    await clock.sleep(restMs);
  }
  return undefined;
}

/** `cons` lists only the connections of its own port. Undefined unless each port gives its list. */
async function askForConnections(endpoint: Endpoint): Promise<string | undefined> {
  let lists = "";
  for (const port of endpoint.secure === undefined ? [endpoint] : [endpoint, endpoint.secure]) {
    const cons = await askServer("cons", port);
    // The line of each connection has "queued=", which tells a list from an error message.
    if (!cons.answered || !cons.text.includes("queued=")) return undefined;
    lists += cons.text;
  }
  return lists;
}
