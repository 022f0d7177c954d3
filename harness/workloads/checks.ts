import {
  type Verdict,
  byWeight,
  checkProgress,
  checkWritesBySearch,
  checkZookeeper,
  plainVerdict,
  checkOrderOfReplies,
} from "../../checkers/index.ts";
import { InputError, isRecord, type Event } from "../../model/index.ts";
import { programOf } from "../../model/recipes/index.ts";
import type { Check, Workload } from "./workload.ts";

/* The checks that several workloads share. */

/** ZooKeeper's promises, judged by the zxids of its replies. Every run with our own clients gets this check. */
export const zookeeperPromises: Check = {
  name: "zookeeper",
  run: (history) => checkZookeeper(history),
};

/** Those of ZooKeeper's promises that the zxids of the replies decide alone. */
const promisesOfOrder: Check = { name: "zookeeper", run: (history) => checkOrderOfReplies(history) };

/** Nobody waits forever once all faults are undone. */
export const progress: Check = { name: "progress", run: (history) => checkProgress(history) };

/** Some order of the writes explains their answers, for each znode that `isRegister` accepts. It needs no zxids. */
export function writesLinearizable(isRegister: (path: string) => boolean): Check {
  return { name: "writes-by-search", run: (history) => checkWritesBySearch(history, isRegister) };
}

/** The checks of a workload, and the operations above znodes that they judge. */
export interface Judges {
  readonly functions: readonly string[];
  readonly checks: readonly Check[];
}

/** How a history of this workload is judged. That depends on its clients: ours, or copies of a program. */
export function judgesOf(
  { functions = [], checks = [], programs, needsLogs, isForeign }: Workload,
  history: readonly Event[],
): Judges {
  if (programs !== undefined && programOf(history) !== undefined)
    return { functions: ["start", ...programs.functions], checks: [programs.check, progress] };
  if (isForeign === true) return { functions, checks };
  if (needsLogs === true) return { functions, checks: [...checks, promisesOfOrder] };
  return { functions, checks: checks.includes(zookeeperPromises) ? checks : [...checks, zookeeperPromises] };
}

/** The verdicts of one check. Throws whatever the check throws, and InputError if it gives no valid verdict. */
export async function runCheck(check: Check, history: readonly Event[]): Promise<readonly Verdict[]> {
  const verdicts = [await check.run(history)].flat();
  const isVerdict = (value: unknown): boolean =>
    isRecord(value) &&
    typeof value["name"] === "string" &&
    typeof value["detail"] === "string" &&
    byWeight.some((outcome) => outcome === value["verdict"]);
  if (verdicts.length === 0 || !verdicts.every(isVerdict))
    throw new InputError(
      `the check ${check.name} must return verdicts such as { name, verdict: "holds", detail }`,
      "see docs/library.md",
    );
  // The simplest check says only in its `detail` what was violated.
  return verdicts
    .map(plainVerdict)
    .map((verdict) =>
      verdict.verdict === "violated"
        ? { violation: { summary: verdict.detail, events: [] }, ...verdict }
        : verdict,
    );
}
