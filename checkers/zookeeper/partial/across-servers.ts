import type { Zxid } from "../../../model/zxid.ts";
import { unknownBlame } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import type { Verdict } from "../../verdict.ts";
import { hasZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import { nsPerMs } from "../../time-units.ts";

/**
 * A handshake names the newest zxid that its client has seen, on whichever server. No response after it may
 * be older. O(n).
 */
export function checkResumedSessions({ steps, sessions, events }: ZookeeperHistory): GuaranteeCheck {
  const guarantee = new GuaranteeCheck(
    "resumed-sessions",
    "A server accepts a client only if it has all that the client has seen.",
  );
  const seen = new Map<string, { readonly zxid: Zxid; readonly index: number }>();
  let next = 0;
  for (const step of steps) {
    while (next < sessions.length && sessions[next]!.index < step.invokedAt) {
      const { event, index } = sessions[next++]!;
      if (event.f === "connect" && event.lastZxidSeen > 0)
        seen.set(`${event.session} ${event.server}`, { zxid: event.lastZxidSeen, index });
    }
    const before = hasZxid(step) ? seen.get(`${step.session} ${step.server}`) : undefined;
    if (before === undefined) continue;
    seen.delete(`${step.session} ${step.server}`);
    guarantee.checked();
    if (step.zxid < before.zxid)
      guarantee.broken({
        kind: "stale-after-move",
        details: { case: "behind-handshake", operation: referTo(step), seen: before.zxid },
        at: step.reply,
        with: [new EventReference(events, before.index)],
      });
  }
  return guarantee;
}

/**
 * A write that began more than the clocks' error after a response has a greater zxid than that answer. O(n).
 */
export function checkWritesAcrossClocks(
  { writesWithZxid, answered, events }: ZookeeperHistory,
  errorMs: number,
): Verdict {
  const guarantee = new GuaranteeCheck(
    "writes-across-servers",
    "A write follows everything that any server had answered before it began.",
  );
  let newestStep: Step | undefined;
  let next = 0;
  for (const step of writesWithZxid) {
    const surelyBefore = events.timeAt(step.invokedAt) - nsPerMs * errorMs;
    while (next < answered.length && events.timeAt(answered[next]!.completedAt) < surelyBefore) {
      const earlierStep = answered[next++]!;
      if (earlierStep.zxid > (newestStep?.zxid ?? 0)) newestStep = earlierStep;
    }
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
