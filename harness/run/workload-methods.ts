import { prepareImages, systems } from "../../clusters/index.ts";
import type { Progress } from "../io/terminal/progress.ts";
import { scheduleOfRun } from "../schedules/schedule.ts";
import type { Workload } from "../workloads/workload.ts";
import { type PreparedRun, prepareRun } from "./prepare.ts";
import type { RunMethods } from "./run-kind.ts";
import { performRun } from "./run.ts";
import { shrinkWorkload } from "./shrink/workload.ts";
import type { RunSpec } from "./spec.ts";
import { runOrSearch } from "./systematic/search.ts";

export const methods: RunMethods = {
  async fetch(
    { system, image, distribution, release, java, upgradeFrom, upgradeTo, coverage },
    upgrades,
    note,
  ) {
    const servers = {
      image,
      distribution,
      release: release?.split("+"),
      system: systems.find(({ name }) => name === system),
    };
    await prepareImages({ ...servers, java, upgradeFrom, upgradeTo, coverage, upgrades }, note);
  },
  // The schedule has only faults that the cluster supports, so even this needs one.
  async drawSchedule(spec, progress) {
    const { cluster, schedule } = await prepareRunOrPath(spec, progress);
    await cluster.stop();
    return schedule;
  },
  async prepare(spec, progress, workload) {
    const prepared = await prepareRunOrPath(spec, progress, workload);
    return (environment) => runOrSearch(prepared, environment);
  },
  async prepareReplay({ directory, manifest, spec }, progress) {
    const prepared = await prepareRun(spec, progress, { schedule: scheduleOfRun(manifest, directory) });
    return (environment) => performRun(prepared, environment);
  },
  shrink: shrinkWorkload,
};

async function prepareRunOrPath(
  spec: RunSpec,
  progress: Progress,
  workload?: Workload,
): Promise<PreparedRun> {
  const prepare: typeof prepareRun =
    spec.path === undefined ? prepareRun : (await import("./run-trace.ts")).preparePath;
  return prepare(spec, progress, workload && { workload });
}
