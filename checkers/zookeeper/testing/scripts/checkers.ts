import { checkAvailability } from "../../availability.ts";
import { checkOrderOfReplies, checkZookeeper } from "../../check.ts";
import { readEvents } from "../../history/read-events.ts";
import { checkLiveSessions } from "../../live-sessions.ts";
import { checkPartial } from "../../partial/check.ts";
import { checkWrittenData } from "../../guarantees/unwritten-data.ts";
import { checkSessionPasswords } from "../../session-passwords.ts";
import { checkReadOnlyMode } from "../../read-only-mode.ts";
import { checkWireProtocol } from "../../wire-protocol.ts";
import type { RuleChecker } from "./rule-tables.ts";

const checkers: Readonly<Record<string, RuleChecker>> = {
  replay: ({ events }, { fields }) => checkZookeeper(events, fields),
  written: ({ events }) => [checkWrittenData(readEvents(events))],
  order: ({ events }) => checkOrderOfReplies(events),
  partial: ({ events, ensemble }, { plain, fields }) =>
    checkPartial(events, {
      hasOneClock: !plain.includes("clocks"),
      logged: plain.includes("log") ? ensemble.log : undefined,
      ...fields,
    }),
  connections: ({ events }) => [
    checkWireProtocol(events),
    checkLiveSessions(events),
    ...checkSessionPasswords(events),
    ...checkReadOnlyMode(events),
  ],
  availability: ({ events }, { fields: { voters = "s1,s2,s3" } }) => [
    checkAvailability(events, { voters: String(voters).split(","), boundMs: 100, untilNs: 1e9 }),
  ],
};

/** Runs the checks that the option `check` names; by default, the replay. */
export const checkByOption: RuleChecker = (history, options) =>
  checkers[String(options.fields["check"] ?? "replay")]!(history, options);
