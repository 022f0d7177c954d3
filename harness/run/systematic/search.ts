import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { sumBy } from "../../../checkers/support/collections.ts";
import { OperationError, messageOf, plural } from "../../../model/index.ts";
import { RunDirectory, type SearchRecord, renderRun } from "../../../results/index.ts";
import { describeSearch } from "../../../results/text/index.ts";
import { type ProgramStep, copiesIn, formatProgramStep } from "../../schedules/program-steps.ts";
import { scenariosFor } from "./plans.ts";
import { type TrialCounts, TrialQueue, levelOf } from "./trial-queue.ts";
import { type FaultTrial, noMoreFaults, withOneMoreFault } from "./trials.ts";
import { tryCleanup } from "../../io/terminal/cleanup.ts";
import { analyzeRun, saveAnalysis } from "../analysis/analyze-run.ts";
import { capacityOf } from "../capacity.ts";
import { attemptsMax, runAfresh } from "./fresh-run.ts";
import { LaneLimit } from "./lane-limit.ts";
import { LaneMemory } from "./lane-memory.ts";
import type { PreparedRun } from "../prepare.ts";
import { performRun, warningsTo } from "../run.ts";
import type { RunEnvironment, RunResult } from "../run-kind.ts";
import { Failures, unconfirmedMax } from "./search-failures.ts";
import { Lane, type TrialOutcome, addSums, noSums, planOf } from "./search-lane.ts";

/*
 * `--faults systematic` tries each fault at each request of a user's program.
 *
 * - A *copy* is one process of that program. A *scenario* says in which order the copies join and leave.
 * - A *trial* is a scenario with no, one or two faults. Each trial that passes adds those with one more fault
 *   to the queue (./trials.ts).
 * - The *level* of a trial is its number of faults: "scenarios" have none, "singles" one, and "pairs" two.
 * - A *lane* is a set of copies that plays one trial after another. All lanes share one ensemble.
 *
 *     queue --> a lane plays the trial --passed--> its successors join the queue
 *                         |         --disturbed by the machine--> it is played again
 *                 violated or stuck
 *                         v
 *               fresh runs repeat it --one is violated--> that run is the result (search-failures.ts)
 *                         |
 *                      none is --> the lane is closed as *unconfirmed*, unless its copies were only slow
 */

const pollMs = 50;
/** No trial begins while more copies start. They would starve the others, whose sessions then expire too. */
const startingMax = 2 * availableParallelism();
/** How many lanes may fail to start, once the program has shown that it can. */
const failedLanesMax = 3;

/**
 * The first requests of a copy differ from later ones, so a lane begins with this trial. It never enters the
 * queue, so nothing reads its `kind`.
 */
function warmUpOf(run: PreparedRun): FaultTrial {
  const steps = [planOf(run).lastStep];
  return { scenario: "all copies at once", steps, faults: [], firstFaultStep: noMoreFaults, kind: "" };
}

/** What became of a trial. After anything but an outcome, its lane must be closed. */
type TrialEnd = TrialOutcome | "failed" | "disturbed";

/**
 * `performRun`, or with `--faults systematic` a search for a failing run. Throws what `performRun` throws.
 */
export async function runOrSearch(run: PreparedRun, environment: RunEnvironment): Promise<RunResult> {
  if (run.spec.faults !== "systematic") return performRun(run, environment);
  try {
    const memory = new LaneMemory(await capacityOf({}, run.spec.programImage !== undefined));
    return await new Search(run, environment, memory).perform();
  } catch (error) {
    await tryCleanup(() => run.cluster.stop(), environment.progress.note);
    throw error;
  } finally {
    environment.progress.done();
  }
}

/**
 * Runs trials in parallel lanes, which reuse their copies of the program. The result is the run of the first
 * confirmed failure, or else a run of the first scenario.
 */
class Search {
  readonly #run: PreparedRun;
  readonly #environment: RunEnvironment;
  readonly #folder = mkdtempSync(join(tmpdir(), "zabcheck-search-"));
  readonly #queue = new TrialQueue();
  /** The lanes that are not closed yet, including those of first turns. */
  readonly #lanes = new Set<Lane>();
  #lanesMade = 0;
  readonly #memory: LaneMemory;
  readonly #laneLimit: LaneLimit;
  /** When the first lane was ready, by `performance.now()`. */
  #startMs: number | undefined;
  #sums = noSums;
  /** How many trials have passed, or with `--continue`, have passed or failed. */
  readonly #triedByLevel: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  readonly #failures: Failures;
  /** How often each trial was disturbed, and was repeated for that reason. */
  readonly #disturbances = new Map<FaultTrial, number>();
  #warmUp: FaultTrial;
  #failedLanes = 0;
  /** How many lanes in a row have failed without any fault. Such a program cannot play the plan. */
  #failedWarmUps = 0;
  /** They wait here until the run that reports them is known. */
  readonly #warnings: string[] = [];
  readonly #warn = (warning: string): void => void this.#warnings.push(warning);
  /** Trials in which the targeted packet never came. */
  readonly #missedByLevel: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  /** Trials that a lane has taken from the queue, and still plays or investigates. */
  #activeTrials = 0;
  /** The number of `#lanes` without those of first turns. */
  #activeLanes = 0;
  /** Starts are expensive. While copies start, no lane is added, and no first turn begins. */
  #startingLanes = 0;
  /** The first error that a lane has thrown. It ends the search. */
  #laneError: { readonly error: unknown } | undefined;

  constructor(run: PreparedRun, environment: RunEnvironment, memory: LaneMemory) {
    this.#run = run;
    this.#memory = memory;
    this.#laneLimit = new LaneLimit(memory);
    this.#environment = environment;
    this.#warmUp = warmUpOf(run);
    this.#failures = new Failures(run, {
      isAborted: () => this.#isAborted,
      isOutOfTime: () => this.#isOutOfTime,
      hasRoom: () => this.#hasRoom,
      repeat: (trial, steps) => this.#repeat(trial, steps),
    });
  }

  async perform(): Promise<RunResult> {
    const { cluster, spec } = this.#run;
    const { progress } = this.#environment;
    const scenarios = scenariosFor(planOf(this.#run), spec.clients);
    this.#queue.add(scenarios);

    progress.phase(`starting ${plural(cluster.servers.length, "server")}`);
    await cluster.start();
    progress.phase("trying each fault at each request");
    await this.#runLanes();
    const failure = this.#failures.first;
    // The error's message may name a file in the temporary folder, so the folder is not deleted.
    if (this.#laneError !== undefined && failure === undefined) throw this.#laneError.error;
    if (this.#laneError !== undefined && spec.continue)
      this.#warn(`the search ended early: ${messageOf(this.#laneError.error)}`);
    await tryCleanup(() => cluster.stop(), this.#warn);

    progress.phase("writing the report");
    const trial = failure?.trial ?? scenarios[0]!;
    const result =
      failure?.run ??
      (await runAfresh(this.#run, this.#environment, trial.steps, this.#summary(trial, this.#triedByLevel)));
    return this.#store(result, trial);
  }

  /** Adds to the result what became known after its run began. */
  async #store(result: RunResult, trial: FaultTrial): Promise<RunResult> {
    const { spec, workload } = this.#run;
    const failures = this.#failures.all;
    for (const [i, { folder }] of this.#failures.unconfirmedLanes.slice(0, unconfirmedMax).entries())
      cpSync(folder, join(result.directory, `unconfirmed-${i + 1}`), { recursive: true });
    await tryCleanup(() => rmSync(this.#folder, { recursive: true }), this.#warn);

    const directory = RunDirectory.open(result.directory);
    directory.makeLatest();
    if (spec.continue) {
      directory.update({ search: { ...this.#summary(trial, this.#triedByLevel), failures } });
      // The verdict `run-coverage` quotes that summary.
      saveAnalysis(directory, await analyzeRun(directory.path, { workload }));
    }
    this.#warnings.forEach(warningsTo(directory));
    const others = failures.slice(1).map(({ run }) => join(dirname(result.directory), run));
    if (this.#environment.report !== false)
      for (const path of [result.directory, ...others]) await renderRun(path);
    return { ...result, manifest: directory.manifest };
  }

  /** True if even the running trials are abandoned: after the result, an error or an interruption. */
  get #isAborted(): boolean {
    const hasResult = this.#failures.first !== undefined && !this.#run.spec.continue;
    return hasResult || this.#laneError !== undefined || this.#environment.signal.aborted;
  }

  get #isOutOfTime(): boolean {
    const givesUp = !this.#run.spec.continue && this.#failures.unconfirmedLanes.length >= unconfirmedMax;
    return givesUp || this.#elapsedMs >= this.#run.spec.time;
  }

  get #elapsedMs(): number {
    return this.#startMs === undefined ? 0 : performance.now() - this.#startMs;
  }

  /** The time of the whole plan at the pace so far; undefined until some faults were tried. */
  get #estimatedMs(): number | undefined {
    return this.#triedByLevel.singles === 0 ? undefined : Math.round(this.#elapsedMs / this.#queue.doneShare);
  }

  /** True if no further trial may begin. */
  get #isOver(): boolean {
    if (this.#isAborted || this.#isOutOfTime || this.#failedWarmUps >= failedLanesMax) return true;
    // An empty queue is not enough, because a trial that is still running may add more.
    return this.#queue.isEmpty && this.#activeTrials === 0;
  }

  /**
   * Lanes start one after the other, so a slow program or a busy machine gets fewer. Trials that have begun
   * are finished.
   */
  async #runLanes(): Promise<void> {
    while (!this.#isOver || this.#activeLanes > 0) {
      void this.#memory.measureIfDue(this.#lanes);
      if (this.#shouldAddLane()) this.#addLane();
      if (this.#isAborted) for (const lane of this.#lanes) lane.stop();
      this.#environment.progress.update(
        this.#queue.doneShare,
        describeSearch(this.#shares(this.#triedByLevel)),
      );

      // How late this sleep ends shows how busy the machine is, which limits the number of lanes.
      const dueMs = performance.now() + pollMs;
      await this.#run.cluster.clock.sleep(pollMs);
      this.#laneLimit.addLag(performance.now() - dueMs, this.#activeLanes);
    }
  }

  /** True if the copies of another first turn or fresh run fit into memory. The first always do. */
  get #hasRoom(): boolean {
    const groups = this.#lanes.size + this.#failures.freshRuns;
    return groups <= this.#activeLanes || groups < this.#memory.lanesMax;
  }

  #mayBeginTrial(): boolean {
    const starting = sumBy(this.#lanes, ({ startingCopies }) => startingCopies);
    // A confirmation probably ends the search, so it gets the machine.
    const isPaused = this.#failures.freshRuns > 0 && !this.#run.spec.continue;
    return !isPaused && (this.#activeTrials === 0 || starting <= startingMax);
  }

  #shouldAddLane(): boolean {
    const isOccupied = this.#startingLanes > 0 || !this.#mayBeginTrial();
    if (this.#isOver || isOccupied || this.#queue.isEmpty) return false;
    return this.#laneLimit.allowsAnother(this.#activeLanes);
  }

  #addLane(): void {
    this.#activeLanes++;
    void this.#withLane(this.#run.spec.clients, (lane) => this.#runLane(lane))
      .catch((error: unknown) => (this.#laneError ??= { error }))
      .finally(() => this.#activeLanes--);
  }

  /** Starts copies below a new znode, and ends them after `use`. Undefined if they did not start. */
  async #withLane<T>(copies: number, use: (lane: Lane) => Promise<T>): Promise<T | undefined> {
    const lane = new Lane(this.#run, this.#folder, this.#lanesMade++);
    this.#lanes.add(lane);
    try {
      return (await this.#start(lane, copies)) ? await use(lane) : undefined;
    } finally {
      await tryCleanup(() => lane.close(), this.#warn);
      this.#lanes.delete(lane);
    }
  }

  /** Throws OperationError if the program has never started, or keeps failing to. */
  async #start(lane: Lane, copies: number): Promise<boolean> {
    this.#startingLanes++;
    try {
      await lane.start(copies);
      await this.#memory.measure(this.#lanes);
      this.#startMs ??= performance.now();
      return true;
    } catch (error) {
      const canStart = error instanceof OperationError && this.#startMs !== undefined;
      if (!canStart || ++this.#failedLanes > failedLanesMax) throw error;
      this.#warn(`some copies did not start, and were replaced: ${error.message}`);
      return false;
    } finally {
      this.#startingLanes--;
    }
  }

  /** Lets a new lane play trials until it fails, the search is over, or the machine is overloaded. */
  async #runLane(lane: Lane): Promise<void> {
    const isPossible = ({ isFirstTurn = false }: FaultTrial): boolean =>
      !isFirstTurn || (this.#startingLanes === 0 && !this.#shouldAddLane() && this.#hasRoom);
    let isUsable = await this.#warmUpLane(lane);
    while (isUsable && !this.#isOver && !this.#laneLimit.isExceededBy(this.#activeLanes)) {
      const trial = this.#mayBeginTrial() ? this.#queue.next(isPossible) : undefined;
      if (trial === undefined) await this.#run.cluster.clock.sleep(pollMs);
      else isUsable = await this.#runTrial(lane, trial);
    }
  }

  /** Returns false if the lane is of no use. */
  async #warmUpLane(lane: Lane): Promise<boolean> {
    const end = await this.#play(lane, this.#warmUp);
    if (end === "disturbed") return false;
    this.#failedWarmUps = end === "failed" ? this.#failedWarmUps + 1 : 0;
    // The next lane's warm-up may be repeated too.
    if (end !== "failed") this.#warmUp = warmUpOf(this.#run);
    return end !== "failed";
  }

  /** Plays a trial, counts it, and queues its successors. Returns false if the lane is of no more use. */
  async #runTrial(lane: Lane, trial: FaultTrial): Promise<boolean> {
    const isFirstTurn = trial.isFirstTurn === true;
    const play = async (): Promise<TrialEnd> =>
      isFirstTurn
        ? ((await this.#withLane(copiesIn(trial.steps), (fresh) => this.#play(fresh, trial))) ?? "disturbed")
        : this.#play(lane, trial);
    this.#activeTrials++;
    let end = await play();
    for (let attempt = 1; attempt < attemptsMax && typeof end !== "string" && end.isMissed; attempt++)
      end = await play();
    this.#activeTrials--;

    if (end === "disturbed") this.#queue.putBack(trial);
    else this.#queue.noteDone(trial);
    if (end === "failed" && this.#run.spec.continue && !this.#isAborted) this.#triedByLevel[levelOf(trial)]++;
    // A first turn has had a lane of its own.
    if (typeof end === "string") return isFirstTurn;

    (end.isMissed ? this.#missedByLevel : this.#triedByLevel)[levelOf(trial)]++;
    this.#queue.add(withOneMoreFault(trial, end.places, this.#run.spec.pairs ?? "recovery"));
    return true;
  }

  /** Once the search is aborted, no trial's outcome means anything. */
  async #play(lane: Lane, trial: FaultTrial): Promise<TrialEnd> {
    let outcome = await lane.play(trial);
    while (outcome.isDisturbed && !this.#isAborted && this.#mayRepeat(trial)) {
      if (outcome.symptom !== undefined || trial.isFirstTurn === true) return "disturbed";
      outcome = await lane.play(trial);
    }
    const { symptom } = outcome;
    const finding = symptom && (await this.#failures.investigate(lane, trial, symptom));
    if (finding === "failed" || this.#isAborted) return "failed";
    this.#sums = addSums(this.#sums, lane.sums);
    return outcome;
  }

  /** Counts a disturbance. A trial that is disturbed every time owes that to the program. */
  #mayRepeat(trial: FaultTrial): boolean {
    const attempts = (this.#disturbances.get(trial) ?? 0) + 1;
    if (attempts < attemptsMax) this.#disturbances.set(trial, attempts);
    return attempts < attemptsMax;
  }

  #repeat(trial: FaultTrial, steps: readonly ProgramStep[]): Promise<RunResult> {
    const what = [trial.scenario, ...trial.faults.map(formatProgramStep)].join("; ");
    this.#environment.progress.note(
      `repeating a suspicious trial with fresh processes of the program: ${what}`,
    );
    // If this run becomes the result, its own trial counts as tried.
    const tried = { ...this.#triedByLevel };
    tried[levelOf(trial)]++;
    return runAfresh(this.#run, this.#environment, steps, this.#summary(trial, tried));
  }

  /** For each level, how many trials were tried, and how many the queue knows of. */
  #shares(triedCounts: TrialCounts): Pick<SearchRecord, "scenarios" | "singles" | "pairs"> {
    const share = (level: keyof TrialCounts): SearchRecord["pairs"] => ({
      tried: triedCounts[level],
      missed: this.#missedByLevel[level],
      of: this.#queue.totals[level],
    });
    return { scenarios: share("scenarios"), singles: share("singles"), pairs: share("pairs") };
  }

  #summary({ scenario, faults }: FaultTrial, triedCounts: TrialCounts): SearchRecord {
    return {
      ...this.#shares(triedCounts),
      estimatedMs: this.#estimatedMs ?? null,
      hasAllPairs: this.#run.spec.pairs === "all",
      copies: this.#run.spec.clients,
      sums: this.#sums,
      unconfirmed: this.#failures.unconfirmedLanes.length,
      ...(this.#disturbances.size > 0 && { disturbed: this.#disturbances.size }),
      scenario,
      faults: faults.map(formatProgramStep),
    };
  }
}
