import { InputError, isRecord, learnSecrets, redactionMark } from "../../model/index.ts";
import type { RunManifest } from "../../results/index.ts";
import { fields, firstIssue } from "../io/files/json-file.ts";
import { flagOf } from "../io/terminal/command-line.ts";
import { type GivenSpec, withRandomOptions } from "./random-options.ts";
import type { ClusterKind, DecidingOptions, DerivedDefault, RunOption } from "./option-kinds.ts";
import { refuseConflicts } from "./spec-conflicts.ts";
import { type RunOptionName, type RunSpec, clusterKindOf, optionTable } from "./spec.ts";
import { runKindOf } from "./kind-of-run.ts";

/** A row of the table, whatever its type. */
export type AnyRunOption = RunOption<unknown, unknown>;

/** The rows of the table with their names, in its order. */
export const runOptions: readonly (readonly [name: RunOptionName, option: AnyRunOption])[] = Object.entries(
  optionTable,
) as [RunOptionName, AnyRunOption][];

const givenSchema = fields(
  Object.fromEntries(runOptions.map(([name, { schema }]) => [name, schema.optional()])),
);

const clusterWords: { readonly [kind in ClusterKind]: string } = {
  embedded: "the embedded ensemble",
  docker: "ZooKeeper in Docker",
  connected: "an ensemble that is already running",
  system: "another system",
  peers: "a server among modelled peers",
};

/**
 * Checks the options of a run, and adds the defaults. Throws InputError for an option that is unknown, has a
 * wrong value, or does not fit the others. `spell` gives an option's name as the user wrote it; by default,
 * as a flag. With `vary`, the seed draws a workload that is undefined.
 */
export function parseRunSpec(
  workload: string | undefined,
  options: unknown,
  spell: (name: string) => string = flagOfOption,
): RunSpec {
  const parsed = givenSchema.safeParse(options);
  if (!parsed.success)
    throw new InputError(firstIssue(parsed.error), "the options are those of zabcheck run --help");
  // From now on, `redact` hides the secrets in these options wherever they are printed or stored.
  learnSecrets(parsed.data);
  refuseRedacted(parsed.data);

  const given: { [name: string]: unknown } = { ...parsed.data, workload };
  const kind = clusterKindOf(given);
  refuseInapplicable(given, kind, spell);
  const { defaults, onlyWorkload } = runKindOf(given);
  for (const [name, value] of Object.entries({ ...givenSchema.parse(defaults), workload: onlyWorkload }))
    given[name] ??= value;
  given["seed"] ??= defaultOf("seed", given as DecidingOptions, kind);
  const spec: { [name: string]: unknown } = { ...withRandomOptions(given as GivenSpec) };
  // The order of the table matters: a derived default sees only the defaults of the rows above it.
  for (const [name] of runOptions) spec[name] ??= defaultOf(name, spec as DecidingOptions, kind);
  refuseConflicts(spec as RunSpec, spell);
  return spec as RunSpec;
}

/** Throws InputError for an option of another kind of cluster, unless it only repeats its default. */
function refuseInapplicable(
  given: { readonly [name: string]: unknown },
  kind: ClusterKind,
  spell: (name: string) => string,
): void {
  for (const [name, option] of runOptions) {
    const isChanged = given[name] !== undefined && given[name] !== option.default;
    if (isChanged && !appliesTo(name, kind))
      throw new InputError(
        `${spell(name)} does not apply to ${clusterWords[kind]}`,
        remedy(option, kind, spell),
      );
  }
}

/** The table has a default as a user would write it, such as "10s", so it is parsed like a given value. */
function defaultOf(name: RunOptionName, spec: DecidingOptions, kind: ClusterKind): unknown {
  const { default: given, schema } = optionTable[name] as AnyRunOption;
  const written = !isDerived(given) ? given : appliesTo(name, kind) ? given.derive(spec, kind) : undefined;
  return written === undefined ? undefined : schema.parse(written);
}

/** True if a run on this kind of cluster takes the option. */
export function appliesTo(name: RunOptionName, cluster: ClusterKind): boolean {
  const clusters: readonly ClusterKind[] | undefined = optionTable[name].clusters;
  return runKindOf({ cluster }).options?.includes(name) ?? clusters?.includes(cluster) ?? true;
}

/** True for a default that depends on other options. */
export function isDerived(defaultValue: unknown): defaultValue is DerivedDefault<unknown> {
  return isRecord(defaultValue) && "derive" in defaultValue;
}

function remedy({ clusters }: AnyRunOption, kind: ClusterKind, spell: (name: string) => string): string {
  if (kind === "system") return `leave it out, or leave ${spell("system")} out`;
  if (kind === "connected") return `leave it out, or leave ${spell("connect")} out`;
  if (clusters?.includes("docker") ?? true) return `leave it out, or use ${spell("cluster")} docker`;
  if (clusters?.includes("peers") === true) return `leave it out, or use ${spell("cluster")} peers`;
  return `leave it out, or use ${spell("connect")}`;
}

/** The inverse of `parseRunSpec`. It includes defaults, so that it means the same run to a later version. */
export function formatRunSpec(spec: RunSpec): RunManifest["spec"] {
  const kind = clusterKindOf(spec);
  const entries = runOptions
    .filter(([name]) => spec[name] !== undefined && appliesTo(name, kind))
    .map(([name, option]) => [name, option.write(spec[name]!)] as const);
  return { workload: spec.workload, ...Object.fromEntries(entries) };
}

/** Throws InputError if options come from a manifest or a printed command, and still lack a secret. */
export function refuseRedacted(options: { readonly [name: string]: unknown }): void {
  const flags = runOptions
    .filter(([name]) => JSON.stringify(options[name] ?? null).includes(redactionMark))
    .map(([name]) => `${flagOfOption(name)} ${JSON.stringify(options[name])}`);
  if (flags.length > 0)
    throw new InputError(
      `a secret was redacted in ${flags.join(" and ")}`,
      `give the option with the real value in place of ${redactionMark}`,
    );
}

/** These are plurals as keys, but each flag sets one. */
const plurals: readonly string[] = ["options", "nodes", "nodeImages"];

/** The flag of an option. */
export function flagOfOption(name: string): string {
  return flagOf(plurals.includes(name) ? name.slice(0, -1) : name);
}
