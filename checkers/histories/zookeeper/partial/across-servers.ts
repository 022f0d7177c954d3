import type { Zxid } from "../../../../model/zxid.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { SortedCursor } from "../../../support/collections.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import { type Verdict, combinedFindings, worstVerdict, isUntested } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { CompletionListsBuilder, listByInvocation } from "../history/call-lists.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/** What each server saw. Without a common clock, the order of two events is known only within one server. */
export function splitByServer(history: ZookeeperHistory): readonly ZookeeperHistory[] {
  const answered = Map.groupBy(history.answered, ({ server }) => server);
  return [...Map.groupBy(history.calls, ({ server }) => server)].map(([server, calls]) => {
    const completions = new CompletionListsBuilder();
    for (const call of answered.get(server) ?? []) completions.add(call);
    const sessions = history.sessions.filter(({ event }) => "server" in event && event.server === server);
    return { ...history, ...completions.build(), ...listByInvocation(calls), calls, sessions };
  });
}

/** Merges the servers' verdicts on one guarantee: the worst one's text, with the findings of all. */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.length === 1) return verdicts[0]!;
  const first = worstVerdict(verdicts)!;
  const tested = verdicts.filter((verdict) => !isUntested(verdict));
  const merged = {
    ...first,
    ...combinedFindings(verdicts),
    counts: { ...first.counts, ...totalCounts(verdicts) },
  };
  if (first.verdict !== "holds" || tested.length <= 1) return merged;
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
export function checkResumedSessions({ calls, sessions, events }: ZookeeperHistory): GuaranteeCheck {
  const guarantee = beginCheck("resumed-sessions");
  // By connection: its handshake, until the first response with a zxid is compared with it.
  const uncheckedHandshakes = new Map<string, { readonly zxid: Zxid; readonly index: number }>();
  const sessionEvents = new SortedCursor(sessions, ({ index }) => index);
  for (const call of calls) {
    while (sessionEvents.nextKey < call.invokedAt) {
      const { event, index } = sessionEvents.take();
      if (event.f === "connect" && event.lastZxidSeen > 0)
        uncheckedHandshakes.set(connectionKey(event), { zxid: event.lastZxidSeen, index });
    }
    if (!hasZxid(call) || uncheckedHandshakes.size === 0) continue;
    const handshake = uncheckedHandshakes.get(connectionKey(call));
    if (handshake === undefined) continue;

    uncheckedHandshakes.delete(connectionKey(call));
    guarantee.checked();
    if (call.zxid < handshake.zxid)
      guarantee.broken({
        kind: "stale-after-move",
        details: { case: "behind-handshake", operation: referTo(call), seen: handshake.zxid },
        at: call.reply,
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
  const guarantee = beginCheck("writes-across-servers");
  // Of the responses that surely came before the current write: the one with the greatest zxid.
  let newestCall: ZnodeCall | undefined;
  const responses = new SortedCursor(answered, ({ completedAt }) => events.timeAt(completedAt));
  for (const call of writesWithZxid) {
    const surelyBefore = events.timeAt(call.invokedAt) - nsPerMs * errorMs;
    while (responses.nextKey < surelyBefore) {
      const earlierCall = responses.take();
      if (earlierCall.zxid > (newestCall?.zxid ?? 0)) newestCall = earlierCall;
    }
    const seemsLate = [reads, writes].some(
      (replies) => call.zxid <= (replies.before(call.invokedAt)?.zxid ?? 0),
    );
    if (seemsLate && call.zxid > (newestCall?.zxid ?? 0))
      guarantee.tolerate("writes within the clocks' error");
    if (newestCall === undefined) continue;
    guarantee.checked();
    if (call.zxid <= newestCall.zxid)
      guarantee.broken({
        kind: newestCall.isWrite ? "write-against-real-time" : "write-behind-read",
        details: { case: "write-across-clocks", write: referTo(call), earlier: referTo(newestCall) },
        at: call.reply,
        with: [newestCall.reply, call.invocation],
        blame: unknownBlame,
      });
  }
  return guarantee.verdict(`writes fit real time, if the clocks differ by ${errorMs} ms at most`, "writes");
}
