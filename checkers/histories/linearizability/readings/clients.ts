/*
 * After a timeout, a client often continues as a new process, which still has the client's locks. A history does not
 * say which process continues which, but their numbers usually show it.
 */
import { type Event, type EventTable, bystanders } from "../../../../model/index.ts";
import type { Succession } from "./reading.ts";

type Process = Event["process"];

/** The positions of a process's first and last events. It has *ended* if its last call has no response. */
interface Life {
  readonly process: Process;
  readonly first: number;
  last: number;
  hasEnded: boolean;
}

/** For each process that continues another: that one. */
type Predecessors = ReadonlyMap<Process, Life>;

/** This many numbers do not follow a rule by chance. */
const successorsToProveRule = 3;

/** This bounds the search for a rule. */
const clientsMax = 1000;

export class Clients {
  /** In the order of their first events. */
  readonly #lives = new Map<Process, Life>();
  /** In the order of their ends. */
  readonly #ended: readonly Life[];
  readonly #lastBeginning: number;
  /** Empty unless each process has a number of its own. */
  readonly #byNumber: ReadonlyMap<number, Life>;
  /** Its keys, ascending. */
  readonly #numbers: readonly number[];

  constructor(events: EventTable) {
    for (let position = 0; position < events.length; position++) {
      const [process, type] = [events.processAt(position), events.typeAt(position)];
      if (type === "invoke" && !this.#lives.has(process) && !bystanders.has(process))
        this.#lives.set(process, { process, first: position, last: position, hasEnded: false });
      const life = this.#lives.get(process);
      if (life === undefined) continue;
      life.last = position;
      life.hasEnded = type === "info" || type === "invoke";
    }
    const lives = [...this.#lives.values()];
    this.#ended = lives.filter(({ hasEnded }) => hasEnded).toSorted((a, b) => a.last - b.last);
    this.#lastBeginning = lives.at(-1)?.first ?? -1;
    const byNumber = new Map(lives.map((life) => [numberOf(life.process), life]));
    this.#byNumber = byNumber.size === lives.length && !byNumber.has(Number.NaN) ? byNumber : new Map();
    this.#numbers = [...this.#byNumber.keys()].sort((a, b) => a - b);
  }

  /** True if the second began after the first had ended. */
  mayContinue(earlier: Process, later: Process): boolean {
    const { hasEnded, last } = this.#lives.get(earlier)!;
    return hasEnded && last < this.#lives.get(later)!.first;
  }

  /** True if it has ended, and some process began afterwards. */
  mayBeContinued(process: Process): boolean {
    const { hasEnded, last } = this.#lives.get(process)!;
    return hasEnded && last < this.#lastBeginning;
  }

  /** The rules that fit, and give different clients. Empty if nobody can have continued. */
  get successions(): readonly Succession[] {
    if (!this.#ended.some(({ process }) => this.mayBeContinued(process))) return [];
    const byNumber = (["by stride", "by count"] as const).filter((rule) => this.#predecessors(rule).size > 0);
    const rules: readonly Succession[] = byNumber.length > 0 ? byNumber : ["by arrival"];
    const textOf = (rule: Succession): string =>
      JSON.stringify(
        [...this.#predecessors(rule)].map(([later, { process }]) => [later, process]).toSorted(),
      );
    const distinct = rules.filter((rule, at) => at === 0 || textOf(rule) !== textOf(rules[0]!));
    const isProven = byNumber.some((rule) => this.#predecessors(rule).size >= successorsToProveRule);
    return isProven ? distinct : [...distinct, "unknown"];
  }

  /** True for a rule that can only excuse a violation. Counting leaves no gaps in the numbers, but often fits by chance. */
  isFallback(rule: Succession): boolean {
    if (rule !== "by count") return rule === "unknown";
    const hasGaps = this.#numbers.at(-1)! - this.#numbers[0]! >= this.#numbers.length;
    return hasGaps && this.#byStride().size > 0;
  }

  /** For each process: the first one of its client. */
  clientsBy(rule: Succession | undefined): ReadonlyMap<Process, Process> {
    const predecessors = this.#predecessors(rule);
    const clients = new Map<Process, Process>();
    for (const process of this.#lives.keys()) {
      const predecessor = predecessors.get(process);
      clients.set(process, predecessor === undefined ? process : clients.get(predecessor.process)!);
    }
    return clients;
  }

  #predecessors(rule: Succession | undefined): Predecessors {
    if (rule === "by arrival") return this.#byArrival();
    if (rule === "by stride") return this.#byStride();
    return rule === "by count" ? this.#byCount() : new Map();
  }

  /** Jepsen adds the number of clients. The first successor continues one of the clients below it. */
  #byStride(): Predecessors {
    for (const [at, first] of this.#numbers.slice(0, clientsMax).entries())
      for (const client of this.#numbers.slice(0, at)) {
        const found = this.#fitting(at, (number) => this.#byNumber.get(number - (first - client)));
        if (found !== undefined) return found;
      }
    return new Map();
  }

  /** Other tools take the next free number at each timeout. */
  #byCount(): Predecessors {
    for (const [at, lastClient] of this.#numbers
      .slice(0, Math.min(clientsMax, this.#numbers.length - 1))
      .entries()) {
      const found = this.#fitting(at + 1, (number) => this.#ended[number - lastClient - 1]);
      if (found !== undefined) return found;
    }
    return new Map();
  }

  /** Undefined unless the rule gives a predecessor to each of the numbers from this place on. */
  #fitting(from: number, predecessorOf: (number: number) => Life | undefined): Predecessors | undefined {
    const predecessors = new Map<Process, Life>();
    for (let at = from; at < this.#numbers.length; at++) {
      const { process } = this.#byNumber.get(this.#numbers[at]!)!;
      const predecessor = predecessorOf(this.#numbers[at]!);
      if (predecessor === undefined || !this.mayContinue(predecessor.process, process)) return undefined;
      predecessors.set(process, predecessor);
    }
    return predecessors;
  }

  /** Each new process continues the one that has waited longest, but none takes a lower number. */
  #byArrival(): Predecessors {
    const predecessors = new Map<Process, Life>();
    for (const { process } of this.#lives.values()) {
      const waiting = this.#ended[predecessors.size];
      if (waiting === undefined || numberOf(process) < numberOf(waiting.process)) continue;
      if (this.mayContinue(waiting.process, process)) predecessors.set(process, waiting);
    }
    return predecessors;
  }
}

/** 7 for 7 and for "worker-7"; NaN if it has none. */
function numberOf(process: Process): number {
  return Number(/\d+$/.exec(String(process))?.[0]);
}
