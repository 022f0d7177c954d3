import type { Event } from "../../../model/index.ts";
import { compareNumbers } from "../../../model/history/index.ts";
import { type Token, claimOf, clientOfProgram } from "../../../model/recipes/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { countContended } from "./contention.ts";
import { Sessions } from "./sessions.ts";

/**
 * Checks the fencing tokens that programs show in their claims (the events `believes`). O(n).
 * - A token belongs to one client. That client may claim it again, as it does after a disconnection.
 * - A client that asks for its turn after somebody has claimed a token must not get a lower one.
 *
 * The order of the claims alone proves nothing, because a program may be frozen between getting its token and
 * showing it. So the claims 7 and then 5 are right, if the second client had asked before the claim of 7, and
 * may have lost the session in which it asked.
 */
export function checkClaimedTokens(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("fencing-tokens");
  const lastClaimByToken = new Map<Token, Event>();
  let greatestToken: Token = -Infinity;
  // A client's *floor* is the greatest token that had been claimed when the client last asked for its turn.
  const requests = new Map<Event["process"] | undefined, { request: Event; floor: Token }>();
  const keepsSession = sessionTestOf(events);

  for (const event of events) {
    const { process, type, f } = event;
    if (type === "invoke" && (f === "lead" || f === "acquire"))
      requests.set(process, { request: event, floor: greatestToken });
    const token = f === "believes" ? claimOf(event).token : undefined;
    if (token === undefined) continue;

    guarantee.checked();
    // The process "client-N" asks, and the process "program-N" claims.
    const { request, floor: whenAsked = -Infinity } = requests.get(clientOfProgram(process)) ?? {};
    const isLower = compareNumbers(token, greatestToken) < 0;
    const floor = isLower && request && keepsSession(request, event) ? greatestToken : whenAsked;
    const earlierClaim = lastClaimByToken.get(token);
    if (earlierClaim !== undefined && earlierClaim.process !== process) {
      guarantee.broken({
        kind: "repeated-token",
        details: { process, other: earlierClaim.process, token },
        at: event,
        with: [earlierClaim],
        blame: unknownBlame,
      });
    } else if (compareNumbers(token, floor) < 0) {
      guarantee.broken({
        kind: "falling-token",
        details: { process, token, floor },
        at: event,
        with: [lastClaimByToken.get(floor)],
        blame: unknownBlame,
      });
    }

    lastClaimByToken.set(token, event);
    if (compareNumbers(token, greatestToken) > 0) greatestToken = token;
  }
  const claims = [...lastClaimByToken.values()];
  guarantee.covered(countContended(claims.map(({ process }) => ({ key: undefined, client: process }))));
  return guarantee.verdict("later holders have greater fencing tokens", "tokens");
}

/** Whether a program has made a claim in the session of its request, and has written in it afterwards. */
function sessionTestOf(events: readonly Event[]): (request: Event, claim: Event) => boolean {
  const sessions = new Sessions(events);
  return (request, claim) => {
    const session = sessions.onlySession(request, claim.index);
    return session !== undefined && sessions.lastSignOf(session) > claim.index;
  };
}
