import type { GivenOptions } from "../../terminal/given-options.ts";
import type { KnownDefects } from "../../terminal/known-defects.ts";
import type { Verbosity } from "../../terminal/story.ts";

/** The options of `zabcheck check`. */
export interface CheckFlags extends Verbosity {
  readonly given: GivenOptions;
  readonly as?: string;
  readonly workload?: string;
  readonly format: string;
  readonly initial?: string;
  readonly time: number;
  readonly memory: number;
  readonly independentKeys?: boolean;
  readonly allKeys?: boolean;
  readonly knownDefects?: KnownDefects;
  readonly json?: boolean;
  readonly report?: string;
  readonly results: string;
  readonly save?: boolean;
  readonly logs?: readonly string[];
  readonly election?: string | undefined;
  readonly guards?: readonly string[] | undefined;
  readonly history?: string;
  readonly keepData?: boolean;
  readonly hashPaths?: boolean;
  /** In ms. */
  readonly clockError?: number;
  /** For a history that was made from captures: what has replaced its data, and its name in a report. */
  readonly disguise?: ((data: string) => string) | undefined;
  readonly title?: string;
}

/** The options that only an application's traffic has. */
export const electionOptions: readonly string[] = ["--election", "--guards"];

/** The options that only the search for a linearization of an object uses. */
export const searchOptions: readonly string[] = ["--time", "--memory", "--independent-keys", "--all-keys"];
