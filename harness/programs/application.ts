import { createWriteStream, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { ConnectionDecoder, Recording } from "../../clusters/index.ts";
import { OperationError, redact } from "../../model/index.ts";
import type { RunContext } from "../clients/run-context.ts";
import { type ProcessHandle, type LaunchOptions, launchProgram } from "./launch.ts";
import { ClientNetwork } from "./client-network.ts";
import { readWholeLines } from "./whole-lines.ts";

/** How long an application may take to get its first response. */
const startMs = 180_000;
/** A script may start its programs in the background, and exit. They get this time to connect. */
const backgroundStartMs = 10_000;
/** How long an application may take to exit after SIGTERM. */
const shutdownGraceMs = 10_000;
const pollMs = 50;

/** The process of the event that says how an application exited before the end of the run. */
export const applicationProcess = "application";

/** A command line, and the image in which it runs if it is not a process of this machine. */
export type ApplicationCommand = Pick<LaunchOptions, "command" | "image">;

/**
 * An unmodified application as the only client of a run. It reaches each server through a relay, which
 * records its traffic.
 */
export class Application {
  readonly #program: ApplicationCommand;
  readonly #context: RunContext;
  readonly #log: string;
  #network: ClientNetwork | undefined;
  #process: ProcessHandle | undefined;
  #hasResponses = false;
  /** Set only when its log is complete, so that an error can quote the last line. */
  #exitReason: string | undefined;
  #isStopped = false;

  constructor(program: ApplicationCommand, context: RunContext) {
    this.#program = program;
    this.#context = context;
    this.#log = join(dirname(context.recorder.path), "app.log");
  }

  async start(): Promise<void> {
    const context = this.#context;
    const recording = new Recording({
      record: (event) => {
        this.#hasResponses ||= event.zxid !== undefined;
        context.record(event);
      },
      processes: { first: 0, step: context.options.workers + 1 },
    });
    this.#network = await ClientNetwork.open(context.cluster.endpoints?.() ?? new Map(), (server) =>
      new ConnectionDecoder(recording, "the application", server).expectHandshake(),
    );
    const environment = { ZABCHECK_SERVERS: this.#network.addresses, ZABCHECK_FOLDER: dirname(this.#log) };
    const child = await launchProgram({ ...this.#program, environment, ports: this.#network.ports });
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
        this.#context.record({ process: applicationProcess, type: "info", f: "ended", value: reason });
      return reason;
    });
  }

  /** Resolves after its first response. Throws OperationError if it fails, or does not connect. */
  async begun(): Promise<void> {
    const context = this.#context;
    const isWaiting = (): boolean => !this.#hasResponses && !context.stopping;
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
    await this.#network?.close();
  }
}
