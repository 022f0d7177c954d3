import { createInterface } from "node:readline";
import { InputError } from "../../model/errors.ts";
import { redact } from "../../model/secrets.ts";
import { printNote } from "./command-line.ts";

/** The help of `--yes`, for the commands that repeat what a file describes. */
export const consentHelp = "do not ask before executing, reading or connecting to what the file names";

/** Shows the `items`, and asks on a terminal. Throws InputError unless `yes` is set or the user agrees. */
export async function requireConsent(what: string, items: readonly string[], yes = false): Promise<void> {
  // A control character could hide a part of a command.
  const lines = items.map((item) => `  ${item.replaceAll(/\p{C}/gu, "\uFFFD")}`);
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
