import { appendFileSync, mkdirSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { planRestores } from "../../checkers/index.ts";
import { type Cluster, filesBelow, readServerDisks } from "../../clusters/index.ts";
import { messageOf, plural, redact } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import type { Progress } from "../terminal/progress.ts";

/** Servers write the snapshots of 0:0 and 1:0 before their first transaction. */
const laterSnapshot = /^snapshot\.(?!(0|100000000)\b)/;

/**
 * Lets the build restore the collected snapshots. If it cannot, the check `restores` is `unknown`, and the
 * others still run.
 */
export async function restoreCollected(
  cluster: Cluster,
  directory: RunDirectory,
  progress: Progress,
): Promise<void> {
  if (cluster.restore === undefined) return;
  const servers = directory.file("servers");
  const folder = directory.file("restores");
  try {
    if (![...filesBelow(servers)].some((path) => laterSnapshot.test(basename(path)))) return;
    const plans = readServerDisks(readdirSync(servers).map((name) => join(servers, name))).flatMap(
      planRestores,
    );
    if (plans.length === 0) return;
    progress.stage(`restoring ${plural(plans.length, "snapshot")}`);
    await cluster.restore(plans, folder);
  } catch (error) {
    mkdirSync(folder, { recursive: true });
    appendFileSync(join(folder, "output.txt"), `${redact(messageOf(error))}\n`);
  }
}
