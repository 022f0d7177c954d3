import { type Event, isResponse } from "../../model/history/index.ts";
import type { ServerTraits } from "../../model/sequential/znodes/index.ts";
import type { ServerDisk } from "../../model/server-disk.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { asKind } from "../sentences/index.ts";
import { committedLog } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { findUnwrittenData, readEvents } from "../zookeeper/index.ts";
import { collectExchanges } from "./exchanges.ts";
import type { ForeignClients } from "./foreign-clients.ts";
import type { LogReplayResult, ResponseMismatch, Topic } from "./replay-tally.ts";
import { replay } from "./replay.ts";
import { checkRequestOrder, withGrowingXids } from "./request-order.ts";

export interface ResponsesInput {
  readonly events: readonly Event[];
  /** Present unless the history is that of our own clients. */
  readonly foreign?: ForeignClients | undefined;
  /** The disks of all servers. They must agree (`checkTransactionLogs`). */
  readonly disks: readonly ServerDisk[];
  /** One for each release in the ensemble. */
  readonly traits: readonly [ServerTraits, ...ServerTraits[]];
}

const descriptions: Readonly<Record<Topic, { meaning: string; held: string; unit: string }>> = {
  transactions: {
    meaning: "The leader logs for each request the transaction that the znode model prepares.",
    held: "the znode model prepares the same transactions",
    unit: "transactions",
  },
  responses: {
    meaning: "Every response equals that of the znode model at its zxid.",
    held: "the znode model gives the same responses",
    unit: "responses",
  },
  "watch-events": {
    meaning: "Between two responses, a connection gets exactly the watch events that the znode model sends.",
    held: "the znode model sends the same watch events",
    unit: "events",
  },
};

/**
 * Compares transactions, answers and watch events with the znode model, in the order of the servers' logs
 * (README.md). In an ensemble of several releases, something is wrong only if none of them does it. O(n log
 * n) for each release.
 */
export function checkResponses({ events, disks, traits, foreign }: ResponsesInput): readonly Verdict[] {
  const log = committedLog(disks);
  if (log === undefined || events.length === 0) return [verdictWithoutLog(events)];

  const exchanges = collectExchanges(events, { isForeign: foreign !== undefined });
  const [oldest, ...otherReleases] = traits;
  const result = withCommonMismatches(
    replay(log, exchanges, oldest, foreign),
    otherReleases.map((release) => replay(log, exchanges, release, foreign)),
  );

  if (foreign === undefined) {
    // Only the history of our own clients has every request, so only it can show that nobody wrote some data.
    const verdicts = topicVerdicts(withUnwrittenData(result, events));
    return [...verdicts, checkRequestOrder(log, exchanges, events, oldest.localSessions)];
  }
  if (foreign.isRelayed !== true) return topicVerdicts(result);

  // The exchanges of foreign clients lack the unanswered writes, and those are the ones that can be late.
  // A relay's history is therefore read again, by the rules for our own clients, which keep those writes.
  const sent = withGrowingXids(collectExchanges(events, { isForeign: false }));
  return [...topicVerdicts(result), checkRequestOrder(log, sent, events, oldest.localSessions)];
}

/** Keeps only the mismatches that the replays for all other releases have found, too. */
function withCommonMismatches(result: LogReplayResult, others: readonly LogReplayResult[]): LogReplayResult {
  const keyOf = ({ topic, key }: ResponseMismatch): string => `${topic} ${key}`;
  const keysOfOthers = others.map(({ mismatches }) => new Set(mismatches.map(keyOf)));
  const isCommon = (mismatch: ResponseMismatch): boolean =>
    keysOfOthers.every((keys) => keys.has(keyOf(mismatch)));
  return { ...result, mismatches: result.mismatches.filter(isCommon) };
}

/** A wrong read of data that nobody wrote gets a kind of its own. */
function withUnwrittenData(result: LogReplayResult, events: readonly Event[]): LogReplayResult {
  if (result.mismatches.length === 0) return result;
  const reads = findUnwrittenData(readEvents(events));
  const pathByResponse = new Map(reads.map(({ step, path }) => [step.completedAt, path]));

  const mismatches = result.mismatches.map((mismatch): ResponseMismatch => {
    // The key of a response is the index of its event.
    const path = mismatch.topic === "responses" ? pathByResponse.get(mismatch.key) : undefined;
    return path === undefined ? mismatch : { ...asKind("unwritten-data", mismatch), path };
  });
  return { ...result, mismatches };
}

function topicVerdicts({ mismatches, checked, skipped }: LogReplayResult): readonly Verdict[] {
  return (Object.keys(descriptions) as Topic[]).map((topic) => {
    const { meaning, held, unit } = descriptions[topic];
    const guarantee = new GuaranteeCheck(topic, meaning);
    guarantee.checked(checked[topic]);
    for (const [reason, count] of skipped[topic]) guarantee.notChecked(reason, count);
    for (const mismatch of mismatches) if (mismatch.topic === topic) guarantee.broken(mismatch);
    return guarantee.verdict(held, unit);
  });
}

function verdictWithoutLog(events: readonly Event[]): Verdict {
  return {
    name: "responses",
    meaning: descriptions.responses.meaning,
    verdict: "holds",
    vacuous: true,
    detail: "The disks do not have an unbroken log that begins at a snapshot.",
    findings: [],
    coverage: { examined: 0, skipped: events.filter(isResponse).length },
  };
}
