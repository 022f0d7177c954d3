import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper3863: ServerDefect = {
  id: "ZOOKEEPER-3863",
  summary: "A server in read-only mode accepts global sessions, although no leader hears of them.",
  impact: "none",
  needs: "readonlymode.enabled, and a client that accepts it",
  method: "ReadOnlyZooKeeperServer.validateSession",
  fixedIn: ["3.7.0"],
  mechanisms: [selfEvident("leaderless-session")],
};
