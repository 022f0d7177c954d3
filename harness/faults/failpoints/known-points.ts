import type { FailpointSite } from "../../../clusters/index.ts";
import type { Random } from "../../../model/index.ts";
import { type StrikeCounts, keyOf } from "./counts.ts";
import { type StrikeAction, type StrikePoint, breaksDisk, isApplicable } from "./strike.ts";
import { interestOf } from "./interest.ts";
import type { Arrival } from "./striker.ts";

/** How choosy a strike is. */
export interface Skipping {
  /** It lets at most this share of the known points pass, by weight. */
  readonly share: number;
  /** Rare points may not come again, so the share halves each time that the strike has waited this long. */
  readonly halvesMs: number;
}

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

interface SamplingInput {
  readonly counts: StrikeCounts;
  readonly random: Random;
  /** The actions that this run may take. */
  readonly actions: readonly StrikeAction[];
}

/**
 * The points at which a run has seen threads, and the choice among them. A *point* is a site in the server's
 * code with a call stack and the server's role. An *arrival* is a thread that waits at a point, and a
 * *strike* applies an action, such as a kill, while it waits.
 */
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
    // A count of zero strikes makes the point known to the coverage figures.
    for (const action of actions) if (isApplicable(action, site)) counts.add(action, point, 0);
  }

  /** Notes that a background thread takes a lock at this site. */
  markContested(site: FailpointSite): void {
    this.#contestedClasses.add(site.className);
  }

  isRoutine(point: StrikePoint): boolean {
    return this.#pointsByKey.get(keyOf(point))!.isRoutine;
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
  createSampler(
    action: StrikeAction,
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
