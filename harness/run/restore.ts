import { appendFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  faultOfCrashState,
  faultOfDiskState,
  folderOfDiskState,
  planRestores,
} from "../../checkers/index.ts";
import {
  type Cluster,
  type CopiedState,
  copiesFolder,
  filesBelow,
  readCopies,
  readServerDisks,
  zxidOfSnapshot,
} from "../../clusters/index.ts";
import { type CrashState, type DiskState, makeZxid, messageOf, plural, redact } from "../../model/index.ts";
import { type RunDirectory, writeAtomically } from "../../results/index.ts";
import type { Progress } from "../io/terminal/progress.ts";
import { makeDiskStates } from "./disk-states/index.ts";

/** Servers write the snapshots of 0:0 and 1:0 before their first transaction. */
function isLaterSnapshot(path: string): boolean {
  const zxid = zxidOfSnapshot(path);
  return zxid !== undefined && zxid !== 0 && zxid !== makeZxid(1, 0);
}

/**
 * Lets the build restore the collected snapshots, and start on crash states and disk states. If it cannot,
 * their checks are `unknown`, and the others still run.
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
    const crashes = names.flatMap((name) => readCopies(name, join(servers, name)));
    // If the build gives no result, or no copy was taken, the verdict must say so.
    if (cluster.failpoints !== undefined) storeCrashStates(crashes, directory);
    for (const name of names) rmSync(join(servers, name, copiesFolder), { recursive: true, force: true });
    const hasSnapshots = [...filesBelow(servers)].some(isLaterSnapshot);
    const disks = hasSnapshots ? readServerDisks(names.map((name) => join(servers, name))) : [];
    const plans = disks.flatMap(planRestores);
    const made = makeDiskStates(cluster.version, disks, crashes);
    storeDiskStates(made, directory);
    const counts = { snapshot: plans.length, "crash state": crashes.length, "disk state": made.length };
    const work = Object.entries(counts).filter(([, count]) => count > 0);
    if (work.length === 0) return;
    progress.phase(`restoring ${work.map(([what, count]) => plural(count, what)).join(", ")}`);

    // The results of servers with different images do not come in the order of the copies.
    const copies = [...crashes, ...made].map((copy, index) => ({
      ...copy,
      state: { server: copy.state.server, index },
    }));
    const results = new Map(
      (await cluster.restore(plans, folder, copies)).map(({ index, ...result }) => [index, result]),
    );
    const withResults = <State extends CrashState | DiskState>(
      some: readonly CopiedState<State>[],
      first: number,
    ) => some.map((copy, i) => ({ ...copy, state: { ...copy.state, ...results.get(first + i) } }));
    if (crashes.length > 0) storeCrashStates(withResults(crashes, 0), directory);
    storeDiskStates(withResults(made, crashes.length), directory);
  } catch (error) {
    mkdirSync(folder, { recursive: true });
    appendFileSync(join(folder, "output.txt"), `${redact(messageOf(error))}\n`);
  }
}

function storeCrashStates(copies: readonly CopiedState[], directory: RunDirectory): void {
  writeAtomically(directory.file("crashStates"), JSON.stringify(copies.map(({ state }) => state)));
  for (const { state, files } of copies)
    if (faultOfCrashState(state)) keepFiles(files, `${state.server}-${state.timeMs}`, directory);
}

function storeDiskStates(copies: readonly CopiedState<DiskState>[], directory: RunDirectory): void {
  const states = copies.map(({ state }) => state);
  if (states.length > 0) writeAtomically(directory.file("diskStates"), JSON.stringify(states));
  for (const { state, files } of copies)
    if (faultOfDiskState(state, states)) keepFiles(files, folderOfDiskState(state, states), directory);
}

/** Only the states that have failed keep their files. */
function keepFiles(files: CopiedState["files"], name: string, directory: RunDirectory): void {
  const folder = join(directory.file("restores"), name, "version-2");
  mkdirSync(folder, { recursive: true });
  for (const [file, bytes] of Object.entries(files)) writeFileSync(join(folder, file), bytes);
}
