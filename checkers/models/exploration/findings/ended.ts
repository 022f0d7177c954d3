import type { TemporalOutcome } from "../graph/temporal-properties.ts";
import type { Recovery } from "../graph/recoverability.ts";
import type { StatePath } from "../search/paths.ts";
import type { Program } from "../search/program.ts";
import type { SharedMemory } from "../storage/shared-memory.ts";
import type { Counterexample } from "./counterexample.ts";
import type { ExplorationResult } from "./result.ts";

/** An exploration that has ended, in any mode. */
export interface EndedExploration extends GraphResults {
  readonly program: Program;
  readonly memory: SharedMemory;
  readonly mode: ExplorationResult["mode"];
  /** What was violated, and the path on which it was found. */
  readonly violation: ViolatingPath | undefined;
  readonly view: boolean;
  readonly symmetry: boolean;
  readonly deadlock: boolean;
  readonly isJoined: boolean;
  readonly workers: number;
  readonly seconds: number;
  /** Work that only improves a counterexample ends here. */
  readonly deadline: number;
  readonly unexpanded: number;
  readonly visitedBytes: number;
  readonly frontierBytes: number;
  readonly walks?: ExplorationResult["walks"];
}

export interface ViolatingPath {
  readonly kind: Counterexample["kind"];
  readonly property: string;
  readonly path: StatePath;
}

/** One result for each `recoverable` and each temporal property, in the order of the model. */
export interface GraphResults {
  readonly recoveries: readonly (Recovery | WhyUnchecked)[];
  readonly temporalResults: readonly (TemporalResult | WhyUnchecked)[];
}

/** The result for a temporal property. */
export interface TemporalResult extends TemporalOutcome {
  /**
   * The number of states on which it was checked, if they were explored once more, without symmetry or a
   * view.
   */
  readonly statesUnreduced: number | undefined;
}

/** Why a property of the whole graph was not checked. */
export type WhyUnchecked =
  | { readonly why: "switched off"; readonly option: string }
  | { readonly why: "incomplete" }
  /** `postponed`: another search could check it, with single steps or smaller bounds. */
  | { readonly why: "impossible" | "postponed"; readonly reason: string };
