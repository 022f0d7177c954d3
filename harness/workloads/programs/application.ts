import { createWriteStream, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { OperationError, redact, applicationProcess } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { type ProcessHandle, type LaunchOptions, launchProgram } from "./launch.ts";
import type { ApplicationRelay } from "./application-relay.ts";
import { readWholeLines } from "./whole-lines.ts";

/** How long an application may take to get its first response. */
const startMs = 180_000;
/** A script may start its programs in the background, and exit. They get this time to connect. */
const backgroundStartMs = 10_000;
/** How long an application may take to exit after SIGTERM. */
const shutdownGraceMs = 10_000;
const pollMs = 50;

/** A command line, and the image in which it runs if it is not a process of this machine. */
export type ApplicationCommand = Pick<LaunchOptions, "command" | "image">;

/** The processes of an unmodified application that a run starts. They reach the servers through a relay. */
export class Application {
  readonly #program: ApplicationCommand;
  readonly #context: RunContext;
  readonly #log: string;
  readonly #relay: ApplicationRelay;
  #process: ProcessHandle | undefined;
  /** Set only when its log is complete, so that an error can quote the last line. */
  #exitReason: string | undefined;
  #isStopped = false;

  constructor(program: ApplicationCommand, relay: ApplicationRelay, context: RunContext) {
    this.#relay = relay;
    this.#program = program;
    this.#context = context;
    this.#log = join(dirname(context.recorder.path), "app.log");
  }

  async start(): Promise<void> {
    const environment = { ZABCHECK_SERVERS: this.#relay.addresses, ZABCHECK_FOLDER: dirname(this.#log) };
    const child = await launchProgram({ ...this.#program, environment, ports: this.#relay.ports });
    this.#process = child;
    this.#recordOutputAndExit(child);
  }

  /** Writes the output to the log. An exit before `stop` also becomes an event of the history. */
  #recordOutputAndExit(child: ProcessHandle): void {
    const log = createWriteStream(this.#log).on("error", () => undefined);
    for (const output of [child.stdout, child.stderr])
      readWholeLines(output, (lines) => log.write(redact(lines)));
    void child.ended.then((reason) => {
      log.end(() => (this.#exitReason = reason));
      if (!this.#isStopped)
        this.#relay.record({ process: applicationProcess, type: "info", f: "ended", value: reason });
      return reason;
    });
  }

  /** Resolves after its first response. Throws OperationError if it fails, or does not connect. */
  async begun(): Promise<void> {
    const context = this.#context;
    const isWaiting = (): boolean => !this.#relay.hasResponses && !context.stopping;
    const hasExited = (): boolean => this.#exitReason !== undefined;

    for (let runningMs = 0; isWaiting() && !hasExited(); runningMs += pollMs) {
      if (runningMs > startMs) throw this.#startError();
      await context.sleep(pollMs);
    }
    // If we are still waiting here, the command has exited.
    for (let sinceExitMs = 0; isWaiting(); sinceExitMs += pollMs) {
      const hasFailed = this.#exitReason !== "exit code 0";
      if (hasFailed || sinceExitMs > backgroundStartMs) throw this.#startError();
      await context.sleep(pollMs);
    }
  }

  #startError(): OperationError {
    const last = readFileSync(this.#log, "utf8").trim().split("\n").at(-1)!.slice(0, 200);
    const what =
      this.#exitReason === undefined
        ? `got no response in ${startMs / 1000} s`
        : `ended with ${this.#exitReason} before it got a response`;
    return new OperationError(
      "program",
      `'${this.#program.command}' ${what}${last === "" ? "" : `; it last wrote ${JSON.stringify(last)}`}`,
      `let it connect to $ZABCHECK_SERVERS; all that it wrote is in ${this.#log}`,
    );
  }

  /**
   * Sends SIGTERM, so that the application can close its sessions, and then kills its remaining processes.
   * Idempotent.
   */
  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#process?.terminate();
    await Promise.race([this.#process?.ended, delay(shutdownGraceMs, undefined, { ref: false })]);
    this.#process?.kill();
  }
}
