import { type Event, type Json, pairOperations } from "../../../model/index.ts";
import { hindranceOf, isSettling } from "../../../model/recipes/index.ts";
import { doubtFromHindrance } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

/** What is known about a member at one time: since which event it has been in the group, or out of it. */
interface MemberState {
  readonly belongs: boolean;
  readonly event: Event;
}

/**
 * Checks the final members of a group. A consumer *catches up* while there is no fault and the group does not
 * change. Its `catch-up` -> list must show every member that had joined and stayed. It must not show a member
 * that had left or was `gone`, and did not come back. `gone` is an info event: the member crashed or learned
 * that its session had expired. Consumers catch up when the sessions of dead members have expired, or when
 * time is up. In that case, something that hindered the servers may have delayed the expiry. O(n + cm) for c
 * catch-ups and m members.
 */
export function checkFinalMembers(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("final-members");
  const settlingAt = events.find((event) => isSettling(event, "settling"))?.index ?? Infinity;
  const doubt = doubtFromHindrance(hindranceOf(events));
  const { catchUps, invocations, completions } = classifyEvents(events);

  // The members whose state is certain.
  const certain = new Map<string, MemberState>();
  for (const event of events) {
    const { f, value } = event;
    // If a member goes while clients settle, they do not wait for the end of its session.
    const isUncertain = invocations.has(event) || (f === "gone" && event.index > settlingAt);
    if (isUncertain) certain.delete(String(value));
    else if (f === "gone" || completions.has(event))
      certain.set(String(value), { belongs: f === "join", event });

    const invocation = catchUps.get(event);
    if (invocation === undefined) continue;
    guarantee.checked();
    const listed = new Set((value as readonly Json[]).map(String));
    for (const [member, { belongs, event: since }] of certain) {
      // A list may or may not show a change that comes this late.
      if (belongs === listed.has(member) || since.index > invocation.index) continue;
      guarantee.broken({
        kind: belongs ? "missing-final-member" : "surviving-member",
        details: { member },
        at: event,
        with: [since, invocation],
        doubt,
      });
    }
  }
  return guarantee.verdict("the final lists contain exactly the members", "lists");
}

interface GroupEvents {
  /** The invocation of each successful catch-up, by its completion. */
  readonly catchUps: Map<Event, Event>;
  /** The invocations of joins and leaves. */
  readonly invocations: Set<Event>;
  /** Their successful completions. */
  readonly completions: Set<Event>;
}

function classifyEvents(events: readonly Event[]): GroupEvents {
  const group: GroupEvents = { catchUps: new Map(), invocations: new Set(), completions: new Set() };
  for (const { f, invocation, completion } of pairOperations(events)) {
    if (f === "catch-up" && completion?.type === "ok") group.catchUps.set(completion, invocation);
    if (f !== "join" && f !== "leave") continue;
    group.invocations.add(invocation);
    if (completion?.type === "ok") group.completions.add(completion);
  }
  return group;
}
