import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { OperationError, redact } from "../../model/index.ts";
import type { AppliedFault } from "../cluster.ts";

/** How long the command may take. */
const timeoutMs = 60_000;

/**
 * Applies a fault with the user's command, which is called with `apply` and later with `undo`. The command
 * exits with code 0 when it is done.
 */
export class FaultCommand {
  readonly #command: string;
  #isInForce = false;

  constructor(command: string) {
    this.#command = command;
  }

  async apply(): Promise<AppliedFault> {
    this.#isInForce = true;
    await this.#call("apply");
    return { fault: { kind: "command" }, undo: () => this.heal() };
  }

  async heal(): Promise<void> {
    if (!this.#isInForce) return;
    await this.#call("undo");
    this.#isInForce = false;
  }

  async #call(word: "apply" | "undo"): Promise<void> {
    const child = spawn("sh", ["-c", `${this.#command} ${word}`], {
      stdio: ["ignore", "pipe", "pipe"],
      timeout: timeoutMs,
    });
    // Its standard output would be mixed with the verdicts.
    for (const output of [child.stdout, child.stderr])
      createInterface(output).on("line", (line) => process.stderr.write(`${redact(line)}\n`));
    const code = await new Promise((resolve) => child.on("error", resolve).on("exit", resolve));
    if (code !== 0)
      throw new OperationError(
        "fault",
        `'${this.#command} ${word}' ended with ${String(code)}`,
        "it must exit with code 0",
      );
  }
}
