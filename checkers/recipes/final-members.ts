import { type Event, type Json, pairOperations } from "../../model/index.ts";
import { hindranceOf, isSettling } from "../../model/recipes/index.ts";
import { doubtFromHindrance } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

/** What is known about a member at one time: since which event it has been in the group, or out of it. */
interface MemberState {
  readonly belongs: boolean;
  readonly event: Event;
}

/**
 * Checks the final members of a group. Once clients have settled, a consumer's `catch-up` -> list must show
 * every member that had joined and stayed. It must not show a member that had left or was `gone`, and did not
 * come back. `gone` is an info event: the member crashed or learned that its session had expired. Consumers
 * catch up when the sessions of dead members have expired, or when time is up. In that case, something that
 * hindered the servers may have delayed the expiry. O(n).
 */
export function checkFinalMembers(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "final-members",
    "The final member lists contain exactly the live members.",
  );
  const settling = events.find((event) => isSettling(event, "settling"));
  const hindrance = hindranceOf(events);
  // The members' states when settling began.
  const before = new Map<string, MemberState>();
  // Members that may have changed since. They are not checked.
  const changedLater = new Set<string>();
  const recordState = (member: Json, state: MemberState): void => {
    if (settling === undefined || state.event.index < settling.index) before.set(String(member), state);
    else changedLater.add(String(member));
  };

  // The invocation of each catch-up, by its completion.
  const catchUps = new Map<Event, Event>();
  // The invocations and the successful completions of joins and leaves.
  const begun = new Set<Event>();
  const ended = new Set<Event>();
  for (const { f, invocation, completion } of pairOperations(events)) {
    if (f === "catch-up" && completion?.type === "ok") catchUps.set(completion, invocation);
    if (f !== "join" && f !== "leave") continue;
    begun.add(invocation);
    if (completion?.type === "ok") ended.add(completion);
  }

  for (const event of events) {
    const { f, value } = event;
    if (f === "gone" || ended.has(event)) recordState(value, { belongs: f === "join", event });
    else if (begun.has(event)) {
      // The member's state is unknown while the operation is in progress.
      if (settling !== undefined && event.index < settling.index) before.delete(String(value));
      else changedLater.add(String(value));
    }

    const invocation = catchUps.get(event);
    if (invocation === undefined || settling === undefined || event.index < settling.index) continue;
    guarantee.checked();
    const listed = new Set((value as readonly Json[]).map(String));
    for (const [member, { belongs, event: since }] of before) {
      if (changedLater.has(member) || belongs === listed.has(member)) continue;
      guarantee.broken({
        kind: belongs ? "missing-final-member" : "surviving-member",
        details: { member },
        at: event,
        with: [since, invocation],
        doubt: doubtFromHindrance(hindrance),
      });
    }
  }
  return guarantee.verdict("the final lists contain exactly the members", "lists");
}
