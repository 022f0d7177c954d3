import { dirname, join } from "node:path";
import type { Endpoint } from "../../../clusters/cluster-parts.ts";
import {
  type JsonObject,
  OperationError,
  type ServerName,
  cannotExecute,
  nameOfClient,
} from "../../../model/index.ts";
import type { Worker } from "../../clients/worker.ts";
import { ClientNetwork } from "../nodes/client-network.ts";
import type { LaunchOptions } from "../nodes/process-handle.ts";
import { OutputLog } from "../nodes/output-log.ts";
import type { ProgramResponse } from "./lines.ts";
import { ProgramProcess, type ProgramProcessOptions } from "./program.ts";

export interface ProgramClientOptions {
  /** The command line that starts the program. */
  readonly command: string;
  /** By default, it runs as a process of this machine. */
  readonly image?: string;
  /** The system that it is a client of, if zabcheck supplies the program, and the settings chosen for it. */
  readonly system?: { readonly name: string; readonly settings: Readonly<Record<string, string>> };
  /** The znode below which the program keeps everything. */
  readonly path: string;
  readonly endpoints: ReadonlyMap<ServerName, Endpoint>;
  /** How long a client holds an exclusive resource, or stays a candidate; 0 for a random time. */
  readonly keepMs: number;
  /** The options that decide how its responses are checked. The history has them. */
  readonly checked?: JsonObject | undefined;
  /** Present if it is the client of a user's node. */
  readonly node?: ServingNode;
  /** Tells the user something at once. */
  readonly note?: ((line: string) => void) | undefined;
}

export interface ServingNode extends Pick<LaunchOptions, "environment" | "network" | "mounts"> {
  readonly name: string;
  /** False while the nodes are starting. A copy's time to start does not run until then. */
  isReady(): boolean;
}

/** How long a program may take to connect for the first time. A JVM on a busy machine needs a while. */
const startMs = 60_000;
const pollMs = 20;
/**
 * How many copies in a row may exit during `start`, and are simply replaced. On a busy machine, a first
 * connection can time out.
 */
const badStartsMax = 2;

interface CopyListener {
  /** The copy says that it has gained or lost its role. */
  readonly onEvent: ProgramProcessOptions["onEvent"];
  /** The copy has ended by itself in this way. Without `exit`, it did not start, or broke its contract. */
  readonly onExit: (exit?: string) => void;
}

/**
 * Starts the *copies* of one client, the processes of the program under test, and notices if the program
 * breaks its contract (docs/programs.md).
 */
export class ProgramLauncher {
  readonly #worker: Worker;
  readonly #options: ProgramClientOptions;
  readonly #network: ClientNetwork;
  /** All copies share it, so that restarts stay within its limit. */
  readonly #transcript: OutputLog;
  #hasStarted = false;
  /** True until the latest copy has answered `start`. */
  #isStarting = false;
  /** How many copies have exited during `start`, since one has answered it. */
  #badStarts = 0;
  /** When the first start must have succeeded, in ns of the run. */
  #startDueNs: number | undefined;
  /** The latest response to `start`, until one has succeeded. */
  #refusal: ProgramResponse | undefined;
  /** The first breach of the contract. */
  #failure: OperationError | undefined;

  constructor(worker: Worker, options: ProgramClientOptions, network: ClientNetwork) {
    this.#worker = worker;
    this.#options = options;
    this.#network = network;
    const { context, number } = worker;
    const path = join(dirname(context.recorder.path), `${nameOfClient(number)}.txt`);
    this.#transcript = new OutputLog(path, () => context.now());
  }

  /** True once any copy has started. From then on, the exit of a copy is no longer an error. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  throwIfContractBroken(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  launch({ onEvent, onExit }: CopyListener): Promise<ProgramProcess> {
    const { command, image, node } = this.#options;
    const container =
      image === undefined
        ? {}
        : { image, ports: this.#network.ports, network: node?.network, mounts: node?.mounts };
    this.#isStarting = true;
    return ProgramProcess.start({
      command,
      ...container,
      environment: this.#environment(),
      transcript: this.#transcript,
      onEvent,
      onFailure: (error, exit) => {
        if (exit !== undefined && this.#isStarting && this.#mayStartAgain(error, exit)) return onExit();
        // `checkExits` judges an exit. The program is started again, as a supervisor would.
        if (exit === undefined || !this.#hasStarted) this.#failure ??= error;
        onExit(exit);
      },
    });
  }

  /** For a copy that has exited during `start`. A node may need long before it serves its clients. */
  #mayStartAgain(error: OperationError, exit: string): boolean {
    const { node, note } = this.#options;
    this.#badStarts++;
    if (node === undefined) return this.#badStarts <= badStartsMax;
    if (cannotExecute(exit)) return false;
    if (!this.#hasStarted && this.#badStarts === badStartsMax + 1)
      note?.(`waiting for ${node.name}: ${error.message}`);
    return this.#hasStarted || !this.#isOverdue;
  }

  /** All copies share one deadline, so that failed starts do not extend it. */
  get #isOverdue(): boolean {
    const nowNs = this.#worker.context.now();
    if (this.#options.node?.isReady() === false) return false;
    this.#startDueNs ??= nowNs + startMs * 1e6;
    return nowNs >= this.#startDueNs;
  }

  #environment(): Record<string, string> {
    const { context, number } = this.#worker;
    const { path, system, endpoints, node } = this.#options;
    const variables = {
      ...node?.environment,
      ZABCHECK_SERVERS: this.#network.addresses,
      ZABCHECK_PATH: path,
      ZABCHECK_CLIENT: nameOfClient(number),
      ZABCHECK_SESSION_MS: String(context.options.sessionTimeoutMs),
    };
    if (system === undefined) return variables;

    const addresses = [...endpoints.values()].map(({ host, address = host }) => address);
    return { ...variables, ZABCHECK_SYSTEM: JSON.stringify({ ...system, addresses }) };
  }

  /** Sends `start` to a new copy. Resolves to undefined if that dies first, or misses the deadline. */
  requestStart(program: ProgramProcess): Promise<ProgramResponse | undefined> {
    const request = program.request("start", undefined, () => {
      this.#isStarting = false;
      this.#badStarts = 0;
    });
    return this.#hasStarted ? request : this.#firstResponse(request);
  }

  /** A program that has never started within `startMs` does not keep its contract. */
  async #firstResponse(pending: Promise<ProgramResponse | undefined>): Promise<ProgramResponse | undefined> {
    let isSettled = false;
    const request = pending.finally(() => (isSettled = true));
    const { context } = this.#worker;
    do {
      await context.sleep(pollMs);
    } while (!this.#isOverdue && !isSettled);

    const response = isSettled ? await request : undefined;
    this.#refusal = response ?? this.#refusal;
    if (response?.ok === true) this.#hasStarted = true;
    else if (this.#isOverdue) {
      const what =
        this.#refusal === undefined ? "has not answered" : `answered ${JSON.stringify(this.#refusal)}`;
      this.#failure ??= new OperationError(
        "program",
        `'${this.#options.command}' ${what} after ${startMs / 1000} s, when it was sent {"id": 1, "op": "start"}`,
        this.#network.admission.firstRefusal ??
          `see docs/programs.md; all that it wrote is in ${this.#transcript.path}`,
      );
    }
    return response;
  }
}
