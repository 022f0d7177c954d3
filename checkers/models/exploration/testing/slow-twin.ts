import {
  evaluateInvariant,
  evaluateStepProperty,
  stateKey,
  successors,
  vacuous,
  type Identity,
  type Model,
  type Now,
  type Successor,
  type Value,
  permute,
} from "../../../../model/index.ts";

/** The result of the slow twin. Numbers are counted as in TLC. */
export interface NaiveResult {
  /** The number of initial states and of all successors, including those that violate the constraint. */
  readonly generated: number;
  readonly distinct: number;
  /** The number of levels. Initial states are level 1. */
  readonly depth: number;
  readonly perAction: ReadonlyMap<string, number>;
  /** The properties that some state exercised, and the witnesses that were seen. */
  readonly exercised: ReadonlySet<string>;
  /**
   * All properties that have a shortest counterexample, and the path to the first one; undefined if all hold.
   * The level of the first violation is explored completely.
   */
  readonly violation: NaiveViolation | undefined;
}

export interface NaiveViolation {
  /** The first one that was found. */
  readonly property: string;
  readonly properties: ReadonlySet<string>;
  readonly path: readonly Successor<unknown>[];
}

export interface NaiveOptions {
  readonly symmetry?: boolean;
  readonly without?: readonly string[];
  readonly deadlock?: boolean;
  readonly statesMax?: number;
}

/**
 * Explores a model breadth-first in the plainest way: a set of whole states, no fingerprints, and every
 * permutation tried for symmetry. The engine is compared with it. It is suitable for tens of thousands of
 * states.
 */
export function exploreNaively(model: Model<unknown>, options: NaiveOptions = {}): NaiveResult {
  return new Naive(model, options).run();
}

interface StatePath {
  readonly step: Successor<unknown>;
  readonly before: StatePath | undefined;
}

class Naive {
  readonly #model: Model<unknown>;
  readonly #options: NaiveOptions;
  readonly #permutations: readonly ReadonlyMap<Identity, Identity>[];
  readonly #seen = new Set<string>();
  readonly #perAction = new Map<string, number>();
  readonly #exercised = new Set<string>();
  readonly #broken = new Set<string>();
  #first: { readonly property: string; readonly path: StatePath } | undefined;
  #generated = 0;
  #depth = 0;

  constructor(model: Model<unknown>, options: NaiveOptions) {
    this.#model = model;
    this.#options = options;
    this.#permutations = options.symmetry === true ? symmetries(model) : [];
  }

  run(): NaiveResult {
    let next: StatePath[] = [];
    for (const state of this.#model.initial) {
      this.#visit({ step: { action: "Init", parameters: [], state }, before: undefined }, next);
    }
    while (next.length > 0) {
      this.#depth++;
      if (this.#first !== undefined) break;
      const frontier = next;
      next = [];
      for (const path of frontier) this.#expand(path, next);
    }
    const first = this.#first;
    return {
      generated: this.#generated,
      distinct: this.#seen.size,
      depth: this.#depth,
      perAction: this.#perAction,
      exercised: this.#exercised,
      violation:
        first === undefined
          ? undefined
          : { property: first.property, properties: this.#broken, path: unroll(first.path) },
    };
  }

  #expand(path: StatePath, next: StatePath[]): void {
    const steps = successors(this.#model, path.step.state);
    if (steps.length === 0 && this.#options.deadlock === true) this.#break("Deadlock", path);
    for (const step of steps) {
      this.#perAction.set(step.action, (this.#perAction.get(step.action) ?? 0) + 1);
      const after = { step, before: path };
      for (const property of this.#model.stepProperties ?? []) {
        const { name } = property;
        const before = path.step.state as Now<unknown>;
        const evaluation = evaluateStepProperty(property, before, step.state as Now<unknown>, step);
        if (evaluation === true) this.#exercised.add(name);
        if (evaluation === false) this.#break(name, after);
      }
      this.#visit(after, next);
    }
    if (this.#seen.size > (this.#options.statesMax ?? 1_000_000)) {
      throw new RangeError("too many states for the slow twin");
    }
  }

  #visit(path: StatePath, into: StatePath[]): void {
    this.#generated++;
    const state = path.step.state as Now<unknown>;
    const isKept = this.#model.constraint === undefined || this.#model.constraint(state);
    const key = this.#keyOf(state);
    if (this.#seen.has(key)) return;
    this.#check(path);
    if (!isKept) return;
    this.#seen.add(key);
    into.push(path);
  }

  #check(path: StatePath): void {
    const state = path.step.state as Now<unknown>;
    for (const { name, seen } of this.#model.witnesses ?? []) if (seen(state)) this.#exercised.add(name);
    for (const invariant of this.#model.invariants ?? []) {
      const { name } = invariant;
      const evaluation = evaluateInvariant(invariant, state);
      if (evaluation !== false && evaluation !== vacuous) this.#exercised.add(name);
      if (evaluation !== false) continue;
      this.#break(name, path);
      return;
    }
  }

  #break(property: string, path: StatePath): void {
    this.#broken.add(property);
    // Deadlocks are found after steps from the same level, but their paths are one step shorter.
    const first = this.#first;
    if (first === undefined || unroll(path).length < unroll(first.path).length) {
      this.#first = { property, path };
    }
  }

  #keyOf(state: unknown): string {
    let least = stateKey(state, this.#options.without);
    for (const permutation of this.#permutations) {
      const key = stateKey(permute(state as Value, permutation), this.#options.without);
      if (key < least) least = key;
    }
    return least;
  }
}

function unroll(last: StatePath): Successor<unknown>[] {
  const steps: Successor<unknown>[] = [];
  for (let path: StatePath | undefined = last; path !== undefined; path = path.before) steps.push(path.step);
  return steps.reverse();
}

/** Every combination of permutations of the symmetric sets, without the identity permutation. */
export function symmetries(model: Model<unknown>): ReadonlyMap<Identity, Identity>[] {
  let combined: (readonly (readonly [Identity, Identity])[])[] = [[]];
  for (const set of model.identities.filter((each) => each.symmetric)) {
    const images = orders(set.members);
    combined = combined.flatMap((before) =>
      images.map((image) => [
        ...before,
        ...set.members.map((member, i) => [member, image[i] as Identity] as const),
      ]),
    );
  }
  return combined.slice(1).map((entries) => new Map(entries));
}

function orders<T>(members: readonly T[]): T[][] {
  if (members.length === 0) return [[]];
  return members.flatMap((first, i) => orders(members.toSpliced(i, 1)).map((rest) => [first, ...rest]));
}
