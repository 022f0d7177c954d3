import type { Command } from "commander";
import { InputError } from "../../../model/errors.ts";
import { nearest } from "./names.ts";

/** Options that people look for under another name, such as that of Jepsen or TLC. */
const synonyms: ReadonlyMap<string, string> = new Map([
  ["--duration", "--time"],
  ["--time-limit", "--time"],
  ["--timeout", "--time"],
  ["--nemesis", "--faults"],
  ["--concurrency", "--clients"],
  ["--nodes", "--servers"],
  ["--model", "--as"],
  ["--type", "--as"],
  ["--output", "--results"],
  ["--docker", "--cluster docker"],
  ["--embedded", "--cluster embedded"],
  ["--plain", "--unreduced"],
  ["--no-merge", "--unreduced"],
  ["--defect", "--variant"],
  ["--mistake", "--variant"],
  ["--version", "--release"],
  ["--workers", "--processors"],
  ["--schedule", "--trace"],
  ["--write-schedule", "--trace"],
]);

/**
 * Makes a command throw InputError for wrong usage instead of printing it and ending the process. `words` is
 * what a user types for the command: "explore zab". `--help` still ends with a CommanderError with exit code
 * 0.
 */
export function throwsWrongUsage(command: Command, words: string = command.name()): Command {
  const see = `see: ${words === "zabcheck" ? words : `zabcheck ${words}`} --help`;
  command.showSuggestionAfterError(false);
  return command.configureOutput({ outputError: () => {} }).exitOverride((error) => {
    if (error.exitCode === 0) throw error;
    throw asInputError(error, command, see);
  });
}

/** Turns commander's error into a message and a hint. `see` is the hint if there is no better one. */
function asInputError(error: Error & { readonly code: string }, command: Command, see: string): InputError {
  const text = error.message.replace(/^error: /, "");

  // "option '--servers <n>' argument '99' is invalid. expected ..."
  const [, problem, expected] = /^([^]*? is invalid)(?: for argument '\w*')?\. ([^]*)$/.exec(text) ?? [];
  if (problem !== undefined && expected !== undefined) return new InputError(problem, expected, error);

  const unknown = /^unknown option '(--[\w-]+)/.exec(text)?.[1];
  const hint = unknown === undefined ? undefined : suggestOption(command, unknown, see);
  return new InputError(text, hint ?? suggestList(command, error.code) ?? see, error);
}

/** Commander's own suggestions would miss the options that only `--help-all` shows. */
function suggestOption(command: Command, unknown: string, see: string): string | undefined {
  const flags = command.options.filter(({ hidden }) => !hidden).flatMap(({ long }) => long ?? []);
  const synonym = synonyms.get(unknown);
  // A synonym helps only if this command has it. It may include a value, as "--cluster docker" does.
  if (synonym !== undefined && flags.includes(synonym.split(" ")[0]!)) return `use ${synonym}`;

  const withoutDashes = (flag: string): string => flag.replace(/^--/, "");
  const name = nearest(withoutDashes(unknown), flags.map(withoutDashes));
  return name === undefined ? undefined : `did you mean --${name}? ${see}`;
}

/** For a list that was typed with spaces: `--faults partition kill`. */
function suggestList(command: Command, errorCode: string): string | undefined {
  if (errorCode !== "commander.excessArguments") return undefined;
  const typed = command.parent?.args ?? [];
  for (const { long = "", flags } of command.options) {
    if (!flags.endsWith("<list>") || !typed.includes(long)) continue;

    const following = typed.slice(typed.indexOf(long) + 1);
    const end = following.findIndex((word) => word.startsWith("-"));
    const items = end === -1 ? following : following.slice(0, end);
    // For `partition, kill`, the join gives two commas in a row, which are merged.
    if (items.length > 1)
      return `use commas without spaces: ${long} ${items.join(",").replaceAll(/,+/g, ",")}`;
  }
  return undefined;
}
