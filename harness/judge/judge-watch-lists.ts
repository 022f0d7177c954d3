import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Verdict, checkWatchLeaks } from "../../checkers/index.ts";

/** Judges the files that `saveWatchLists` has written below this folder. Returns nothing if there are none. */
export function judgeWatchLists(folder: string): readonly Verdict[] {
  const lists = (existsSync(folder) ? readdirSync(folder).toSorted() : []).flatMap((server) => {
    const [cons, wchc] = [join(folder, server, "cons.txt"), join(folder, server, "wchc.txt")];
    return existsSync(cons) && existsSync(wchc)
      ? [{ server, cons: readFileSync(cons, "utf8"), wchc: readFileSync(wchc, "utf8") }]
      : [];
  });
  return lists.length === 0 ? [] : [checkWatchLeaks(lists)];
}
