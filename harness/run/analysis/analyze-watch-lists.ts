import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Verdict, checkWatchLeaks } from "../../../checkers/index.ts";
import { type Event, type ServerName, watchesProcess } from "../../../model/index.ts";

/**
 * Checks the files that `saveWatchLists` has written below this folder. Returns nothing for a run without
 * watches.
 */
export function checkWatchLists(
  folder: string,
  servers: readonly ServerName[],
  events: readonly Event[],
): readonly Verdict[] {
  if (!events.some(({ process }) => process === watchesProcess)) return [];
  const lists = (existsSync(folder) ? readdirSync(folder).toSorted() : []).flatMap((server) => {
    const cons = join(folder, server, "cons.txt");
    const wchc = join(folder, server, "wchc.txt");
    return existsSync(cons) && existsSync(wchc)
      ? [{ server, cons: readFileSync(cons, "utf8"), wchc: readFileSync(wchc, "utf8") }]
      : [];
  });
  const skipped = servers.filter((name) => !lists.some(({ server }) => server === name));
  return [checkWatchLeaks(lists, skipped, events)];
}
