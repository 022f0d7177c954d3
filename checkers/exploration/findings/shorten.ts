import { ModelError, Random, type Model } from "../../../model/index.ts";
import { deadlockName } from "../input/check-model.ts";
import { makeYielder } from "../search/yielding.ts";
import type { Path } from "../search/paths.ts";
import { drawWeights } from "../search/swarm.ts";
import type { Row } from "../states/packing.ts";
import { Stepper, type Goal } from "./stepper.ts";

/** A search near the path visits at most this many states. */
const statesMax = 30_000;
/** Walks end when they have taken this many steps without finding a shorter path. */
const walkStepsMax = 400_000;
/** A walk branches off within this share of the path. Later it would mostly end in the same way. */
const branchingShare = 0.7;
/** The limit for the steps of all attempts together, about half a minute. Very long paths stay longer. */
const stepsMax = 1_500_000;

/** A violation, and the instances on a path to it. */
interface Found extends Goal {
  readonly instances: readonly number[];
}

/** A state that a search has reached. */
interface Reached {
  readonly row: Row;
  readonly before: Reached | undefined;
  readonly instance: number;
  /** How many steps on the way are not among the path's own. */
  readonly detours: number;
}

/** Stands in a list of instances for a step that is drawn at random. */
const anyStep = -1;

const deadlock: Goal = { kind: "deadlock", property: deadlockName };

/**
 * Shortens a path to a violation, such as a random walk. It removes steps as long as a property still breaks.
 * Then it searches breadth-first near the path. If there are too many states for that, it tries walks that
 * branch off the path. Each shorter path starts this again, until nothing helps or `signal` is aborted.
 *
 * The result need not be the shortest. It may break another property, because one defect often breaks
 * several, and some of them sooner.
 */
export async function shortenPath(
  model: Model<unknown>,
  violation: Goal & { readonly path: Path },
  signal?: AbortSignal,
): Promise<Goal & { readonly path: Path }> {
  const stepper = new Stepper(model);
  const { transitions } = stepper.program;
  const { kind, property, path } = violation;
  const instances = path.instances.map(({ actionIndex, parameters }) =>
    transitions.instance(actionIndex, parameters),
  );
  const shortening = new Shortening(
    stepper,
    stepper.program.rowOf(model.initial[path.initial]),
    { kind, property, instances },
    signal,
  );

  try {
    await shortening.run();
  } catch (error) {
    // The model may fail in a state that the walk did not reach. The counterexample must not be lost.
    if (!(error instanceof ModelError)) throw error;
  }
  const { instances: shortest, ...goal } = shortening.best;
  return {
    ...goal,
    path: { initial: path.initial, instances: shortest.map((instance) => transitions.instances[instance]!) },
  };
}

/** One run of `shortenPath`. A path is a list of instances: the numbers of actions with their parameters. */
class Shortening {
  best: Found;
  readonly #stepper: Stepper;
  readonly #start: Row;
  readonly #seeksDeadlock: boolean;
  readonly #signal: AbortSignal | undefined;
  readonly #yieldIfDue: () => Promise<void> = makeYielder();
  readonly #random: Random = new Random(0);
  #stepsTried = 0;

  constructor(stepper: Stepper, start: Row, found: Found, signal: AbortSignal | undefined) {
    this.#stepper = stepper;
    this.#start = start;
    this.best = found;
    this.#seeksDeadlock = found.kind === "deadlock";
    this.#signal = signal;
  }

  get #bestLength(): number {
    return this.best.instances.length;
  }

  get #mayContinue(): boolean {
    return this.#stepsTried < stepsMax && this.#signal?.aborted !== true;
  }

  async run(): Promise<void> {
    const { program } = this.#stepper;
    // `Stepper.broken` requires that the state before a step has been checked.
    program.predicates.check(program.idsOf(this.#start, 0));
    let found: Found | undefined = this.best;
    while (found !== undefined) {
      this.best = this.#withoutNeedlessSteps(found);
      found = await this.#findShorter();
    }
  }

  /** Allows ever more detours from the best path. When that gets too expensive, it turns to random walks. */
  async #findShorter(): Promise<Found | undefined> {
    for (let detours = 0; detours < this.#bestLength; detours++) {
      await this.#yieldIfDue();
      const found = this.#searchNear(detours);
      if (found === "over budget") return this.#tryBranchingWalks();
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Tries to remove runs of steps, long ones first (Zeller & Hildebrandt, IEEE TSE 28(2), 2002). */
  #withoutNeedlessSteps(original: Found): Found {
    let found = original;
    for (let size = found.instances.length >> 1; size > 0; size >>= 1) {
      for (let at = 0; at < found.instances.length && this.#mayContinue;) {
        const shorter = this.#replay(found.instances.toSpliced(at, size));
        if (shorter === undefined) at += size;
        else found = shorter;
      }
    }
    return found;
  }

  /**
   * Looks for another way to the defect. Each walk that finds one becomes the path that later walks branch
   * off.
   */
  async #tryBranchingWalks(): Promise<Found | undefined> {
    const random = this.#random;
    const { actions } = this.#stepper.program.model;
    const end = this.#stepsTried + walkStepsMax;
    let current = this.best.instances;
    while (this.#stepsTried < end && this.#mayContinue) {
      const kept = current.slice(0, Math.floor(random.fraction() * branchingShare * current.length));
      // A walk may be twice as long as the best path. Its needless steps are removed afterwards.
      const drawn = Array<number>(Math.max(1, 2 * this.#bestLength - kept.length)).fill(anyStep);
      const walk = this.#replay([...kept, ...drawn], drawWeights(actions, random));
      if (walk !== undefined) {
        const found = this.#withoutNeedlessSteps(walk);
        if (found.instances.length < this.#bestLength) return found;
        current = found.instances;
      }
      await this.#yieldIfDue();
    }
    return undefined;
  }

  /**
   * Takes the steps up to the first violation; undefined if there is none. A step that is disabled or leaves
   * the model's bounds is skipped, so removing a step also removes those that depend on it. `weights` are the
   * chances of the actions for `anyStep`.
   */
  #replay(instances: readonly number[], weights: readonly number[] = []): Found | undefined {
    const stepper = this.#stepper;
    const taken: number[] = [];
    let row = this.#start;
    for (const wanted of instances) {
      this.#stepsTried++;
      const move = wanted === anyStep ? stepper.draw(row, weights, this.#random) : stepper.move(row, wanted);
      if (move === undefined && wanted === anyStep) break;
      if (move === undefined) continue;
      const after = stepper.after(row, move);
      const broken = stepper.broken(row, move, after);
      if (broken !== undefined) return { ...broken, instances: [...taken, move.instance] };
      if (!stepper.isWithinBounds(after)) continue;
      taken.push(move.instance);
      row = after;
    }
    return this.#seeksDeadlock && stepper.moves(row).length === 0
      ? { ...deadlock, instances: taken }
      : undefined;
  }

  /**
   * Searches breadth-first for a shorter path. The steps of the best path are free, in any order. Any other
   * step is a *detour*. From A B C D, it finds C A D without a detour, and A X D with one.
   *
   * A known state is expanded again if it is reached with fewer detours, because more are then left to spend.
   */
  #searchNear(detoursMax: number): Found | "over budget" | undefined {
    const stepper = this.#stepper;
    const onPath = new Set(this.best.instances);
    const fewestDetours = new Map([[stepper.key(this.#start), 0]]);
    let level: Reached[] = [{ row: this.#start, before: undefined, instance: -1, detours: 0 }];

    for (let length = 0; length < this.#bestLength; length++) {
      const next: Reached[] = [];
      for (const before of level) {
        if (fewestDetours.size > statesMax || !this.#mayContinue) return "over budget";
        this.#stepsTried++;
        const moves = stepper.moves(before.row);
        if (moves.length === 0 && this.#seeksDeadlock) return { ...deadlock, instances: instancesTo(before) };
        // With one more step, the path would be as long as the best one.
        if (length + 1 >= this.#bestLength) continue;
        for (const move of moves) {
          const detours = before.detours + (onPath.has(move.instance) ? 0 : 1);
          if (detours > detoursMax) continue;
          const reached = { row: stepper.after(before.row, move), before, instance: move.instance, detours };
          const broken = stepper.broken(before.row, move, reached.row);
          if (broken !== undefined) return { ...broken, instances: instancesTo(reached) };
          const key = stepper.key(reached.row);
          const isBestWay = detours < (fewestDetours.get(key) ?? Infinity);
          if (!isBestWay || !stepper.isWithinBounds(reached.row)) continue;
          fewestDetours.set(key, detours);
          next.push(reached);
        }
      }
      level = next;
    }
    return undefined;
  }
}

function instancesTo(last: Reached): readonly number[] {
  const instances: number[] = [];
  for (let at = last; at.before !== undefined; at = at.before) instances.push(at.instance);
  return instances.toReversed();
}
