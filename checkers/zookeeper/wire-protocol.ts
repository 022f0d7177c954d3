import type { Event } from "../../model/history/index.ts";
import { brokeProtocol, parseSessionEvent } from "../../model/sequential/znodes/index.ts";
import { PromiseCheck } from "../promise-check.ts";
import type { Verdict } from "../verdict.ts";

/** Finds connections that our client ended because the server answered out of order, or sent what cannot be decoded. */
export function checkWireProtocol(events: readonly Event[]): Verdict {
  const promise = new PromiseCheck(
    "wire-protocol",
    "A server answers the requests of a connection in order, and in ZooKeeper's format.",
  );
  for (const event of events) {
    const said = parseSessionEvent(event);
    if (said?.f === "connect") promise.checked();
    if (said?.f === "disconnect" && said.reason.includes(brokeProtocol)) promise.broken(said.reason, event);
  }
  return promise.verdict("replies come in order and can be decoded", "connections");
}
