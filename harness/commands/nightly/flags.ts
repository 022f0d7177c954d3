import type { KnownDefects } from "../../io/terminal/known-defects.ts";
import type { Verbosity } from "../../io/terminal/summary.ts";
import type { PlanFlags } from "./choose-plan.ts";

/** The options of `zabcheck nightly`. */
export interface NightlyFlags extends PlanFlags, Verbosity {
  readonly print?: boolean;
  readonly memory?: number;
  readonly seed?: number;
  readonly fresh?: boolean;
  readonly mutants?: string;
  readonly triage?: string;
  readonly sources?: string;
  readonly knownDefects?: KnownDefects;
  readonly results: string;
  readonly json?: boolean;
}
