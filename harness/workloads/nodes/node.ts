import type { Json } from "../../../model/index.ts";
import type { ProgramEvent } from "../../../model/recipes/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { ClientNetwork } from "./client-network.ts";
import type { ProcessHandle } from "./process-handle.ts";

/** The longest sleep within a pause. */
const sleepMsMax = 100;

/**
 * A *node* is a command of the user with its own relays to the servers, so that a fault can hit it alone. It
 * keeps its name and its network when its command is started again.
 */
export abstract class NamedNode {
  readonly network: ClientNetwork;
  readonly context: RunContext;
  /** The process of its events in the history. */
  readonly #process: string;
  isFrozen = false;
  /** How many faults of each kind are in force. */
  readonly #holds = { freeze: 0, silence: 0 };

  protected constructor(process: string, network: ClientNetwork, context: RunContext) {
    this.#process = process;
    this.network = network;
    this.context = context;
    network.onSession = (session) => this.recordEvent("session", session);
  }

  /** By which schedules name it. */
  abstract get name(): string;

  /** Undefined while its command does not run. */
  protected abstract get running(): Pick<ProcessHandle, "freeze" | "thaw"> | undefined;

  /** Kills it, as if its machine had died. It starts again, but not before `whileDown` has ended. */
  abstract restart(whileDown?: () => Promise<void>): Promise<void>;

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** True until `resume` ends a fault of its process or its network. */
  get hasActiveFault(): boolean {
    return this.isFrozen || this.network.hasActiveFault;
  }

  /** Stops its process until `resume`. */
  freeze(): void {
    this.running?.freeze();
    this.isFrozen = true;
    this.recordEvent("frozen");
  }

  /** Lets no byte pass until `resume`. Its connections stay open. */
  silence(): void {
    this.network.cut();
    this.recordEvent("cut");
  }

  /** Keeps a fault until `hold` has ended, and so has every fault of that kind that overlaps with it. */
  async suffer(kind: "freeze" | "silence", hold: () => Promise<void>): Promise<void> {
    this.#holds[kind]++;
    this[kind]();
    await hold();
    if (--this.#holds[kind] === 0) this[kind === "freeze" ? "thaw" : "mend"]();
  }

  /** Ends all faults of its process and its network. */
  resume(): void {
    this.mend();
    this.network.resume();
    this.thaw();
  }

  /** Ends `silence`. */
  mend(): void {
    if (!this.network.isCut) return;
    this.network.heal();
    this.recordEvent("mended");
  }

  /** Ends `freeze`. */
  thaw(): void {
    if (!this.isFrozen) return;
    this.isFrozen = false;
    this.recordEvent("awake");
    this.running?.thaw();
  }

  /** Sleeps, but wakes up when the run stops or `isOver` returns true. */
  async pause(ms: number, isOver: () => boolean = () => false): Promise<void> {
    const { context } = this;
    const untilNs = context.cluster.clock.now() + ms * 1e6;
    let leftMs = ms;
    while (leftMs > 0 && !context.stopping && !isOver()) {
      await context.sleep(Math.min(leftMs, sleepMsMax));
      leftMs = (untilNs - context.cluster.clock.now()) / 1e6;
    }
  }

  /** Adds an event about the node itself to the history, such as "killed". It is not an operation. */
  recordEvent(f: ProgramEvent, value: Json = null, error?: string): void {
    this.context.record({ process: this.#process, type: "info", f, value, ...(error && { error }) });
  }
}
