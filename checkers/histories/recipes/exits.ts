import { type Event, fieldsOf } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

/** Checks that a program exits only after it has lost contact with the servers (docs/programs.md). O(n). */
export function checkExits(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("exits");
  for (const event of events) {
    if (event.f === "program") guarantee.checked();
    if (event.f !== "exited") continue;
    const { how, hasLostContact } = fieldsOf(event.value);
    const details = { process: event.process, how: String(how) };
    if (hasLostContact === true) guarantee.tolerate("exits after a loss of contact");
    else guarantee.broken({ kind: "unexpected-exit", details, at: event, blame: unknownBlame });
  }
  return guarantee.verdict("none has crashed with a healthy connection", "processes");
}
