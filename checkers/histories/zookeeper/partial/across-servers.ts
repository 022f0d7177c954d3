import type { Zxid } from "../../../../model/zxid.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { SortedCursor, groupBy } from "../../../support/collections.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import { type Verdict, combinedFindings, worst } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { CompletionListsBuilder, listByInvocation } from "../history/step-lists.ts";

/** What each server saw. Without a common clock, the order of two events is known only within one server. */
export function splitByServer(history: ZookeeperHistory): readonly ZookeeperHistory[] {
  const completed = groupBy(history.completed, ({ server }) => server);
  return [...groupBy(history.steps, ({ server }) => server)].map(([server, steps]) => {
    const completions = new CompletionListsBuilder();
    for (const step of completed.get(server) ?? []) completions.add(step);
    const sessions = history.sessions.filter(({ event }) => "server" in event && event.server === server);
    return { ...history, ...completions.build(), ...listByInvocation(steps), steps, sessions };
  });
}

/** Merges the servers' verdicts on one guarantee: the worst one's text, with the findings of all. */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.length === 1) return verdicts[0]!;
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const tested = verdicts.filter(({ verdict, vacuous }) => verdict === outcome && vacuous !== true);
  // `tested` is empty only if the verdicts with that outcome are all vacuous.
  const first = tested[0] ?? verdicts[0]!;
  const merged = {
    ...first,
    ...combinedFindings(verdicts),
    counts: { ...first.counts, ...totalCounts(verdicts) },
  };
  if (outcome !== "holds" || tested.length <= 1) return merged;
  return { ...merged, detail: `${first.detail}; likewise for ${tested.length - 1} more of the servers` };
}

/** Only these counts can be added. Others, such as percentiles, stay those of the server that is quoted. */
const additiveCounts = ["checked", "violations", "undecided", "not checked"];

function totalCounts(verdicts: readonly Verdict[]): { [name: string]: number } {
  const totals: { [name: string]: number } = {};
  for (const { counts = {} } of verdicts)
    for (const [name, count] of Object.entries(counts))
      if (additiveCounts.includes(name)) totals[name] = (totals[name] ?? 0) + count;
  return totals;
}

/**
 * A handshake names the newest zxid that its client has seen, on whichever server. No response after it may
 * be older. O(n).
 */
export function checkResumedSessions({ steps, sessions, events }: ZookeeperHistory): GuaranteeCheck {
  const guarantee = new GuaranteeCheck(
    "resumed-sessions",
    "A server accepts a client only if it has all that the client has seen.",
  );
  // By connection: its handshake, until the first response with a zxid is compared with it.
  const uncheckedHandshakes = new Map<string, { readonly zxid: Zxid; readonly index: number }>();
  const sessionEvents = new SortedCursor(sessions, ({ index }) => index);
  for (const step of steps) {
    while (sessionEvents.nextKey < step.invokedAt) {
      const { event, index } = sessionEvents.take();
      if (event.f === "connect" && event.lastZxidSeen > 0)
        uncheckedHandshakes.set(connectionKey(event), { zxid: event.lastZxidSeen, index });
    }
    if (!hasZxid(step)) continue;
    const handshake = uncheckedHandshakes.get(connectionKey(step));
    if (handshake === undefined) continue;

    uncheckedHandshakes.delete(connectionKey(step));
    guarantee.checked();
    if (step.zxid < handshake.zxid)
      guarantee.broken({
        kind: "stale-after-move",
        details: { case: "behind-handshake", operation: referTo(step), seen: handshake.zxid },
        at: step.reply,
        with: [new EventReference(events, handshake.index)],
      });
  }
  return guarantee;
}

function connectionKey({ session, server }: { readonly session: string; readonly server: string }): string {
  return `${session} ${server}`;
}

/**
 * A write that began more than the clocks' error after a response has a greater zxid than that answer. O(n).
 */
export function checkWritesAcrossClocks(
  { writesWithZxid, answered, events, newestReplies: { reads, writes } }: ZookeeperHistory,
  errorMs: number,
): Verdict {
  const guarantee = new GuaranteeCheck(
    "writes-across-servers",
    "A write follows everything that any server had answered before it began.",
  );
  // Of the responses that surely came before the current write: the one with the greatest zxid.
  let newestStep: Step | undefined;
  const responses = new SortedCursor(answered, ({ completedAt }) => events.timeAt(completedAt));
  for (const step of writesWithZxid) {
    const surelyBefore = events.timeAt(step.invokedAt) - nsPerMs * errorMs;
    while (responses.nextKey < surelyBefore) {
      const earlierStep = responses.take();
      if (earlierStep.zxid > (newestStep?.zxid ?? 0)) newestStep = earlierStep;
    }
    const seemsLate = [reads, writes].some(
      (replies) => step.zxid <= (replies.before(step.invokedAt)?.zxid ?? 0),
    );
    if (seemsLate && step.zxid > (newestStep?.zxid ?? 0))
      guarantee.tolerate("writes within the clocks' error");
    if (newestStep === undefined) continue;
    guarantee.checked();
    if (step.zxid <= newestStep.zxid)
      guarantee.broken({
        kind: newestStep.isWrite ? "write-against-real-time" : "write-behind-read",
        details: { case: "write-across-clocks", write: referTo(step), earlier: referTo(newestStep) },
        at: step.reply,
        with: [newestStep.reply, step.invocation],
        blame: unknownBlame,
      });
  }
  return guarantee.verdict(`writes fit real time, if the clocks differ by ${errorMs} ms at most`, "writes");
}
