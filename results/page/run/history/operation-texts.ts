import type { Event } from "../../../../model/history/index.ts";
import { isWaiting } from "../../../../model/recipes/index.ts";
import { brief, result } from "../../../text/event-text.ts";
import { visible } from "../../common/text.tsx";
import { lengthText } from "./scale.ts";
import type { History } from "./history.ts";
import { notCompleted } from "./operations.ts";

/** An operation as recorded in its file. A line that is not valid JSON is text. */
export interface EventPair {
  readonly invocation: Event | string;
  /** Undefined if there was no response. */
  readonly completion: Event | string | undefined;
}

/** Reads the events of these operations. */
export async function readPairs(
  history: History,
  operations: readonly number[],
): Promise<readonly EventPair[]> {
  const { invocation, completion } = history.operations;
  const positions = operations.flatMap((operation) => [invocation[operation]!, completion[operation]!]);
  const events = await history.eventsAt(positions.filter((position) => position !== notCompleted));
  let at = 0;
  return operations.map((operation) => ({
    invocation: events[at++]!,
    completion: completion[operation] === notCompleted ? undefined : events[at++],
  }));
}

/** "2.500100 s, took 1.2 ms". Without a clock, only where the operation begins. */
export function describeTiming({ operations, scale }: History, operation: number): string {
  const { start, end, completion } = operations;
  const begun = scale.timeText(start(operation), 1e3);
  if (completion[operation] === notCompleted) return `${begun}, never completed`;
  return scale.hasClock ? `${begun}, took ${lengthText(end(operation) - start(operation))}` : begun;
}

/** The greatest number of texts that are kept, and of those that are read at once. */
const cachedMax = 20_000;
const readMax = 400;
/** Long enough for one frame to request all of its texts. */
const batchMs = 60;
const charactersMax = 200;

/** Short texts of operations, which are read from the file on demand. */
export class OperationTexts {
  readonly #history: History;
  readonly #onChange: () => void;
  readonly #texts = new Map<number, string>();
  readonly #wanted = new Set<number>();
  #isReading = false;

  /** `changed` is called after more texts have arrived. */
  constructor(history: History, changed: () => void) {
    this.#history = history;
    this.#onChange = changed;
  }

  /**
   * "getData /a → 5, version 3". If that text has not been read yet, this orders it for the next batch, and
   * returns the stand-in "getData /a". The caller asks again once the text has arrived.
   */
  textOf(operation: number): string {
    const known = this.#texts.get(operation);
    if (known !== undefined) return known;
    if (this.#wanted.size < readMax) this.#wanted.add(operation);
    void this.#readBatch();
    const { operations, functions, keys } = this.#history;
    return visible(
      `${functions.at(operations.f(operation))} ${keys.at(operations.key(operation)).slice(0, charactersMax)}`,
    );
  }

  /** Reads the wanted texts. While a batch is under way, further ones wait for a later call of `textOf`. */
  async #readBatch(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    await new Promise((resolve) => setTimeout(resolve, batchMs));
    const wanted = [...this.#wanted];
    this.#wanted.clear();
    try {
      const pairs = await readPairs(this.#history, wanted);
      if (this.#texts.size > cachedMax) this.#texts.clear();
      wanted.forEach((operation, index) => this.#texts.set(operation, visible(textOf(pairs[index]!))));
      this.#onChange();
    } catch {
      // The stand-ins stay. Opening an operation shows why it cannot be read.
    }
    this.#isReading = false;
  }
}

/** "setData /a data=5 → version 3": the request and the response in short. */
function textOf({ invocation, completion }: EventPair): string {
  if (typeof invocation === "string") return invocation.slice(0, charactersMax);
  if (typeof invocation.process === "string" && isWaiting(invocation.f)) return `waits to ${invocation.f}`;
  const request = invocation.value === null ? invocation.f : `${invocation.f} ${brief(invocation.value)}`;
  if (completion === undefined) return `${request} → no response`;
  if (typeof completion === "string") return request;
  const { type, error, value } = completion;
  if (type === "ok") return `${request} → ${result(value)}`;
  return error === undefined ? `${request} → ${type}` : `${request} → ${type}: ${error}`;
}
