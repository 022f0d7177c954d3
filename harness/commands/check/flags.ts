import type { StatedReading } from "../../../checkers/index.ts";
import type { GivenOptions } from "../../io/terminal/given-options.ts";
import type { KnownDefects } from "../../io/terminal/known-defects.ts";
import type { Verbosity } from "../../io/terminal/summary.ts";

/** The options of `zabcheck check`. */
export interface CheckFlags extends Verbosity {
  readonly given: GivenOptions;
  readonly as?: string;
  readonly workload?: string;
  readonly format: string;
  readonly initial?: string | undefined;
  readonly time: number;
  readonly memory: number;
  /** What `--key`, `--owner`, `--value`, `--refusal` and `--independent-keys` state. */
  readonly reading: StatedReading;
  readonly allKeys?: boolean;
  /** True if violations of objects get no explanation, which takes longer than finding them. */
  readonly isUnexplained?: boolean;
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
  readonly servers?: readonly string[] | undefined;
  /** In events. By default, memory decides. */
  readonly window?: number;
}

/** The owners of an election depend on events of any age. */
export function needsAllEvents({ election }: CheckFlags): boolean {
  return election !== undefined;
}

/** The options that only an application's traffic has. */
export const electionOptions: readonly string[] = ["--election", "--guards"];

/** The options that only the search for a linearization of an object uses. */
export const searchOptions: readonly string[] = ["--time", "--memory", "--all-keys"];

/** The options that say what the values of an object or a recipe mean. */
export const readingOptions: readonly string[] = [
  "--key",
  "--owner",
  "--value",
  "--refusal",
  "--independent-keys",
];
