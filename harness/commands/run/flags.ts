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
    .filter(([name]) => only?.includes(name) ?? true)
    .map(([name, option]) => ({ name, group: option.group, flag: flagFor(name, option) }));
  for (const { name, group, flag } of flags) {
    command.addOption(only === undefined ? flag.helpGroup(`${group}:`) : flag);
    if (name === "program" || name === "programImage") addFormerName(command, flag);
  }
  return () => {
    const given = flags.filter(({ flag }) => command.getOptionValueSource(flag.attributeName()) === "cli");
    return Object.fromEntries(
      given.map(({ name, flag }) => [name, command.getOptionValue(flag.attributeName())]),
    );
  };
}

/** `--program` was called `--subject`. */
function addFormerName(command: Command, flag: Option): void {
  const former = new Option(flag.flags.replace("--program", "--subject")).hideHelp();
  command.addOption(former).on(`option:${former.name()}`, (value: string) => {
    command.setOptionValueWithSource(flag.attributeName(), value, "cli");
  });
}

function flagFor(name: RunOptionName, option: AnyRunOption): Option {
  const { placeholder, help, schema } = option;
  const flag = flagOfOption(name);
  if (placeholder === undefined)
    return new Option(option.default === true ? flag.replace("--", "--no-") : flag, help);

  const shortFlag = name === "options" ? "-o, " : "";
  return new Option(`${shortFlag}${flag} <${placeholder}>`, helpWithDefault(option)).argParser(
    (given, before) => {
      const written = option.fromText?.(given, before) ?? given;
      // Only lists and assignments add up. Any other value would replace the first one.
      if (before !== undefined && typeof written !== "object")
        throw new InputError(`${flag} is given twice`, "give it once");
      // Files are read later, and their errors name the place in the file.
      const [issue] = placeholder === "file" ? [] : (schema.safeParse(written).error?.issues ?? []);
      if (issue !== undefined) throw new InvalidArgumentError(issue.message);
      return written;
    },
  );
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
