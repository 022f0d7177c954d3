import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { type OutputKind, isFolderOutput, refuseOverwrite } from "../../../checkers/support/outputs.ts";
import { InputError } from "../../../model/errors.ts";

interface Output {
  readonly path: string;
  readonly kind: OutputKind;
}

interface OutputTraits {
  /** All that the option writes, if that is more than the path that it names. */
  readonly outputsOf?: (path: string) => readonly Output[];
  /** The option whose input this output continues, so that both may name one path. */
  readonly continues?: string;
}

/** An option that names a file or a folder to write. `refuseHarmfulOutputs` checks it before any work. */
export class OutputOption extends Option {
  readonly outputsOf: (path: string) => readonly Output[];
  readonly continues: string | undefined;

  constructor(flag: string, kind: OutputKind, description: string, traits: OutputTraits = {}) {
    super(`${flag} ${isFolderOutput(kind) ? "<folder>" : "<file>"}`, description);
    this.outputsOf = traits.outputsOf ?? ((path) => [{ path, kind }]);
    this.continues = traits.continues;
  }
}

/** True if the option's value is a path on this machine. */
export function namesPath({ flags }: Option): boolean {
  return /<(?:file|folder|module)(?:\.\.\.)?>$/.test(flags);
}

/**
 * Throws InputError for an output that is also an input or another output, or that would destroy something.
 * Call it after the command has parsed its arguments.
 */
export function refuseHarmfulOutputs(command: Command): void {
  const pathsOf = (option: Option): readonly string[] =>
    [command.getOptionValue(option.attributeName()) as unknown]
      .flat()
      .filter((path) => typeof path === "string");
  const written = new Map<string, string>();
  for (const option of command.options.filter((each) => each instanceof OutputOption)) {
    const readOptions = command.options.filter(
      (each) => namesPath(each) && !(each instanceof OutputOption) && each.long !== option.continues,
    );
    const inputs = [...command.args, ...readOptions.flatMap(pathsOf)];
    for (const { path, kind } of pathsOf(option).flatMap(option.outputsOf)) {
      if (path === "") throw new InputError(`${option.long} has an empty value`, "give it a name");
      const identity = identityOf(path);
      if (identity !== undefined) {
        if (inputs.some((input) => identityOf(input === "-" ? "/dev/stdin" : input) === identity))
          throw new InputError(`${option.long} ${path}: is also an input`, "choose another name");
        if (written.has(identity))
          throw new InputError(`${path}: ${written.get(identity)} writes it, too`, "choose two names");
        written.set(identity, option.long!);
      }
      try {
        refuseOverwrite(path, kind);
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        throw new InputError(`${option.long} ${error.message}`, error.hint);
      }
    }
  }
}

/** Equal for all paths to one file, links included. Undefined for a terminal or /dev/null, which hold nothing. */
function identityOf(path: string): string | undefined {
  if (!existsSync(path)) return realPathOf(path);
  const found = statSync(path, { bigint: true });
  return found.isCharacterDevice() ? undefined : `${found.dev}:${found.ino}`;
}

/** Resolves links in the part of the path that exists. */
function realPathOf(path: string): string {
  const absolute = resolve(path);
  return existsSync(absolute)
    ? realpathSync(absolute)
    : join(realPathOf(dirname(absolute)), basename(absolute));
}
