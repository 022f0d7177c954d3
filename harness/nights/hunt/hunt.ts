import { existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { groupBy } from "../../../checkers/group-by.ts";
import { knownRelease, type JsonObject, fieldsOf } from "../../../model/index.ts";
import { modelledDefects, repairs, zookeeperModel } from "../../../model/zookeeper/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import { nightFiles, nightsOf, type JobResult, type JobSummary } from "../../../results/nights/index.ts";
import { runWithSteps } from "../../defects/reproductions.ts";
import { formatStep } from "../../faults/step-text.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { Job } from "../plan/job.ts";
import { explorationJob, jobId, runJob } from "../plan/jobs-of-plan.ts";
import type { PlannedHunt } from "../plan/plan.ts";
import type { Night } from "../scheduler/night.ts";
import { earlierSummaries } from "../summary/earlier-nights.ts";
import { type Find, formatReport } from "./find-report.ts";
import { type EndedJob, findsInModel, findsOnServers, withRuns } from "./finds.ts";
import { drawOrder } from "./message-orders.ts";
import { type SearchLevel, searchLevels } from "./search-levels.ts";

export interface HuntOptions {
  /** The folder with the results of all nights. */
  readonly results: string;
  readonly note: (line: string) => void;
  /** What to explore; by default every kind of fault within growing bounds. */
  readonly levels?: readonly SearchLevel[];
}

/** An exploration gets at most this share of the time that is left, so that a large one does not use up the hunt. */
const shareMax = 0.25;
const explorationMsMin = 5000;
const confirmationRuns = 3;
/** A run with steps usually takes this long, although its spec allows more. */
const stepsMs = 60_000;

type Results = ReadonlyMap<string, JobResult>;

/**
 * Looks for defects of a release. It explores the model within growing bounds, and has stock servers take the steps of each
 * counterexample. In the other half of the time, it tries random orders of messages on them. Every find gets a report.
 *
 * It keeps no journal. The ids of the night's jobs say what it has tried, so that a resumed night continues the hunt. A later
 * night skips what earlier ones have explored, and repairs in the model what they have found.
 */
export class Hunt {
  readonly #planned: PlannedHunt;
  readonly #night: Night;
  readonly #options: HuntOptions;
  readonly #earlierJobs: readonly JobSummary[];
  readonly #earlierFinds: readonly string[];
  /** By job. Translating a counterexample takes time. */
  readonly #findsOfJob = new Map<string, readonly Find[]>();

  constructor(planned: PlannedHunt, night: Night, options: HuntOptions) {
    this.#planned = planned;
    this.#night = night;
    this.#options = options;
    this.#earlierJobs = earlierSummaries(options.results, night, () => {}).flatMap(({ jobs }) => jobs);
    this.#earlierFinds = nightsOf(options.results, night.name)
      .map((directory) => join(directory, nightFiles.finds, planned.release))
      .flatMap((folder) => (existsSync(folder) ? readdirSync(folder) : []));
  }

  /** Writes the reports on what the results show, and returns the jobs that should follow and fit into the time. */
  nextJobs(results: Results, leftMs: number): readonly Job[] {
    const finds = this.#finds(results);
    for (const find of finds) this.#report(find);
    const onServers = [...this.#jobs("confirm"), ...this.#jobs("order")];
    const hasServers =
      this.#planned.onServers && onServers.every(({ id }) => results.get(id)?.status !== "could not start");
    const canRun = hasServers && leftMs >= stepsMs;
    const confirmations = canRun ? finds.flatMap((find) => this.#confirmations(find)) : [];
    const all = [...this.#jobs("explore"), ...onServers];
    const added = confirmations.filter(({ id }) => all.every((job) => job.id !== id));
    if (added.length > 0 || all.some(({ id }) => !results.has(id))) return added;

    const seconds = (kind: string): number =>
      this.#jobs(kind).reduce((sum, { id }) => sum + results.get(id)!.seconds, 0);
    const exploration = this.#exploration(finds, shareMax * leftMs);
    if (canRun && (exploration === undefined || seconds("order") < seconds("explore")))
      return [this.#order()];
    return exploration === undefined ? [] : [exploration];
  }

  #id(...words: readonly string[]): string {
    return jobId("hunt", this.#planned.release, ...words);
  }

  #jobs(kind: string): readonly Job[] {
    return this.#night.jobs.filter(({ id }) => id.startsWith(this.#id(kind, "")));
  }

  #ended(jobs: readonly Job[], results: Results): readonly (EndedJob & { readonly id: string })[] {
    return jobs.flatMap(({ id }) => {
      const result = results.get(id);
      if (result?.status !== "done" || result.directory === null) return [];
      return [{ id, result, directory: join(this.#night.directory, result.directory) }];
    });
  }

  /** One for each name. The model's account of a find comes first, because it says how it happens. */
  #finds(results: Results): readonly Find[] {
    const read = (kind: string, findsIn: typeof findsInModel): readonly Find[] =>
      this.#ended(this.#jobs(kind), results).flatMap((job) => {
        if (!this.#findsOfJob.has(job.id)) this.#findsOfJob.set(job.id, findsIn(this.#planned.release, job));
        return this.#findsOfJob.get(job.id)!;
      });
    const inModel = read("explore", findsInModel).map((find) =>
      withRuns(find, this.#ended(this.#confirmations(find), results)),
    );
    return [...groupBy([...inModel, ...read("order", findsOnServers)], ({ name }) => name).values()].map(
      (same) => ({
        ...same[0]!,
        onServers: (same.find(({ onServers }) => onServers.shown > 0) ?? same[0]!).onServers,
      }),
    );
  }

  #report(find: Find): void {
    const folder = join(this.#night.directory, nightFiles.finds, find.release, find.name);
    const [path, text] = [join(folder, "report.md"), formatReport(find)];
    if (existsSync(path) && readFileSync(path, "utf8") === text) return;
    mkdirSync(folder, { recursive: true });
    if (find.schedule.length > 0)
      writeAtomically(join(folder, "schedule.json"), `${JSON.stringify(find.schedule, null, 2)}\n`);
    writeAtomically(path, text);
    const { shown, runs } = find.onServers;
    this.#options.note(
      `found ${find.name}${runs === 0 ? " in the model" : `, in ${shown} of ${runs} runs on real servers`}: ${path}`,
    );
  }

  /** Known defects that were found before are repaired, so that they do not hide others. */
  #exploration(finds: readonly Find[], availableMs: number): Job | undefined {
    const [release, memory] = [knownRelease(this.#planned.release)!, this.#planned.memory];
    const time = 1000 * Math.floor(availableMs / 1000);
    // A level that an earlier night could not finish is tried again only with more time.
    const isExplored = (id: string): boolean =>
      this.#night.jobs.some((job) => job.id === id) ||
      this.#earlierJobs.some(
        (job) =>
          job.id === id && job.status === "done" && (job.verdict !== "unknown" || 2000 * job.seconds >= time),
      );
    const level = (this.#options.levels ?? searchLevels).find(
      ({ name }) => !isExplored(this.#id("explore", name)),
    );
    if (level === undefined || time < explorationMsMin) return undefined;
    const found = new Set([...this.#earlierFinds, ...finds.flatMap(({ issues }) => issues ?? [])]);
    const repaired = repairs(
      release,
      modelledDefects.map(({ id }) => id).filter((id) => !found.has(id)),
    );
    const options = {
      ...level.bounds,
      release,
      ...(repaired === "" ? {} : { with: repaired }),
      symmetry: true,
      continue: true,
    };
    const job = explorationJob({ model: zookeeperModel.name, options, time, memory });
    return {
      ...job,
      id: this.#id("explore", level.name),
      topic: { ...job.topic, name: `zookeeper ${release} (${level.name})` },
    };
  }

  #confirmations({ name, steps, schedule, options }: Find): readonly Job[] {
    if (steps.length === 0 || schedule.length === 0) return [];
    return Array.from({ length: confirmationRuns }, (_, i) =>
      this.#run(["confirm", name], schedule, i + 1, options),
    );
  }

  /** The strategies take turns, and each night continues with new seeds. */
  #order(): Job {
    const count =
      this.#jobs("order").length +
      this.#earlierJobs.filter(({ id }) => id.startsWith(this.#id("order", ""))).length;
    const [strategy, seed] = [count % 2 === 0 ? "delays" : "priorities", Math.floor(count / 2) + 1] as const;
    return this.#run(["order", strategy], drawOrder(strategy, seed).map(formatStep), seed);
  }

  #run(words: readonly string[], schedule: readonly string[], seed: number, needed: JsonObject = {}): Job {
    // A low rate and many keys, so that servers are synchronized by DIFF and no loss is overwritten.
    const options = {
      ...runWithSteps,
      release: this.#planned.release,
      schedule,
      seed,
      rate: 100,
      ...needed,
      options: { keys: 100, ...fieldsOf(needed["options"]) },
    };
    return {
      ...runJob("register", parseRunSpec("register", options)),
      id: this.#id(...words, String(seed)),
      expectedMs: stepsMs,
    };
  }
}
