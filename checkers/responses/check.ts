import { type Event, isResponse } from "../../model/history/index.ts";
import type { ServerTraits } from "../../model/sequential/znodes/index.ts";
import type { ServerDisk } from "../../model/server-disk.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { asKind } from "../sentences/index.ts";
import { committedLog } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { findUnwrittenData, readEvents } from "../zookeeper/index.ts";
import { exchangesOf } from "./exchanges.ts";
import type { ForeignClients } from "./foreign-clients.ts";
import { type Mismatch, type ResponseCheckName, replay } from "./replay.ts";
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

const meanings: {
  readonly [subject in ResponseCheckName]: readonly [meaning: string, held: string, unit: string];
} = {
  transactions: [
    "The leader logs for each request the transaction that the znode model prepares.",
    "the znode model prepares the same transactions",
    "transactions",
  ],
  responses: [
    "Every response equals that of the znode model at its zxid.",
    "the znode model gives the same responses",
    "responses",
  ],
  "watch-events": [
    "Between two responses, a connection gets exactly the watch events that the znode model sends.",
    "the znode model sends the same watch events",
    "events",
  ],
};

/**
 * Compares transactions, answers and watch events with the znode model, in the order of the servers' logs (README.md). In an
 * ensemble of several releases, something is wrong only if none of them does it. O(n log n) for each release.
 */
export function checkResponses({ events, disks, traits, foreign }: ResponsesInput): readonly Verdict[] {
  const log = committedLog(disks);
  if (log === undefined || events.length === 0) {
    const detail = "The disks do not have an unbroken log that begins at a snapshot.";
    const coverage = { examined: 0, skipped: events.filter(isResponse).length };
    return [
      {
        name: "responses",
        meaning: meanings.responses[0],
        verdict: "holds",
        vacuous: true,
        detail,
        findings: [],
        coverage,
      },
    ];
  }
  const exchanges = exchangesOf(events, foreign !== undefined);
  const [oldest, ...others] = traits;
  const { mismatches, checked, skipped } = replay(log, exchanges, oldest, foreign);
  const keyOf = ({ subject, key }: Mismatch): string => `${subject} ${key}`;
  const elsewhere = others.map(
    (each) =>
      new Set(
        replay(
          committedLog(disks)!,
          exchangesOf(events, foreign !== undefined),
          each,
          foreign,
        ).mismatches.map(keyOf),
      ),
  );
  const certain = mismatches.filter((each) => elsewhere.every((keys) => keys.has(keyOf(each))));
  // Only the history of our own clients has every request.
  const reads = certain.length > 0 && foreign === undefined ? findUnwrittenData(readEvents(events)) : [];
  const unwritten = new Map(reads.map(({ step, path }) => [step.completedAt, path]));
  const verdicts = (Object.keys(meanings) as ResponseCheckName[]).map((subject) => {
    const [meaning, held, unit] = meanings[subject];
    const guarantee = new GuaranteeCheck(subject, meaning);
    guarantee.checked(checked[subject]);
    for (const [reason, count] of skipped[subject]) guarantee.notChecked(reason, count);
    for (const mismatch of certain.filter((each) => each.subject === subject)) {
      const path = subject === "responses" ? unwritten.get(mismatch.key) : undefined;
      guarantee.broken(path === undefined ? mismatch : { ...asKind("unwritten-data", mismatch), path });
    }
    return guarantee.verdict(held, unit);
  });
  if (foreign !== undefined && foreign.isRelayed !== true) return verdicts;
  // The exchanges of foreign clients lack the unanswered writes, and those are the ones that can be late.
  const sent = foreign === undefined ? exchanges : withGrowingXids(exchangesOf(events));
  return [...verdicts, checkRequestOrder(log, sent, events, oldest.localSessions)];
}
