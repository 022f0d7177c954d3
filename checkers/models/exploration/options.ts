import { availableParallelism } from "node:os";
import { machineMemory } from "../../support/machine-memory.ts";
import { InputError } from "../../../model/errors.ts";
import type { Model, Now, Parameters } from "../../../model/specification/index.ts";
import { workersMax } from "./storage/control.ts";

/** How to explore. */
export interface ExplorationOptions {
  /** For a definition. A model that is already built has its own. */
  readonly parameters?: Parameters;
  readonly variant?: string;
  /**
   * The URL of the module that exports the definition. Several workers need it, unless the model is built in.
   */
  readonly module?: string;
  /** The URL of the module that exports the variant, if it is not one of the definition's own. */
  readonly variantModule?: string;
  /**
   * Check only these properties. A path to a witness is sought if it is named here; by default witnesses are
   * only noted.
   */
  readonly properties?: readonly string[];
  /** States that differ only by a permutation of symmetric identities count as one. */
  readonly symmetry?: boolean;
  /**
   * Ignore the model's ghost variables when states are compared. A property that reads one is then never
   * `holds`.
   */
  readonly view?: boolean;
  /** Report a state without successors as a violation. */
  readonly deadlock?: boolean;
  /** Breadth-first by default. Only breadth-first search finds shortest counterexamples. */
  readonly mode?: "breadth-first" | "simulation";
  /** For random walks: their seed (0 by default) and their number (1,000 by default). */
  readonly seed?: number;
  readonly walksMax?: number;
  /**
   * Whether to check the model's `recoverable` properties, and its temporal ones. By default they are checked
   * up to a million states, and are `unknown` beyond that. With `false` they get no verdict.
   */
  readonly recoverability?: boolean;
  readonly liveness?: boolean;
  /**
   * End the search as soon as it has too many states for all of those properties (`some`), or for one of them
   * (`all`). The result's `postponed` then names them.
   */
  readonly graphMustFit?: "some" | "all";
  /**
   * Join steps of a model as far as its variant's additions cannot tell. Such a search postpones the properties
   * that need the graph of all states.
   */
  readonly joinsSteps?: boolean;
  /**
   * Which states are executed again on plain objects. By default all, if that takes only seconds and the
   * model is not built in; otherwise a sample.
   */
  readonly audit?: "sample" | "all";
  /**
   * Called with every state, except those that agree with an earlier one in all that it reads. It needs one
   * worker.
   */
  readonly observe?: (now: Now<unknown>) => void;
  /** The number of threads. By default 1, the calling thread. */
  readonly workers?: number;
  /** A memory limit; by default half of the machine's memory. If it is reached, the result is `unknown`. */
  readonly memoryBytesMax?: number;
  /** A time limit. If it is reached, the result is `unknown`. */
  readonly timeMs?: number;
  /** Like `timeMs`, but as a value of `performance.now()`, so that several explorations can share it. */
  readonly deadline?: number;
  /** Write checkpoints to this folder, between levels. */
  readonly checkpoint?: string;
  /** Continue from the checkpoint in this folder. */
  readonly resume?: string;
  /** The text of the model's files. A checkpoint can only be resumed with the same text. */
  readonly sourceText?: string;
  /** Spill to this folder when memory runs out. */
  readonly spill?: string;
  /** The number of levels to explore, or of steps in a path. */
  readonly depthMax?: number;
  /** Aborting it ends the exploration early. The result says what was found until then. */
  readonly signal?: AbortSignal;
  /** Called a few times a second. */
  readonly onProgress?: (progress: ExplorationProgress) => void;
}

export interface ExplorationProgress {
  /** What the exploration does, if not its main search: "auditing every state". */
  readonly phase?: string;
  readonly distinct: number;
  readonly level: number;
  /** States that were found but not explored yet. */
  readonly waiting: number;
  readonly bytes: number;
}

/** Throws InputError if two options exclude each other. */
export function checkOptions({
  mode = "breadth-first",
  workers = 1,
  checkpoint,
  resume,
  view,
  model,
}: ExplorationOptions & { model: Model<unknown> }): void {
  if (mode !== "breadth-first" && workers > 1)
    throw new InputError(
      `${mode} with ${workers} workers`,
      "only breadth-first exploration supports several workers",
    );
  if (mode !== "breadth-first" && (checkpoint ?? resume) !== undefined) {
    throw new InputError(`${mode} with checkpoints`, "only breadth-first exploration supports checkpoints");
  }
  if (view === true && (model.ghosts ?? []).length === 0)
    throw new InputError(`the model ${model.name} has no ghost variables`, "leave out --view");
}

/** Options whose time has begun to run. */
export type TimedOptions = ExplorationOptions & {
  readonly deadline: number;
  /** The steps that this search joins. */
  readonly joins?: readonly string[];
};

/** Turns `timeMs` into a deadline, which all searches with the returned options share. */
export function withDeadline({
  timeMs = Infinity,
  deadline = Infinity,
  ...rest
}: ExplorationOptions): TimedOptions {
  return { ...rest, deadline: Math.min(deadline, performance.now() + timeMs) };
}

/** The options for a later part of the work, whose progress has this name. */
export function inPhase(phase: string, options: ExplorationOptions): ExplorationOptions {
  const { onProgress } = options;
  if (onProgress === undefined) return options;
  const named = (inner: string | undefined): string => (inner === undefined ? phase : `${phase}, ${inner}`);
  return { ...options, onProgress: (now) => onProgress({ ...now, phase: named(now.phase) }) };
}

/** The memory limit in bytes. */
export function memoryMax({ memoryBytesMax }: ExplorationOptions): number {
  return memoryBytesMax ?? machineMemory() / 2;
}

/** Throws InputError if the number of workers is too large for this machine. */
export function workersOf({ workers = 1 }: ExplorationOptions): number {
  const most = Math.min(workersMax, 4 * availableParallelism());
  if (!Number.isInteger(workers) || workers < 1 || workers > most) {
    throw new InputError(`${workers} workers`, `expected a whole number from 1 to ${most}`);
  }
  return workers;
}
