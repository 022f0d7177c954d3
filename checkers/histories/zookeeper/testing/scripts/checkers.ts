import { checkAvailability, checkLoneClient, timeoutsIn } from "../../availability/index.ts";
import { checkZookeeper } from "../../check.ts";
import { readEvents } from "../../history/read-events.ts";
import { checkLeases } from "../../lease/lease.ts";
import { checkReadOnlyMode, checkSessionPasswords, checkWireProtocol } from "../../connection-checks.ts";
import { checkByLog } from "./check-by-log.ts";
import type { RuleChecker } from "./rule-tables.ts";

const checkers: Readonly<Record<string, RuleChecker>> = {
  whole: ({ events }, { plain, fields }) =>
    checkZookeeper(events, {
      ...fields,
      isInWireOrder: plain.includes("wire"),
    }),
  partial: ({ events, ensemble }, { plain, fields }) =>
    checkZookeeper(events, {
      partial: {
        hasOneClock: !plain.includes("clocks"),
        reportsSuspicions: plain.includes("suspicions"),
        ...fields,
      },
      log: plain.includes("log") ? { transactions: ensemble.log } : undefined,
    }),
  log: checkByLog,
  connections: ({ events }) => [
    checkWireProtocol(events),
    ...checkSessionPasswords(events),
    ...checkReadOnlyMode(events),
  ],
  "all-faults": ({ events }) => [
    checkLeases(readEvents(events), { isWhole: true, hasOneClock: true, hasAllFaults: true }),
  ],
  availability: ({ events }) => [checkAvailability(events, timeoutsIn(events)!)],
  "lone-client": ({ events }) => [checkLoneClient(events, timeoutsIn(events)!)],
};

/** Runs the checks that the option `check` names; by default, those of a whole history. */
export const checkByOption: RuleChecker = (history, options) =>
  checkers[String(options.fields["check"] ?? "whole")]!(history, options);
