import type { DefectFinding } from "../../../results/index.ts";

export const expiredSession: DefectFinding = {
  id: "expired-session",
  title: "A server in read-only mode accepts a session that has expired",
  narrative: [
    "L leads A and B, with `readonlymode.enabled` and without local sessions.",
    "A client stays away until L expires its session. A applies the end of that session.",
    "A is cut off, and starts a read-only server.",
    "The client connects to A with its old session, and offers to accept a read-only server.",
    "A refuses only the global sessions that it knows. It no longer knows this one, so it accepts it.",
    "The client is connected, and does not learn that its session and its ephemeral znodes are gone.",
  ],
  places: [
    {
      file: "server/quorum/ReadOnlyZooKeeperServer",
      method: "validateSession",
      release: "3.9.5",
      line: 123,
      says: "The read-only server refuses a session only if it is still in its table.",
    },
    {
      file: "server/quorum/LearnerSessionTracker",
      method: "touchSession",
      release: "3.9.5",
      line: 149,
      says: "Without local sessions, `touchSession` calls every session valid. It leaves the decision to a leader.",
    },
  ],
  fix: "A read-only server must refuse every session that is not one of its local sessions.",
  likelihood:
    "Unlikely. Read-only mode is off by default, and ZooKeeper's guide says that it needs local sessions. With them, the server checks the session.",
};
