import { ModelError, Random, type Model } from "../../../../model/index.ts";
import { deadlockName } from "../input/check-model.ts";
import type { ExplorationOptions } from "../options.ts";
import { runInSlices } from "../search/slices.ts";
import type { StatePath } from "../search/paths.ts";
import { drawWeights } from "../search/swarm.ts";
import type { Row } from "../states/layout.ts";
import { Stepper, type ViolatedProperty } from "./stepper.ts";

/** A search near the path visits at most this many states. */
const statesMax = 30_000;
/** A series of walks ends when it has taken this many steps without finding a shorter path. */
const walkStepsMax = 400_000;
/** A walk branches off within this share of the path. Later it would mostly end in the same way. */
const branchingShare = 0.7;
/** A mutation makes a few edits. Each removes a short run of steps, and inserts random ones elsewhere. */
const mutation = { editsMax: 3, removedMax: 4, insertedMax: 3, appended: 8 };
/**
 * The limit for the steps of all attempts together, a minute or two. One round without a shorter path takes
 * a quarter of that, and ends the shortening. So only a path that keeps getting shorter reaches the limit.
 */
const stepsMax = 4_000_000;

/** A violation, and the instances on a path to it. */
interface FailingPath extends ViolatedProperty {
  readonly instances: readonly number[];
}

/** A state that a search has reached. */
interface SearchNode {
  readonly row: Row;
  /** The number of steps on the way. */
  readonly length: number;
  /** The step that led here. The initial state has none. */
  readonly lastStep?: { readonly from: SearchNode; readonly instance: number };
  /** How many steps on the way are not among the path's own. */
  readonly detours: number;
}

/** An instance to take, or a step that is drawn at random. */
type PlannedStep = number | "random";

const deadlock: ViolatedProperty = { kind: "deadlock", property: deadlockName };

/**
 * Shortens a path to a violation, such as a random walk. It removes steps as long as a property still breaks.
 * Then it searches breadth-first near the path. If there are too many states for that, it replaces single
 * steps, tries walks that vary the path, and then new walks. Each shorter path starts this again, until
 * nothing helps, the time is up, or `signal` is aborted.
 *
 * The result need not be the shortest. It may break another property, because one defect often breaks
 * several, and some of them sooner.
 */
export async function shortenPath(
  model: Model<unknown>,
  violation: ViolatedProperty & { readonly path: StatePath },
  { signal, deadline = Infinity }: Pick<ExplorationOptions, "signal" | "deadline"> = {},
): Promise<ViolatedProperty & { readonly path: StatePath }> {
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
    () => signal?.aborted === true || performance.now() > deadline,
  );

  try {
    await runInSlices(shortening.run(), deadline);
  } catch (error) {
    // The model may fail in a state that the walk did not reach. The counterexample must not be lost.
    if (!(error instanceof ModelError)) throw error;
  }
  const { instances: shortest, ...violated } = shortening.best;
  return {
    ...violated,
    path: { initial: path.initial, instances: shortest.map((instance) => transitions.instances[instance]!) },
  };
}

/** One run of `shortenPath`. A path is a list of instances: the numbers of actions with their parameters. */
class Shortening {
  best: FailingPath;
  readonly #stepper: Stepper;
  readonly #start: Row;
  readonly #seeksDeadlock: boolean;
  readonly #mustEnd: () => boolean;
  readonly #random: Random = new Random(0);
  #stepsTried = 0;

  constructor(stepper: Stepper, start: Row, path: FailingPath, mustEnd: () => boolean) {
    this.#stepper = stepper;
    this.#start = start;
    this.best = path;
    this.#seeksDeadlock = path.kind === "deadlock";
    this.#mustEnd = mustEnd;
  }

  #bestLength(): number {
    return this.best.instances.length;
  }

  #mayContinue(): boolean {
    return this.#stepsTried < stepsMax && !this.#mustEnd();
  }

  *run(): Generator<void> {
    const { program } = this.#stepper;
    // `Stepper.findViolation` requires that the state before a step has been checked.
    program.predicates.check(program.idsOf(this.#start));

    let path: FailingPath | undefined = this.best;
    while (path !== undefined) {
      this.best = this.#withoutNeedlessSteps(path);
      path = yield* this.#findShorter();
    }
  }

  /** Allows ever more detours from the best path. When that gets too expensive, it only samples. */
  *#findShorter(): Generator<void, FailingPath | undefined> {
    for (let detours = 0; detours < this.#bestLength(); detours++) {
      yield;
      const found = this.#searchNear(detours);
      if (found === "over budget") return this.#findByReplacing() ?? (yield* this.#findByWalks());
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Tries to remove runs of steps, long ones first (Zeller & Hildebrandt, IEEE TSE 28(2), 2002). */
  #withoutNeedlessSteps(original: FailingPath): FailingPath {
    let shortest = original;
    const halve = (count: number): number => Math.floor(count / 2);

    for (let runLength = halve(original.instances.length); runLength > 0; runLength = halve(runLength)) {
      let runStart = 0;
      while (runStart < shortest.instances.length && this.#mayContinue()) {
        const shorter = this.#replay(shortest.instances.toSpliced(runStart, runLength));
        // After a removal, the following steps have moved up to `runStart`, so it stays.
        if (shorter === undefined) runStart += runLength;
        else shortest = shorter;
      }
    }
    return shortest;
  }

  /**
   * Replaces each step by every other one that is enabled there. The replacement may make other steps
   * needless. For example, a power cut needs earlier steps that save the data; a lost connection does not.
   */
  #findByReplacing(): FailingPath | undefined {
    const stepper = this.#stepper;
    const { instances } = this.best;
    let row = this.#start;
    for (const [position, original] of instances.entries()) {
      const enabled = stepper.moves(row).map(({ instance }) => instance);
      for (const replacement of enabled.filter((instance) => instance !== original)) {
        if (!this.#mayContinue()) return undefined;
        const variant = this.#replay(instances.with(position, replacement));
        if (variant === undefined) continue;
        const path = this.#withoutNeedlessSteps(variant);
        if (path.instances.length < instances.length) return path;
      }
      row = stepper.after(row, stepper.move(row, original)!);
    }
    return undefined;
  }

  /**
   * Looks for another way to the defect. Variations of a path reach the defect often, but they seldom leave
   * that path's scenario. So walks from the initial state get a budget of their own.
   */
  *#findByWalks(): Generator<void, FailingPath | undefined> {
    const vary = (path: readonly number[]): readonly PlannedStep[] =>
      this.#random.chance(0.5) ? this.#mutate(path) : this.#branchOff(path);
    const restart = (): readonly PlannedStep[] => this.#continueAtRandom([]);
    return (yield* this.#tryWalks(vary)) ?? (yield* this.#tryWalks(restart));
  }

  /** Plans each walk from the last path that has reached the defect, even if that path was not shorter. */
  *#tryWalks(
    planFrom: (path: readonly number[]) => readonly PlannedStep[],
  ): Generator<void, FailingPath | undefined> {
    const end = this.#stepsTried + walkStepsMax;
    let current = this.best.instances;
    while (this.#stepsTried < end && this.#mayContinue()) {
      const walk = this.#replay(planFrom(current), this.#drawWeightsFor(current));
      if (walk !== undefined) {
        const path = this.#withoutNeedlessSteps(walk);
        if (path.instances.length < this.#bestLength()) return path;
        current = path.instances;
      }
      yield;
    }
    return undefined;
  }

  /**
   * Draws the weights for a walk, and leaves out the kinds of fault that a path does without. The defect does
   * not need them, and they lead walks away from it (Alipour et al., Directed Swarm Testing, ISSTA 2016).
   */
  #drawWeightsFor(path: readonly number[]): readonly number[] {
    const { model, transitions } = this.#stepper.program;
    const takenActions = new Set(path.map((instance) => transitions.instances[instance]!.actionIndex));
    const isNeedless = (action: number): boolean =>
      model.actions[action]!.fault === true && !takenActions.has(action);
    return drawWeights(model.actions, this.#random).map((weight, action) =>
      isNeedless(action) ? 0 : weight,
    );
  }

  /** Keeps the beginning of a path, and continues at random. That can find another scenario. */
  #branchOff(instances: readonly number[]): readonly PlannedStep[] {
    const keptCount = Math.floor(this.#random.fraction() * branchingShare * instances.length);
    return this.#continueAtRandom(instances.slice(0, keptCount));
  }

  /** A walk may be twice as long as the best path. Its needless steps are removed afterwards. */
  #continueAtRandom(kept: readonly number[]): readonly PlannedStep[] {
    return [...kept, ...randomSteps(Math.max(1, 2 * this.#bestLength() - kept.length))];
  }

  /** Keeps most of a path. That can find a shorter form of a scenario that walks seldom reach. */
  #mutate(instances: readonly number[]): readonly PlannedStep[] {
    const random = this.#random;
    const plan: PlannedStep[] = [...instances];
    for (let edits = random.between(1, mutation.editsMax); edits > 0; edits--) {
      plan.splice(random.between(0, plan.length), random.between(1, mutation.removedMax));
      plan.splice(random.between(0, plan.length), 0, ...randomSteps(random.between(0, mutation.insertedMax)));
    }
    return [...plan, ...randomSteps(mutation.appended)];
  }

  /**
   * Takes the steps up to the first violation; undefined if there is none. A step that is disabled or leaves
   * the model's bounds is skipped, so removing a step also removes those that depend on it. `weights` are the
   * chances of the actions in random steps.
   */
  #replay(plan: readonly PlannedStep[], weights: readonly number[] = []): FailingPath | undefined {
    const stepper = this.#stepper;
    const takenSteps: number[] = [];
    let row = this.#start;

    for (const step of plan) {
      this.#stepsTried++;
      const move = step === "random" ? stepper.draw(row, weights, this.#random) : stepper.move(row, step);
      if (move === undefined) continue;

      const successor = stepper.after(row, move);
      const violation = stepper.findViolation(row, move, successor);
      if (violation !== undefined) return { ...violation, instances: [...takenSteps, move.instance] };
      // As in the search, a state outside the bounds is checked, but no step is taken from it.
      if (!stepper.isWithinBounds(successor)) continue;

      takenSteps.push(move.instance);
      row = successor;
    }

    const isDeadlock = this.#seeksDeadlock && stepper.moves(row).length === 0;
    return isDeadlock ? { ...deadlock, instances: takenSteps } : undefined;
  }

  /**
   * Searches breadth-first for a shorter path. The steps of the best path are free, in any order. Any other
   * step is a *detour*. From A B C D, it finds C A D without a detour, and A X D with one.
   *
   * A known state is expanded again if it is reached with fewer detours, because more are then left to spend.
   */
  #searchNear(detoursMax: number): FailingPath | "over budget" | undefined {
    const stepper = this.#stepper;
    const onPath = new Set(this.best.instances);
    const fewestDetours = new Map([[stepper.key(this.#start), 0]]);
    // No path is shorter than an empty one. The loop below also visits the nodes that it appends to the
    // queue.
    const queue: SearchNode[] = this.#bestLength() === 0 ? [] : [{ row: this.#start, length: 0, detours: 0 }];

    for (const from of queue) {
      if (fewestDetours.size > statesMax || !this.#mayContinue()) return "over budget";
      this.#stepsTried++;
      const moves = stepper.moves(from.row);
      if (moves.length === 0 && this.#seeksDeadlock) return { ...deadlock, instances: instancesTo(from) };

      const length = from.length + 1;
      if (length >= this.#bestLength()) continue;

      for (const move of moves) {
        const detours = from.detours + (onPath.has(move.instance) ? 0 : 1);
        if (detours > detoursMax) continue;

        const row = stepper.after(from.row, move);
        const successor = { row, length, detours, lastStep: { from, instance: move.instance } };
        const violation = stepper.findViolation(from.row, move, row);
        if (violation !== undefined) return { ...violation, instances: instancesTo(successor) };

        const key = stepper.key(row);
        const hasFewestDetours = detours < (fewestDetours.get(key) ?? Infinity);
        if (!hasFewestDetours || !stepper.isWithinBounds(row)) continue;
        fewestDetours.set(key, detours);
        queue.push(successor);
      }
    }
    return undefined;
  }
}

function randomSteps(count: number): readonly PlannedStep[] {
  return Array<PlannedStep>(count).fill("random");
}

function instancesTo({ lastStep }: SearchNode): readonly number[] {
  const instances: number[] = [];
  for (let step = lastStep; step !== undefined; step = step.from.lastStep) instances.push(step.instance);
  return instances.toReversed();
}
