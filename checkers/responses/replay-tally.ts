import type { BrokenGuarantee } from "../guarantee-check.ts";

/** What the replay of a log compares with the model. */
export type Topic = "transactions" | "responses" | "watch-events";

/** Something that the model does differently. */
export type ResponseMismatch = BrokenGuarantee & {
  readonly topic: Topic;
  /** Equal for the same transaction or answer in every replay. */
  readonly key: number;
};

/** The differences that one replay has found, and how much it has compared. */
export interface LogReplayResult {
  readonly mismatches: readonly ResponseMismatch[];
  readonly checked: Readonly<Record<Topic, number>>;
  /** The number of cases that were left out, by reason. */
  readonly skipped: Readonly<Record<Topic, ReadonlyMap<string, number>>>;
}

/** Collects a `LogReplayResult`. */
export class ReplayTally implements LogReplayResult {
  readonly mismatches: ResponseMismatch[] = [];
  readonly checked: Record<Topic, number> = { transactions: 0, responses: 0, "watch-events": 0 };
  readonly skipped: Record<Topic, Map<string, number>> = {
    transactions: new Map(),
    responses: new Map(),
    "watch-events": new Map(),
  };

  skip(topic: Topic, reason: string, count: number = 1): void {
    const counts = this.skipped[topic];
    counts.set(reason, (counts.get(reason) ?? 0) + count);
  }
}
