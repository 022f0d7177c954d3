import { createInterface } from "node:readline";
import { Option } from "commander";
import { InputError } from "../../../model/errors.ts";
import { redact } from "../../../model/secrets.ts";
import { printNote } from "./command-line.ts";
import { shellQuote, isModule } from "../../../model/command-words.ts";

/** The help of `--yes`, for the commands that repeat what a file describes. */
export const consentHelp = "do not ask before executing, reading or connecting to what the file names";

/** Shows the `items`, and asks on a terminal. Throws InputError unless `yes` is set or the user agrees. */
export async function requireConsent(what: string, items: readonly string[], yes = false): Promise<void> {
  const lines = items.map((item) => `  ${printable(item)}`);
  if (lines.some((line) => redact(line) !== line))
    throw new InputError(`${what}, and a part looks like a secret`, "it cannot be shown; read that file");
  const hint = "to allow that, add --yes";
  if (!yes && !process.stdin.isTTY) throw new InputError(what, hint, undefined, lines);
  for (const line of [what, ...lines]) printNote(line);
  if (yes) return;
  const terminal = createInterface(process.stdin, process.stderr);
  const response = await new Promise<string>((resolve) => {
    // Ctrl-C and Ctrl-D close the terminal without a response.
    terminal.on("close", () => resolve("no")).question("Allow that? (yes/no) ", resolve);
  });
  terminal.close();
  if (!/^y(?:es)?$/i.test(response.trim())) throw new InputError("nothing was done", hint);
}

/** `--variant`, for the commands that repeat a run or a trace. */
export function variantFileOption(): Option {
  return new Option("--variant <file>", "the file of your variant, if it was made with one");
}

/** The words that a command needs to repeat a run with this variant; none unless that is a file. */
export function variantFileWords(variant: unknown): readonly string[] {
  return typeof variant === "string" && isModule(variant) ? ["--variant", variant] : [];
}

/** For a run or a trace that has no variant from a file. Throws InputError if the user has given one. */
export function refuseVariantFile(where: string, variantFile: string | undefined): void {
  if (variantFile !== undefined)
    throw new InputError(`--variant: ${where} was not made with a variant from a file`, "leave it out");
}

/** The error for a stored file that names a variant's file. Only the command line can have that executed. */
export function missingVariant(where: string, variant: string): InputError {
  const shown = shellQuote(printable(variant));
  return new InputError(
    `${where}: needs the variant ${shown}, which is code`,
    `if you trust that file, give it: --variant ${shown}`,
  );
}

/** A control character could hide a part of a command. */
function printable(text: string): string {
  return text.replaceAll(/\p{C}/gu, "\uFFFD");
}

export function cannotPerformAdditions(variant: string): InputError {
  return new InputError(
    `${variant}: real clients and servers cannot perform what a variant adds`,
    "explore it, or replay its trace without --cluster",
  );
}
