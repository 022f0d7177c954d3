/** The reasons why a client leaves a server by itself, as in its `disconnect` events. */
export const departures = {
  move: "moves to another server",
  crash: "the client crashed",
  close: "closed",
  /** Both kinds of clients give this reason after a closeSession was answered. */
  closed: "the session was closed",
} as const;

/** True if a `disconnect` with this reason was the client's own decision. */
export function isOwnDeparture(reason: string): boolean {
  return Object.values<string>(departures).includes(reason);
}
