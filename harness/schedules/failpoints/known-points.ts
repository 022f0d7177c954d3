import type { FailpointSite } from "../../../clusters/index.ts";
import type { Random } from "../../../model/index.ts";
import { type InjectionCounts, keyOf } from "./counts.ts";
import { type InjectionAction, type InjectionPoint, breaksDisk, isApplicable } from "./injection.ts";
import { interestOf } from "./interest.ts";
import type { Arrival } from "./failpoint-injector.ts";

/*
 * Chooses the stopped thread at which the next fault is applied.
 *
 * A *site* is a call in the server's code at which threads can be stopped. A *point* is a site together with
 * a call stack and the server's role. An *arrival* is a thread that waits at a point. An *injection* applies
 * an action, such as a kill, while the thread waits.
 *
 * If we took the first arrival, we would nearly always hit the busiest code. So a run remembers the points
 * that it has seen, and gives each a *weight*, which is high if the point is promising and was seldom tested.
 * A *sampler* then lets a random amount of weight pass before it accepts an arrival.
 */

/** How many arrivals a sampler lets pass before it accepts one. */
export interface Skipping {
  /** The most weight that passes, as a share of the weight of all candidate points. */
  readonly share: number;
  /** Rare points may not come again, so the share halves each time that the sampler has waited this long. */
  readonly halvesMs: number;
}

/**
 * A sampler assumes at least this many candidate points, and gives each missing one the weight 1. Otherwise
 * a run that has not seen a recovery yet would have no weight to let pass, and would always take the first
 * point of the recovery. Actions that break a disk are exempt, because they really have few points.
 */
const candidatesMin = 15;

interface KnownPoint {
  readonly point: InjectionPoint;
  readonly site: FailpointSite;
  /** True if a thread has come here while all was well. The other points belong to a recovery. */
  isRoutine: boolean;
}

interface SamplingInput {
  readonly counts: InjectionCounts;
  readonly random: Random;
  /** The actions that this run may take. */
  readonly actions: readonly InjectionAction[];
}

/** The points at which a run has seen threads. `add` each arrival before `isRoutine` or a sampler gets it. */
export class KnownPoints {
  readonly #input: SamplingInput;
  readonly #nowMs: () => number;
  readonly #pointsByKey = new Map<string, KnownPoint>();
  /** The classes in which a background thread takes locks. */
  readonly #contestedClasses = new Set<string>();

  constructor(input: SamplingInput, nowMs: () => number) {
    this.#input = input;
    this.#nowMs = nowMs;
  }

  add({ point, site }: Arrival, { isRoutine }: Pick<KnownPoint, "isRoutine">): void {
    const { counts, actions } = this.#input;
    const key = keyOf(point);
    const knownPoint = this.#pointsByKey.get(key);
    if (knownPoint !== undefined) {
      knownPoint.isRoutine ||= isRoutine;
      return;
    }

    this.#pointsByKey.set(key, { point, site, isRoutine });
    // A count of zero injections makes the point known to the coverage figures.
    for (const action of actions) if (isApplicable(action, site)) counts.add(action, point, 0);
  }

  /**
   * Notes that a background thread takes a lock here. Delays in this class may show a race, so weigh more.
   */
  markContested(site: FailpointSite): void {
    this.#contestedClasses.add(site.className);
  }

  isRoutine(point: InjectionPoint): boolean {
    return this.#pointsByKey.get(keyOf(point))!.isRoutine;
  }

  /**
   * Weighted sampling from a stream, in which each arrival must be accepted or released at once. The sampler
   * draws a budget: a random part of the total weight of all known candidates. Each arrival's weight is
   * subtracted from the budget, and the arrival that exhausts it is accepted.
   *
   * With a budget of 1.2, arrivals of weight 1 and 0.1 pass, and a third of weight 0.25 is accepted. The
   * heavier an arrival is, the likelier it crosses the limit. Each call of the sampler spends budget, so it
   * serves for one injection, and must be the last condition that an arrival is tested for.
   */
  createSampler(
    action: InjectionAction,
    { share, halvesMs }: Skipping,
    isCandidate: (known: KnownPoint) => boolean,
  ): (arrival: Arrival) => boolean {
    const { counts, random } = this.#input;
    const weightOf = ({ point, site }: KnownPoint): number => {
      const rarity = 1 / (1 + counts.countOf(action, point)) ** 2;
      return rarity * interestOf(action, site, point.role, this.#contestedClasses.has(site.className));
    };

    const candidates = [...this.#pointsByKey.values()].filter(
      (knownPoint) => isCandidate(knownPoint) && isApplicable(action, knownPoint.site),
    );
    const beganMs = this.#nowMs();
    const unseenWeight = breaksDisk(action) ? 0 : Math.max(0, candidatesMin - candidates.length);
    const totalWeight = candidates.reduce((sum, knownPoint) => sum + weightOf(knownPoint), unseenWeight);

    let budget = share * random.fraction() * totalWeight;
    return ({ point }) => {
      const knownPoint = this.#pointsByKey.get(keyOf(point))!;
      // To double every weight is the same as to halve the budget.
      const impatience = 2 ** ((this.#nowMs() - beganMs) / halvesMs);
      if (isCandidate(knownPoint)) budget -= weightOf(knownPoint) * impatience;
      return budget < 0;
    };
  }
}
