import { type Command, InvalidArgumentError, Option } from "commander";
import { InputError } from "../../../model/errors.ts";
import { type AnyRunOption, flagOfOption, isDerived, runOptions } from "../../run/parse-spec.ts";
import type { RunOptionName, RunOptions } from "../../run/spec.ts";

/**
 * Adds the flags for these options of a run; by default for all. Returns a function that gives the options
 * that were set.
 */
export function addRunFlags(command: Command, only?: readonly RunOptionName[]): () => RunOptions {
  const flags = runOptions
    .filter(([name, { setBy }]) => setBy === undefined && (only?.includes(name) ?? true))
    .map(([name, option]) => ({ name, group: option.group, flag: flagFor(name, option) }));
  for (const { group, flag } of flags)
    command.addOption(only === undefined ? flag.helpGroup(`${group}:`) : flag);
  return () => {
    // Commander gives a `--no-` flag the value true by itself. Only what the user has typed may count,
    // because the defaults come later, from the run's spec.
    const given = flags.filter(({ flag }) => command.getOptionValueSource(flag.attributeName()) === "cli");
    return Object.fromEntries(
      given.map(({ name, flag }) => [name, command.getOptionValue(flag.attributeName())]),
    );
  };
}

function flagFor(name: RunOptionName, option: AnyRunOption): Option {
  const { placeholder, help, schema } = option;
  const flag = flagOfOption(name);
  // An option without a placeholder is a switch. If it is on by default, its flag turns it off.
  if (placeholder === undefined)
    return new Option(option.default === true ? flag.replace("--", "--no-") : flag, help);

  /** `before` is the result for the previous occurrence of the flag. */
  const parseValue = (text: string, before: unknown): unknown => {
    const value = option.fromText?.(text, before) ?? text;
    // Only lists and assignments add up. Any other value would silently replace the first one.
    const addsUp = typeof value === "object";
    if (before !== undefined && !addsUp) throw new InputError(`${flag} is given twice`, "give it once");
    // Files are read later, and their errors name the place in the file.
    if (placeholder === "file") return value;

    const issue = schema.safeParse(value).error?.issues[0];
    if (issue !== undefined) throw new InvalidArgumentError(issue.message);
    return value;
  };
  const shortFlag = name === "options" ? "-o, " : "";
  return new Option(`${shortFlag}${flag} <${placeholder}>`, helpWithDefault(option)).argParser(parseValue);
}

function helpWithDefault({ help, default: value }: AnyRunOption): string {
  if (isDerived(value)) return `${help} (default: ${value.described})`;
  return value === undefined || typeof value === "object" ? help : `${help} (default: ${String(value)})`;
}

/** The options with which a command that is not `run` chooses its servers. */
export const serverOptions: readonly RunOptionName[] = [
  "cluster",
  "servers",
  "observers",
  "release",
  "image",
];
