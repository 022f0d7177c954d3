import { appendFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { faultOfCrashState, planRestores } from "../../checkers/index.ts";
import {
  type Cluster,
  type CopiedState,
  copiesFolder,
  filesBelow,
  readCopies,
  readServerDisks,
  zxidOfSnapshot,
} from "../../clusters/index.ts";
import { type CrashState, makeZxid, messageOf, plural, redact } from "../../model/index.ts";
import { type RunDirectory, writeAtomically } from "../../results/index.ts";
import type { Progress } from "../io/terminal/progress.ts";

/** Servers write the snapshots of 0:0 and 1:0 before their first transaction. */
function isLaterSnapshot(path: string): boolean {
  const zxid = zxidOfSnapshot(path);
  return zxid !== undefined && zxid !== 0 && zxid !== makeZxid(1, 0);
}

/**
 * Lets the build restore the collected snapshots and crash states. If it cannot, their checks are `unknown`,
 * and the others still run.
 */
export async function restoreCollected(
  cluster: Cluster,
  directory: RunDirectory,
  progress: Progress,
): Promise<void> {
  if (!cluster.has("disks")) return;
  const servers = directory.file("servers");
  const folder = directory.file("restores");
  try {
    const names = readdirSync(servers);
    const copies = names.flatMap((name) => readCopies(name, join(servers, name)));
    // If the build gives no result, or no copy was taken, the verdict must say so.
    if (cluster.failpoints !== undefined)
      storeCrashStates(
        copies.map(({ state }) => state),
        copies,
        directory,
      );
    for (const name of names) rmSync(join(servers, name, copiesFolder), { recursive: true, force: true });
    const hasSnapshots = [...filesBelow(servers)].some(isLaterSnapshot);
    const plans = hasSnapshots
      ? readServerDisks(names.map((name) => join(servers, name))).flatMap(planRestores)
      : [];
    if (plans.length + copies.length === 0) return;
    const crashes = copies.length === 0 ? "" : ` and ${plural(copies.length, "crash state")}`;
    progress.phase(`restoring ${plural(plans.length, "snapshot")}${crashes}`);
    const states = await cluster.restore(plans, folder, copies);
    if (states.length > 0) storeCrashStates(states, copies, directory);
  } catch (error) {
    mkdirSync(folder, { recursive: true });
    appendFileSync(join(folder, "output.txt"), `${redact(messageOf(error))}\n`);
  }
}

/** Keeps the files only of the states that have failed. */
function storeCrashStates(
  states: readonly CrashState[],
  copies: readonly CopiedState[],
  directory: RunDirectory,
): void {
  writeAtomically(directory.file("crashStates"), JSON.stringify(states));
  for (const { server, timeMs } of states.filter(faultOfCrashState)) {
    const { files } = copies.find(({ state }) => state.server === server && state.timeMs === timeMs)!;
    const folder = join(directory.file("restores"), `${server}-${timeMs}`, "version-2");
    mkdirSync(folder, { recursive: true });
    for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes);
  }
}
