import type { Verdict } from "../../../verdicts/verdict.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type EarlyEndOptions, EarlyEnds } from "./early-ends.ts";
import { LateEnds } from "./late-ends.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * Checks the lease of each session, with whatever evidence the history has. A session ends no earlier than
 * its timeout after it was last served (early-ends.ts), and not much later than its timeout after it was last
 * heard (late-ends.ts). A partial history may lack the server that still hears it, so it shows only early
 * ends. O(n), and O(n) more for each session that comes near a bound.
 */
export function checkLeases(history: ZookeeperHistory, options: EarlyEndOptions): Verdict {
  const guarantee = beginCheck("session-lease");
  const { examined, unjudged } = new EarlyEnds(history, options, guarantee).check();
  const checked = new Set(examined);
  if (options.isWhole) for (const session of new LateEnds(history, guarantee).check()) checked.add(session);
  guarantee.checked(checked.size);
  guarantee.covered(checked.size - unjudged.size);
  return guarantee.verdict(`no session expires early${options.isWhole ? " or late" : ""}`, "sessions");
}
