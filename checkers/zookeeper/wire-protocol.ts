import type { Event } from "../../model/history/index.ts";
import { parseSessionEvent } from "../../model/sequential/znodes/index.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Finds connections that our client ended because the server answered out of order, or sent what cannot be
 * decoded.
 */
export function checkWireProtocol(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "wire-protocol",
    "A server answers the requests of a connection in order, and in ZooKeeper's format.",
  );
  const unansweredEvents = events.filter(({ type, xid }) => type === "info" && xid !== undefined);
  for (const event of events) {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f === "connect") guarantee.checked();
    if (sessionEvent?.f !== "disconnect") continue;
    const { breach, reason, server, session } = sessionEvent;
    if (breach?.kind === "skipped") {
      const { skippedXid, answeredXid } = breach;
      const [skippedEvent, answeredEvent] = [skippedXid, answeredXid].map((xid) =>
        unansweredEvents.find(
          (request) => request.index > event.index && request.session === session && request.xid === xid,
        ),
      );
      guarantee.broken({
        kind: "skipped-response",
        details: { server, answered: answeredEvent?.f, answeredXid, skipped: skippedEvent?.f, skippedXid },
        at: event,
        with: [skippedEvent, answeredEvent],
      });
    } else if (breach !== undefined)
      guarantee.broken({ kind: "malformed-response", details: { reason }, at: event });
  }
  return guarantee.verdict("replies come in order and can be decoded", "connections");
}
