import { basename } from "node:path";
import { incidentsOf } from "../../../checkers/index.ts";
import { RunDirectory, type SearchFailure } from "../../../results/index.ts";
import { type ProgramStep, formatProgramStep } from "../../schedules/program-steps.ts";
import { type FaultTrial, isSlow } from "./trials.ts";
import type { PreparedRun } from "../prepare.ts";
import type { RunResult } from "../run-kind.ts";
import { kindsOfFailure } from "./search-kinds.ts";
import { type Lane, stuck } from "./search-lane.ts";

const pollMs = 50;
/** How often a trial is repeated within one run, to give a race within the program more chances. */
const raceRounds = { quick: 12, slow: 2 };
/** After one unconfirmed failure, the search cannot hold. After this many, it gives up on finding a cause. */
export const unconfirmedMax = 3;
/** How many fresh runs `--continue` has at a time. They mostly wait for timeouts. */
const confirmationsMax = 4;

/** What the investigation needs from its search. */
export interface Investigated {
  /** True if even the running trials are abandoned. */
  isAborted(): boolean;
  /** True if its time is up, or it has given up. */
  isOutOfTime(): boolean;
  /** True if the copies of a fresh run fit into memory. */
  hasRoom(): boolean;
  /** Takes the steps in an ordinary run, with new servers and copies. */
  repeat(trial: FaultTrial, steps: readonly ProgramStep[]): Promise<RunResult>;
}

/** A failure that a fresh run has shown again. */
interface Confirmed {
  readonly trial: FaultTrial;
  readonly run: RunResult;
  /** How many trials have failed in this way. */
  trials: number;
}

/**
 * Investigates the trials that fail in lanes. Such a failure is only a suspicion, until an ordinary run with
 * fresh programs and servers confirms it.
 */
export class Failures {
  /** Lanes whose failure no fresh run has repeated. */
  readonly unconfirmedLanes: Lane[] = [];
  readonly #run: PreparedRun;
  readonly #search: Investigated;
  /** By kind, in the order of their confirmation. */
  readonly #confirmed = new Map<string, Confirmed>();
  /** The kinds for which a fresh run is in progress. */
  readonly #confirming = new Set<string>();
  /** The kind of each of `unconfirmedLanes`. */
  readonly #unconfirmedKinds: string[] = [];

  constructor(run: PreparedRun, search: Investigated) {
    this.#run = run;
    this.#search = search;
  }

  /** The first confirmed failure. Its run is the result of the search. */
  get first(): Pick<Confirmed, "trial" | "run"> | undefined {
    return this.#confirmed.values().next().value;
  }

  /** How many fresh runs are in progress. */
  get freshRuns(): number {
    return this.#confirming.size;
  }

  get all(): readonly SearchFailure[] {
    return [...this.#confirmed.values()].map(({ trial, run, trials }) => {
      // A violated run has an incident.
      const { title, summary, checks } = incidentsOf(run.manifest.verdicts)[0]!;
      const faults = trial.faults.map(formatProgramStep);
      return {
        title,
        summary,
        checks,
        scenario: trial.scenario,
        faults,
        trials,
        run: basename(run.directory),
      };
    });
  }

  /**
   * Repeats a failed trial in fresh runs until one of them is violated, unless a failure of its kind is
   * confirmed already. If none is, the lane is recorded as unconfirmed. Stuck copies get more time in between,
   * because they may only be slow.
   */
  async investigate(lane: Lane, trial: FaultTrial, symptom: string): Promise<"only slow" | "failed"> {
    const { cluster, spec } = this.#run;
    const search = this.#search;
    const kinds = kindsOfFailure(trial, symptom);
    const [kind] = kinds;
    const recovers = async (): Promise<boolean> =>
      symptom === stuck && (await lane.awaitRecovery(spec.sessionTimeout));

    for (const steps of repetitionsOf(trial, lane)) {
      // Nothing may be awaited between this loop and `#confirm`, or else two lanes could take the same place.
      do {
        if (await recovers()) return "only slow";
        await cluster.clock.sleep(pollMs);
      } while (this.#mustWait(kinds) && !search.isAborted());

      const known = this.#confirmedAmong(kinds);
      if (known !== undefined) known.trials++;
      if (known !== undefined || search.isAborted()) return "failed";
      // After the time is up, confirmations continue only until one suspicion has stayed unconfirmed.
      const isOutOfTime = search.isOutOfTime() && this.unconfirmedLanes.length > 0;
      const isHopeless = this.#unconfirmedKinds.filter((each) => each === kind).length >= unconfirmedMax;
      if (isOutOfTime || isHopeless) break;
      if (await this.#confirm(kind, trial, steps)) return "failed";
    }

    if (await recovers()) return "only slow";
    if (search.isAborted()) return "failed";
    this.unconfirmedLanes.push(lane);
    this.#unconfirmedKinds.push(kind);
    return "failed";
  }

  #confirmedAmong(kinds: readonly string[]): Confirmed | undefined {
    return kinds.map((kind) => this.#confirmed.get(kind)).find((each) => each !== undefined);
  }

  #mustWait(kinds: readonly string[]): boolean {
    if (this.#confirmedAmong(kinds) !== undefined) return false;
    const allowsSeveral = this.#run.spec.continue && this.#search.hasRoom();
    const isFull = this.freshRuns >= (allowsSeveral ? confirmationsMax : 1);
    return isFull || kinds.some((kind) => this.#confirming.has(kind));
  }

  /** Keeps the fresh run if it is violated. */
  async #confirm(kind: string, trial: FaultTrial, steps: readonly ProgramStep[]): Promise<boolean> {
    this.#confirming.add(kind);
    const run = await this.#search.repeat(trial, steps).finally(() => this.#confirming.delete(kind));
    const isViolated = run.manifest.outcome === "violated";
    if (isViolated) this.#confirmed.set(kind, { trial, run, trials: 1 });
    else RunDirectory.open(run.directory).discard();
    return isViolated;
  }
}

/** The schedules that may show a lane's failure again, in the order in which they are tried. */
function repetitionsOf(trial: FaultTrial, lane: Lane): readonly (readonly ProgramStep[])[] {
  const { steps } = trial;
  if (trial.isFirstTurn === true) return [steps, steps, steps];
  // A lane's warm-up is the last step of any trial.
  const warmUp = steps.at(-1)!;
  const roundCount = isSlow(trial) ? raceRounds.slow : raceRounds.quick;
  const rounds = Array.from({ length: roundCount }, () => steps);
  const afterWarmUp = [warmUp, ...steps];
  const withRecentTrials = [warmUp, ...lane.recentSteps.flat()];
  const repeatedForRaces = [warmUp, ...rounds.flat()];
  return [steps, afterWarmUp, withRecentTrials, repeatedForRaces];
}
