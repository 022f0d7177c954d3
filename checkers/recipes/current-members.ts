import { type Event, type Json, type Operation, pairOperations } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { nsPerMs } from "../time-units.ts";
import { withOldestResponse } from "./current-reads.ts";
import { completionOf } from "./member.ts";

/**
 * A group: `join m`, `leave m`, `members` -> list. Each join gets a new lease of `leaseMs`. A list is stale
 * if it lacks a member that had joined before it began, and that can neither have left nor lost its lease
 * before it ended. O(n m) for m members at a time.
 */
export function checkCurrentMembers(events: readonly Event[], leaseMs: number): Verdict {
  const guarantee = new GuaranteeCheck(
    "current-members",
    "A list shows every member that joined before it, and whose lease cannot have expired.",
  );
  const operations = new Map(pairOperations(events).map((operation) => [operation.completion, operation]));
  const joins = new Map<Json, Operation>();
  let oldestNs = 0;
  for (const event of events) {
    if (event.type === "invoke" && event.f === "leave") joins.delete(event.value);
    const operation = event.type === "ok" ? operations.get(event) : undefined;
    if (operation?.f === "join") joins.set(operation.invocation.value, operation);
    if (operation?.f !== "members") continue;
    for (const [member, join] of joins) {
      if (event.time >= join.invocation.time + leaseMs * nsPerMs) joins.delete(member);
      const joined = completionOf(join);
      if (!joins.has(member) || joined.index > operation.invocation.index) continue;
      guarantee.checked();
      if ((event.value as readonly Json[]).includes(member)) continue;
      oldestNs = Math.max(oldestNs, operation.invocation.time - joined.time);
      guarantee.broken({
        kind: "stale-members",
        details: { member, reader: event.process },
        at: event,
        with: [join.invocation, joined, operation.invocation],
      });
    }
  }
  return withOldestResponse(
    guarantee.verdict("lists show the members that joined before", "entries"),
    oldestNs,
  );
}
