import type { Outcome } from "../verdict.ts";
import {
  canonical,
  eventsOf,
  vacuous,
  type Event,
  type HistoryPromise,
  type Invariant,
  type Judgement,
  type Model,
  type RecordedHistory,
  type Value,
} from "../../model/index.ts";
import { judgeOf, type Judge } from "./judges.ts";

/** The results for one promise over the histories that an exploration saw. */
export interface PromiseTally {
  readonly promise: HistoryPromise;
  /** The number of distinct histories judged, and how many of them exercised the promise. */
  readonly judged: number;
  readonly exercised: number;
  readonly violated: number;
  readonly unknown: number;
  /** The number in which the known anomaly was seen. */
  readonly anomalous: number;
}

/** A judge's verdict on a history, in one word. */
export type Saying = Outcome | "vacuous" | "anomaly";

/** Judges each history once as it arrives, and counts the results. */
export class Tally {
  readonly promise: HistoryPromise;
  readonly #judge: Judge;
  readonly #counts: { [saying in Saying]: number } = {
    holds: 0,
    vacuous: 0,
    violated: 0,
    "known-defect": 0,
    unknown: 0,
    anomaly: 0,
  };

  constructor(promise: HistoryPromise) {
    this.promise = promise;
    this.#judge = judgeOf(promise);
  }

  add(events: readonly Event[]): void {
    this.#counts[this.say(events)]++;
  }

  say(events: readonly Event[]): Saying {
    const { verdict, vacuous: isVacuous, counts } = this.#judge(events);
    if (verdict !== "holds") return verdict;
    const { anomaly } = this.promise;
    if (anomaly !== undefined && (counts?.[anomaly] ?? 0) > 0) return "anomaly";
    return isVacuous === true ? "vacuous" : "holds";
  }

  get result(): PromiseTally {
    const { holds, vacuous: unexercised, violated, unknown, anomaly } = this.#counts;
    const exercised = holds + violated + anomaly;
    return {
      promise: this.promise,
      judged: exercised + unexercised + unknown,
      exercised,
      violated,
      unknown,
      anomalous: anomaly,
    };
  }
}

/**
 * Only a history that ends with a completion is worth judging. An operation that was only invoked need not have happened, so
 * it cannot cause a new violation.
 */
function isWorthJudging(history: RecordedHistory): boolean {
  const last = history.at(-1);
  return last !== undefined && !last.some(({ type }) => type === "invoke");
}

/** An observer of states that passes each history to `see` once. */
export function observer(
  model: Model<unknown>,
  see: (events: readonly Event[]) => void,
): (now: unknown) => void {
  const seen = new Set<string>();
  return (now) => {
    const recorded = recordedIn(model, now);
    if (!isWorthJudging(recorded)) return;
    const key = canonical(recorded as Value);
    if (!seen.has(key)) see(eventsOf(recorded));
    seen.add(key);
  };
}

/** A model with its promises among its invariants, so that code that knows nothing of histories can check them. */
export function withPromises(model: Model<unknown>): Model<unknown> {
  const promises = (model.history?.promises ?? []).map((promise) => {
    const tally = new Tally(promise);
    return historyInvariant(model, promise.name, (recorded) => {
      const saying = tally.say(eventsOf(recorded));
      return saying === "vacuous" ? vacuous : saying !== "violated";
    });
  });
  return { ...model, invariants: [...(model.invariants ?? []), ...promises] };
}

/** A model whose only invariant fails when a promise's judge gives this result for a history. */
export function sought(model: Model<unknown>, tally: Tally, saying: Saying): Model<unknown> {
  const { name } = tally.promise;
  const look = historyInvariant(model, name, (recorded) => tally.say(eventsOf(recorded)) !== saying);
  const { history: _, ...rest } = model;
  return { ...rest, invariants: [look], stepProperties: [], recoverable: [], temporalProperties: [] };
}

/** The history that a state has recorded. */
export function recordedIn({ history }: Model<unknown>, state: unknown): RecordedHistory {
  const variables = state as { readonly [variable: string]: RecordedHistory };
  return variables[history?.variable ?? ""] ?? [];
}

function historyInvariant(
  model: Model<unknown>,
  name: string,
  judge: (recorded: RecordedHistory) => Judgement,
): Invariant<unknown> {
  return {
    name,
    parameters: [[]],
    holds: (now) => {
      const recorded = recordedIn(model, now);
      return isWorthJudging(recorded) ? judge(recorded) : vacuous;
    },
  };
}
