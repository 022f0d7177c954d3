import type { Command } from "commander";
import { InputError } from "../../model/errors.ts";

/**
 * The options that the user has typed, without defaults. Wherever a command decides what it will do, it refuses those
 * that it would then ignore.
 */
export class GivenOptions {
  readonly #flags: readonly string[];

  /** Call it after the command has parsed its arguments. */
  constructor(command: Command) {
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

  /** Throws InputError if one of these flags was given: "--port does not apply to " and then `situation`. */
  refuse(flags: readonly string[], situation: string, hint: string = "leave it out"): void {
    const flag = this.#flags.find((each) => flags.includes(each));
    if (flag !== undefined) throw new InputError(`${flag} does not apply to ${situation}`, hint);
  }

  /** Like `refuse`, for all flags but these. So an option that is added later is refused until somebody supports it. */
  allowOnly(flags: readonly string[], situation: string, hint?: string): void {
    this.refuse(
      this.#flags.filter((each) => !flags.includes(each)),
      situation,
      hint,
    );
  }
}
