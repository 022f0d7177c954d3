import type { ServerDefect } from "../defect.ts";

/**
 * A server refuses a client that has seen a newer zxid than its own. But the response that opens a session
 * has no zxid, so that test does not protect a new session.
 */
export const staleExpiry: ServerDefect = {
  id: "stale-expiry",
  summary:
    "A deposed leader does not know the sessions of a later epoch, and tells their clients that they have expired.",
  impact: "unavailable",
  needs: "a client moves a new session to a deposed leader, before any response has given it a zxid",
  seenOn: ["3.9.5"],
  method: "ZooKeeperServer.revalidateSession",
  fixedIn: [],
  mechanisms: [{ trigger: "newer-session-refused", symptoms: ["early-expiry"] }],
};
