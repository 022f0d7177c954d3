import type {
  DescribedPath,
  ExplorationResult,
  PathDetails,
  SpaceTime,
} from "../../checkers/models/index.ts";
import type { Event } from "../../model/index.ts";

/** The stored result of an exploration. */
export interface KeptExploration {
  readonly result: ExplorationResult;
  /** The diagram of the counterexample; null if there is none. */
  readonly spaceTime: SpaceTime | null;
  /** For each step of the counterexample: its description, if the model has one. */
  readonly words?: readonly (string | null)[];
  /** What each property says about each state of the counterexample, and why each step was possible. */
  readonly details?: PathDetails;
  /**
   * Counterexamples of further properties, if the exploration continued after the first one; or one walk of a
   * simulation.
   */
  readonly others?: readonly DescribedPath[];
  /** What the model is, in the words of its definition. */
  readonly about?: {
    readonly summary: string;
    readonly source?: string;
    /** What the seeded defect changes. */
    readonly variant?: string;
    /** The model is part of zabcheck, so that its page can run it. */
    readonly isBuiltIn: boolean;
  };
  /** The greatest values of the model's measures. */
  readonly measures?: readonly { readonly name: string; readonly most: number; readonly greatest: number }[];
  /** Histories that break a guarantee of the model or show a known anomaly, and that of the shown path. */
  readonly histories?: readonly KeptHistory[];
  /** The command that repeats the exploration. */
  readonly command: string;
  /** ISO 8601. */
  readonly startedAt: string;
}

export interface KeptHistory {
  readonly property: string;
  readonly kind: "violation" | "anomaly" | "path";
  readonly anomaly: string | null;
  readonly events: readonly Event[];
}
