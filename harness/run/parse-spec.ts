import type { Cluster } from "../../clusters/index.ts";
import { InputError, isRecord, learnSecrets, redactionMark } from "../../model/index.ts";
import type { RunManifest } from "../../results/index.ts";
import { chooseFaults } from "../faults/choose-faults.ts";
import { fields, firstIssue } from "../input/json-file.ts";
import { flagOf } from "../terminal/command-line.ts";
import type { DecidingOptions, DerivedDefault, RunOption } from "./option-kinds.ts";
import { type RunOptionName, RunOptionTable, type RunSpec, clusterKindOf } from "./spec.ts";

/** A row of the table, whatever its type. */
export type AnyRunOption = RunOption<unknown, unknown>;

/** The rows of the table with their names, in its order. */
export const runOptions: readonly (readonly [name: RunOptionName, option: AnyRunOption])[] = Object.entries(
  new RunOptionTable(),
) as [RunOptionName, AnyRunOption][];

const givenSchema = fields(
  Object.fromEntries(runOptions.map(([name, { schema }]) => [name, schema.optional()])),
);

const clusterWords: { readonly [kind in Cluster["kind"]]: string } = {
  embedded: "the embedded ensemble",
  docker: "ZooKeeper in Docker",
  connected: "an ensemble that is already running",
  system: "another system",
};

/**
 * Checks the options of a run, and adds the defaults. Throws InputError for an option that is unknown, has a
 * wrong value, or does not fit the others. `spell` gives an option's name as the user wrote it; by default,
 * as a flag.
 */
export function parseRunSpec(
  workload: string,
  options: unknown,
  spell: (name: string) => string = flagOf,
): RunSpec {
  const parsed = givenSchema.safeParse(options);
  if (!parsed.success)
    throw new InputError(firstIssue(parsed.error), "the options are those of zabcheck run --help");
  learnSecrets(parsed.data);
  refuseRedacted(parsed.data);

  const spec: { [name: string]: unknown } = { ...parsed.data, workload };
  const kind = clusterKindOf(spec);
  for (const [name, option] of runOptions) {
    const { clusters = [kind], default: defaultValue } = option;
    const applies = clusters.includes(kind);
    if (!applies && spec[name] !== undefined && spec[name] !== defaultValue)
      throw new InputError(
        `${spell(name)} does not apply to ${clusterWords[kind]}`,
        remedy(clusters, kind, spell),
      );
    // A default is written as a user would write it. A derived one sees the defaults of the rows above it.
    let written = defaultValue;
    if (isDerived(defaultValue))
      written = applies ? defaultValue.derive(spec as DecidingOptions, kind) : undefined;
    spec[name] ??= written === undefined ? undefined : option.schema.parse(written);
  }
  return refuseConflicts(spec as RunSpec, spell);
}

export function isDerived(defaultValue: unknown): defaultValue is DerivedDefault<unknown> {
  return isRecord(defaultValue) && "derive" in defaultValue;
}

function remedy(
  clusters: readonly Cluster["kind"][],
  kind: Cluster["kind"],
  spell: (name: string) => string,
): string {
  if (kind === "connected" || kind === "system")
    return `leave it out, or leave ${spell(kind === "system" ? kind : "connect")} out`;
  return `leave it out, or use ${clusters.includes("docker") ? `${spell("cluster")} docker` : spell("connect")}`;
}

type Spell = (name: string) => string;

function exclusionError(one: string, other: string, spell: Spell): InputError {
  return new InputError(`${spell(one)} and ${spell(other)} exclude each other`, "give one of them");
}

function refuseSeveralBuilds(spec: RunSpec, spell: Spell): void {
  const [build, otherBuild] = (["image", "distribution", "release"] as const).filter(
    (name) => spec[name] !== undefined,
  );
  if (build !== undefined && otherBuild !== undefined) throw exclusionError(build, otherBuild, spell);
}

function refuseAppConflicts(spec: RunSpec, spell: Spell): void {
  if (spec.workload === "app" && spec.app === undefined)
    throw new InputError("the workload app needs a command", `give it with ${spell("app")}`);
  if (spec.workload !== "app" && spec.app !== undefined)
    throw new InputError(
      `${spell("app")} replaces the workload ${spec.workload}`,
      "leave the workload out, or name it app",
    );
  if (spec.app !== undefined && spec.program !== undefined) throw exclusionError("app", "program", spell);
  if (spec.app !== undefined && spec.clients !== 1) throw exclusionError("app", "clients", spell);
  for (const [option, needed] of [
    ["election", "app"],
    ["guards", "election"],
  ] as const)
    if (spec[option] !== undefined && spec[needed] === undefined)
      throw new InputError(`${spell(option)} needs ${spell(needed)}`, "add that, or leave it out");
}

function refuseConflicts(spec: RunSpec, spell: Spell): RunSpec {
  const { families, clientFaults, isOpen } = chooseFaults(spec.faults);
  refuseSeveralBuilds(spec, spell);
  refuseAppConflicts(spec, spell);

  // A schedule can take the place of a search for failpoints. The run then draws the settings of that search.
  if (spec.schedule !== undefined && families.length > 0 && spec.faults !== "failpoints")
    throw exclusionError("schedule", "faults", spell);
  if (!isOpen && clientFaults.length > 0 && !hasPrograms(spec))
    throw new InputError(
      `${spell("faults")}: ${clientFaults[0]} strikes programs`,
      `add ${spell("program")}, or leave it out`,
    );
  if (!isOpen && clientFaults.includes("lose-reply") && spec.system !== undefined)
    throw new InputError(`${spell("faults")}: lose-reply needs ZooKeeper's protocol`, "leave it out");

  if (spec.system !== undefined && spec.cluster === "embedded")
    throw new InputError(
      `${spell("system")} does not apply to the embedded ensemble`,
      `leave ${spell("cluster")} out`,
    );
  if (spec.programImage !== undefined && (spec.program ?? spec.app) === undefined)
    throw new InputError(
      `${spell("programImage")} is for programs`,
      `add ${spell("program")}, or leave it out`,
    );
  return spec;
}

/** True if the clients are copies of a program: the user's, or our client for another system. */
export function hasPrograms({ program, system }: RunSpec): boolean {
  return (program ?? system) !== undefined;
}

/** The inverse of `parseRunSpec`. It includes defaults, so that it means the same run to a later version. */
export function formatRunSpec(spec: RunSpec): RunManifest["spec"] {
  const kind = clusterKindOf(spec);
  const written = runOptions.flatMap(([name, option]) => {
    const value = spec[name];
    return value === undefined || option.clusters?.includes(kind) === false
      ? []
      : [[name, option.write(value)] as const];
  });
  return { workload: spec.workload, ...Object.fromEntries(written) };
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

/** The flag of an option. `options` is a plural as a key, but each flag sets one. */
export function flagOfOption(name: RunOptionName): string {
  return name === "options" ? "--option" : flagOf(name);
}

/** The arguments of the command that repeats a run, without the option for the results. */
export function wordsOfRun(spec: RunSpec): readonly string[] {
  return ["run", spec.workload, ...flagsOfRun(spec)];
}

/** The flags that set these options as the run has them; by default, all options. */
export function flagsOfRun(spec: RunSpec, only?: readonly RunOptionName[]): readonly string[] {
  const written = formatRunSpec(spec);
  return runOptions.flatMap(([name, { default: defaultValue, placeholder }]) => {
    const flag = flagOfOption(name);
    const value = written[name];
    if (value === undefined || only?.includes(name) === false) return [];
    // Switches and observers are left out while they have their default.
    const isSwitch = placeholder === undefined;
    if (isSwitch && value === defaultValue) return [];
    if (name === "observers" && value === 0 && !spec.vary) return [];
    // A list that stands for a file is one argument.
    if (placeholder === "file" && Array.isArray(value)) return [flag, JSON.stringify(value)];
    return argumentsOf(flag, value);
  });
}

/** Lists and assignments repeat their flag. */
function argumentsOf(flag: string, value: unknown): readonly string[] {
  if (typeof value === "boolean") return [value ? flag : flag.replace("--", "--no-")];
  if (isRecord(value))
    return Object.entries(value).flatMap(([key, each]) => [flag, `${key}=${String(each)}`]);
  if (Array.isArray(value)) return value.map((each) => `${flag}=${String(each)}`);
  return [flag, String(value)];
}
