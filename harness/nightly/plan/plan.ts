import type { Json } from "../../../model/index.ts";
import type { OwnBuild } from "../../defects/reproductions.ts";
import type { RunOptions } from "../../run/spec.ts";
import { flagOf } from "../../io/terminal/command-line.ts";

/** A plan as users write it and `--print` shows it. See docs/plans.md. */
export type WrittenPlan = { readonly [name: string]: Json };

/** A checked plan. Times are in ms and sizes in bytes. */
export interface NightlyPlan {
  /** By default the file's name. */
  readonly name?: string;
  /** The time for all jobs together. */
  readonly time?: number;
  /**
   * True if the jobs only fill the time. On a slow machine, up to half of them are left out, and not
   * `unknown`.
   */
  readonly fillsTime?: boolean;
  readonly memory?: number;
  readonly processors?: number;
  /** How often to start a job that cannot start. */
  readonly attempts: number;
  /** How long, and up to which total size, runs are kept. See `retain`. */
  readonly keep: { readonly days?: number; readonly size?: number };
  readonly runs: readonly RunMatrix[];
  readonly explorations: readonly PlannedExploration[];
  /** Known defects that the harness has to find, as `zabcheck reproduce` names them. */
  readonly reproductions: readonly string[];
  /** The build on which they run, in place of stock releases. */
  readonly reproduceOn?: OwnBuild;
}

type OptionValues = Readonly<Record<string, string | number | boolean>>;

/** One run for each combination and seed. */
export interface RunMatrix {
  readonly combinations: readonly Combination[];
  /** A number means that many new seeds each night. */
  readonly seeds: number | readonly number[];
  /** A run is ended if it takes longer than this. */
  readonly limit?: number | undefined;
  /** A nightly run has at most this many of them: those that earlier nightly runs have exercised least. */
  readonly runsMax?: number | undefined;
}

/** One workload with one release and one list of faults. */
export interface Combination {
  /** A built-in workload's name, or the path of a module. Undefined if each seed draws one. */
  readonly workload: string | undefined;
  /** The name that the workload gives itself. */
  readonly name: string | undefined;
  /** Valid, and without a seed. */
  readonly options: RunOptions;
}

export interface PlannedExploration {
  /** A built-in model's name, or a module with a model. */
  readonly model: string;
  /** The options of `zabcheck explore`, including the model's parameters. */
  readonly options: OptionValues;
  readonly time: number;
  readonly memory: number;
  readonly limit?: number;
}

/** Turns `{ "servers": 3, "symmetry": true }` into command-line arguments. */
export function wordsOfOptions(options: OptionValues): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = flagOf(name);
    if (value === true) return [flag];
    return value === false ? [flag.replace("--", "--no-")] : [flag, String(value)];
  });
}
