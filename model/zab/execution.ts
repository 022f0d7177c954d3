import { disabled, servers as serverSet, type Now, type Server } from "../specification/index.ts";
import { guarantees } from "./properties.ts";
import type { Log, Transaction } from "./protocol/log.ts";
import { initialState, type Zab } from "./protocol/state.ts";
import type { Protocol, StepName, StepParameters } from "./protocol/steps.ts";
import { protocolOf } from "./variant.ts";
import { variants } from "./variants.ts";

/**
 * One run of the model without bounds, to compare an implementation with. Only the model's steps can change
 * its state.
 */
export class ZabExecution {
  readonly servers: readonly Server[];
  readonly firstCounter: number;
  readonly #protocol: Protocol;
  readonly #state: Zab;
  readonly #taken = new Map<StepName, number>();

  /** With a `variant`, a right implementation should differ from the model. That tests the comparison. */
  constructor(serverCount: number, variant?: string, firstCounter: number = 1) {
    const servers = serverSet(serverCount);
    this.servers = servers.members;
    this.firstCounter = firstCounter;
    const { rules, steps } = protocolOf(
      servers.members,
      variant === undefined ? undefined : variants[variant],
    );
    this.#protocol = { rules: { ...rules, firstCounter }, steps };
    this.#state = initialState(servers, new SharedLog([], 0));
  }

  get state(): Now<Zab> {
    return this.#state;
  }

  /** How often each step was taken. */
  get taken(): ReadonlyMap<StepName, number> {
    return this.#taken;
  }

  /** Takes a step if it is possible, and says whether it was. */
  take<Name extends StepName>(name: Name, ...parameters: StepParameters[Name]): boolean {
    const { steps, rules } = this.#protocol;
    if (steps[name](this.#state, rules, ...parameters) === disabled) return false;
    this.#taken.set(name, (this.#taken.get(name) ?? 0) + 1);
    return true;
  }

  /**
   * The name of an invariant that is false for this server now. It takes time in proportion to the length of
   * the logs.
   */
  brokenInvariant(server: Server): string | undefined {
    return guarantees.find(({ holds }) => holds(this.#state, server, this.firstCounter) === false)?.name;
  }
}

/**
 * A prefix of an array that other logs share, like a slice in Go. Appending copies the array only where two
 * logs diverge. Suppose the array is [a b], and this log is its prefix [a]:
 *
 *     concat([b])      shares [a b]
 *     concat([b, c])   extends the array to [a b c]; the other logs keep their lengths, and do not see c
 *     concat([x])      gets a new array [a x], because another log may still need b
 */
export class SharedLog implements Log {
  readonly length: number;
  readonly #shared: Transaction[];

  constructor(shared: Transaction[], length: number) {
    this.#shared = shared;
    this.length = length;
  }

  at(index: number): Transaction | undefined {
    const position = index < 0 ? this.length + index : index;
    return position < this.length ? this.#shared[position] : undefined;
  }

  slice(_: 0, end: number): Log {
    return new SharedLog(this.#shared, Math.min(end, this.length));
  }

  concat(transactions: readonly Transaction[]): Log {
    let shared = this.#shared;
    for (const [offset, transaction] of transactions.entries()) {
      const at = this.length + offset;
      const diverges = at < shared.length && shared[at] !== transaction;
      if (diverges) shared = shared.slice(0, at);
      shared[at] = transaction;
    }
    return new SharedLog(shared, this.length + transactions.length);
  }

  [Symbol.iterator](): Iterator<Transaction> {
    return this.#shared.slice(0, this.length).values();
  }
}
