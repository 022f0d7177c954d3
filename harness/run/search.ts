import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { sumBy } from "../../checkers/support/collections.ts";
import { plural } from "../../model/plural.ts";
import { RunDirectory, type RunManifest, renderRun } from "../../results/index.ts";
import { describeSearch } from "../../results/text/index.ts";
import { type ProgramStep, copiesIn, formatProgramStep } from "../schedules/program-steps.ts";
import { type TrialCounts, TrialQueue, levelOf } from "../workloads/programs/systematic/trial-queue.ts";
import {
  type FaultTrial,
  isSlow,
  noMoreFaults,
  scenariosFor,
  takeTurns,
  withOneMoreFault,
} from "../workloads/programs/systematic/trials.ts";
import { tryCleanup } from "../io/terminal/cleanup.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { LaneLimit } from "./lane-limit.ts";
import { type PreparedRun, prepareRun } from "./prepare.ts";
import { type RunEnvironment, type RunResult, performRun, warningsTo } from "./run.ts";
import { Lane, type TrialOutcome, noSums } from "./search-lane.ts";

/*
 * `--faults systematic` tries each fault at each request of a user's program.
 *
 * - A *copy* is one process of that program. A *scenario* says in which order the copies join and leave.
 * - A *trial* is a scenario with no, one or two faults. Each trial that passes adds those with one more fault
 *   to the queue (../workloads/programs/systematic/trials.ts).
 * - The *level* of a trial is its number of faults: "scenarios" have none, "singles" one, and "pairs" two.
 * - A *lane* is a set of copies that plays one trial after another. All lanes share one ensemble.
 *
 *     queue --> a lane plays the trial --passed--> its successors join the queue
 *                         |
 *                 violated or stuck
 *                         v
 *               fresh runs repeat it --one is violated--> that run is the result
 *                         |
 *                      none is --> the lane is closed as *unconfirmed*, unless its copies were only slow
 */

type FaultSearch = NonNullable<RunManifest["search"]>;

const pollMs = 50;
/** No trial begins while more copies start. They would starve the others, whose sessions then expire too. */
const startingMax = 2 * availableParallelism();
/** A bound for the run of one trial, which ends with its last step. */
const trialMsMax = 600_000;

/**
 * The first requests of a copy differ from later ones, so a lane begins with this trial. It never enters the
 * queue, so nothing reads its `kind`.
 */
const warmUp: FaultTrial = {
  scenario: "all join at once",
  steps: [takeTurns],
  faults: [],
  firstFaultStep: noMoreFaults,
  kind: "",
};

/** How often a trial is repeated within one run, to give a race within the program more chances. */
const raceRounds = { quick: 12, slow: 2 };
/** How often a trial is played if the packet for its fault does not come. */
const attemptsMax = 3;
/** After one unconfirmed failure, the search cannot hold. After this many, it gives up on finding a cause. */
const unconfirmedMax = 3;

/** The schedules that may show a lane's failure again, in the order in which they are tried. */
function repetitionsOf(trial: FaultTrial, lane: Lane): readonly (readonly ProgramStep[])[] {
  const { steps } = trial;
  if (trial.isFirstTurn === true) return [steps, steps, steps];
  const roundCount = isSlow(trial) ? raceRounds.slow : raceRounds.quick;
  const rounds = Array.from({ length: roundCount }, () => steps);
  const afterWarmUp = [takeTurns, ...steps];
  const withRecentTrials = [takeTurns, ...lane.recentSteps.flat()];
  const repeatedForRaces = [takeTurns, ...rounds.flat()];
  return [steps, afterWarmUp, withRecentTrials, repeatedForRaces];
}

/**
 * `performRun`, or with `--faults systematic` a search for a failing run. Throws what `performRun` throws.
 */
export async function runOrSearch(run: PreparedRun, environment: RunEnvironment): Promise<RunResult> {
  if (run.spec.faults !== "systematic") return performRun(run, environment);
  try {
    return await new Search(run, environment).perform();
  } catch (error) {
    await tryCleanup(() => run.cluster.stop(), environment.progress.note);
    throw error;
  } finally {
    environment.progress.done();
  }
}

/**
 * Runs trials in parallel lanes, which reuse their copies of the program. A failure in a lane is only a
 * suspicion, and is confirmed by an ordinary run with fresh programs and servers. The result is the first
 * such run that fails, or else a run of the first scenario.
 */
class Search {
  readonly #run: PreparedRun;
  readonly #environment: RunEnvironment;
  readonly #folder = mkdtempSync(join(tmpdir(), "zabcheck-search-"));
  readonly #queue = new TrialQueue();
  readonly #lanes: Lane[] = [];
  readonly #laneLimit = new LaneLimit();
  /** When the first lane was ready, by `performance.now()`. */
  #startMs: number | undefined;
  #sums = noSums;
  /** How many trials have passed. */
  readonly #passedByLevel: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  /** Lanes whose failure no fresh run has repeated. */
  readonly #unconfirmedLanes: Lane[] = [];
  /** They wait here until the run that reports them is known. */
  readonly #warnings: string[] = [];
  readonly #warn = (warning: string): void => void this.#warnings.push(warning);
  /** Trials in which the targeted packet never came. */
  readonly #missedByLevel: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  /** Trials that a lane has taken from the queue, and still plays or investigates. */
  #activeTrials = 0;
  /** Lanes that are not closed yet. `#lanes` also has the closed ones. */
  #activeLanes = 0;
  /** Starts are expensive. While copies start, no lane is added, and no first turn begins. */
  #startingLanes = 0;
  /** While a suspicion is examined, no trial begins. */
  #isConfirming = false;
  /** The fresh run that has confirmed a violation. It ends the search. */
  #violatingRun: RunResult | undefined;
  /** The first error that a lane has thrown. It ends the search too. */
  #laneError: { readonly error: unknown } | undefined;

  constructor(run: PreparedRun, environment: RunEnvironment) {
    this.#run = run;
    this.#environment = environment;
  }

  async perform(): Promise<RunResult> {
    const { cluster, spec, workload } = this.#run;
    const { progress, report = true } = this.#environment;
    const scenarios = scenariosFor(workload.programs!.task.turns!, spec.clients);
    this.#queue.add(scenarios);

    progress.phase(`starting ${plural(cluster.servers.length, "server")}`);
    await cluster.start();
    progress.phase("trying each fault at each request");
    await this.#runLanes();
    // The error's message may name a file in the temporary folder, so the folder is not deleted.
    if (this.#laneError !== undefined && this.#violatingRun === undefined) throw this.#laneError.error;
    await tryCleanup(() => cluster.stop(), this.#warn);

    progress.phase("writing the report");
    const first = scenarios[0]!;
    const result = this.#violatingRun ?? (await this.#runAfresh(first, first.steps, this.#passedByLevel));
    for (const [i, { folder }] of this.#unconfirmedLanes.entries())
      cpSync(folder, join(result.directory, `unconfirmed-${i + 1}`), { recursive: true });
    await tryCleanup(() => rmSync(this.#folder, { recursive: true }), this.#warn);

    const directory = RunDirectory.open(result.directory);
    this.#warnings.forEach(warningsTo(directory));
    if (report) await renderRun(result.directory);
    return { ...result, manifest: directory.manifest };
  }

  /** True if even the running trials are abandoned: after a violation, an error or an interruption. */
  get #isAborted(): boolean {
    const hasResult = this.#violatingRun !== undefined || this.#laneError !== undefined;
    return hasResult || this.#environment.signal.aborted;
  }

  get #elapsedMs(): number {
    return this.#startMs === undefined ? 0 : performance.now() - this.#startMs;
  }

  /** The time of the whole plan at the pace so far; undefined until some faults were tried. */
  get #estimatedMs(): number | undefined {
    return this.#passedByLevel.singles === 0
      ? undefined
      : Math.round(this.#elapsedMs / this.#queue.doneShare);
  }

  /** True if no further trial may begin. */
  get #isOver(): boolean {
    if (this.#isAborted || this.#elapsedMs >= this.#run.spec.time) return true;
    if (this.#unconfirmedLanes.length >= unconfirmedMax) return true;
    // An empty queue is not enough, because a trial that is still running may add more.
    return this.#queue.isEmpty && this.#activeTrials === 0;
  }

  /**
   * Lanes start one after the other, so a slow program or a busy machine gets fewer. Trials that have begun
   * are finished.
   */
  async #runLanes(): Promise<void> {
    while (!this.#isOver || this.#activeLanes > 0) {
      if (this.#shouldAddLane()) this.#addLane();
      if (this.#isAborted) for (const lane of this.#lanes) lane.stop();
      this.#environment.progress.update(
        this.#queue.doneShare,
        describeSearch(this.#shares(this.#passedByLevel)),
      );

      // How late this sleep ends shows how busy the machine is, which limits the number of lanes.
      const dueMs = performance.now() + pollMs;
      await this.#run.cluster.clock.sleep(pollMs);
      this.#laneLimit.addLag(performance.now() - dueMs, this.#activeLanes);
    }
  }

  #mayBeginTrial(): boolean {
    const starting = sumBy(this.#lanes, ({ startingCopies }) => startingCopies);
    return !this.#isConfirming && (this.#activeTrials === 0 || starting <= startingMax);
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

  /** Starts copies below a new znode, and ends them after `use`. */
  async #withLane<T>(copies: number, use: (lane: Lane) => Promise<T>): Promise<T> {
    const lane = new Lane(this.#run, this.#folder, this.#lanes.length);
    this.#lanes.push(lane);
    try {
      this.#startingLanes++;
      await lane.start(copies);
      this.#startingLanes--;
      this.#startMs ??= performance.now();
      return await use(lane);
    } finally {
      await tryCleanup(() => lane.close(), this.#warn);
    }
  }

  /** Lets a new lane play trials until it fails, the search is over, or the machine is overloaded. */
  async #runLane(lane: Lane): Promise<void> {
    const isPossible = ({ isFirstTurn = false }: FaultTrial): boolean =>
      !isFirstTurn || (this.#startingLanes === 0 && !this.#shouldAddLane());
    let isUsable = (await this.#play(lane, warmUp)) !== undefined;
    while (isUsable && !this.#isOver && !this.#laneLimit.isExceededBy(this.#activeLanes)) {
      const trial = this.#mayBeginTrial() ? this.#queue.next(isPossible) : undefined;
      if (trial === undefined) await this.#run.cluster.clock.sleep(pollMs);
      else isUsable = await this.#runTrial(lane, trial);
    }
  }

  /** Plays a trial, counts it, and queues its successors. Returns false if it has failed. */
  async #runTrial(lane: Lane, trial: FaultTrial): Promise<boolean> {
    const play = (): Promise<TrialOutcome | undefined> =>
      trial.isFirstTurn === true
        ? this.#withLane(copiesIn(trial.steps), (fresh) => this.#play(fresh, trial))
        : this.#play(lane, trial);
    this.#activeTrials++;
    let outcome = await play();
    for (let attempt = 1; attempt < attemptsMax && outcome?.isMissed === true; attempt++)
      outcome = await play();
    this.#activeTrials--;
    this.#queue.noteDone(trial);
    if (outcome === undefined) return false;

    (outcome.isMissed ? this.#missedByLevel : this.#passedByLevel)[levelOf(trial)]++;
    this.#queue.add(withOneMoreFault(trial, outcome.places, this.#run.spec.pairs ?? "recovery"));
    return true;
  }

  /** Undefined if the trial has failed. Once the search is aborted, no trial's outcome means anything. */
  async #play(lane: Lane, trial: FaultTrial): Promise<TrialOutcome | undefined> {
    const outcome = await lane.play(trial);
    const finding = outcome.failure && (await this.#investigate(lane, trial, outcome.failure));
    if (finding === "failed" || this.#isAborted) return undefined;
    const { claims, tokens, overlaps, longestOverlapMs, exits } = this.#sums;
    this.#sums = {
      claims: claims + lane.sums.claims,
      tokens: tokens + lane.sums.tokens,
      overlaps: overlaps + lane.sums.overlaps,
      longestOverlapMs: Math.max(longestOverlapMs, lane.sums.longestOverlapMs),
      exits: exits + lane.sums.exits,
    };
    return outcome;
  }

  /**
   * Repeats a failed trial in fresh runs until one of them is violated, which ends the search. If none is,
   * the lane is recorded as unconfirmed. Stuck copies get more time in between, because they may only be
   * slow.
   */
  async #investigate(
    lane: Lane,
    trial: FaultTrial,
    outcome: "violated" | "stuck",
  ): Promise<"only slow" | "failed"> {
    const { cluster, spec } = this.#run;
    const recovers = async (): Promise<boolean> =>
      outcome === "stuck" && (await lane.awaitRecovery(spec.sessionTimeout));

    for (const steps of repetitionsOf(trial, lane)) {
      // Only one lane confirms at a time. Nothing may be awaited between this loop and `#confirm`, which sets
      // the flag, or else two lanes could both find it unset.
      do {
        if (await recovers()) return "only slow";
        await cluster.clock.sleep(pollMs);
      } while (this.#isConfirming && !this.#isAborted);

      // After the time is up, confirmations continue only until one suspicion has stayed unconfirmed.
      const isOutOfTime = this.#isOver && this.#unconfirmedLanes.length > 0;
      if (this.#isAborted || isOutOfTime) break;
      await this.#confirm(trial, steps);
    }

    if (await recovers()) return "only slow";
    if (!this.#isAborted) this.#unconfirmedLanes.push(lane);
    return "failed";
  }

  /** Takes the steps in a fresh run. Keeps that run as `#violatingRun` if it is violated. */
  async #confirm(trial: FaultTrial, steps: readonly ProgramStep[]): Promise<void> {
    this.#isConfirming = true;
    const what = [trial.scenario, ...trial.faults.map(formatProgramStep)].join("; ");
    this.#environment.progress.note(
      `repeating a suspicious trial with fresh processes of the program: ${what}`,
    );
    // If this run becomes the result, its own trial counts as tried.
    const tried = { ...this.#passedByLevel };
    tried[levelOf(trial)]++;

    const result = await this.#runAfresh(trial, steps, tried);
    if (result.manifest.outcome === "violated") this.#violatingRun = result;
    else RunDirectory.open(result.directory).discard();
    this.#isConfirming = false;
  }

  /** Takes the steps in an ordinary run, with new servers and copies. Its manifest describes the search. */
  async #runAfresh(
    trial: FaultTrial,
    steps: readonly ProgramStep[],
    triedCounts: TrialCounts,
  ): Promise<RunResult> {
    const { spec, workload } = this.#run;
    const schedule = { faults: [], steps: [...steps, { do: "end" } as const] };
    // The warm-up names no copy, and uses all of them. Other steps need only the copies that they name.
    const clients = steps[0] === takeTurns ? spec.clients : copiesIn(steps);
    const run = await prepareRun(
      { ...spec, faults: "none", pairs: undefined, schedule, clients, time: trialMsMax },
      noProgress,
      { workload },
    );
    const search = this.#summary(trial, triedCounts);
    return performRun(run, { ...this.#environment, progress: noProgress, report: false, search });
  }

  /** For each level, how many trials were tried, and how many the queue knows of. */
  #shares(triedCounts: TrialCounts): Pick<FaultSearch, "scenarios" | "singles" | "pairs"> {
    const share = (level: keyof TrialCounts): FaultSearch["pairs"] => ({
      tried: triedCounts[level],
      missed: this.#missedByLevel[level],
      of: this.#queue.totals[level],
    });
    return { scenarios: share("scenarios"), singles: share("singles"), pairs: share("pairs") };
  }

  #summary({ scenario, faults }: FaultTrial, triedCounts: TrialCounts): FaultSearch {
    return {
      ...this.#shares(triedCounts),
      estimatedMs: this.#estimatedMs ?? null,
      hasAllPairs: this.#run.spec.pairs === "all",
      copies: this.#run.spec.clients,
      sums: this.#sums,
      unconfirmed: this.#unconfirmedLanes.length,
      scenario,
      faults: faults.map(formatProgramStep),
    };
  }
}
