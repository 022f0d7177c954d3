import { Command } from "commander";
import { InputError } from "../../../model/errors.ts";

/**
 * The options that the user has typed, without defaults. Wherever a command decides what it will do, it
 * refuses those that it would then ignore.
 */
export class GivenOptions {
  readonly #flags: readonly string[];
  readonly #command: Command;

  /** Call it after the command has parsed its arguments. */
  constructor(command: Command) {
    this.#command = command;
    this.#flags = command.options.flatMap((option) => {
      const name = option.attributeName();
      // `--x` and `--no-x` share one value.
      const isGiven =
        command.getOptionValueSource(name) === "cli" &&
        option.negate === (command.getOptionValue(name) === false);
      return isGiven ? (option.long ?? []) : [];
    });
  }

  has(flag: string): boolean {
    return this.#flags.includes(flag);
  }

  /** The options as they were typed, with their values, but without the flags in `except`. */
  words(except: readonly string[]): string[] {
    // The command has kept only parsed values, so a second parser reads the arguments again.
    const parser = new Command();
    const words: string[] = [];
    for (const option of this.#command.options) {
      parser.option(option.flags).on(`option:${option.name()}`, (value?: string) => {
        if (option.long === undefined || except.includes(option.long)) return;
        words.push(option.long);
        if (typeof value === "string") words.push(value);
      });
    }
    parser.parseOptions(this.#command.parent?.args ?? []);
    return words;
  }

  /** Throws InputError if one of these flags was given: "--port does not apply to " and then `situation`. */
  refuse(flags: readonly string[], situation: string, hint: string = "leave it out"): void {
    const flag = this.#flags.find((each) => flags.includes(each));
    if (flag !== undefined) throw new InputError(`${flag} does not apply to ${situation}`, hint);
  }

  /**
   * Like `refuse`, for all flags but these. So an option that is added later is refused until somebody
   * supports it.
   */
  allowOnly(flags: readonly string[], situation: string, hint?: string): void {
    this.refuse(
      this.#flags.filter((each) => !flags.includes(each)),
      situation,
      hint,
    );
  }
}
