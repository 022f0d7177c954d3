import type { Model } from "../../../../model/index.ts";
import { actorOf } from "./counterexample.ts";
import type { StatePath } from "../search/paths.ts";
import type { Instance } from "../steps/transitions.ts";
import { Stepper, type ViolatedProperty } from "./stepper.ts";
import type { Row } from "../states/layout.ts";

/** A path to a state, and how often the actor changes on it. `actor` is who took the last step. */
interface PartialPath {
  readonly actor: string | null;
  readonly switches: number;
  /** The index of its initial state. */
  readonly initial: number;
  /**
   * The rest of the path, and the number of an action with its parameters. An empty path has no last step.
   */
  readonly lastStep?: { readonly before: PartialPath; readonly instance: number };
}

interface SearchNode {
  /** The packed state. */
  readonly row: Row;
  /** The best path for each last actor. */
  readonly paths: PartialPath[];
}

/** Up to this many states before the last level, a better path is looked for. */
export const statesMax = 100_000;

/**
 * Finds, among all shortest paths to a violation, one on which the actor changes least often: people read it
 * most easily. For example, steps by s1 s1 s2 s2 have one switch, and steps by s1 s2 s1 s2 have three.
 *
 * It explores the levels again without symmetry. The switches still to come depend only on the state and on
 * who took the last step. So it suffices to keep the best path for each such pair.
 *
 * `length` counts the states of a shortest path. Undefined if there are too many states, or if there is no
 * such path, as can happen with an unsound symmetry.
 */
export function fewestSwitches(
  model: Model<unknown>,
  violated: ViolatedProperty,
  length: number,
): StatePath | undefined {
  const search = new Levels(new Stepper(model), violated);
  // The initial states are level 1. Each round takes one step from `level` to the next level.
  for (let level = 1; level < length && search.size <= statesMax; level++) {
    const isLastStep = level === length - 1;
    // Other violations show while the last step is taken. A deadlock shows only in the state after it.
    if (isLastStep && violated.kind !== "deadlock") search.collectViolations();
    else search.expand();
  }
  return search.size > statesMax ? undefined : search.best();
}

/** A breadth-first search. A level has the states at one distance from the initial ones. */
class Levels {
  readonly #stepper: Stepper;
  readonly #violated: ViolatedProperty;
  /** The keys of the states in all levels so far. */
  readonly #seenKeys: Set<number> = new Set();
  /** The results of `#actorOf`, by instance (an action with its parameters). */
  readonly #actors: (string | null)[] = [];
  /** The states of the current level, by key. */
  #level: Map<number, SearchNode> = new Map();
  /** Paths of the right length to a violation. */
  readonly #violatingPaths: PartialPath[] = [];

  constructor(stepper: Stepper, violated: ViolatedProperty) {
    this.#violated = violated;
    this.#stepper = stepper;
    const { program } = stepper;
    for (const [index, state] of program.model.initial.entries()) {
      const row = program.rowOf(state);
      const path: PartialPath = { actor: null, switches: 0, initial: index };
      const key = stepper.key(row);
      if (this.#seenKeys.has(key) || !stepper.isWithinBounds(row)) continue;
      this.#seenKeys.add(key);
      this.#level.set(key, { row, paths: [path] });
    }
  }

  get size(): number {
    return this.#seenKeys.size;
  }

  best(): StatePath | undefined {
    const candidates = this.#violated.kind === "deadlock" ? this.#deadlockedPaths() : this.#violatingPaths;
    const [best] = candidates.toSorted((a, b) => a.switches - b.switches);
    if (best === undefined) return undefined;

    const instances: Instance[] = [];
    for (let step = best.lastStep; step !== undefined; step = step.before.lastStep) {
      instances.unshift(this.#stepper.program.transitions.instances[step.instance]!);
    }
    return { initial: best.initial, instances };
  }

  /** Takes the last step: keeps the paths on which it breaks the property. */
  collectViolations(): void {
    const stepper = this.#stepper;
    for (const { row, paths } of this.#level.values()) {
      for (const move of stepper.moves(row)) {
        if (!stepper.breaks(this.#violated, row, move, stepper.after(row, move))) continue;
        for (const path of paths) this.#violatingPaths.push(this.#extend(path, move.instance));
      }
    }
  }

  /** Replaces the current level by the next one. */
  expand(): void {
    const previousLevel = this.#level;
    this.#level = new Map();

    for (const { row, paths } of previousLevel.values()) {
      if (this.size > statesMax) return;
      for (const move of this.#stepper.moves(row)) {
        const successor = this.#addToLevel(this.#stepper.after(row, move));
        if (successor === undefined) continue;
        for (const path of paths) keepBest(successor.paths, this.#extend(path, move.instance));
      }
    }
  }

  /** A state's entry in the current level; undefined if it is in an earlier level or out of bounds. */
  #addToLevel(row: Row): SearchNode | undefined {
    const key = this.#stepper.key(row);
    if (!this.#seenKeys.has(key) && this.#stepper.isWithinBounds(row)) {
      this.#seenKeys.add(key);
      this.#level.set(key, { row, paths: [] });
    }
    // Several moves can reach one state of this level. They all get the same entry, so their paths compete.
    return this.#level.get(key);
  }

  #deadlockedPaths(): PartialPath[] {
    const dead = [...this.#level.values()].filter(({ row }) => this.#stepper.moves(row).length === 0);
    return dead.flatMap(({ paths }) => paths);
  }

  #extend(before: PartialPath, instance: number): PartialPath {
    const actor = this.#actorOf(instance);
    const isSwitch = before.lastStep !== undefined && before.actor !== actor;
    const switches = before.switches + (isSwitch ? 1 : 0);
    return { actor, switches, initial: before.initial, lastStep: { before, instance } };
  }

  #actorOf(instance: number): string | null {
    if (this.#actors[instance] === undefined) {
      const { action, parameters } = this.#stepper.program.transitions.instances[instance]!;
      this.#actors[instance] = actorOf(action, parameters);
    }
    return this.#actors[instance];
  }
}

/** Adds the path, unless one with the same last actor has no more switches. A worse one is replaced. */
function keepBest(paths: PartialPath[], path: PartialPath): void {
  const index = paths.findIndex(({ actor }) => actor === path.actor);
  if (index < 0) paths.push(path);
  else if (path.switches < paths[index]!.switches) paths[index] = path;
}
