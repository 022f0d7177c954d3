import type { Event } from "../../model/history/index.ts";
import { brokeProtocol, parseSessionEvent } from "../../model/sequential/znodes/index.ts";
import { withShownDefect } from "../known-issues.ts";
import { PromiseCheck } from "../promise-check.ts";
import type { Verdict } from "../verdict.ts";

const abandonedMax = 8;

/** Finds connections that our client ended because the server answered out of order, or sent what cannot be decoded. */
export function checkWireProtocol(events: readonly Event[]): Verdict {
  const promise = new PromiseCheck(
    "wire-protocol",
    "A server answers the requests of a connection in order, and in ZooKeeper's format.",
  );
  /** By session: the servers at which it has left a handshake unfinished. The leader may hand it to them later. */
  const abandoned = new Map<string, readonly string[]>();
  const found: {
    readonly event: Event;
    readonly reason: string;
    readonly requests: readonly Event[];
    readonly mayHaveMoved: boolean;
  }[] = [];
  const unanswered = events.filter(
    ({ type, error }) => type === "info" && error?.includes(brokeProtocol) === true,
  );
  for (const event of events) {
    const said = parseSessionEvent(event);
    if (said?.f === "connect") promise.checked();
    if (said?.f === "connect-failed")
      abandoned.set(said.session, [...(abandoned.get(said.session) ?? []).slice(-abandonedMax), said.server]);
    if (said?.f !== "disconnect" || !said.reason.includes(brokeProtocol)) continue;
    const [, expected, answered] = /xid: expected (\d+).* found (\d+)/.exec(said.reason) ?? [];
    const isElsewhere = abandoned.get(said.session)?.some((server) => server !== said.server) === true;
    const [skipped, overtaking] = [expected, answered].map((xid) =>
      unanswered.find(
        (each) =>
          each.index > event.index &&
          each.session === said.session &&
          each.error === said.reason &&
          each.xid === Number(xid),
      ),
    );
    const isOvertaken = skipped !== undefined && overtaking !== undefined;
    found.push({
      event,
      reason: isOvertaken
        ? `${said.server} answered ${overtaking.f} (xid ${answered}) before ${skipped.f} (xid ${expected}), which the same session had sent first`
        : said.reason,
      requests: isOvertaken ? [skipped, overtaking] : [],
      mayHaveMoved: isElsewhere && Number(answered) > Number(expected),
    });
  }
  const unexplained = found.filter(({ mayHaveMoved }) => !mayHaveMoved);
  for (const { event, reason, requests } of unexplained.length > 0 ? unexplained : found)
    promise.broken(reason, event, requests);
  const verdict = promise.verdict("replies come in order and can be decoded", "connections");
  return found.length > 0 && unexplained.length === 0
    ? withShownDefect(verdict, "skips an answer after a late handshake")
    : verdict;
}
