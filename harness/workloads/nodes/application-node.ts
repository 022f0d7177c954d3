import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type EventDraft, OperationError, applicationName, nodeProcess } from "../../../model/index.ts";
import { cannotExecute, succeeded } from "../../../model/history/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { ClientNetwork } from "./client-network.ts";
import { type NodeHost, type ProcessHandle, shutDown } from "./launch.ts";
import { NamedNode } from "./node.ts";
import { OutputLog } from "./output-log.ts";
import { SessionCount } from "./session-count.ts";
import { readWholeLines } from "./whole-lines.ts";

/** A node as the user gives it. It has a command, an image, or both. */
export interface NodeDefinition {
  readonly name: string;
  readonly command: string | undefined;
  readonly image: string | undefined;
}

/** How long a node may take to get its first response, and the probes to show a leader. */
export const startMs = 180_000;
/** A script may start its programs in the background, and exit. They get this time to connect. */
const backgroundStartMs = 10_000;
/** How long a node may take to exit after SIGTERM. */
const shutdownGraceMs = 10_000;
/** A daemon may keep the pipes open, so an exit waits only this long for the last output. */
const lastOutputMs = 200;

/** A node that does not know that it is tested: it only connects to `$ZABCHECK_SERVERS`. */
export class ApplicationNode extends NamedNode {
  readonly #definition: NodeDefinition;
  readonly #log: OutputLog;
  /** Set by `start`, which must be called first. */
  host!: NodeHost;
  /** Called before its processes are killed. */
  onKill: (() => void) | undefined;
  /** All sessions that it has had. */
  readonly sessions: Set<string> = new Set();
  readonly sessionCount: SessionCount = new SessionCount();
  #handle: ProcessHandle | undefined;
  /** Resolves when the exit of the current command is recorded. */
  #watching: Promise<void> | undefined;
  /** How its current command has exited by itself. */
  #exit: string | undefined;
  #hasEnded = false;
  #isStopping = false;
  #hasResponses = false;
  #hasClosedSession = false;
  #connectedNs = -Infinity;
  #disconnectedNs = -Infinity;

  constructor(definition: NodeDefinition, network: ClientNetwork, context: RunContext, folder: string) {
    const { name } = definition;
    super(nodeProcess(name), network, context);
    this.#definition = definition;
    // Scripts read the log of --app, which therefore has no times.
    const now = name === applicationName ? undefined : () => context.now();
    this.#log = new OutputLog(join(folder, `${name}.log`), now);
  }

  get name(): string {
    return this.#definition.name;
  }

  protected get running(): ProcessHandle | undefined {
    return this.#handle;
  }

  get hasFailed(): boolean {
    return this.#exit !== undefined && this.#exit !== succeeded;
  }

  /** Takes an event of its traffic. */
  observe(event: EventDraft): void {
    const { f, type, zxid, session } = event;
    this.sessionCount.observe(event, this.context.now(), this.context.tally.firstFaultNs);
    this.#hasResponses ||= zxid !== undefined;
    if (f === "closeSession" && type === "invoke") this.#hasClosedSession = true;
    if (f === "disconnect") this.#disconnectedNs = this.context.now();
    if (f !== "connect") return;
    this.#hasClosedSession = false;
    this.#connectedNs = this.context.now();
    if (session !== undefined) this.sessions.add(session);
  }

  /** True if it has lost a connection since this time, and not by closing its session. */
  hasLostConnection(sinceNs: number): boolean {
    return this.#disconnectedNs >= sinceNs;
  }

  /** True if it is connected, or has been since this time. */
  isBack(sinceNs: number): boolean {
    return this.network.isConnected || this.#connectedNs >= sinceNs || this.#isDone;
  }

  /** True if it has fewer sessions than before a fault, and has not had them all since this time. */
  lacksSession(sinceNs: number): boolean {
    return !this.sessionCount.isComplete(sinceNs) && !this.#isDone && !this.hasFailed;
  }

  /** `--app` may be a script that has done its work. */
  get #isDone(): boolean {
    return this.name === applicationName && (this.#hasEnded || this.#hasClosedSession);
  }

  /** Throws OperationError if the shell cannot run its command. */
  requireExecutable(): void {
    if (cannotExecute(this.#exit)) throw this.#startError();
  }

  async start(host: NodeHost): Promise<void> {
    this.host = host;
    const handle = await host.start();
    this.#handle = handle;
    this.#exit = undefined;
    this.#hasEnded = false;
    for (const output of [handle.stdout, handle.stderr])
      readWholeLines(output, (lines) => this.#log.append(lines));
    this.#watching = this.#watch(handle);
  }

  async #watch(handle: ProcessHandle): Promise<void> {
    const how = await handle.exited;
    // We have killed it.
    if (this.#handle !== handle) return;
    const event = this.#isStopping ? "stopped" : "ended";
    await Promise.race([handle.ended, delay(lastOutputMs)]);
    this.#exit = how;
    this.recordEvent(event, how, how === succeeded ? undefined : this.#log.lastLines.at(-1));
    void handle.ended.then(() => (this.#hasEnded ||= this.#handle === handle));
  }

  /** Resolves after its first response. Throws OperationError if it fails, or does not connect. */
  async begun(isUnrecorded: () => boolean): Promise<void> {
    const hasBegun = (): boolean => this.#hasResponses || isUnrecorded() || this.context.stopping;
    await this.pause(startMs, () => hasBegun() || this.hasFailed || this.#hasEnded);
    if (this.#hasEnded && !this.hasFailed) await this.pause(backgroundStartMs, hasBegun);
    if (!hasBegun()) throw this.#startError();
  }

  #startError(): OperationError {
    const { name, command, image } = this.#definition;
    const last = this.#log.lastLines.at(-1);
    const who = name === applicationName ? `'${command ?? image}'` : `the node ${name}`;
    const what =
      this.#exit === undefined
        ? `got no response in ${startMs / 1000} s`
        : `ended with ${this.#exit} before it got a response`;
    return new OperationError(
      "program",
      `${who} ${what}${last === undefined ? "" : `; it last wrote ${JSON.stringify(last)}`}`,
      `${this.network.admission.firstRefusal ?? "let it connect to $ZABCHECK_SERVERS"}; all that it wrote is in ${this.#log.path}`,
    );
  }

  async restart(whileDown?: () => Promise<void>): Promise<void> {
    const handle = this.#handle;
    if (handle === undefined) return;
    this.#handle = undefined;
    this.isFrozen = false;
    this.#hasClosedSession = false;
    this.onKill?.();
    this.recordEvent("killed");
    await handle.kill();
    await whileDown?.();
    if (!this.#isStopping) await this.start(this.host);
  }

  /** Sends SIGTERM, so that it can close its sessions and give its own verdict, and then kills the rest. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    const handle = this.#handle;
    if (handle === undefined) return;
    const kill = (): Promise<void> => {
      this.#handle = undefined;
      return handle.kill();
    };
    await shutDown({ ...handle, kill }, () => handle.terminate(), shutdownGraceMs);
    await this.#watching;
  }
}
