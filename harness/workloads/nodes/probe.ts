import { OperationError, redact } from "../../../model/index.ts";
import { cannotExecute, hasCrashed, succeeded } from "../../../model/history/index.ts";
import type { ApplicationNode } from "./application-node.ts";
import { runBeside } from "./command.ts";
import type { Environment } from "./launch.ts";
import { lastLinesOf } from "./output-log.ts";

const pauseMs = 100;
/** A probe that takes longer has shown nothing. */
const limitMs = 10_000;

/**
 * Asks one node again and again whether it leads, and records the answers as claims. An answer was true at
 * some moment of its probe. So a claim lasts from the end of the first probe to the beginning of the last.
 */
export class Probe {
  readonly node: ApplicationNode;
  readonly #command: string;
  readonly #environment: Environment;
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;
  #hasAnswered = false;
  /** When the last probe began, while the node leads. */
  #lastSeenNs: number | undefined;
  #last: { readonly how: string | undefined; readonly lines: readonly string[] } | undefined;

  constructor(node: ApplicationNode, command: string, environment: Environment) {
    this.node = node;
    this.#command = command;
    this.#environment = environment;
    node.onKill = () => this.#withdraw();
  }

  get leads(): boolean {
    return this.#lastSeenNs !== undefined;
  }

  /** True if a probe that began at this time or later has shown that it leads, and none has denied it. */
  leadsSince(sinceNs: number): boolean {
    return this.#lastSeenNs !== undefined && this.#lastSeenNs >= sinceNs;
  }

  /** True once a probe has said yes or no. */
  get hasAnswered(): boolean {
    return this.#hasAnswered;
  }

  /** "ended with exit code 127", for the last probe. */
  get ending(): string {
    const { how = `no exit within ${limitMs / 1000} s`, lines = [] } = this.#last ?? {};
    return `ended with ${how}${lines.length === 0 ? "" : `, and last wrote ${JSON.stringify(lines.at(-1))}`}`;
  }

  /** True if the shell cannot run the command. */
  get isBroken(): boolean {
    return cannotExecute(this.#last?.how);
  }

  /** Rejects only for a bug. */
  start(): Promise<void> {
    return (this.#running = this.#run());
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  /** For a run whose probes show no leader. */
  error(problem: string): OperationError {
    return new OperationError(
      "program",
      `${problem}: the probe of ${this.node.name} ${this.ending}`,
      "let --probe exit with 0 if the node $ZABCHECK_NODE leads, and with 1 otherwise",
    );
  }

  async #run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      if (this.node.isRunning) await this.#ask();
      await this.node.context.sleep(pauseMs);
    }
    this.#withdraw();
  }

  async #ask(): Promise<void> {
    const askedNs = this.node.context.now();
    let lines: readonly string[] = [];
    const how = await runBeside(this.node.host, {
      command: this.#command,
      environment: this.#environment,
      limitMs,
      signal: this.#stop.signal,
      onLines: (text) => (lines = lastLinesOf([...lines, ...redact(text).split("\n")])),
    });
    this.#last = { how, lines };
    this.#hasAnswered ||= how !== undefined && !this.isBroken && !hasCrashed(how);
    if (how !== succeeded || !this.node.isRunning) return this.#withdraw();
    if (!this.leads) this.node.recordEvent("believes");
    this.#lastSeenNs = askedNs;
  }

  #withdraw(): void {
    if (this.#lastSeenNs === undefined) return;
    this.node.recordEvent("believes-no-more", { lastSeenNs: this.#lastSeenNs });
    this.#lastSeenNs = undefined;
  }
}
