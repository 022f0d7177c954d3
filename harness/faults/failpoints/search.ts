import type { FailpointSite } from "../../../clusters/index.ts";
import type { Random, ServerName } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import type { TimedFault } from "../schedule.ts";
import { BackgroundThreads } from "./background-threads.ts";
import { type StrikeCounts, keyOf } from "./counts.ts";
import { type StrikeAction, type StrikePoint, breaksDisk, fits } from "./strike.ts";
import { failpointFamily } from "../families/failpoints.ts";
import { interestOf } from "./interest.ts";
import type { Arrival, Striker } from "./striker.ts";

/*
 * A site is a place in the server's code where a thread can be stopped. A point is a site with a call stack
 * and the server's role. An arrival is a thread that waits at a point, and a strike applies an action, such
 * as a kill, while it waits.
 *
 * Three kinds of loop compete for the arrivals. One delays foreground threads, one for each server delays its
 * background threads, and one runs episodes:
 *
 *   calm -> first strike, at a routine point -> follow-ups, at points of the recovery -> repair -> calm
 */

/**
 * How often each action is drawn, and how long it lasts. A reset is the cheapest way to a recovery, because
 * no JVM starts.
 */
const actionProfiles: {
  readonly [action in StrikeAction]: {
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

/** Clients continue while a thread in the background waits, so it waits more often, and longer. */
const background = { share: 0.25, holdMs: [20, 2000], turnMs: 5000 } as const;

/** The most strikes during the recovery from a first one. */
const followUpsMax = 4;
/** How long clients work after an episode: a time, and a share of its length. */
const calm = { ms: 1500, share: 0.2 };
/** How long a strike waits for its thread, and an episode for the servers. */
const waitMsMax = 10_000;
/** A server may take this long to show that it was struck. */
const noticedMs = 1000;

/** How choosy a strike is. */
interface Skipping {
  /** It lets at most this share of the known points pass, by weight. */
  readonly share: number;
  /** Rare points may not come again, so the share halves each time that the strike has waited this long. */
  readonly halvesMs: number;
}

/** Delays are cheap, and the least choosy. */
const skipping: Readonly<Record<"delay" | "first" | "followUp", Skipping>> = {
  delay: { share: 0.01, halvesMs: 200 },
  first: { share: 0.3, halvesMs: 300 },
  followUp: { share: 0.7, halvesMs: 2000 },
};
/**
 * The sampler assumes at least this many points. Before its first recovery, a run knows none, and would
 * always strike the first. That does not apply to actions that break a disk, which really have few points.
 */
const candidatesMin = 15;

interface KnownPoint {
  readonly point: StrikePoint;
  readonly site: FailpointSite;
  /** True if a thread has come here while all was well. The other points belong to a recovery. */
  isRoutine: boolean;
}

export interface SearchInput {
  readonly context: FaultContext;
  readonly striker: Striker;
  readonly counts: StrikeCounts;
  readonly random: Random;
  /** The actions that this run may take. */
  readonly actions: readonly StrikeAction[];
  /** Adds a fault to the run's schedule, and returns its number. */
  schedule(fault: TimedFault): number;
}

/**
 * Chooses strikes while the servers run. An episode strikes a healthy ensemble once, and then again while it
 * recovers. Beside that, threads are delayed all the time. Points that were seldom struck are preferred, as
 * in CrashFuzz (Gao et al., ICSE 2023) and Legolas (Wu et al., NSDI 2024). Differs: the call stack and the
 * role stand for the server's state.
 */
export class FailpointSearch {
  readonly #input: SearchInput;
  readonly #seen = new Map<string, KnownPoint>();
  readonly #startNs: number;
  readonly #background = new BackgroundThreads();
  /** The classes in which a background thread takes locks. */
  readonly #contested = new Set<string>();
  /** False from the first strike of an episode until the episode ends. */
  #isCalm = true;

  constructor(input: SearchInput) {
    this.#input = input;
    this.#startNs = input.context.now();
    input.striker.onArrival = (arrival) => this.#recordArrival(arrival);
  }

  /** Resolves when the run has ended, and every strike is undone. */
  async run(): Promise<void> {
    const { actions } = this.#input;
    const lanes = actions.includes("delay") ? [this.#delayForeground(), this.#delayBackground()] : [];
    if (actions.some((action) => action !== "delay")) lanes.push(this.#runEpisodes());
    await Promise.all(lanes);
  }

  #recordArrival(arrival: Arrival): void {
    const { site } = arrival;
    this.#background.see(arrival);
    if (site.kind === "lock" && this.#background.has(arrival)) {
      this.#contested.add(site.className);
      if (this.#isBackgroundTurn(arrival)) arrival.recall();
    }
    this.#rememberPoint(arrival);
  }

  #rememberPoint({ point, site }: Arrival): void {
    const { counts, striker, actions } = this.#input;
    const key = keyOf(point);
    const isRoutine = this.#isCalm && striker.isHealthy;
    const known = this.#seen.get(key);
    if (known !== undefined) {
      known.isRoutine ||= isRoutine;
      return;
    }
    this.#seen.set(key, { point, site, isRoutine });
    for (const action of actions) if (fits(action, site)) counts.add(action, point, 0);
  }

  /**
   * A race needs one thread to overtake another. So on each server, the background and the other threads take
   * turns at being slow.
   */
  #isBackgroundTurn({ server }: Arrival): boolean {
    const { actions, context } = this.#input;
    const turn = Math.floor(this.#nowMs() / background.turnMs) + context.cluster.servers.indexOf(server);
    return actions.includes("delay") && turn % 2 === 1;
  }

  async #delayForeground(): Promise<void> {
    const { context, striker } = this.#input;
    while (!context.stopping) {
      const isSampled = this.#weightedSampler("delay", skipping.delay, ({ point }) => point.role !== "none");
      const isWanted = (arrival: Arrival): boolean =>
        !this.#isBackgroundTurn(arrival) && !this.#background.has(arrival) && isSampled(arrival);
      const arrival = await striker.next("delay", isWanted, () => false);
      if (arrival !== undefined) await this.#strike("delay", arrival, this.#nowMs());
    }
  }

  async #delayBackground(): Promise<void> {
    const { context, striker, random } = this.#input;
    const lane = async (server: ServerName): Promise<void> => {
      const isWanted = (arrival: Arrival): boolean =>
        arrival.server === server &&
        this.#isBackgroundTurn(arrival) &&
        this.#background.has(arrival) &&
        random.chance(background.share);
      while (!context.stopping) {
        const arrival = await striker.next("delay", isWanted, () => false);
        if (arrival !== undefined) await this.#strike("delay", arrival, this.#nowMs(), background.holdMs);
      }
    };
    await Promise.all(context.cluster.servers.map(lane));
  }

  async #runEpisodes(): Promise<void> {
    const { context, striker } = this.#input;
    let struckMs = 0;
    while (!context.stopping) {
      this.#isCalm = true;
      await striker.rest(calm.ms + calm.share * (this.#nowMs() - struckMs));
      const action = this.#drawAction();
      const isWanted = this.#weightedSampler(action, skipping.first, ({ isRoutine }) => isRoutine);
      const arrival = await striker.next(action, isWanted, this.#deadlineIn(waitMsMax));
      struckMs = this.#nowMs();
      if (arrival === undefined) continue;
      this.#isCalm = false;
      await this.#followUp(this.#strike(action, arrival, this.#nowMs()), followUpsMax);
      await this.#repairUntilHealthy();
    }
  }

  async #repairUntilHealthy(): Promise<void> {
    const { context, striker } = this.#input;
    const isOver = this.#deadlineIn(waitMsMax);
    while (!striker.isHealthy && !isOver() && !context.stopping) {
      await striker.repair();
      await context.sleep(noticedMs / 2);
    }
  }

  /**
   * Strikes again, at most `left` times, until the ensemble has recovered from the `last` strike. That
   * promise resolves when the strike is undone. The wait for the next thread begins at once, so strikes can
   * overlap. Resolves when all of them are undone.
   */
  async #followUp(last: Promise<void>, left: number): Promise<void> {
    const { striker } = this.#input;
    if (left === 0) return last;
    // A replay must wait for this recovery from its beginning, because it will not take the same time.
    const startMs = this.#nowMs();
    let undoneMs: number | undefined;
    const undone = last.finally(() => (undoneMs = this.#nowMs()));
    const isOver = (): boolean => {
      if (undoneMs === undefined) return false;
      const patienceMs = striker.isHealthy ? noticedMs : waitMsMax;
      return this.#nowMs() > undoneMs + patienceMs;
    };
    const action = this.#drawAction();
    const isWanted = this.#weightedSampler(action, skipping.followUp, ({ isRoutine }) => !isRoutine);
    const next = striker
      .next(action, isWanted, isOver)
      .then((arrival) => arrival && this.#followUp(this.#strike(action, arrival, startMs), left - 1));
    await Promise.all([undone, next]);
  }

  /**
   * Weighted sampling from a stream, in which each arrival must be accepted or released at once. The sampler
   * draws a budget: a random part of the total weight of all known candidates. Each arrival's weight is
   * subtracted from the budget, and the arrival that exhausts it is accepted.
   *
   * With a budget of 1.2, arrivals of weight 1 and 0.1 pass, and a third of weight 0.25 is accepted. The
   * heavier an arrival is, the likelier it crosses the limit. Each call of the sampler spends budget, so it
   * serves for one strike, and must be the last condition that an arrival is tested for.
   */
  #weightedSampler(
    action: StrikeAction,
    { share, halvesMs }: Skipping,
    isCandidate: (seen: KnownPoint) => boolean,
  ): (arrival: Arrival) => boolean {
    const { counts, random } = this.#input;
    const weightOf = ({ point, site }: KnownPoint): number => {
      const rarity = 1 / (1 + counts.of(action, point)) ** 2;
      return rarity * interestOf(action, site, point.role, this.#contested.has(site.className));
    };
    const candidates = [...this.#seen.values()].filter(
      (seen) => isCandidate(seen) && fits(action, seen.site),
    );
    const beganMs = this.#nowMs();
    const unseenWeight = breaksDisk(action) ? 0 : Math.max(0, candidatesMin - candidates.length);
    const totalWeight = candidates.reduce((sum, seen) => sum + weightOf(seen), unseenWeight);

    let budget = share * random.fraction() * totalWeight;
    return ({ point }) => {
      const seen = this.#seen.get(keyOf(point))!;
      // To double every weight is the same as to halve the budget.
      const impatience = 2 ** ((this.#nowMs() - beganMs) / halvesMs);
      if (isCandidate(seen)) budget -= weightOf(seen) * impatience;
      return budget < 0;
    };
  }

  #drawAction(): StrikeAction {
    const { random, actions } = this.#input;
    return random.pick(
      actions.flatMap((action) => Array.from({ length: actionProfiles[action].weight }, () => action)),
    );
  }

  #strike(
    action: StrikeAction,
    arrival: Arrival,
    startMs: number,
    [min, max] = actionProfiles[action].holdMs,
  ): Promise<void> {
    const { random, counts, striker } = this.#input;
    // Every order of magnitude is equally likely.
    const holdMs = Math.round(min * (max / min) ** random.fraction());
    // In a recovery, roles change faster than they are polled, so a replay could wait in vain for the same
    // one.
    const role = this.#seen.get(keyOf(arrival.point))!.isRoutine ? arrival.point.role : "none";
    const plan = { action, ...arrival.point, role, stalls: action === "reset" && random.chance(0.5) };
    counts.add(action, arrival.point, 1);
    const id = this.#input.schedule({ startMs, holdMs, family: failpointFamily.name, plan });
    return striker.strike(id, arrival, plan, holdMs);
  }

  #deadlineIn(ms: number): () => boolean {
    const untilMs = this.#nowMs() + ms;
    return () => this.#nowMs() > untilMs;
  }

  #nowMs(): number {
    return Math.round((this.#input.context.now() - this.#startNs) / 1e6);
  }
}
