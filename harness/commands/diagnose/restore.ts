import { join } from "node:path";
import {
  type GivenServer,
  type Verdict,
  checkRestores,
  nextRelease,
  planRestores,
} from "../../../checkers/index.ts";
import { readRestoreResult, restoreWithRelease } from "../../../clusters/index.ts";
import { plural } from "../../../model/index.ts";
import type { Progress } from "../../io/terminal/progress.ts";

/**
 * Lets the release that each server will run restore copies of its snapshots. Throws OperationError without
 * Docker.
 */
export async function restoreCopies(
  servers: readonly GivenServer[],
  asked: string | undefined,
  scratch: string,
  progress: Progress,
): Promise<Verdict> {
  const folder = join(scratch, "restores");
  const releases = servers.map((server) => nextRelease(server, servers, asked));
  for (const release of new Set(releases)) {
    const plans = servers.flatMap(({ disk }, i) =>
      disk !== undefined && releases[i] === release ? planRestores(disk) : [],
    );
    if (plans.length === 0) continue;
    progress.phase(`restoring ${plural(plans.length, "snapshot")} with ${release}`);
    await restoreWithRelease(release, plans, folder, (text) => progress.phase(text));
  }
  const disks = servers.flatMap(({ disk }) => disk ?? []);
  return checkRestores(disks, (plan) => readRestoreResult(folder, plan));
}
