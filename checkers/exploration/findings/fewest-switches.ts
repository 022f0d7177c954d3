import type { Model } from "../../../model/index.ts";
import { actorOf } from "./counterexample.ts";
import type { Path } from "../search/paths.ts";
import type { Instance } from "../steps/transitions.ts";
import { Stepper, type Goal } from "./stepper.ts";
import type { Row } from "../states/packing.ts";

/** A path to a state, and how often the actor changes on it. `actor` is who took the last step. */
interface PartialPath {
  readonly actor: string | null;
  readonly switches: number;
  readonly instance: number;
  readonly before: PartialPath | undefined;
}

interface Reached {
  readonly row: Row;
  /** The best path for each last actor. */
  readonly paths: PartialPath[];
}

/** Up to this many states before the last level, a better path is looked for. */
export const statesMax = 100_000;

/**
 * Finds, among all shortest paths to a violation, one on which the actor changes least often: people read it
 * most easily. It explores the levels again without symmetry. For each state it keeps the best path for each
 * actor that can have taken the last step (Dijkstra's principle). Undefined if there are too many states, or
 * if there is no such path, as can happen with an unsound symmetry.
 */
export function fewestSwitches(model: Model<unknown>, goal: Goal, length: number): Path | undefined {
  const search = new Levels(new Stepper(model), goal);
  for (let level = 1; level < length && search.size <= statesMax; level++)
    search.expand(level === length - 1);
  return search.size > statesMax ? undefined : search.best();
}

/** A breadth-first search. Call `expand` once for each step of the path, and then `best`. */
class Levels {
  readonly #stepper: Stepper;
  readonly #goal: Goal;
  /** The keys of the states in all levels so far. */
  readonly #seen: Set<number> = new Set();
  /** The results of `#actorOf`, by instance (an action with its parameters). */
  readonly #actors: (string | null)[] = [];
  /** The states of the current level, by key. */
  #level: Map<number, Reached> = new Map();
  /** Paths of the right length to a violation. */
  readonly #goals: PartialPath[] = [];
  /** For each empty path: the index of its initial state. */
  readonly #initial: Map<PartialPath, number> = new Map();

  constructor(stepper: Stepper, goal: Goal) {
    this.#goal = goal;
    this.#stepper = stepper;
    const { program } = stepper;
    for (const [index, state] of program.model.initial.entries()) {
      const row = program.rowOf(state);
      const path: PartialPath = { actor: null, switches: 0, instance: -1, before: undefined };
      this.#initial.set(path, index);
      const key = stepper.key(row);
      if (this.#seen.has(key) || !stepper.isWithinBounds(row)) continue;
      this.#seen.add(key);
      this.#level.set(key, { row, paths: [path] });
    }
  }

  get size(): number {
    return this.#seen.size;
  }

  best(): Path | undefined {
    if (this.#goal.kind === "deadlock") this.#goals.push(...this.#deadlocked());
    const [best] = this.#goals.toSorted((a, b) => a.switches - b.switches);
    if (best === undefined) return undefined;
    const instances: Instance[] = [];
    let path: PartialPath = best;
    for (; path.before !== undefined; path = path.before) {
      instances.unshift(this.#stepper.program.transitions.instances[path.instance]!);
    }
    return { initial: this.#initial.get(path)!, instances };
  }

  expand(isLast: boolean): void {
    const stepper = this.#stepper;
    const next = new Map<number, Reached>();
    for (const { row, paths } of this.#level.values()) {
      if (this.size > statesMax) return;
      for (const move of stepper.moves(row)) {
        const { instance } = move;
        const after = stepper.after(row, move);
        if (isLast && this.#goal.kind !== "deadlock") {
          if (stepper.breaks(this.#goal, row, move, after))
            for (const path of paths) this.#goals.push(this.#extend(path, instance));
          continue;
        }
        const key = stepper.key(after);
        let reached = next.get(key);
        if (reached === undefined) {
          if (this.#seen.has(key) || !stepper.isWithinBounds(after)) continue;
          this.#seen.add(key);
          reached = { row: after, paths: [] };
          next.set(key, reached);
        }
        for (const path of paths) keepBest(reached.paths, this.#extend(path, instance));
      }
    }
    this.#level = next;
  }

  #deadlocked(): PartialPath[] {
    const dead = [...this.#level.values()].filter(({ row }) => this.#stepper.moves(row).length === 0);
    return dead.flatMap(({ paths }) => paths);
  }

  #extend(before: PartialPath, instance: number): PartialPath {
    const actor = this.#actorOf(instance);
    const isFirstStep = before.before === undefined;
    const isSwitch = !isFirstStep && before.actor !== actor;
    return { actor, switches: before.switches + (isSwitch ? 1 : 0), instance, before };
  }

  #actorOf(instance: number): string | null {
    const known = this.#actors[instance];
    if (known !== undefined) return known;
    const { action, parameters } = this.#stepper.program.transitions.instances[instance]!;
    return (this.#actors[instance] = actorOf(action, parameters));
  }
}

function keepBest(paths: PartialPath[], path: PartialPath): void {
  const index = paths.findIndex(({ actor }) => actor === path.actor);
  if (index < 0) paths.push(path);
  else if (path.switches < paths[index]!.switches) paths[index] = path;
}
