import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  type EventDraft,
  OperationError,
  applicationName,
  messageOf,
  nodeProcess,
} from "../../../model/index.ts";
import { cannotExecute, succeeded } from "../../../model/history/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { ClientNetwork } from "./client-network.ts";
import { type NodeHost, shutDown } from "./launch.ts";
import type { ProcessHandle } from "./process-handle.ts";
import { NamedNode } from "./node.ts";
import type { NodeDefinition } from "./node-definition.ts";
import { OutputLog } from "./output-log.ts";
import { RoleSessions } from "./role-sessions.ts";
import { SessionCount } from "./session-count.ts";
import { readWholeLines } from "../../../clusters/index.ts";

/** How long a node may take to get its first response, and the probes to show a leader. */
export const startMs = 180_000;
/** A script may start its programs in the background, and exit. They get this time to connect. */
const backgroundStartMs = 10_000;
/** How long a node may take to exit after SIGTERM. */
const shutdownGraceMs = 10_000;
/** A daemon may keep the pipes open, so an exit waits only this long for the last output. */
const lastOutputMs = 200;
/** Before a service with a restart policy starts again. */
const restartPauseMs = 1000;

/** A node that does not know that it is tested: it only connects to `$ZABCHECK_SERVERS`. */
export class ApplicationNode extends NamedNode {
  readonly definition: NodeDefinition;
  readonly #log: OutputLog;
  /** Must be set before `start`. */
  host!: NodeHost;
  /** Called before its processes are killed. */
  onKill: (() => void) | undefined;
  /** All sessions that it has had. */
  readonly sessions: Set<string> = new Set();
  readonly sessionCount: SessionCount = new SessionCount();
  readonly #roleSessions = new RoleSessions();
  #handle: ProcessHandle | undefined;
  /** Resolves when the exit of the current command is recorded. */
  #watching: Promise<void> | undefined;
  /** How its current command has exited by itself. */
  #exit: string | undefined;
  #hasEnded = false;
  /** True for a service that has done its work before the first fault, such as one that creates a table. */
  isFinished = false;
  #isStopping = false;
  hasResponses = false;
  #hasClosedSession = false;
  #connectedNs = -Infinity;
  #disconnectedNs = -Infinity;

  constructor(definition: NodeDefinition, network: ClientNetwork, context: RunContext, folder: string) {
    const { name } = definition;
    super(nodeProcess(name), network, context);
    this.definition = definition;
    // Scripts read the log of --app, which therefore has no times.
    const now = name === applicationName ? undefined : () => context.now();
    this.#log = new OutputLog(join(folder, `${name}.log`), now);
  }

  get name(): string {
    return this.definition.name;
  }

  protected get running(): ProcessHandle | undefined {
    return this.#handle;
  }

  get hasFailed(): boolean {
    return this.#exit !== undefined && this.#exit !== succeeded;
  }

  /** The timeout of the session with which it holds a role, or would. 0 if it has no session. */
  sessionMsOf(role: string): number {
    return this.#roleSessions.timeoutMsOf(role, this.network.sessions);
  }

  /** Takes an event of its traffic. */
  observe(event: EventDraft): void {
    const { f, type, zxid, session } = event;
    this.sessionCount.observe(event, this.context.now(), this.context.tally.firstFaultNs);
    this.#roleSessions.observe(event);
    this.hasResponses ||= zxid !== undefined;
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
    return this.isFinished || (this.name === applicationName && (this.#hasEnded || this.#hasClosedSession));
  }

  /** Throws OperationError if the shell cannot run its command. */
  requireExecutable(): void {
    if (cannotExecute(this.#exit)) throw this.startError();
  }

  async start(): Promise<void> {
    const handle = await this.host.start();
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
    const { restarts = "never" } = this.definition.service ?? {};
    const isSupervised = restarts === "always" || (restarts === "on-failure" && how !== succeeded);
    if (isSupervised && event === "ended") return this.#startAgain(handle, how);
    this.#exit = how;
    this.isFinished =
      this.definition.service !== undefined &&
      how === succeeded &&
      this.context.tally.firstFaultNs === Infinity;
    this.recordEvent(event, how, how === succeeded ? undefined : this.#log.lastLines.at(-1));
    void handle.ended.then(() => (this.#hasEnded ||= this.#handle === handle));
  }

  /** Follows the restart policy of a service. */
  async #startAgain(old: ProcessHandle, how: string): Promise<void> {
    this.onKill?.();
    this.recordEvent("restarted", how, this.#log.lastLines.at(-1));
    await delay(restartPauseMs);
    if (this.#handle !== old || this.#isStopping) return;
    await this.start().catch((error: unknown) => {
      this.#exit = messageOf(error);
      this.recordEvent("ended", this.#exit);
    });
  }

  /** Resolves after its first response. Throws OperationError if it fails, or does not connect. */
  async begun(isUnrecorded: () => boolean): Promise<void> {
    const hasBegun = (): boolean => this.hasResponses || isUnrecorded() || this.context.stopping;
    await this.pause(startMs, () => hasBegun() || this.hasFailed || this.#hasEnded);
    if (this.#hasEnded && !this.hasFailed) await this.pause(backgroundStartMs, hasBegun);
    if (!hasBegun()) throw this.startError();
  }

  /** "n1 last logged the error "..."", and where to read on. Undefined if it has logged none. */
  get complaint(): { readonly text: string; readonly hint: string } | undefined {
    const { lastError, path } = this.#log;
    if (lastError === undefined) return undefined;
    return {
      text: `${this.name} last logged the error ${JSON.stringify(lastError)}`,
      hint: `all that it wrote is in ${path}`,
    };
  }

  /** For a node that has not got to this point of its start. */
  startError(
    goal: string = "got a response",
    advice: string = "let it connect to $ZABCHECK_SERVERS",
  ): OperationError {
    const { name, command, image } = this.definition;
    const { lastLines, lastError, path } = this.#log;
    const last = lastError ?? lastLines.at(-1);
    const who = name === applicationName ? `'${command ?? image}'` : `the node ${name}`;
    const what =
      this.#exit === undefined
        ? `has not ${goal} in ${startMs / 1000} s`
        : `ended with ${this.#exit} before it ${goal}`;
    const verb = last === lastLines.at(-1) ? "wrote" : "logged the error";
    return new OperationError(
      "program",
      `${who} ${what}${last === undefined ? "" : `; it last ${verb} ${JSON.stringify(last)}`}`,
      `${this.network.admission.firstRefusal ?? advice}; all that it wrote is in ${path}`,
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
    if (!this.#isStopping) await this.start();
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
    // A service may ignore SIGTERM, or answer it with any exit code.
    const graceMs = this.definition.service === undefined ? shutdownGraceMs : 0;
    await shutDown({ ...handle, kill }, () => graceMs > 0 && handle.terminate(), graceMs);
    await this.#watching;
  }
}
