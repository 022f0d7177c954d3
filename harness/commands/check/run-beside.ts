import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { workloadSummaries, type WorkloadName } from "../../workloads/names.ts";

/** The directory of the run that a history belongs to, if it also contains the servers' disks and logs. */
export function runWithServers(history: string): string | undefined {
  const directory = dirname(history);
  const isWhole = ["manifest.json", "servers"].every((name) => existsSync(join(directory, name)));
  return isWhole ? directory : undefined;
}

/** The workload that the manifest beside a run's history names. */
export function workloadOf(file: string): WorkloadName | undefined {
  const manifest = join(dirname(file), "manifest.json");
  if (!existsSync(manifest)) return undefined;
  try {
    const { scenario } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly scenario?: unknown };
    const isWorkload = typeof scenario === "string" && Object.hasOwn(workloadSummaries, scenario);
    return isWorkload ? (scenario as WorkloadName) : undefined;
  } catch {
    return undefined;
  }
}
