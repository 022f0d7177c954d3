import type { Event } from "../../model/index.ts";
import { claimOf, clientOfProgram } from "../../model/recipes/index.ts";
import { unknownBlame } from "../blame.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * A token belongs to one client. A client that asks after a token was seen gets a greater one. The order in
 * which tokens are seen proves nothing, because a program may be frozen before it shows its own.
 */
export function checkClaimedTokens(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "fencing-tokens",
    "A client that asks later for leadership or for the lock gets a greater fencing token.",
  );
  const seen = new Map<number, Event>();
  let greatest = -Infinity;
  /** The greatest token at the time of each client's last request. */
  const known = new Map<Event["process"] | undefined, number>();
  for (const event of events) {
    const { process, type, f } = event;
    if (type === "invoke" && (f === "lead" || f === "acquire")) known.set(process, greatest);
    const token = f === "believes" ? claimOf(event).token : undefined;
    if (token === undefined) continue;
    guarantee.checked();
    const floor = known.get(clientOfProgram(process)) ?? -Infinity;
    const sameEvent = seen.get(token);
    // After a disconnection, a client can take up its role again.
    if (sameEvent !== undefined && sameEvent.process !== process)
      guarantee.broken({
        kind: "repeated-token",
        details: { process, other: sameEvent.process, token },
        at: event,
        with: [sameEvent],
        blame: unknownBlame,
      });
    else if (token < floor)
      guarantee.broken({
        kind: "falling-token",
        details: { process, token, floor },
        at: event,
        with: [seen.get(floor)],
        blame: unknownBlame,
      });
    seen.set(token, event);
    greatest = Math.max(greatest, token);
  }
  return guarantee.verdict("later holders have greater fencing tokens", "tokens");
}
