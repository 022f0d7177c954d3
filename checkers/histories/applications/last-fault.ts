import { type Event, faultEvents, faultLabel } from "../../../model/history/index.ts";
import type { LastFault } from "../../verdicts/sentences/index.ts";

/** The last fault that began before an event. It need not be the cause. */
export function lastFaultBefore(events: readonly Event[], { time }: Event): LastFault {
  const all = faultEvents(events);
  const skipped = new Set(all.filter(({ action }) => action === "skipped").map(({ id }) => id));
  const last = all.findLast((each) => each.action === "apply" && each.time <= time && !skipped.has(each.id));
  return last && { label: faultLabel(last), timeNs: last.time };
}
