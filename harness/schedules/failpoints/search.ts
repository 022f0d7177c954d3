import type { Random, ServerName } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import type { TimedFault } from "../schedule.ts";
import { BackgroundThreads } from "./background-threads.ts";
import type { InjectionCounts } from "./counts.ts";
import { KnownPoints, type Skipping } from "./known-points.ts";
import type { InjectionAction } from "./injection.ts";
import { failpointFamily } from "../faults/failpoints.ts";
import type { Arrival, FailpointInjector } from "./failpoint-injector.ts";

/*
 * A site is a place in the server's code where a thread can be stopped. A point is a site with a call stack
 * and the server's role. An arrival is a thread that waits at a point, and an injection applies an action,
 * such as a kill, while it waits.
 *
 * Three kinds of loop compete for the arrivals. One delays foreground threads, one for each server delays its
 * background threads, and one runs episodes:
 *
 *   calm -> first injection, at a routine point -> follow-ups, at points of the recovery -> repair -> calm
 *
 * A point is routine if it was seen while the ensemble was calm and healthy. All others belong to recoveries.
 */

/**
 * How often each action is drawn, and how long it lasts. A reset is the cheapest way to a recovery, because
 * no JVM starts.
 */
const actionProfiles: {
  readonly [action in InjectionAction]: {
    readonly weight: number;
    readonly holdMs: readonly [min: number, max: number];
  };
} = {
  delay: { weight: 1, holdMs: [30, 1500] },
  reset: { weight: 5, holdMs: [200, 2000] },
  kill: { weight: 2, holdMs: [10, 1000] },
  "power-cut": { weight: 3, holdMs: [10, 1000] },
  "io-error": { weight: 4, holdMs: [1000, 2000] },
  "short-write": { weight: 2, holdMs: [1000, 2000] },
};

/**
 * A background thread is started for one task, such as the writing of a snapshot. Clients continue while it
 * waits, so it is delayed more often and longer than the others. During a server's background turn, which
 * lasts `turnMs`, this `share` of the arrivals of such threads is delayed.
 */
const background = { share: 0.25, holdMs: [20, 2000], turnMs: 5000 } as const;

/**
 * The share of delays that last until the others serve. Nothing else is injected meanwhile, so they get only
 * `timeShare` of a run. A server that joins has more to do with its leader than one that follows.
 */
const longDelays = { routine: 0.05, inRecovery: 0.7, timeShare: 0.2 };

/** The most injections during the recovery from a first one. */
const followUpsMax = 4;
/** How long clients work after an episode: a time, and a share of its length. */
const quietPeriod = { ms: 1500, share: 0.2 };
/** How long an injection waits for its thread, and an episode for the servers. */
const waitMsMax = 10_000;
/** A server may take this long to show the effect of a fault. */
const noticedMs = 1000;
const noDeadline = (): boolean => false;

/**
 * How many arrivals pass before a foreground delay, before the first injection of an episode, and before a
 * follow-up. Delays are cheap, so they let the fewest pass.
 */
const skipping: Readonly<Record<"delay" | "first" | "followUp", Skipping>> = {
  delay: { share: 0.01, halvesMs: 200 },
  first: { share: 0.3, halvesMs: 300 },
  followUp: { share: 0.7, halvesMs: 2000 },
};

export interface SearchInput {
  readonly context: FaultContext;
  readonly failpointInjector: FailpointInjector;
  readonly counts: InjectionCounts;
  readonly random: Random;
  /** The actions that this run may take. */
  readonly actions: readonly InjectionAction[];
  /** Adds a fault to the run's schedule, and returns its number. */
  recordInjection(fault: TimedFault): number;
}

/**
 * Chooses injections while the servers run. An episode injects a fault into a healthy ensemble, and more
 * while it recovers. Beside that, threads are delayed all the time. Points that were seldom tested are
 * preferred, as in CrashFuzz (Gao et al., ICSE 2023) and Legolas (Wu et al., NSDI 2024). Differs: the call
 * stack and the role stand for the server's state.
 */
export class FailpointSearch {
  readonly #input: SearchInput;
  readonly #points: KnownPoints;
  readonly #startNs: number;
  readonly #backgroundThreads = new BackgroundThreads();
  /** False from the first injection of an episode until the episode ends. */
  #isCalm = true;
  #longDelaysMs = 0;
  #postponedMs = 0;

  constructor(input: SearchInput) {
    this.#input = input;
    this.#startNs = input.context.now();
    this.#points = new KnownPoints(input, () => this.#nowMs());
    input.failpointInjector.onArrival = (arrival) => this.#recordArrival(arrival);
  }

  /** Resolves when the run has ended, and every injection is undone. */
  async run(): Promise<void> {
    const { actions } = this.#input;
    const lanes = actions.includes("delay") ? [this.#delayForeground(), this.#delayBackground()] : [];
    if (actions.some((action) => action !== "delay")) lanes.push(this.#runEpisodes());
    await Promise.all(lanes);
  }

  #recordArrival(arrival: Arrival): void {
    const { site } = arrival;
    this.#backgroundThreads.noteArrival(arrival);
    if (site.kind === "lock" && this.#backgroundThreads.has(arrival)) {
      this.#points.markContested(site);
      // A server reports each call stack only once in a period. `recall` makes it report this one again, so
      // that the thread can be delayed at this lock many times during its turn.
      if (this.#isBackgroundTurn(arrival)) arrival.recall();
    }
    this.#points.add(arrival, { isRoutine: this.#isCalm && this.#input.failpointInjector.isHealthy });
  }

  /**
   * A race needs one thread to overtake another. So on each server, the background and the other threads take
   * turns at being slow.
   */
  #isBackgroundTurn({ server }: Arrival): boolean {
    const { actions, context } = this.#input;
    // Adding the server's position gives neighbouring servers opposite turns.
    const turn = Math.floor(this.#nowMs() / background.turnMs) + context.cluster.servers.indexOf(server);
    return actions.includes("delay") && turn % 2 === 1;
  }

  async #delayForeground(): Promise<void> {
    const { context, failpointInjector } = this.#input;
    while (!context.stopping) {
      const isSampled = this.#points.createSampler(
        "delay",
        skipping.delay,
        ({ point }) => point.role !== "none",
      );
      const isForegroundDue = (arrival: Arrival): boolean =>
        !this.#isBackgroundTurn(arrival) && !this.#backgroundThreads.has(arrival);
      const isWanted = (arrival: Arrival): boolean => isForegroundDue(arrival) && isSampled(arrival);
      const arrival = await failpointInjector.next("delay", isWanted, noDeadline);
      if (arrival !== undefined) await this.#inject("delay", arrival, this.#nowMs());
    }
  }

  async #delayBackground(): Promise<void> {
    const { context, failpointInjector, random } = this.#input;
    const lane = async (server: ServerName): Promise<void> => {
      const isWanted = (arrival: Arrival): boolean => {
        if (arrival.server !== server || !this.#isBackgroundTurn(arrival)) return false;
        return this.#backgroundThreads.has(arrival) && random.chance(background.share);
      };
      while (!context.stopping) {
        const arrival = await failpointInjector.next("delay", isWanted, noDeadline);
        if (arrival !== undefined) await this.#inject("delay", arrival, this.#nowMs(), background.holdMs);
      }
    };
    await Promise.all(context.cluster.servers.map(lane));
  }

  async #runEpisodes(): Promise<void> {
    const { context, failpointInjector } = this.#input;
    let injectedMs = 0;
    while (!context.stopping) {
      this.#isCalm = true;
      const lastEpisodeMs = this.#nowMs() - injectedMs;
      await failpointInjector.sleep(quietPeriod.ms + quietPeriod.share * lastEpisodeMs);

      const action = this.#drawAction();
      const isWanted = this.#points.createSampler(action, skipping.first, ({ isRoutine }) => isRoutine);
      const arrival = await failpointInjector.next(action, isWanted, this.#deadlineIn(waitMsMax));
      injectedMs = this.#nowMs();
      if (arrival === undefined) continue;

      this.#isCalm = false;
      const firstInjection = this.#inject(action, arrival, this.#nowMs());
      await this.#followUp(firstInjection, followUpsMax);
      await this.#repairUntilHealthy();
    }
  }

  async #repairUntilHealthy(): Promise<void> {
    const { context, failpointInjector } = this.#input;
    const isOver = this.#deadlineIn(waitMsMax);
    while (!failpointInjector.isHealthy && !isOver() && !context.stopping) {
      await failpointInjector.repair();
      await context.sleep(noticedMs / 2);
    }
  }

  /**
   * Injects again, at most `injectionsLeft` times, until the ensemble has recovered. `lastInjection` resolves
   * when the previous injection is undone. The wait for the next thread begins at once, so injections can
   * overlap. The method calls itself for each new injection, and resolves when all of them are undone.
   */
  async #followUp(lastInjection: Promise<void>, injectionsLeft: number): Promise<void> {
    const { failpointInjector } = this.#input;
    if (injectionsLeft === 0) return lastInjection;
    // A replay's recovery will not take the same time. So the schedule has the next injection wait from now
    // on, and not from the moment at which its thread came.
    const startMs = this.#nowMs();
    let undoneMs: number | undefined;
    const undone = lastInjection.finally(() => (undoneMs = this.#nowMs()));
    const isOver = (): boolean => {
      if (undoneMs === undefined) return false;
      // An ensemble that looks healthy may not have noticed the injection yet, so even then we wait a little.
      const patienceMs = failpointInjector.isHealthy ? noticedMs : waitMsMax;
      return this.#nowMs() > undoneMs + patienceMs;
    };

    const action = this.#drawAction();
    const isWanted = this.#points.createSampler(action, skipping.followUp, ({ isRoutine }) => !isRoutine);
    const injectAgain = async (): Promise<void> => {
      const arrival = await failpointInjector.next(action, isWanted, isOver);
      if (arrival === undefined) return;
      const injection = this.#inject(action, arrival, startMs);
      await this.#followUp(injection, injectionsLeft - 1);
    };
    await Promise.all([undone, injectAgain()]);
  }

  #drawAction(): InjectionAction {
    const { random, actions } = this.#input;
    return random.pick(
      actions.flatMap((action) => Array.from({ length: actionProfiles[action].weight }, () => action)),
    );
  }

  /**
   * Counts an injection, adds it to the run's schedule, and applies it. A replay begins to wait for its
   * thread at `startMs`. Resolves when the injection is undone.
   */
  async #inject(
    action: InjectionAction,
    arrival: Arrival,
    startMs: number,
    [min, max] = actionProfiles[action].holdMs,
  ): Promise<void> {
    const { random, counts, failpointInjector } = this.#input;
    // Every order of magnitude is equally likely.
    const holdMs = Math.round(min * (max / min) ** random.fraction());
    // In a recovery, roles change faster than they are polled, so a replay could wait in vain for the same
    // role. With "none", it accepts any.
    const isRoutine = this.#points.isRoutine(arrival.point);
    const role = isRoutine ? arrival.point.role : "none";
    const plan = { action, ...arrival.point, role, stalls: action === "reset" && random.chance(0.5) };

    const fromMs = this.#nowMs();
    const isLong =
      action === "delay" &&
      this.#longDelaysMs < longDelays.timeShare * fromMs &&
      failpointInjector.mayLast(arrival) &&
      random.chance(isRoutine ? longDelays.routine : longDelays.inRecovery);
    const length = isLong ? { holdMs, until: "others-serve" as const } : { holdMs };

    counts.add(action, arrival.point, 1);
    // A replay's schedule stands still during a long delay, too.
    const plannedMs = Math.max(0, startMs - this.#postponedMs);
    const id = this.#input.recordInjection({
      startMs: plannedMs,
      ...length,
      family: failpointFamily.name,
      plan,
    });
    await failpointInjector.inject(id, arrival, plan, length);
    if (!isLong) return;
    this.#longDelaysMs += this.#nowMs() - fromMs;
    this.#postponedMs += Math.max(0, this.#nowMs() - fromMs - holdMs);
  }

  #deadlineIn(ms: number): () => boolean {
    const untilMs = this.#nowMs() + ms;
    return () => this.#nowMs() > untilMs;
  }

  #nowMs(): number {
    return Math.round((this.#input.context.now() - this.#startNs) / 1e6);
  }
}
